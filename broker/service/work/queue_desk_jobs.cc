// QueueDesk: takes and outcomes go to the leaders, and their answers wait for the commit.
#include <algorithm>

#include "broker/service/work/queue_desk.h"

namespace sluice::broker {

struct QueueDesk::Take {
  WorkSessionKey key;
  TakeAnswer::Progress progress;
  UniqueFunction<void(TakeAnswer)> answer;
  std::optional<PartitionId> waited_for = {};
  std::vector<TakenPart> parts = {};
  std::size_t uncommitted = 0;
};

Error QueueDesk::missing_error(RaftGroupId group, const PartitionId& partition, Errc if_led) const {
  const auto local = local_partition(*context_.shard, group, partition);
  return local ? Error{if_led, "the queue does not have partition " + partition.text() + ", or not yet"}
               : local.error();
}

void QueueDesk::take(const WorkSessionKey& key, const TakeBudget& budget, UniqueFunction<void(TakeAnswer)> answer) {
  took_ = true;
  calls_a_job_ = 1;
  serve(std::make_shared<Take>(Take{key, {budget}, std::move(answer)}));
}

void QueueDesk::serve(const std::shared_ptr<Take>& take) {
  Worker* const worker = find(take->key);
  take->progress.more = false;
  take->progress.replaced = worker == nullptr;
  if (worker == nullptr) return take->answer({take->progress, std::vector<TakenPart>()});
  set_idle(*worker, false);
  if (const auto partition = std::exchange(worker->unlisted, std::nullopt)) {
    take->progress.more = true;
    take->parts.push_back({*partition, Error{Errc::not_ready, "the partition has a new leader; open a new session"}});
    return take->answer({take->progress, std::move(take->parts)});
  }
  if (QueueLeader* const loading = take_in_turns(*take, *worker); loading && !take->progress.budget.has_jobs) {
    take->waited_for = loading->state().partition;
    return loading->after_load([this, take] { serve(take); });
  }
  end_call(*worker);
  take->progress.more |= take->progress.budget.is_full();
  set_idle(*worker, !take->progress.more && !worker->crew->first.empty());
  answer(take, *worker);
}

/// Returns a leader that has jobs for the worker, and is loading their records.
QueueLeader* QueueDesk::take_in_turns(Take& take, const Worker& worker) {
  if (const auto first = take.waited_for ? leaders_.find(*take.waited_for) : leaders_.end();
      first != leaders_.end() && first->second.turn)
    turns_.splice(turns_.begin(), turns_, *first->second.turn);
  const bool is_native = take.key.kind == WorkerKind::native;
  const JobLease lease{{}, take.key.worker, take.key.kind, is_native ? worker.arrival.generation : 0};
  TakeBudget& budget = take.progress.budget;
  QueueLeader* loading = nullptr;
  auto next = turns_.begin();
  for (std::size_t left = turns_.size(); left > 0 && !budget.is_full(); --left) {
    const auto turn = next++;
    QueueLeader& leader = *(*turn)->leader;
    if (leader.offered() == 0) {
      (*turn)->turn.reset();
      turns_.erase(turn);
      continue;
    }
    if (!worker.crew->first.contains(leader.state().partition)) continue;
    TakenPart part = leader.take(lease, budget, !take.waited_for);
    const bool has_more = leader.offered() != 0;
    take.progress.more |= has_more;
    if (part.jobs.empty() && has_more && leader.is_loading()) {
      loading = &leader;
      // One take waits for each load, so that a partition on the disk gets its turn. The others look further.
      if (!budget.has_jobs && !leader.has_waiting_takes()) break;
    }
    if (part.jobs.empty()) continue;
    turns_.splice(turns_.end(), turns_, turn);
    take.parts.push_back(std::move(part));
    if (--budget.parts == 0) budget.close();
  }
  return loading;
}

void QueueDesk::answer(const std::shared_ptr<Take>& take, const Worker& worker) {
  const std::size_t leased = take->uncommitted = take->parts.size();
  if (worker.crew->second.missing != 0)
    for (const auto& [partition, group] : worker.crew->first)
      if (!leaders_.contains(partition))
        take->parts.push_back({partition, missing_error(group, partition, Errc::not_ready)});
  if (leased == 0) return take->answer({take->progress, std::move(take->parts)});
  if (!take->progress.budget.is_full()) take->answer({take->progress});
  for (std::size_t nth = 0; nth < leased; ++nth) {
    QueueLeader& leader = *leaders_.at(take->parts[nth].partition).leader;
    leader.send(std::move(take->parts[nth]), [take, nth](TakenPart part) {
      take->parts[nth] = std::move(part);
      if (--take->uncommitted != 0) return;
      take->answer(
          {take->progress.budget.is_full() ? std::optional(take->progress) : std::nullopt, std::move(take->parts)});
    });
  }
}

void QueueDesk::settle(const WorkSessionKey& key, const PartitionOutcomes& outcomes,
                       UniqueFunction<void(Settled)> done) {
  const std::size_t count = outcomes.settlements.size();
  const PartitionId& partition = outcomes.settlements.front().jobs.partition;
  const auto found = leaders_.find(partition);
  if (found == leaders_.end())
    return done(Settled(count, missing_error(outcomes.group, partition, Errc::unknown_queue)));
  if (key.kind == WorkerKind::native && find(key) == nullptr) return done(Settled(count, replaced_session_error()));
  QueueLeader& leader = *found->second.leader;
  Settled errors(count);
  const bool commits = leader.settle(key.worker, key.kind, outcomes.settlements, errors);
  line_up(found->second);
  if (!commits) return done(std::move(errors));
  leader.commit([errors = std::move(errors), done = std::move(done)](const Result<void>& committed) mutable {
    if (!committed) std::ranges::fill(errors, committed.error());
    done(std::move(errors));
  });
}

}  // namespace sluice::broker
