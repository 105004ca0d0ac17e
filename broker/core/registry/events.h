// The events of Consul's API. The latest ones are the rows `event/NUMBER/NAME` of `_discovery`, so all nodes have them
// in one order. NAME is in lower case, and decides who may read the row. The value is the JSON that
// broker/http/platform/consul_events.cc makes. Pure.
#pragma once

#include <fmt/format.h>

#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>

namespace sluice::broker {

inline constexpr std::string_view kEventKeys = "event/";
inline constexpr std::uint64_t kKeptEvents = 256;

inline std::string event_prefix(std::uint64_t number) { return fmt::format("{}{:016}/", kEventKeys, number); }
inline std::string_view event_name(std::string_view key) {
  const auto slash = key.find('/', kEventKeys.size());
  return slash == std::string_view::npos ? std::string_view() : key.substr(slash + 1);
}
inline std::uint64_t event_number(std::string_view key) {
  std::uint64_t number = 0;
  std::from_chars(key.data() + kEventKeys.size(), key.data() + key.size(), number);
  return number;
}

}  // namespace sluice::broker
