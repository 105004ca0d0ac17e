#include "broker/group/queue_machine.h"

#include <algorithm>

#include "broker/core/queues/spool_id.h"
#include "broker/group/group_log.h"

namespace sluice::broker {

QueueMachine::QueueMachine(GroupShared& group, Appends& appends, StateMachine& partitions)
    : group_(group), appends_(appends), partitions_(partitions) {
  group.queues = this;
}

QueueMachine::~QueueMachine() {
  if (log_) log_->close();
}

// ---- Commands ----

std::optional<Result<std::uint64_t>> QueueMachine::apply(const Command& command, std::int64_t) {
  if (const auto* change = std::get_if<ChangeQueuesCommand>(&command))
    return apply_queue_changes(change->changes, *this).map([] { return std::uint64_t{0}; });
  if (const auto* added = std::get_if<AttachQueueCommand>(&command)) return attach(*added);
  if (const auto* altered = std::get_if<AlterQueueCommand>(&command)) {
    alter(*altered);
    return Result<std::uint64_t>(0);
  }
  if (const auto* removed = std::get_if<DetachQueueCommand>(&command)) {
    detach(removed->partition, removed->queue);
    return Result<std::uint64_t>(0);
  }
  if (const auto* deleted = std::get_if<DeletePartitionCommand>(&command))
    for (const QueueState* const queue : in(deleted->partition)) detach(deleted->partition, queue->id);
  return std::nullopt;
}

Result<std::uint64_t> QueueMachine::attach(const AttachQueueCommand& command) {
  const Partition* const partition = group_.find(command.partition);
  if (partition == nullptr) return fail(Errc::unknown_topic, "there is no partition " + command.partition.text());
  if (partition->memory || partition->table_feed || partition->latest)
    return fail(Errc::invalid_topic, "a queue can't read a memory topic or an internal topic");
  if (find(command.partition, command.queue) != nullptr) return 0;
  const LogIndex index = group_.log.applied_index();
  const Offset next = std::clamp(command.next, partition->state.start_offset(), partition->state.end_offset());
  const auto [added, is_new] =
      queues_.try_emplace(index, std::make_shared<QueueState>(QueueHead{index, command.partition, command.queue,
                                                                        command.name, command.rules, next}));
  if (!is_new) return fail(Errc::malformed, "an entry attaches two queues");
  by_partition_[{command.partition, command.queue}] = added->second.get();
  tell(command.partition, command.queue);
  return 0;
}

void QueueMachine::alter(const AlterQueueCommand& command) {
  const auto found = by_partition_.find({command.partition, command.queue});
  if (found == by_partition_.end()) return;
  QueueRules& rules = found->second->rules;
  const std::uint32_t per_key = rules.per_key;
  rules = command.rules;
  rules.per_key = per_key;
  tell(command.partition, command.queue);
}

void QueueMachine::detach(const PartitionId& partition, QueueId queue) {
  const auto found = by_partition_.extract({partition, queue});
  if (!found) return;
  const auto state = queues_.extract(found.mapped()->attached);
  state.mapped()->detached = true;
  if (const auto& spool = state.mapped()->spool) partitions_.apply(DeletePartitionCommand{*spool}, group_.time_ms);
  tell(partition, queue);
}

QueueState* QueueMachine::attached_at(LogIndex index) {
  const auto found = queues_.find(index);
  return found == queues_.end() ? nullptr : found->second.get();
}

void QueueMachine::spool_added(const PartitionId& spool, std::uint64_t segment_bytes) {
  partitions_.apply(CreatePartitionCommand{spool, LeaderEpoch(0), spool_settings(segment_bytes)}, group_.time_ms);
}

// ---- Look-ups ----

const QueueState* QueueMachine::find(const PartitionId& partition, QueueId queue) const {
  const auto found = by_partition_.find({partition, queue});
  return found == by_partition_.end() ? nullptr : found->second;
}

std::vector<const QueueState*> QueueMachine::in(const PartitionId& partition) const {
  std::vector<const QueueState*> found;
  for (auto at = by_partition_.lower_bound({partition, QueueId()});
       at != by_partition_.end() && at->first.first == partition; ++at)
    found.push_back(at->second);
  return found;
}

std::optional<Offset> QueueMachine::holds_from(const PartitionId& partition) const {
  std::optional<Offset> lowest;
  for (const QueueState* const queue : in(partition))
    if (const auto from = queue->holds_from()) lowest = std::min(*from, lowest.value_or(*from));
  return lowest;
}

Offset QueueMachine::compactable_below(const PartitionId& partition, Offset end) const {
  for (const QueueState* const queue : in(partition)) end = std::min(end, queue->holds_compaction_from());
  return end;
}

Offset QueueMachine::first_job_for_spool(const PartitionId& partition, OffsetRange within) const {
  for (const QueueState* const queue : in(partition))
    for (auto at = queue->jobs.from(within.from); at != queue->jobs.ranges().end() && at->first < within.to; ++at)
      if (const OpenJob& job = at->second.job;
          queue->holds_log(job) && (job.state == JobState::waiting || job.state == JobState::dead))
        within.to = std::max(at->first, within.from);
  return within.to;
}

// ---- Leadership ----

void QueueMachine::tell(const PartitionId& partition, QueueId queue) const {
  if (group_.ready()) group_.context.observer.queue_changed(group_.id, partition, queue);
}

const std::shared_ptr<QueueLog>& QueueMachine::log() {
  CHECK(group_.ready());
  if (!log_ || !log_->is_open()) log_ = std::make_shared<QueueLog>(group_, appends_);
  return log_;
}

void QueueMachine::lead() {
  if (!queues_.empty()) group_.context.observer.queues_changed(group_.id, std::nullopt);
}

void QueueMachine::follow(const Error& why) {
  if (const auto log = std::exchange(log_, nullptr)) log->fail_all(why);
}

// ---- Checkpoints ----

void QueueMachine::capture(Capture& into) {
  for (const auto& [index, queue] : queues_) into.add_queue(queue);
}

Result<void> QueueMachine::restore(const Checkpoint& from) {
  for (const std::string& chunk : from.queues)
    if (auto restored = restore_queue_chunk(chunk, queues_); !restored) return restored;
  for (const auto& [index, queue] : queues_)
    if (!by_partition_.try_emplace({queue->partition, queue->id}, queue.get()).second)
      return fail(Errc::corrupt, "partition " + queue->partition.text() + " has a queue twice");
  return {};
}

}  // namespace sluice::broker
