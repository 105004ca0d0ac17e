// Brings the marker of a transaction to the leaders of its partitions, with one question for each Raft group.
//
// Invariants: a marker is repeated until its partition has answered. 'Unknown topic' may come from a node that lags. So a
// partition is given up only if this thread's view lacks its topic after Leaders::catch_up().
// Thread safety: the shard's thread.
#pragma once

#include <memory>
#include <vector>

#include "broker/service/service_context.h"

namespace sluice::broker {

/// `done` is called when all partitions have applied the marker, and never inside this call. If `sender` expires before
/// that, nothing more is sent or called.
void deliver_markers(ServiceContext& context, std::weak_ptr<const void> sender, const Marker& marker,
                     const std::vector<PartitionId>& partitions, UniqueFunction<void()> done);

/// Makes this shard write the markers that coordinators send.
void add_marker_handler(ServiceContext& context);

}  // namespace sluice::broker
