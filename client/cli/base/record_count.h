// Turns a number of records into offsets, for all subcommands. Compaction and transactions leave offsets without a record,
// so the records have to be counted. It reads N offsets, and then further windows of twice the length.
// Owner: the subcommand that asks.
#pragma once

#include <sluice/client.h>

#include <memory>
#include <memory_resource>

#include "client/cli/base/ranges.h"

namespace sluice::cli {

struct WantedRecords {
  std::string_view topic;
  std::int64_t count = 0;
  bool uncommitted = false;
  std::chrono::milliseconds timeout{0};
  bool from_start = false;  ///< the first records of each range, and not the last
};

struct FoundRecords {
  std::map<std::int32_t, std::int64_t> places;             ///< a partition with fewer records has its start
  std::map<std::int32_t, std::vector<Record>> first = {};  ///< copies from the place on, without a gap
  std::unique_ptr<std::pmr::monotonic_buffer_resource> bytes =
      {};  ///< the copies refer to these, and to WantedRecords::topic
};

/// How many partitions of the topic one subscription may name.
std::size_t most_named_partitions(std::string_view topic);

/// For a reader. A topic without gaps is read only once, because the caller gets copies of the counted records. The count
/// ends when these fill 8 MiB, unless the broker, the copies or a partition's last offset suggest gaps.
Result<FoundRecords> find_last_records(Client& client, const WantedRecords& wanted, const Ranges& ranges);

/// For a change: the offset at which the last records of each range begin, or behind which the first ones end. If the
/// records can't be read, it counts offsets in a topic without gaps. Errors: those of reading, in a topic with gaps.
Result<std::map<std::int32_t, std::int64_t>> counted_places(Client& client, const WantedRecords& wanted,
                                                            const Ranges& ranges);

}  // namespace sluice::cli
