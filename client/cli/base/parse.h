// Converts argv to a command and its values.
#pragma once

#include <string>

#include "client/cli/base/command.h"

namespace sluice::cli {

struct Parsed {
  const Command* command = nullptr;  ///< the command to run or to explain
  std::string path;                  ///< the words of the command: `sluice topic list`
  bool help = false;                 ///< the user asked for --help
  std::string error;                 ///< the problem; if it is set, run nothing
  std::string advice;                ///< advice for the problem, if the verb has better advice than its help
};

/// Reads the words behind the program's name, and stores the values
/// in the table's targets. `root` has to outlive the result.
Parsed parse(const Command& root, int argc, const char* const* argv);

}  // namespace sluice::cli
