// A service that takes part in traces, with OpenTelemetry's own SDK. Each record of `orders.paid` is a job. The service
// asks the subject `price`, and publishes a record to `invoices`. It also serves `price`, to show that side.
//
//   sluice service run billing --traces --logs -- traced_billing [BROKER]
//
// Each span gets its parent by hand. The SDK's current span belongs to a thread, so it is wrong in callbacks and batches.
// docs/develop/telemetry.md has the packages and the command to build it.
#include <opentelemetry/exporters/otlp/otlp_environment.h>
#include <opentelemetry/exporters/otlp/otlp_grpc_exporter_factory.h>
#include <opentelemetry/exporters/otlp/otlp_http_exporter_factory.h>
#include <opentelemetry/sdk/trace/batch_span_processor_factory.h>
#include <opentelemetry/sdk/trace/batch_span_processor_options.h>
#include <opentelemetry/sdk/trace/tracer_provider_factory.h>
#include <opentelemetry/trace/context.h>
#include <opentelemetry/trace/propagation/http_trace_context.h>
#include <sluice/sluice.h>

#include <array>
#include <cstdio>
#include <iostream>

namespace {

namespace otel = opentelemetry;
using otel::trace::SpanContext, otel::trace::SpanKind, otel::trace::StatusCode, otel::trace::Tracer;
using Span = otel::nostd::shared_ptr<otel::trace::Span>;
using Headers = std::vector<sluice::OwnedHeader>;

/// Lets the SDK read and write the headers `traceparent` and `tracestate`.
struct Carrier final : otel::context::propagation::TextMapCarrier {
  Headers headers;

