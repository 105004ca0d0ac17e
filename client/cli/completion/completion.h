// Completion in the form that shells request.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "client/cli/base/command.h"

namespace sluice::cli {

/// Returns the script for bash, zsh or fish.
std::string_view completion_script(std::string_view shell);

/// The command that the scripts call: prints `candidate TAB help` lines, or `:files`. It asks
/// the broker for topics, but waits only for a fraction of a second. It reports no failures.
int print_completion(const Command& root, const std::vector<std::string>& words);

}  // namespace sluice::cli
