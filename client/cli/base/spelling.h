// Finds the word that a typing error has missed. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace sluice::cli {

/// Returns the nearest of `words`, or nothing if none is near. A word may have one wrong, extra, missing or swapped
/// letter, and two from eight letters on. A beginning of three letters counts, too. Case and leading dashes are ignored.
std::string nearest_word(std::string_view typed, const std::vector<std::string>& words);

}  // namespace sluice::cli
