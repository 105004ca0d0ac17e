// Reads the JSON of tokens and keys, which may have any shape. Only the sources of protocol/sasl include this. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "protocol/sasl/base64url.h"

namespace sluice::sasl {

using Json = nlohmann::json;

/// Returns a value that is not an object if the part is malformed.
inline Json json_of_part(std::string_view part) {
  const auto text = from_base64url(part);
  return text ? Json::parse(*text, nullptr, false) : Json();
}

/// Empty if the member is missing or not a string.
inline std::string_view text_member(const Json& object, const char* name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_string() ? found->get_ref<const std::string&>() : std::string_view();
}

inline std::optional<std::int64_t> time_member_ms(const Json& object, const char* name, double unit_ms) {
  // The end of the year 9999. Sums and differences of times below it can't overflow.
  constexpr std::int64_t kLastMs = 253'402'300'799'999;
  const auto found = object.find(name);
  if (found == object.end() || !found->is_number()) return std::nullopt;
  const double ms = found->get<double>() * unit_ms;
  if (!(ms >= 0 && ms <= static_cast<double>(kLastMs))) return std::nullopt;
  return static_cast<std::int64_t>(ms);
}

/// Whether the member is this text, or a list that has it.
inline bool member_has(const Json& object, const char* name, std::string_view text) {
  const auto is_it = [&](const Json& one) { return one.is_string() && one.get_ref<const std::string&>() == text; };
  const auto found = object.find(name);
  return found != object.end() &&
         (found->is_array() ? std::any_of(found->begin(), found->end(), is_it) : is_it(*found));
}

}  // namespace sluice::sasl
