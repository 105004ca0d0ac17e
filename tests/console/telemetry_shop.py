"""Writes logs and spans straight into their topics, as a gateway would, and has the story of one order."""
import base64
import math
import time

import otlp
from broker import wait_until
from browser import NARROW, WIDE, PageTest

TRACE = "99a56e16726ca9d8b346b385c287dd0c"
RECORD = "orders.paid/0/17"
TAG = "<img src=x onerror=alert(1)>"


def record(value, key=None, **headers):
    return {"key": key, "value_base64": base64.b64encode(value).decode(),
            "headers": [{"name": name.replace("_", "-"), "value": str(text)} for name, text in headers.items()]}


def field(number, content):
    """A field of Protobuf with a length."""
    size, encoded = len(content), [number << 3 | 2]
    while size > 127:
        encoded.append(size & 127 | 128)
        size >>= 7
    return bytes([*encoded, size]) + content


def framed(*items):
    """A request with these encoded lines or spans."""
    return field(1, field(2, b"".join(field(2, item) for item in items)))


def log_record(service, *lines, **origin):
    return record(otlp.to_protobuf(otlp.logs(service, lines, **origin)), level=max(line["severityNumber"] for line in lines))


def span_records(service, *spans, **origin):
    records = []
    for trace in dict.fromkeys(span["traceId"] for span in spans):
        of_trace = [span for span in spans if span["traceId"] == trace]
        for own in (of_trace[at:at + 1000] for at in range(0, len(of_trace), 1000)):
            ms = max(math.ceil((int(span["endTimeUnixNano"]) - int(span["startTimeUnixNano"])) / 1e6) for span in own)
            records.append(record(otlp.to_protobuf(otlp.traces(service, own, **origin)), trace, service=service, ms=ms,
                                  error=str(any("status" in span for span in own)).lower()))
        records += [record(b"", other, linked_from=trace) for other in {link["traceId"] for span in of_trace for link in span.get("links", [])} - {trace}]
    return records


def naming(topic, offset=None, group=None):
    return {"messaging.system": "kafka", "messaging.destination.name": topic, "messaging.destination.partition.id": "0",
            "messaging.kafka.message.offset": offset, "messaging.consumer.group.name": group}


class TelemetryTest(PageTest):
    def setUp(self):
        super().setUp()
        self.made = set()
        self.start_ns = time.time_ns() - 10 ** 10

    def store(self, topic, *records):
        if topic not in self.made:
            self.made.add(topic)
            self.topic(topic, "--partitions", "16" if topic == "otlp_spans" else "1", "--set", "message.timestamp.type=LogAppendTime")
        self.send_records(topic, *records)

    def log(self, service, *lines, **origin):
        self.store("otlp_logs." + service, log_record(service, *lines, **origin))

    def spans(self, service, *spans, **origin):
        self.store("otlp_spans", *span_records(service, *spans, **origin))

    def span(self, span, name, parent, start_ms, ms, trace=TRACE, **more):
        return otlp.span(trace, span, name, parent=parent, start_ns=self.start_ns + round(start_ms * 1e6), ms=ms, **more)

    def line(self, at_ms, text, *severity, **more):
        return otlp.line(text, *severity, time_ns=self.start_ns + at_ms * 10 ** 6, **more)

    def delete_before(self, topic, offset):
        self.api.post("topic/trim", name=topic, partition=0, offset=offset)
        wait_until(lambda: self.api.read("topic", name=topic)["partitions"][0]["start"] == offset, "the figures have the new start")

    def texts(self, selector):
        return self.page.run("return [...document.querySelectorAll(arguments[0])].map((one) => one.textContent)", selector)

    def has(self, selector, texts):
        try:
            wait_until(lambda: self.texts(selector) == texts, selector)
        except AssertionError:
            self.assertEqual(self.texts(selector), texts, self.page.text()[-1500:])

    def visit(self, view, *texts):
        """Nothing of the last view stays on the page."""
        self.open("nowhere", "No such page")
        return self.open(view, *texts)

    def stays_text(self):
        self.page.look(NARROW, "light")
        wait_until(lambda: self.page.run("return document.documentElement.scrollWidth") <= NARROW, "the page fits a narrow screen")
        self.page.look(WIDE, "light")
        self.assertEqual(self.texts("img, body script"), [])

    def stuck_order(self):
        """billing has processed the order's record, stock has not reached it, and its job in mailer is dead."""
        self.store("orders.paid", *[{"value": "{}"}] * 17)
        self.work_off("orders.paid", "mailer")
        self.store("orders.paid", record(b'{"order": 4711}', traceparent=f"00-{TRACE}-{3:016x}-01"))
        self.work_off("orders.paid", "mailer", 65, "mailbox is full")
        self.set_position("billing", "orders.paid", 18)
        self.set_position("stock", "orders.paid", 5)
        self.spans("shop", self.span(1, "POST /orders", None, 0, 141, kind=otlp.SERVER), self.span(2, "INSERT orders", 1, 9, 62),
                   self.span(3, "orders.paid publish", 1, 84, 23, kind=otlp.PRODUCER, attributes=naming("orders.paid", 17)), version="1.4.2")
        self.spans("billing", self.span(4, "orders.paid process", 3, 420, 180, kind=otlp.CONSUMER, attributes=naming("orders.paid", 17, "billing")),
                   self.span(5, "POST /charges", 4, 445, 120, kind=otlp.CLIENT), version="2.0.1", instance="billing-7f")
        self.log("shop", self.line(-900, "listening on port 8080"), self.line(110, "order 4711 is paid", trace=TRACE, span=1, attributes={"total": 59.9}))
        self.log("billing", self.line(560, "the charge was slow", otlp.WARN, trace=TRACE, span=5, attributes={"took_ms": 120}),
                 self.line(900, "java.sql.SQLException: the pool is empty\n\tat Pool.take(Pool.java:88)\n\tat Billing.run(Billing.java:31)", otlp.ERROR),
                 version="2.0.1", instance="billing-7f")

    def long_import(self, trace):
        """5,000 spans of four services."""
        spans = {"importer": [self.span(1, "import catalog", None, 0, 5100, trace)], "catalog": [], "prices": [], "search": []}
        for nth in range(4999):
            batch, step = divmod(nth, 250)
            first, at_ms = 2 + 250 * batch, 20 + 1000 * (batch // 4) + 45 * (batch % 4)
            if step == 0:
                spans["importer"].append(self.span(first, f"batch {batch}", 1, at_ms, 900, trace))
            else:
                service, name = (("catalog", "PUT /items"), ("prices", "quote"), ("search", "index"))[step // 84]
                spans[service].append(self.span(2 + nth, f"{name} {nth}", first, at_ms + 2.6 * step, 30 + nth * 37 % 210, trace,
                                                error="the price list is locked" if nth == 3600 else None))
        self.store("otlp_spans", *(one for service, own in spans.items() for one in span_records(service, *own)))
