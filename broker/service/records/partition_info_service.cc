#include "broker/service/records/partition_info_service.h"

#include <algorithm>

#include "broker/service/ask_leaders.h"
#include "broker/shard/shard.h"
#include "protocol/base/record_batch.h"

namespace sluice::broker {
namespace {

/// The number of producers that one step of the shard's loop looks at.
constexpr std::size_t kProducersAtOnce = 1024;

void describe_producers(ServiceContext& owner, const PartitionRoute& to, ProducerId from, PartitionDescription result,
                        UniqueFunction<void(PartitionDescription)> done) {
  const auto local = local_partition(*owner.shard, to.group, to.id);
  if (!local) {
    result.error = local.error();
    return done(std::move(result));
  }
  if (!local->partition->state.describe_producers(from, kProducersAtOnce, result.producers))
    return done(std::move(result));
  owner.post(to.shard, [to, from, result = std::move(result), done = std::move(done)](ServiceContext& same) mutable {
    describe_producers(same, to, from, std::move(result), std::move(done));
  });
}

void describe_local(ServiceContext& owner, const PartitionRoute& to, const DescribePartitionPart& part,
                    UniqueFunction<void(PartitionDescription)> done) {
  PartitionDescription result;
  if (const auto local = replicated_partition(*owner.shard, to.group, to.id)) {
    result.log_start_offset = (*local)->state.start_offset();
    result.high_watermark = (*local)->state.end_offset();
    result.last_stable_offset = (*local)->state.last_stable_offset();
    result.committed_end = (*local)->state.committed_end();
    result.oldest_transaction = (*local)->state.oldest_transaction();
    result.size_bytes = owner.shard->replica(to.group)->size_bytes(**local);
    if (part.with_newest) result.newest_ms = (*local)->newest_ms();
    if (part.with_producers) return describe_producers(owner, to, ProducerId(0), std::move(result), std::move(done));
  } else {
    result.error = local.error();
  }
  done(std::move(result));
}

}  // namespace

void PartitionInfoService::describe(std::vector<DescribePartitionPart> parts, Millis limit,
                                    UniqueFunction<void(std::vector<PartitionDescription>)> done) {
  ask_leaders<DescribePartitionPart, PartitionDescription>(context_, std::move(parts), limit, describe_local,
                                                           std::move(done));
}

}  // namespace sluice::broker
