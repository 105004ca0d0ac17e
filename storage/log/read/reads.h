// The reads of a log. PartitionLog describes their results.
#pragma once

#include <optional>
#include <vector>

#include "storage/log/log_parts.h"

namespace sluice::storage {

struct ReadRequest {
  enum class Extent : std::uint8_t { whole, heads };
  Offset offset;
  std::size_t max_bytes = 0;
  Offset limit;
  Extent extent = Extent::whole;
};
using ReadCallback = UniqueFunction<void(Result<LogRead>)>;
using BatchCallback = UniqueFunction<void(Result<std::optional<SharedBytes>>)>;
using BatchesCallback = UniqueFunction<void(Result<std::vector<SharedBytes>>)>;

void read_batches(LogParts& log, const ReadRequest& request, ReadCallback done);
void read_committed_batches(LogParts& log, const ReadRequest& request, ReadCallback done);
void search_time(LogParts& log, std::int64_t timestamp_ms, Offset from, Offset limit, BatchCallback done);
void search_max_time(LogParts& log, Offset limit, BatchesCallback done);

}  // namespace sluice::storage
