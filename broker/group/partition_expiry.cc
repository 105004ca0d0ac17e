// PartitionMachine, what becomes too old: records by retention, and idle producers.
#include <algorithm>
#include <utility>

#include "broker/group/partition_machine.h"
#include "broker/group/queue_machine.h"
#include "protocol/base/log.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kProducersATurn = 1024;
constexpr std::size_t kPartitionsATurn = 64;
/// Some applications take a new producer id for each transaction. A late marker or batch does not travel for so long.
constexpr std::int64_t kKeptAfterMarkerMs = 3'600'000;

std::optional<Offset> last_cut_up_to(std::span<const RetentionSegment> segments, Offset most) {
  std::optional<Offset> cut;
  for (const RetentionSegment& segment : segments)
    if (segment.next <= most) cut = segment.next;
  return cut;
}

void ask_queues_to_free(const GroupShared& group, Partition& partition, Offset wanted) {
  partition.expired_below = std::max(partition.expired_below, wanted);
  group.context.observer.queues_changed(group.id, partition.state.id());
}

/// A queue can't read past an open transaction, and so can't save the delayed jobs there. The transaction's timeout ends the wait.
std::optional<Offset> cut_before_open_transactions(const GroupShared& group, const Partition& partition,
                                                   std::span<const RetentionSegment> segments, Offset wanted) {
  Offset most = wanted;
  for (const QueueState* const queue : group.queues->in(partition.state.id()))
    most = std::min(most, partition.state.end_for(queue->rules.isolation));
  return most == wanted || group.context.disk_full() ? wanted : last_cut_up_to(segments, most);
}

/// `retention.ms` waits for the queues. `retention.bytes` waits for one check, and only for waiting and dead jobs. The
/// last check has `announced` its cut to the queues.
std::optional<Offset> cut_beside_queues(const GroupShared& group, Partition& partition,
                                        std::span<const RetentionSegment> segments, Offset wanted, Offset announced) {
  const std::optional<Offset> held = group.queues->holds_from(partition.state.id());
  if (!held || *held >= wanted) return wanted;
  ask_queues_to_free(group, partition, wanted);
  Offset most = retention_cut(partition.state.settings(), segments, std::nullopt).value_or(Offset(0));
  if (announced < most) most = group.queues->first_job_for_spool(partition.state.id(), {announced, most});
  return last_cut_up_to(segments, std::max(*held, most));
}

/// Unread records may be delayed jobs, which must outlive retention. So the cut waits until the queues have read them.
/// `retention.bytes` waits for one check only. The last check has `announced` its cut to the queues.
std::optional<Offset> cut_of_read_records(const GroupShared& group, Partition& partition,
                                          std::span<const RetentionSegment> segments, Offset wanted, Offset announced) {
  Offset most = wanted;
  for (const QueueState* const queue : group.queues->in(partition.state.id())) most = std::min(most, queue->next);
  if (most == wanted) return wanted;
  partition.doomed_below = wanted;
  ask_queues_to_free(group, partition, wanted);
  const Offset by_size = retention_cut(partition.state.settings(), segments, std::nullopt).value_or(Offset(0));
  return last_cut_up_to(segments, std::max(most, std::min({announced, by_size, wanted})));
}

}  // namespace

void PartitionMachine::expire(const Expiry& due) {
  enforce_retention(due.clock_trusted);
  if (due.clock_trusted) expire_producers(due.producer_idle_ms);
}

void PartitionMachine::enforce_retention(bool clock_trusted) {
  if (!group_.ready()) return;
  const std::optional<std::int64_t> time = clock_trusted ? std::optional(group_.wall_ms()) : std::nullopt;
  std::erase_if(stamped_ahead_, [this](const auto& seen) { return group_.find(seen.first) == nullptr; });
  std::vector<RetentionSegment> segments;
  for (auto& [id, partition] : group_.partitions) {
    const TopicSettings& settings = partition->state.settings();
    const Offset announced = std::exchange(partition->expired_below, Offset(0));
    partition->doomed_below = Offset(0);
    // Each replica compacts on its own, but only the leader can move jobs out of the way.
    if (partition->log && settings.compacts())
      if (const Offset sealed = partition->log->sealed_end(); group_.queues->compactable_below(id, sealed) < sealed)
        ask_queues_to_free(group_, *partition, sealed);
    if (partition->memory || !settings.deletes() || (settings.retention_ms < 0 && settings.retention_bytes < 0))
      continue;
    segments.clear();
    for (const auto& segment : partition->log->segments())
      segments.push_back({segment.next, segment.size_bytes, segment.max_timestamp_ms});
    auto cut = retention_cut(settings, segments, time);
    if (time && settings.retention_ms >= 0) cut = std::max(cut, cut_stamped_ahead(*partition, segments));
    if (cut) cut = cut_before_open_transactions(group_, *partition, segments, *cut);
    if (cut) cut = cut_beside_queues(group_, *partition, segments, *cut, announced);
    if (cut) cut = cut_of_read_records(group_, *partition, segments, *cut, announced);
    if (!cut || *cut <= partition->state.start_offset()) continue;
    appends_.submit(AdvanceStartCommand{id, *cut}, [this, where = id, to = *cut](const Result<std::uint64_t>& done) {
      if (done) log_info("{}: retention moved its start to {}", group_.context.observer.text_of(where), to.value);
    });
  }
}

