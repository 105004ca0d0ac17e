// Says why a consumer group is behind. Pure.
#pragma once

#include "broker/core/console/figures.h"

namespace sluice::broker {

struct LagCause {
  /// no_members, rebalance, stuck, deleted_unread, no_position, slow or behind
  std::string_view code;
  std::string text, advice;
  const PositionFigures* position = nullptr;  ///< the one of the group that the text is about
};

/// Whether neither the position nor its next record has moved for `limit`, although the partition has a member.
/// Consumers commit the same position again and again, so the time of a commit shows no progress.
bool is_stuck(const GroupFigures& group, const PositionFigures& position, std::int64_t now_ms, Millis limit);
/// nullopt: the group is not behind.
std::optional<LagCause> cause_of_lag(const GroupFigures& group, std::int64_t now_ms);

}  // namespace sluice::broker
