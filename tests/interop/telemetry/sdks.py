"""OpenTelemetry's SDKs send unmodified, in each of their encodings. Only their own variables choose the way."""
import re
import subprocess

from certificates import make_pair
from gateways import GuardedGatewayTest
from telemetry.programs import java_folder, js_folder, python_programs
from telemetry.site import SOON, TelemetryTest, block_of

TRACE, CALLER = "00a56e16726ca9d8b346b385c287dd0c", "00f067aa0ba902b7"
TRACEPARENT = f"00-{TRACE}-{CALLER}-01"
AGENT_COMPLAINT = re.compile(r"(?:WARN|ERROR) io\.opentelemetry\.(?!sdk.resources).*\n.*")
GZIP = {"OTEL_EXPORTER_OTLP_COMPRESSION": "gzip"}


def protocol(name):
    return {"OTEL_EXPORTER_OTLP_PROTOCOL": name}


class Ways:
    """`check` runs a program with some variables, and compares what has arrived. USUAL is its default protocol."""

    USUAL, JSON = "http/protobuf", protocol("http/json")

    def send(self, variables):
        self.open_gateway()
        self.check(**variables)

    def choose(self, name):
        return {} if name == self.USUAL else protocol(name)

    def test_protobuf(self):
        self.send(self.choose("http/protobuf"))

    def test_protobuf_with_gzip(self):
        self.send(protocol("http/protobuf") | GZIP)

    def test_grpc(self):
        self.send(self.choose("grpc"))

    def test_grpc_with_gzip(self):
        self.send(protocol("grpc") | GZIP)


class WaysWithJson(Ways):
    def test_json(self):
        self.send(self.JSON | {"OTEL_METRICS_EXPORTER": "none"})

    def test_json_with_gzip(self):
        self.send(self.JSON | GZIP | {"OTEL_METRICS_EXPORTER": "none"})


class Checks(TelemetryTest):
    def stored(self, topic):
        return self.local(f"consume {topic}").out

    def check_checkout(self, start, **variables):
        said = self.finish(start(OTEL_LOG_LEVEL="warn", **variables))
        trace, outer, inner = re.search(r"^(\w{32}) (\w{16}) (\w{16})$", said, re.MULTILINE).groups()
        self.assertNotRegex(said, r"(?i)error|fail|partial")
        spans = self.local(f"trace {trace} --output json").json()["spans"]
        self.assertEqual([[one[key] for key in ("service", "name", "span_id", "parent_id", "message", "attributes", "marks")] for one in spans],
                         [["checkout", "checkout", outer, None, None, {}, []], ["checkout", "charge", inner, outer, "refused", {"cents": 240}, []]])
        self.assertEqual([(one["level"], one["message"], one["span_id"], one["instance"]) for one in self.lines_of(trace)],
                         [("warn", "the card of Zoë is refused", inner, spans[0]["instance"])])
        self.assertRegex(spans[0]["instance"], "^checkout")
        if "OTEL_METRICS_EXPORTER" not in variables:
            self.assertIn(b"checkouts", self.stored("otlp_metrics"))

    def check_shop(self, **variables):
        self.local("topic create orders.paid --partitions 1")
        shop = self.shop(**variables)
        record = self.order("Äpfel", traceparent=TRACEPARENT)
        self.assertEqual(AGENT_COMPLAINT.findall(self.stop(shop)), [])
        call, publish = self.local(f"trace {TRACE} --output json").json()["spans"]
        self.assertEqual((call["service"], call["name"], call["parent_id"]), ("shop", "POST /orders", CALLER))
        self.assertRegex(call["instance"], "^shop")
        self.assertEqual((publish["kind"], publish["parent_id"], publish["record"]), ("producer", call["span_id"], record))
        self.assertEqual([(one["level"], one["message"]) for one in self.lines_of(TRACE)], [("info", "paid for Äpfel")])
        self.assertIn(b"http.server.request.duration", self.stored("otlp_metrics"))
        for topic in ("otlp_spans", "otlp_logs.shop", "otlp_metrics"):
            self.assertEqual((b"process.pid" in self.stored(topic), b"-javaagent:" in self.stored(topic)), (True, False), topic)

    def check_billing(self, **variables):
        self.local("produce orders.paid --create --header tracestate=shop=7", given=b"apples\n", TRACEPARENT=TRACEPARENT)
        billing = self.billing(**variables)
        self.until(lambda: "billed" in self.output_of(billing), "the order is billed")
        billing.terminate()
        self.assertNotRegex(self.finish(billing), r"\[(Error|Warning)\]")
        spans = self.local(f"trace {TRACE} --output json").json()["spans"]
        self.assertEqual([(one["depth"], one["name"], one["record"]) for one in spans], [
            (0, "orders.paid process", "orders.paid/0/0"), (1, "price request", None), (2, "price reply", None), (1, "invoices publish", "invoices/0/0")])
        self.assertEqual((spans[0]["service"], spans[0]["parent_id"]), ("billing", CALLER))
        self.assertEqual(self.records("invoices")[0]["headers"], {"traceparent": f"00-{TRACE}-{spans[3]['span_id']}-01", "tracestate": "shop=7"})
        self.assertEqual([(one["message"], one["instance"]) for one in self.lines_of(TRACE)], [("billed orders.paid/0/0", spans[0]["instance"])])


