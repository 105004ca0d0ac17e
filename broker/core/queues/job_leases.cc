#include "broker/core/queues/job_leases.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace sluice::broker {
namespace {
constexpr std::string_view kWorkerIsGone = "the worker's connection ended";
constexpr Nanos kLeaseNotSent = Nanos::max();
constexpr std::size_t kMostBackoffsOfRange = 16;
}  // namespace

template <class Change>
void JobLeases::for_running(OffsetRange range, Change change) {
  while (range.from < range.to) {
    const auto next = board_.jobs().from(range.from);
    if (next == board_.jobs().ranges().end() || next->first >= range.to) return;
    const OffsetRange part{std::max(range.from, next->first), std::min(range.to, next->second.to)};
    range.from = part.to;
    if (next->second.job.state != JobState::running) continue;
    change(part, OpenJob(next->second.job));
    may_cut_();
  }
}

template <class Change>
void JobLeases::for_jobs_of(WorkerId worker, Change change) {
  std::vector<OffsetRange> ranges;
  const auto& leased = board_.index().leased;
  for (auto at = leased.lower_bound({worker, Offset(0)}); at != leased.end() && at->first == worker; ++at)
    ranges.push_back({at->second, board_.jobs().from(at->second)->second.to});
  for (const OffsetRange& range : ranges) for_running(range, change);
}

void JobLeases::take_over(const JobTime& now) {
  for_running({Offset(0), board_.state().next}, [&](const OffsetRange& range, OpenJob job) {
    if (job.lease->kind == WorkerKind::kafka && rules().per_key == 0)
      return give_back(range, std::move(job), Millis(0), now);
    board_.set_lease_end(range, now.leases + job.lease->length + options_.return_within);
  });
}

// ---- Ready jobs ----

/// Only a renewal or a lease's end shows that the time is over. So no lease is longer than the time-out.
Millis JobLeases::length() const {
  constexpr Millis kShortest = std::chrono::seconds(1);
  const Millis lease = rules().lease > Millis(0) ? rules().lease : options_.lease;
  return rules().timeout > Millis(0) ? std::min(lease, std::max(rules().timeout, kShortest)) : lease;
}

void JobLeases::grant(const OffsetRange& range, std::shared_ptr<const JobLease> lease, const JobTime& now) {
  OpenJob job = *board_.jobs().find(range.from);
  job.state = JobState::running;
  job.was_due = false;
  job.attempts += job.attempts < UINT32_MAX ? 1 : 0;
  job.time_ms = now.wall_ms;
  job.lease = std::move(lease);
  job.lease_ends = kLeaseNotSent;
  board_.put(range, std::move(job));
}

void JobLeases::bury(const OffsetRange& range, OpenJob job, const JobTime& now) {
  job.state = JobState::dead;
  job.was_due = false;
  job.line = 0;
  job.time_ms = now.wall_ms;
  board_.count(JobEvent::dead, size_of(range));
  board_.note(JobEvent::dead, {range.to.plus(-1), job.attempts, now.wall_ms, job.reason});
  board_.put(range, std::move(job));
}

// ---- Running jobs ----

bool JobLeases::begin(const OffsetRange& range, const LeaseNumber& lease, const JobTime& now) {
  bool found = false;
  for_running(range, [&](const OffsetRange& part, const OpenJob& job) {
    if (job.lease->number != lease) return;
    board_.set_lease_end(part, now.leases + job.lease->length);
    found = true;
  });
  return found;
}

bool JobLeases::holds(WorkerId worker, const JobClaim& claim) const {
  Offset from = claim.range.from;
  for (auto at = board_.jobs().from(from); from < claim.range.to; from = at++->second.to) {
    if (at == board_.jobs().ranges().end() || at->first > from) return false;
    const JobLease* const lease = at->second.job.lease.get();
    if (lease == nullptr || lease->worker != worker || claim.lease.value_or(lease->number) != lease->number)
      return false;
  }
  return claim.range.from < claim.range.to;
}

bool JobLeases::is_late(const OpenJob& job, const JobTime& now) const {
  if (rules().timeout == Millis(0)) return false;
  // Somebody may set the wall clock, so it counts only for the leases of earlier leaders.
  if (job.lease->granted) return now.leases - *job.lease->granted >= rules().timeout;
  return now.wall_ms - rules().timeout.count() >= job.time_ms;
}

bool JobLeases::time_out(const OffsetRange& range, const JobTime& now) {
  bool found = false;
  if (rules().timeout == Millis(0)) return found;
  for_running(range, [&](const OffsetRange& part, const OpenJob& job) {
    if (!is_late(job, now)) return;
    found = true;
    if (rules().per_key == 0) fail(part, job, reason_of_end(job, now), std::nullopt, now);
  });
  return found;
}

void JobLeases::settle(const OffsetRange& range, JobOutcome outcome, const JobReason& reason,
                       std::optional<Millis> after, const JobTime& now) {
  for_running(range, [&](const OffsetRange& part, OpenJob job) {
    switch (outcome) {
      case JobOutcome::done: return board_.count(JobEvent::done, board_.erase(part));
      case JobOutcome::retry:
        // After a refused renewal, the worker only knows that it had to stop.
        return fail(part, job, is_late(job, now) ? reason_of_end(job, now) : reason, after, now);
      case JobOutcome::postpone: return give_back(part, std::move(job), after.value_or(Millis(0)), now);
      case JobOutcome::renew: return board_.set_lease_end(part, now.leases + job.lease->length);
      case JobOutcome::reject:
        end_lease(job);
        job.reason = reason;
        return bury(part, std::move(job), now);
    }
  });
}

