// QueueLeader, the side of the workers: takes and outcomes.
#include <fmt/format.h>

#include <algorithm>

#include "broker/group/replica.h"
#include "broker/service/work/queue_leader.h"

namespace sluice::broker {
namespace {
constexpr std::size_t kMostPicksOfTake = 4096;
constexpr std::size_t kMostReadsOfTake = 4;
constexpr std::size_t kSpooledJobsALoad = 128;
}  // namespace

struct QueueLeader::Taking {
  const std::shared_ptr<const JobLease> lease;
  const JobTime time;
  TakeBudget& budget;
  JobPicks picks{budget};
};

// ---- Takes ----

std::optional<Offset> QueueLeader::next_ready(bool due) const {
  const JobIndex& index = board_.index();
  if ((due ? index.due.empty() : index.fresh.empty()) || index.count(JobState::running) >= state().rules.running)
    return std::nullopt;
  if ((!due && fresh_waits_) || replica_.reserve_spent()) return std::nullopt;
  const Offset first = due ? index.due.begin()->second : *index.fresh.begin();
  const bool has_error = records_->error(false) || records_->error(true);
  if (has_error && records_->error(board_.jobs().find(first)->is_spooled())) return std::nullopt;
  return first;
}

std::uint64_t QueueLeader::offered() const {
  if (replica() == nullptr || state().rules.paused || shard_.context.draining) return 0;
  if (shard_.context.options.is_drill && state().name.find(".webhook.") != std::string::npos) return 0;
  const JobIndex& index = board_.index();
  const std::uint64_t ready = (next_ready(false) ? index.fresh_jobs : 0) + (next_ready(true) ? index.due_jobs : 0);
  return ready == 0 ? 0 : std::min(ready, state().rules.running - index.count(JobState::running));
}

TakenPart QueueLeader::take(JobLease lease, TakeBudget& budget, bool patient) {
  if (shard_.has_much_unsent()) {
    if (!std::exchange(held_back_, true)) shard_.held_back.push_back(weak_from_this());
    return {state().partition};
  }
  lease.number = {replica_.log().term(), ++shard_.last_lease};
  lease.length = leases_.length();
  lease.granted = now().leases;
  TakenPart part{.partition = state().partition, .lease = lease.length, .by_key = state().rules.per_key != 0};
  Taking taking{std::make_shared<const JobLease>(lease), now(), budget};
  wake();
  catch_up(taking.time);
  last_wanted_ = std::clamp<std::uint64_t>(state().rules.running, 1, budget.left.most_jobs);
  // A take that has waited begins no read, because that would delay the load of its own records.
  const auto load = patient ? JobRecords::Load::much : JobRecords::Load::nothing;
  for (std::size_t reads = 0; reads < kMostReadsOfTake && read(last_wanted_, load, taking.time);) ++reads;
  if (patient && !budget.has_jobs && is_loading() && board_.index().count(JobState::ready) < last_wanted_) return part;

  const bool begins_with_due = next_ready(due_go_first_) ? due_go_first_ : !due_go_first_;
  for (std::size_t picks = 0; picks < kMostPicksOfTake && !budget.is_full(); ++picks) {
    std::optional<Offset> first = next_ready(begins_with_due);
    if (!first) first = next_ready(!begins_with_due);
    if (!first || !take_next(taking, *first)) break;
    log_->may_cut();
  }
  taking.picks.finish(lease.number, part);
  if (!part.jobs.empty()) due_go_first_ = !begins_with_due;
  return part;
}

/// Leases the first jobs of a ready range, or finds that they can't run. False: the take can't go on here.
bool QueueLeader::take_next(Taking& taking, Offset first) {
  const JobRange range = board_.jobs().from(first)->second;
  const OpenJob& job = range.job;
  if (!leases_.has_attempts_left(job)) {  // `attempts` was lowered
    leases_.bury({first, range.to}, job, taking.time);
    return true;
  }
  TakeRequest& left = taking.budget.left;
  std::uint64_t most =
      std::min(size_of({first, range.to}), state().rules.running - board_.index().count(JobState::running));
  if (!left.to_end_of_batch || job.attempts != 0) most = std::min<std::uint64_t>(most, left.most_jobs);
  const auto careful = taking.lease->kind == WorkerKind::kafka
                           ? careful_response(job.attempts, state().rules.attempts, most)
                           : std::nullopt;
  if (careful && taking.budget.has_jobs) {
    taking.budget.close();
    return false;
  }
  OffsetRange wanted{first, first.plus(static_cast<std::int64_t>(careful.value_or(most)))};
  if (!(job.is_spooled() ? take_spooled(taking, wanted, job) : take_stored(taking, wanted, job))) return false;
  if (wanted.from == wanted.to) return true;
  leases_.grant(wanted, taking.lease, taking.time);
  if (careful) taking.budget.close();
  return true;
}

/// Cuts `wanted` to the jobs that were picked. False: their records are not at hand.
bool QueueLeader::take_stored(Taking& taking, OffsetRange& wanted, const OpenJob& job) {
  const auto load =
      job.was_due || job.attempts != 0 || job.key != 0 ? JobRecords::Load::little : JobRecords::Load::much;
  Offset next = wanted.from;
  const JobBatch* batch = nullptr;
  const auto has_record = [&] { return batch->part.records && batch->part.records->find(next) != nullptr; };
  while (next < wanted.to && !taking.budget.is_full()) {
    batch = records_->find(next, load);
    if (batch == nullptr || !has_record()) break;
    next = taking.picks.add(*batch, {next, wanted.to}, job.attempts + 1).to;
    if (!job.was_due && board_.index().blocked.empty()) records_->passed(next);
  }
  wanted.to = next;
  if (wanted.from < next || taking.budget.is_full()) return true;
  if (batch == nullptr) return false;
  if (batch->part.unreadable) {
    leases_.bury(range_of(next),
                 {.unreadable = true, .attempts = job.attempts, .key = job.key, .reason = batch->part.unreadable},
                 taking.time);
    return true;
  }
  // Compaction or damage has removed these records.
  const Offset most = std::min(board_.jobs().from(next)->second.to, batch->part.range.to);
  while (next < most && !has_record()) next = next.next();
  count_removed(board_.erase({wanted.from, next}), next.plus(-1), "compaction or damage", taking.time);
  return true;
}

bool QueueLeader::take_spooled(Taking& taking, OffsetRange& wanted, const OpenJob& job) {
  if (!records_->has_spooled(wanted.from) && !is_loading()) {
    std::vector<Offset> places{job.place};
    const auto add = [&](Offset other) {
      const OpenJob& next = *board_.jobs().find(other);
      if (other != wanted.from && next.is_spooled() && !records_->has_spooled(other)) places.push_back(next.place);
    };
    const JobIndex& index = board_.index();
    if (job.was_due)
      std::for_each_n(index.due.begin(), std::min(index.due.size(), kSpooledJobsALoad),
                      [&](const DueOrder& due) { add(due.second); });
    else
      std::for_each_n(index.fresh.begin(), std::min(index.fresh.size(), kSpooledJobsALoad), add);
    records_->load_spooled(*spool_, std::move(places));
  }
  if (!records_->has_spooled(wanted.from)) return false;
  auto batch = records_->take_spooled(wanted.from, taking.budget.has_jobs ? taking.budget.left.most_bytes : SIZE_MAX);
  if (!batch) {
    taking.budget.close();
    return false;
  }
  taking.picks.add_spooled(std::move(*batch), wanted.from, job.attempts + 1);
  return true;
}

void QueueLeader::send(TakenPart part, UniqueFunction<void(TakenPart)> done) {
  std::size_t bytes = 0;
  for (const SharedBytes& batch : part.batches) bytes += batch.size();
  unsent_bytes_ += bytes;
  shard_.unsent_bytes += bytes;
  commit([weak = weak_from_this(), bytes, part = std::move(part),
          done = std::move(done)](const Result<void>& committed) mutable {
    const auto leader = weak.lock();
    if (leader) {
      leader->unsent_bytes_ -= bytes;
      leader->shard_.unsent_bytes -= bytes;
      if (!leader->shard_.held_back.empty()) leader->wake();  // the next step resumes them
    }
    if (!committed) return done({part.partition, committed.error()});
    if (!leader || leader->replica() == nullptr)
      return done({part.partition, Error{Errc::not_ready, "the queue no longer has this partition"}});
    const JobTime time = leader->now();
    bool is_held = false;
    for (const LeasedJobs& jobs : part.jobs) is_held |= leader->leases_.begin(jobs.range, jobs.lease, time);
    if (!is_held)
      return done({part.partition, Error{Errc::not_ready, "the jobs were given back before they were sent"}});
    leader->arm_timer(time);
    done(std::move(part));
  });
}

/// Other leaders may displace the records at any time. So the takes, or else the reader, use them at once.
void QueueLeader::resume_takes() {
  wake();
  if (replica() != nullptr && !shard_.context.draining) {
    const JobTime time = now();
    catch_up(time);
    if (after_load_.empty()) read(last_wanted_, JobRecords::Load::nothing, time);
  }
  for (auto& take : std::exchange(after_load_, {})) take();
}

void QueueLeader::resume_held_back(QueuesOfShard& shard) {
  while (!shard.held_back.empty() && !shard.has_much_unsent()) {
    const auto leader = shard.held_back.front().lock();
    shard.held_back.pop_front();
    if (!leader) continue;
    leader->held_back_ = false;
    leader->resume_takes();
  }
}

// ---- Outcomes ----

std::optional<Error> QueueLeader::refusal_of(WorkerId worker, const Settlement& settlement, const JobTime& time) {
  const OffsetRange& range = settlement.jobs.range;
  // A deposed leader knows no lease of its successor, and must not call it lost.
  if (settlement.jobs.lease && settlement.jobs.lease->term > replica_.log().term())
    return Error{Errc::not_leader, "a later leader has given this lease; retry"};
  const bool holds = leases_.holds(worker, {range, settlement.jobs.lease});
  if (holds && (settlement.outcome != JobOutcome::renew || !leases_.time_out(range, time))) return std::nullopt;
  return Error{
      Errc::lease_lost,
      fmt::format("{} the job at offset {} of queue '{}', so it runs again if it has attempts left",
                  holds ? "the timeout has ended" : "the worker does not hold", range.from.value, state().name)};
}

bool QueueLeader::settle(WorkerId worker, WorkerKind kind, std::span<const Settlement> settlements,
                         std::span<std::optional<Error>> errors) {
  const JobTime time = now();
  wake();
  for (std::size_t nth = 0; kind == WorkerKind::kafka && nth < settlements.size(); ++nth) {
    if (const auto refusal = refusal_of(worker, settlements[nth], time)) {
      std::ranges::fill(errors, refusal);
      return false;
    }
  }
  bool commits = false;
  for (std::size_t nth = 0; nth < settlements.size(); ++nth) {
    const Settlement& next = settlements[nth];
    if (kind == WorkerKind::native) errors[nth] = refusal_of(worker, next, time);
    if (errors[nth]) continue;
    leases_.settle(next.jobs.range, next.outcome, job_reason(next.reason), next.after, time);
    // A deposed leader must not confirm a renewal while its successor gives the key to another worker.
    commits |= next.outcome != JobOutcome::renew || state().rules.per_key != 0;
  }
  catch_up(time);
  return commits;
}

std::uint64_t QueueLeader::jobs_of(WorkerId worker) const {
  std::uint64_t jobs = 0;
  const auto& leased = board_.index().leased;
  for (auto at = leased.lower_bound({worker, Offset(0)}); at != leased.end() && at->first == worker; ++at)
    jobs += size_of({at->second, board_.jobs().from(at->second)->second.to});
  return jobs;
}

}  // namespace sluice::broker
