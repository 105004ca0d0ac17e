#include "broker/core/console/subject_sums.h"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <span>

#include "protocol/base/histogram.h"
#include "protocol/base/utf8.h"

namespace sluice::broker {
namespace {

std::uint64_t sum_of_counts(std::span<const std::uint64_t> counts) { return std::reduce(counts.begin(), counts.end()); }

void add_counts(std::vector<std::uint64_t>& sums, const std::vector<std::uint64_t>& more, std::size_t most) {
  const std::size_t size = std::min(more.size(), most);
  sums.resize(std::max(sums.size(), size));
  for (std::size_t nth = 0; nth < size; ++nth) sums[nth] += more[nth];
}

std::uint64_t percentile_of(const std::vector<std::uint64_t>& buckets, std::uint64_t percent) {
  const std::uint64_t all = sum_of_counts(buckets);
  std::uint64_t seen = 0;
  for (std::size_t nth = 0; nth < buckets.size(); ++nth) {
    seen += buckets[nth];
    if (seen * 100 >= all * percent) return Histogram::bound_of(nth);
  }
  return 0;
}

}  // namespace

pb::SubjectCounts counts_of_series(const RequestSeries& series, SteadyTime now) {
  const RecentRequests recent = series.recent(now);
  pb::SubjectCounts counts;
  counts.set_subject(series.totals().subject);
  counts.set_version(series.totals().version);
  counts.mutable_ends()->assign(recent.ends.begin(), recent.ends.end());
  const auto last =
      std::find_if(recent.buckets.rbegin(), recent.buckets.rend(), [](std::uint32_t count) { return count != 0; });
  counts.mutable_buckets()->assign(recent.buckets.begin(), last.base());
  const std::chrono::duration<double, std::chrono::hours::period> span = series.recent_span(now);
  counts.set_requests_an_hour(
      static_cast<std::uint64_t>(std::round(static_cast<double>(sum_of_counts(recent.ends)) / span.count())));
  counts.set_total_requests(sum_of_counts(series.totals().ends));
  counts.set_total_errors(counts.total_requests() - series.totals().ends.front());
  return counts;
}

void SubjectSums::add(const pb::SubjectCounts& more, Over over) {
  pb::SubjectCounts& sum = all[{more.subject(), more.version()}];
  sum.set_subject(more.subject());
  sum.set_version(more.version());
  sum.set_servers(over == Over::shards ? sum.servers() + more.servers() : std::max(sum.servers(), more.servers()));
  add_counts(*sum.mutable_ends(), more.ends(), kRequestEnds.size());
  add_counts(*sum.mutable_buckets(), more.buckets(), Histogram::kBuckets);
  sum.set_requests_an_hour(sum.requests_an_hour() + more.requests_an_hour());
  sum.set_total_requests(sum.total_requests() + more.total_requests());
  sum.set_total_errors(sum.total_errors() + more.total_errors());
}

native::pb::SubjectList::Subject summary_of_subject(const pb::SubjectCounts& counts) {
  native::pb::SubjectList::Subject told;
  told.set_subject(to_utf8(counts.subject()));
  told.set_version(to_utf8(counts.version()));
  told.set_servers(counts.servers());
  told.set_requests(sum_of_counts(counts.ends()));
  told.set_requests_an_hour(counts.requests_an_hour());
  for (std::size_t nth = 1; nth < counts.ends().size(); ++nth) {
    if (counts.ends()[nth] == 0) continue;
    auto& failure = *told.add_failures();
    failure.set_outcome(std::string(kRequestEnds[nth]));
    failure.set_count(counts.ends()[nth]);
  }
  told.set_p50_us(percentile_of(counts.buckets(), 50));
  told.set_p99_us(percentile_of(counts.buckets(), 99));
  told.set_total_requests(counts.total_requests());
  told.set_total_errors(counts.total_errors());
  return told;
}

}  // namespace sluice::broker
