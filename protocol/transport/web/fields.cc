#include "protocol/transport/web/fields.h"

#include <algorithm>
#include <array>

#include "protocol/base/words.h"

namespace sluice::web {

bool is_token(std::string_view text) {
  static constexpr auto kInToken = [] {
    std::array<bool, 256> table{};
    for (const char c : std::string_view("!#$%&'*+-.^_`|~0123456789")) table[static_cast<unsigned char>(c)] = true;
    for (std::size_t letter = 0; letter < 26; ++letter) table['a' + letter] = table['A' + letter] = true;
    return table;
  }();
  return !text.empty() && std::ranges::all_of(text, [](unsigned char c) { return kInToken[c]; });
}

bool is_field_value(std::string_view text) {
  return std::ranges::all_of(text, [](unsigned char c) { return c >= ' ' ? c != 0x7f : c == '\t'; });
}

bool is_connection_field(std::string_view name) {
  static constexpr std::string_view kNames[] = {
      "connection", "content-length", "transfer-encoding", "keep-alive",     "upgrade",
      "te",         "trailer",        "proxy-connection",  "http2-settings", "expect"};
  return find_word(kNames, name) != std::end(kNames);
}

std::string_view trimmed(std::string_view text) {
  const auto is_blank = [](char c) { return c == ' ' || c == '\t'; };
  while (!text.empty() && is_blank(text.front())) text.remove_prefix(1);
  while (!text.empty() && is_blank(text.back())) text.remove_suffix(1);
  return text;
}

std::string_view take_item(std::string_view& list, char separator) {
  const std::string_view item = list.substr(0, list.find(separator));
  list.remove_prefix(std::min(item.size() + 1, list.size()));
  return trimmed(item);
}

Fields::Fields(std::initializer_list<Field> fields) {
  for (const Field& field : fields) add(field.name, field.value);
}

bool Fields::add(std::string_view name, std::string_view value) {
  if (!is_token(name) || !is_field_value(value)) return false;
  add_checked({name, trimmed(value)});
  return true;
}

void Fields::add_checked(Field field) {
  constexpr std::size_t kUsualBytes = 384, kUsualFields = 12;
  if (places_.empty()) {
    lines_.reserve(kUsualBytes);
    places_.reserve(kUsualFields);
  }
  const std::size_t start = lines_.size();
  places_.push_back({static_cast<std::uint32_t>(start), static_cast<std::uint32_t>(field.name.size()),
                     static_cast<std::uint32_t>(field.value.size())});
  lines_.resize(start + field.name.size() + field.value.size() + 4);
  char* end = lines_.data() + start;
  for (const std::string_view part : {field.name, std::string_view(": "), field.value, std::string_view("\r\n")})
    end = std::copy(part.begin(), part.end(), end);
}

void Fields::clear() {
  lines_.clear();
  places_.clear();
}

std::optional<std::string_view> Fields::get(std::string_view name) const {
  for (const Field field : *this)
    if (same_word(field.name, name)) return field.value;
  return std::nullopt;
}

std::size_t Fields::count(std::string_view name) const {
  std::size_t found = 0;
  for (const Field field : *this) found += same_word(field.name, name) ? 1 : 0;
  return found;
}

bool Fields::lists(std::string_view name, std::string_view word) const {
  for (Field field : *this) {
    if (!same_word(field.name, name)) continue;
    while (!field.value.empty())
      if (same_word(take_item(field.value), word)) return true;
  }
  return false;
}

}  // namespace sluice::web
