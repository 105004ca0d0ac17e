// History: the places of jobs, their counts and their limits.
#include "tests/sim/queues/history.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace sluice::broker::sim::queues {

History::History(Surroundings around, JobLimits limits, AppliedQueue attached)
    : around_(std::move(around)), limits_(limits), state_(std::move(attached)) {
  if (!around_.log.records.empty()) older_below_ = around_.log.records.rbegin()->first.next();
  if (state_.next != state_.start) violate("vanished job", state_.start, "lies before the beginning of its queue");
}

void History::violate(std::string_view rule, Offset offset, std::string_view what) const {
  around_.violate(fmt::format("{}: job {} {}", rule, offset.value, what));
}

bool History::is_job(const TrueRecord& record) const {
  return record.fate == TrueRecord::Fate::committed || state_.rules.isolation == Isolation::read_uncommitted;
}

bool History::is_ordered(Order::Verb verb, Offset offset, bool dead, WallTime from, WallTime until) const {
  return std::ranges::any_of(around_.orders, [&](const Order& order) {
    const auto& [states, job] = order.choice;
    return order.verb == verb && order.sent <= until && order.answered >= from &&
           (!job || (order.log == &around_.log && *job == offset)) &&
           (states == JobChoice::States::all || (states == JobChoice::States::dead) == dead);
  });
}

bool History::may_be_compacted(Offset offset) const {
  if (state_.rules.keep && offset >= older_below_) return false;
  const auto& records = around_.log.records;
  const TrueRecord& record = records.at(offset);
  const auto replaces = [&](const auto& later) {
    return later.second.key == record.key && later.second.fate == TrueRecord::Fate::committed;
  };
  return around_.log.compacted && (record.fate == TrueRecord::Fate::aborted ||
                                   std::any_of(records.upper_bound(offset), records.end(), replaces));
}

void History::applied(AppliedQueue state, WallTime now) {
  now_ = now;
  if (state.start > state_.start)
    check_retention(state.start);
  else if (state.rules == state_.rules)
    ++steps_;
  if (!state.rules.paused) last_unpaused_step_ = steps_;
  std::ranges::sort(state.jobs, {}, &PlacedJob::offset);
  if (const auto twice = std::ranges::adjacent_find(state.jobs, {}, &PlacedJob::offset); twice != state.jobs.end())
    return violate("two places", twice->offset, "is there twice");
  std::uint64_t optional = read_up_to(state.next);
  const AppliedQueue before = std::exchange(state_, std::move(state));

  std::vector<Job*> begun;
  for (const PlacedJob& next : state_.jobs) {
    if (!unfinished_.contains(next.offset)) return violate("false job", next.offset, "has left, or has never been one");
    Job& job = jobs_.at(next.offset);
    if (next.state == JobState::running && next.lease != job.is.lease) begun.push_back(&job);
    const auto is_untouched = [](const PlacedJob& one) { return one.state == JobState::ready && one.attempts == 0; };
    if (is_untouched(job.is) || is_untouched(next)) job.untouched_in_step = steps_;
    change(job, next);
  }
  std::vector<Exits> left;
  std::erase_if(unfinished_, [&](Offset offset) {
    if (std::ranges::binary_search(state_.jobs, offset, {}, &PlacedJob::offset)) return false;
    const std::optional<Exits> exits = leave(jobs_.at(offset));
    exits ? left.push_back(*exits) : void(++optional);
    unread_losses_ += exits ? 0 : 1;
    return true;
  });
  for (Job* const job : begun) begin_lease(*job);
  check_counts(before, left, optional);
  check_limits();
}

/// The leader may have chosen the start while the last step was on its way.
void History::check_retention(Offset start) const {
  if (start <= around_.log.trimmed_to || around_.log.limits_bytes || steps_ == 0) return;
  around_.count("cuts by retention");
  if (state_.next < start) violate("early retention", state_.next, "is unread");
  for (const PlacedJob& job : state_.jobs)
    if (job.offset >= state_.start && job.offset < start && job.place == PlacedJob::Place::open &&
        (state_.rules.keep || jobs_.at(job.offset).untouched_in_step < steps_))
      violate("early retention", job.offset, "is open");
}