class Python(WaysWithJson, Checks):
    needs = [python_programs]
    USUAL, JSON = "grpc", {"OTEL_TRACES_EXPORTER": "otlp_json_http", "OTEL_LOGS_EXPORTER": "otlp_json_http"}

    def check(self, **variables):
        self.check_checkout(self.python, **variables)


class JavaScript(WaysWithJson, Checks):
    needs = [js_folder]

    def check(self, **variables):
        self.check_checkout(self.javascript, **variables)


class Java(Ways, Checks):
    needs = [java_folder]
    check = Checks.check_shop


class Cpp(WaysWithJson, Checks):
    needs = []
    check = Checks.check_billing
    test_protobuf_with_gzip = test_json_with_gzip = None  # Debian builds the exporter for HTTP without gzip


class Login(Checks, GuardedGatewayTest):
    """The gateway has TLS, and the variables are those of the manual."""

    needs = [python_programs, js_folder, java_folder]

    def setUp(self):
        super().setUp()
        self.line = self.local("auth user add telemetry --gateway sluice-gateway --produce 'otlp_>'").lines()[0]
        certificate, key = make_pair(self.scratch, "gateway")
        self.open_gateway("--tls-cert", certificate, "--tls-key", key)
        secret = self.user("checkout --serve checkout --produce otlp_logs.checkout")
        exports = block_of("Another host, and a login").replace("gateway.example.org", "localhost").replace("/etc/sluice/ca.pem", str(certificate))
        said = subprocess.check_output(["/bin/sh", "-c", exports + "env"], env={"SECRET": secret}, text=True)
        self.variables = dict(re.findall(r"^(OTEL_\w+)=(.*)", said, re.MULTILINE)) | {"SLUICE_BROKER": self.lines["checkout"]}

    def test_python_with_grpc(self):
        self.check_checkout(self.python, **self.variables)

    def test_javascript_with_http(self):
        self.check_checkout(self.javascript, **self.variables)

    def test_java_with_http(self):
        shop = self.shop("service run checkout --traces -- java -javaagent:opentelemetry-javaagent.jar -jar shop.jar".split(), **SOON, **self.variables)
        self.order("", traceparent=TRACEPARENT)  # it fails before it needs a login for Kafka
        self.until(lambda: AGENT_COMPLAINT.search(self.output_of(shop)) or self.records("otlp_spans"), "the agent has sent the span")
        self.assertEqual(AGENT_COMPLAINT.findall(self.stop(shop)), [])
        self.assertEqual([one["message"] for one in self.lines_of(TRACE)], ["the order has failed"])
        self.assertIn(b"http.server.request.duration", self.stored("otlp_metrics"))

    def test_an_sdk_without_the_secret_reports_the_refusal(self):
        del self.variables["OTEL_EXPORTER_OTLP_HEADERS"]
        self.assertIn("Unauthorized", self.finish(self.javascript(OTEL_LOG_LEVEL="warn", **self.variables)))
        self.assertNotIn(b"otlp_", self.local("topic list").out)
