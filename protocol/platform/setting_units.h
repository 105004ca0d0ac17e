// Durations and sizes in the settings of topics, as people type them. The protocols carry only plain numbers. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace sluice {

/// Returns `3d` or `1h30m` in ms if the name ends with `.ms`, and `1.5GiB` in bytes if it ends with `.bytes`. A value
/// without a unit stays as it is. nullopt: the unit is unknown, or the result is too large.
std::optional<std::string> without_units(std::string_view name, std::string_view value);
/// The error message for a value that without_units() has refused.
std::string wrong_units_text(std::string_view name, std::string_view value);

}  // namespace sluice
