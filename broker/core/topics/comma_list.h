// The value of a setting that is a list, as Kafka writes it: `compact, delete`. Pure.
#pragma once

#include <fmt/ranges.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/base/words.h"

namespace sluice::broker::comma_list {

inline std::string_view without_blanks(std::string_view value) {
  const auto is_space = [](char c) { return c >= 0 && c <= ' '; };
  while (!value.empty() && is_space(value.front())) value.remove_prefix(1);
  while (!value.empty() && is_space(value.back())) value.remove_suffix(1);
  return value;
}

inline std::vector<std::string_view> entries_of(std::string_view list) {
  std::vector<std::string_view> entries;
  while (!list.empty()) {
    const std::size_t comma = std::min(list.find(','), list.size());
    if (const std::string_view entry = without_blanks(list.substr(0, comma)); !entry.empty()) entries.push_back(entry);
    list.remove_prefix(std::min(comma + 1, list.size()));
  }
  return entries;
}

/// Returns `list` with the entries of `value` added at the end, or removed.
inline std::string changed(const std::string& list, std::string_view value, bool append) {
  std::vector<std::string_view> entries = entries_of(list);
  for (const std::string_view entry : entries_of(value)) {
    const auto at = find_word(entries, entry);
    if (append && at == entries.end()) entries.push_back(entry);
    if (!append && at != entries.end()) entries.erase(at);
  }
  return fmt::format("{}", fmt::join(entries, ","));
}

}  // namespace sluice::broker::comma_list
