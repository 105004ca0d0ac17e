// A trace, and the list of traces, as JSON. docs/reference/telemetry.md describes the forms.
#include <fmt/format.h>

#include "client/cli/traces/trace_view.h"
#include "client/telemetry/otlp_reader.h"

namespace sluice::cli {
namespace {

std::string text_json(std::string_view text) {
  std::string json;
  otlp::write_text_json(text, json);
  return json;
}

std::string known_json(std::string_view text) { return text.empty() ? "null" : text_json(text); }

std::string millis_json(std::int64_t ns) {
  return fmt::format("{}.{:03}", ns / kNanosAMilli, ns % kNanosAMilli / 1000);
}

template <class Items, class Write>
std::string array_json(const Items& items, const Write& write, std::string_view before_each = "") {
  std::string json = "[";
  for (const auto& item : items) json.append(json.size() > 1 ? "," : "").append(before_each).append(write(item));
  return json + "]";
}

std::string link_json(const telemetry::TraceParent& link) {
  return fmt::format(R"({{"trace_id":"{}","span_id":{}}})", link.trace, known_json(link.span));
}

std::string span_json(const TraceRow& row) {
  const Span& span = row.span;
  return fmt::format(
      R"({{"trace_id":"{}","span_id":"{}","parent_id":{},"depth":{},"service":"{}","version":{},"instance":{},)"
      R"("name":{},"kind":"{}","start_ms":{},"duration_ms":{},"error":{},"message":{},"record":{},)"
      R"("waited_ms":{},"attempt":{},"marks":{},"links":{},"attributes":{},"events":{},{}}})",
      span.trace, span.id, known_json(span.parent), row.depth, span.service, known_json(span.version),
      known_json(span.instance), text_json(span.name), span.kind, millis_json(span.start_ns),
      millis_json(span.duration_ns()), span.failed, known_json(span.failure), known_json(row.record),
      row.waited_ns ? millis_json(*row.waited_ns) : "null", row.attempt != 0 ? std::to_string(row.attempt) : "null",
      array_json(row.marks, text_json), array_json(span.links, link_json), span.attributes_json, span.events_json,
      span.origin_json);
}

std::string fate_json(const Fate& fate) {
  return fmt::format(R"({{"kind":"{}","name":{},"state":{},"text":{},"next":{}}})", fate.kind, text_json(fate.name),
                     text_json(fate.state), text_json(fate.text), known_json(fate.next));
}

std::string summary_json(const TraceSummary& one) {
  return fmt::format(
      R"({{"trace_id":"{}","start_ms":{},"duration_ms":{},"spans":{},"errors":{},"service":"{}","name":{},"services":{}}})",
      one.trace, millis_json(one.start_ns), millis_json(one.end_ns - one.start_ns), one.spans, one.errors, one.service,
      text_json(one.name), array_json(one.services, text_json));
}

}  // namespace

std::string trace_json(const TraceStory& story) {
  const auto record_json = [&](const RecordStory& one) {
    return fmt::format(R"({{"record":{},"span_id":{},"fates":{}}})", known_json(one.record),
                       known_json(one.row ? story.rows[*one.row].span.id : ""),
                       array_json(one.fates, fate_json, "\n    "));
  };
  return fmt::format("{{\"trace_id\":{},\n\"spans\":{},\n\"records\":{},\n\"gaps\":{}}}\n", known_json(story.trace),
                     array_json(story.rows, span_json, "\n  "), array_json(story.records, record_json, "\n  "),
                     array_json(story.gaps, text_json));
}

std::string trace_list_json(const std::vector<TraceSummary>& traces) {
  return array_json(traces, summary_json, "\n  ") + "\n";
}

}  // namespace sluice::cli
