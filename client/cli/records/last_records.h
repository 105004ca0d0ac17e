// Finds where the last N records of partitions begin. Compaction and transactions leave offsets without a record, so the
// records have to be counted. It reads the last N offsets, and then windows of twice the length before them.
//
// A topic without gaps is read only once, because the caller gets copies of the counted records. The count ends when these
// fill 8 MiB, unless something suggests gaps: one in the copies, compaction, or a partition that ends with a marker.
#pragma once

#include <sluice/client.h>

#include <memory>
#include <memory_resource>

#include "client/cli/base/ranges.h"

namespace sluice::cli {

struct LastRecords {
  std::string_view topic;
  std::int64_t count = 0;
  bool uncommitted = false;
  std::size_t partitions_at_once = 1;  ///< that one subscription may name
  std::chrono::milliseconds timeout{0};
};

struct FoundRecords {
  std::map<std::int32_t, std::int64_t> places;             ///< a partition with fewer records has its start
  std::map<std::int32_t, std::vector<Record>> first = {};  ///< copies from the place on, without a gap
  std::unique_ptr<std::pmr::monotonic_buffer_resource> bytes =
      {};  ///< the copies refer to these, and to LastRecords::topic
};

Result<FoundRecords> find_last_records(Client& client, const LastRecords& wanted, const Ranges& ranges);

}  // namespace sluice::cli