/// Returns the number of offsets without jobs.
std::uint64_t History::read_up_to(Offset next) {
  if (next < state_.next) violate("false job", next, "is unread again");
  auto others = static_cast<std::uint64_t>(next.value - state_.next.value);
  const auto& records = around_.log.records;
  for (auto at = records.lower_bound(state_.next); at != records.end() && at->first < next; ++at) {
    const auto& [offset, record] = *at;
    if (is_job(record)) {
      // The queue knows only how many offsets ahead are empty or aborted. So it may count an earlier loss at such a one.
      if (record.fate == TrueRecord::Fate::aborted && unread_losses_ > 0)
        --unread_losses_;
      else
        --others;
      unfinished_.insert(offset);
      jobs_[offset] = {.is = {offset, JobState::unread}, .alive_at = record.written, .untouched_in_step = steps_};
    } else if (record.fate == TrueRecord::Fate::aborted) {
      around_.count("aborted records skipped");
    } else if (offset >= state_.start && !is_ordered(Order::Verb::purge, offset, false, now_, now_)) {
      violate("vanished job", offset, "is passed while its transaction is open");
    }
  }
  return others;
}

/// Whether a job that has used so many attempts is dead, or has a cause to die in this step.
bool History::may_die(const Job& job, std::uint32_t attempts) const {
  return job.is.state == JobState::dead || (state_.rules.attempts != 0 && attempts >= state_.rules.attempts) ||
         (job.is.state == JobState::unread && !around_.log.records.at(job.is.offset).due) ||
         (job.is.state == JobState::running && job.leases.back().outcome == JobOutcome::reject);
}

/// One step may have several changes of a job. So it may have died and been redriven meanwhile.
void History::change(Job& job, const PlacedJob& next) {
  const PlacedJob& was = job.is;
  const Offset offset = was.offset;
  if (next.place != was.place && next.place == PlacedJob::Place::run) around_.count("jobs moved to runs");
  if (next.place != was.place && was.place == PlacedJob::Place::run) around_.count("jobs taken from runs");
  if (next.place != was.place && was.place == PlacedJob::Place::run && was.state == JobState::blocked)
    around_.count("blocked jobs taken from runs");
  if (next.place == PlacedJob::Place::run && was.place != next.place && was.place != PlacedJob::Place::open)
    ++returned_jobs_;
  job.is.place = next.place;
  if (next.state == was.state && next.attempts == was.attempts && next.lease == was.lease) return;

  const bool dead = next.state == JobState::dead;
  const bool revived = may_die(job, was.attempts) && is_ordered(Order::Verb::redrive, offset, true, now_, now_);
  const bool redriven = revived || is_ordered(Order::Verb::redrive, offset, false, now_, now_);
  const bool was_dead = was.state == JobState::dead || (was.state == JobState::unread && may_die(job, 0));
  if (dead && !may_die(job, next.attempts)) violate("early death", offset, "has attempts left");
  if (was_dead && !dead && !revived) violate("revived job", offset, "was dead");
  const std::int64_t used = std::int64_t{next.attempts} - was.attempts - (next.state == JobState::running ? 1 : 0);
  if (used > 0 || (used < (was.state == JobState::running ? -1 : 0) && !redriven))
    violate("wrong attempts", offset, fmt::format("goes from {} to {}", was.attempts, next.attempts));
  if (dead != (was.state == JobState::dead)) around_.count(dead ? "dead jobs" : "redriven jobs");
  if (next.state == JobState::blocked) around_.count("blocked jobs");
  if (dead || revived) {
    job.has_died = true;
    job.holds_key = false;
  }
  if (was.state == JobState::running) end_lease(job, next);
  job.is = next;
}

