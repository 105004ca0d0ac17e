#include "broker/group/partition.h"

#include <limits>
#include <utility>

#include "protocol/base/check.h"

namespace sluice::broker {

Partition::Partition(PartitionState of, std::shared_ptr<storage::MemoryPool> pool) : state(std::move(of)) {
  CHECK(state.in_memory());
  memory =
      std::make_unique<MemoryPartition>(std::move(pool), [this](Offset start) { state.apply_advance_start(start); });
  set_memory_bound();
}

void Partition::set_memory_bound() {
  const std::int64_t bytes = state.settings().retention_bytes;
  memory->log.set_bound(bytes < 0 ? std::numeric_limits<std::uint64_t>::max() : static_cast<std::uint64_t>(bytes));
}

/// Retention knows the largest timestamp of each segment.
std::int64_t Partition::newest_ms() const {
  const Offset end = state.end_offset();
  std::int64_t newest = -1;
  if (state.start_offset() == end) return newest;
  if (!memory) {
    for (const auto& segment : log->segments()) newest = std::max(newest, segment.max_timestamp_ms);
  } else if (const auto last = memory->log.read(Offset(end.value - 1), 1)) {
    for (const SharedBytes& batch : last->batches) newest = parse_batch_header(batch)->max_timestamp_ms;
  }
  return newest;
}

void Partition::read(Offset offset, std::size_t max_bytes, Offset limit,
                     UniqueFunction<void(Result<storage::LogRead>)> done) {
  if (memory) return done(memory->log.read(offset, max_bytes));
  log->read(offset, max_bytes, limit, std::move(done));
}

void Partition::find_time(std::int64_t timestamp_ms, Offset from, Offset limit,
                          UniqueFunction<void(Result<std::optional<SharedBytes>>)> done) {
  if (memory) return done(memory->log.find_time(timestamp_ms, from));
  log->find_time(timestamp_ms, from, limit, std::move(done));
}

void Partition::find_max_time(Offset limit, UniqueFunction<void(Result<std::vector<SharedBytes>>)> done) {
  if (memory) return done(memory->log.find_max_time());
  log->find_max_time(limit, std::move(done));
}

}  // namespace sluice::broker
