// Durations as people type them. Pure. Owner: client/gateway.
#pragma once

#include <charconv>
#include <optional>
#include <string>
#include <string_view>

#include "protocol/base/clock.h"
#include "protocol/platform/setting_units.h"

namespace sluice::gateway {

/// Takes `500ms`, `30s`, `1h30m` or `0`, up to a hundred years. Any other number needs its unit.
inline std::optional<Millis> parse_duration(std::string_view text) {
  const std::string digits = without_units("duration.ms", text).value_or("");
  std::int64_t ms = -1;
  const bool is_whole =
      std::from_chars(digits.data(), digits.data() + digits.size(), ms).ptr == digits.data() + digits.size();
  if (!is_whole || ms < 0 || Millis(ms) > std::chrono::years(100) || (digits == text && ms != 0)) return std::nullopt;
  return Millis(ms);
}

}  // namespace sluice::gateway
