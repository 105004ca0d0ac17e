// Collects the figures of queues from the leaders of their partitions, with one question for each Raft group. A leader that does
// not answer leaves a gap, and no error. Any thread may call. `done` is called once on it, perhaps inside the call.
#pragma once

#include <string_view>
#include <vector>

#include "broker/core/queues/queue_description.h"
#include "broker/service/cluster/question_handlers.h"
#include "broker/service/queues/queue_rights.h"

namespace sluice::broker {

/// These two are as in QueueApi. They use `rights` only during the call.
void list_queue_figures(ServiceContext& context, const QueueRights& rights, std::string_view topic,
                        UniqueFunction<void(std::vector<QueueSummary>)> done);
void describe_queue_figures(ServiceContext& context, const QueueRights& rights, const QueueDefinition& queue,
                            UniqueFunction<void(DescribedQueue)> done);

/// The leader's side. Queue 0 stands for all.
pb::Answer answer_queue_figures(ServiceContext& context, RaftGroupId group, QueueId queue);

}  // namespace sluice::broker