/// Returns the exits for which the job has a cause; nullopt: the queue need not count it.
std::optional<History::Exits> History::leave(Job& job) {
  const Offset offset = job.is.offset;
  const bool in_log = job.is.place == PlacedJob::Place::open, compacted = in_log && may_be_compacted(offset);
  const bool dead = may_die(job, job.is.attempts), runs = job.is.state == JobState::running;
  const bool alive = job.is.state != JobState::dead || is_ordered(Order::Verb::redrive, offset, true, now_, now_);
  Exits exits;
  exits[kDone] = runs && job.leases.back().outcome == JobOutcome::done;
  exits[kPurged] = (dead && is_ordered(Order::Verb::purge, offset, true, now_, now_)) ||
                   (alive && is_ordered(Order::Verb::purge, offset, false, now_, now_));
  exits[kExpired] = dead && !state_.rules.keep && around_.log.retention &&
                    now_ + std::chrono::abs(around_.wrong_clock.skew) >= job.alive_at + *around_.log.retention;
  // The leader gives up jobs just before retention or a trim takes them, but none that is delayed or has failed.
  const TrueRecord& record = around_.log.records.at(offset);
  const WallTime latest = now_ + std::chrono::abs(around_.wrong_clock.skew);
  const bool has_expired =
      !state_.rules.keep && around_.log.retention && latest >= record.written + *around_.log.retention;
  const bool is_doomed = (has_expired || around_.log.limits_bytes || offset < around_.log.trimmed_to) &&
                         job.is.attempts <= (runs ? 1U : 0U) && (record.due <= latest || !job.leases.empty());
  exits[kLost] = compacted || (in_log && (offset < state_.start || is_doomed));
  if (exits.none()) violate("vanished job", offset, "has left without a cause");
  if (compacted && !runs && exits.count() == 1) around_.count("compacted jobs");
  if (runs) end_lease(job, std::nullopt);
  return compacted && job.is.state == JobState::unread ? std::nullopt : std::optional(exits);
}

/// Each job that has left needs a count of its own under one of its causes (Hall's theorem).
void History::check_counts(const AppliedQueue& before, const std::vector<Exits>& left, std::uint64_t optional) const {
  if (left.empty() && before.counted == state_.counted) return;
  for (unsigned bits = 1; bits < 1U << kExits; ++bits) {
    const Exits some(bits);
    std::uint64_t counted = 0, least = 0, most = optional;
    for (std::size_t exit = 0; exit < kExits; ++exit)
      counted += some[exit] ? state_.counted[exit] - before.counted[exit] : 0;
    for (const Exits& exits : left) {
      least += (exits & ~some).none() ? 1 : 0;
      most += (exits & some).any() ? 1 : 0;
    }
    if (counted < least || counted > most)
      return around_.violate(fmt::format("wrong count: {} jobs have left; done/purged/expired/lost go from {} to {}",
                                         left.size(), fmt::join(before.counted, "/"), fmt::join(state_.counted, "/")));
  }
}

void History::check_limits() const {
  std::size_t open = 0, running = 0, splits = 0;
  for (const PlacedJob& job : state_.jobs) {
    if (job.place == PlacedJob::Place::run) continue;
    ++open;
    running += job.state == JobState::running ? 1 : 0;
    splits += jobs_.at(job.offset).leases.empty() ? 0 : 1;
  }
  const auto check = [this](std::string_view what, std::size_t is, std::size_t limit, std::size_t more) {
    if (is > more && is - more > limit)
      around_.violate(fmt::format("beyond a limit: {} {}, and not {} + {}", is, what, limit, more));
  };
  // An order for one job opens it, and splits its run or its range.
  const auto orders = static_cast<std::size_t>(std::ranges::count(around_.orders, &around_.log, &Order::log));
  check("open jobs", open, limits_.open_jobs, orders);
  check("running jobs", running, state_.rules.running, 0);
  check("runs", state_.runs, limits_.runs, orders + returned_jobs_);
  check("bytes", state_.memory_bytes, limits_.memory_bytes, (splits + orders) * limits_.bytes_of_split);
}

std::string History::unfinished(std::optional<WallTime> due_by) const {
  const auto& records = around_.log.records;
  for (const PlacedJob& job : state_.jobs) {
    const bool waits = job.state == JobState::waiting && records.at(job.offset).due > due_by;
    if (!due_by || (job.state != JobState::dead && !waits))
      return fmt::format("job {} stays in state {} at place {}", job.offset.value, static_cast<int>(job.state),
                         static_cast<int>(job.place));
  }
  return {};
}

std::string History::unread() const {
  const auto first = around_.log.records.lower_bound(state_.next);
  return first == around_.log.records.end() ? "" : fmt::format("job {} stays unread", first->first.value);
}

}  // namespace sluice::broker::sim::queues
