// Takes an operator's request about jobs to many partitions of a queue. Any thread may call. `done` is called once on it, perhaps
// inside the call.
#pragma once

#include <string>
#include <vector>

#include "broker/api/queue_api.h"
#include "broker/service/jobs/job_operations.h"

namespace sluice::broker {

/// Errors: unknown_topic (the queue lacks the topic, or the topic the partition).
Result<JobsAddress> address_of_job(const ClusterView& view, const QueueDefinition& queue, const JobName& job);
std::vector<JobsAddress> addresses_of_topics(QueueId queue, const std::vector<const TopicInfo*>& topics);

/// Calls `work(nth, answer)` for each number below `count`, a few at a time. `done` gets the answers in that order.
/// If a leader stays away, the numbers that have not begun get the same error.
void for_many_partitions(ServiceContext& context, std::size_t count,
                         UniqueFunction<void(std::size_t, JobsCounted)> work,
                         UniqueFunction<void(std::vector<Result<std::uint64_t>>)> done);

/// Fills a page from one partition after the other. `topics` ascend by name. The cursor is TOPIC/PARTITION/ and that of the
/// partition. Errors: invalid_argument (the cursor), and those of peek_jobs().
void peek_topics(ServiceContext& context, QueueId queue, const std::vector<const TopicInfo*>& topics, JobPeek peek,
                 QueueApi::Done<JobPage> done);

}  // namespace sluice::broker
