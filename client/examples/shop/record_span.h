// The span for the work on one record, with OpenTelemetry's SDK. It ends with the object.
// Owner: the function that handles the record.
#pragma once

#include <opentelemetry/exporters/otlp/otlp_http_exporter_factory.h>
#include <opentelemetry/sdk/trace/batch_span_processor_factory.h>
#include <opentelemetry/sdk/trace/batch_span_processor_options.h>
#include <opentelemetry/sdk/trace/tracer_provider_factory.h>
#include <opentelemetry/trace/context.h>
#include <opentelemetry/trace/propagation/http_trace_context.h>
#include <sluice/record.h>

#include <string>

namespace shop {

namespace otel = opentelemetry;

/// The SDK reads the service's name, the gateway's address and the login from the variables OTEL_*.
inline auto make_tracer_provider() {
  namespace sdk = otel::sdk::trace;
  sdk::BatchSpanProcessorOptions batches;
  batches.schedule_delay_millis = std::chrono::milliseconds(500);
  return sdk::TracerProviderFactory::Create(
      sdk::BatchSpanProcessorFactory::Create(otel::exporter::otlp::OtlpHttpExporterFactory::Create(), batches));
}

class RecordSpan {
 public:
  RecordSpan(otel::trace::Tracer& tracer, const std::string& name, const sluice::Record& record) {
    otel::trace::propagation::HttpTraceContext format;
    otel::context::Context empty;
    header_.value = record.traceparent().value_or("");
    otel::trace::StartSpanOptions options;
    options.parent = format.Extract(header_, empty);
    options.kind = otel::trace::SpanKind::kConsumer;
    span_ = tracer.StartSpan(name, options);
    span_->SetAttribute("messaging.destination.name", std::string(record.topic));
    span_->SetAttribute("messaging.destination.partition.id", std::to_string(record.partition));
    span_->SetAttribute("messaging.kafka.message.offset", record.offset);
    format.Inject(header_, otel::trace::SetSpan(empty, span_));
  }

  /// The header that continues the trace in another record: 00-TRACE-SPAN-FLAGS.
  std::string_view traceparent() const { return header_.value; }
  std::string trace_id() const { return header_.value.substr(header_.value.find('-') + 1, 32); }

 private:
  struct Traceparent final : otel::context::propagation::TextMapCarrier {
    std::string value;

    otel::nostd::string_view Get(otel::nostd::string_view key) const noexcept override {
      return key == "traceparent" ? value.c_str() : "";
    }
    void Set(otel::nostd::string_view key, otel::nostd::string_view text) noexcept override {
      if (key == "traceparent") value = std::string(text);
    }
  };

  Traceparent header_;
  otel::nostd::shared_ptr<otel::trace::Span> span_;
};

}  // namespace shop
