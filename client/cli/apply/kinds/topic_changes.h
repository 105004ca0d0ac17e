// Compares the settings of a topic, and finds the changes that can lose records. Pure. Owner: the section `topics`.
#pragma once

#include "client/cli/apply/plan.h"

namespace sluice::cli::applying {

/// The settings that a file names, in the broker's spelling and without `storage`.
using TopicValues = std::map<std::string, std::string>;

std::vector<SettingChange> setting_changes(const TopicInfo& topic, TopicValues wanted);
/// Adds the details and risks to `change`, and gives `told` the new values. A removed setting counts with the cluster's default.
void explain_settings(const std::vector<SettingChange>& settings, TopicDescription& told, Change& change);

}  // namespace sluice::cli::applying
