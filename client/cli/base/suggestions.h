// The errors and the advice for words that the table lacks. Pure.
#pragma once

#include "client/cli/base/command.h"

namespace sluice::cli {

/// The error for a family without a verb, or with the verb `unknown`.
std::string needs_verb(const Command& family, const std::string& path, const std::string& unknown);
/// Returns advice for words of other tools. The verb's own advice comes first, then that of the root for all verbs.
std::string instead_of(const Command& root, const Command& command, const std::vector<std::string>& words);
/// Returns the best advice for one or more unexpected words, or nothing.
std::string advice_for_words(const Command& root, const Command& command, const std::string& path,
                             const std::vector<std::string>& words);

}  // namespace sluice::cli
