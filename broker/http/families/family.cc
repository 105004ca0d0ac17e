#include "broker/http/families/family.h"

namespace sluice::broker::metrics {
namespace {

// The buckets of histograms end at the powers of two from 8 microseconds to 34 seconds.
constexpr unsigned kFirstBound = 13;
constexpr unsigned kLastBound = 35;

double seconds(std::uint64_t nanos) { return static_cast<double>(nanos) / 1e9; }

}  // namespace

void add_sample(MetricFamily& family, std::vector<ClientMetric::Label> labels, double value) {
  ClientMetric& metric = family.metric.emplace_back();
  metric.label = std::move(labels);
  (family.type == kCounter ? metric.counter.value : metric.gauge.value) = value;
}

void add_times(MetricFamily& family, ClientMetric::Label label, const Histogram& histogram) {
  ClientMetric& told = family.metric.emplace_back();
  told.label.push_back(std::move(label));
  told.histogram.sample_count = histogram.count();
  told.histogram.sample_sum = seconds(histogram.sum());
  for (unsigned bit = kFirstBound; bit <= kLastBound; ++bit)
    told.histogram.bucket.push_back({histogram.count_to_power(bit), seconds(std::uint64_t{1} << bit)});
}

}  // namespace sluice::broker::metrics
