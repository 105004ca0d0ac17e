// The waterfall of a trace, and the table of traces.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "broker/core/console/phrases.h"
#include "client/cli/base/output.h"
#include "client/cli/traces/trace_view.h"

namespace sluice::cli {
namespace {

constexpr std::size_t kBarCells = 16, kMostIndents = 16, kMostSpanNameBytes = 60, kMostNamedLinks = 3;

std::string span_time_text(std::int64_t ns) {
  const double ms = static_cast<double>(ns) / kNanosAMilli;
  if (ms >= 0.05 && ms < 0.95) return fmt::format("{:.1f} ms", ms);
  if (ms < 999.5) return fmt::format("{:.0f} ms", ms);
  return ms < 120'000 ? fmt::format("{:.1f} s", ms / 1000) : broker::phrase::duration(ns / kNanosAMilli);
}

std::string span_name_text(const std::string& name) {
  return visible(broker::phrase::shortened(name, kMostSpanNameBytes));
}

/// Very deep spans show their depth as a number.
std::string indented_name(const TraceRow& row) {
  return std::string(2 * std::min(row.depth, kMostIndents), ' ') +
         (row.depth > kMostIndents ? fmt::format("({}) ", row.depth) : "") + span_name_text(row.span.name);
}

class Waterfall {
 public:
  Waterfall(const TraceStory& story, bool colour) : story_(story), colour_(colour) {
    for (const TraceRow& row : story.rows) {
      // A consumer's poll may have begun long before the trace.
      if (row.span.trace == story.trace || row.depth == 0) start_ns_ = std::min(start_ns_, row.span.start_ns);
      end_ns_ = std::max(end_ns_, row.span.start_ns + row.span.duration_ns());
      service_width_ = std::max(service_width_, row.span.service.size());
      name_width_ = std::max(name_width_, indented_name(row).size());
    }
  }

  /// The fates of a record follow the last span below its producer.
  std::string text() const {
    const std::vector<TraceRow>& rows = story_.rows;
    std::map<std::size_t, std::string> before;
    for (const RecordStory& record : story_.records) {
      std::size_t end = record.row ? *record.row + 1 : rows.size();
      while (record.row && end < rows.size() && rows[end].depth > rows[*record.row].depth) ++end;
      before[end] += fates_text(record);
    }
    std::string all;
    for (std::size_t at = 0; at < rows.size(); ++at) all += row_text(rows[at]) + before[at + 1];
    return before[0] + all;
  }

 private:
  std::string painted(int code, const std::string& text) const {
    return colour_ ? fmt::format("\x1b[{}m{}\x1b[0m", code, text) : text;
  }

  std::string bar(const Span& span) const {
    const auto cell = [&](std::int64_t ns) {
      const double share =
          static_cast<double>(ns - start_ns_) / static_cast<double>(std::max<std::int64_t>(1, end_ns_ - start_ns_));
      return static_cast<std::size_t>(std::lround(std::clamp(share, 0.0, 1.0) * kBarCells));
    };
    const std::size_t from = std::min(cell(span.start_ns), kBarCells - 1), to = std::max(cell(span.end_ns), from + 1);
    return std::string(from, ' ') + painted(span.failed ? kRed : kCyan, fmt::format("{:█<{}}", "", to - from)) +
           std::string(kBarCells - to, ' ');
  }

  std::vector<std::string> remarks(const TraceRow& row) const {
    const Span& span = row.span;
    std::vector<std::string> all;
    if (!row.record.empty() && row.producers.empty()) all.push_back(visible(row.record));
    if (row.attempt != 0) all.push_back(fmt::format("attempt {}", row.attempt));
    if (row.waited_ns) all.push_back(fmt::format("waited {} in the topic", span_time_text(*row.waited_ns)));
    if (span.failed)
      all.push_back(
          painted(kRed, span.failure.empty() ? "error" : "error: " + visible(broker::phrase::shortened(span.failure))));
    for (const std::string_view mark : row.marks) {
      if (mark == "linked") all.push_back("linked trace " + span.trace);
      if (mark == "parent_missing") all.emplace_back("its parent is missing");
      if (mark == "parent_loop") all.emplace_back("its parents form a loop");
      if (mark == "before_parent") all.emplace_back("starts before its parent, so a clock may be wrong");
    }
    if (span.end_ns < span.start_ns) all.emplace_back("ends before it starts");
    std::size_t links = 0;
    for (const telemetry::TraceParent& link : span.links)
      if (span.trace == story_.trace && link.trace != span.trace && ++links <= kMostNamedLinks)
        all.push_back("links to " + link.trace);
    if (links > kMostNamedLinks) all.push_back(count_of(links - kMostNamedLinks, "more link"));
    return all;
  }

  std::string row_text(const TraceRow& row) const {
    const std::int64_t offset_ns = row.span.start_ns - start_ns_;
    std::string line =
        fmt::format("{:<{}}  {:<{}}  {:>8}  {:>8}  {} {}", row.span.service, service_width_, indented_name(row),
                    name_width_, (offset_ns < 0 ? "-" : "") + span_time_text(std::abs(offset_ns)),
                    span_time_text(row.span.duration_ns()), bar(row.span), fmt::join(remarks(row), "; "));
    return line.erase(line.find_last_not_of(' ') + 1) + "\n";
  }

  std::string fates_text(const RecordStory& record) const {
    std::string lines, indent(story_.rows.empty() ? 0 : service_width_ + 2, ' ');
    if (!record.fates.empty() && !record.record.empty() && (!record.row || story_.records.size() > 1)) {
      lines = fmt::format("{}record {}\n", indent, visible(record.record));
      indent += "  ";
    }
    if (record.fates.empty() && !record.row && std::ranges::count(story_.rows, record.record, &TraceRow::record) == 0)
      return fmt::format("{}record {} is stored, and no visible group or queue waits for it\n", indent,
                         visible(record.record));
    for (const Fate& fate : record.fates) {
      if (fate.next.empty())
        lines += fmt::format("{}{}\n", indent, visible(fate.text));
      else
        lines +=
            fmt::format("{0}{1}\n{0}  next: {2}\n", indent, painted(kYellow, visible(fate.text)), visible(fate.next));
    }
    return lines;
  }

  static constexpr int kRed = 31, kYellow = 33, kCyan = 36;
  const TraceStory& story_;
  const bool colour_;
  std::int64_t start_ns_ = INT64_MAX, end_ns_ = 0;
  std::size_t service_width_ = 0, name_width_ = 0;
};

}  // namespace

std::string waterfall_text(const TraceStory& story, bool colour) { return Waterfall(story, colour).text(); }

std::string trace_list_table(const std::vector<TraceSummary>& traces, bool colour) {
  if (traces.empty()) return "";
  std::vector<std::vector<std::string>> rows;
  rows.reserve(traces.size());
  for (const TraceSummary& one : traces)
    rows.push_back({one.trace, moment_text(one.start_ns / kNanosAMilli), span_time_text(one.end_ns - one.start_ns),
                    count_text(one.spans), count_text(one.errors), one.service, span_name_text(one.name)});
  return table({{"TRACE"}, {"START"}, {"TOOK", true}, {"SPANS", true}, {"ERRORS", true}, {"SERVICE"}, {"NAME"}},
               std::move(rows), colour);
}

}  // namespace sluice::cli
