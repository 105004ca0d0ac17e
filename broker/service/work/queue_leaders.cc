#include "broker/service/work/queue_leaders.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/group/queue_machine.h"
#include "broker/service/work/waiting_trim.h"
#include "broker/shard/shard.h"

namespace sluice::broker {

QueueLeaders::QueueLeaders(ServiceContext& context, CallWorker call)
    : context_(context), call_(call), shard_{context, [this](QueueLeader& leader) {
                                               woken_.emplace_back(leader.state().partition, leader.state().id);
                                               step_soon();
                                             }} {
  context.offer(*this);
}

QueueLeaders::~QueueLeaders() {
  if (timer_ != 0) context_.clock.cancel(timer_);
  steps_ = true;
  desks_.clear();
}

// ---- Following the applied state ----

void QueueLeaders::partition_changed(const PartitionId& partition) {
  for (auto at = leaders_.lower_bound({partition, QueueId()}); at != leaders_.end() && at->first.first == partition;
       ++at)
    at->second->wake();
}

void QueueLeaders::queue_changed(RaftGroupId group, const PartitionId& partition, QueueId queue) {
  changed_.emplace(group, partition, queue);
  step_soon();
}

void QueueLeaders::queues_changed(RaftGroupId group, const std::optional<PartitionId>& partition) {
  changed_.emplace(group, partition, std::nullopt);
  step_soon();
}

void QueueLeaders::follow_changes() {
  while (!changed_.empty()) {
    const auto [group, partition, only] = changed_.extract(changed_.begin()).value();
    remove_ended(partition, only);
    Replica* const replica = context_.shard->replica(group);
    if (replica == nullptr || !replica->ready()) continue;
    const QueueMachine& queues = replica->queues();
    if (!partition)
      for (const auto& [index, queue] : queues.all()) lead(*replica, queue);
    else if (!only)
      for (const QueueState* const queue : queues.in(*partition))
        lead(*replica, queues.all().at(queue->attached), true);
    else if (const QueueState* const queue = queues.find(*partition, *only))
      lead(*replica, queues.all().at(queue->attached));
  }
}

void QueueLeaders::remove_ended(const std::optional<PartitionId>& partition, std::optional<QueueId> only) {
  for (auto next = partition ? leaders_.lower_bound({*partition, only.value_or(QueueId())}) : leaders_.begin();
       next != leaders_.end() && (!partition || next->first.first == partition) &&
       (!only || next->first.second == only);) {
    const auto leader = next++;
    if (leader->second->replica() != nullptr) continue;
    const auto [id, queue] = leaders_.extract(leader).key();
    ended_.push_back(desk_of(queue).remove(id));
    if (desk_of(queue).is_unused()) desks_.erase(queue);
  }
}

void QueueLeaders::lead(Replica& replica, const std::shared_ptr<QueueState>& applied, bool for_retention) {
  if (replica.find(applied->partition) == nullptr) return;
  QueueLeader*& leader = leaders_[{applied->partition, applied->id}];
  if (leader == nullptr) {
    auto made = std::make_shared<QueueLeader>(shard_, replica, applied);
    leader = made.get();
    desk_of(applied->id).add(std::move(made));
    resume_trim(context_, replica, *applied);
  }
  leader->follow_applied();
  if (for_retention) leader->save_delayed_jobs();
}

// ---- Reviews ----

void QueueLeaders::step_soon() {
  if (!std::exchange(steps_, true))
    context_.post_to<QueueLeaders>(context_.id, [](QueueLeaders& self) { self.step(); });
}

/// The rest waits for a timer, because a message might run before the loop has looked at its sockets.
void QueueLeaders::step() {
  constexpr std::size_t kReviewsAStep = 32;
  follow_changes();
  std::exchange(ended_, {}).clear();
  QueueLeader::resume_held_back(shard_);
  const std::size_t reviews = std::min(woken_.size(), kReviewsAStep);
  for (std::size_t nth = 0; nth < reviews; ++nth) {
    const auto [partition, queue] = woken_[nth];
    if (const auto desk = desks_.find(queue); desk != desks_.end()) desk->second.review(partition);
  }
  woken_.erase(woken_.begin(), woken_.begin() + static_cast<std::ptrdiff_t>(reviews));
  steps_ = !woken_.empty() || !changed_.empty() || !ended_.empty();
  timer_ = steps_ ? context_.clock.call_after(Nanos(0), [this] { step(); }) : 0;
}

// ---- Look-ups ----

std::vector<QueueLeader*> QueueLeaders::in(const PartitionId& partition) {
  follow_changes();
  std::vector<QueueLeader*> found;
  for (auto at = leaders_.lower_bound({partition, QueueId()}); at != leaders_.end() && at->first.first == partition;
       ++at)
    if (at->second->replica() != nullptr) found.push_back(at->second);
  return found;
}

Result<QueueLeader*> QueueLeaders::find(RaftGroupId group, const PartitionId& partition, QueueId queue) {
  follow_changes();
  if (const auto local = local_partition(*context_.shard, group, partition); !local) return fail(local.error());
  const auto found = leaders_.find({partition, queue});
  if (found == leaders_.end())
    return fail(Errc::unknown_queue, "the queue does not have partition " + partition.text());
  return found->second;
}

Result<void> QueueLeaders::add_figures(RaftGroupId group, std::optional<QueueId> queue, pb::LedQueues& into) {
  follow_changes();
  if (const Replica* const replica = context_.shard->replica(group); replica == nullptr || !replica->ready())
    return fail(Errc::not_leader, fmt::format("group {} is not led here", group.value));
  for (auto [desk, end] = queue ? desks_.equal_range(*queue) : std::pair(desks_.begin(), desks_.end()); desk != end;
       ++desk)
    desk->second.add_figures(group, into);
  return {};
}

std::size_t QueueLeaders::worker_count(QueueId queue) const {
  const auto desk = desks_.find(queue);
  return desk == desks_.end() ? 0 : desk->second.worker_count();
}

}  // namespace sluice::broker
