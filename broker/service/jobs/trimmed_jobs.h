// Prepares the queues of a partition for a trim of damage: it counts the jobs that the damage has taken.
//
// Owner: a call of trim_partitions(). Thread safety: the shard of the partition's leader.
#pragma once

#include <span>
#include <vector>

#include "broker/core/partition/damage_report.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

/// The partition, and then the spools of its queues.
std::vector<PartitionId> logs_with_jobs(ServiceContext& context, const PartitionId& partition);

/// The number of unfinished jobs at the lost places of a spool. It is 0 for the partition itself.
std::uint64_t spooled_jobs_at(ServiceContext& context, const PartitionId& partition, const PartitionId& log,
                              std::span<const LostOffsets> lost);

/// Counts the jobs at the lost offsets of `log`, which is one of logs_with_jobs(). `done` is called once, perhaps inside this
/// call. Errors: leadership_lost.
void give_up_damaged_jobs(ServiceContext& context, const PartitionId& partition, const PartitionId& log,
                          std::span<const LostOffsets> lost, UniqueFunction<void(const Result<void>&)> done);

}  // namespace sluice::broker
