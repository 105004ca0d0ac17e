#include "broker/http/metric_families.h"

#include "broker/http/families/family.h"

namespace sluice::broker {
namespace {

const metrics::Families& all_families() {
  static const metrics::Families families = [] {
    metrics::Families all;
    metrics::list_node_families(all);
    metrics::list_shard_families(all);
    metrics::list_group_families(all);
    metrics::list_transaction_families(all);
    metrics::list_queue_families(all);
    metrics::list_bucket_families(all);
    metrics::list_platform_families(all);
    metrics::list_request_families(all);
    metrics::list_access_families(all);
    return all;
  }();
  return families;
}

constexpr struct {
  const char* name;
  const char* help;
} kPartitionFamilies[kPartitionFigures] = {
    {"sluice_partition_log_end_offset", "The next offset."},
    {"sluice_partition_log_start_offset", "The first offset that can be read."},
    {"sluice_partition_size_bytes", "Size of what can be read."},
};

}  // namespace

std::size_t family_count() { return all_families().size(); }

prometheus::MetricFamily make_family(std::size_t nth, const NodeSnapshot& node, const ProcessStats& process) {
  return all_families()[nth]({node, process});
}

prometheus::MetricFamily partition_family(PartitionFigure figure, const std::vector<PartitionValue>& values) {
  const auto& [name, help] = kPartitionFamilies[static_cast<std::size_t>(figure)];
  prometheus::MetricFamily family{name, help, metrics::kGauge, {}};
  family.metric.reserve(values.size());
  for (const PartitionValue& value : values)
    metrics::add_sample(family, {{"topic", value.topic}, {"partition", std::to_string(value.partition)}}, value.value);
  return family;
}

}  // namespace sluice::broker