/// A clock that was ahead leaves records with times that are yet to come, and what lies behind them can't go before
/// them. How old they are nobody knows; they are at least as old as the time for which they have been seen here.
std::optional<Offset> PartitionMachine::cut_stamped_ahead(const Partition& partition,
                                                          std::span<const RetentionSegment> segments) {
  const PartitionId& id = partition.state.id();
  const SteadyTime now = group_.context.clock.since_boot();
  const auto oldest = std::ranges::find_if(
      segments, [&](const RetentionSegment& segment) { return segment.next > partition.state.start_offset(); });
  if (oldest == segments.end() || oldest->max_timestamp_ms <= group_.wall_ms()) {
    stamped_ahead_.erase(id);
    return std::nullopt;
  }
  const StampedAhead seen = stamped_ahead_.try_emplace(id, partition.state.end_offset(), now).first->second;
  if (std::chrono::duration_cast<Millis>(now - seen.seen).count() <= partition.state.settings().retention_ms)
    return std::nullopt;
  stamped_ahead_.erase(id);
  return last_cut_up_to(segments, seen.end);
}

void PartitionMachine::expire_producers(std::int64_t max_idle_ms) {
  if (!group_.ready()) return producer_mark_.reset();
  ProducerExpiry due{group_.wall_ms() - max_idle_ms, group_.wall_ms() - kKeptAfterMarkerMs};
  OldestWrites oldest;
  for (const auto& [id, partition] : group_.partitions) oldest.add(partition->state.oldest_writes());
  const bool has_ended = oldest.ended_ms != OldestWrites::kNone;
  const auto command = [&] {
    return ExpireProducersCommand{due.idle_since_ms, has_ended ? std::optional(due.ended_since_ms) : std::nullopt};
  };
  if ((oldest.idle_ms == OldestWrites::kNone && !has_ended) || group_.time_ms - group_.wall_ms() <= kNotableLeadMs) {
    producer_mark_.reset();
    if (oldest.any_before(due)) appends_.submit(command(), [](const Result<std::uint64_t>&) {});
    return;
  }
  const SteadyTime now = group_.context.clock.since_boot();
  if (producer_mark_) {
    if (std::chrono::duration_cast<Millis>(now - producer_mark_->made).count() < max_idle_ms) return;
    due = {producer_mark_->group_time_ms, producer_mark_->group_time_ms};
  }
  appends_.submit(command(), [this, now, alive = std::weak_ptr(alive_)](const Result<std::uint64_t>& expired) {
    if (expired && !alive.expired()) producer_mark_ = {group_.time_ms, now};
  });
}

void PartitionMachine::apply_expire_producers(const ExpireProducersCommand& command) {
  const ProducerExpiry before = *expiry_;
  const auto raise = [this](std::int64_t& since_ms, std::int64_t to_ms) {
    since_ms = std::max(since_ms, std::min(to_ms, group_.time_ms));
  };
  raise(expiry_->idle_since_ms, command.idle_since_ms);
  if (command.ended_since_ms) raise(expiry_->ended_since_ms, *command.ended_since_ms);
  if (*expiry_ == before) return;
  with_expired_.clear();  // what the last one had left is found again
  for (const auto& [id, partition] : group_.partitions)
    if (partition->state.oldest_writes().any_before(*expiry_)) with_expired_.push_back(id);
  group_.context.wake();
}

bool PartitionMachine::forget_producers() {
  std::size_t producers = kProducersATurn, partitions = kPartitionsATurn;
  while (!to_let_go_.empty() && producers > 0 && !to_let_go_.front()->let_go(producers)) to_let_go_.pop_front();
  for (; !with_expired_.empty() && producers > 0 && partitions > 0 && !group_.much_captured_early(); --partitions) {
    Partition* const partition = group_.find(with_expired_.back());
    if (partition != nullptr) {
      group_.before_change(*partition);
      if (partition->state.forget_expired_producers(producers)) break;
    }
    with_expired_.pop_back();
  }
  group_.context.counters.expired_producers += kProducersATurn - producers;
  return producers < kProducersATurn || partitions < kPartitionsATurn;
}

}  // namespace sluice::broker
