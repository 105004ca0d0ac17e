// Durations as people type them. Pure. Owner: client/gateway.
#pragma once

#include <optional>
#include <string_view>

#include "protocol/base/clock.h"
#include "protocol/platform/setting_units.h"

namespace sluice::gateway {

/// Takes `500ms`, `30s`, `1h30m` or `0`, up to a hundred years. Any other number needs its unit.
inline std::optional<Millis> parse_duration(std::string_view text) {
  if (!text.empty() && text.find_first_not_of('0') == text.npos) return Millis(0);
  const auto ms = parse_duration_ms(text);
  if (!ms || Millis(*ms) > std::chrono::years(100)) return std::nullopt;
  return Millis(*ms);
}

}  // namespace sluice::gateway
