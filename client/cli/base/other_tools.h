// Translates the words of other tools to those of our own table before parsing: kcat's `-C -t
// orders -e` becomes `consume orders`. The table has the words: see Alias in command.h. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "client/cli/base/command.h"

namespace sluice::cli {

/// Unknown words are not changed: parse() reports them.
std::vector<std::string> in_our_words(const Command& root, std::vector<std::string> words);

/// Returns the other meaning of words that `verb` has refused: `lock list` without a program is `session list`.
std::optional<std::vector<std::string>> second_reading(const Command& root, const Command& verb,
                                                       std::vector<std::string> words);

/// Whether the words have the `-s` of kcat, which names a decoder. For nats and here, it names the broker.
bool names_kcat_decoder(const std::vector<std::string>& words);

}  // namespace sluice::cli
