// One step of reading: records become open jobs, within the limits. Pure.
//
// Records without a delay and without a line are collected, and become one range. So a step of such records is one change.
// Invariant: the board's `next` and its jobs agree whenever finish() has run. Owner: a call of QueueLeader.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "broker/core/queues/job_leases.h"
#include "protocol/base/record_batch.h"
#include "protocol/platform/job_key.h"

namespace sluice::broker {

enum class JobLimit : std::uint8_t { open_jobs, memory, blocked_memory };
struct JobRoom {
  std::uint64_t jobs = 0;                ///< single jobs that may be opened
  JobLimit limit = JobLimit::open_jobs;  ///< the nearest one
};
JobRoom room_of(const JobBoard& board, const QueueOptions& options);
/// Whether the next jobs that have not waited lack memory. They were read as one range, which leases and outcomes would split.
bool fresh_jobs_lack_memory(const JobBoard& board, const QueueOptions& options);
/// Whether a leader may read jobs that no take has asked for yet.
bool may_read_ahead(const JobBoard& board);

/// Returns the time in the record's last header kDueHeader, or 0 without one; nullopt: the header is malformed.
std::optional<std::int64_t> due_time_of(const RecordView& record);

class JobIntake {
 public:
  /// The workers could use `wanted` ready jobs.
  JobIntake(JobBoard& board, JobLeases& leases, const QueueOptions& options, std::uint64_t wanted, const JobTime& now);

  /// Retention is about to delete the records below this offset. Only those that are not due yet become open jobs.
  void keep_only_delayed_below(Offset offset) { doomed_below_ = offset; }
  /// The number of the others. The caller counts them as lost.
  std::uint64_t skipped() const { return skipped_; }

  Offset next() const { return next_; }
  bool has_enough() const { return next_ >= doomed_below_ && board_.index().fresh_jobs + size_of(plain_) >= wanted_; }
  bool has_jobs_to_take() const {
    return plain_.from < plain_.to || !board_.index().fresh.empty() || !board_.index().blocked.empty();
  }
  /// Whether this step takes no more records.
  bool is_over() const;
  /// Takes the records of a batch from next() on. The batch has no others before `end`.
  void add(std::span<const RecordView> records, Offset end);
  /// The rest of a batch becomes one dead job.
  void add_unreadable(Offset end, std::string_view why);
  void finish();

 private:
  bool add_record(const RecordView& record, std::int64_t since_ms);
  void put_plain();
  std::uint64_t open_jobs() const { return board_.jobs().size() + size_of(plain_); }

  JobBoard& board_;
  JobLeases& leases_;
  const QueueOptions& options_;
  const std::uint64_t wanted_;
  const JobTime now_;
  Offset next_;
  Offset doomed_below_{0};
  std::uint64_t skipped_ = 0;
  OffsetRange plain_;  ///< collected, and not on the board yet
  std::int64_t plain_since_ms_ = 0;
  std::uint64_t most_open_ = 0;  ///< the plain range may grow until so many jobs are open
  std::size_t ranges_ = 0;
  bool stopped_ = false;
};

}  // namespace sluice::broker
