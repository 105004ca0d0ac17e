"""OpenTelemetry's collector reads the topics with the settings of docs/operate/telemetry.md, and sends everything on."""
import base64
import gzip
import http.server
import json
import re
import threading

import otlp
from broker import spawn
from gateways import GuardedGatewayTest
from telemetry.programs import collector_program, java_folder, js_folder, python_programs
from telemetry.site import TelemetryTest, block_of

PAGE = "operate/telemetry.md"
FIELDS = {"traces": ("Spans", "spans"), "logs": ("Logs", "logRecords"), "metrics": ("Metrics", "metrics")}


def items_of(signal, body):
    """Each span, line or metric of a request, as the service's name and a text with all its fields."""
    kind, field = FIELDS[signal]
    for resource in otlp.from_protobuf(signal, body).get(f"resource{kind}", []):
        origin = {one["key"]: one["value"] for one in resource["resource"]["attributes"]}
        for scope in resource.get(f"scope{kind}", []):
            for item in scope.get(field, []):
                yield origin["service.name"]["stringValue"], json.dumps([origin, otlp.given_only(**item)], sort_keys=True)


class Store(http.server.BaseHTTPRequestHandler):
    """Stands in for Jaeger, Loki and a vendor."""

    def do_POST(self):
        body, signal = gzip.decompress(self.rfile.read(int(self.headers["Content-Length"]))), self.path.rsplit("/", 1)[1]
        is_down = self.server.is_down
        with self.server.lock:
            (self.server.refused if is_down else self.server.items[signal]).extend(items_of(signal, body))
        self.send_response(503 if is_down else 200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_):
        pass


class CollectorTest(TelemetryTest):
    def setUp(self):
        super().setUp()
        store = self.store = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Store))
        store.items, store.refused, store.is_down, store.lock = {signal: [] for signal in FIELDS}, [], False, threading.Lock()
        threading.Thread(target=store.serve_forever, daemon=True).start()
        self.addCleanup(store.shutdown)

    def collector(self, *headings, secret=""):
        """The collector merges the blocks of these headings."""
        flags, log = [], self.scratch / f"collector-{next(self.numbers)}.log"
        for nth, heading in enumerate(("Jaeger and Loki", *headings)):
            text = re.sub(r"https?://[\w.:]+", f"http://127.0.0.1:{self.store.server_port}", block_of(heading, "yaml", PAGE))
            (self.scratch / f"{nth}.yaml").write_text(text.replace("/etc/otelcol", str(self.scratch)))
            flags += ["--config", self.scratch / f"{nth}.yaml"]
        with open(log, "wb") as output:
            process = spawn(["env", f"SLUICE_SECRET={secret}", "VENDOR_KEY=key", collector_program(), *flags], output)
        self.addCleanup(self._end_process, process)
        self.outputs[process] = log
        self.until(lambda: "Everything is ready" in self.output_of(process) or process.poll() is not None, "the collector runs")
        self.assertIsNone(process.poll(), self.output_of(process))
        return process

    def await_all(self, signal, *topics):
        """Returns the services."""
        values = [base64.b64decode(one["value_base64"]) if "value_base64" in one else one["value"].encode()
                  for topic in topics for one in self.records(topic)]
        with self.store.lock:
            stored = [item for value in values for item in items_of(signal, value)]
        self.until(lambda: len(self.store.items[signal]) >= len(stored), f"the store has {len(stored)} items of {topics}")
        self.assertCountEqual(self.store.items[signal], stored)
        return {service for service, _ in stored}


class Everything(CollectorTest):
    needs = [collector_program, java_folder, js_folder, python_programs]

    def test_the_collector_reads_what_all_sdks_have_sent(self):
        collector = self.collector("A vendor")
        self.open_gateway()
        for topic in ("orders.paid", "invoices", "mail"):
            self.topic(topic)
        shop, billing = self.shop(), self.billing()
        self.order("apples")
        self.finish(self.python("service run ledger --traces -- opentelemetry-instrument python relay.py ledger invoices mail".split()))
        self.finish(self.javascript(OTEL_EXPORTER_OTLP_PROTOCOL="http/json", OTEL_EXPORTER_OTLP_METRICS_PROTOCOL="http/protobuf"))
        self.stop(shop)
        self.stop(billing)

        self.assertEqual([one["value"] for one in self.records("otlp_spans") if "linked-from" in one["headers"]], [""])
        services = {"shop", "billing", "ledger", "checkout"}
        self.assertEqual(self.await_all("traces", "otlp_spans"), services)
        self.assertEqual(self.await_all("logs", *(f"otlp_logs.{name}" for name in services)), services)
        self.assertGreaterEqual(self.await_all("metrics", "otlp_metrics"), {"shop", "checkout"})
        self.assertNotIn("\terror\t", self.output_of(collector))
        for topic in ("otlp_spans", "otlp_metrics"):  # the collector came first, and must not have made them
            self.assertIn(b"LogAppendTime", self.local(f"topic describe {topic}").out)


class Outage(CollectorTest, GuardedGatewayTest):
    needs = [collector_program]

    def test_a_collector_with_a_login_loses_nothing_if_it_dies_while_the_store_is_down(self):
        self.line = self.local("auth user add telemetry --gateway sluice-gateway --produce 'otlp_>'").lines()[0]
        receiver, shop = otlp.start(self), self.user("shop --produce otlp_logs.shop")
        receiver.export(otlp.traces("shop", [otlp.span(nth, 1) for nth in range(1, 101)]), secret=shop)
        receiver.export(otlp.logs("shop", [otlp.line("paid")]), secret=shop)
        added = self.local(block_of("With a login", page=PAGE).removeprefix("sluice ").replace("/etc/otelcol", str(self.scratch)))
        secret = re.search(r"sasl.password=(\S+)", added.out.decode())[1]

        self.store.is_down = True
        first = self.collector("With a login", secret=secret)
        self.until(lambda: len(self.store.refused) > len(set(self.store.refused)), "the collector tries again")
        first.kill()
        first.wait()
        self.store.is_down = False
        self.collector("With a login", secret=secret)
        self.assertEqual([self.await_all("traces", "otlp_spans"), self.await_all("logs", "otlp_logs.shop")], [{"shop"}] * 2)
        self.assertEqual(len(self.store.items["traces"]), 100)
