// The families of metrics, and how a snapshot gives their values. Names begin with `sluice_` and end with the unit.
// Metrics of a shard have the label `shard`. docs/operate/monitoring.md has the alerts. Stateless.
#pragma once

#include <prometheus/metric_family.h>

#include <vector>

#include "broker/http/metrics_snapshot.h"
#include "broker/http/process_stats.h"

namespace sluice::broker {

std::size_t family_count();
/// Returns family number `nth`, which is below that count. It may have no values.
prometheus::MetricFamily make_family(std::size_t nth, const NodeSnapshot& node, const ProcessStats& process);
prometheus::MetricFamily partition_family(PartitionFigure figure, const std::vector<PartitionValue>& values);

}  // namespace sluice::broker
