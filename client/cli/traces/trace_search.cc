#include "client/cli/traces/trace_search.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "client/telemetry/topics.h"
#include "protocol/base/partitioner.h"

namespace sluice::cli {
namespace {

constexpr std::size_t kMostShownSpans = 10'000, kMostShownSpanBytes = 256U << 20, kMostLinkedTraces = 20;

class SpanCollector {
 public:
  explicit SpanCollector(const std::string& trace) : trace_(trace) {}

  void take(const Record& record) {
    if (const auto from = record.header(telemetry::kLinkedFromHeader)) {
      if (const auto id = telemetry::whole_id(*from, telemetry::kTraceIdDigits);
          id && *id != trace_ && record.key == trace_)
        add_link(*id);
      return;
    }
    const auto add_own = [&](Span span, std::size_t size_bytes) {
      if (span.trace == record.key) add(std::move(span), size_bytes, record.timestamp_ms);
    };
    if (!read_spans(record.value.value_or(""), add_own)) ++unreadable_;
  }

  const TraceIds& linked() const { return linked_; }

  FoundTrace result(const std::vector<Stretch>& read) && {
    found_.reach = reach_text(read, {});
    found_.gaps = gaps_in(read, unreadable_);
    std::uint64_t links_left_out = 0;
    for (auto& [rank, kept] : spans_) {
      links_left_out += kept.span.links_left_out;
      found_.spans.push_back(std::move(kept.span));
    }
    const auto tell = [&](std::uint64_t left_out, std::string_view thing, std::string_view limit) {
      if (left_out != 0)
        found_.gaps.push_back(fmt::format("left out {}, beyond the limit of {}", count_of(left_out, thing), limit));
    };
    tell(spans_left_out_, "span", "10,000 spans or 256 MiB");
    tell(traces_left_out_, "linked trace", "20");
    tell(links_left_out, "link", "128 for a span");
    return std::move(found_);
  }

 private:
  struct Kept {
    Span span;
    std::size_t size_bytes = 0;
  };

  void add_link(const std::string& from) {
    if (linked_.size() < kMostLinkedTraces) linked_.insert(from);
    if (!linked_.contains(from)) ++traces_left_out_;
  }

  void add(Span span, std::size_t size_bytes, std::int64_t arrival_ms) {
    if (found_.services.size() < kMostShownSpans) found_.services.insert(span.service);
    found_.first_ms =
        std::min({found_.first_ms, span.start_ns / kNanosAMilli, arrival_ms - (span.duration_ns() / kNanosAMilli)});
    found_.last_ms = std::max(found_.last_ms, arrival_ms);
    const std::tuple rank(span.trace != trace_, span.start_ns, span.trace + span.id);
    if (spans_.emplace(rank, Kept{std::move(span), size_bytes}).second) size_bytes_ += size_bytes;
    for (; spans_.size() > kMostShownSpans || size_bytes_ > kMostShownSpanBytes; ++spans_left_out_)
      size_bytes_ -= spans_.extract(std::prev(spans_.end())).mapped().size_bytes;
  }

