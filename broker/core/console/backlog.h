// The backlog: the work that more workers of a queue, or more members of a consumer group, could do. Scalers follow it.
// Invariant: a figure that lacks a partition is an error, because too low a number would stop workers. Pure.
#pragma once

#include <set>

#include "broker/core/console/figures.h"
#include "protocol/base/error.h"
#include "protocol/native/inspection.pb.h"

namespace sluice::broker {

/// The topics in which the group has a position, and those that its members ask for.
std::set<std::string> topics_read_by(const GroupFigures& group);
/// The group with a place in each partition of those topics. Topics that `figures` lacks count as deleted.
GroupFigures with_all_partitions(const GroupFigures& group, const Figures& figures);
/// Counts from the partition's start if there is no position.
std::uint64_t records_to_read(const PositionFigures& position);

/// Errors: not_ready. They name no topic, because the reader needs no right on the topics.
Result<native::pb::Backlog> backlog_of(const QueueFigures& queue);
/// `group` comes from with_all_partitions().
Result<native::pb::Backlog> backlog_of(const GroupFigures& group);

/// The 1,000 largest known backlogs among those that this node reports.
std::vector<ReportedBacklog> reported_backlogs(const Figures& figures);

}  // namespace sluice::broker
