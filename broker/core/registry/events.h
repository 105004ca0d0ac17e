// The events of Consul's API. The latest ones are the rows `event/NUMBER` of `_discovery`, so all nodes have them in one
// order. The value is the JSON that broker/http/platform/consul_events.cc makes. Pure.
#pragma once

#include <fmt/core.h>

#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>

namespace sluice::broker {

inline constexpr std::string_view kEventKeys = "event/";
inline constexpr std::uint64_t kKeptEvents = 256;

inline std::string event_key(std::uint64_t number) { return fmt::format("{}{:016}", kEventKeys, number); }
inline std::uint64_t event_number(std::string_view key) {
  std::uint64_t number = 0;
  std::from_chars(key.data() + kEventKeys.size(), key.data() + key.size(), number);
  return number;
}

}  // namespace sluice::broker
