#include "protocol/gateway/json_form.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <optional>
#include <set>

#include "protocol/gateway/names.h"

namespace sluice::gateway {
namespace {

// These return the type that the value should have, or null.
const char* take_value(const nlohmann::json& value, bool& into) {
  if (!value.is_boolean()) return "true or false";
  into = value.get<bool>();
  return nullptr;
}
const char* take_value(const nlohmann::json& value, std::int64_t& into) {
  if (!value.is_number_integer() || value.get<std::int64_t>() <= 0) return "a whole number above 0";
  into = value.get<std::int64_t>();
  return nullptr;
}
const char* take_value(const nlohmann::json& value, std::string& into) {
  if (value.is_string()) into = value.get<std::string>();
  return into.empty() ? "a text that is not empty" : nullptr;
}
const char* take_value(const nlohmann::json& value, std::vector<std::string>& into) {
  constexpr std::size_t kMostItems = 1'000;
  if (!value.is_array() || value.size() > kMostItems || !std::ranges::all_of(value, &nlohmann::json::is_string))
    return "a list of up to 1,000 texts";
  for (const auto& item : value) into.push_back(item.get<std::string>());
  return nullptr;
}

}  // namespace

base::Result<void> read_form(std::string_view text, const JsonForm& form) {
  std::string flaw;
  std::set<std::string> seen;
  const auto note_name = [&](int depth, nlohmann::json::parse_event_t event, const nlohmann::json& name) {
    if (depth == 1 && event == nlohmann::json::parse_event_t::key && !seen.insert(name.get<std::string>()).second)
      flaw = fmt::format("the field {} comes twice", quote(name.get<std::string>()));
    return true;
  };
  const auto object = nlohmann::json::parse(text, note_name, false);
  if (!object.is_object()) return fail(Errc::invalid_argument, "its value is no object in JSON");
  for (const auto& item : object.items()) {
    const auto member = std::ranges::find(form, item.key(), &JsonMember::name);
    if (member == form.end())
      flaw = fmt::format("this release does not know the field {}", quote(item.key()));
    else if (const char* type = std::visit([&](auto* into) { return take_value(item.value(), *into); }, member->value))
      flaw = fmt::format("the field '{}' must be {}", member->name, type);
  }
  if (!flaw.empty()) return fail(Errc::invalid_argument, flaw);
  return {};
}

std::string write_form(const JsonForm& form) {
  auto object = nlohmann::ordered_json::object();
  for (const JsonMember& member : form)
    std::visit(
        [&]<class Value>(Value* value) {
          if (*value != Value()) object[member.name] = *value;
        },
        member.value);
  return object.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace sluice::gateway
