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

/// Makes this shard answer the questions that other nodes forward. OffsetService calls it.
void add_part_handler(ServiceContext& context);

}  // namespace sluice::broker
