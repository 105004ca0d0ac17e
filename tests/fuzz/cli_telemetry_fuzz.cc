// Fuzzes the command line's side of logs and traces. The input counts as a record of logs, as a record of spans, and as the
// output of a program.
#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <nlohmann/json.hpp>

#include "client/agent/capture/entry_encoder.h"
#include "client/cli/logs/line_picker.h"
#include "client/cli/traces/trace_view.h"

namespace {

using namespace sluice;
using namespace sluice::agent;
using namespace sluice::cli;

void require(bool holds) {
  if (!holds) std::abort();
}

void require_harmless(std::string text) {
  std::erase(text, '\n');
  require(visible(text) == text);
}

/// Returns the number of lines.
std::size_t check_logs(std::string_view request) {
  const sluice::Record record{.topic = "otlp_logs.orders", .value = request};
  std::size_t lines = 0;
  LinePicker({}, LogForm::plain).pick(record, [](const ShownLine& line) { require_harmless(line.text); });
  LinePicker({.text = "a=1", .ignore_case = true}, LogForm::plain).pick(record, [](const ShownLine&) {});
  LinePicker({}, LogForm::json).pick(record, [&](const ShownLine& line) {
    require(nlohmann::json::accept(line.text));
    require_harmless(line.text);
    ++lines;
  });
  return lines;
}

void check_spans(std::string_view request) {
  std::vector<Span> spans;
  std::set<std::string> ids;
  read_spans(request, [&](Span span, std::size_t) {
    ids.insert(span.trace + span.id);
    spans.push_back(std::move(span));
  });
  if (spans.empty()) return;
  const TraceStory story{spans.front().trace, trace_rows(spans.front().trace, spans)};
  require(story.rows.size() == ids.size());
  require_harmless(waterfall_text(story, false));
  require(nlohmann::json::accept(trace_json(story)));
}

void check_output(std::string_view bytes) {
  EntryEncoder encoder;
  std::string items;
  std::size_t entries = 0;
  EntryCutter cutter("stdout", [&](const LogEntry& entry) {
    encoder.encode(entry, items);
    ++entries;
  });
  cutter.add(bytes, {}, 1);
  cutter.finish();
  require(check_logs(export_request(encoded_resource({}), items)) == entries);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  check_logs(bytes);
  check_spans(bytes);
  check_output(bytes);
  telemetry::typed_trace_id(bytes);
  return 0;
}
