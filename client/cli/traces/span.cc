#include "client/cli/traces/span.h"

#include <fmt/format.h>

#include "client/telemetry/otlp_reader.h"
#include "client/telemetry/topics.h"
#include "protocol/platform/job_id.h"

namespace sluice::cli {
namespace {

/// Many spans share one resource, so each takes only this much of its texts.
constexpr std::size_t kMostOriginBytes = 256;

/// OpenTelemetry has renamed these attributes several times, and its instrumentations use all versions.
std::string first_of(const Span& span, std::initializer_list<std::string_view> names) {
  for (const std::string_view name : names)
    if (const auto found = span.messaging.find(name); found != span.messaging.end()) return found->second;
  return "";
}

std::string id_in(std::string_view message, otlp::Field field, std::size_t digits) {
  return telemetry::whole_id(telemetry::hex_of_id(otlp::bytes_in(message, field)), digits).value_or("");
}

void read_events(std::string_view item, Span& span) {
  using namespace otlp;
  std::string& json = span.events_json = "[";
  for (const std::string_view event : all_in(item, span::kEvents)) {
    json += fmt::format(R"({}{{"time_ms":{},"name":)", json.size() > 1 ? "," : "",
                        time_in(event, span::kEventTime) / 1'000'000);
    write_text_json(bytes_in(event, span::kEventName), json);
    write_attributes_json(event, span::kEventAttributes, json += R"(,"attributes":)");
    json += '}';
    for (const std::string_view attribute : all_in(event, span::kEventAttributes))
      if (span.failed && span.failure.empty() && bytes_in(attribute, kKey) == "exception.message")
        write_value_text(bytes_in(attribute, kValue), span.failure);
  }
  json += ']';
}

Span span_of(const otlp::Origin& origin, std::string_view item) {
  using namespace otlp;
  Span span;
  span.trace = id_in(item, span::kTrace, telemetry::kTraceIdDigits);
  span.id = id_in(item, span::kId, telemetry::kSpanIdDigits);
  span.parent = id_in(item, span::kParent, telemetry::kSpanIdDigits);
  span.service = telemetry::service_label(origin.service.substr(0, telemetry::kMostNameBytes));
  span.version = origin.version.substr(0, kMostOriginBytes);
  span.instance = origin.instance.substr(0, kMostOriginBytes);
  span.name = bytes_in(item, span::kName);
  if (const std::uint64_t kind = number_in(item, span::kKind); kind < std::size(Span::kKinds))
    span.kind = Span::kKinds[kind];
  span.start_ns = time_in(item, span::kStart);
  span.end_ns = time_in(item, span::kEnd);
  const std::string_view status = bytes_in(item, span::kStatus);
  span.failed = number_in(status, span::kStatusCode) == span::kErrorStatus;
  if (span.failed) span.failure = bytes_in(status, span::kStatusMessage);
  for (const std::string_view link : all_in(item, span::kLinks)) {
    telemetry::TraceParent to{id_in(link, span::kTrace, telemetry::kTraceIdDigits),
                              id_in(link, span::kId, telemetry::kSpanIdDigits)};
    if (span.links.size() == Span::kMostLinks)
      ++span.links_left_out;
    else if (!to.trace.empty())
      span.links.push_back(std::move(to));
  }
  for (const std::string_view attribute : all_in(item, span::kAttributes))
    if (const std::string_view key = bytes_in(attribute, kKey); key.starts_with("messaging."))
      write_value_text(bytes_in(attribute, kValue), span.messaging[std::string(key)] = "");
  write_attributes_json(item, span::kAttributes, span.attributes_json);
  write_origin_json(origin, span.origin_json);
  read_events(item, span);
  return span;
}

}  // namespace

std::string Span::topic() const {
  const std::string system = first_of(*this, {"messaging.system"});
  if (!system.empty() && system != "kafka" && system != "sluice") return "";
  return first_of(*this, {"messaging.destination.name", "messaging.destination", "messaging.source.name"});
}

std::string Span::record() const {
  const std::string partition =
      first_of(*this, {"messaging.destination.partition.id", "messaging.kafka.destination.partition",
                       "messaging.kafka.source.partition", "messaging.kafka.partition"});
  std::string offset = first_of(*this, {"messaging.kafka.message.offset", "messaging.kafka.offset"});
  // Python's consumers have the offset only in the message's id, which is TOPIC.PARTITION.OFFSET.
  const std::string message = first_of(*this, {"messaging.message.id", "messaging.message_id"});
  if (const std::string start = fmt::format("{}.{}.", topic(), partition); offset.empty() && message.starts_with(start))
    offset = message.substr(start.size());
  const auto parts = split_job_id(fmt::format("{}/{}/{}", topic(), partition, offset));
  return parts ? fmt::format("{}/{}/{}", parts->topic, parts->partition, parts->offset) : "";
}

std::string Span::consumer_group() const {
  return first_of(
      *this, {"messaging.consumer.group.name", "messaging.kafka.consumer.group", "messaging.kafka.consumer_group"});
}

bool read_spans(std::string_view request, const std::function<void(Span, std::size_t)>& take) {
  return otlp::read_items(request, [&](const otlp::Origin& origin, std::string_view item) {
    Span span = span_of(origin, item);
    const std::size_t size_bytes =
        item.size() + span.attributes_json.size() + span.events_json.size() + span.origin_json.size();
    if (!span.trace.empty() && !span.id.empty()) take(std::move(span), size_bytes);
  });
}

}  // namespace sluice::cli
