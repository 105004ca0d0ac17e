#include "broker/service/jobs/jobs_step.h"

#include <algorithm>

#include "broker/core/stored_values.h"
#include "broker/service/jobs/job_operations.h"
#include "broker/service/spool/spool.h"
#include "broker/service/work/work_service.h"

namespace sluice::broker {
namespace {

/// Of a shard. Each may hold some megabytes.
constexpr std::size_t kMostReadingSteps = 16;

/// Returns whether it has cut something.
bool shorten_record(RecordView& record) {
  const ByteSpan key = record.key.value_or(ByteSpan()), value = record.value.value_or(ByteSpan());
  if (key.size() + value.size() + record.headers.size() <= kMostShownRecordBytes) return false;
  for (std::optional<ByteSpan>* const part : {&record.key, &record.value})
    if (*part) *part = (*part)->first(std::min((*part)->size(), kMostShownRecordBytes / 2));
  record.headers = {};
  record.header_count = 0;
  return true;
}

std::optional<RaftGroupId> group_of_jobs(const pb::Question& question) {
  pb::JobsQuestion jobs;
  const bool is_own = !question.jobs().empty() && jobs.ParseFromString(question.jobs());
  return group_if(is_own, jobs.group());
}

void begin_jobs_step(ServiceContext& context, const pb::JobsQuestion& question, QuestionHandlers::Reply reply) {
  const PartitionId partition{load_topic_id(question.topic_id()).value_or(TopicId()),
                              PartitionIndex(question.partition())};
  const auto led =
      context.service<WorkService>().find(RaftGroupId(question.group()), partition, QueueId(question.queue()));
  if (!led) return reply(refusing_answer(led.error()));
  SpoolSite& site = led->spool->site();
  const bool changes = question.has_redrive() || question.has_purge() || question.has_reset();
  if (!changes && !question.has_peek() && !(question.has_look_up() && question.has_job()))
    return reply(refusing_answer({Errc::unsupported, "the partition's leader does not know this request about jobs"}));
  if ((!changes || question.has_job()) && site.share.requests >= kMostReadingSteps)
    return reply(refusing_answer({Errc::busy, "the node answers many requests about jobs at the moment; retry"}));

  const auto step = std::make_shared<JobsStep>(JobsStep{site, question, std::move(reply)});
  step->request = site.begin_request([step] {
    step->reply(refusing_answer(
        {Errc::leadership_lost, "the queue's partition has lost its leader. A change may have been made; retry"}));
  });
  if (question.has_peek()) return answer_peek(step);
  question.has_job() ? answer_for_one_job(step) : answer_for_all_jobs(step);
}

}  // namespace

void add_jobs_handler(ServiceContext& context) {
  context.service<QuestionHandlers>().add_for_leader(
      group_of_jobs, [&context](const pb::Question& question, QuestionHandlers::Reply reply) {
        pb::JobsQuestion jobs;
        CHECK(jobs.ParseFromString(question.jobs()), "group_of_jobs() has read it");
        begin_jobs_step(context, jobs, std::move(reply));
      });
}

pb::JobsAnswer::Job& JobsStep::show(Offset offset, const OpenJob& job, const JobsRecord& found) {
  pb::JobsAnswer::Job& shown = *answer.add_jobs();
  shown.set_offset(offset.value);
  shown.set_state(static_cast<std::uint32_t>(job.state));
  shown.set_attempts(job.attempts);
  if (job.state != JobState::ready && job.state != JobState::blocked) shown.set_time_ms(job.time_ms);
  shown.set_reason(std::string(job.reason_text()));
  if (job.lease) shown.set_worker(job.lease->worker.value);
  shown.set_unreadable(job.unreadable);
  if (found.record == nullptr || job.unreadable) return shown;
  RecordView record = *found.record;
  shown.set_shortened(shorten_record(record) || (found.spooled != nullptr && !found.spooled->packed.empty()));
  shown.set_record(std::string(as_text(site.batch_of(record, found.epoch))));
  shown_bytes += shown.record().size();
  return shown;
}

pb::JobsAnswer::Job& JobsStep::show(const SpooledJob& job, const SpoolRun& run, bool with_record) {
  OpenJob open = site.opened(job, run);
  open.state = state_of(job, run);
  return show(job.record.offset, open, {with_record ? &job.record : nullptr, job.epoch, false, &job});
}

JobState JobsStep::state_of(const SpooledJob& job, const SpoolRun& run) const {
  if (run.kind == RunKind::blocked) return JobState::blocked;
  return is_dead(run.kind) ? JobState::dead : job.within(run).due_ms > now_ms ? JobState::waiting : JobState::ready;
}

bool JobsStep::chooses(JobState state, bool has_failed) const {
  using enum JobChoice::States;
  if (question.has_reset()) return true;
  const auto states = static_cast<JobChoice::States>(question.has_purge() ? question.purge() : question.redrive());
  if (state == JobState::dead) return states == dead || states == all;
  if (state == JobState::waiting && (states == waiting || (states == retries && has_failed))) return true;
  return (states == alive || states == all) &&
         (question.has_purge() ? state != JobState::running : state == JobState::waiting);
}

OpenJob JobsStep::redriven(OpenJob job) const {
  job.state = JobState::waiting;
  job.time_ms = now_ms;
  job.attempts = 0;
  return job;
}

void JobsStep::finish() {
  pb::Answer told;
  told.set_queue(answer.SerializeAsString());
  reply(std::move(told));
  site.end_request(request);
}

void JobsStep::go_on_at(std::uint32_t stage, Offset from) {
  answer.mutable_cursor()->set_stage(stage);
  answer.mutable_cursor()->set_from(from.value);
  finish();
}

void JobsStep::refuse(const Error& why) {
  reply(refusing_answer(why));
  site.end_request(request);
}

}  // namespace sluice::broker
