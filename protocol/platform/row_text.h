// Reads the fields in the rows of a bucket's index, which have the form `name=value name=value`. Pure.
#pragma once

#include <algorithm>
#include <charconv>
#include <limits>
#include <string_view>

namespace sluice {

/// Removes the text up to the separator, and returns it.
inline std::string_view take_row_part(std::string_view& text, char separator) {
  const std::string_view part = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(part.size() + 1, text.size()));
  return part;
}

/// Refuses the upper half of the type's range, so that the sum of two numbers can't overflow.
template <class Number>
bool read_row_number(std::string_view text, Number& number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size() && text.front() != '-' &&
         number <= std::numeric_limits<Number>::max() / 2;
}

}  // namespace sluice
