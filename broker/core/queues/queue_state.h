// The state of a queue in a partition. It is plain data, because the leader decides everything and logs the results
// (queue_changes.h). Pure.
//
// Invariant: an unfinished job below `next` is either open or in a run. Owner: QueueMachine has the applied state, and the
// leader's JobBoard has a copy that is ahead of it.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>

#include "broker/core/queues/open_jobs.h"
#include "broker/core/queues/run_set.h"

namespace sluice::broker {

/// `retried` counts failed attempts that were not the last.
enum class JobEvent : std::uint8_t { done, retried, dead, purged, expired, lost };
inline constexpr std::size_t kJobEvents = 6;

/// The last job that had an event.
struct JobNote {
  Offset offset{-1};  ///< -1: there is no note
  std::uint32_t attempts = 0;
  std::int64_t time_ms = 0;
  JobReason reason = {};
};
struct JobTally {
  std::uint64_t count = 0;
  JobNote last;  ///< of `retried`, `dead` and `lost`. The others store scanned(), counted_damage(), a trim and a stall
};

/// The unread records that the leader has released for compaction.
struct ScannedRecords {
  Offset end{0};
  std::uint64_t empty = 0;  ///< the number of their offsets that had no job at that time
};

/// All of the state but the open jobs. A copy is cheap.
struct QueueHead {
  /// The index of the entry that attached the queue. Changes name it, so they never reach a queue that was attached again.
  LogIndex attached;
  PartitionId partition;
  QueueId id;
  std::string name;
  QueueRules rules;
  Offset next;  ///< the first unread offset
  std::optional<PartitionId> spool = {};
  RunSet runs = {};
  std::array<JobTally, kJobEvents> tallies = {};

  JobTally& tally(JobEvent event) { return tallies[static_cast<std::size_t>(event)]; }
  const JobTally& tally(JobEvent event) const { return tallies[static_cast<std::size_t>(event)]; }
  ScannedRecords scanned() const {
    const JobNote& note = tally(JobEvent::done).last;
    return note.offset > next ? ScannedRecords{note.offset, static_cast<std::uint64_t>(note.time_ms)}
                              : ScannedRecords{next};
  }
  /// It spans the offsets of the last trim of damage.
  OffsetRange counted_damage() const {
    const JobNote& note = tally(JobEvent::purged).last;
    return {note.offset, Offset(note.time_ms)};
  }
};

struct QueueState : QueueHead {
  explicit QueueState(QueueHead head) : QueueHead(std::move(head)) {}
  QueueState(const QueueState&) = delete;
  QueueState& operator=(const QueueState&) = delete;

  bool keeps() const { return rules.keep || rules.per_key != 0; }
  /// Whether `retention.ms` and compaction wait for this job. A job that was only read ahead counts as unread.
  bool holds_log(const OpenJob& job) const {
    const bool is_untouched = job.state == JobState::ready && job.attempts == 0 && !job.was_due;
    return !job.is_spooled() && !job.unreadable && (keeps() || !is_untouched);
  }
  /// The lowest offset that `retention.ms` must not delete; nullopt: there is none.
  std::optional<Offset> holds_from() const {
    for (const auto& [from, range] : jobs.ranges())
      if (holds_log(range.job)) return from;
    return keeps() ? std::optional(next) : std::nullopt;
  }
  /// The lowest offset that compaction must not remove.
  Offset holds_compaction_from() const { return holds_from().value_or(scanned().end); }

  OpenJobs jobs;
  bool detached = false;  ///< its leader or a checkpoint may hold the state for a moment longer
};

}  // namespace sluice::broker
