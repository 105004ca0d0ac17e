// The program of `sluice work`. It runs once for each job.
//
//   input            a file in memory, so the program need not read it, and never sees only a part of it
//   standard output  ours
//   standard error   a pipe, which is copied to ours
//
// Each run has a session of its own, so that Ctrl-C does not reach it. It also has a keeper (services/keeper.h).
// Invariant: no process of a run outlives run() or this process. The end of its lease stops it.
// Thread safety: several threads may call run() at once. They must block all signals.
#pragma once

#include <sluice/worker.h>
#include <sys/resource.h>

#include <optional>
#include <string>
#include <vector>

#include "client/agent/process/program_lease.h"

namespace sluice::cli {

class JobProgram {
 public:
  struct Ending {
    std::optional<int> status = {};  ///< of waitpid(); none: the end of the lease has killed the program
    std::string reason = {};
  };

  /// Raises this process's limit of open files, because each run takes some. The program gets the old limit.
  JobProgram(std::vector<std::string> command, bool takes_json);
  /// Errors: those of start_kept_program().
  Result<Ending> run(const Job& job, agent::ProgramLease& lease) const;

 private:
  void prepare_process(int input, int errors) const;

  const std::vector<std::string> command_;
  const bool takes_json_;
  std::vector<std::string> environment_;
  rlimit open_files_{};
};

}  // namespace sluice::cli
