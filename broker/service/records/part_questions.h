// Questions about one partition, on their way to a leader on another node. All functions run on the partition's shard.
#pragma once

#include "broker/api/topic_api.h"
#include "broker/service/cluster/leaders.h"
#include "broker/service/records/batch_reads.h"

namespace sluice::broker {

void forward_part(ServiceContext& context, const PartitionRoute& to, const ListOffsetsPart& part,
                  UniqueFunction<void(ListOffsetsResult)> done);
void forward_part(ServiceContext& context, const PartitionRoute& to, const DeleteRecordsPart& part,
                  UniqueFunction<void(DeleteRecordsResult)> done);

void forward_part(ServiceContext& context, const PartitionRoute& to, const BatchRead& part,
                  UniqueFunction<void(BatchesRead)> done);

/// A trim needs the queues, which lie above this folder. So ShardServices passes it down (jobs/trim.h).
using TrimPartitions = void (*)(ServiceContext&, std::vector<DeleteRecordsPart>, Millis limit,
                                UniqueFunction<void(std::vector<DeleteRecordsResult>)> done);

/// Makes this shard answer the questions that other nodes forward.
void add_part_handler(ServiceContext& context, TrimPartitions trim);

}  // namespace sluice::broker
