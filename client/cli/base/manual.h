// Generates the manual pages from the table, in troff's man macros:
// one for the whole program, and one for each verb or family.
#pragma once

#include <string>
#include <vector>

#include "client/cli/base/command.h"

namespace sluice::cli {

struct ManualPage {
  std::string file;  ///< `sluice-topic.1`
  std::string text;
};
std::vector<ManualPage> manual(const Command& root, const std::string& version);

}  // namespace sluice::cli
