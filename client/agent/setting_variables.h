// A service's settings as variables of the environment.
#pragma once

#include <sluice/config.h>

#include <compare>
#include <map>

#include "client/agent/notes.h"

namespace sluice::agent {

/// The layer of a setting's key. The greater one wins.
struct LayerRank {
  bool of_service = false, of_profile = false;
  auto operator<=>(const LayerRank&) const = default;
};
LayerRank layer_rank(std::string_view key);

/// Spring's rule: dots become `_`, dashes are removed, and letters become capitals. `hosts[0].name` is HOSTS_0_NAME.
/// Returns nothing if the result is not the name of a variable.
std::optional<std::string> variable_name(std::string_view setting);
/// The settings as variables of the environment. It notes those that it leaves out: those that can't be a variable,
/// and those of guarded_variables.h, unless `allowed` names them.
std::map<std::string, std::string> variables_of(const Notes& notes, const std::vector<ConfigEntry>& entries,
                                                const std::vector<std::string>& allowed);
/// The same for a program, which inherits our environment.
std::map<std::string, std::string> program_variables(const Notes& notes, const std::vector<ConfigEntry>& entries,
                                                     const std::vector<std::string>& allowed);

}  // namespace sluice::agent
