#include "broker/http/api/json_text.h"

#include <fmt/format.h>

#include <cmath>

#include "broker/http/platform/json.h"
#include "protocol/base/base64.h"
#include "protocol/base/utf8.h"

namespace sluice::broker {

JsonText::JsonText(std::string_view text) : text_(json_string(text)) {}
JsonText::JsonText(double value)
    : text_(std::isfinite(value) ? fmt::format("{}", std::round(value * 1000) / 1000) : "null") {}

JsonText JsonText::object(std::initializer_list<Member> members) {
  JsonText made;
  made.text_ = "{}";
  made.add(members);
  return made;
}

JsonText JsonText::list() {
  JsonText made;
  made.text_ = "[]";
  return made;
}

void JsonText::append(std::string_view item) {
  const char end = text_.back();
  text_.pop_back();
  text_.append(text_.size() > 1 ? "," : "").append(item).push_back(end);
}

JsonText& JsonText::add(const JsonText& item) {
  append(item.text_);
  return *this;
}

JsonText& JsonText::add(std::string_view name, const JsonText& value) {
  append(json_string(name).append(":").append(value.text_));
  return *this;
}

JsonText& JsonText::add(std::initializer_list<Member> members) {
  for (const Member& member : members) add(member.name, member.value);
  return *this;
}

JsonText& JsonText::add_bytes(std::string_view name, const std::optional<std::string>& bytes) {
  return !bytes || is_utf8(*bytes) ? add(name, bytes) : add(std::string(name) + "_base64", to_base64(*bytes));
}

}  // namespace sluice::broker