  otel::nostd::string_view Get(otel::nostd::string_view key) const noexcept override {
    for (const auto& header : headers)
      if (key == header.key) return header.value;
    return "";
  }
  void Set(otel::nostd::string_view key, otel::nostd::string_view value) noexcept override {
    headers.push_back({std::string(key), std::string(value)});
  }
};

/// Returns the headers that make the receiver's span a child of this one.
Headers headers_of(const Span& span) {
  Carrier carrier;
  otel::context::Context empty;
  otel::trace::propagation::HttpTraceContext().Inject(carrier, otel::trace::SetSpan(empty, span));
  return std::move(carrier.headers);
}

/// Returns the sender's span. Without a valid `traceparent`, a child of the result begins a new trace.
SpanContext sender_of(std::span<const sluice::OwnedHeader> headers) {
  Carrier carrier;
  carrier.headers.assign(headers.begin(), headers.end());
  otel::context::Context empty;
  return otel::trace::GetSpan(otel::trace::propagation::HttpTraceContext().Extract(carrier, empty))->GetContext();
}

SpanContext sender_of(const sluice::Record& record) {
  Headers headers;
  for (const char* name : {"traceparent", "tracestate"})
    headers.push_back({name, std::string(record.header(name).value_or(""))});
  return sender_of(headers);
}

Span start_span(Tracer& tracer, const std::string& name, SpanKind kind, const SpanContext& parent) {
  otel::trace::StartSpanOptions options;
  options.parent = parent;
  options.kind = kind;
  return tracer.StartSpan(name, options);
}

/// `sluice trace` finds the record by these attributes, and then says who has not read it.
void name_record(const Span& span, std::string_view topic, std::int32_t partition, std::int64_t offset) {
  span->SetAttribute("messaging.destination.name", std::string(topic));
  span->SetAttribute("messaging.destination.partition.id", std::to_string(partition));
  span->SetAttribute("messaging.kafka.message.offset", offset);
}

template <class T>
void end_span(const Span& span, const sluice::Result<T>& outcome) {
  if (!outcome) span->SetStatus(StatusCode::kError, outcome.error().text());
  span->End();
}

sluice::Result<sluice::Reply> ask_price(const sluice::Client& client, Tracer& tracer, const Span& parent,
                                        const std::string& item) {
  const Span span = start_span(tracer, "price request", SpanKind::kClient, parent->GetContext());
  auto reply =
      client.request({.subject = "price", .body = item, .headers = headers_of(span)}, std::chrono::seconds(10)).get();
  end_span(span, reply);
  return reply;
}

void answer_price(Tracer& tracer, const sluice::Invocation& invocation) {
  const Span span = start_span(tracer, "price reply", SpanKind::kServer, sender_of(invocation.headers()));
  if (invocation.body() == "apples")
    invocation.reply("2.40");
  else
    invocation.fail(404, "no such fruit");
  span->End();
}

sluice::Result<sluice::Published> publish_invoice(const sluice::Producer& producer, Tracer& tracer, const Span& parent,
                                                  std::string_view invoice) {
  const Span span = start_span(tracer, "invoices publish", SpanKind::kProducer, parent->GetContext());
  const Headers context = headers_of(span);
  std::vector<sluice::Header> headers;
  for (const auto& header : context) headers.push_back({header.key, header.value});
  auto published = producer.publish("invoices", {.value = invoice, .headers = headers}).get();
  if (published) name_record(span, "invoices", published->partition, published->offset);
  end_span(span, published);
  return published;
}

/// `service run --logs` reads the trace's id from a line of JSON.
void log_billed(const Span& span, const sluice::Job& job) {
  std::array<char, 32> id{};
  span->GetContext().trace_id().ToLowerBase16(id);
  std::printf("{\"level\":\"info\",\"msg\":\"billed %s\",\"trace_id\":\"%.32s\"}\n", job.id().c_str(), id.data());
  std::fflush(stdout);
}

void bill(const sluice::Client& client, const sluice::Producer& producer, Tracer& tracer, const sluice::Job& job) {
  const sluice::Record& order = job.record();
  const Span span = start_span(tracer, "orders.paid process", SpanKind::kConsumer, sender_of(order));
  name_record(span, order.topic, order.partition, order.offset);
  span->SetAttribute("messaging.consumer.group.name", "billing");

  const auto price = ask_price(client, tracer, span, std::string(order.value.value_or("")));
  if (!price) return end_span(span, price), job.retry(price.error().text());
  const auto invoice = publish_invoice(producer, tracer, span, price->body);
  if (!invoice) return end_span(span, invoice), job.retry(invoice.error().text());
  log_billed(span, job);
  span->End();
  job.done();
}

/// The SDK reads the service's name, the gateway's address and the login from the variables OTEL_*.
auto make_provider() {
  namespace otlp = otel::exporter::otlp;
  namespace sdk = otel::sdk::trace;
  auto exporter = otlp::GetOtlpDefaultHttpTracesProtocol() == "grpc" ? otlp::OtlpGrpcExporterFactory::Create()
                                                                     : otlp::OtlpHttpExporterFactory::Create();
  sdk::BatchSpanProcessorOptions batches;
  batches.schedule_delay_millis = std::chrono::milliseconds(500);
  return sdk::TracerProviderFactory::Create(sdk::BatchSpanProcessorFactory::Create(std::move(exporter), batches));
}

}  // namespace

int main(int argc, char** argv) {
  const auto provider = make_provider();  // its destructor sends the last spans
  const auto tracer = provider->GetTracer("billing");

  auto client = (argc > 1 ? sluice::Client::connect({.brokers = {argv[1]}}) : sluice::Client::connect()).get();
  if (!client) return std::cerr << client.error() << '\n', 1;
  client->stop_on_signals().value();
  const auto producer = client->producer();

  auto prices = client->serve({.subject = "price"}, [&](sluice::Invocation one) { answer_price(*tracer, one); }).get();
  if (!prices) return std::cerr << prices.error() << '\n', 1;
  const auto handler = [&](sluice::Job job) { bill(*client, producer, *tracer, job); };
  auto worker = client->work({.topics = {"orders.paid"}, .queue = "billing", .parallel = 8}, handler).get();
  if (!worker) return std::cerr << worker.error() << '\n', 1;
  if (const auto ended = client->run(); !ended) return std::cerr << ended.error() << '\n', 1;
  return 0;
}
