#include "client/agent/process/kept_command.h"

#include <poll.h>
#include <sys/wait.h>

#include <algorithm>
#include <cerrno>
#include <csignal>

#include "client/agent/process/keeper.h"
#include "client/agent/process/kept_program.h"

namespace sluice::agent {

KeptCommand::~KeptCommand() {
  if (keeper_ == 0) return;
  if (!is_killed_) release_keeper(keeper_);
  while (waitpid(keeper_, nullptr, 0) < 0 && errno == EINTR) continue;
}

Result<void> KeptCommand::start(std::vector<std::string> command, std::vector<std::string> environment,
                                const Options& options) {
  const auto kept = start_below_keeper(std::move(command), std::move(environment), keep_command, [&] {
    dup2(options.input, STDIN_FILENO);
    dup2(options.output, STDOUT_FILENO);
    if (options.has_own_group) setpgid(0, 0);
    reset_signals();
  });
  if (!kept) return kept.error();
  keeper_ = kept->keeper;
  status_pipe_.reset(kept->status_pipe);
  return {};
}

std::optional<int> KeptCommand::await_end(std::chrono::steady_clock::time_point deadline) {
  while (!status_) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now()).count();
    pollfd waited{status_pipe_.fd(), POLLIN, 0};
    if (poll(&waited, 1, static_cast<int>(std::clamp<std::int64_t>(left, 0, 60'000))) > 0) {
      int status = SIGKILL;  // the command is killed with its keeper
      (void)!read(status_pipe_.fd(), &status, sizeof status);
      status_ = status;
    }
    if (left <= 0) break;
  }
  return status_;
}

void KeptCommand::stop() const { stop_kept_processes(keeper_); }

void KeptCommand::kill_now() {
  is_killed_ = true;
  kill_kept_processes(keeper_);
}

}  // namespace sluice::agent
