// The fields of a JSON body in Consul's API. Only the sources of this folder include it. Pure.
#pragma once

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "broker/http/platform/parameters.h"
#include "protocol/base/words.h"

namespace sluice::broker {

using Body = nlohmann::json;

/// Reads the fields of one object, and keeps the first error of the whole body.
class BodyFields {
 public:
  BodyFields(const Body& object, std::optional<Error>& error) : object_(object), error_(error) {
    if (!object.is_object()) refuse("the body, and each service, check and tagged address in it, is a JSON object");
  }
  BodyFields nested(const Body& object) const { return {object, error_}; }
  void refuse(std::string message, Errc code = Errc::invalid_argument) const {
    if (!error_) error_ = Error{code, std::move(message)};
  }

  /// Returns nullptr for an absent field, and for an empty one. `enable_tag_override` is `EnableTagOverride`, too.
  const Body* find(std::string_view name) const {
    if (!object_.is_object()) return nullptr;
    for (const auto& [key, value] : object_.get_ref<const Body::object_t&>()) {
      std::string plain = key;
      std::erase(plain, '_');
      if (same_word(plain, name) && !value.empty() && value != "") return &value;
    }
    return nullptr;
  }
  std::string string_in(const Body& value, std::string_view name) const {
    if (!value.is_string()) refuse(fmt::format("{} has a value that is not a string", name));
    return value.is_string() ? value.get<std::string>() : std::string();
  }
  std::string text(std::string_view name) const {
    const Body* const value = find(name);
    return value == nullptr ? std::string() : string_in(*value, name);
  }
  std::optional<std::uint32_t> number(std::string_view name) const {
    const Body* const value = find(name);
    if (value == nullptr) return std::nullopt;
    if (value->is_number_unsigned() && *value <= UINT16_MAX) return value->get<std::uint32_t>();
    refuse(fmt::format("{} is a whole number from 0 to 65535, without quotes", name));
    return std::nullopt;
  }
  /// Some clients write the value as a string.
  bool flag(std::string_view name) const {
    const Body* const value = find(name);
    return value != nullptr && (value->is_string() ? same_word(value->get<std::string>(), "true") : *value == true);
  }
  /// Zero means absent, as in Consul.
  std::optional<Millis> duration(std::string_view name) const {
    const Body* const value = find(name);
    if (value == nullptr) return std::nullopt;
    const auto time = parse_go_duration(value->is_number_unsigned() ? value->dump() + "ns" : string_in(*value, name));
    if (!time) refuse(fmt::format("{} is a duration, such as 10s or 1m", name));
    return time == Millis(0) ? std::nullopt : time;
  }
  /// An absent field is an empty array or object.
  const Body& all(std::string_view name, Body::value_t type) const {
    static const Body none = Body::object();
    const Body* const value = find(name);
    if (value != nullptr && value->type() == type) return *value;
    if (value != nullptr) refuse(fmt::format("{} is a JSON {}", name, Body(type).type_name()));
    return none;
  }

 private:
  const Body& object_;
  std::optional<Error>& error_;
};

}  // namespace sluice::broker
