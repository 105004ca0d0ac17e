#include "broker/core/queues/board_figures.h"

#include <algorithm>
#include <initializer_list>

#include "broker/core/queues/job_intake.h"
#include "broker/core/stored_values.h"

namespace sluice::broker {
namespace {

void store_led_job(const JobNote& note, std::int64_t now_ms, pb::LedJob& into) {
  into.set_offset(note.offset.value);
  into.set_attempts(note.attempts);
  if (note.reason) into.set_reason(*note.reason);
  into.set_age_ms(now_ms - note.time_ms);
}

void store_led_job(const JobBoard& board, Offset offset, std::int64_t now_ms, pb::LedJob& into) {
  const OpenJob& job = *board.jobs().find(offset);
  store_led_job({offset, job.attempts, job.time_ms, job.reason}, now_ms, into);
  into.set_state(static_cast<std::uint32_t>(job.state));
  if (job.lease) into.set_worker(job.lease->worker.value);
}

void add_job_tallies(const QueueState& state, std::int64_t now_ms, pb::LedQueue& into) {
  into.set_done_total(state.tally(JobEvent::done).count);
  into.set_retried_total(state.tally(JobEvent::retried).count);
  into.set_dead_total(state.tally(JobEvent::dead).count);
  into.set_purged_total(state.tally(JobEvent::purged).count);
  into.set_expired_total(state.tally(JobEvent::expired).count);
  into.set_lost_total(state.tally(JobEvent::lost).count);
  const auto last = [&](JobEvent event, pb::LedJob* (pb::LedQueue::*field)()) {
    if (const JobNote& note = state.tally(event).last; note.offset >= Offset(0))
      store_led_job(note, now_ms, *(into.*field)());
  };
  last(JobEvent::retried, &pb::LedQueue::mutable_last_retried);
  last(JobEvent::dead, &pb::LedQueue::mutable_last_dead);
  last(JobEvent::lost, &pb::LedQueue::mutable_last_lost);
}

void add_job_ages(const JobBoard& board, std::int64_t now_ms, pb::LedQueue& into) {
  into.set_redriven_ms(board.redriven_ms());
  using First = std::optional<DueOrder>;
  const auto first = [](const std::set<DueOrder>& order) { return order.empty() ? First() : First(*order.begin()); };
  const auto earliest = [now_ms](std::initializer_list<First> jobs) {
    First found;
    for (const First& job : jobs)
      if (job && (!found || job < found)) found = job;
    return found ? found->first - now_ms : 0;
  };
  const JobIndex& index = board.index();
  const RunSet& runs = board.state().runs;
  // A job that came back has a low offset, but a new time.
  First ready;
  for (const auto& [from, range] : board.jobs().ranges())
    if (range.job.state == JobState::ready && (!ready || range.job.time_ms < ready->first))
      ready = DueOrder(range.job.time_ms, from);
  into.set_oldest_ready_ms(std::max<std::int64_t>(0, -earliest({ready, runs.first_due()})));
  into.set_oldest_dead_ms(std::max<std::int64_t>(0, -earliest({first(index.dead), runs.first_dead()})));
  into.set_next_due_in_ms(
      std::max<std::int64_t>(0, earliest({first(index.delayed), first(index.retrying), runs.first_due()})));
  First longest;
  for_running_ranges(board, [&](Offset from, const JobRange& range) {
    if (!longest || range.job.time_ms < longest->first) longest = DueOrder(range.job.time_ms, from);
  });
  if (longest) store_led_job(board, longest->second, now_ms, *into.mutable_longest_running());
}

void add_blocking_job(const JobBoard& board, std::int64_t now_ms, pb::LedQueue& into) {
  const auto& open = board.index().blocked;
  const auto& parts = board.spooled_lines().parts;
  std::uint64_t longest_key = 0;
  // Both sets are sorted by key.
  for (auto [job, part] = std::pair(open.begin(), parts.begin()); job != open.end() || part != parts.end();) {
    const std::uint64_t key =
        std::min(job == open.end() ? UINT64_MAX : std::get<0>(*job), part == parts.end() ? UINT64_MAX : part->key);
    std::uint64_t length = 0;
    for (; job != open.end() && std::get<0>(*job) == key; ++job) ++length;
    for (; part != parts.end() && part->key == key; ++part) length += board.state().runs.from(part->run)->jobs;
    if (length <= into.blocked_by_it()) continue;
    into.set_blocked_by_it(length);
    longest_key = key;
  }
  if (longest_key == 0) return;
  if (const std::optional<Offset> holder = board.spooled_lines().holder(longest_key)) {
    const SpoolRun& run = *board.state().runs.from(*holder);
    const std::uint32_t attempts = run.kind == RunKind::redriven ? 0 : run.attempts;
    store_led_job({run.head, attempts, run.next_due_ms}, now_ms, *into.mutable_blocker());
    into.mutable_blocker()->set_state(
        static_cast<std::uint32_t>(run.next_due_ms > now_ms ? JobState::waiting : JobState::ready));
    return;
  }
  const auto& ranges = board.jobs().ranges();
  const auto head = std::ranges::find_if(ranges, [&](const auto& range) {
    const OpenJob& job = range.second.job;
    return job.key == longest_key && job.line != 0 && job.state != JobState::blocked;
  });
  if (head != ranges.end()) store_led_job(board, head->first, now_ms, *into.mutable_blocker());
}

}  // namespace

void add_board_figures(const JobBoard& board, const QueueOptions& options, Offset end, std::int64_t now_ms,
                       pb::LedQueue& into) {
  const QueueState& state = board.state();
  const JobIndex& index = board.index();
  into.set_id(state.id.value);
  into.set_name(state.name);
  into.set_topic_id(store_topic_id(state.partition.topic));
  into.set_partition(state.partition.index.value);
  into.set_paused(state.rules.paused);
  into.set_keep(state.keeps());

  const std::uint64_t due = state.runs.due_jobs(now_ms), unblocked = board.spooled_lines().due_keys.size();
  into.set_unread(size_of({state.next, std::max(state.next, end)}));
  into.set_ready(index.count(JobState::ready) + into.unread() + due + unblocked);
  into.set_running(index.count(JobState::running));
  into.set_waiting(index.count(JobState::waiting) + state.runs.waiting_jobs() - due);
  into.set_blocked(index.count(JobState::blocked) + state.runs.blocked_jobs() - unblocked);
  into.set_dead(index.count(JobState::dead) + state.runs.dead_jobs());
  into.set_next(state.next.value);
  const auto& ranges = state.jobs.ranges();
  const auto alive =
      std::ranges::find_if(ranges, [](const auto& one) { return one.second.job.state != JobState::dead; });
  Offset lowest = alive == ranges.end() ? state.next : alive->first;
  for (const SpooledLines::Part& part : board.spooled_lines().parts)
    lowest = std::min(lowest, state.runs.from(part.run)->head);
  for (const auto& [key, run] : board.spooled_lines().holders) lowest = std::min(lowest, state.runs.from(run)->lowest);
  into.set_lowest(lowest.value);
  into.set_runs(state.runs.size());
  into.set_open_jobs(state.jobs.size());
  into.set_memory_bytes(state.jobs.memory_bytes());

  // A limit stops nothing while the workers have jobs to take.
  const bool has_ready = index.count(JobState::ready) != 0;
  if (const JobRoom room = room_of(board, options); room.jobs == 0 && into.ready() != 0 && !has_ready) {
    into.set_at_open_limit(room.limit == JobLimit::open_jobs);
    into.set_at_memory_limit(room.limit == JobLimit::memory);
    into.set_at_blocked_limit(room.limit == JobLimit::blocked_memory);
  }
  if (fresh_jobs_lack_memory(board, options)) into.set_at_memory_limit(true);
  into.set_at_running_limit(into.ready() != 0 && into.running() >= state.rules.running);
  add_job_ages(board, now_ms, into);
  add_blocking_job(board, now_ms, into);
  add_job_tallies(state, now_ms, into);
}

}  // namespace sluice::broker
