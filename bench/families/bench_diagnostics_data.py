"""The requests of the family `diagnostics`, in OTLP's Protobuf. A seed fixes all but their times.

The fields are written by hand, because Python's classes would take many minutes for 12 million spans.
"""
# mypy: disallow-untyped-defs
import random
import struct
import time
from collections.abc import Iterator

SERVICES = ("shop", "billing", "stock", "mailer")
BATCH = 512  # the default of OpenTelemetry's SDKs
SPANS_A_SERVICE = 2
SPANS_A_TRACE = SPANS_A_SERVICE * len(SERVICES)
RARE_WORD, RARE_PART, RARE_EVERY = "ConnectionResetException", "ionReset", 25_000
ROUTES = ("/orders", "/orders/items", "/cart", "/users", "/invoices", "/stock")


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def field(number: int, content: bytes) -> bytes:
    return varint(number << 3 | 2) + varint(len(content)) + content


def attributes(number: int, values: dict[str, str | int]) -> bytes:
    return b"".join(field(number, field(1, key.encode()) + field(2, field(1, value.encode()) if isinstance(value, str) else b"\x18" + varint(value)))
                    for key, value in values.items())


def request(service: str, items: list[bytes]) -> bytes:
    resource = attributes(1, {"service.name": service, "service.version": "1.5.0", "service.instance.id": f"{service}-1", "host.name": "node-1",
                              "telemetry.sdk.name": "opentelemetry", "telemetry.sdk.language": "python", "telemetry.sdk.version": "1.45.1"})
    return field(1, field(1, resource) + field(2, field(1, field(1, service.encode())) + b"".join(items)))


def line(chance: random.Random, time_ns: int, is_rare: bool) -> bytes:
    """A LogRecord: its two times, severity, text, two attributes, and the ids of a trace and a span."""
    order, kind = chance.randrange(10 ** 7), chance.random()
    if is_rare:
        severity, level, text = 17, b"ERROR", f"the payment of order {order} has failed: {RARE_WORD}"
    elif kind < 0.6:
        severity, level, text = 9, b"INFO", f"GET {chance.choice(ROUTES)}/{order} answered 200 with {chance.randrange(9000)} bytes in {chance.randrange(300)} ms"
    elif kind < 0.95:
        severity, level, text = 9, b"INFO", f"order {order} of customer {chance.randrange(50_000)} is paid: {chance.randrange(20_000) / 100} EUR"
    else:
        severity, level, text = 13, b"WARN", f"the query for order {order} was slow, and took {chance.randrange(500, 5000)} ms"
    return field(2, struct.pack("<BQBB", 0x09, time_ns, 0x10, severity) + field(3, level) + field(5, field(1, text.encode()))
                 + attributes(6, {"thread.name": f"worker-{chance.randrange(8)}", "code.line.number": len(text.split()) * 17})
                 + field(9, chance.randbytes(16)) + field(10, chance.randbytes(8)) + struct.pack("<BQ", 0x59, time_ns))


def log_requests(service: str, lines: int) -> list[bytes]:
    """The lines are about a millisecond apart, and end now."""
    chance, first_ns = random.Random(service), time.time_ns() - lines * 10 ** 6
    items = [line(chance, first_ns + nth * 10 ** 6 + chance.randrange(10 ** 6), nth % RARE_EVERY == 0) for nth in range(lines)]
    return [request(service, items[at:at + BATCH]) for at in range(0, lines, BATCH)]


def trace_ids(batch: int) -> list[bytes]:
    chance = random.Random(batch)
    return [chance.randbytes(16) for _ in range(BATCH // SPANS_A_SERVICE)]


def span_requests(service: str, batches: range) -> Iterator[bytes]:
    """Each trace passes all services. A service has a server's span, and a client's span that is the parent of the next service's."""
    chance, first = random.Random(f"{service} {batches}"), SERVICES.index(service) * SPANS_A_SERVICE
    ids_and_times = struct.Struct("<2s16s2s8sBQBQ")

    def shape(step: int, route: str) -> tuple[bytes, bytes]:
        """The bytes before and after the ids and times. The parent's id follows them."""
        rest = field(5, f"GET {route}".encode()) + bytes([0x30, 2 + step % 2]) + attributes(9, {
            "http.request.method": "GET", "http.route": route, "http.response.status_code": 200, "server.address": service})
        rest += b"\x22\x08" if step else b""
        return b"\x12" + varint(ids_and_times.size + len(rest) + (8 if step else 0)), rest

    shapes = {step: [shape(step, route) for route in ROUTES] for step in range(first, first + SPANS_A_SERVICE)}
    for batch in batches:
        traces, now_ns = trace_ids(batch), time.time_ns()
        span_ids = random.Random(f"spans {batch}").randbytes(8 * SPANS_A_TRACE * len(traces))
        parts: list[bytes] = []
        for nth, trace in enumerate(traces):
            for step, by_route in shapes.items():
                at, start_ns = 8 * (nth * SPANS_A_TRACE + step), now_ns + (step << 22) + chance.getrandbits(22)
                before, after = by_route[trace[0] % len(ROUTES)]
                middle = ids_and_times.pack(b"\x0a\x10", trace, b"\x12\x08", span_ids[at:at + 8], 0x39, start_ns, 0x41, start_ns + chance.getrandbits(26))
                parts += before, middle, after, span_ids[at - 8:at] if step else b""
        yield request(service, parts)
