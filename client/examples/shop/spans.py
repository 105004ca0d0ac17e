"""Spans and log lines for the shop's Python programs.

Debian 12 has no SDK of OpenTelemetry for Python, so this file posts each span itself. A real service takes the SDK, which
reads the same variables and sends in the background: see docs/develop/telemetry.md.
"""
import json
import os
import re
import sys
import time
import urllib.parse
import urllib.request
from typing import Any

SERVER, PRODUCER, CONSUMER = 2, 4, 5  # OTLP's kinds of spans
ERROR = 2  # OTLP's status of a failed span


def pairs_in(variable: str) -> dict[str, str]:
    return dict(urllib.parse.parse_qsl(os.environ.get(variable, ""), separator=","))


def as_attributes(pairs: dict[str, str]) -> list[dict[str, Any]]:
    return [{"key": key, "value": {"stringValue": value}} for key, value in pairs.items()]


class Span:
    """A piece of work, for a `with` block. An exception marks it as failed."""

    def __init__(self, name: str, kind: int, parent: str | None) -> None:
        known = re.fullmatch(r"00-([0-9a-f]{32})-([0-9a-f]{16})-..", parent or "")
        self.trace_id, parent_id = known.groups() if known else (os.urandom(16).hex(), "")
        span_id = os.urandom(8).hex()
        self.traceparent = f"00-{self.trace_id}-{span_id}-01"
        self.fields: dict[str, Any] = {"name": name, "kind": kind, "traceId": self.trace_id, "spanId": span_id, "parentSpanId": parent_id}

    def name_record(self, topic: str, partition: int | str, offset: int | str) -> None:
        """Lets `sluice trace` ask the broker what has become of the record."""
        self.fields["attributes"] = as_attributes({"messaging.destination.name": topic,
                                                   "messaging.destination.partition.id": str(partition),
                                                   "messaging.kafka.message.offset": str(offset)})

    def log(self, level: str, message: str) -> None:
        """`sluice service run --logs` keeps the line, and connects it with the trace."""
        sys.stdout.write(json.dumps({"level": level, "msg": message, "trace_id": self.trace_id}) + "\n")

    def __enter__(self) -> "Span":
        self.fields["startTimeUnixNano"] = str(time.time_ns())
        return self

    def __exit__(self, _type: object, error: BaseException | None, _traceback: object) -> None:
        self.fields["endTimeUnixNano"] = str(time.time_ns())
        if error:
            self.fields["status"] = {"code": ERROR, "message": str(error)}
            self.log("error", str(error))
        if endpoint := os.environ.get("OTEL_EXPORTER_OTLP_ENDPOINT"):
            self.send(endpoint)

    def send(self, endpoint: str) -> None:
        resource = pairs_in("OTEL_RESOURCE_ATTRIBUTES") | {"service.name": os.environ["OTEL_SERVICE_NAME"]}
        body = {"resourceSpans": [{"resource": {"attributes": as_attributes(resource)}, "scopeSpans": [{"spans": [self.fields]}]}]}
        headers = pairs_in("OTEL_EXPORTER_OTLP_HEADERS") | {"Content-Type": "application/json"}
        try:
            urllib.request.urlopen(urllib.request.Request(endpoint + "/v1/traces", json.dumps(body).encode(), headers), timeout=10).close()
        except OSError as failure:  # the work is done all the same
            self.log("warn", f"a span is lost: {failure}")