  const std::string& trace_;
  FoundTrace found_;
  std::map<std::tuple<bool, std::int64_t, std::string>, Kept> spans_;  ///< the trace's own first, by their start
  TraceIds linked_;
  std::size_t size_bytes_ = 0;
  std::uint64_t unreadable_ = 0, spans_left_out_ = 0, traces_left_out_ = 0;
};

/// No topic records its growth. But the oldest records of the first partition show it, because fewer partitions would have
/// put at least every other trace there wrongly. Too few records prove nothing, and such a topic is quickly read.
Result<bool> may_have_grown(const Lookup& lookup, const std::vector<TopicPartition>& partitions) {
  constexpr std::int64_t kSampledRecords = 64;
  auto first = stretches_in(lookup, {partitions.front()}, {});
  if (!first) return first.error();
  const Range sample{first->front().range.start, first->front().range.start + kSampledRecords};
  if (first->front().range.end < sample.end) return true;
  bool is_misplaced = false;
  const auto read = read_range(lookup, first->front(), sample, [&](const Record& record) {
    if (record.key && partition_of_key(*record.key, static_cast<std::int32_t>(partitions.size())) != 0)
      is_misplaced = true;
  });
  if (!read) return read.error();
  return is_misplaced;
}

/// Finds the records that these traces may have from a time when the topic had fewer partitions. They are older than the last
/// partition's oldest record. So there are few or none if the topic has never grown.
Result<std::vector<Stretch>> stretches_before_growth(const Lookup& lookup, std::vector<TopicPartition> partitions,
                                                     const TraceIds& traces, const std::set<std::int32_t>& read,
                                                     Period period) {
  std::set<std::int32_t> earlier;
  for (const std::string& trace : traces)
    for (std::int32_t count = 1; std::cmp_less(count, partitions.size()); ++count)
      if (const std::int32_t partition = partition_of_key(trace, count); !read.contains(partition))
        earlier.insert(partition);
  if (earlier.empty()) return std::vector<Stretch>();
  const auto oldest = lookup.client.admin().offsets({{partitions.back(), Position::time(0)}}, lookup.timeout).get();
  if (!oldest) return oldest.error();
  if (oldest->front().error) return *oldest->front().error;
  // A gateway may have heard late of new partitions. A topic that began with the usual number must stay fast.
  const bool is_usual = partitions.size() == telemetry::topic_spec(telemetry::kSpanTopic).partitions;
  if (const std::int64_t oldest_ms = oldest->front().timestamp_ms; oldest_ms >= 0) {
    const Result<bool> has_grown = is_usual ? may_have_grown(lookup, partitions) : Result<bool>(true);
    if (!has_grown) return has_grown.error();
    period.until_ms = std::min(period.until_ms.value_or(INT64_MAX),
                               std::min(oldest_ms, INT64_MAX / 2) + (*has_grown ? 5 * kMinuteMs : 0));
  }
  std::erase_if(partitions, [&](const TopicPartition& one) { return !earlier.contains(one.partition); });
  return stretches_in(lookup, partitions, period);
}

}  // namespace

Result<std::vector<Stretch>> read_traces(const Lookup& lookup, const TraceIds& traces, Period period,
                                         const TakeRecord& take) {
  auto partitions = partitions_of_topic(lookup, std::string(telemetry::kSpanTopic));
  if (!partitions) return partitions.error();
  std::set<std::int32_t> wanted;
  for (const std::string& trace : traces)
    wanted.insert(partition_of_key(trace, static_cast<std::int32_t>(partitions->size())));
  auto earlier = stretches_before_growth(lookup, *partitions, traces, wanted, period);
  std::erase_if(*partitions, [&](const TopicPartition& one) { return !wanted.contains(one.partition); });
  auto stretches = stretches_in(lookup, *partitions, period);
  if (!stretches) return stretches;
  const auto take_wanted = [&](const Record& record) {
    if (record.key && traces.contains(*record.key)) take(record);
  };
  for (Stretch& stretch : *stretches)
    if (const auto read = read_range(lookup, stretch, stretch.range, take_wanted); !read) return read.error();
  // A partition that is not served costs only the spans that it may have.
  bool is_whole = bool(earlier);
  for (std::size_t nth = 0; is_whole && nth < earlier->size(); ++nth)
    is_whole = bool(read_range(lookup, (*earlier)[nth], (*earlier)[nth].range, take_wanted));
  if (!is_whole && !stretches->empty()) stretches->front().lacks_others = true;
  return stretches;
}

Result<FoundTrace> find_trace(const Lookup& lookup, const std::string& trace) {
  SpanCollector collector(trace);
  const auto take = [&](const Record& record) { collector.take(record); };
  const auto read = read_traces(lookup, {trace}, {}, take);
  if (!read) return read.error();
  if (!collector.linked().empty())
    if (const auto more = read_traces(lookup, collector.linked(), {}, take); !more) return more.error();
  return std::move(collector).result(*read);
}

}  // namespace sluice::cli
