#include "client/cli/rollout/hook.h"

#include <fcntl.h>
#include <fmt/core.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstring>
#include <thread>

namespace sluice::cli::rollout {
namespace {

std::vector<char*> spawn_list(std::vector<std::string>& words) {
  std::vector<char*> list;
  for (std::string& word : words) list.push_back(word.data());
  list.push_back(nullptr);
  return list;
}

void add_inherited(std::vector<std::string>& variables) {
  const auto own = static_cast<std::ptrdiff_t>(variables.size());
  for (char** one = environ; *one != nullptr; ++one) {
    const std::string_view variable = *one, name = variable.substr(0, variable.find('=') + 1);
    if (std::none_of(variables.begin(), variables.begin() + own,
                     [&](const std::string& set) { return set.starts_with(name); }))
      variables.emplace_back(variable);
  }
}

}  // namespace

Hook::Hook(std::vector<std::string> command, std::vector<std::string> variables, bool takes_input)
    : has_group_(!takes_input || isatty(STDIN_FILENO) == 0) {
  std::signal(SIGCHLD, SIG_DFL);  // a parent that ignores it would make us lose the status
  add_inherited(variables);
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  if (!takes_input) posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  posix_spawn_file_actions_adddup2(&actions, STDERR_FILENO, STDOUT_FILENO);
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  sigset_t defaults;
  sigemptyset(&defaults);
  sigaddset(&defaults, SIGPIPE);
  posix_spawnattr_setsigdefault(&attributes, &defaults);
  posix_spawnattr_setflags(&attributes,
                           has_group_ ? POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETPGROUP : POSIX_SPAWN_SETSIGDEF);
  const int failure = posix_spawnp(&child_, command.front().c_str(), &actions, &attributes, spawn_list(command).data(),
                                   spawn_list(variables).data());
  posix_spawn_file_actions_destroy(&actions);
  posix_spawnattr_destroy(&attributes);
  if (failure != 0) outcome_ = fmt::format("could not start '{}': {}", command.front(), std::strerror(failure));
}

Hook::~Hook() {
  if (outcome_ || waitpid(child_, nullptr, WNOHANG) != 0) return;
  const pid_t target = has_group_ ? -child_ : child_;
  kill(target, SIGTERM);
  // The child is reaped last, so no other process can get its id meanwhile.
  siginfo_t ended{};
  for (int turn = 0; turn < 100 && ended.si_pid == 0; ++turn) {
    std::this_thread::sleep_for(std::chrono::milliseconds(20));
    waitid(P_PID, static_cast<id_t>(child_), &ended, WEXITED | WNOHANG | WNOWAIT);
  }
  kill(target, SIGKILL);
  waitpid(child_, nullptr, WNOHANG);
}

const std::optional<std::string>& Hook::outcome() {
  int status = 0;
  if (outcome_ || waitpid(child_, &status, WNOHANG) != child_) return outcome_;
  outcome_ = WIFSIGNALED(status)        ? fmt::format("was ended by signal {}", WTERMSIG(status))
             : WEXITSTATUS(status) != 0 ? fmt::format("ended with status {}", WEXITSTATUS(status))
                                        : "";
  return outcome_;
}

}  // namespace sluice::cli::rollout
