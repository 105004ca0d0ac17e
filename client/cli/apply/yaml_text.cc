#include "client/cli/apply/yaml_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "client/cli/config/yaml_scalar.h"
#include "protocol/base/base64.h"
#include "protocol/base/utf8.h"

namespace sluice::cli::applying {
namespace {

/// Other readers of YAML must get the same text, so `no` and `1.10` need quotes.
bool can_be_plain(std::string_view text) {
  const auto is_harmless = [](unsigned char c) {
    return (c < 0x80 && std::isalnum(c) != 0) || c == '.' || c == '_' || c == '-' || c == '/';
  };
  return !text.empty() && text != "-" && std::ranges::all_of(text, is_harmless) &&
         yaml_typed(text).value_or(std::string(text)) == text;
}

std::string escaped_character(std::string_view character) {
  unsigned point = static_cast<unsigned char>(character[0]);
  if (character.size() > 1) point &= 0x7fU >> character.size();
  for (const char byte : character.substr(1)) point = point << 6 | (static_cast<unsigned char>(byte) & 0x3fU);
  if (point == '\n') return "\\n";
  if (point == '"' || point == '\\') return "\\" + std::string(character);
  const bool is_control = point < ' ' || (point >= 0x7f && point <= 0x9f) || (point >= 0x2028 && point <= 0x202e) ||
                          point == 0xfeff || point == 0xfffe || point == 0xffff;
  return is_control ? fmt::format("\\u{:04x}", point) : std::string(character);
}

std::string key_text(std::string_view indent, std::string_view key) {
  constexpr std::size_t kMostSimpleKeyBytes = 1'000;  // YAML needs a mark before a longer key
  const std::string text = scalar_text(key);
  return text.size() <= kMostSimpleKeyBytes ? fmt::format("{}{}:", indent, text)
                                            : fmt::format("{0}? {1}\n{0}:", indent, text);
}

}  // namespace

std::string scalar_text(std::string_view bytes) {
  if (can_be_plain(bytes)) return std::string(bytes);
  if (!is_utf8(bytes)) return "!!binary " + to_base64(bytes);
  std::string text = "\"";
  while (!bytes.empty()) {
    const std::size_t size = utf8_sequence(bytes);
    text += escaped_character(bytes.substr(0, size));
    bytes.remove_prefix(size);
  }
  return text + '"';
}

std::string list_text(const std::vector<std::string>& words) {
  std::string text;
  for (const std::string& word : words) text.append(text.empty() ? "" : ", ").append(scalar_text(word));
  return "[" + text + "]";
}

std::string map_text(const Fields& fields) {
  std::string text;
  for (const auto& [key, value] : fields) text += fmt::format("{}{}: {}", text.empty() ? "" : ", ", key, value);
  return "{" + text + "}";
}

std::string section_text(std::string_view section, const std::map<std::string, Fields>& things) {
  std::string text = fmt::format("{}:{}\n", section, things.empty() ? " {}" : "");
  for (const auto& [name, fields] : things) {
    text += key_text("  ", name) + (fields.empty() ? " {}\n" : "\n");
    for (const auto& [key, value] : fields) text += fmt::format("{} {}\n", key_text("    ", key), value);
  }
  return text;
}

}  // namespace sluice::cli::applying
