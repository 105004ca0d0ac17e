// The names of the log's levels, and a change of the level while the process runs. log.cc implements them.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string_view>

#include "protocol/base/log.h"

namespace sluice {

inline constexpr std::array<std::string_view, 6> kLogLevelNames{"trace", "debug", "info", "warn", "error", "off"};

constexpr std::string_view log_level_name(base::LogLevel level) {
  return kLogLevelNames[static_cast<std::size_t>(level)];
}
/// Takes any letter case, and also "warning", which the log itself writes.
std::optional<base::LogLevel> log_level_named(std::string_view name);

/// Replaces the level of set_log_sink(); nullopt brings that one back. Any thread may call it.
void override_log_level(std::optional<base::LogLevel> least);

}  // namespace sluice
