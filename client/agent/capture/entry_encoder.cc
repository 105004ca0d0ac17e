#include "client/agent/capture/entry_encoder.h"

#include <simdjson.h>

#include <algorithm>
#include <protozero/pbf_writer.hpp>

#include "client/agent/capture/text_marks.h"
#include "client/telemetry/severity.h"
#include "client/telemetry/topics.h"
#include "client/telemetry/trace_context.h"
#include "protocol/base/utf8.h"
#include "protocol/base/words.h"

namespace sluice::agent {
namespace {

using JsonElement = simdjson::dom::element;
using protozero::pbf_writer;

/// A level of JSON takes three of libprotobuf's 100. Deeper values become strings.
constexpr int kMostEncodedDepth = 16;

void add_text(pbf_writer& message, otlp::Field field, std::string_view text) {
  message.add_string(field, text.data(), text.size());
}

void add_text_value(pbf_writer& message, otlp::Field field, std::string_view text) {
  pbf_writer value(message, field);
  add_text(value, otlp::value::kString, text);
}

void add_text_attribute(pbf_writer& message, otlp::Field field, std::string_view key, std::string_view text) {
  if (text.empty()) return;
  pbf_writer attribute(message, field);
  add_text(attribute, otlp::kKey, key);
  add_text_value(attribute, otlp::kValue, text);
}

void add_json_value(pbf_writer& message, otlp::Field field, JsonElement json, int depth);

void add_json_attribute(pbf_writer& message, otlp::Field field, std::string_view key, JsonElement json, int depth) {
  pbf_writer attribute(message, field);
  add_text(attribute, otlp::kKey, key);
  add_json_value(attribute, otlp::kValue, json, depth);
}

// protozero leaves out a nested message that stays empty. So empty ones are written as empty strings.
void add_json_value(pbf_writer& message, otlp::Field field, JsonElement json, int depth) {
  using Type = simdjson::dom::element_type;
  if (json.is_null()) return add_text(message, field, "");
  if (json.is_string()) return add_text_value(message, field, json.get_string().value_unsafe());
  if (depth == kMostEncodedDepth || json.type() == Type::UINT64)
    return add_text_value(message, field, simdjson::minify(json));
  pbf_writer value(message, field);
  if (json.type() == Type::BOOL) return value.add_bool(otlp::value::kBool, json.get_bool().value_unsafe());
  if (json.type() == Type::INT64) return value.add_int64(otlp::value::kInt, json.get_int64().value_unsafe());
  if (json.type() == Type::DOUBLE) return value.add_double(otlp::value::kDouble, json.get_double().value_unsafe());
  if (json.is_array()) {
    const simdjson::dom::array elements = json.get_array().value_unsafe();
    if (elements.size() == 0) return add_text(value, otlp::value::kArray, "");
    pbf_writer list(value, otlp::value::kArray);
    for (const JsonElement element : elements) add_json_value(list, otlp::kElements, element, depth + 1);
    return;
  }
  const simdjson::dom::object members = json.get_object().value_unsafe();
  if (members.size() == 0) return add_text(value, otlp::value::kMap, "");
  pbf_writer list(value, otlp::value::kMap);
  for (const auto member : members) add_json_attribute(list, otlp::kElements, member.key, member.value, depth + 1);
}

bool is_named(std::string_view key, std::initializer_list<std::string_view> names) {
  return find_word(names, key) != names.end();
}

/// pino and bunyan number their levels from 10 to 60.
int severity_in_json(JsonElement json) {
  if (json.is_string()) return telemetry::severity_named(json.get_string().value_unsafe()).value_or(0);
  const std::int64_t number = json.is_int64() ? json.get_int64().value_unsafe() : 0;
  return number >= 10 && number <= 60 ? static_cast<int>((number / 10 * 4) - 3) : 0;
}

/// Returns whether the text is such an id.
bool add_id(pbf_writer& line, otlp::Field field, std::string_view hex, std::size_t digits) {
  const auto id = telemetry::whole_id(hex, digits);
  if (id) line.add_bytes(field, telemetry::bytes_of_id(*id));
  return id.has_value();
}

/// A member that is not understood stays an attribute. Returns the severity, or 0.
int add_json_members(pbf_writer& line, simdjson::dom::object members) {
  int severity = 0;
  bool has_body = false, has_trace = false, has_span = false;
  for (const auto [key, json] : members) {
    const std::string_view text = json.is_string() ? json.get_string().value_unsafe() : "";
    bool is_taken = false;
    if (severity == 0 &&
        is_named(key, {"level", "severity", "levelname", "level_name", "@l", "log.level", "loglevel", "lvl"})) {
      severity = severity_in_json(json);
      is_taken = severity != 0;
    } else if (!has_body && is_named(key, {"msg", "message", "@m"})) {
      add_json_value(line, otlp::line::kBody, json, 0);
      is_taken = has_body = true;
    } else if (!has_trace && is_named(key, {"trace_id", "traceid", "trace.id", "oteltraceid"})) {
      is_taken = has_trace = add_id(line, otlp::line::kTrace, text, telemetry::kTraceIdDigits);
    } else if (!has_span && is_named(key, {"span_id", "spanid", "span.id", "otelspanid"})) {
      is_taken = has_span = add_id(line, otlp::line::kSpan, text, telemetry::kSpanIdDigits);
    }
    if (!is_taken) add_json_attribute(line, otlp::line::kAttributes, key, json, 0);
  }
  // Elastic's loggers may nest the level.
  if (JsonElement nested; severity == 0 && members["log"]["level"].get(nested) == simdjson::SUCCESS)
    return severity_in_json(nested);
  return severity;
}

}  // namespace

struct EntryEncoder::Parser : simdjson::dom::parser {};

EntryEncoder::EntryEncoder() : parser_(std::make_unique<Parser>()) {}
EntryEncoder::~EntryEncoder() = default;

int EntryEncoder::encode(const LogEntry& entry, std::string& items) {
  constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";
  const std::string converted = simdjson::validate_utf8(entry.text) ? "" : to_utf8(entry.text);
  std::string_view text = converted.empty() ? entry.text : converted;
  if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  line_.clear();
  pbf_writer line(line_);
  int severity = 0;
  if (simdjson::dom::object members;
      text.starts_with('{') && parser_->parse(text.data(), text.size()).get(members) == simdjson::SUCCESS)
    severity = add_json_members(line, members);
  if ((line_.empty() && severity == 0) || line_.size() > telemetry::kMostItemBytes) {
    line_.clear();
    add_text_value(line, otlp::line::kBody, text);
    add_id(line, otlp::line::kTrace, trace_in_text(text), telemetry::kTraceIdDigits);
    severity = entry.severity != 0 ? entry.severity : severity_in_text(text);
  }
  line.add_fixed64(otlp::line::kTime, static_cast<std::uint64_t>(entry.time_ns));
  if (severity != 0) {
    line.add_enum(otlp::line::kSeverity, severity);
    add_text(line, otlp::line::kSeverityText, telemetry::level_name(severity));
  }
  add_text_attribute(line, otlp::line::kAttributes, otlp::kStreamAttribute, entry.stream);
  pbf_writer(items).add_message(otlp::kItems, line_);
  return severity != 0 ? severity : telemetry::kInfo;
}

std::string encoded_resource(const otlp::Origin& origin) {
  std::string bytes;
  pbf_writer resource(bytes);
  for (const auto& [key, text] :
       {std::pair("service.name", origin.service), std::pair("service.version", origin.version),
        std::pair("service.instance.id", origin.instance), std::pair("host.name", origin.host)})
    add_text_attribute(resource, otlp::kResourceAttributes, key, to_utf8(text));
  return bytes;
}

std::string export_request(const std::string& resource, const std::string& items) {
  std::string bytes;
  pbf_writer request(bytes), of_resource(request, otlp::kResources);
  of_resource.add_message(otlp::kResource, resource);
  of_resource.add_message(otlp::kScopes, items);
  of_resource.commit();
  return bytes;
}

}  // namespace sluice::agent
