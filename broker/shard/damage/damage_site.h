// The parts of the Healer share these objects of their shard. All parts work in short steps, as compaction does
// (storage/log/compaction/steps.h). Owner: Healer. Thread safety: the shard's thread.
#pragma once

#include <algorithm>
#include <memory>
#include <vector>

#include "broker/shard/copy_source.h"
#include "broker/shard/damage_stats.h"
#include "broker/shard/space_guard.h"
#include "storage/log/compaction/steps.h"

namespace sluice::broker {

struct DamageSite {
  const std::vector<std::unique_ptr<Replica>>& replicas;
  ReplicaContext& context;
  const SpaceGuard& space;
  AskForCopy& ask;
  DamageStats stats = {};

  Replica* replica(RaftGroupId group) const {
    const auto found = std::ranges::find(replicas, group, &Replica::group);
    return found == replicas.end() ? nullptr : found->get();
  }
  /// The same, unless the replica closes or copies.
  Replica* running(RaftGroupId group) const {
    Replica* const found = replica(group);
    return found == nullptr || found->stopped() || found->held() ? nullptr : found;
  }
  storage::PassContext steps_on(storage::PartitionLog& log) const {
    return {log,
            context.disk,
            {},
            [this] { context.wake(); },
            [this](std::uint64_t bytes) { return space.has_room_to_compact(bytes); }};
  }
  /// Calls `step` until it waits or ends, or until others should get the thread.
  template <class Step>
  Result<storage::Progress> run_slice(Step step) const {
    constexpr int kMostSteps = 2048;  // the clock of a simulator stands still
    const SteadyTime end = context.clock.steady() + std::chrono::microseconds(100);
    for (int steps = 1;; ++steps) {
      Result<storage::Progress> progress = step();
      if (progress != storage::Progress::worked || steps == kMostSteps || context.clock.steady() >= end)
        return progress;
    }
  }
};

/// The leader epoch that a batch must have. Its CRC does not cover the epoch. `before` is that of the last real batch.
inline LeaderEpoch due_epoch(const PartitionState& state, const BatchHeader& header, LeaderEpoch before) {
  const Offset last = header.last_offset();
  const auto known = last >= state.start_offset() && last < state.end_offset() ? state.epoch_at(last) : std::nullopt;
  return known.value_or(std::max(header.leader_epoch, before));
}

}  // namespace sluice::broker
