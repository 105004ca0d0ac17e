#include "broker/service/recovery/mending.h"

#include <fmt/format.h>

#include "broker/core/groups/consumer_group.pb.h"
#include "broker/core/groups/consumer_group_rows.h"
#include "broker/core/groups/group_rows.h"
#include "broker/core/queues/spool_id.h"
#include "broker/core/topics/coordinator_topics.h"
#include "broker/group/queue_machine.h"

namespace sluice::broker {
namespace {

constexpr int kRowsAtOnce = 250;
/// No partition of a memory topic is faster on average. The offsets stay below 2^53, so that readers of JSON get them exactly.
constexpr std::uint64_t kMemoryOffsetsASecond = 1U << 22;

std::vector<const Partition*> coordinators_in(const ClusterView& view, Replica& replica, std::string_view name) {
  std::vector<const Partition*> found;
  const TopicInfo* const topic = view.find(name);
  for (PartitionIndex index(0); topic != nullptr && index.value < kCoordinatorPartitions; index = index.next())
    if (const Partition* const stored = replica.find({topic->id, index})) found.push_back(stored);
  return found;
}

void add_queue_mends(const ClusterView& view, Replica& replica, const TopicInfo& topic, const PartitionId& id,
                     Mends& into) {
  std::vector<QueueId> wanted;
  for (const std::string& name : view.queues().queues_of(topic.name)) {
    const QueueTie& tie = view.queues().ties_of(name).at(topic.name);
    const QueueDefinition* const queue = view.queues().find(name);
    if (queue == nullptr || tie.topic != topic.id || tie.phase == QueueTie::Phase::detaching) continue;
    wanted.push_back(queue->id);
    const QueueState* const state = replica.queues().find(id, queue->id);
    // The queue is younger than all records that the group has kept.
    const bool skips_old = !tie.from_start && queue->from.at == QueueStart::At::end;
    if (state == nullptr)
      into.push_back({AttachQueueCommand{id, queue->id, name, queue->rules, Offset(skips_old ? INT64_MAX : 0)}});
    else if (state->rules != queue->rules)
      into.push_back({AlterQueueCommand{id, queue->id, queue->rules}});
  }
  for (const QueueState* const state : replica.queues().in(id))
    if (std::ranges::count(wanted, state->id) == 0) into.push_back({DetachQueueCommand{id, state->id}});
}

/// These two stop when the batch is full.
void remove_classic_members(const LatestRecords& stored, WallTime now, BatchBuilder& rows) {
  stored.for_each(group_prefix(), "", [&](std::string_view key, const LatestRecord& record) {
    if (const auto group = decode_group(record.value); group && !group->members.empty()) {
      StoredGroup empty;
      empty.protocol_type = group->protocol_type;
      empty.generation = group->generation + 1;
      empty.state_ms = now.count();
      rows.add(now.count(), as_bytes(key), as_bytes(encode_group(empty)), {});
    }
    return rows.count() < kRowsAtOnce;
  });
}

void remove_consumers(const LatestRecords& stored, WallTime now, BatchBuilder& rows) {
  stored.for_each(consumer_groups_prefix(), "", [&](std::string_view key, const LatestRecord& record) {
    const auto before = rows.count();
    const std::string members = consumer_prefix(parse_consumer_group_key(key).value_or(""));
    stored.for_each(members, "", [&](std::string_view member, const LatestRecord&) {
      rows.add(now.count(), as_bytes(member), std::nullopt, {});
      return rows.count() < kRowsAtOnce;
    });
    if (rows.count() == before) return true;
    StoredConsumerGroup group = decode_consumer_group(record.value).value_or(StoredConsumerGroup());
    group.target_epoch = ++group.epoch;
    group.empty_ms = now.count();  // its positions expire from then on
    rows.add(now.count(), as_bytes(key), as_bytes(encode_consumer_group(group)), {});
    return rows.count() < kRowsAtOnce;
  });
}

}  // namespace

void apply_mend(Replica& replica, Mend mend, UniqueFunction<void(Result<void>)> done) {
  if (const Marker* const marker = std::get_if<Marker>(&mend.change))
    return replica.append_marker(mend.partition, *marker, std::move(done));
  auto ended = [done = std::move(done)](const auto& result) mutable { done(result.map([](const auto&) {})); };
  if (Command* const command = std::get_if<Command>(&mend.change))
    return replica.submit(std::move(*command), std::move(ended));
  const SharedBytes& batch = std::get<SharedBytes>(mend.change);
  replica.append({mend.partition, parse_batch_header(batch).value(), batch, false, std::move(ended)});
}

/// Unfinished jobs of the controller count as finished, because the lost tail may have acknowledged their commands.
Mends mend_layout(const ClusterView& view, Replica& replica) {
  Mends mends;
  std::set<PartitionId> unlisted;
  for (const auto& [id, partition] : replica.partitions())
    if (!is_spool(id)) unlisted.insert(id);
  for (const auto& [name, topic] : view.topics()) {
    if (topic.phase == TopicPhase::deleting) continue;
    TopicSettings settings = topic.settings;
    settings.kept.clear();
    settings.inherited.clear();
    for (std::size_t nth = 0, old = topic.partitions.size(); nth < old + topic.growing.size(); ++nth) {
      const PartitionPlacement& placed = nth < old ? topic.partitions[nth] : topic.growing[nth - old];
      if (placed.group != replica.group()) continue;
      const PartitionId id{topic.id, PartitionIndex(static_cast<std::int32_t>(nth))};
      unlisted.erase(id);
      const Partition* const partition = replica.find(id);
      const Offset first = nth < topic.first_offsets.size() ? topic.first_offsets[nth] : Offset(0);
      const bool was_served = topic.phase == TopicPhase::live && nth < old;
      if (partition == nullptr)
        mends.push_back(
            {CreatePartitionCommand{id, placed.epoch_base, settings, first}, id,
             was_served ? fmt::format("The partitions of topic {} in group {} begin empty.", name, placed.group.value)
                        : ""});
      else if (partition->state.settings() != settings)
        mends.push_back({AlterPartitionCommand{id, settings}});
      else
        add_queue_mends(view, replica, topic, id, mends);
    }
  }
  for (const PartitionId& id : unlisted) mends.push_back({DeletePartitionCommand{id}});
  return mends;
}

// ---- Transactions ----

std::vector<std::pair<std::string, TransactionRow>> open_transactions_in(const ClusterView& view, Replica& replica) {
  std::vector<std::pair<std::string, TransactionRow>> rows;
  for (const Partition* const stored : coordinators_in(view, replica, kTransactionsTopic))
    stored->latest->for_each("", "", [&](std::string_view id, const LatestRecord& record) {
      if (auto row = decode_transaction(record.value); row && is_open(row->state))
        rows.emplace_back(id, *std::move(row));
      return true;
    });
  return rows;
}

/// While a commit is prepared, `previous` is its writer if the epoch has risen, and otherwise empty.
DecidedCommit commit_in(const PartitionId& partition, const TransactionRow& row) {
  const auto abort = row.aborts.find(partition);
  DecidedCommit commit{row.marker(LeaderEpoch(0)), row.start_ms, abort == row.aborts.end() ? 0 : abort->second.number};
  commit.marker.producer_epoch = row.previous.value_or(row.in_markers).epoch;
  return commit;
}

Mends mend_commit(Replica& replica, const PartitionId& partition, const DecidedCommit& commit) {
  const Marker& marker = commit.marker;
  const Partition* const found = replica.find(partition);
  const auto open = found == nullptr ? std::nullopt : found->state.transaction_of(marker.producer);
  if (!open || open->producer.epoch != marker.producer_epoch || open->after_number < commit.last_abort ||
      open->last_write_ms < commit.start_ms - kMostNodeTimesDiffer.count())
    return {};
  if (const auto wanted = found->state.check_marker(marker); wanted && !*wanted) return {};
  return {{marker, partition}};
}

Mends mend_transactions(const ClusterView& view, Replica& replica, WallTime now) {
  Mends mends;
  for (const Partition* const stored : coordinators_in(view, replica, kTransactionsTopic)) {
    BatchBuilder tombstones({});
    stored->latest->for_each("", "", [&](std::string_view id, const LatestRecord&) {
      tombstones.add(now.count(), as_bytes(id), std::nullopt, {});
      return tombstones.count() < kRowsAtOnce;
    });
    if (tombstones.count() > 0) mends.push_back({SharedBytes::take(tombstones.build()), stored->state.id()});
  }
  for (const auto& [id, partition] : replica.partitions())
    if (const auto open = partition->state.oldest_transaction(); open && view.find(id.topic) != nullptr)
      mends.push_back({abort_marker_of(*open), id,
                       fmt::format("The open transaction from offset {} in partition {} of topic {} is aborted.",
                                   open->first_offset.value, id.index.value, view.find(id.topic)->name)});
  return mends;
}

Mend forget_all_producers(const Replica& replica) { return {ExpireProducersCommand{replica.group_time_ms() + 1}}; }

// ---- Memory topics ----

Mends raise_memory_offsets(const Replica& replica, Leaps& leaps) {
  Mends mends;
  for (const auto& [id, partition] : replica.partitions()) {
    if (!partition->state.in_memory()) continue;
    const auto seconds = static_cast<std::uint64_t>(partition->state.reserved_end().value) / kMemoryOffsetsASecond;
    const auto upto = static_cast<std::int64_t>((seconds + leaps.from(seconds)) * kMemoryOffsetsASecond);
    mends.push_back({ReserveOffsetsCommand{id, Offset(upto)}});
  }
  return mends;
}

// ---- Consumer groups ----

Mends mend_claims(const ClusterView& view, Replica& replica, WallTime now) {
  Mends mends;
  const TopicInfo* const topic = view.find(kGroupsTopic);
  for (const auto& [name, queue] : view.queues().rows()) {
    const Partition* const stored = topic == nullptr ? nullptr : replica.find({topic->id, coordinator_partition(name)});
    if (!queue.exists() || stored == nullptr || stored->latest->find(share_group_key(name))) continue;
    pb::ShareGroupRow row;
    row.set_epoch(1);
    BatchBuilder builder({});
    builder.add(now.count(), as_bytes(share_group_key(name)), as_bytes(row.SerializeAsString()), {});
    mends.push_back({SharedBytes::take(builder.build()), stored->state.id()});
  }
  return mends;
}

Mends mend_members(const ClusterView& view, Replica& replica, WallTime now) {
  Mends mends;
  for (const Partition* const stored : coordinators_in(view, replica, kGroupsTopic)) {
    BatchBuilder rows({});
    remove_classic_members(*stored->latest, now, rows);
    remove_consumers(*stored->latest, now, rows);
    if (rows.count() > 0) mends.push_back({SharedBytes::take(rows.build()), stored->state.id()});
  }
  return mends;
}

Mends mend_positions(const ClusterView& view, Replica& replica, const EndOf& end_of, WallTime now) {
  Mends mends;
  for (const Partition* const stored : coordinators_in(view, replica, kGroupsTopic))
    stored->latest->for_each(all_offsets_prefix(), {}, [&](std::string_view key, const LatestRecord& record) {
      const auto of = parse_offset_key(key);
      auto position = decode_offset(record.value, record.headers);
      if (!of || !position || view.find(of->topic) == nullptr) return true;
      const auto end = end_of(*view.find(of->topic), of->partition);
      if (!end || position->offset <= *end) return true;
      std::string sentence =
          fmt::format("Group {:?} goes back from offset {} to {}, where partition {} of topic {} ends.", of->group,
                      position->offset.value, end->value, of->partition.value, of->topic);
      position->offset = *end;
      position->leader_epoch = LeaderEpoch(-1);
      BatchBuilder builder({});
      builder.add(now.count(), as_bytes(key), as_bytes(encode_offset(*position)), offset_headers(*position));
      mends.push_back({SharedBytes::take(builder.build()), stored->state.id(), std::move(sentence)});
      return true;
    });
  return mends;
}

}  // namespace sluice::broker
