// Quotes text for a POSIX shell. Users choose names and values, and others paste commands with them into a shell.
#pragma once

#include <string>
#include <string_view>

namespace sluice {

/// Returns one word that a shell reads as `text`. Text without special characters stays as it is.
inline std::string shell_word(std::string_view text) {
  constexpr std::string_view kPlain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-@:/,%+";
  if (!text.empty() && text.find_first_not_of(kPlain) == std::string_view::npos) return std::string(text);
  std::string word = "'";
  for (const char c : text) word += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return word + "'";
}

}  // namespace sluice
