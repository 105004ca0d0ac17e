#include "client/cli/traces/trace_tree.h"

#include <algorithm>
#include <map>
#include <tuple>

namespace sluice::cli {
namespace {

/// Places in a list of spans, by a name.
using SpanPlaces = std::map<std::string, std::size_t>;
constexpr std::size_t kNoSpan = SIZE_MAX;

std::size_t place_in(const SpanPlaces& places, const std::string& name) {
  const auto found = places.find(name);
  return found == places.end() ? kNoSpan : found->second;
}

class SpanTree {
 public:
  SpanTree(std::string_view trace, std::vector<Span> spans) : trace_(trace) {
    std::ranges::sort(spans, {}, [](const Span& span) { return std::tie(span.start_ns, span.id); });
    for (Span& span : spans)
      if (places_.emplace(span.trace + span.id, rows_.size()).second) rows_.push_back({std::move(span)});
    for (const TraceRow& row : rows_) parents_.push_back(place_in(places_, row.span.trace + row.span.parent));
    cut_loops();
    mark();
    attach_linked_traces();
  }

  std::vector<TraceRow> in_order() && {
    std::vector<std::vector<std::size_t>> children(rows_.size());
    std::vector<std::size_t> stack;
    for (std::size_t at = rows_.size(); at-- > 0;)
      (parents_[at] == kNoSpan ? stack : children[parents_[at]]).push_back(at);
    std::vector<TraceRow> ordered;
    while (!stack.empty()) {
      const std::size_t at = stack.back();
      stack.pop_back();
      for (const std::size_t child : children[at]) {
        rows_[child].depth = rows_[at].depth + 1;
        stack.push_back(child);
      }
      ordered.push_back(std::move(rows_[at]));
    }
    return ordered;
  }

 private:
  /// The earliest span of each loop loses its parent.
  void cut_loops() {
    std::vector<std::size_t> reached_from(rows_.size(), kNoSpan);
    for (std::size_t first = 0; first < rows_.size(); ++first) {
      std::size_t at = first;
      for (; at != kNoSpan && reached_from[at] == kNoSpan; at = parents_[at]) reached_from[at] = first;
      if (at == kNoSpan || reached_from[at] != first) continue;
      std::size_t earliest = at;
      for (std::size_t next = parents_[at]; next != at; next = parents_[next]) earliest = std::min(earliest, next);
      parents_[earliest] = kNoSpan;
    }
  }

  void mark() {
    // JavaScript's spans begin at whole milliseconds.
    constexpr std::int64_t kRoundingNs = 1'000'000;
    for (std::size_t at = 0; at < rows_.size(); ++at) {
      const Span& span = rows_[at].span;
      std::vector<std::string_view>& marks = rows_[at].marks;
      if (parents_[at] != kNoSpan) {
        if (span.start_ns + kRoundingNs <= rows_[parents_[at]].span.start_ns) marks.emplace_back("before_parent");
        continue;
      }
      if (span.trace != trace_) marks.emplace_back("linked");
      if (span.parent.empty()) continue;
      if (places_.contains(span.trace + span.parent))
        marks.emplace_back("parent_loop");
      else if (!span.trace.starts_with(span.parent))  // a gateway begins a trace with such a parent
        marks.emplace_back("parent_missing");
    }
  }

  /// Another trace goes below the first span of this trace that it names.
  void attach_linked_traces() {
    SpanPlaces named;
    for (const TraceRow& row : rows_)
      for (const telemetry::TraceParent& link : row.span.links)
        if (row.span.trace != trace_ && link.trace == trace_ && places_.contains(link.trace + link.span))
          named.emplace(row.span.trace, places_.at(link.trace + link.span));
    for (std::size_t at = 0; at < rows_.size(); ++at)
      if (parents_[at] == kNoSpan) parents_[at] = place_in(named, rows_[at].span.trace);
  }

  std::string_view trace_;
  std::vector<TraceRow> rows_;  ///< by their start
  SpanPlaces places_;           ///< by the ids of trace and span
  std::vector<std::size_t> parents_;
};

void find_producers(std::vector<TraceRow>& rows) {
  SpanPlaces producers;  // by their ids, and by their record
  for (std::size_t at = 0; at < rows.size(); ++at) {
    TraceRow& row = rows[at];
    if (row.span.kind == "producer" || row.span.kind == "consumer") row.record = row.span.record();
    if (row.span.kind != "producer") continue;
    producers.emplace(row.span.trace + row.span.id, at);
    if (!row.record.empty()) producers.emplace(row.record, at);
  }
  for (TraceRow& row : rows) {
    if (row.span.kind != "consumer") continue;
    const auto add = [&](const std::string& name) {
      const std::size_t at = place_in(producers, name);
      if (at != kNoSpan && std::ranges::count(row.producers, at) == 0) row.producers.push_back(at);
    };
    add(row.record);
    // A program without spans may have passed the parent's context on to another topic.
    const std::size_t parent = place_in(producers, row.span.trace + row.span.parent);
    if (parent != kNoSpan && (row.record.empty() || rows[parent].record.empty())) add(row.span.trace + row.span.parent);
    for (const telemetry::TraceParent& link : row.span.links) add(link.trace + link.span);
    if (!row.producers.empty())
      row.waited_ns = std::max<std::int64_t>(0, row.span.start_ns - rows[row.producers.front()].span.end_ns);
  }
}

/// Spans are attempts if they have the same record, service, group and name.
void number_attempts(std::vector<TraceRow>& rows) {
  std::map<std::vector<std::string>, std::multimap<std::int64_t, TraceRow*>> repeats;
  for (TraceRow& row : rows) {
    if (row.span.kind != "consumer" || (row.record.empty() && row.producers.empty())) continue;
    const std::string record = row.record.empty() ? std::to_string(row.producers.front()) : row.record;
    repeats[{record, row.span.service, row.span.consumer_group(), row.span.name}].emplace(row.span.start_ns, &row);
  }
  for (const auto& [same, attempts] : repeats)
    for (std::size_t nth = 0; const auto& [start, row] : attempts) row->attempt = attempts.size() > 1 ? ++nth : 0;
}

}  // namespace

std::vector<TraceRow> trace_rows(std::string_view trace, std::vector<Span> spans) {
  std::vector<TraceRow> rows = SpanTree(trace, std::move(spans)).in_order();
  find_producers(rows);
  number_attempts(rows);
  return rows;
}

}  // namespace sluice::cli
