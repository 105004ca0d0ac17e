// Takes an operator's request about jobs from any thread to the partition's leader, on any node. The caller has checked
// the rights. `done` is called once, on the asking thread, and never inside the call.
//
// Long work travels in short steps. A step that meets a change of the leader is repeated for up to 10 seconds. The count
// of a redrive or a purge may be too low then.
// Errors: unknown_queue (it is not attached there), unknown_topic, not_leader, not_ready, leadership_lost, busy, io_error.
#pragma once

#include "broker/core/queues/job_requests.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

struct JobsAddress {
  RaftGroupId group;
  PartitionId partition;
  QueueId queue;
};
using JobsCounted = UniqueFunction<void(Result<std::uint64_t>)>;

/// Whether a step is repeated after this error.
inline bool is_retried_for_jobs(Errc code) {
  return code == Errc::not_leader || code == Errc::not_ready || code == Errc::leadership_lost || code == Errc::busy;
}

/// Errors: also invalid_argument (the cursor).
void peek_jobs(ServiceContext& context, const JobsAddress& at, const JobPeek& peek,
               UniqueFunction<void(Result<PeekedJobs>)> done);
/// Errors: also offset_out_of_range (a negative offset).
void look_up_job(ServiceContext& context, const JobsAddress& at, const JobLookup& lookup,
                 UniqueFunction<void(Result<JobFacts>)> done);
/// The jobs lose their attempts and are due now. Errors: also invalid_argument (the one chosen job is unreadable).
void redrive_jobs(ServiceContext& context, const JobsAddress& at, const JobChoice& choice, JobsCounted done);
/// Unread jobs are counted by their offsets. Errors: also invalid_argument (the one chosen job is running).
void purge_jobs(ServiceContext& context, const JobsAddress& at, const JobChoice& choice, JobsCounted done);
/// Drops all jobs, dead and running ones too. The queue goes on at `next`, or at the nearest offset of the log.
/// Then it opens the `saved` jobs, which lie below `next`. If one has no room, the queue goes on there.
void reset_jobs(ServiceContext& context, const JobsAddress& at, Offset next,
                const std::optional<std::vector<SavedJob>>& saved, UniqueFunction<void(Result<void>)> done);

/// Makes this shard answer these requests. ShardServices calls it.
void add_jobs_handler(ServiceContext& context);

}  // namespace sluice::broker
