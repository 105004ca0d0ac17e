// The jobs that `sluice work` is running. It turns the end of each program into an outcome.
// Invariant: a job gets its outcome only when all processes of its program are gone.
// Thread safety: the worker's threads call run(), and the verb's thread calls the rest.
#pragma once

#include <sluice/worker.h>

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "client/cli/base/terminal.h"
#include "client/cli/queues/failed_attempts.h"
#include "client/cli/queues/job_program.h"

namespace sluice::cli {

class JobRuns {
 public:
  JobRuns(const Interrupt& interrupt, JobProgram program) : interrupt_(interrupt), program_(std::move(program)) {}

  /// Runs the job's program, and waits for it.
  void run(Job job);
  /// Moves the programs' leases on. Call it often, because the programs of lost jobs are killed through it.
  void renew();
  /// Later jobs start no program.
  void stop();
  /// Kills the programs. Their jobs are given back. Call stop() first.
  void kill();
  /// Gives back the jobs that could not run. The worker must have stopped taking jobs, or they would return at once.
  void give_back();

  std::size_t running() const;
  /// Also true if a program could not be started, or if the reader of standard output has gone.
  bool stopped() const;
  std::optional<Error> start_failure() const;
  FailedAttempts& failures() const { return *failures_; }

 private:
  bool admit(const Job& job, agent::ProgramLease* lease);
  /// Returns false if the job is not to blame for its failure.
  bool settle(const Job& job, const Result<JobProgram::Ending>& ending);

  const Interrupt& interrupt_;
  const JobProgram program_;
  const std::shared_ptr<FailedAttempts> failures_ = std::make_shared<FailedAttempts>();
  mutable std::mutex mutex_;  ///< guards the members below
  std::map<const Job*, agent::ProgramLease*> running_;
  std::vector<Job> unwanted_;
  bool stopped_ = false, killed_ = false;
  std::optional<Error> start_failure_;
};

}  // namespace sluice::cli
