#include "client/cli/rollout/hook.h"

#include <fmt/format.h>
#include <sys/wait.h>

#include "client/agent/process/kept_program.h"

namespace sluice::cli::rollout {

Hook::Hook(const std::vector<std::string>& command, const std::vector<std::string>& variables, bool takes_input) {
  std::map<std::string, std::string> own;
  for (const std::string& pair : variables) own[pair.substr(0, pair.find('='))] = pair.substr(pair.find('=') + 1);
  const agent::Descriptor nothing(open("/dev/null", O_RDONLY | O_CLOEXEC));
  const auto started = run_.start(command, agent::program_environment({}, own),
                                  {.input = takes_input ? STDIN_FILENO : nothing.fd(),
                                   .output = STDERR_FILENO,
                                   .has_own_group = !takes_input || isatty(STDIN_FILENO) == 0});
  if (!started) outcome_ = fmt::format("could not start '{}': {}", command.front(), started.error().message);
}

Hook::~Hook() {
  if (outcome_ || run_.await_end({})) return;
  run_.stop();
  run_.await_end(std::chrono::steady_clock::now() + std::chrono::seconds(2));
  run_.kill_now();
}

const std::optional<std::string>& Hook::outcome() {
  if (const std::optional<int> status = outcome_ ? std::nullopt : run_.await_end({}))
    outcome_ = WIFSIGNALED(*status)        ? fmt::format("was ended by signal {}", WTERMSIG(*status))
               : WEXITSTATUS(*status) != 0 ? fmt::format("ended with status {}", WEXITSTATUS(*status))
                                           : "";
  return outcome_;
}

}  // namespace sluice::cli::rollout
