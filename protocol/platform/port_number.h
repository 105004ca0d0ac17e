// The port of an instance, as people type it. Pure.
#pragma once

#include <charconv>
#include <cstdint>
#include <optional>
#include <string_view>

namespace sluice {

/// Reads a port from 1 to 65535.
inline std::optional<int> port_number(std::string_view text) {
  int port = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), port);
  return read.ptr == text.data() + text.size() && port > 0 && port <= UINT16_MAX ? std::optional(port) : std::nullopt;
}

}  // namespace sluice
