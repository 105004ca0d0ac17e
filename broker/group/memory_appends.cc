#include "broker/group/memory_appends.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <utility>

#include "broker/group/group_log.h"
#include "protocol/base/check.h"

namespace sluice::broker {
namespace {

/// No life begins so high that a batch could pass the end of int64.
constexpr std::int64_t kMostOffset = std::numeric_limits<std::int64_t>::max() / 2;

}  // namespace

void MemoryAppends::add(Partition& partition, AppendRequest request) {
  ++count_;
  if (group_.ready() && partition.memory->waiting.empty() && take(partition, request)) return;
  group_.queued_bytes += request.batch.size();
  partition.memory->waiting.push_back(std::move(request));
}

/// Answers the request. False: offsets have to be reserved before.
bool MemoryAppends::take(Partition& partition, AppendRequest& request) {
  PartitionState& state = partition.state;
  MemoryPartition& memory = *partition.memory;
  const auto answer = [&](Result<AppendResult> result) {
    request.done(std::move(result));
    return true;
  };
  auto verdict = state.check(request.header);
  if (verdict.outcome == PartitionState::Outcome::refused) return answer(fail(std::move(verdict.error)));
  if (verdict.outcome != PartitionState::Outcome::append) {
    CHECK(verdict.outcome == PartitionState::Outcome::duplicate, "nothing is taken in memory before it is applied");
    ++group_.context.counters.duplicate_batches;
    Appends::answer_duplicate(partition, std::move(request), verdict.offset);
    return true;
  }
  const auto epoch = state.leader_epoch(group_.log.term());
  if (!epoch) return answer(fail(epoch.error()));
  const Offset base = state.next_offset();
  const Offset next = base.plus(std::int64_t{request.header.last_offset_delta} + 1);
  if (next.value > kMostOffset)
    return answer(fail(Errc::limit_reached, fmt::format("partition {} has no offsets left", state.id().text())));
  if (next > state.reserved_end()) {
    reserve_offsets(partition, next);
    return false;
  }
  const std::int64_t now_ms = group_.wall_ms();
  const std::int64_t append_time_ms = state.settings().log_append_time ? now_ms : -1;
  const std::int64_t max_ms = append_time_ms >= 0 ? append_time_ms : request.header.max_timestamp_ms;
  auto copy = memory.log.append(request.batch, next, max_ms,
                                age_clock_ms() - (max_ms < 0 ? 0 : std::max<std::int64_t>(now_ms - max_ms, 0)));
  if (!copy) return answer(fail(copy.error()));
  stamp_batch(*copy, base, *epoch);
  if (append_time_ms >= 0)
    stamp_append_time(*copy, append_time_ms);
  else
    stamp_max_time(*copy, request.header.max_timestamp_ms);
  request.header.base_offset = base;
  request.header.leader_epoch = *epoch;
  const auto applied = state.apply_append(request.header, std::max(now_ms, group_.time_ms));
  CHECK(applied, "what was checked can be applied");
  partition.appended_bytes += request.batch.size();
  ++group_.context.counters.appended_batches;
  group_.context.counters.appended_records += static_cast<std::uint64_t>(request.header.record_count);
  group_.context.counters.appended_bytes += request.batch.size();
  if (!std::exchange(memory.ageing, true)) ageing_.push_back(state.id());
  group_.context.observer.partition_changed(state.id(), false);
  answer(AppendResult{base, append_time_ms, state.start_offset(), true});
  if (state.reserved_end().value - next.value < kOffsetBlock / 2) reserve_offsets(partition, next);
  return true;
}

void MemoryAppends::take_waiting(Partition& partition) {
  auto& waiting = partition.memory->waiting;
  while (!waiting.empty() && group_.ready()) {
    const std::size_t bytes = waiting.front().batch.size();
    if (!take(partition, waiting.front())) return;
    group_.queued_bytes -= bytes;
    waiting.pop_front();
  }
}

void MemoryAppends::refuse_waiting(Partition& partition, const Error& why) {
  std::list<AppendRequest> refused = std::exchange(partition.memory->waiting, {});
  for (AppendRequest& request : refused) {
    group_.queued_bytes -= request.batch.size();
    request.done(fail(why));
  }
}

// ---- Offsets ----

/// Up to the end of the block behind what is reserved, or behind `needed`.
void MemoryAppends::reserve_offsets(Partition& partition, Offset needed) {
  if (std::exchange(partition.memory->reserving, true)) return;
  const PartitionId id = partition.state.id();
  const std::int64_t from = std::max(partition.state.reserved_end(), needed).value;
  const Offset upto((from / kOffsetBlock + 1) * kOffsetBlock);
  appends_.submit(ReserveOffsetsCommand{id, upto},
                  [this, alive = std::weak_ptr(alive_), id](const Result<std::uint64_t>& reserved) {
                    Partition* const there = alive.expired() ? nullptr : group_.find(id);
                    if (there == nullptr || !there->memory) return;
                    there->memory->reserving = false;
                    if (reserved) return take_waiting(*there);
                    refuse_waiting(*there, reserved.error());
                  });
}

// ---- Lives ----

void MemoryAppends::begin_life(Partition& partition, bool made_now) {
  partition.state.begin_life(made_now);
  partition.memory->log.restart(partition.state.end_offset());
  take_waiting(partition);
}

void MemoryAppends::begin_lives() {
  for (auto& [id, partition] : group_.partitions)
    if (partition->memory) begin_life(*partition, false);
}

void MemoryAppends::end_life(Partition& partition, const Error& why) {
  partition.state.end_life();
  partition.memory->log.restart(partition.state.end_offset());
  partition.memory->reserving = false;
  refuse_waiting(partition, why);
}

/// Records in memory end with the process, so their ages need no clock that somebody may set.
std::int64_t MemoryAppends::age_clock_ms() const {
  return std::chrono::duration_cast<Millis>(group_.context.clock.since_boot()).count();
}

void MemoryAppends::expire() {
  const std::int64_t now_ms = age_clock_ms();
  std::erase_if(ageing_, [&](const PartitionId& id) {
    Partition* const partition = group_.find(id);
    if (partition == nullptr || !partition->memory) return true;
    const std::int64_t keep_ms = partition->state.settings().retention_ms;
    if (keep_ms >= 0) partition->memory->log.expire(now_ms - keep_ms);
    partition->memory->ageing = partition->memory->log.size_bytes() > 0;
    return !partition->memory->ageing;
  });
}

}  // namespace sluice::broker
