#include "broker/core/console/lag_cause.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "broker/core/console/backlog.h"
#include "broker/core/console/phrases.h"
#include "broker/core/console/transaction_problem.h"

namespace sluice::broker {
namespace {

/// Consumers commit only every few seconds, so a smaller lag says nothing about members that work.
constexpr std::uint64_t kLeastLagBehind = 1'000;
constexpr std::ptrdiff_t kRestartsOfALoop = 2;

std::string place_text(const PositionFigures& at) { return fmt::format("Partition {} of {}", at.partition, at.topic); }
std::string member_text(const MemberFigures& member) {
  return fmt::format("{} ({})", phrase::shortened(member.name()), member.host);
}

/// `does` is said only of a member that the coordinator hears.
std::string state_text(const MemberFigures& member, std::string_view does) {
  const std::string name = member_text(member);
  switch (member.contact) {
    case Contact::open: return fmt::format("Its member {} {}.", name, does);
    case Contact::ended: return fmt::format("The connection of its member {} has ended.", name);
    case Contact::closed: return fmt::format("Its member {} has closed, and keeps its place.", name);
    case Contact::silent: return fmt::format("Its member {} sends no heartbeats.", name);
    case Contact::unknown: break;
  }
  return fmt::format("Its member is {}, whose state is not known.", name);
}
const MemberFigures* member_at(const GroupFigures& group, const PositionFigures& at) {
  return at.member && *at.member < group.members.size() ? &group.members[*at.member] : nullptr;
}
std::string reader_text(const GroupFigures& group, const PositionFigures& at, std::string_view does) {
  const MemberFigures* const member = member_at(group, at);
  if (group.members.empty() && group.facts.self_assigned) return "The consumers assign their partitions themselves.";
  return member != nullptr ? state_text(*member, does) : "No member reads it.";
}
std::string turnover_text(const Turnover& turnover) {
  return fmt::format("Members joined {} and left {} within {} min.", phrase::count(turnover.joins, "time"),
                     phrase::count(turnover.leaves, "time"), Turnover::kMinutes);
}
std::string bad_record_text(const PositionFigures& at) {
  return fmt::format("If a record is the cause, it is at {} or behind it, because a member commits after its work.",
                     phrase::number(at.next()));
}

/// The position with the largest measure above 0; nullptr: there is none.
template <class Measure>
const PositionFigures* worst_by(const GroupFigures& group, Measure measure) {
  const auto found = std::ranges::max_element(group.positions, {}, measure);
  return found == group.positions.end() || measure(*found) == 0 ? nullptr : &*found;
}

std::ptrdiff_t restarts_at(const GroupFigures& group, const PositionFigures& at) {
  return std::ranges::count_if(group.facts.turnover.restarts_ms,
                               [&](std::int64_t ms) { return ms > std::max(at.since_ms, at.next_ms); });
}

/// Members end and start again while a record waits. This holds also in the moments without a member.
std::optional<LagCause> crash_loop_of(const GroupFigures& group) {
  if (!restarts_often(group)) return std::nullopt;
  const Turnover& turnover = group.facts.turnover;
  const auto failures = turnover.failures + std::ranges::count(group.members, Contact::ended, &MemberFigures::contact);
  // A consumer that began at the end has no position either, so only failures count without one.
  const bool fails = failures >= kRestartsOfALoop;
  // The partition that has stood still for the longest time is the likeliest one.
  const PositionFigures* const at = worst_by(group, [&](const PositionFigures& one) -> std::ptrdiff_t {
    if (one.position < 0) return fails && one.end > one.start ? 1 : 0;
    if (one.lag().value_or(0) == 0 || one.next_ms < 0) return 0;
    const auto restarts = restarts_at(group, one);
    return restarts >= kRestartsOfALoop ? restarts : 0;
  });
  if (at == nullptr && !(fails && group.positions.empty() && group.hidden_positions == 0)) return std::nullopt;
  const std::string advice = "Look at the members' logs before you skip a record.";
  if (at == nullptr) return LagCause{"crash_loop", turnover_text(turnover) + " They have committed nothing.", advice};
  const std::string reader = group.members.empty() ? "The connection of the last member has ended."
                                                   : reader_text(group, *at, "has started again");
  return LagCause{"crash_loop",
                  fmt::format("{} {} stays at {}. {}", turnover_text(turnover), place_text(*at),
                              phrase::number(at->next()), reader),
                  advice + " " + bad_record_text(*at), at};
}

std::optional<LagCause> awaited_transaction_of(const GroupFigures& group) {
  const PositionFigures* const at = worst_by(
      group, [](const PositionFigures& one) { return one.waits_for_transaction() ? one.transaction->age_ms : 0; });
  if (at == nullptr) return std::nullopt;
  return LagCause{"transaction", fmt::format("{} waits for {}.", place_text(*at), transaction_text(*at->transaction)),
                  "Look at its writer, and start that again. An abort frees the readers too, but discards its records.",
                  at};
}

/// The causes that need no lag.
std::optional<LagCause> cause_without_lag(const GroupFigures& group) {
  if (const auto& missing = group.facts.missing_topics; !missing.empty())
    return LagCause{"missing_topic",
                    fmt::format("Members wait for {}: {}.",
                                missing.size() == 1 ? "a topic that does not exist" : "topics that do not exist",
                                phrase::shortened(fmt::format("{}", fmt::join(missing, ", ")))),
                    "Correct the name in the consumers, or create the topic."};
  const PositionFigures* const at = worst_by(group, [](const PositionFigures& one) {
    return one.position < 0 ? one.end - one.uncommitted_tail - one.start : 0;
  });
  if (at == nullptr) return std::nullopt;
  return LagCause{"no_position",
                  fmt::format("{} has records, and no position. {}", place_text(*at),
                              reader_text(group, *at, "has committed nothing there")),
                  "That is normal for a consumer that began at the end. Otherwise look at the first record.", at};
}

std::optional<LagCause> cause_among_members(const GroupFigures& group, const PositionFigures& largest,
                                            std::int64_t now_ms) {
  const std::string lag =
      fmt::format("{} lags most, by {}.", place_text(largest), phrase::count(*largest.lag(), "record"));
  if (!group.has_consumers() && group.facts.turnover.failures > 0)
    return LagCause{"no_members",
                    fmt::format("The group has no members. The connection or the session of {} has ended. {}",
                                phrase::count(group.facts.turnover.failures, "member"), lag),
                    "Look at the members' logs, and start them again. " + bad_record_text(largest), &largest};
  if (!group.has_consumers() && group.facts.last_member_failed)
    return LagCause{"no_members",
                    "The group has no members. The connection or the session of the last one has ended. " + lag,
                    "Look at the members' logs, and start them again. Delete a group that nobody needs. " +
                        bad_record_text(largest),
                    &largest};
  if (!group.has_consumers())
    return LagCause{"no_members", "The group has no members. " + lag,
                    "Start its consumers. Mute a group that runs only now and then, and delete one that nobody needs.",
                    &largest};
  const PositionFigures* const orphan = worst_by(group, [&](const PositionFigures& one) {
    const MemberFigures* const member = member_at(group, one);
    return member != nullptr && (is_gone(member->contact) || member->contact == Contact::silent) ? one.lag().value_or(0)
                                                                                                 : 0;
  });
  if (orphan != nullptr)
    return LagCause{
        "member_gone",
        fmt::format("{} waits at {}. {}", place_text(*orphan), phrase::number(orphan->next()),
                    reader_text(group, *orphan, "")),
        "Look at that member's log. Start it again, or remove it to free its partitions. " + bad_record_text(*orphan),
        orphan};
  if (const auto awaited = std::ranges::find(group.members, true, &MemberFigures::awaited);
      awaited != group.members.end())
    return LagCause{"rebalance",
                    fmt::format("A rebalance waits for the member {}{}. {}", member_text(*awaited),
                                is_gone(awaited->contact) ? ", whose connection has ended" : "", lag),
                    "That member has to ask for records again. Look at its log, or restart it.", &largest};
  const PositionFigures* const stuck = worst_by(group, [](const PositionFigures& one) {
    return one.stuck && !one.waits_for_transaction() ? one.lag().value_or(0) : 0;
  });
  if (stuck == nullptr) return std::nullopt;
  return LagCause{"stuck",
                  fmt::format("{} has been stuck at {} for {}. {}", place_text(*stuck), phrase::number(stuck->next()),
                              phrase::duration(now_ms - std::max(stuck->since_ms, stuck->next_ms)),
                              reader_text(group, *stuck, "is alive but commits nothing")),
                  "Look at the record there, and at that member's log. " + bad_record_text(*stuck), stuck};
}

}  // namespace

bool is_stuck(const GroupFigures& group, const PositionFigures& position, std::int64_t now_ms, Millis limit) {
  // A bad record may end each member that meets it, so the group has none for most of the time.
  const bool is_tried = group.has_consumers() || restarts_at(group, position) >= kRestartsOfALoop;
  return is_tried && records_to_read(position) > 0 && position.since_ms >= 0 && position.next_ms >= 0 &&
         std::max(position.since_ms, position.next_ms) <= now_ms - limit.count();
}

bool restarts_often(const GroupFigures& group) {
  return std::ssize(group.facts.turnover.restarts_ms) >= kRestartsOfALoop;
}

std::optional<LagCause> cause_of_lag(const GroupFigures& group, std::int64_t now_ms) {
  if (auto cause = crash_loop_of(group)) return cause;
  const PositionFigures* const largest =
      worst_by(group, [](const PositionFigures& one) { return one.lag().value_or(0); });
  if (auto cause = largest ? cause_among_members(group, *largest, now_ms) : std::nullopt) return cause;
  if (auto cause = awaited_transaction_of(group)) return cause;
  if (const PositionFigures* const at =
          worst_by(group, [](const PositionFigures& one) { return one.beyond_end ? 1 : 0; }))
    return LagCause{"beyond_end",
                    fmt::format("{} has a wrong position: {} is beyond its end, {}.", place_text(*at),
                                phrase::number(at->position), phrase::number(at->end)),
                    "Move the position, or the group may miss records: `sluice group reset GROUP --topic "
                    "TOPIC:PARTITION --to start` reads them all.",
                    at};
  if (const PositionFigures* const at = worst_by(group, [](const PositionFigures& one) { return one.missed(); }))
    return LagCause{"deleted_unread",
                    fmt::format("{} has lost {} before the group read them.", place_text(*at),
                                phrase::count(at->missed(), "record")),
                    "Raise the topic's retention, or make the consumers faster.", at};
  if (largest != nullptr && (group.lag() >= kLeastLagBehind || group.growing_minutes >= kLongGrowthMinutes)) {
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
  return cause_without_lag(group);
}

}  // namespace sluice::broker
