// The metrics of requests between clients. They are sums over the shards, because they have many series. Stateless.
#pragma once

#include <prometheus/metric_family.h>

#include "broker/http/metrics_snapshot.h"

namespace sluice::broker {

prometheus::MetricFamily request_counts_family(const NodeSnapshot& node);
prometheus::MetricFamily request_times_family(const NodeSnapshot& node);

}  // namespace sluice::broker
