// Fetch v4 for one topic, as the loads that read need it. Only the headers of batches are read.
#pragma once

#include <cstdint>
#include <string_view>

#include "protocol/base/bytes.h"

namespace sluice::bench {

struct FetchLimits {
  std::int32_t wait_ms = 0, min_bytes = 0, max_bytes = 0;
};
/// The caller adds the index, the offset and the limit of each partition.
ByteWriter begin_fetch(std::string_view topic, std::size_t partitions, const FetchLimits& limits);

struct FetchedPartition {
  std::size_t index = 0, bytes = 0;
  std::size_t batches = 0;       ///< whole ones; a partial batch comes again
  std::int64_t next_offset = 0;  ///< behind the last of them
};
/// Reads the beginning of a reply. Returns the number of its partitions.
std::int32_t fetched_partitions(ByteReader& reply);
/// An error ends the process.
FetchedPartition next_fetched(ByteReader& reply);

}  // namespace sluice::bench
