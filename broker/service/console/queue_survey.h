// The part of a survey that is about work queues. The view names the queues, and the leaders of their Raft groups tell the
// figures. Stateless.
#pragma once

#include <set>

#include "broker/core/console/figures.h"
#include "broker/service/service_context.h"

namespace sluice::broker {

/// Lists the queues without figures. Returns the Raft groups that have their partitions.
std::set<RaftGroupId> list_queues(const ServiceContext& context, Figures& into);
/// On the shard of the group. The answer lacks the reasons of jobs, because these need the right to read.
pb::ConsoleAnswer led_queues_answer(ServiceContext& context, RaftGroupId group);

/// The ids of queues and of their workers. Several groups tell of the same worker.
using CountedWorkers = std::set<std::pair<std::uint64_t, std::uint64_t>>;
void add_led_queues(const ServiceContext& context, const pb::ConsoleAnswer& answer, CountedWorkers& counted,
                    Figures& into);

}  // namespace sluice::broker
