// The parsers of all sizes and durations that people type. The protocols carry only plain numbers. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace sluice {

/// Takes a whole number, `512KiB`, `1.5GiB` or `100 MB`. The case of a unit does not matter.
std::optional<std::uint64_t> parse_size_bytes(std::string_view text);
/// Takes `250ms`, `1.5h`, `1h30m` or `2 weeks`, up to 2^53 ms. It refuses a number without a unit.
std::optional<std::int64_t> parse_duration_ms(std::string_view text);

/// Returns `3d` or `1h30m` in ms if the name ends with `.ms`, and `1.5GiB` in bytes if it ends with `.bytes`. A value
/// without a unit stays as it is. nullopt: the unit is unknown, or the result is too large.
std::optional<std::string> without_units(std::string_view name, std::string_view value);
/// The error message for a value that without_units() has refused.
std::string wrong_units_text(std::string_view name, std::string_view value);

}  // namespace sluice
