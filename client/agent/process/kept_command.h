// One run of a short command below a keeper (keeper.h).
//
// Invariants: a command that still runs ends with this object or this process, and so does its process group if it has
// one. The processes that a finished command leaves behind live on. Owner: one thread; several may each run a command.
#pragma once

#include <sluice/error.h>

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "client/agent/process/descriptor.h"

namespace sluice::agent {

class KeptCommand {
 public:
  struct Options {
    int input = STDIN_FILENO, output = STDOUT_FILENO;
    bool has_own_group = true;  ///< Ctrl-C does not reach it then, and it can't read our terminal
  };

  KeptCommand() = default;
  ~KeptCommand();
  KeptCommand(const KeptCommand&) = delete;
  KeptCommand& operator=(const KeptCommand&) = delete;

  /// Call it once. The other functions need its success. Errors: those of cannot_run().
  Result<void> start(std::vector<std::string> command, std::vector<std::string> environment, const Options& options);
  /// Returns the status as waitpid() has it, or nothing if the command still runs at the deadline.
  std::optional<int> await_end(std::chrono::steady_clock::time_point deadline);
  /// These send SIGTERM and SIGKILL to the command and its group, also after the command's end.
  void stop() const;
  void kill_now();

 private:
  pid_t keeper_ = 0;
  Descriptor status_pipe_;
  std::optional<int> status_;
  bool is_killed_ = false;
};

}  // namespace sluice::agent
