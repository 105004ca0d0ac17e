#include "client/core/worker/leases.h"

#include <fmt/format.h>

#include <algorithm>

namespace sluice {
namespace {

/// renewals() walks over all jobs, so it leaves this time between two walks.
constexpr Nanos kBetweenLeaseWalks = std::chrono::milliseconds(10);

/// A refused renewal is the only news of a lost job, so a long lease is renewed more often than it needs.
Nanos renewal_period(const HeldJob& job) { return std::min<Nanos>(job.lease / 4, std::chrono::seconds(5)); }

std::uint64_t& counter_of(WorkerStatistics& counts, const JobVerdict& verdict) {
  switch (verdict.kind) {
    case native::pb::JobOutcome::KIND_DONE: return counts.done;
    case native::pb::JobOutcome::KIND_RETRY: return counts.retried;
    case native::pb::JobOutcome::KIND_REJECT: return counts.rejected;
    default: return counts.postponed;
  }
}

}  // namespace

void Leases::add(const HeldJobPtr& job, SteadyTime asked) {
  {
    const MutexLock lock(mutex_);
    job->number = ++counts_.taken;
    ++counts_.held;
  }
  job->renew_at = asked + renewal_period(*job);
  due_ = std::min(due_, job->renew_at);
  jobs_.emplace_hint(jobs_.end(), job->number, job);
}

std::vector<HeldJobPtr> Leases::renewals(SteadyTime now) {
  std::vector<HeldJobPtr> renewed;
  if (now < due_) return renewed;
  due_ = kNoDeadline;
  for (const auto& [number, job] : jobs_) {
    if (job->settling || job->renew_at == kNoDeadline) continue;
    if (job->time_left(now) == Nanos(0)) {
      lose(*job, "no broker has renewed its lease in time");
      continue;
    }
    // Jobs that are nearly due come along, so that all share a few frames.
    if (const Nanos period = renewal_period(*job); job->renew_at <= now + period / 2) {
      job->renew_at = now + period;
      renewed.push_back(job);
    }
    due_ = std::min({due_, job->renew_at, job->lost_at.load()});
  }
  due_ = std::max(due_, now + kBetweenLeaseWalks);
  return renewed;
}

void Leases::lose(HeldJob& job, std::string_view why) {
  if (job.settling || std::exchange(job.renew_at, kNoDeadline) == kNoDeadline) return;
  if (desk_.lose(job)) cluster_.log(LogLevel::warn, fmt::format("job {} has lost its lease: {}", job.id(), why));
}

void Leases::finish(HeldJob& job, const Result<void>& answer) {
  const auto entry = jobs_.extract(job.number);
  if (entry.empty()) return;
  {
    const MutexLock lock(mutex_);
    --counts_.held;
    ++(answer ? counter_of(counts_, *job.verdict) : counts_.lost);
  }
  if (!job.settling) return lose(job, answer.error().message);
  const bool is_news = !answer && job.lost_at.exchange(HeldJob::kLost) != HeldJob::kLost;
  if (job.verdict->confirmed)
    call_program("a job's confirmation",
                 [call = std::exchange(job.verdict->confirmed, nullptr), answer] { call(answer); });
  else if (is_news && job.verdict->kind != native::pb::JobOutcome::KIND_POSTPONE)
    cluster_.log(LogLevel::warn,
                 fmt::format("the outcome of job {} is not confirmed: {}", job.id(), answer.error().message));
}

void Leases::end(const Error& why) {
  for (const HeldJobPtr& job : desk_.end(why)) job->settling = true;
  while (!jobs_.empty()) finish(*jobs_.begin()->second, why);
}

WorkerStatistics Leases::statistics() const {
  const MutexLock lock(mutex_);
  return counts_;
}

}  // namespace sluice
