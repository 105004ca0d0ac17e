// The objects of a shard that its recovery, its copies and its schedule of checkpoints work on.
// Owner: Shard. Thread safety: the shard's thread.
#pragma once

#include <algorithm>
#include <memory>
#include <vector>

#include "broker/shard/shard_options.h"
#include "broker/shard/space_guard.h"

namespace sluice::broker {

struct ShardSite {
  const ShardOptions& options;
  const std::vector<std::unique_ptr<Replica>>& replicas;
  ReplicaContext& context;
  SpaceGuard& space;
  const bool& draining;
  const bool& dead;  ///< after a fatal error, which any call into a replica may cause

  Replica* replica(RaftGroupId group) const {
    const auto found = std::ranges::find(replicas, group, &Replica::group);
    return found == replicas.end() ? nullptr : found->get();
  }
};

}  // namespace sluice::broker
