// The words and flags that all verbs of one kind share. They follow from the names in the table, so a new verb gets
// them by itself. tests/process/cli/test_cli_conventions.py checks that each verb obeys them. Pure.
#pragma once

#include "client/cli/base/command.h"
#include "client/cli/base/session.h"

namespace sluice::cli {

/// Adds the synonyms of verbs and flags, --if-missing and --if-exists to all commands below `family`.
void add_conventions(Command& family, GlobalOptions& options);

}  // namespace sluice::cli
