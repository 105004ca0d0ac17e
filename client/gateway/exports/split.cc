#include "client/gateway/exports/split.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "client/gateway/exports/wire.h"
#include "client/telemetry/topics.h"

namespace sluice::gateway::otlp {
namespace {

/// These cover the memory of each object, and its entries in the indexes.
constexpr std::size_t kBytesOfAPlan = 240, kBytesOfARun = 48, kBytesOfAnEnvelope = 128;

/// A small request must not become a flood of records.
struct SplitBounds {
  std::size_t plan_bytes, record_bytes;
  bool hold(const Split& made) const { return made.plan_bytes <= plan_bytes && made.record_bytes <= record_bytes; }
};

/// Splits the items of one resource.
class Splitter {
 public:
  Splitter(Signal signal, std::string_view outer_envelope, Split& into)
      : signal_(signal), split_(into), origin_(read_origin(outer_envelope)) {}

  void take_scope(std::string_view inner_envelope, SplitBounds bounds) {
    scope_ = read_scope(inner_envelope);
    kept_scope_ = nullptr;
    for (FieldReader reader(inner_envelope); bounds.hold(split_) && reader.next_field();) {
      if (reader.tag() != kContentField) {
        reader.skip();
        continue;
      }
      const std::string_view item = reader.get_text();
      if (const std::string_view why = take_item(item, reader.whole()); !why.empty()) split_.rejections.add(1, why);
    }
  }

 private:
  /// Returns the reason for a rejection; empty: none.
  std::string_view take_item(std::string_view item, std::string_view field) {
    if (signal_ != Signal::metrics && item.size() > telemetry::kMostItemBytes)
      return "A span or a line has more than 256 KiB. Set OTEL_ATTRIBUTE_VALUE_LENGTH_LIMIT, or log less at once.";
    if (bytes_of_origin() + scope_.most_bytes() + field.size() > telemetry::kMostRecordBytes)
      return "An item has more than 512 KiB together with its resource and its scope. Give them fewer attributes.";
    if (!note_service()) return "A request has at most 1,000 services. Send the others in further requests.";
    if (signal_ == Signal::traces) return take_span(read_span(item), field);
    append(open_, signal_ == Signal::logs ? origin_.instance : std::string_view(), field);
    if (signal_ == Signal::logs)
      open_->highest = std::max(open_->highest, static_cast<std::uint64_t>(read_severity(item)));
    return {};
  }

  std::string_view take_span(const SpanFacts& span, std::string_view field) {
    if (!span.has_valid_ids)
      return "A span has a bad id. A trace's id has 16 bytes and a span's id has 8, not all zero. JSON has them in "
             "hex.";
    RecordPlan*& plan = open_by_trace_[span.trace];
    append(plan, span.trace, field);
    plan->highest = std::max(plan->highest, span.millis);
    plan->has_error |= span.is_error;
    for (const std::string_view linked : span.linked_traces) {
      if (!links_.emplace(span.trace, linked).second) continue;
      add_plan({.service = service_, .key = linked, .linked_from = span.trace});
    }
    return {};
  }

  bool note_service() {
    if (std::exchange(has_looked_for_service_, true)) return !service_.empty();
    std::string label = telemetry::service_label(origin_.service);
    if (split_.services.size() == kMostServices && !split_.services.contains(label)) return false;
    service_ = split_.services.try_emplace(std::move(label), telemetry::former_label(origin_.service)).first->first;
    return true;
  }

  std::size_t bytes_of_origin() const { return origin_.envelope.most_bytes() + origin_.instance.size(); }

  const Envelope* keep(const Envelope& envelope) {
    split_.plan_bytes += kBytesOfAnEnvelope + envelope.most_bytes();
    return &split_.envelopes.emplace_back(envelope);
  }

  RecordPlan& add_plan(RecordPlan plan) {
    split_.plan_bytes += kBytesOfAPlan;
    split_.record_bytes += kBytesAroundARecord;
    return split_.records.emplace_back(std::move(plan));
  }

