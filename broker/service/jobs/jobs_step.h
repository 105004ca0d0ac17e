// One step of an operator's request, at the leader of the queue's partition.
// Invariant: it is answered once, also if the leader ends first. Owner: its callbacks. Thread safety: the shard's thread.
#pragma once

#include <memory>

#include "broker/core/queues/job_requests.h"
#include "broker/service/cluster/question_handlers.h"
#include "broker/service/jobs/jobs.pb.h"
#include "broker/service/spool/spool_reads.h"

namespace sluice::broker {

inline constexpr std::uint32_t kOpenStage = 0, kRunsStage = 1, kUnreadStage = 2;
inline constexpr std::uint32_t kMostPeekedJobs = 1000;
inline constexpr std::size_t kMostPeekedBytes = 1U << 20;
/// A turn looks at so many runs, or ranges of open jobs.
inline constexpr std::size_t kWalkedAtOnce = 2048;

struct JobsStep {
  /// Adds a job to the answer.
  pb::JobsAnswer::Job& show(Offset offset, const OpenJob& job, const JobsRecord& found = {});
  /// The same for a job in a run.
  pb::JobsAnswer::Job& show(const SpooledJob& job, const SpoolRun& run, bool with_record);
  JobState state_of(const SpooledJob& job, const SpoolRun& run) const;
  /// Whether the question's redrive or purge takes jobs in this state.
  bool chooses(JobState state, bool has_failed = false) const;
  /// Returns the job as a redrive leaves it.
  OpenJob redriven(OpenJob job) const;

  // Each of these three ends the step.
  void finish();
  void go_on_at(std::uint32_t stage, Offset from);
  void refuse(const Error& why);

  SpoolSite& site;
  const pb::JobsQuestion question;
  QuestionHandlers::Reply reply;
  const std::int64_t now_ms = site.now_ms();
  SpoolSite::Request request = {};
  pb::JobsAnswer answer = {};
  std::size_t shown_bytes = 0;
};
using JobsStepPtr = std::shared_ptr<JobsStep>;

void answer_peek(const JobsStepPtr& step);
/// A look-up, or the redrive or purge of one job.
void answer_for_one_job(const JobsStepPtr& step);
/// A reset, or the redrive or purge of all jobs in some states.
void answer_for_all_jobs(const JobsStepPtr& step);

}  // namespace sluice::broker
