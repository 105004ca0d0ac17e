// QueueDesk: leaders and workers come and go, and idle workers are called.
#include "broker/service/work/queue_desk.h"

#include <fmt/format.h>

#include <algorithm>

#include "broker/core/queues/board_figures.h"
#include "broker/core/queues/led_queues.pb.h"

namespace sluice::broker {

QueueDesk::~QueueDesk() {
  if (timer_ != 0) context_.clock.cancel(timer_);
}

// ---- Leaders ----

void QueueDesk::add(std::shared_ptr<QueueLeader> leader) {
  const PartitionId partition = leader->state().partition;
  for (const auto& [id, offset] : leader->board().index().leased) {
    const auto found = workers_.find(id);
    if (found == workers_.end()) continue;
    Worker& worker = found->second;
    if (worker.arrival.key.kind != WorkerKind::native || !worker.crew->first.contains(partition)) continue;
    worker.unlisted = partition;
    if (worker.is_idle) call(worker);
  }
  leaders_[partition].leader = std::move(leader);
  for (auto& [partitions, crew] : crews_) crew.missing -= partitions.count(partition);
}

std::shared_ptr<QueueLeader> QueueDesk::remove(const PartitionId& partition) {
  const Served served = std::move(leaders_.extract(partition).mapped());
  if (served.turn) turns_.erase(*served.turn);
  for (auto& [partitions, crew] : crews_) {
    if (!partitions.contains(partition)) continue;
    ++crew.missing;
    while (!crew.idle.empty()) call(*crew.idle.front());
  }
  served.leader->resume_takes();
  return served.leader;
}

void QueueDesk::review(const PartitionId& partition) {
  const auto found = leaders_.find(partition);
  if (found == leaders_.end()) return;
  Served& served = found->second;
  served.leader->review(workers_.empty() ? std::nullopt : std::optional<std::size_t>(idle_ + served.calls));
  offer(served);
}

// ---- Workers ----

QueueDesk::Worker* QueueDesk::find(const WorkSessionKey& key) {
  const auto found = workers_.find(key.worker);
  return found != workers_.end() && found->second.arrival.key == key ? &found->second : nullptr;
}

Result<void> QueueDesk::arrive(WorkerArrival arrival) {
  const WorkerId id = arrival.key.worker;
  if (const auto old = workers_.find(id); old != workers_.end()) {
    if (old->second.arrival.generation > arrival.generation) return {};
    leave_crew(old->second);
  } else if (const std::size_t most = context_.options.queues.most_workers; workers_.size() >= most) {
    return fail(Errc::limit_reached,
                fmt::format("a queue may have {} workers; use fewer workers that each run more jobs at a time", most));
  }
  WorkedPartitions partitions = std::exchange(arrival.partitions, {});
  std::map<PartitionId, std::vector<JobClaim>> held;
  for (const HeldJobs& jobs : std::exchange(arrival.held, {})) held[jobs.partition].push_back({jobs.range, jobs.lease});
  for (const auto& [partition, served] : leaders_) {
    QueueLeader& leader = *served.leader;
    if (arrival.key.kind != WorkerKind::native || leader.jobs_of(id) == 0 || !partitions.contains(partition)) continue;
    leader.leases().worker_returned(id, arrival.generation, held[partition], leader.now());
    leader.wake();
  }
  join_crew(workers_[id] = {std::move(arrival)}, std::move(partitions));
  return {};
}

void QueueDesk::set_partitions(const WorkSessionKey& key, WorkedPartitions partitions) {
  Worker* const worker = find(key);
  if (worker == nullptr || worker->crew->first == partitions) return;
  leave_crew(*worker);
  join_crew(*worker, std::move(partitions));
}

void QueueDesk::depart(const WorkSessionKey& key, WorkerDeparture how, UniqueFunction<void()> done) {
  Worker* const worker = find(key);
  if (worker == nullptr) return done();
  const WorkedPartitions own = worker->crew->first;
  leave_crew(*worker);
  workers_.erase(key.worker);
  const auto waiting = std::make_shared<std::pair<std::size_t, UniqueFunction<void()>>>(1, std::move(done));
  const auto count_down = [waiting](const Result<void>&) {
    if (--waiting->first == 0) waiting->second();
  };
  for (const auto& [partition, served] : leaders_) {
    QueueLeader& leader = *served.leader;
    if (how == WorkerDeparture::stopped || leader.jobs_of(key.worker) == 0) continue;
    if (how == WorkerDeparture::closed)
      leader.leases().worker_left(key.worker, leader.now());
    else if (key.kind == WorkerKind::kafka || own.contains(partition))  // other leases came over another connection
      leader.leases().connection_ended(key.worker, leader.now());
    ++waiting->first;
    leader.commit(count_down);
  }
  count_down({});
}

void QueueDesk::join_crew(Worker& worker, WorkedPartitions partitions) {
  const auto [found, is_new] = crews_.try_emplace(std::move(partitions));
  Crew& crew = found->second;
  if (is_new)
    for (const auto& [partition, group] : found->first) crew.missing += leaders_.contains(partition) ? 0 : 1;
  worker.crew = found;
  worker.place = crew.others.insert(crew.others.end(), &worker);
  set_idle(worker, !found->first.empty());
  if (crew.missing != 0) call(worker);
  for (auto next = turns_.begin(); next != turns_.end() && worker.is_idle; ++next) offer(**next);
}

void QueueDesk::leave_crew(Worker& worker) {
  end_call(worker);
  set_idle(worker, false);
  Crew& crew = worker.crew->second;
  crew.others.erase(worker.place);
  if (crew.idle.empty() && crew.others.empty()) crews_.erase(worker.crew);
}

// ---- Calls ----

void QueueDesk::set_idle(Worker& worker, bool is_idle) {
  if (std::exchange(worker.is_idle, is_idle) == is_idle) return;
  Crew& crew = worker.crew->second;
  std::list<Worker*>& to = is_idle ? crew.idle : crew.others;
  to.splice(to.end(), is_idle ? crew.others : crew.idle, worker.place);
  is_idle ? ++idle_ : --idle_;
}

void QueueDesk::call(Worker& worker) {
  set_idle(worker, false);
  call_(context_, worker.arrival.key);
}

/// The worker may take other jobs or none. So the leader's review calls the next one if that is necessary.
void QueueDesk::end_call(Worker& worker) {
  if (std::exchange(worker.called_in, 0) != round_) return;
  const auto found = leaders_.find(worker.called_for);
  if (found == leaders_.end() || found->second.calls == 0) return;
  --found->second.calls;
  found->second.leader->wake();
}

void QueueDesk::decline(const WorkSessionKey& key) {
  if (Worker* const worker = find(key)) end_call(*worker);
}

void QueueDesk::line_up(Served& served) {
  if (!served.turn && served.leader->offered() != 0) served.turn = turns_.insert(turns_.end(), &served);
}

void QueueDesk::offer(Served& served) {
  line_up(served);
  if (std::exchange(served.calls_in, round_) != round_) served.calls = 0;
  const std::uint64_t wanted = idle_ == 0 ? 0 : served.leader->offered() * calls_a_job_;
  const PartitionId& partition = served.leader->state().partition;
  for (auto next = crews_.begin(); next != crews_.end() && served.calls < wanted; ++next) {
    std::list<Worker*>& idle = next->second.idle;
    if (idle.empty() || !next->first.contains(partition)) continue;
    for (; !idle.empty() && served.calls < wanted; ++served.calls) {
      idle.front()->called_for = partition;
      idle.front()->called_in = round_;
      call(*idle.front());
    }
  }
  if (served.calls != 0 && timer_ == 0)
    timer_ = context_.clock.call_after(context_.options.queues.call_more_after, [this] { call_more(); });
}

void QueueDesk::call_more() {
  timer_ = 0;
  ++round_;
  if (!std::exchange(took_, false)) calls_a_job_ = std::min<std::uint64_t>(2 * calls_a_job_, workers_.size() + 1);
  for (Served* const served : turns_) offer(*served);
}

// ---- Figures ----

void QueueDesk::add_figures(RaftGroupId group, pb::LedQueues& into) const {
  std::map<WorkerId, std::uint64_t> running;
  const int before = into.partitions_size();
  for (const auto& [partition, served] : leaders_) {
    if (served.leader->group() != group) continue;
    pb::LedQueue& figures = *into.add_partitions();
    served.leader->add_figures(figures);
    for (const auto& [partitions, crew] : crews_)
      if (partitions.contains(partition))
        figures.set_workers(figures.workers() + static_cast<std::uint32_t>(crew.idle.size() + crew.others.size()));
    for_running_ranges(served.leader->board(), [&](Offset from, const JobRange& range) {
      running[range.job.lease->worker] += size_of({from, range.to});
    });
  }
  if (into.partitions_size() == before) return;
  for (const auto& [id, worker] : workers_) {
    const WorkerArrival& arrival = worker.arrival;
    pb::LedWorker& figures = *into.add_workers();
    figures.set_queue(arrival.key.queue.value);
    figures.set_id(id.value);
    figures.set_name(arrival.name);
    figures.set_kafka(arrival.key.kind == WorkerKind::kafka);
    figures.set_address(arrival.caller->address);
    figures.set_client_id(arrival.caller->client_id);
    figures.set_user(arrival.caller->login.user);
    figures.set_running(running[id]);
  }
}

}  // namespace sluice::broker
