#include "broker/core/console/lag_cause.h"

#include <fmt/core.h>

#include <algorithm>

#include "broker/core/console/phrases.h"

namespace sluice::broker {
namespace {

std::string place_text(const PositionFigures& at) { return fmt::format("Partition {} of {}", at.partition, at.topic); }
std::string member_text(const MemberFigures& member) {
  return fmt::format("{} ({})", phrase::shortened(member.name()), member.host);
}
std::string reader_text(const GroupFigures& group, const PositionFigures& at, std::string_view does) {
  return at.member ? fmt::format("Its member {} {}.", member_text(group.members[*at.member]), does)
                   : "No member reads it.";
}

/// The position with the largest measure above 0; nullptr: there is none.
template <class Measure>
const PositionFigures* worst_by(const GroupFigures& group, Measure measure) {
  const auto found = std::ranges::max_element(group.positions, {}, measure);
  return found == group.positions.end() || measure(*found) == 0 ? nullptr : &*found;
}

std::optional<LagCause> cause_among_members(const GroupFigures& group, const PositionFigures& largest,
                                            std::int64_t now_ms) {
  const std::string lag =
      fmt::format("{} lags most, by {}.", place_text(largest), phrase::count(*largest.lag(), "record"));
  if (group.members.empty())
    return LagCause{"no_members", "The group has no members. " + lag,
                    "Start its consumers. If nobody needs the group any more, delete it.", &largest};
  if (const auto awaited = std::ranges::find(group.members, true, &MemberFigures::awaited);
      awaited != group.members.end())
    return LagCause{"rebalance", fmt::format("A rebalance waits for the member {}. {}", member_text(*awaited), lag),
                    "That member has to ask for records again. Look at its log, or restart it.", &largest};
  const PositionFigures* const stuck =
      worst_by(group, [](const PositionFigures& one) { return one.stuck ? one.lag().value_or(0) : 0; });
  if (stuck == nullptr) return std::nullopt;
  return LagCause{"stuck",
                  fmt::format("{} has been stuck at {} for {}. {}", place_text(*stuck), phrase::number(stuck->next()),
                              phrase::duration(now_ms - std::max(stuck->since_ms, stuck->next_ms)),
                              reader_text(group, *stuck, "is alive but commits nothing")),
                  "Look at the record there, and at that member's log.", stuck};
}

}  // namespace

bool is_stuck(const GroupFigures& group, const PositionFigures& position, std::int64_t now_ms, Millis limit) {
  return !group.members.empty() && position.lag().value_or(0) > 0 && position.since_ms >= 0 && position.next_ms >= 0 &&
         std::max(position.since_ms, position.next_ms) <= now_ms - limit.count();
}

std::optional<LagCause> cause_of_lag(const GroupFigures& group, std::int64_t now_ms) {
  const PositionFigures* const largest =
      worst_by(group, [](const PositionFigures& one) { return one.lag().value_or(0); });
  if (auto cause = largest ? cause_among_members(group, *largest, now_ms) : std::nullopt) return cause;
  if (const PositionFigures* const at = worst_by(group, [](const PositionFigures& one) { return one.missed(); }))
    return LagCause{"deleted_unread",
                    fmt::format("{} has lost {} before the group read them.", place_text(*at),
                                phrase::count(at->missed(), "record")),
                    "Raise the topic's retention, or make the consumers faster.", at};
  if (largest != nullptr) {
    const std::string text =
        fmt::format("{} lags most, by {}. {}", place_text(*largest), phrase::count(*largest->lag(), "record"),
                    reader_text(group, *largest, "works on it"));
    if (group.growing_minutes < 2)
      return LagCause{"behind", text, "Some lag is normal, because consumers commit only every few seconds.", largest};
    return LagCause{
        "slow",
        fmt::format("The group has read more slowly than producers write for {} min. {}", group.growing_minutes, text),
        "Add members, up to one for each partition, or make them faster.", largest};
  }
  const PositionFigures* const at =
      worst_by(group, [](const PositionFigures& one) { return one.position < 0 ? one.end - one.start : 0; });
  if (at == nullptr) return std::nullopt;
  return LagCause{"no_position",
                  fmt::format("{} has records, and no position. {}", place_text(*at),
                              reader_text(group, *at, "has committed nothing there")),
                  "That is normal for a consumer that began at the end. Otherwise look at the first record.", at};
}

}  // namespace sluice::broker
