// The options of `sluice topic trim`, which its two files share. Owner: the verb.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "client/cli/base/session.h"

namespace sluice::cli {

struct TrimOptions {
  std::string name, before, output = "table";
  std::optional<std::int64_t> partition;
  bool yes = false, dry_run = false, damaged = false;
};

/// Runs the verb with --damaged. Returns the exit status.
int trim_damaged(Session& session, const TrimOptions& given);

}  // namespace sluice::cli
