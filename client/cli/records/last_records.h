// Finds where the last N records of partitions begin. Compaction and transactions leave offsets without a record, so the
// records have to be counted. It reads the last N offsets, and then windows of twice the length before them.
#pragma once

#include <sluice/client.h>

#include "client/cli/base/ranges.h"

namespace sluice::cli {

struct LastRecords {
  std::string topic;
  std::int64_t count = 0;
  bool uncommitted = false;
  std::size_t partitions_at_once = 1;  ///< that one subscription may name
  std::chrono::milliseconds timeout{0};
};

/// Returns an offset for each partition. One with fewer records gets its start.
Result<std::map<std::int32_t, std::int64_t>> find_last_records(Client& client, const LastRecords& wanted,
                                                               const Ranges& ranges);

}  // namespace sluice::cli
