// The metrics of requests between clients. They are sums over the shards, because they have many series.
#include <limits>
#include <map>
#include <utility>

#include "broker/http/families/family.h"
#include "protocol/base/utf8.h"

namespace sluice::broker::metrics {
namespace {

std::map<std::pair<std::string, std::string>, RequestTotals> requests_of_node(const NodeSnapshot& node) {
  std::map<std::pair<std::string, std::string>, RequestTotals> all;
  for (const ShardSnapshot& shard : node.shards)
    for (const RequestTotals& one : shard.requests) {
      RequestTotals& sum = all[{one.subject, to_utf8(one.version)}];
      for (std::size_t nth = 0; nth < sum.ends.size(); ++nth) sum.ends[nth] += one.ends[nth];
      for (std::size_t nth = 0; nth < sum.buckets.size(); ++nth) sum.buckets[nth] += one.buckets[nth];
      sum.sum_us += one.sum_us;
    }
  return all;
}

MetricFamily request_counts(const FamilySource& source) {
  MetricFamily family{"sluice_service_requests_total", "Requests between clients that have ended.", kCounter, {}};
  for (const auto& [name, totals] : requests_of_node(source.node))
    for (std::size_t nth = 0; nth < kRequestEnds.size(); ++nth) {
      // The usual outcomes begin at 0, so that rate() sees the first failure.
      if (totals.ends[nth] == 0 && nth > static_cast<std::size_t>(RequestEnd::timed_out)) continue;
      ClientMetric& metric = family.metric.emplace_back();
      metric.label = {{"subject", name.first}, {"version", name.second}, {"outcome", std::string(kRequestEnds[nth])}};
      metric.counter.value = static_cast<double>(totals.ends[nth]);
    }
  return family;
}

MetricFamily request_times(const FamilySource& source) {
  MetricFamily family{
      "sluice_service_request_seconds", "From a request that a server got to its end.", MetricType::Histogram, {}};
  for (const auto& [name, totals] : requests_of_node(source.node)) {
    ClientMetric metric;
    metric.label = {{"subject", name.first}, {"version", name.second}};
    metric.histogram.sample_sum = static_cast<double>(totals.sum_us) / 1e6;
    for (std::size_t nth = 0; nth < totals.buckets.size(); ++nth) {
      metric.histogram.sample_count += totals.buckets[nth];
      metric.histogram.bucket.push_back(
          {metric.histogram.sample_count, nth < kRequestBoundsUs.size()
                                              ? static_cast<double>(kRequestBoundsUs[nth]) / 1e6
                                              : std::numeric_limits<double>::infinity()});
    }
    if (metric.histogram.sample_count != 0) family.metric.push_back(std::move(metric));
  }
  return family;
}

}  // namespace

void list_request_families(Families& all) { all.insert(all.end(), {request_counts, request_times}); }

}  // namespace sluice::broker::metrics
