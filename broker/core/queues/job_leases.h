// The rules for running jobs: outcomes, attempts, back-off, and what each failure does to a lease. Pure.
//
//   event              Sluice's worker                      Kafka's member
//   new leader         the lease starts again, with more    the job is given back
//   connection ends    the lease ends soon                  the attempt fails
//   the worker leaves  the job is given back                the attempt fails
//
// Invariant: with `per_key`, only its worker ends a lease early. Owner: QueueLeader.
#pragma once

#include <memory>
#include <optional>
#include <span>

#include "broker/core/queues/job_board.h"
#include "broker/core/queues/queue_options.h"
#include "protocol/base/random.h"

namespace sluice::broker {

struct JobTime {
  Nanos leases;  ///< of the LeaseClock
  std::int64_t wall_ms = 0;
};

/// Jobs that a worker says it holds.
struct JobClaim {
  OffsetRange range;
  std::optional<LeaseNumber> lease = {};  ///< nullopt: any lease of the worker
};

class JobLeases {
 public:
  /// `may_cut` is called whenever the board's changes leave a sound state.
  JobLeases(JobBoard& board, const QueueOptions& options, Random& random, UniqueFunction<void()> may_cut)
      : board_(board), options_(options), random_(random), may_cut_(std::move(may_cut)) {}

  /// This node has become the leader.
  void take_over(const JobTime& now);

  // ---- Ready jobs. `range` lies within one range of the board ----
  Millis length() const;
  /// The lease has no end until begin().
  void grant(const OffsetRange& range, std::shared_ptr<const JobLease> lease, const JobTime& now);
  bool has_attempts_left(const OpenJob& job) const { return rules().attempts == 0 || job.attempts < rules().attempts; }
  /// Makes the jobs dead.
  void bury(const OffsetRange& range, OpenJob job, const JobTime& now);

  // ---- Running jobs ----
  /// The lease is committed, and its jobs are sent. False: they were given back meanwhile.
  bool begin(const OffsetRange& range, const LeaseNumber& lease, const JobTime& now);
  /// Whether the worker holds each offset.
  bool holds(WorkerId worker, const JobClaim& claim) const;
  /// Whether one of the jobs is beyond `timeout`. Its attempt then fails, unless the queue has `per_key`.
  bool time_out(const OffsetRange& range, const JobTime& now);
  /// See Settlement. Jobs that are not running stay as they are.
  void settle(const OffsetRange& range, JobOutcome outcome, const JobReason& reason, std::optional<Millis> after,
              const JobTime& now);
  /// Fails the attempt of the first lease that has ended. False: there is none.
  bool expire_next(const JobTime& now);

  // ---- Workers ----
  /// A native worker has a new session. The leases of earlier sessions that it does not list are given back.
  void worker_returned(WorkerId worker, std::uint64_t generation, std::span<const JobClaim> held, const JobTime& now);
  void connection_ended(WorkerId worker, const JobTime& now);
  void worker_left(WorkerId worker, const JobTime& now);

  /// Whether a lease has ended without `done` since the last call.
  bool take_returned() { return std::exchange(returned_, false); }

 private:
  const QueueRules& rules() const { return board_.state().rules; }
  /// Calls `change(range, job)` for each running part of the range.
  template <class Change>
  void for_running(OffsetRange range, Change change);
  template <class Change>
  void for_jobs_of(WorkerId worker, Change change);
  bool is_late(const OpenJob& job, const JobTime& now) const;
  JobReason reason_of_end(const OpenJob& job, const JobTime& now) const;
  void end_lease(OpenJob& job);
  void fail(const OffsetRange& range, OpenJob job, JobReason reason, std::optional<Millis> after, const JobTime& now);
  void give_back(const OffsetRange& range, OpenJob job, Millis after, const JobTime& now);
  void run_again(const OffsetRange& range, OpenJob job, Millis after, const JobTime& now);
  Millis backoff(std::uint32_t attempts);

  JobBoard& board_;
  const QueueOptions& options_;
  Random& random_;
  UniqueFunction<void()> may_cut_;
  bool returned_ = false;
};

}  // namespace sluice::broker
