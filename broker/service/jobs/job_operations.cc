// The asking side of the requests about jobs.
#include "broker/service/jobs/job_operations.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "broker/core/stored_values.h"
#include "broker/service/cluster/leaders.h"
#include "broker/service/jobs/jobs_step.h"

namespace sluice::broker {
namespace {

constexpr Millis kJobsRetryAfter{100};
constexpr Nanos kJobsRetryFor = std::chrono::seconds(10);

/// The steps of one request.
struct JobsErrand {
  ServiceContext& context;
  pb::JobsQuestion question;
  /// Takes the answer of each step, and may change the question. It returns false to end early.
  UniqueFunction<bool(const pb::JobsAnswer&, pb::JobsQuestion&)> take;
  UniqueFunction<void(Result<pb::JobsAnswer>)> done;  ///< gets the last answer
  SteadyTime progress_at{0};
};

Result<pb::JobsAnswer> jobs_answer_in(const pb::Answer& answer) {
  if (const auto error = error_of(answer)) return fail(*error);
  pb::JobsAnswer jobs;
  if (!jobs.ParseFromString(answer.queue()))
    return fail(Errc::malformed, "another node's answer about jobs can't be read");
  return jobs;
}

void ask_next_step(const std::shared_ptr<JobsErrand>& errand) {
  pb::Question question;
  question.set_jobs(errand->question.SerializeAsString());
  ask_any_leader(errand->context, RaftGroupId(errand->question.group()), std::move(question),
                 [errand](const pb::Answer& told) {
                   ServiceContext& context = errand->context;
                   Result<pb::JobsAnswer> answer = jobs_answer_in(told);
                   if (!answer) {
                     const bool passes = is_retried_for_jobs(answer.error().code);
                     if (!passes || context.draining || context.clock.steady() - errand->progress_at >= kJobsRetryFor)
                       return errand->done(std::move(answer));
                     context.clock.call_after(kJobsRetryAfter, [errand] { ask_next_step(errand); });
                     return;
                   }
                   if ((errand->take && !errand->take(*answer, errand->question)) || !answer->has_cursor())
                     return errand->done(std::move(answer));
                   *errand->question.mutable_cursor() = answer->cursor();
                   errand->progress_at = context.clock.steady();
                   ask_next_step(errand);
                 });
}

void run_errand(const JobsAddress& at, JobsErrand errand) {
  errand.question.set_group(at.group.value);
  errand.question.set_topic_id(store_topic_id(at.partition.topic));
  errand.question.set_partition(at.partition.index.value);
  errand.question.set_queue(at.queue.value);
  errand.progress_at = errand.context.clock.steady();
  ask_next_step(std::make_shared<JobsErrand>(std::move(errand)));
}

void change_chosen_jobs(ServiceContext& context, const JobsAddress& at, pb::JobsQuestion question,
                        std::optional<Offset> job, JobsCounted done) {
  if (job) question.set_job(job->value);
  run_errand(at, {context, std::move(question), nullptr,
                  [done = std::move(done)](const Result<pb::JobsAnswer>& answer) mutable {
                    done(answer.map([](const pb::JobsAnswer& last) { return last.changed(); }));
                  }});
}

JobFacts facts_in(const pb::JobsAnswer::Job& job) {
  return {
      Offset(job.offset()), static_cast<JobState>(std::min(job.state(), static_cast<std::uint32_t>(JobState::unknown))),
      job.attempts(),       job.time_ms(),
      job.reason(),         WorkerId(job.worker()),
      job.unreadable(),     SharedBytes::copy_of(as_bytes(job.record())),
      job.shortened()};
}

/// A cursor's text is the digit of its stage, followed by its offset.
bool read_jobs_cursor(std::string_view text, pb::JobsCursor& cursor) {
  if (text.empty()) return true;
  std::int64_t from = 0;
  const auto [end, error] = std::from_chars(text.data() + 1, text.data() + text.size(), from);
  cursor.set_stage(static_cast<std::uint32_t>(text.front() - '0'));
  cursor.set_from(from);
  return error == std::errc() && end == text.data() + text.size() && from >= 0 && cursor.stage() <= kUnreadStage;
}

}  // namespace

void peek_jobs(ServiceContext& context, const JobsAddress& at, const JobPeek& peek,
               UniqueFunction<void(Result<PeekedJobs>)> done) {
  pb::JobsQuestion question;
  if (!read_jobs_cursor(peek.cursor, *question.mutable_cursor()))
    return context.defer([done = std::move(done)]() mutable {
      done(fail(Errc::invalid_argument, "the cursor is none of a page of jobs; begin again without it"));
    });
  if (peek.state) question.mutable_peek()->set_state(static_cast<std::uint32_t>(*peek.state));
  question.mutable_peek()->set_without_unread(peek.without_unread);
  // One more job shows that another page follows.
  question.mutable_peek()->set_most_jobs(std::clamp(peek.most_jobs, 1U, kMostPeekedJobs) + 1);
  question.mutable_peek()->set_most_bytes(
      static_cast<std::uint32_t>(std::clamp<std::size_t>(peek.most_bytes, 1, kMostPeekedBytes)));
  const auto page = std::make_shared<PeekedJobs>();
  const auto take = [page](const pb::JobsAnswer& answer, pb::JobsQuestion& next) {
    pb::JobsQuestion::Peek& left = *next.mutable_peek();
    for (const pb::JobsAnswer::Job& job : answer.jobs()) {
      if (left.most_jobs() == 1 || left.most_bytes() == 0) {
        page->cursor = fmt::format("{}{}", job.cursor().stage(), job.cursor().from());
        return false;
      }
      page->jobs.push_back(facts_in(job));
      left.set_most_jobs(left.most_jobs() - 1);
      left.set_most_bytes(left.most_bytes() -
                          std::min(left.most_bytes(), static_cast<std::uint32_t>(job.record().size())));
    }
    return true;
  };
  run_errand(at, {context, std::move(question), take,
                  [page, done = std::move(done)](const Result<pb::JobsAnswer>& last) mutable {
                    last ? done(std::move(*page)) : done(fail(last.error()));
                  }});
}

void look_up_job(ServiceContext& context, const JobsAddress& at, const JobLookup& lookup,
                 UniqueFunction<void(Result<JobFacts>)> done) {
  pb::JobsQuestion question;
  question.set_job(lookup.offset.value);
  question.mutable_look_up()->set_with_record(lookup.with_record);
  const std::uint64_t most_bytes = lookup.searches_on ? UINT64_MAX : context.options.queues.spool.search_bytes;
  auto take = [left = most_bytes](const pb::JobsAnswer& answer, pb::JobsQuestion&) mutable {
    left -= std::min(left, answer.searched_bytes());
    return left > 0;
  };
  run_errand(at, {context, std::move(question), take,
                  [lookup, done = std::move(done)](const Result<pb::JobsAnswer>& last) mutable {
                    if (!last) return done(fail(last.error()));
                    done(last->jobs().empty() ? JobFacts{lookup.offset} : facts_in(last->jobs(0)));
                  }});
}

void redrive_jobs(ServiceContext& context, const JobsAddress& at, const JobChoice& choice, JobsCounted done) {
  pb::JobsQuestion question;
  question.set_redrive(static_cast<std::uint32_t>(choice.states));
  change_chosen_jobs(context, at, std::move(question), choice.job, std::move(done));
}

void purge_jobs(ServiceContext& context, const JobsAddress& at, const JobChoice& choice, JobsCounted done) {
  pb::JobsQuestion question;
  question.set_purge(static_cast<std::uint32_t>(choice.states));
  change_chosen_jobs(context, at, std::move(question), choice.job, std::move(done));
}

void reset_jobs(ServiceContext& context, const JobsAddress& at, Offset next,
                const std::optional<std::vector<SavedJob>>& saved, UniqueFunction<void(Result<void>)> done) {
  pb::JobsQuestion question;
  question.set_reset(!saved || saved->empty() ? next.value : saved->front().offset.value);
  if (saved) question.set_after_saved(next.value);
  for (const SavedJob& job : saved.value_or(std::vector<SavedJob>())) {
    auto& into = *question.add_saved();
    into.set_offset(job.offset.value);
    into.set_state(static_cast<std::uint32_t>(job.state));
    into.set_attempts(job.attempts);
    into.set_time_ms(job.time_ms);
    into.set_key(job.key);
    into.set_reason(job.reason);
  }
  change_chosen_jobs(context, at, std::move(question), std::nullopt,
                     [done = std::move(done)](const Result<std::uint64_t>& dropped) mutable {
                       done(dropped.map([](std::uint64_t) {}));
                     });
}

}  // namespace sluice::broker
