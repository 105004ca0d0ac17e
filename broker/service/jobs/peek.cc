// One step of a peek. It shows some open jobs, or a part of one run, or the records of one read. It changes nothing.
#include <algorithm>

#include "broker/service/jobs/jobs_step.h"
#include "broker/service/records/batch_filters.h"

namespace sluice::broker {
namespace {

constexpr std::size_t kPeekReadBytes = 256U << 10;

bool peeks_at(const JobsStep& step, JobState state) {
  return !step.question.peek().has_state() || step.question.peek().state() == static_cast<std::uint32_t>(state);
}

std::size_t most_peeked_jobs(const JobsStep& step) {
  return std::clamp(step.question.peek().most_jobs(), 1U, kMostPeekedJobs);
}

bool is_page_full(const JobsStep& step) {
  return std::cmp_greater_equal(step.answer.jobs_size(), most_peeked_jobs(step)) ||
         step.shown_bytes > std::min<std::size_t>(step.question.peek().most_bytes(), kMostPeekedBytes);
}

void set_cursor_of(pb::JobsAnswer::Job& job, std::uint32_t stage, Offset from) {
  job.mutable_cursor()->set_stage(stage);
  job.mutable_cursor()->set_from(from.value);
}

// ---- Unread records ----

struct UnreadPeek {
  JobsStepPtr step;
  ReadResult read;
  Offset from;
  std::size_t batch = 0, opened_bytes = 0;
};

void show_unread(const std::shared_ptr<UnreadPeek>& peek) {
  JobsStep& step = *peek->step;
  for (; peek->batch < peek->read.batches.size() && !is_page_full(step) && peek->opened_bytes < SplitBatch::kMostBytes;
       ++peek->batch) {
    const SharedBytes& batch = peek->read.batches[peek->batch];
    const BatchHeader header = *parse_batch_header(batch);
    if (header.control() || header.filler() || is_aborted(header, peek->read.aborted))
      peek->from = header.next_offset();
    if (peek->from >= header.next_offset()) continue;
    auto took = [peek, &step, end = header.next_offset()](const Result<OpenedBatch>& opened) {
      const Offset from = std::exchange(peek->from, opened ? (*opened)->end() : end);
      peek->opened_bytes += opened ? (*opened)->memory_bytes() : SplitBatch::kMostBytes;
      step.site.defer([peek] { show_unread(peek); });
      if (!opened)
        return set_cursor_of(step.show(from, {.unreadable = true, .reason = job_reason(opened.error().message)}),
                             kUnreadStage, from);
      for (const RecordView& record : (*opened)->records()) {
        if (record.offset < from) continue;
        if (is_page_full(step)) return void(peek->from = record.offset);
        set_cursor_of(step.show(record.offset, {}, {&record, (*opened)->epoch()}), kUnreadStage, record.offset);
      }
    };
    return open_batch(step.site.context, batch, peek->from, step.site.guarded(std::move(took)));
  }
  step.go_on_at(kUnreadStage, peek->from);
}

void peek_unread(const JobsStepPtr& step, Offset from) {
  if (step->question.peek().without_unread()) return step->finish();
  SpoolSite& site = step->site;
  const Isolation isolation = site.state().rules.isolation;
  from = std::max({from, site.state().next, site.partition().start_offset()});
  if (!peeks_at(*step, JobState::ready) || from >= site.partition().end_for(isolation)) return step->finish();
  read_topic(site, from, kPeekReadBytes, isolation, [step, from](Result<ReadResult> read) {
    if (!read) return step->refuse(read.error());
    show_unread(std::make_shared<UnreadPeek>(UnreadPeek{step, std::move(*read), from}));
  });
}

// ---- Runs ----

bool may_have_peeked_jobs(const JobsStep& step, const SpoolRun& run) {
  if (run.kind == RunKind::blocked) return peeks_at(step, JobState::blocked);
  if (is_dead(run.kind)) return peeks_at(step, JobState::dead);
  return (peeks_at(step, JobState::ready) && run.next_due_ms <= step.now_ms) ||
         (peeks_at(step, JobState::waiting) && run.last_due_ms > step.now_ms);
}

void peek_runs(const JobsStepPtr& step, Offset from) {
  const RunSet& runs = step->site.state().runs;
  const SpoolRun* next = runs.from(from);
  for (std::size_t seen = 0; next != nullptr && !may_have_peeked_jobs(*step, *next);
       next = runs.from(next->last.next()))
    if (++seen == kWalkedAtOnce) return step->go_on_at(kRunsStage, next->next());
  if (next == nullptr) return peek_unread(step, Offset(0));
  read_page(step->site, {std::max(from, next->next()), next->last, kPeekReadBytes},
            [step, run = *next](const Result<SpoolPage>& page) {
              if (!page) return step->refuse(page.error());
              for (const SpooledJob& job : page->jobs) {
                const JobState state = step->state_of(job, run);
                if (is_page_full(*step)) return step->go_on_at(kRunsStage, job.place);
                if (peeks_at(*step, state))
                  set_cursor_of(step->show(job, run, true), kRunsStage, job.place);
                else if (state == JobState::waiting)
                  return step->go_on_at(kRunsStage, run.last.next());
              }
              step->go_on_at(kRunsStage, page->jobs.back().place.next());
            });
}

// ---- Open jobs ----

void peek_open(const JobsStepPtr& step, Offset from) {
  const OpenJobs& open = step->site.board().jobs();
  const auto jobs = std::make_shared<std::vector<SeenJob>>();
  const std::size_t most = most_peeked_jobs(*step);
  auto range = open.from(from);
  for (std::size_t seen = 0; range != open.ranges().end() && jobs->size() < most && seen < kWalkedAtOnce;
       ++range, ++seen) {
    if (!peeks_at(*step, range->second.job.state)) continue;
    for (Offset job = std::max(from, range->first); job < range->second.to && jobs->size() < most; job = job.next())
      jobs->push_back({job, range->second.job});
  }
  if (jobs->empty())
    return range == open.ranges().end() ? peek_runs(step, Offset(0)) : step->go_on_at(kOpenStage, range->first);
  const auto visit = [step](const SeenJob& seen, const JobsRecord& found) {
    set_cursor_of(step->show(seen.offset, seen.job, found), kOpenStage, seen.offset);
    return !is_page_full(*step);
  };
  read_records(step->site, *jobs, step->site.options().move_read_bytes, visit, [step, jobs](const Result<void>& read) {
    if (!read) return step->refuse(read.error());
    step->go_on_at(kOpenStage, Offset(step->answer.jobs(step->answer.jobs_size() - 1).offset()).next());
  });
}

}  // namespace

void answer_peek(const JobsStepPtr& step) {
  const Offset from(step->question.cursor().from());
  if (step->question.cursor().stage() == kOpenStage) return peek_open(step, from);
  step->question.cursor().stage() == kRunsStage ? peek_runs(step, from) : peek_unread(step, from);
}

}  // namespace sluice::broker
