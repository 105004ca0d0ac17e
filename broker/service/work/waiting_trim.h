// A trim that waits while the queues of its partition save their jobs. They give up their other unread jobs on the way, so they
// first store the trim's offset, and a later leader finishes it.
//
// Invariants: a queue delays a trim only while it reads or moves jobs, or while an open transaction holds them back. Nothing
// delays a trim on a full disk, because the trim may have to free it.
// Thread safety: the shard of the partition's leader.
#pragma once

#include "broker/service/service_context.h"

namespace sluice::broker {

class Replica;
struct QueueState;

/// Moves the waiting and dead jobs below `before` to their spools, including the unread ones.
/// `done` is called once, perhaps inside this call. Errors: not_leader, if the node stops first; busy.
void save_jobs_from_trim(ServiceContext& context, const PartitionId& partition, Offset before,
                         UniqueFunction<void(const Result<void>&)> done);

/// The queue has got a new leader. This finishes a trim that the last one has begun.
void resume_trim(ServiceContext& context, Replica& replica, const QueueState& queue);

}  // namespace sluice::broker