bool JobLeases::expire_next(const JobTime& now) {
  const auto& ends = board_.index().lease_ends;
  if (ends.empty() || ends.begin()->first > now.leases) return false;
  const auto [from, range] = *board_.jobs().from(ends.begin()->second);
  fail({from, range.to}, range.job, reason_of_end(range.job, now), std::nullopt, now);
  may_cut_();
  return true;
}

JobReason JobLeases::reason_of_end(const OpenJob& job, const JobTime& now) const {
  const auto seconds = [](Millis time) { return std::chrono::ceil<std::chrono::seconds>(time).count(); };
  if (job.orphaned) return job_reason(kWorkerIsGone);
  if (is_late(job, now))
    return job_reason(fmt::format("the job ran longer than the queue's timeout of {} s", seconds(rules().timeout)));
  return job_reason(fmt::format("the lease ended, because the worker was silent for {} s", seconds(job.lease->length)));
}

void JobLeases::end_lease(OpenJob& job) {
  job.lease = nullptr;
  job.lease_ends = Nanos(0);
  job.orphaned = false;
  returned_ = true;
}

void JobLeases::fail(const OffsetRange& range, OpenJob job, JobReason reason, std::optional<Millis> after,
                     const JobTime& now) {
  end_lease(job);
  job.reason = std::move(reason);
  if (!has_attempts_left(job)) return bury(range, std::move(job), now);
  board_.count(JobEvent::retried, size_of(range));
  board_.note(JobEvent::retried, {range.to.plus(-1), job.attempts, now.wall_ms, job.reason});
  // Jobs that failed together get back-offs of their own. Otherwise a job that kills its worker would always come with the
  // same neighbours, and use up their attempts.
  const JobMemory& memory = board_.index().memory;
  const bool parts = !after && !rules().backoff.empty() &&
                     memory.used_bytes + kMostBackoffsOfRange * memory_of(job) <= board_.index().limit_bytes();
  const auto step = static_cast<std::int64_t>((size_of(range) - 1) / (parts ? kMostBackoffsOfRange : 1) + 1);
  for (Offset from = range.from; from < range.to; from = from.plus(step)) {
    const Millis wait = after ? *after : backoff(job.attempts);
    // The lowest offset goes first. A job that may fail for ever must not keep that place.
    job.was_due = wait <= Millis(0) && rules().attempts == 0;
    run_again({from, std::min(from.plus(step), range.to)}, job, wait, now);
  }
}

void JobLeases::give_back(const OffsetRange& range, OpenJob job, Millis after, const JobTime& now) {
  end_lease(job);
  --job.attempts;
  run_again(range, std::move(job), after, now);
}

void JobLeases::run_again(const OffsetRange& range, OpenJob job, Millis after, const JobTime& now) {
  job.state = after > Millis(0) ? JobState::waiting : JobState::ready;
  job.time_ms = now.wall_ms + std::clamp(after, Millis(0), kLongestJobWait).count();
  board_.put(range, std::move(job));
}

Millis JobLeases::backoff(std::uint32_t attempts) {
  const std::vector<Millis>& steps = rules().backoff;
  if (steps.empty()) return Millis(0);
  const Millis step = steps[std::clamp<std::size_t>(attempts, 1, steps.size()) - 1];
  return step + Millis(random_.below(static_cast<std::uint64_t>(step.count()) / 5 + 1));
}

// ---- Workers ----

void JobLeases::worker_returned(WorkerId worker, std::uint64_t generation, std::span<const JobClaim> held,
                                const JobTime& now) {
  std::map<std::optional<LeaseNumber>, OffsetRanges> known;
  for (const JobClaim& claim : held) known[claim.lease].add(claim.range);
  for_jobs_of(worker, [&](OffsetRange range, const OpenJob& job) {
    if (job.lease->generation >= generation) return;
    for (const OffsetRange& kept : known[job.lease->number].within(range)) {
      if (range.from < kept.from) give_back({range.from, kept.from}, job, Millis(0), now);
      if (job.orphaned) board_.set_lease_end(kept, now.leases + job.lease->length);
      range.from = kept.to;
      may_cut_();
    }
    if (range.from < range.to) give_back(range, job, Millis(0), now);
  });
}

void JobLeases::connection_ended(WorkerId worker, const JobTime& now) {
  for_jobs_of(worker, [&](const OffsetRange& range, OpenJob job) {
    if (job.lease_ends == kLeaseNotSent) return give_back(range, std::move(job), Millis(0), now);
    if (rules().per_key == 0 && job.lease->kind == WorkerKind::kafka)
      return fail(range, std::move(job), job_reason(kWorkerIsGone), std::nullopt, now);
    const Nanos soon = std::min<Nanos>(job.lease_ends, now.leases + options_.return_within);
    board_.set_lease_end(range, rules().per_key == 0 ? soon : job.lease_ends, true);
  });
}

void JobLeases::worker_left(WorkerId worker, const JobTime& now) {
  for_jobs_of(worker, [&](const OffsetRange& range, OpenJob job) {
    if (job.lease->kind == WorkerKind::native || job.lease_ends == kLeaseNotSent)
      return give_back(range, std::move(job), Millis(0), now);
    fail(range, std::move(job), job_reason("the worker closed without an outcome"), std::nullopt, now);
  });
}

}  // namespace sluice::broker
