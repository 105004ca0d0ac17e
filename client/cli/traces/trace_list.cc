#include "client/cli/traces/trace_list.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>

#include "client/cli/traces/trace_search.h"
#include "client/telemetry/otlp_reader.h"
#include "client/telemetry/topics.h"

namespace sluice::cli {
namespace {

/// A summary counts the spans that have arrived up to this long before or after the listed matches.
constexpr std::int64_t kSummaryMarginMs = 10 * kMinuteMs;
constexpr std::size_t kMostRememberedSpans = 1'000'000;

bool passes(const TraceFilter& filter, const Record& record) {
  if (filter.errors && record.header(telemetry::kErrorHeader) != "true") return false;
  const bool has_label = !filter.service || record.header(telemetry::kServiceHeader) == *filter.service;
  if (!has_label && record.header(telemetry::kServiceHeader) != telemetry::without_hash(*filter.service)) return false;
  if (filter.slower_ms) {
    const std::string_view digits = record.header(telemetry::kMillisHeader).value_or("");
    std::int64_t longest_ms = 0;
    std::from_chars(digits.data(), digits.data() + digits.size(), longest_ms);
    if (longest_ms <= *filter.slower_ms) return false;
  }
  bool has_origin = has_label && !filter.version;
  if (!has_origin)
    otlp::read_items(record.value.value_or(""), [&](const otlp::Origin& origin, std::string_view) {
      has_origin |= (!filter.version || origin.version == filter.version) &&
                    (has_label || telemetry::service_label(origin.service) == filter.service);
    });
  return has_origin;
}

class NewestTraces {
 public:
  explicit NewestTraces(std::size_t count) : count_(count) {}

  /// Until one trace too many was seen, any time is wanted. So `is_cut()` is exact.
  bool wants(std::int64_t arrival_ms) const { return !is_cut_ || arrival_ms > oldest_ms(); }
  void add(const std::string& trace, std::int64_t arrival_ms) {
    std::int64_t& latest_ms = arrivals_[trace];
    by_arrival_.erase({latest_ms, trace});
    latest_ms = std::max(latest_ms, arrival_ms);
    by_arrival_.emplace(latest_ms, trace);
    if (by_arrival_.size() <= count_) return;
    arrivals_.erase(by_arrival_.extract(by_arrival_.begin()).value().second);
    is_cut_ = true;
  }
  bool is_cut() const { return is_cut_; }
  std::int64_t oldest_ms() const { return by_arrival_.begin()->first; }
  std::int64_t newest_ms() const { return by_arrival_.rbegin()->first; }
  TraceIds ids() const {
    TraceIds all;
    for (const auto& [trace, arrival_ms] : arrivals_) all.insert(trace);
    return all;
  }

 private:
  std::size_t count_;
  std::map<std::string, std::int64_t> arrivals_;
  std::set<std::pair<std::int64_t, std::string>> by_arrival_;
  bool is_cut_ = false;
};

Result<std::vector<TraceSummary>> summaries_of(const Lookup& lookup, const NewestTraces& newest,
                                               std::uint64_t& unreadable) {
  const TraceIds ids = newest.ids();
  std::vector<TraceSummary> sorted;
  if (ids.empty()) return sorted;
  std::map<std::string, TraceSummary> summaries;
  std::set<std::string> seen, with_root;
  const auto add = [&](const Span& span, std::size_t) {
    if (!ids.contains(span.trace)) return;
    TraceSummary& summary = summaries[span.trace];
    if (seen.size() < kMostRememberedSpans) {
      if (!seen.insert(span.trace + span.id).second) return;
      summary.services.insert(span.service);
    }
    if (!with_root.contains(span.trace) && (span.parent.empty() || span.start_ns < summary.start_ns)) {
      summary.service = span.service;
      summary.name = span.name;
    }
    if (span.parent.empty()) with_root.insert(span.trace);
    summary.trace = span.trace;
    summary.start_ns = std::min(summary.start_ns, span.start_ns);
    summary.end_ns = std::max(summary.end_ns, span.start_ns + span.duration_ns());
    ++summary.spans;
    summary.errors += span.failed ? 1 : 0;
  };
  const auto read =
      read_traces(lookup, ids, {newest.oldest_ms() - kSummaryMarginMs, newest.newest_ms() + kSummaryMarginMs},
                  [&](const Record& record) { unreadable += read_spans(record.value.value_or(""), add) ? 0 : 1; });
  if (!read) return read.error();
  sorted.reserve(summaries.size());
  for (auto& [trace, summary] : summaries) sorted.push_back(std::move(summary));
  std::ranges::sort(sorted, std::greater(), &TraceSummary::start_ns);
  return sorted;
}

}  // namespace

Result<TraceList> list_traces(const Lookup& lookup, const TraceFilter& filter, Period period, std::size_t count) {
  const auto partitions = partitions_of_topic(lookup, std::string(telemetry::kSpanTopic));
  if (!partitions) return partitions.error();
  auto stretches = stretches_in(lookup, *partitions, period);
  if (!stretches) return stretches.error();
  NewestTraces newest(count);
  std::uint64_t unreadable = 0;
  const auto take = [&](const Record& record) {
    const std::string_view trace = record.key.value_or("");
    if (trace.size() != telemetry::kTraceIdDigits)
      ++unreadable;
    else if (!record.value.value_or("").empty() && newest.wants(record.timestamp_ms) && passes(filter, record))
      newest.add(std::string(trace), record.timestamp_ms);
  };
  for (Stretch& stretch : *stretches) {
    const auto whole = read_backwards(lookup, stretch, take, [&](std::int64_t ms) { return newest.wants(ms); });
    if (!whole) return whole.error();
  }
  for (Stretch& stretch : *stretches) stretch.is_cut &= newest.wants(stretch.oldest_ms);
  auto summaries = summaries_of(lookup, newest, unreadable);
  if (!summaries) return summaries.error();
  TraceList list{std::move(*summaries), gaps_in(*stretches, unreadable)};
  if (const std::size_t hidden = newest.ids().size() - list.traces.size(); hidden != 0)
    list.notes.push_back(
        fmt::format("left out {} that a look-up does not find; another writer has chosen their partitions of {}",
                    count_of(hidden, "trace"), telemetry::kSpanTopic));
  list.notes.push_back(
      newest.is_cut()
          ? fmt::format("the limit of {} has cut the list; looked back to {}; --count or --until shows older ones",
                        count_of(count, "trace"), moment_text(newest.oldest_ms()))
          : fmt::format("{}; looked {}", count_of(list.traces.size(), "trace"), reach_text(*stretches, period)));
  return list;
}

}  // namespace sluice::cli
