#include "broker/http/api/arguments.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <ctime>
#include <nlohmann/json.hpp>

#include "protocol/base/base64.h"
#include "protocol/platform/setting_units.h"

namespace sluice::broker {
namespace {

using nlohmann::json;

std::optional<std::string> text_of(const json& value) {
  if (value.is_string()) return value.get<std::string>();
  return value.is_number() || value.is_boolean() ? std::optional(value.dump()) : std::nullopt;
}

std::optional<std::int64_t> whole_number(std::string_view text) {
  std::int64_t number = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), number);
  return read.ec == std::errc() && read.ptr == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

std::optional<std::int64_t> utc_time(const std::string& text) {
  for (const char* const format : {"%Y-%m-%dT%H:%M:%S", "%Y-%m-%dT%H:%M"}) {
    std::tm parts{};
    const char* const end = ::strptime(text.c_str(), format, &parts);
    const std::string_view rest = end == nullptr ? "" : end;
    const auto ms = rest == "Z"                                                     ? 0
                    : rest.size() == 5 && rest.front() == '.' && rest.back() == 'Z' ? whole_number(rest.substr(1, 3))
                                                                                    : std::nullopt;
    if (ms) return std::int64_t{::timegm(&parts)} * 1000 + *ms;
  }
  return std::nullopt;
}

/// The deepest nesting of lists and objects. The parser's own callback for this takes quadratic time.
int depth_of(std::string_view text) {
  int depth = 0, deepest = 0;
  bool quoted = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char sign = text[at];
    if (sign == '\\') ++at;
    if (sign == '"') quoted = !quoted;
    if (!quoted && (sign == '[' || sign == '{')) deepest = std::max(deepest, ++depth);
    if (!quoted && (sign == ']' || sign == '}')) --depth;
  }
  return deepest;
}

}  // namespace

Arguments::Arguments(const HttpRequest& request) : given_(std::make_unique<json>(json::object())) {
  if (request.method != "POST") {
    for (std::string_view rest = request.query; !rest.empty();) {
      const std::string_view pair = rest.substr(0, rest.find('&')), name = pair.substr(0, pair.find('='));
      rest.remove_prefix(std::min(pair.size() + 1, rest.size()));
      if (given_->contains(name) || given_->size() > 32) {
        refuse(fmt::format("the parameter `{}` is given twice, or there are too many", name));
        return;
      }
      if (!name.empty()) (*given_)[std::string(name)] = request.parameter(name).value_or("");
    }
    return;
  }
  if (!request.query.empty()) refuse("a POST has its arguments in a JSON object, and none in its address");
  if (request.body.empty()) return;
  if (constexpr int kMostDepth = 8; depth_of(request.body) > kMostDepth) {
    refuse(
        fmt::format("the body has more than {} levels of lists and objects; quote JSON that is a value", kMostDepth));
    return;
  }
  json body = json::parse(request.body, nullptr, false);
  body.is_object() ? given_->swap(body) : refuse("the body is no JSON object; send for example {\"name\": \"orders\"}");
}

Arguments::~Arguments() = default;

void Arguments::refuse(std::string why) {
  if (!error_) error_ = Error{Errc::invalid_argument, std::move(why)};
}

Result<void> Arguments::check() const {
  for (const auto& [name, value] : given_->items())
    if (!known_.contains(name))
      return fail(Errc::invalid_argument,
                  fmt::format("this call has no argument `{}`; it has {}", name.substr(0, 100),
                              known_.empty() ? "none" : fmt::format("{}", fmt::join(known_, ", "))));
  return error_ ? Result<void>(fail(*error_)) : Result<void>();
}

const json* Arguments::find(std::string_view name) {
  known_.emplace(name);
  const auto found = given_->find(name);
  return found == given_->end() || found->is_null() ? nullptr : &*found;
}

std::optional<std::string> Arguments::optional_text(std::string_view name) {
  const json* const value = find(name);
  auto text = value ? text_of(*value) : std::nullopt;
  if (value != nullptr && !text) refuse(fmt::format("`{}` is a text, and no list or object", name));
  return text;
}

std::string Arguments::text(std::string_view name) {
  auto text = optional_text(name);
  if (!text) refuse(fmt::format("the argument `{}` is missing", name));
  return text.value_or("");
}

