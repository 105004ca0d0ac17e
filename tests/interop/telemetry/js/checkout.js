// Makes two spans, a line and a metric with OpenTelemetry's API. It prints the ids of the trace and of the spans.
const { metrics, trace, SpanStatusCode } = require("@opentelemetry/api");
const { logs, SeverityNumber } = require("@opentelemetry/api-logs");

const tracer = trace.getTracer("checkout");
tracer.startActiveSpan("checkout", (outer) => {
  tracer.startActiveSpan("charge", { attributes: { cents: 240 } }, (inner) => {
    logs.getLogger("checkout").emit({ severityNumber: SeverityNumber.WARN, body: "the card of Zoë is refused" });
    inner.setStatus({ code: SpanStatusCode.ERROR, message: "refused" }).end();
    console.log(outer.spanContext().traceId, outer.spanContext().spanId, inner.spanContext().spanId);
  });
  outer.end();
});
metrics.getMeter("checkout").createCounter("checkouts").add(1);
