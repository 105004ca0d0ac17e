#include "broker/group/spill.h"

#include "broker/group/group_log.h"
#include "broker/group/run_entries.h"

namespace sluice::broker {
namespace {
constexpr int kLogsAtOnce = 8;
}

void Spill::count(Partition& partition) {
  const std::size_t unspilled = partition.log->unspilled_bytes();
  unspilled_bytes_ += unspilled - partition.unspilled_seen;
  partition.unspilled_seen = unspilled;
  const std::size_t batches = partition.log->unspilled_batches();
  group_.context.unspilled_batches += batches - partition.unspilled_batches_seen;
  partition.unspilled_batches_seen = batches;
  const std::uint64_t garbage = partition.log->garbage_bytes();
  if (garbage > partition.garbage_seen)
    add_garbage(garbage - partition.garbage_seen, partition.state.settings().has_share());
  partition.garbage_seen = garbage;
  if (unspilled > 0 && !partition.dirty) {
    partition.dirty = true;
    dirty_.emplace(partition.log->unspilled_since_ms(), partition.state.id());
  }
}

void Spill::forget(const Partition& partition) {
  unspilled_bytes_ -= partition.unspilled_seen;
  group_.context.unspilled_batches -= partition.unspilled_batches_seen;
  add_garbage(partition.log->size_bytes(), partition.state.settings().has_share());
}

void Spill::add_garbage(std::uint64_t bytes, bool urgent) {
  garbage_.urgent |= urgent;
  garbage_.bytes += bytes;
  if (!garbage_.since) garbage_.since = group_.context.clock.steady();
}

/// The partition with the oldest batch, if its spill may begin. That batch keeps the oldest flush buffer in use.
Partition* Spill::next(bool urgent) {
  if (group_.stopped || refused()) return nullptr;
  while (!dirty_.empty()) {
    const auto [since_ms, id] = *dirty_.begin();
    Partition* const partition = group_.find(id);
    const storage::PartitionLog* const log = partition != nullptr ? partition->log.get() : nullptr;
    if (log != nullptr && log->unspilled_bytes() > 0 && log->unspilled_since_ms() == since_ms)
      return urgent || under_way_ == 0 || log->spilled_once() ? partition : nullptr;
    // A checkpoint has spilled the log meanwhile, or its records were deleted.
    dirty_.erase(dirty_.begin());
    if (log == nullptr) continue;
    partition->dirty = false;
    count(*partition);
  }
  return nullptr;
}

/// Takes the partition of next() from the list. Returns the callback for its spill.
UniqueFunction<void(Result<void>)> Spill::take_next() {
  const PartitionId id = dirty_.extract(dirty_.begin()).mapped();
  ++under_way_;
  return [this, alive = std::weak_ptr(alive_), id](const Result<void>& result) {
    if (alive.expired()) return;
    if (Partition* const spilled = group_.find(id)) spilled->dirty = false;
    ended(id, result);
  };
}

void Spill::start(bool urgent) {
  // Spills that find their batches written end at once. The newest batches stay, because readers have yet to get them.
  for (int begun = under_way_; begun < kLogsAtOnce; ++begun) {
    Partition* const partition = next(urgent);
    if (partition == nullptr) return;
    group_.log.recovering() ? partition->log->spill_hurriedly(take_next()) : partition->log->spill(take_next());
  }
}

std::optional<std::int64_t> Spill::oldest_ms() {
  if (under_way_ >= kLogsAtOnce || next(false) == nullptr) return std::nullopt;
  return dirty_.begin()->first;
}

std::size_t Spill::start_oldest() {
  Partition* const partition = next(false);
  if (partition == nullptr) return 0;
  const std::size_t bytes = partition->log->unspilled_bytes();
  partition->log->spill_oldest(take_next());
  return bytes;
}

void Spill::ended(const PartitionId& id, const Result<void>& result) {
  --under_way_;
  Partition* const partition = group_.find(id);
  if (partition != nullptr) count(*partition);
  if (!result && partition == nullptr && result.error().code == Errc::unknown_topic) {
    // It was deleted meanwhile.
  } else if (!result && result.error().code == Errc::no_space) {
    again_ = group_.context.clock.steady() + kPauseWhenDiskIsFull;
    group_.context.no_space(result.error());
  } else if (!result) {
    return group_.stop(result.error(), true);
  }
  group_.context.wake();
}

bool Spill::comes_first(const SharedBytes& payload) {
  bool waits = false;
  for_each_run(payload, [&](const AppendRunCommand& run) {
    Partition* const partition = group_.find(run.partition);
    if (partition == nullptr || partition->memory) return;
    const auto is_behind = [&log = *partition->log] { return log.unspilled_bytes() > 0 || log.spilling(); };
    if (is_behind()) settle(*partition);
    waits |= is_behind();
  });
  return waits;
}

void Spill::settle(Partition& partition, bool hurried) {
  if (refused() || std::exchange(partition.settling, true)) return;
  ++under_way_;
  const auto done = [this, alive = std::weak_ptr(alive_), id = partition.state.id()](const Result<void>& result) {
    if (alive.expired()) return;
    if (Partition* const spilled = group_.find(id)) spilled->settling = false;
    ended(id, result);
  };
  hurried ? partition.log->spill_hurriedly(done) : partition.log->spill(done);
}

void Spill::drop_tails() {
  for (auto& [id, partition] : group_.partitions)
    if (partition->log) partition->log->drop_tail();
}

}  // namespace sluice::broker
