// The spellings of a setting's name. Consul's clients write `db/pool`, and Spring's write `db.pool`. Both mean the same
// setting. The text between brackets is the key of a map, so `routes[/api]` has only one spelling. Pure.
#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace sluice {

/// Returns the name with `separator` for each `.` and `/` outside brackets. Readers get the spelling with dots.
inline std::string setting_name(std::string_view spelling, char separator = '.') {
  std::string name(spelling);
  const std::size_t brackets_end = name.rfind(']') + 1;  // a `[` behind this place is never closed
  std::size_t depth = 0;
  for (std::size_t at = 0; at < name.size(); ++at) {
    char& c = name[at];
    if (c == '[') ++depth;
    if (c == ']' && depth > 0) --depth;
    if ((c == '.' || c == '/') && (depth == 0 || at >= brackets_end)) c = separator;
  }
  return name;
}

/// Returns the first spelling of `name` that does not sort before `from`. A search skips all other keys with it.
inline std::optional<std::string> first_spelling_from(std::string_view name, std::string_view from) {
  const std::string first = setting_name(name), last = setting_name(name, '/');
  std::size_t same = 0;
  while (same < std::min(name.size(), from.size()) && (from[same] == first[same] || from[same] == last[same])) ++same;
  if (same == from.size()) return std::string(from) + first.substr(same);
  for (std::size_t at = std::min(same + 1, name.size()); at-- > 0;)
    for (const char c : {first[at], last[at]})
      if (std::char_traits<char>::lt(from[at], c)) return std::string(from.substr(0, at)) + c + first.substr(at + 1);
  return std::nullopt;
}

}  // namespace sluice
