#include "client/cli/base/spelling.h"

#include <algorithm>
#include <numeric>

#include "protocol/base/words.h"

namespace sluice::cli {
namespace {

std::string letters_of(std::string_view word) {
  return lower_cased(word.substr(std::min(word.find_first_not_of('-'), word.size())));
}

/// The optimal string alignment distance: Levenshtein's, where a swap of neighbours is one edit.
std::size_t edits_between(std::string_view one, std::string_view other) {
  std::vector<std::size_t> row(other.size() + 1), last = row, before_last = row;
  std::iota(row.begin(), row.end(), std::size_t{0});
  for (std::size_t i = 1; i <= one.size(); ++i) {
    before_last.swap(last);
    last.swap(row);
    row[0] = i;
    for (std::size_t j = 1; j <= other.size(); ++j) {
      row[j] = std::min({last[j] + 1, row[j - 1] + 1, last[j - 1] + (one[i - 1] == other[j - 1] ? 0 : 1)});
      if (i > 1 && j > 1 && one[i - 1] == other[j - 2] && one[i - 2] == other[j - 1])
        row[j] = std::min(row[j], before_last[j - 2] + 1);
    }
  }
  return row.back();
}

}  // namespace

std::string nearest_word(std::string_view typed, const std::vector<std::string>& words) {
  constexpr std::size_t kShortest = 3, kLong = 8, kLongest = 64;
  const std::string letters = letters_of(typed);
  if (letters.size() < kShortest || letters.size() > kLongest) return {};
  std::size_t least = letters.size() < kLong ? 2 : 3;
  std::string nearest, longer;
  for (const std::string& word : words) {
    const std::string known = letters_of(word);
    if (longer.empty() && known.starts_with(letters)) longer = word;
    if (const std::size_t edits = edits_between(letters, known); edits < least) {
      least = edits;
      nearest = word;
    }
  }
  return nearest.empty() ? longer : nearest;
}

}  // namespace sluice::cli
