// One run of the command that deploys, or of a check. Its output goes to our standard error.
//
// Invariant: the processes that a finished command leaves behind live on, because they may be the new instances.
// Owner: `sluice rollout`.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "client/agent/process/kept_command.h"

namespace sluice::cli::rollout {

class Hook {
 public:
  /// `variables` are NAME=VALUE. The command gets its own process group, unless it may have to ask at our terminal.
  Hook(const std::vector<std::string>& command, const std::vector<std::string>& variables, bool takes_input);
  /// Ends a command that still runs: by SIGTERM, and after two seconds by SIGKILL.
  ~Hook();
  Hook(const Hook&) = delete;
  Hook& operator=(const Hook&) = delete;

  /// nullopt: it runs. Empty: it has succeeded. Otherwise a text such as `ended with status 1`.
  const std::optional<std::string>& outcome();

 private:
  agent::KeptCommand run_;
  std::optional<std::string> outcome_;
};

}  // namespace sluice::cli::rollout
