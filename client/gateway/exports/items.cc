#include "client/gateway/exports/items.h"

#include <algorithm>
#include <utility>

#include "client/gateway/exports/signals.h"
#include "client/gateway/exports/wire.h"
#include "client/telemetry/severity.h"

namespace sluice::gateway::otlp {
namespace {

/// If a field comes twice, Protobuf takes the last one.
std::string_view text_in(std::string_view message, std::uint32_t number) {
  std::string_view text;
  for (FieldReader reader(message); reader.next(number);) text = reader.get_text();
  return text;
}

std::string tail_of(std::string_view url) {
  return url.empty() ? std::string() : field_of(kSchemaUrlField, up_to_a_record(url));
}

void add_to_head(std::string& head, std::string_view field) {
  if (head.size() < telemetry::kMostRecordBytes) head += up_to_a_record(field);
}

bool is_id(std::string_view id, std::size_t bytes) {
  return id.size() == bytes && id.find_first_not_of('\0') != std::string_view::npos;
}

void copy_resource(std::string_view resource, Origin& origin, std::string& kept) {
  constexpr std::uint32_t kAttribute = 1, kKey = 1, kValue = 2, kStringValue = 1;
  for (FieldReader reader(resource); reader.next_field();) {
    if (reader.tag() != kAttribute) {
      reader.skip();
      add_to_head(kept, reader.whole());
      continue;
    }
    const std::string_view attribute = reader.get_text(), key = text_in(attribute, kKey),
                           value = text_in(text_in(attribute, kValue), kStringValue);
    if (key == "service.instance.id") origin.instance = value;
    if (key == "service.name") {
      if (!origin.service.empty() || value.empty()) continue;
      origin.service = value;
      kept +=
          field_of(kAttribute, field_of(kKey, key) + field_of(kValue, field_of(kStringValue, up_to_a_record(value))));
    } else if (key != "process.command_args" && key != "process.command_line") {
      add_to_head(kept, reader.whole());
    }
  }
}

bool is_error_status(std::string_view status) {
  constexpr std::uint32_t kCode = 3;
  constexpr int kCodeOfError = 2;
  int code = 0;
  for (FieldReader reader(status); reader.next(kCode);) code = reader.get_enum();
  return code == kCodeOfError;
}

}  // namespace

Origin read_origin(std::string_view outer_envelope) {
  Origin origin;
  std::string kept;
  for (FieldReader reader(outer_envelope); reader.next(kHeadField);) copy_resource(reader.get_text(), origin, kept);
  origin.envelope = {field_of(kHeadField, kept), tail_of(text_in(outer_envelope, kSchemaUrlField))};
  return origin;
}

Envelope read_scope(std::string_view inner_envelope) {
  Envelope envelope;
  for (FieldReader reader(inner_envelope); reader.next_field();) {
    const std::uint32_t number = reader.tag();
    reader.skip();
    if (number == kHeadField) add_to_head(envelope.head, reader.whole());
    if (number == kSchemaUrlField) envelope.tail = up_to_a_record(reader.whole());
  }
  return envelope;
}

SpanFacts read_span(std::string_view span) {
  constexpr std::uint32_t kTraceId = 1, kSpanId = 2, kParentId = 4, kStart = 7, kEnd = 8, kLink = 13, kStatus = 15;
  SpanFacts facts;
  FieldReader reader(span);
  const auto get_id = [&](std::size_t bytes) {
    const std::string_view id = reader.get_text();
    facts.has_valid_ids &= id.empty() || id.size() == bytes;
    return id;
  };
  std::string_view own;
  std::uint64_t start_ns = 0, end_ns = 0;
  while (reader.next()) {
    switch (reader.tag()) {
      case kTraceId: facts.trace = get_id(kTraceIdBytes); break;
      case kSpanId: own = get_id(kSpanIdBytes); break;
      case kParentId: get_id(kSpanIdBytes); break;
      case kStart: start_ns = reader.get_fixed64(); break;
      case kEnd: end_ns = reader.get_fixed64(); break;
      case kStatus: facts.is_error = is_error_status(reader.get_text()); break;
      case kLink:
        if (const std::string_view linked = text_in(reader.get_text(), kTraceId); is_id(linked, kTraceIdBytes))
          facts.linked_traces.push_back(linked);
        break;
      default: reader.skip();
    }
  }
  facts.has_valid_ids &= is_id(facts.trace, kTraceIdBytes) && is_id(own, kSpanIdBytes);
  if (end_ns > start_ns) facts.millis = (end_ns - start_ns - 1) / 1'000'000 + 1;
  std::erase(facts.linked_traces, facts.trace);
  return facts;
}

[[gnu::flatten]] int read_severity(std::string_view line) {
  constexpr std::uint32_t kSeverityNumber = 2, kSeverityText = 3;
  int number = 0;
  std::string_view text;
  for (FieldReader reader(line); reader.next();) {
    switch (reader.tag()) {
      case kSeverityNumber: number = reader.get_enum(); break;
      case kSeverityText: text = reader.get_text(); break;
      default: reader.skip();
    }
  }
  return telemetry::severity_of(number, text);
}

}  // namespace sluice::gateway::otlp
