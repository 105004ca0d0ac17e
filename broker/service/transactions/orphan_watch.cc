#include "broker/service/transactions/orphan_watch.h"

#include <utility>

#include "broker/core/cluster/recovery_row.pb.h"
#include "broker/service/transactions/transaction_questions.h"
#include "broker/shard/shard.h"
#include "protocol/base/log.h"

namespace sluice::broker {

void OrphanWatch::sweep() {
  constexpr Nanos kLookEvery = std::chrono::seconds(10);
  const SteadyTime now = context_.clock.steady();
  if (now < next_look_) return;
  next_look_ = now + kLookEvery;
  const Sightings before = std::exchange(seen_, {});
  Sightings overdue;
  // After a recovery, an open partition may have lost the row of its transaction.
  pb::RecoveryRow recovery;
  const bool follows_loss =
      recovery.ParseFromString(context_.view.recovery_row()) &&
      context_.cluster_time() - WallTime(recovery.opened_ms()) < context_.options.transactions.most_timeout;
  for (const auto& replica : context_.shard->replicas()) {
    if (!replica->ready()) continue;
    for (const auto& [id, partition] : replica->partitions()) {
      const auto open = partition->state.oldest_transaction();
      if (!open) continue;
      const auto last = before.find(id);
      const bool same = last != before.end() && last->second.transaction.first_offset == open->first_offset;
      const Seen& seen = seen_[id] = {replica->group(), *open, same ? last->second.since : now};
      if ((same && follows_loss) || now - seen.since > context_.options.transactions.most_timeout) overdue[id] = seen;
    }
  }
  if (!overdue.empty()) ask_about(std::move(overdue));
}

void OrphanWatch::ask_about(Sightings overdue) {
  TransactionFilter filter{
      .states = {TransactionState::ongoing, TransactionState::prepare_commit, TransactionState::prepare_abort},
      .of_all_nodes = true};
  for (const auto& [id, seen] : overdue) filter.producers.push_back(seen.transaction.producer.id);
  ask_for_rows(context_, filter, [this, orphans = std::move(overdue)](const TransactionRows& known) mutable {
    if (known.error) return;
    for (const auto& [id, row] : known.rows)
      for (const PartitionId& partition : row.partitions)
        if (const auto at = orphans.find(partition);
            at != orphans.end() && at->second.transaction.producer.id == row.at_partitions().id)
          orphans.erase(at);
    for (const auto& [partition, orphan] : orphans) abort(partition, orphan);
  });
}

void OrphanWatch::abort(const PartitionId& partition, const Seen& orphan) {
  const auto local = local_partition(*context_.shard, orphan.group, partition);
  const auto open = local ? local->partition->state.oldest_transaction() : std::nullopt;
  if (!open || open->first_offset != orphan.transaction.first_offset) return;
  log_warn("partition {}: the transaction of producer {} from offset {} is aborted, because no coordinator knows it",
           partition.text(), open->producer.id.value, open->first_offset.value);
  local->replica->append_marker(partition, abort_marker_of(*open),
                                [](const Result<void>&) {});  // the next look tries again
}

}  // namespace sluice::broker