  /// Replaces `plan` with a new one if it is missing or full.
  void append(RecordPlan*& plan, std::string_view key, std::string_view field) {
    if (kept_resource_ == nullptr) kept_resource_ = keep(origin_.envelope);
    if (kept_scope_ == nullptr) kept_scope_ = keep(scope_);
    const bool has_scope = plan != nullptr && plan->runs.back().scope == kept_scope_;
    std::size_t more_bytes = field.size() + (has_scope ? 0 : scope_.most_bytes());
    if (plan == nullptr || plan->most_bytes + more_bytes > telemetry::kMostRecordBytes) {
      plan = &add_plan({.service = service_, .resource = kept_resource_, .key = key});
      more_bytes = bytes_of_origin() + scope_.most_bytes() + field.size();
    }
    if (!plan->runs.empty() && plan->runs.back().items.end() == field.begin()) {
      plan->runs.back().items = {plan->runs.back().items.begin(), field.end()};
    } else {
      plan->runs.push_back({kept_scope_, field});
      split_.plan_bytes += kBytesOfARun;
    }
    ++plan->items;
    plan->most_bytes += more_bytes;
    split_.record_bytes += more_bytes;
  }

  const Signal signal_;
  Split& split_;
  const Origin origin_;
  Envelope scope_;
  // The split gets these with the first item that needs them.
  std::string_view service_;
  bool has_looked_for_service_ = false;
  const Envelope *kept_resource_ = nullptr, *kept_scope_ = nullptr;

  RecordPlan* open_ = nullptr;  ///< of lines or metrics
  std::map<std::string_view, RecordPlan*> open_by_trace_;
  std::set<std::pair<std::string_view, std::string_view>> links_;
};

std::string_view as_hex(std::string_view bytes, std::string& into) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  into.clear();
  for (const char c : bytes) {
    into += kDigits[static_cast<unsigned char>(c) >> 4];
    into += kDigits[static_cast<unsigned char>(c) & 15];
  }
  return into;
}

}  // namespace

void Rejections::add(std::uint64_t count, std::string_view why) {
  constexpr std::size_t kEnoughBytes = 600;
  items += count;
  if (reasons.size() < kEnoughBytes && reasons.find(why) == std::string::npos)
    reasons.append(reasons.empty() ? "" : " ").append(why);
}

base::Result<Split> split(Signal signal, std::string_view request, Limits limits) {
  const SplitBounds bounds{limits.plan_bytes(), std::max<std::size_t>(64U << 20, 16 * request.size())};
  Split result;
  for (FieldReader resources(request); resources.next(kEnvelopeField);) {
    const std::string_view outer_envelope = resources.get_text();
    Splitter splitter(signal, outer_envelope, result);
    for (FieldReader scopes(outer_envelope); scopes.next(kContentField);) {
      splitter.take_scope(scopes.get_text(), bounds);
      if (!bounds.hold(result))
        return fail(
            Errc::too_large,
            fmt::format(
                "this request may become at most {} MiB of records, and about {} of them. Each trace has its own, "
                "which repeats the resource. Make the exporter's batches or the resource smaller",
                bounds.record_bytes >> 20, bounds.plan_bytes / (kBytesOfAPlan + kBytesOfARun) / 1'000 * 1'000));
    }
  }
  return result;
}

std::string topic_of(Signal signal, std::string_view service) {
  if (signal == Signal::logs) return std::string(telemetry::kLogTopics).append(service);
  return std::string(signal == Signal::traces ? telemetry::kSpanTopic : telemetry::kMetricTopic);
}

Message RecordWriter::write(Signal signal, const RecordPlan& plan) {
  write_value(plan);
  header_text_ = std::to_string(plan.highest);
  if (!plan.linked_from.empty())
    headers_ = {{telemetry::kLinkedFromHeader, as_hex(plan.linked_from, header_text_)}};
  else if (signal == Signal::traces)
    headers_ = {{telemetry::kServiceHeader, plan.service},
                {telemetry::kErrorHeader, plan.has_error ? "true" : "false"},
                {telemetry::kMillisHeader, header_text_}};
  else if (signal == Signal::logs)
    headers_ = {{telemetry::kLevelHeader, header_text_}};
  else
    headers_.clear();
  Message message{.value = value_, .headers = headers_};
  if (!plan.key.empty()) message.key = signal == Signal::traces ? as_hex(plan.key, key_) : plan.key;
  return message;
}

void RecordWriter::write_value(const RecordPlan& plan) {
  value_.clear();
  if (plan.runs.empty()) return;
  protozero::pbf_writer request(value_), outer(request, kEnvelopeField);
  value_ += plan.resource->head;
  for (auto run = plan.runs.begin(); run != plan.runs.end();) {
    const Envelope* const scope = run->scope;
    const protozero::pbf_writer inner(outer, kContentField);  // its end writes the size
    value_ += scope->head;
    for (; run != plan.runs.end() && run->scope == scope; ++run) value_ += run->items;
    value_ += scope->tail;
  }
  value_ += plan.resource->tail;
}

}  // namespace sluice::gateway::otlp
