// The parts that all families of metrics share. Each file of this folder lists the families of one subject.
// scripts/reference.py reads names, help and labels from these files. Stateless.
#pragma once

#include <prometheus/metric_family.h>

#include <functional>
#include <vector>

#include "broker/http/metrics_snapshot.h"
#include "broker/http/process_stats.h"

namespace sluice::broker::metrics {

using prometheus::ClientMetric;
using prometheus::MetricFamily;
using prometheus::MetricType;

inline constexpr MetricType kCounter = MetricType::Counter;
inline constexpr MetricType kGauge = MetricType::Gauge;

struct FamilySource {
  const NodeSnapshot& node;
  const ProcessStats& process;
};
using Families = std::vector<std::function<MetricFamily(const FamilySource&)>>;

/// For a counter or a gauge.
void add_sample(MetricFamily& family, std::vector<ClientMetric::Label> labels, double value);
/// `histogram` has nanoseconds.
void add_times(MetricFamily& family, ClientMetric::Label label, const Histogram& histogram);

void list_node_families(Families& all);
void list_shard_families(Families& all);
void list_group_families(Families& all);
void list_transaction_families(Families& all);
void list_queue_families(Families& all);
void list_bucket_families(Families& all);
void list_platform_families(Families& all);
void list_request_families(Families& all);
void list_access_families(Families& all);

}  // namespace sluice::broker::metrics
