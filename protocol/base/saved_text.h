// Text as editors and shells save it in a file. Pure.
#pragma once

#include <algorithm>
#include <string_view>

namespace sluice {

/// Removes the byte order mark, and the spaces and blank lines at both ends.
constexpr std::string_view trim_saved_text(std::string_view text) {
  constexpr std::string_view kMark = "\xef\xbb\xbf", kBlanks = " \t\r\n";
  if (text.starts_with(kMark)) text.remove_prefix(kMark.size());
  text.remove_prefix(std::min(text.find_first_not_of(kBlanks), text.size()));
  return text.substr(0, text.find_last_not_of(kBlanks) + 1);
}

}  // namespace sluice
