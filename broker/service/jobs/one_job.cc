// Searches one job, and shows, redrives or purges it.
//
// The search goes through the runs by their places, and looks at the open jobs again after each read. A job only ever moves
// to the open ones or to the spool's end. So the search can't miss it.
#include <fmt/format.h>

#include <algorithm>

#include "broker/service/jobs/jobs_step.h"

namespace sluice::broker {
namespace {

constexpr std::uint64_t kStepsOfSearch = 8;

/// The board is ahead of the log, so the answer waits for that.
void finish_when_applied(const JobsStepPtr& step) {
  step->site.commit([step] { step->finish(); });
}

void show_one_job(const JobsStepPtr& step, const OpenJob& job) {
  const auto seen = std::make_shared<const SeenJob>(SeenJob{Offset(step->question.job()), job});
  if (!step->question.look_up().with_record() || job.state == JobState::finished ||
      (job.state == JobState::unread && seen->offset >= step->site.partition().end_offset())) {
    step->show(seen->offset, job);
    return finish_when_applied(step);
  }
  const auto visit = [step](const SeenJob& one, const JobsRecord& found) {
    step->show(one.offset, one.job, found);
    return true;
  };
  read_records(step->site, {seen.get(), 1}, 0, visit, [step, seen](const Result<void>& read) {
    read ? finish_when_applied(step) : step->refuse(read.error());
  });
}

/// `run_edit` takes the job out of its run; empty: the job is open.
void change_one_job(const JobsStepPtr& step, const OpenJob& job, const std::string& run_edit) {
  const Offset offset(step->question.job());
  JobBoard& board = step->site.board();
  if (job.state == JobState::running && step->chooses(JobState::ready))
    return step->refuse(
        {Errc::invalid_argument,
         fmt::format("the job at offset {} is running, so it can't be purged; pause the queue, and stop its worker",
                     offset.value)});
  if (!step->chooses(job.state, job.attempts != 0)) return finish_when_applied(step);
  if (job.unreadable && step->question.has_redrive())
    return step->refuse(
        {Errc::invalid_argument,
         fmt::format("the job at offset {} is an unreadable batch, so it can only be purged", offset.value)});
  if (!run_edit.empty()) board.edit_runs(run_edit);
  if (step->question.has_redrive()) {
    board.put(range_of(offset), step->redriven(job));
    board.note_redrive(step->now_ms);
  } else {
    board.erase(range_of(offset));
    board.count(JobEvent::purged, 1);
  }
  step->answer.set_changed(1);
  finish_when_applied(step);
}

void found_in_run(const JobsStepPtr& step, const SpoolPage& page, const SpooledJob& job, const SpoolRun& run) {
  if (step->question.has_look_up()) {
    step->show(job, run, step->question.look_up().with_record());
    return finish_when_applied(step);
  }
  step->site.note_size(job.place, job.bytes);
  OpenJob open = step->site.opened(job, run);
  open.state = step->state_of(job, run);
  change_one_job(step, open, edit_without(run, {page.find(run.next()), run.jobs}, job.place));
}

void found_nowhere(const JobsStepPtr& step, JobState state) {
  if (step->question.has_look_up()) return show_one_job(step, {.state = state});
  const Offset offset(step->question.job());
  if (state == JobState::finished || offset >= step->site.partition().end_offset() || !step->chooses(JobState::waiting))
    return finish_when_applied(step);
  step->site.host.read_past(offset);
  step->refuse({Errc::busy, fmt::format("the queue has not read the job at offset {} yet, and {} offsets come first; "
                                        "retry when workers have taken them",
                                        offset.value, offset.value - step->site.state().next.value)});
}

void search_job(const JobsStepPtr& step, Offset from) {
  const QueueState& queue = step->site.state();
  const Offset offset(step->question.job());
  if (const OpenJob* const open = queue.jobs.find(offset))
    return step->question.has_look_up() ? show_one_job(step, *open) : change_one_job(step, OpenJob(*open), {});
  if (offset >= queue.next) return found_nowhere(step, JobState::unread);

  const SpoolRun* run = queue.runs.from(from);
  for (std::size_t seen = 0; run != nullptr && (offset < run->lowest || offset > run->highest);
       run = queue.runs.from(run->last.next()))
    if (++seen == kWalkedAtOnce) return step->go_on_at(kRunsStage, run->next());
  if (run == nullptr) return found_nowhere(step, JobState::finished);
  if (step->answer.searched_bytes() > step->site.options().search_bytes / kStepsOfSearch)
    return step->go_on_at(kRunsStage, run->next());
  step->answer.set_searched_bytes(step->answer.searched_bytes() +
                                  std::max<std::size_t>(run->bytes, step->site.options().batch_bytes));
  read_whole_run(step->site, *run, [step, offset](const Result<SpoolPage>& page) {
    if (!page) return step->refuse(page.error());
    const auto job = std::ranges::find(page->jobs, offset, [](const SpooledJob& one) { return one.record.offset; });
    const SpoolRun* const now = job == page->jobs.end() ? nullptr : step->site.state().runs.at(job->place);
    now != nullptr ? found_in_run(step, *page, *job, SpoolRun(*now)) : search_job(step, page->jobs.back().place.next());
  });
}

}  // namespace

void answer_for_one_job(const JobsStepPtr& step) {
  if (step->question.job() < 0)
    return step->refuse(
        {Errc::offset_out_of_range, fmt::format("no job has the offset {}; offsets begin at 0", step->question.job())});
  search_job(step, Offset(step->question.cursor().from()));
}

}  // namespace sluice::broker
