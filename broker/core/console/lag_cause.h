// Says why a consumer group is behind. Pure.
#pragma once

#include "broker/core/console/figures.h"

namespace sluice::broker {

/// A lag that has grown for this time is a problem, however small it is.
inline constexpr std::uint32_t kLongGrowthMinutes = 10;

struct LagCause {
  /// crash_loop, no_members, member_gone, rebalance, stuck, transaction, beyond_end, deleted_unread, slow, behind,
  /// missing_topic or no_position
  std::string_view code;
  std::string text, advice;
  const PositionFigures* position = nullptr;  ///< the one of the group that the text is about, if any
};

/// Whether neither the position nor its next record has moved for `limit`, although the group has or restarts members.
/// Consumers commit the same position again and again, so the time of a commit shows no progress.
bool is_stuck(const GroupFigures& group, const PositionFigures& position, std::int64_t now_ms, Millis limit);
/// Whether members have restarted often enough for a crash loop. The times of its next records then decide.
bool restarts_often(const GroupFigures& group);
/// nullopt: the group is well. Members that work may have a small lag.
std::optional<LagCause> cause_of_lag(const GroupFigures& group, std::int64_t now_ms);

}  // namespace sluice::broker
