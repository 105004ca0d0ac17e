// Asks the coordinator whether partitions belong to a writer's open transaction. Without this, a late batch could open a
// transaction that nobody ends (KIP-890). Any thread with a ServiceContext may call these functions.
#pragma once

#include <string>
#include <vector>

#include "broker/core/stored_values.h"
#include "broker/service/cluster/question_handlers.h"

namespace sluice::broker {

/// With v2 the coordinator adds the partitions. The results are in their order, and never come inside this call.
/// Errors: not_in_transaction, invalid_producer_epoch, unknown_transaction, concurrent_transactions, not_verified.
void verify_partitions(ServiceContext& context, const TransactionWriter& writer,
                       const std::vector<PartitionId>& partitions,
                       UniqueFunction<void(std::vector<Result<Verification>>)> done);

/// Takes a question to the leader of a partition of `__transaction_state`, as ask_any_leader() does.
void ask_transaction_coordinator(ServiceContext& context, PartitionIndex partition, pb::Question::Transaction subject,
                                 QuestionHandlers::Reply done);

/// These two write and read the list of partitions in a question.
void store_partitions(const std::vector<PartitionId>& partitions, auto& question) {
  for (const PartitionId& partition : partitions) {
    pb::Question::Partition& stored = *question.add_partitions();
    stored.set_topic_id(store_topic_id(partition.topic));
    stored.set_index(partition.index.value);
  }
}
Result<std::vector<PartitionId>> load_partitions(const auto& question) {
  std::vector<PartitionId> partitions;
  for (const pb::Question::Partition& stored : question.partitions()) {
    const auto topic = load_topic_id(stored.topic_id());
    if (!topic) return fail(topic.error());
    partitions.push_back({*topic, PartitionIndex(stored.index())});
  }
  return partitions;
}

}  // namespace sluice::broker
