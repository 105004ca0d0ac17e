// The text of --help, from the table.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "client/cli/base/command.h"

namespace sluice::cli {

/// `sluice produce TOPIC [FLAGS]`
std::string usage(const Command& command, std::string_view path);
/// `root` has the flags that all verbs accept. Headings are bold if `colour` is set.
std::string help(const Command& root, const Command& command, std::string_view path, bool colour);
/// `--help, -h`
std::string names_of(const Flag& flag);
/// Breaks a paragraph into lines of at most `columns`, each behind `indent` spaces.
std::string wrapped(std::string_view text, std::size_t indent, std::size_t columns = 80);

}  // namespace sluice::cli
