#include "client/cli/traces/record_fates.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/core/console/phrases.h"
#include "client/cli/base/terminal.h"
#include "client/cli/groups/group_view.h"
#include "protocol/base/shell_word.h"

namespace sluice::cli {
namespace {

/// Kafka's clients commit every 5 seconds.
constexpr std::int64_t kNotableRestMs = 10'000;

std::string command_for(std::string_view verb, const std::string& name, std::string_view flags = "") {
  return name.starts_with('-') ? fmt::format("sluice {}{} -- {}", verb, flags, shell_word(name))
                               : fmt::format("sluice {} {}{}", verb, shell_word(name), flags);
}

std::string cause_of_delay(const GroupDescription& group, const GroupPartition& at, std::int64_t unmoved_ms) {
  const bool rests = unmoved_ms >= kNotableRestMs;
  const std::string rest = "its position has not moved for " + broker::phrase::duration(unmoved_ms);
  const auto with_rest = [&](const std::string& cause) { return rests ? rest + "; " + cause : cause; };
  if (group.members.empty()) return with_rest("the group has no members");
  if (!at.member || *at.member >= group.members.size()) return with_rest("no member has this partition");
  if (is_absent(group.members[*at.member])) return with_rest("the connection of its member has ended");
  if (!group.transactions.empty() && at.lag() == 0) return with_rest("the group waits for an open transaction");
  if (group.restarts > 1)
    return with_rest(fmt::format("its members have restarted {} times within 15 min", group.restarts));
  return rests ? rest : "a member is reading";
}

std::string distance_text(const GroupPartition& at, std::int64_t offset) {
  if (at.position < 0) return "it has committed nothing in this partition";
  const std::int64_t ahead = offset - std::max(at.position, at.start_offset);
  if (ahead <= 0) return "it is the next one to be finished";
  return fmt::format("{} {} ahead", broker::phrase::number(ahead), ahead == 1 ? "is" : "are");
}

std::string job_state_text(const JobInfo& job, std::int64_t now_ms) {
  const std::string after = job.attempts == 0 ? "" : " after " + count_of(job.attempts, "attempt");
  const auto time = [](std::int64_t ms) { return broker::phrase::duration(std::max<std::int64_t>(0, ms)); };
  if (job.state == "running")
    return fmt::format("attempt {} is running{}", job.attempts,
                       job.time_ms < 0 ? "" : " for " + time(now_ms - job.time_ms));
  if (job.state == "waiting") return fmt::format("waiting{}, due in {}", after, time(job.time_ms - now_ms));
  if (job.state == "blocked") return "blocked by an earlier job with its key";
  if (job.state == "unread") return "ready";
  if (job.state == "unknown") return "the search among its waiting and dead jobs has ended at its limit";
  return job.state + after;
}

}  // namespace

std::optional<Fate> fate_in_group(const TracedRecord& record, const std::string& name, const GroupDescription& group,
                                  std::int64_t now_ms) {
  bool reads_topic = false;
  GroupPartition at;
  for (const GroupPartition& partition : group.partitions) {
    if (partition.partition.topic != record.id.topic) continue;
    reads_topic = true;
    if (partition.partition.partition == record.id.partition) at = partition;
  }
  bool has_span = false, has_succeeded = false;
  for (const Span* const span : record.consumers) {
    const std::string named = span->consumer_group();
    const bool is_own = (named.empty() ? span->service : named) == name;
    has_span |= is_own;
    has_succeeded |= is_own && !span->failed;
  }
  const bool has_passed = at.position > record.id.offset;
  if (!reads_topic || has_succeeded || (has_span && has_passed)) return std::nullopt;
  const auto fate = [&](const char* state, const std::string& text) {
    return Fate{"group", name, state, fmt::format("group {} {}", name, text),
                has_passed ? "" : command_for("group describe", name)};
  };
  if (has_passed) return fate("passed", "has passed this record without a span");
  if (record.is_deleted) return fate("deleted", "has missed this record: it was deleted before it was read");
  // A group that had nothing to read has not moved either.
  const std::int64_t since_ms =
      at.position == record.id.offset || at.position < 0 ? std::max(at.since_ms, record.time_ms) : at.since_ms;
  const std::string why =
      distance_text(at, record.id.offset) + ", and " + cause_of_delay(group, at, since_ms < 0 ? 0 : now_ms - since_ms);
  return has_span ? fate("failing", "has failed at this record: " + why)
                  : fate("not_reached", "has not reached this record: " + why);
}

Fate fate_in_queue(const std::string& name, const JobInfo& job, std::string_view cause, std::int64_t now_ms) {
  Fate fate{"queue", name, job.state == "unread" ? "ready" : job.state,
            fmt::format("queue {}: {}", name, job_state_text(job, now_ms))};
  if (!job.reason.empty()) fate.text += fmt::format(": '{}'", job.reason);
  if (!cause.empty()) fate.text += fmt::format("; {}", cause);
  const std::string flag = (job.id.starts_with('-') ? " --job=" : " --job ") + shell_word(job.id);
  if (fate.state == "dead") fate.next = command_for("queue redrive", name, flag);
  if (fate.state == "unknown") fate.next = command_for("queue peek", name, flag);
  if (fate.state == "ready" || fate.state == "blocked") fate.next = command_for("queue describe", name);
  return fate;
}

}  // namespace sluice::cli
