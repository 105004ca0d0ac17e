// A JSON value as its text, for answers. Bytes that are not UTF-8 become U+FFFD. Pure.
#pragma once

#include <concepts>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

namespace sluice::broker {

class JsonText {
 public:
  struct Member;

  // NOLINTBEGIN(google-explicit-constructor): lists of members convert their values.
  JsonText(std::nullptr_t = nullptr) : text_("null") {}
  JsonText(std::string_view text);
  JsonText(const std::string& text) : JsonText(std::string_view(text)) {}
  JsonText(const char* text) : JsonText(std::string_view(text)) {}
  JsonText(bool value) : text_(value ? "true" : "false") {}
  JsonText(double value);
  JsonText(std::integral auto value) : text_(std::to_string(value)) {}
  template <class Value>
  JsonText(const std::optional<Value>& value) : JsonText(value ? JsonText(*value) : JsonText()) {}
  // NOLINTEND(google-explicit-constructor)

  static JsonText object(std::initializer_list<Member> members = {});
  static JsonText list();
  template <class Range, class Convert>
  static JsonText list(const Range& items, Convert convert) {
    JsonText all = list();
    for (const auto& item : items) all.add(convert(item));
    return all;
  }
  template <class Range>
  static JsonText list(const Range& items) {
    return list(items, [](const auto& item) { return JsonText(item); });
  }
  /// A negative offset or time is null.
  static JsonText known(std::int64_t value) { return value < 0 ? JsonText() : JsonText(value); }

  /// These add to a list, and to an object.
  JsonText& add(const JsonText& item);
  JsonText& add(std::string_view name, const JsonText& value);
  JsonText& add(std::initializer_list<Member> members);
  /// Bytes that are not UTF-8 get the name NAME_base64, as in `sluice consume --format json`.
  JsonText& add_bytes(std::string_view name, const std::optional<std::string>& bytes);

  const std::string& text() const { return text_; }

 private:
  void append(std::string_view item);

  std::string text_;
};

struct JsonText::Member {
  std::string_view name;
  JsonText value;
};

}  // namespace sluice::broker
