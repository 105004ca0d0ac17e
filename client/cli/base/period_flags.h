// The flags --since and --until.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "client/cli/base/session.h"

namespace sluice::cli {

/// Times in ms since 1970. Both ends belong to it.
struct Period {
  std::optional<std::int64_t> since_ms = {}, until_ms = {};
};

struct PeriodFlags {
  std::optional<std::string> since, until;
  /// If the flags are wrong, it reports the reason and returns nothing.
  std::optional<Period> period(const Session& session) const;
};

}  // namespace sluice::cli
