"""Makes two spans, a line and a metric with OpenTelemetry's API. It prints the ids of the trace and of the spans."""
import logging

from opentelemetry import metrics, trace

tracer = trace.get_tracer("checkout")
with tracer.start_as_current_span("checkout") as outer, tracer.start_as_current_span("charge", attributes={"cents": 240}) as inner:
    logging.getLogger("checkout").warning("the card of Zoë is refused")
    inner.set_status(trace.StatusCode.ERROR, "refused")
metrics.get_meter("checkout").create_counter("checkouts").add(1)
print(f"{outer.get_span_context().trace_id:032x} {outer.get_span_context().span_id:016x} {inner.get_span_context().span_id:016x}")
