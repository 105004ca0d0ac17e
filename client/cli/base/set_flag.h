// The flag `--set NAME=VALUE` of all verbs that change the settings of topics.
#pragma once

#include <optional>
#include <string>

#include "client/cli/base/session.h"

namespace sluice::cli {

/// Durations and sizes become plain numbers. If the text is wrong, it reports the reason and returns nothing.
std::optional<Setting> topic_setting_of(const Session& session, const std::string& text);
/// The reverse of without_units(). It takes the largest unit that is exact.
std::string with_units(std::string_view name, const std::string& value);

}  // namespace sluice::cli
