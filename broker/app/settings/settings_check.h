// `sluiced --check-config` finds what a start with these settings would refuse, and certificates that clients
// would refuse, without starting.
// It reads the data directory and writes nothing. It binds addresses for a
// moment, and never listens. A broker that uses the data directory keeps running, and its
// ports are no problem. The content of journals and segments is not checked. Stateless.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "broker/app/settings/settings.h"

namespace sluice::broker {

struct SettingsCheck {
  std::vector<SettingProblem> problems;
  std::vector<std::string> warnings;  ///< the settings are good nevertheless
  std::optional<int> running;         ///< the process of the broker that uses the data directory
};

/// `known` are problems that were found already. Checks that depend on the settings of these problems are left out.
SettingsCheck check_settings(const Settings& settings, const std::vector<SettingProblem>& known = {});

}  // namespace sluice::broker
