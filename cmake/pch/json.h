// The precompiled header of the libraries that read and write JSON.
#pragma once

#include <nlohmann/json.hpp>

#include "cmake/pch/base.h"

namespace sluice::pch {

template <class Json>
std::string use_json(const std::string& text, std::string_view view) {
  Json json = Json::parse(text, nullptr, false), other = Json::parse(view, nullptr, false);
  json["a"] =
      Json{{"b", text}, {"c", 1}, {"d", true}, {"e", std::int64_t{}}, {"f", std::uint64_t{}}, {"g", 0.5}, {"h", view}};
  json[text] = Json::array({Json::object(), nullptr, "i", std::uint32_t{}, std::vector<std::string>{}});
  json.push_back(other);
  const Json& fixed = json;
  for (const auto& [key, value] : fixed.items()) other[key] = value.template get<std::string>();
  for (const Json& item : fixed) other.push_back(item.template get<std::int64_t>() + item.template get<bool>());
  if (fixed.find("a") != fixed.end() && fixed.contains("a") && fixed.at("a") == other) return fixed.value("a", "");
  return json.dump();
}

/// Nothing calls it. See use_templates().
inline std::string use_json() { return use_json<nlohmann::json>({}, {}) + use_json<nlohmann::ordered_json>({}, {}); }

}  // namespace sluice::pch
