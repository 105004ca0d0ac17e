// History: leases, their outcomes, and the lines of keys.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "tests/sim/queues/history.h"

namespace sluice::broker::sim::queues {
namespace {

/// One command is in flight when a pause is applied, and the next one has collected leases.
constexpr std::uint64_t kStepsBeforePause = 2;

}  // namespace

// ---- Applied states ----

void History::begin_lease(Job& job) {
  const Offset offset = job.is.offset;
  const TrueRecord& record = around_.log.records.at(offset);
  if (state_.rules.attempts != 0 && job.is.attempts > state_.rules.attempts)
    violate("wrong attempts", offset, "runs beyond its attempts");
  if (job.is.lease.term != state_.term || (!job.leases.empty() && job.is.lease <= job.leases.back().job.lease))
    violate("old lease", offset, "has a number that is not new");
  if (steps_ > last_unpaused_step_ + kStepsBeforePause) violate("early job", offset, "runs in a paused queue");
  if (record.due > now_ + std::max(around_.wrong_clock.between(record.written, now_), Millis(0)) &&
      !is_ordered(Order::Verb::redrive, offset, false, record.written, now_))
    violate("early job", offset, fmt::format("is due in {} ms", (*record.due - now_).count()));
  if (!job.leases.empty()) check_pause(job.leases.back(), now_);
  if (state_.rules.per_key != 0 && record.key) check_line(job);
  around_.count("leases");
  job.holds_key = true;
  job.leases.push_back({job.is, now_});
}

void History::end_lease(Job& job, std::optional<PlacedJob> then) {
  Lease& lease = job.leases.back();
  lease.ended = now_;
  lease.then = then;
  lease.lost_leader = lease.job.kind == WorkerKind::kafka && lease.job.lease.term != state_.term;
  if (lease.outcome) return;
  trusts({job.is.offset, lease.job.lease}, lease.trusted_until);
  if (!lease.delivered) return;
  around_.count(lease.lost_leader ? "jobs of members at a new leader" : "leases without an outcome");
  // A node that stops gives the jobs of members back.
  if (lease.job.kind == WorkerKind::native) check_attempts(lease);
}

bool History::may_time_out(const Lease& lease, WallTime at) const {
  return state_.rules.timeout != Millis(0) &&
         at + std::chrono::abs(around_.wrong_clock.between(lease.asked, at)) >= lease.asked + state_.rules.timeout;
}

/// The lease has ended by its confirmed outcome, or without any.
void History::check_attempts(const Lease& lease) const {
  const Offset offset = lease.job.offset;
  if (!lease.then) return;
  for (const bool dead : {false, true})
    if (is_ordered(Order::Verb::redrive, offset, dead, *lease.ended, *lease.ended)) return;
  const std::uint32_t used = lease.then->attempts - (lease.then->state == JobState::running ? 1 : 0);
  if (used != lease.job.attempts - (lease.outcome == JobOutcome::postpone ? 1 : 0))
    violate("wrong attempts", offset, fmt::format("has used {} after attempt {}", used, lease.job.attempts));
  if (lease.outcome == JobOutcome::reject && lease.then->state != JobState::dead)
    violate("revived job", offset, "was rejected");
}

void History::check_pause(const Lease& lease, WallTime next_began) const {
  const Offset offset = lease.job.offset;
  if (!lease.confirmed) return;
  for (const bool dead : {false, true})
    if (is_ordered(Order::Verb::redrive, offset, dead, *lease.ended, next_began)) return;
  const std::vector<Millis>& steps = state_.rules.backoff;
  const bool backs_off = lease.outcome == JobOutcome::retry && !steps.empty();
  const Millis pause =
      lease.after.value_or(backs_off ? steps[std::min<std::size_t>(lease.job.attempts, steps.size()) - 1] : Millis(0));
  if (next_began + std::chrono::abs(around_.wrong_clock.between(lease.sent, next_began)) < lease.sent + pause)
    violate("early job", offset,
            fmt::format("comes again after {} of {} ms", (next_began - lease.sent).count(), pause.count()));
}

/// A job is ahead for certain if it has run. So is one that was written earlier and was due no later, unless it has died.
void History::check_line(const Job& job) const {
  const TrueRecord& record = around_.log.records.at(job.is.offset);
  std::uint32_t ahead = 0;
  for (const Offset offset : unfinished_) {
    const TrueRecord& other = around_.log.records.at(offset);
    if (offset == job.is.offset || other.key != record.key) continue;
    const bool due_first = other.due == WallTime(0) ||
                           (other.due <= record.due && around_.wrong_clock.between(other.written, now_) == Millis(0) &&
                            !is_ordered(Order::Verb::redrive, offset, false, other.written, now_) &&
                            !is_ordered(Order::Verb::redrive, job.is.offset, false, record.written, now_));
    if (jobs_.at(offset).holds_key || (offset < job.is.offset && due_first && !jobs_.at(offset).has_died)) ++ahead;
    if (ahead == state_.rules.per_key)
      return violate("wrong order", job.is.offset,
                     fmt::format("runs before job {} of its key has ended", offset.value));
  }
}

// ---- Workers ----

History::Lease* History::find(const Ticket& ticket) {
  if (const auto job = jobs_.find(ticket.offset); job != jobs_.end())
    for (Lease& lease : job->second.leases)
      if (lease.job.lease == ticket.lease) return &lease;
  violate("false lease", ticket.offset, "is sent, but its lease is not committed");
  return nullptr;
}

void History::delivered(const Ticket& ticket, WorkerId worker, std::uint32_t attempt, std::size_t hash) {
  Lease* const lease = find(ticket);
  if (lease == nullptr) return;
  lease->asked = ticket.asked;
  if (std::exchange(lease->delivered, true) || lease->job.worker != worker)
    violate("false lease", ticket.offset, "is sent twice, or to another worker");
  if (attempt != lease->job.attempts) violate("wrong attempts", ticket.offset, "is sent with another attempt");
  if (hash != around_.log.records.at(ticket.offset).hash) violate("wrong record", ticket.offset, "has changed");
}

void History::trusts(const Ticket& ticket, WallTime until) {
  Lease* const lease = find(ticket);
  if (lease == nullptr || lease->outcome) return;
  lease->trusted_until = until;
  if (!lease->ended || *lease->ended >= until) return;
  if (state_.rules.per_key != 0 || (!lease->lost_leader && !may_time_out(*lease, *lease->ended)))
    violate("short lease", ticket.offset, fmt::format("is taken away {} ms early", (until - *lease->ended).count()));
}

void History::sends(const Ticket& ticket, JobOutcome outcome, std::optional<Millis> after, WallTime now) {
  Lease* const lease = find(ticket);
  if (lease == nullptr || lease->outcome || lease->ended) return;
  lease->outcome = outcome;
  lease->after = after;
  lease->sent = now;
}

void History::confirmed(const Ticket& ticket) {
  Lease* const lease = find(ticket);
  if (lease == nullptr) return;
  if (!lease->ended) return violate("false outcome", ticket.offset, "still runs after its confirmed outcome");
  if (!lease->outcome || std::exchange(lease->confirmed, true))
    return violate("false outcome", ticket.offset, "gets a confirmation for a stale lease");
  if (lease->outcome == JobOutcome::done && lease->then)
    return violate("false outcome", ticket.offset, "is there after its confirmed `done`");
  Job& job = jobs_.at(ticket.offset);
  job.alive_at = std::max(job.alive_at, lease->sent);
  if (lease->job.lease.term != state_.term) around_.count("outcomes at a new leader");
  check_attempts(*lease);
  if (lease != &job.leases.back()) check_pause(*lease, std::next(lease)->began);
}

void History::refused(const Ticket& ticket, WallTime now) {
  const Lease* const lease = find(ticket);
  if (lease != nullptr && now < lease->trusted_until && !may_time_out(*lease, now))
    violate("short lease", ticket.offset, "is refused to its worker");
}

}  // namespace sluice::broker::sim::queues
