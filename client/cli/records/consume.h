// The flags of `sluice consume`, for its two ways to read: to a place (consume.cc), or in a group (consume_group.cc).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "client/cli/base/ranges.h"
#include "client/cli/base/session.h"
#include "client/cli/records/read_flags.h"

namespace sluice::cli {

struct ConsumeOptions : ReadFlags {
  std::string topic;
  std::vector<std::string> topics;  ///< `topic` is the first one; only a group reads several
  std::optional<std::string> to, group;
  std::optional<std::int64_t> partition;
  bool follow = false, from_beginning = false;
};

/// Reads as a member of the consumer group `given.group`. Returns the exit status.
int consume_in_group(Session& session, const ConsumeOptions& given, const ReadChoice& choice);

}  // namespace sluice::cli