std::string_view Arguments::choice(std::string_view name, std::span<const std::string_view> choices) {
  const auto found = std::ranges::find(choices, optional_text(name).value_or(std::string(choices.front())));
  if (found != choices.end()) return *found;
  refuse(fmt::format("`{}` is one of {}", name, fmt::join(choices, ", ")));
  return choices.front();
}

bool Arguments::flag(std::string_view name) {
  constexpr std::array<std::string_view, 2> kFlags = {"false", "true"};
  return choice(name, kFlags) == "true";
}

bool Arguments::has_flag(std::string_view name) const {
  const auto found = given_->find(name);
  return found != given_->end() && text_of(*found) == "true";
}

std::optional<std::int64_t> Arguments::optional_number(std::string_view name, std::int64_t least, std::int64_t most) {
  const auto text = optional_text(name);
  const auto number = text ? whole_number(*text) : std::nullopt;
  if (!text || (number >= least && number <= most)) return number;
  refuse(fmt::format("`{}` is a whole number from {}{}", name, least,
                     most == INT64_MAX ? " on" : fmt::format(" to {}", most)));
  return std::nullopt;
}

std::int64_t Arguments::number(std::string_view name, std::int64_t least, std::int64_t most) {
  text(name);
  return optional_number(name, least, most).value_or(least);
}

std::optional<std::int32_t> Arguments::partition(std::string_view name) {
  const auto number = optional_number(name, 0, INT32_MAX);
  return number ? std::optional(static_cast<std::int32_t>(*number)) : std::nullopt;
}

std::optional<std::int64_t> Arguments::time(std::string_view name) {
  const auto text = optional_text(name);
  if (!text) return std::nullopt;
  const auto ms = whole_number(*text) ? whole_number(*text) : utc_time(*text);
  if (ms >= 0) return ms;
  refuse(fmt::format("`{}` is a time: milliseconds since 1970, or 2026-12-22T12:00:00Z", name));
  return std::nullopt;
}

std::optional<std::string> Arguments::bytes_in(const json& object, const std::string& name) {
  const auto plain = object.find(name), packed = object.find(name + "_base64");
  if (packed != object.end()) {
    auto bytes = packed->is_string() && plain == object.end() ? from_base64(packed->get_ref<const std::string&>())
                                                              : std::nullopt;
    if (!bytes) refuse(fmt::format("`{0}_base64` is base64, and stands in the place of `{0}`", name));
    return bytes;
  }
  if (plain == object.end() || plain->is_null()) return std::nullopt;
  if (!plain->is_string()) refuse(fmt::format("`{}` is a text or null; JSON in it has to be quoted", name));
  return text_of(*plain);
}

std::optional<std::string> Arguments::bytes(std::string_view name, bool required) {
  const std::string packed = std::string(name) + "_base64";
  known_.insert({std::string(name), packed});
  if (required && !given_->contains(name) && !given_->contains(packed))
    refuse(fmt::format("the argument `{}` is missing; write null for none", name));
  return bytes_in(*given_, std::string(name));
}

std::vector<std::string> Arguments::texts(std::string_view name) {
  const json* const list = find(name);
  if (list != nullptr && list->is_array() &&
      std::all_of(list->begin(), list->end(), [](const json& one) { return one.is_string(); }))
    return list->get<std::vector<std::string>>();
  refuse(fmt::format("`{}` is a list of texts", name));
  return {};
}

std::vector<RecordHeader> Arguments::headers() {
  const json* const list = find("headers");
  std::vector<RecordHeader> headers;
  if (list == nullptr) return headers;
  for (const json& one : *list)
    if (auto name = one.is_object() ? bytes_in(one, "name") : std::nullopt)
      headers.push_back({std::move(*name), bytes_in(one, "value")});
  if (!list->is_array() || headers.size() != list->size())
    refuse(R"(`headers` is a list of {"name": ..., "value": ...})");
  return headers;
}

std::map<std::string, std::optional<std::string>> Arguments::settings() {
  const json* const object = find("settings");
  std::map<std::string, std::optional<std::string>> settings;
  if (object == nullptr) return settings;
  for (const auto& [name, value] : object->items()) {
    if (!object->is_object() || value.is_structured())
      refuse(R"(`settings` is an object such as {"retention.ms": "3600000"})");
    const std::optional<std::string> typed = text_of(value);
    settings[name] = typed ? without_units(name, *typed) : std::nullopt;
    if (typed && !settings[name]) refuse(wrong_units_text(name, *typed));
  }
  return settings;
}

}  // namespace sluice::broker
