#include "broker/core/console/group_problem.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/core/console/lag_cause.h"
#include "broker/core/console/phrases.h"
#include "broker/core/groups/missed_records.h"
#include "protocol/base/shell_word.h"

namespace sluice::broker {
namespace {

/// A group whose members left in order longer ago may have been given up on purpose.
constexpr std::int64_t kGivenUpAfterMs = 3'600'000;
/// A smaller lag is only a notice, if the members have left in order.
constexpr std::uint64_t kLeastLagOfAWarning = 100;

std::string reset_command(const GroupFigures& group, const PositionFigures& at) {
  return fmt::format("`sluice group reset {} --topic {}:{} --to start`",
                     phrase::shortened(group.id) == group.id ? shell_word(group.id) : "GROUP", at.topic, at.partition);
}

std::optional<Problem> passed_loss_of(const GroupFigures& group) {
  const PassedLoss& loss = group.facts.loss;
  if (loss.records == 0) return std::nullopt;
  return Problem{
      "group_missed_records",
      Problem::Severity::warning,
      fmt::format("the consumer group '{}' has missed up to {}, most recently in {}, because retention or a trim "
                  "deleted them before its commit",
                  phrase::shortened(group.id), phrase::count(loss.records, "record"), loss.topic),
      "raise the topic's retention, or make the consumers faster. The warning ends an hour after the last loss",
      true,
      "group",
      group.id};
}

}  // namespace

std::optional<Problem> problem_of_group(const GroupFigures& group, std::int64_t now_ms) {
  using enum Problem::Severity;
  const auto cause = group.facts.muted ? std::nullopt : cause_of_lag(group, now_ms);
  if (!cause) return std::nullopt;
  const std::string behind =
      fmt::format("is {}{} behind", group.has_all_ends() ? "" : "at least ", phrase::count(group.lag(), "record"));
  const auto problem = [&](const char* code, Problem::Severity severity, const std::string& text,
                           const std::string& advice) {
    return Problem{code,
                   severity,
                   fmt::format("the consumer group '{}' {}", phrase::shortened(group.id), text),
                   advice,
                   severity == warning,
                   "group",
                   group.id};
  };
  const auto explained = [&](const char* code, Problem::Severity severity, const std::string& text) {
    return problem(code, severity, phrase::clause(text + ". " + cause->text),
                   phrase::clause(cause->advice) + "; `sluice group describe GROUP` shows more");
  };
  if (cause->code == "crash_loop") return explained("group_crash_loop", warning, "is in a crash loop");
  if (cause->code == "no_members") {
    if (group.facts.turnover.failures > 0 || group.facts.last_member_failed)
      return explained("group_without_members", warning, behind);
    const auto is_recent = [&](const PositionFigures& one) { return one.committed_ms > now_ms - kGivenUpAfterMs; };
    // The members of a quiet topic commit nothing.
    if (group.facts.turnover.leaves == 0 && std::ranges::none_of(group.positions, is_recent)) return std::nullopt;
    return problem("group_without_members", group.lag() < kLeastLagOfAWarning ? notice : warning,
                   "has no members, and " + behind,
                   "start its members again. `sluice group mute` is for a group that runs only now and then, and "
                   "`sluice group delete` for one that nobody needs");
  }
  if (std::ranges::any_of(group.positions, &PositionFigures::stuck))
    return explained("group_stuck", warning,
                     group.lag() == 0 ? "is stuck before its first commit in a partition" : "is stuck, and " + behind);
  if (cause->code == "member_gone") return explained("group_member_gone", notice, behind);
  if (cause->code == "beyond_end") return explained("group_beyond_end", notice, "is ahead of its topic");
  if (cause->code == "missing_topic") return explained("group_topic_missing", notice, "lacks a topic");
  if (group.lag() > 0 && group.growing_minutes >= kLongGrowthMinutes) return explained("lag_grows", notice, behind);
  return std::nullopt;
}

std::optional<Problem> loss_of_group(const GroupFigures& group, const Figures& figures) {
  std::uint64_t missed = 0;
  const PositionFigures* first = nullptr;
  for (const PositionFigures& one : group.positions) {
    const std::uint64_t records = missed_records(one.position, one.whole_from());
    if (records == 0) continue;
    // A memory topic promises no delivery, and skips offsets at each start.
    if (const TopicFigures* const topic = figures.topic(one.topic); topic != nullptr && topic->memory) continue;
    missed += records;
    if (first == nullptr) first = &one;
  }
  if (first == nullptr) return passed_loss_of(group);
  return Problem{
      "group_missed_records",
      Problem::Severity::warning,
      fmt::format("the consumer group '{}' has missed up to {}, because retention or a trim deleted them first. "
                  "Partition {} of {} starts at {}, and the group is at {}",
                  phrase::shortened(group.id), phrase::count(missed, "record"), first->partition, first->topic,
                  phrase::number(first->start), phrase::number(first->position)),
      "raise the topic's retention, or make the consumers faster. The warning ends an hour after the group has "
      "moved on, or with " +
          reset_command(group, *first),
      true,
      "group",
      group.id};
}

}  // namespace sluice::broker
