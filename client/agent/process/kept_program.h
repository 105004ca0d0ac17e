// Starts a program below its keeper (keeper.h). Several threads may do so at once.
#pragma once

#include <sluice/error.h>
#include <sys/resource.h>
#include <sys/types.h>

#include <chrono>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "client/agent/process/program_lease.h"

namespace sluice::agent {

/// The caller waits for the keeper, and closes the pipe.
struct KeptProgram {
  pid_t keeper = 0;
  int status_pipe = -1;  ///< it does not block, and it ends with the keeper
};

/// The error for an errno. Its `service_code` is a shell's exit status: 127 if there is no such program, else 126.
Error cannot_run(int reason);
/// `exit status 3` or `killed by SIGSEGV`, for a status of waitpid().
std::string ending_text(int status);

/// Returns our environment, with the `variables` that it lacks, and with all of `replacing`.
std::vector<std::string> program_environment(const std::map<std::string, std::string>& variables,
                                             const std::map<std::string, std::string>& replacing);
/// Lets this process open as many files as it may. Returns the earlier limit, which its programs shall get.
rlimit raise_open_files();
/// For `prepare`: the program leaves our terminal and process group, and has no blocked signal.
void enter_own_session(const rlimit& open_files);
/// For `prepare`: SIGINT and SIGTERM end the program, and no signal is blocked.
void reset_signals();

/// `prepare` runs in the program's process, before the program. All signals are blocked until it changes that.
/// keep_program() explains `kill_after` and `lease`. Errors: those of cannot_run().
Result<KeptProgram> start_kept_program(std::vector<std::string> command, std::vector<std::string> environment,
                                       std::chrono::milliseconds kill_after, ProgramLease* lease,
                                       const std::function<void()>& prepare);
/// The same with another job for the keeper.
Result<KeptProgram> start_below_keeper(std::vector<std::string> command, std::vector<std::string> environment,
                                       const std::function<void(pid_t owner, pid_t program, int status_pipe)>& keep,
                                       const std::function<void()>& prepare);

}  // namespace sluice::agent
