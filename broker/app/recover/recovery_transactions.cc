// See recovery.h. An open transaction may have lost records, and a writer may hold an epoch that the rows have lost.
// So a recovery finishes the commits that were decided, aborts all other transactions, and removes all transactional ids.
// Each writer then gets a new producer id.
#include <fmt/format.h>

#include "broker/app/recover/recovery.h"
#include "broker/core/topics/coordinator_topics.h"
#include "broker/core/transactions/transaction_row.h"

namespace sluice::broker {

Result<void> Recovery::end_transactions() {
  Result<void> done;
  if (const TopicInfo* const ids = view_.find(kTransactionsTopic))
    for (PartitionIndex index(0); done && index.value < kCoordinatorPartitions; index = index.next())
      done = remove_transactional_ids(*ids, index);
  for (const auto& [name, topic] : view_.topics())
    for (PartitionIndex index(0); done && index.value < std::ssize(topic.partitions); index = index.next())
      done = abort_transactions(topic, index);
  return done;
}

Result<void> Recovery::append_marker(const PartitionId& partition, const Marker& marker) {
  const TopicInfo* const topic = view_.find(partition.topic);
  if (topic == nullptr || find(*topic, partition.index) == nullptr) return {};
  ++unanswered_;
  replica(topic->partitions[static_cast<std::size_t>(partition.index.value)].group)
      .append_marker(partition, marker, [this](const Result<void>& written) { take_answer(written); });
  return await_answers();
}

Result<void> Recovery::remove_transactional_ids(const TopicInfo& ids, PartitionIndex index) {
  constexpr int kRemovedAtOnce = 250;
  const Partition* const stored = find(ids, index);
  while (stored != nullptr && stored->latest->size() > 0) {
    std::vector<TransactionRow> committed;
    BatchBuilder tombstones({});
    int count = 0;
    stored->latest->for_each("", "", [&](std::string_view id, const LatestRecord& record) {
      if (auto row = decode_transaction(record.value); row && row->state == TransactionState::prepare_commit)
        committed.push_back(std::move(*row));
      tombstones.add(seams_.clock.wall().count(), as_bytes(id), std::nullopt, {});
      return ++count < kRemovedAtOnce;
    });
    for (const TransactionRow& row : committed)
      for (const PartitionId& partition : row.partitions)
        if (auto marked = append_marker(partition, row.marker(LeaderEpoch(0))); !marked) return marked;
    const RaftGroupId group = ids.partitions[static_cast<std::size_t>(index.value)].group;
    if (auto removed = append(group, stored->state.id(), SharedBytes::take(tombstones.build())); !removed)
      return removed;
  }
  return {};
}

Result<void> Recovery::abort_transactions(const TopicInfo& topic, PartitionIndex index) {
  const Partition* const partition = find(topic, index);
  if (partition == nullptr) return {};
  while (const auto open = partition->state.oldest_transaction()) {
    mended_.push_back(fmt::format("The open transaction from offset {} in partition {} of topic {} is aborted.",
                                  open->first_offset.value, index.value, topic.name));
    if (auto marked = append_marker(partition->state.id(), abort_marker_of(*open)); !marked) return marked;
  }
  return {};
}

}  // namespace sluice::broker
