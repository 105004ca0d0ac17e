// The jobs that a worker holds: when each one needs a renewal, when it is lost, and how it has ended.
// Invariants: each confirmation is called once. A lost job gets no renewal, but stays until its outcome has an answer,
// because the broker may still have its lease.
// Thread safety: the loop's thread, except for statistics(). Owner: Worker::Impl.
#pragma once

#include <map>

#include "client/core/cluster.h"
#include "client/core/worker/job_desk.h"

namespace sluice {

class Leases {
 public:
  Leases(Cluster& cluster, JobDesk& desk) : cluster_(cluster), desk_(desk) {}

  /// `asked` is the time of its TAKE.
  void add(const HeldJobPtr& job, SteadyTime asked);
  const std::map<std::uint64_t, HeldJobPtr>& all() const { return jobs_; }
  bool has(const HeldJob& job) const { return jobs_.contains(job.number); }

  /// Returns the jobs to renew now, and reports those whose time is over.
  std::vector<HeldJobPtr> renewals(SteadyTime now);
  /// The time for the next call of renewals().
  SteadyTime due() const { return due_; }
  /// Tells the program to stop the job.
  void lose(HeldJob& job, std::string_view why);
  /// Ends a job whose outcome was confirmed, or never will be.
  void finish(HeldJob& job, const Result<void>& answer);
  /// Ends all jobs, and the desk.
  void end(const Error& why);

  WorkerStatistics statistics() const;

 private:
  Cluster& cluster_;
  JobDesk& desk_;
  std::map<std::uint64_t, HeldJobPtr> jobs_;  ///< by number
  SteadyTime due_ = kNoDeadline;
  mutable Mutex mutex_;
  WorkerStatistics counts_ GUARDED_BY(mutex_);
};

}  // namespace sluice
