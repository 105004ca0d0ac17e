// A program that runs in the place of `sluice`. It shares the standard streams and the process group. None
// of its processes outlives this one (keeper.h).
#pragma once

#include <signal.h>
#include <sluice/error.h>

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "client/agent/process/program_lease.h"

namespace sluice::agent {

class ChildProcess {
 public:
  struct Signal {
    int number = 0;
    bool from_terminal = false;  ///< the program has got it, too
  };

  struct Additions {
    std::map<std::string, std::string> variables;  ///< they replace all others
    std::function<void()> prepare;                 ///< it runs in the program's process
  };

  /// From now on, signals wait for next_signal(). A variable that is set already keeps its value. The
  /// `service_code` of an error is a shell's exit status for it: 127 if there is no such program, else 126.
  Result<void> start(std::vector<std::string> command, const std::map<std::string, std::string>& variables,
                     std::chrono::milliseconds kill_after, ProgramLease* lease = nullptr,
                     const Additions& additions = {});
  /// Waits for a signal that is meant for the program. Returns nothing if the time is over, or the program has ended.
  std::optional<Signal> next_signal(std::chrono::milliseconds limit);
  void send(int signal) const;
  /// Sends SIGKILL to the program, and spares its keeper.
  void kill_program() const;
  /// As a shell has it: 128 and the number of the signal that has ended the program. nullopt: it runs.
  std::optional<int> exit_status() const;
  /// Whether the program runs, or a process that it has left behind.
  bool has_processes() const { return keeper_ > 0; }
  /// Waits until the processes that the program has left behind are gone, too. Call it once after each start().
  void finish();

 private:
  void take_signals();

  pid_t keeper_ = 0;  ///< 0: it has ended
  int status_pipe_ = -1;
  sigset_t awaited_{};
  std::optional<sigset_t> first_mask_;  ///< the blocked signals before the first start()
  std::optional<int> status_;
};

/// Turns a status of waitpid() into that of a shell.
int shell_status(int status);
/// Takes a signal for a program that runs in our place, and returns it if it is meant for that program. If job control has
/// stopped the program, this process stops too.
std::optional<ChildProcess::Signal> signal_for_program(const siginfo_t& info, pid_t keeper);

}  // namespace sluice::agent
