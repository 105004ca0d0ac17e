#include "broker/group/partition_machine.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/core/topics/coordinator_topics.h"
#include "broker/group/group_log.h"
#include "broker/group/share_keeper.h"
#include "protocol/platform/compaction_request.h"

namespace sluice::broker {

// ---- Records ----

Result<void> PartitionMachine::apply_append(const AppendCommand& append, const SharedBytes& payload,
                                            std::int64_t time_ms, PendingAppend* pending) {
  Partition* partition = group_.find(append.partition);
  if (partition == nullptr) {
    // It was deleted by an entry before this one.
    if (pending) pending->answer(fail(Errc::unknown_topic, "partition " + append.partition.text() + " was deleted"));
    return {};
  }
  auto header = parse_batch_header(append.batch);
  if (!header) return fail(header.error());
  group_.before_change(*partition);
  auto applied = header->control() ? partition->state.apply_marker(*header, append.batch, group_.time_ms)
                                   : partition->state.apply_append(*header, group_.time_ms);
  if (!applied) return applied;
  if (partition->latest)
    if (auto kept = partition->latest->apply(append.batch); !kept) return kept;
  SharedBytes batch = payload.slice(append.batch_offset, append.batch.size());
  partition->log->append(group_.context.trickle.for_log(std::move(batch)), time_ms);
  partition->appended_bytes += append.batch.size();
  if (!group_.compacted.empty() && requests_compaction(as_text(append.batch))) {
    storage::CompactionState compaction = partition->log->compaction();
    compaction.requested_below = header->next_offset();
    partition->log->set_compaction(std::move(compaction));
  }
  spill_.count(*partition);
  group_.context.observer.partition_changed(append.partition, false);
  if (pending) {
    CHECK(pending->base_offset == header->base_offset, "an append is applied where it was submitted");
    pending->answer(AppendResult{pending->base_offset, pending->append_time_ms, partition->state.start_offset()});
  }
  return {};
}

Result<void> PartitionMachine::apply_run(const AppendRunCommand& run, std::int64_t time_ms) {
  Partition* const partition = group_.find(run.partition);
  if (partition == nullptr) return {};
  if (partition->memory) return fail(Errc::corrupt, "a run of a memory topic, which is on no disk");
  group_.before_change(*partition);
  for (const BatchHeader& header : run.batches)
    if (auto applied = partition->state.apply_append(header, group_.time_ms); !applied) return applied;
  if (auto appended = partition->log->append_run({run.segment, run.position, run.opened_ms}, run.batches, time_ms);
      !appended)
    return appended;
  partition->appended_bytes += run.size_bytes();
  spill_.count(*partition);
  group_.context.observer.partition_changed(run.partition, false);
  return {};
}

// ---- Commands ----

std::optional<Result<std::uint64_t>> PartitionMachine::apply(const Command& command, std::int64_t time_ms) {
  const auto unknown = [](const PartitionId& id) -> Result<std::uint64_t> {
    return fail(Errc::unknown_topic, "there is no partition " + id.text());
  };
  if (const auto* create = std::get_if<CreatePartitionCommand>(&command)) return create_partition(*create);
  if (const auto* remove = std::get_if<DeletePartitionCommand>(&command)) {
    delete_partition(remove->partition);
    return Result<std::uint64_t>(group_.log.applied_term().value);
  }
  if (const auto* expire = std::get_if<ExpireProducersCommand>(&command)) {
    apply_expire_producers(*expire);
    if (time_ms < group_.time_ms) ++group_.time_ms;
    return Result<std::uint64_t>(0);
  }
  if (const auto* alter = std::get_if<AlterPartitionCommand>(&command)) {
    Partition* partition = group_.find(alter->partition);
    if (partition == nullptr) return unknown(alter->partition);
    group_.before_change(*partition);
    partition->state.apply_settings(alter->settings);
    group_.compacted.erase(alter->partition);
    if (partition->log && alter->settings.compacts()) group_.compacted.insert(alter->partition);
    if (partition->memory)
      partition->set_memory_bound();
    else
      partition->log->set_segment_limits(alter->settings.segment_bytes, alter->settings.segment_ms);
    group_.shares->changed(alter->partition);
    return Result<std::uint64_t>(0);
  }
  if (const auto* reserve = std::get_if<ReserveOffsetsCommand>(&command)) {
    Partition* partition = group_.find(reserve->partition);
    if (partition == nullptr) return unknown(reserve->partition);
    group_.before_change(*partition);
    partition->state.apply_reserve_offsets(reserve->upto);
    // Only a recovery reserves in a closed group, whose leader must not issue these offsets when it opens.
    if (group_.closed && partition->memory) memory_.begin_life(*partition, false);
    return Result<std::uint64_t>(0);
  }
  const auto* const advance = std::get_if<AdvanceStartCommand>(&command);
  if (advance == nullptr) return std::nullopt;
  Partition* partition = group_.find(advance->partition);
  if (partition == nullptr) return unknown(advance->partition);
  if (!partition->memory) group_.before_change(*partition);
  if (!partition->memory && partition->state.apply_advance_start(advance->start)) {
    partition->start_moved_ms = time_ms;
    partition->log->advance_start(partition->state.start_offset());
    spill_.count(*partition);
    group_.context.observer.partition_changed(advance->partition, false);
  }
  return Result<std::uint64_t>(static_cast<std::uint64_t>(partition->state.start_offset().value));
}

Result<std::uint64_t> PartitionMachine::create_partition(const CreatePartitionCommand& create) {
  if (group_.find(create.partition) != nullptr) return 0;
  // Only commands of older releases can be late here. They are in groups of one replica, whose disk may decide.
  if (deleted_.contains(create.partition))
    return fail(Errc::unknown_topic,
                "partition " + create.partition.text() + " is being deleted; ids are never reused");
  PartitionState state(create.partition, create.epoch_base, create.settings, group_.context.producers, expiry_);
  if (state.in_memory()) {
    auto& made = group_.partitions[create.partition] =
        std::make_unique<Partition>(std::move(state), group_.context.memory);
    if (group_.capture) made->captured = group_.capture->number();
    if (group_.ready()) memory_.begin_life(*made, true);
    return 0;
  }
  state.begin_at(create.first_offset);
  auto log = group_.make_log(create.partition, create.settings);
  log->create(create.first_offset);
  if (create.settings.compacts()) group_.compacted.insert(create.partition);
  direct_.created(create.partition, *log);
  auto partition = std::make_unique<Partition>(std::move(state), std::move(log));
  partition->created_in = group_.log.applied_term();
  if (keeps_latest_records(create.partition.topic)) partition->latest = std::make_shared<LatestRecords>();
  if (group_.capture) partition->captured = group_.capture->number();
  group_.partitions[create.partition] = std::move(partition);
  group_.shares->changed(create.partition);
  return 0;
}

void PartitionMachine::delete_partition(const PartitionId& id) {
  const auto it = group_.partitions.find(id);
  if (it == group_.partitions.end()) return;
  Partition& partition = *it.value();
  if (group_.capture) group_.capture->before_delete(partition);
  if (partition.failed) --group_.context.counters.stopped_partitions;
  group_.damaged_partitions.erase(id);
  if (auto producers = partition.state.take_producers()) to_let_go_.push_back(std::move(producers));
  if (partition.memory) {
    memory_.end_life(partition, {Errc::unknown_topic, "partition " + id.text() + " was deleted"});
  } else {
    spill_.forget(partition);
    partition.log->abandon();
    deleted_.add(id, std::move(partition.log));
  }
  group_.compacted.erase(id);
  group_.partitions.erase(it);
  group_.shares->changed(id);
  group_.context.observer.partition_changed(id, true);
}

// ---- Leadership ----

void PartitionMachine::follow(const Error& why) {
  for (auto& [id, partition] : group_.partitions) {
    if (partition->memory)
      memory_.end_life(*partition, why);
    else
      partition->state.discard_speculation();
    group_.context.key_tables.drop(id);
  }
}

// ---- Checkpoints ----

void PartitionMachine::capture(Capture& into) { into.add_partitions(group_.partitions, deleted_.ids(), *expiry_); }

Result<void> PartitionMachine::restore(const Checkpoint& checkpoint) {
  group_.partitions.reserve(checkpoint.partitions.size());
  for (const CheckpointedPartition& from : checkpoint.partitions) {
    auto state = PartitionState::decode(from.state, group_.context.producers, expiry_);
    if (!state) return fail(fmt::format("partition {}", from.id.text()), state.error());
    if (state->id() != from.id || state->end_offset() != from.log.end_offset)
      return fail(Errc::corrupt, fmt::format("partition {}: its state and its log disagree", from.id.text()));
    if (state->in_memory()) {
      group_.partitions[from.id] = std::make_unique<Partition>(std::move(*state), group_.context.memory);
      continue;
    }
    auto log = group_.make_log(from.id, state->settings());
    log->open(from.log);
    if (state->settings().compacts()) group_.compacted.insert(from.id);
    auto partition = std::make_unique<Partition>(std::move(*state), std::move(log));
    if (const Partition* made = group_.find(from.id)) partition->table_feed = made->table_feed;
    partition->start_moved_ms = checkpoint.group_time_ms;
    if (keeps_latest_records(from.id.topic)) partition->latest = std::make_shared<LatestRecords>();
    group_.partitions[from.id] = std::move(partition);
    group_.shares->changed(from.id);
  }
  for (const CheckpointedRecords& from : checkpoint.latest) {
    const Partition* const partition = group_.find(from.id);
    if (partition == nullptr || !partition->latest)
      return fail(Errc::corrupt, fmt::format("partition {}: it has no latest records", from.id.text()));
    if (auto restored = partition->latest->restore(from.chunk); !restored)
      return fail(fmt::format("partition {}", from.id.text()), restored.error());
  }
  for (const PartitionId& id : checkpoint.deleting) {
    auto log = group_.make_log(id, TopicSettings{});
    log->create(Offset(0));
    deleted_.add(id, std::move(log));
  }
  return {};
}

}  // namespace sluice::broker
