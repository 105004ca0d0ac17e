// Redrives or purges all jobs in some states, or resets the queue. It walks over the open jobs, and then over the runs. Each
// part of the walk waits for its command. It reads and appends nothing, so it works on a full disk.
#include <algorithm>

#include "broker/core/queues/job_intake.h"
#include "broker/service/jobs/jobs_step.h"

namespace sluice::broker {
namespace {

void count_changed(JobsStep& step, std::uint64_t jobs) {
  step.answer.set_changed(step.answer.changed() + jobs);
  if (!step.question.has_redrive() && !step.question.has_after_saved()) step.site.board().count(JobEvent::purged, jobs);
}

/// Unread offsets count as jobs, because only reading could tell the markers from them.
void skip_unread(JobsStep& step, Offset next) {
  const Offset from = step.site.state().next, start = std::max(from, step.site.partition().start_offset());
  step.site.board().count_lost(size_of({from, start}), start.plus(-1), step.site.now_ms());
  if (next > start) count_changed(step, size_of({start, next}));
  step.site.board().set_next(next);
}

void open_saved_job(JobsStep& step, const pb::JobsQuestion::Saved& saved) {
  constexpr std::int64_t kLatestMs = std::int64_t{1} << 48;
  JobBoard& board = step.site.board();
  const OffsetRange range = range_of(Offset(saved.offset()));
  OpenJob job{.state = static_cast<JobState>(saved.state()),
              .attempts = std::min<std::uint32_t>(saved.attempts(), INT16_MAX),
              .time_ms = std::clamp<std::int64_t>(saved.time_ms(), 1, kLatestMs),
              .key = board.state().rules.per_key != 0 ? saved.key() : 0};
  if (!saved.reason().empty()) job.reason = job_reason(saved.reason());
  board.set_next(range.to);
  // A retry must stay ahead of the later jobs of its key, so it joins the line at once.
  const bool waits = job.state == JobState::waiting && (job.key == 0 || job.attempts == 0);
  if (waits || job.state == JobState::dead) return board.put(range, std::move(job));
  job.time_ms = step.now_ms;
  board.line_up(range, std::move(job));
}

/// `next` passes no saved job that is not open. So a reset that ends early loses none.
void open_saved_jobs(JobsStep& step) {
  SpoolSite& site = step.site;
  Offset next = std::min(Offset(step.question.after_saved()), site.partition().end_for(site.state().rules.isolation));
  for (const auto& saved : step.question.saved()) {
    const Offset offset(saved.offset());
    if (offset < site.state().next) continue;
    if (room_of(site.board(), site.context.options.queues).jobs == 0) next = std::min(next, offset);
    if (offset >= next) break;
    open_saved_job(step, saved);
    site.may_end_command();
  }
  site.board().set_next(std::max(next, site.state().next));
}

/// A reset may go back, so it sets `next` only when no run is left.
void end_walk(const JobsStepPtr& step) {
  SpoolSite& site = step->site;
  if (step->question.has_reset()) {
    count_changed(*step, site.board().erase({Offset(0), site.state().next}));
    skip_unread(*step, std::clamp(Offset(step->question.reset()), site.partition().start_offset(),
                                  site.partition().end_offset()));
    site.board().set_scanned({});
    open_saved_jobs(*step);
  }
  --site.walks;
  site.commit([step] { step->finish(); });
}

/// A run counts as waiting until its last job is due.
void walk_runs(const JobsStepPtr& step, Offset from) {
  const RunSet& runs = step->site.state().runs;
  const bool redrives = step->question.has_redrive();
  const std::size_t most = step->site.step_bytes() / sizeof(SpoolRun);
  std::vector<SpoolRun> edit;
  std::uint64_t jobs = 0;
  for (std::size_t seen = 0; seen < most && runs.from(from) != nullptr; ++seen) {
    SpoolRun run = *runs.from(from);
    from = run.last.next();
    const JobState state = is_dead(run.kind)                ? JobState::dead
                           : run.kind == RunKind::blocked   ? JobState::blocked
                           : run.last_due_ms > step->now_ms ? JobState::waiting
                                                            : JobState::ready;
    if (!step->chooses(state, run.kind == RunKind::retrying) || (redrives && run.kind == RunKind::unreadable)) continue;
    jobs += run.jobs;
    run.kind = RunKind::redriven;
    run.next_due_ms = run.last_due_ms = step->now_ms;
    edit.push_back(redrives ? run : run.removed());
  }
  if (!edit.empty()) step->site.board().edit_runs(encode_runs(edit));
  count_changed(*step, jobs);
  if (runs.from(from) == nullptr) return end_walk(step);
  step->site.commit([step, from] { walk_runs(step, from); });
}

void walk_open_jobs(const JobsStepPtr& step, OffsetRange rest) {
  JobBoard& board = step->site.board();
  const bool redrives = step->question.has_redrive();
  for (std::size_t seen = 0; seen < kWalkedAtOnce; ++seen) {
    const auto next = board.jobs().from(rest.from);
    if (next == board.jobs().ranges().end() || std::max(next->first, rest.from) >= rest.to)
      return walk_runs(step, Offset(0));
    const OffsetRange jobs{std::max(next->first, rest.from), std::min(next->second.to, rest.to)};
    rest.from = jobs.to;
    if (!step->chooses(next->second.job.state, next->second.job.attempts != 0) ||
        (redrives && next->second.job.unreadable))
      continue;
    if (redrives)
      board.put(jobs, step->redriven(next->second.job));
    else
      board.erase(jobs);
    count_changed(*step, size_of(jobs));
    step->site.may_end_command();
  }
  step->site.commit([step, rest] { walk_open_jobs(step, rest); });
}

}  // namespace

void answer_for_all_jobs(const JobsStepPtr& step) {
  SpoolSite& site = step->site;
  ++site.walks;
  if (step->question.has_redrive()) site.board().note_redrive(step->now_ms);
  if (step->question.has_reset()) return walk_runs(step, Offset(0));
  const Offset next = site.state().next;
  if (step->chooses(JobState::ready))
    skip_unread(*step, std::max(next, site.partition().end_for(site.state().rules.isolation)));
  walk_open_jobs(step, {Offset(0), next});
}

}  // namespace sluice::broker
