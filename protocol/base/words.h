// Words that name a choice. People may type them in any letter case.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace sluice {

constexpr char lower_case(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; }

inline std::string lower_cased(std::string_view text) {
  std::string lower(text);
  std::ranges::transform(lower, lower.begin(), lower_case);
  return lower;
}

constexpr bool same_word(std::string_view a, std::string_view b) {
  return std::ranges::equal(a, b, {}, lower_case, lower_case);
}

/// Returns the element of `choices` that equals `word`, or the end if there is none.
template <class Choices>
constexpr auto find_word(const Choices& choices, std::string_view word) {
  return std::ranges::find_if(choices, [&](std::string_view choice) { return same_word(choice, word); });
}

}  // namespace sluice
