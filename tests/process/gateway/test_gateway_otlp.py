"""The gateway takes OTLP in each encoding, keeps its topics, and checks the senders' rights."""
import base64
import gzip
import json
import re
import ssl
import subprocess
import zlib
from concurrent.futures import ThreadPoolExecutor

import grpc
import zstandard

import otlp
from broker import wait_until
from certificates import make_pair
from cli import LIMIT_S
from gateways import GatewayTest, GuardedGatewayTest, gateway_binary
from issuer import Signer
from surroundings import unshare

ENCODINGS = ("protobuf", "json", "grpc")
LINES = otlp.logs("shop", [otlp.line("paid " * 50, otlp.WARN, trace=1, span=2), otlp.line({"cart": [1, 2.5, True, b"\xff"]})], instance="a-1")
SPANS = otlp.traces("shop", [otlp.span(0xab, 2, parent=1, ms=40.5, error="no stock", links=[(0xcd, 3)])])
METRICS = otlp.metrics("shop", [{"name": "heap", "gauge": {"dataPoints": [{"asInt": "7"}]}}])


def stored(test, signal, topic):
    """The key, the headers and the request of each record."""
    return [(one["key"], one["headers"], otlp.from_protobuf(signal, base64.b64decode(one["value_base64"]) if "value_base64" in one else one["value"].encode()))
            for one in test.records(topic)]


def grpc_error(test, *arguments, **more):
    with test.assertRaises(grpc.RpcError) as raised:
        test.receiver.call(*arguments, **more)
    return raised.exception


class Encodings(GatewayTest):
    def test_each_encoding_gives_the_same_records(self):
        receiver = otlp.start(self)
        self.assertNotIn("otlp", " ".join(self.local("topic list").lines()))
        self.assertEqual([receiver.export(request, encoding) for request in (LINES, SPANS) for encoding in ENCODINGS], [{}] * 6)
        self.assertEqual([receiver.export(METRICS, encoding) for encoding in ("protobuf", "grpc")], [{}] * 2)
        self.assertEqual((receiver.post("logs", b"").status, receiver.post("logs", b"{}", "json").json(), receiver.call("logs", b"")), (200, {}, b""))
        self.assertIn(b"no items of this path's signal", receiver.post("logs", json.dumps(SPANS).encode(), "json").body)
        self.node.kill()
        self.node.start()
        self.assertEqual(stored(self, "logs", "otlp_logs.shop"), [("a-1", {"level": "13"}, LINES)] * 3)
        self.assertEqual(stored(self, "metrics", "otlp_metrics"), [(None, {}, METRICS)] * 2)
        self.assertCountEqual(stored(self, "traces", "otlp_spans"), [(otlp.trace_id(0xab), {"service": "shop", "error": "true", "ms": "41"}, SPANS),
                                                                     (otlp.trace_id(0xcd), {"linked-from": otlp.trace_id(0xab)}, {})] * 3)

    def test_packed_chunked_and_encrypted_bodies(self):
        chain, key = make_pair(self.scratch, "front")
        receiver, body = otlp.start(self, "--tls-cert", chain, "--tls-key", key), otlp.to_protobuf(LINES)
        for name, pack in {"gzip": gzip.compress, "deflate": zlib.compress, "zstd": zstandard.compress}.items():
            self.assertEqual([receiver.post_patiently("logs", one, Content_Encoding=name).status for one in (pack(body), body)], [200, 400])
        chunks = (bytes([byte]) for byte in json.dumps(LINES).encode())
        self.assertEqual(receiver.post("logs", chunks, Content_Type="application/json; charset=utf-8").status, 200)
        self.assertEqual(receiver.post("logs", body, tls=ssl.create_default_context(cafile=chain)).status, 200)
        for more in ({"compression": grpc.Compression.Gzip}, {"compression": grpc.Compression.Deflate}, {"trust": chain.read_bytes()}):
            self.assertEqual(receiver.call("logs", body, **more), b"")
        self.assertEqual([one[2] for one in stored(self, "logs", "otlp_logs.shop")], [LINES] * 8)

    def test_errors_and_partial_successes_are_explained_and_counted(self):
        receiver = self.receiver = otlp.start(self)
        front = receiver.gateway
        for status, words, answer in ((400, b"no export request", receiver.post("logs", b"junk")), (400, b'{"code":3,', receiver.post("logs", b"{", "json")),
                                      (415, b"http/protobuf", receiver.post("metrics", b"{}", "json")), (404, b"/v1/traces", receiver.post("", b"")),
                                      (415, b"x-protobuf", receiver.post("logs", b"", Content_Type="text/plain")),
                                      (415, b"gzip", receiver.post("logs", b"", Content_Encoding="br")),
                                      (403, b"web page", receiver.post("logs", b"", Origin="https://page.example")),
                                      (405, b"POST", front.get("/v1/logs", port=receiver.port)), (404, b"no_route", front.post("/v1/logs"))):
            self.assertEqual(answer.status, status, answer.body)
            self.assertIn(words, answer.body)
        error = grpc_error(self, "logs", b"junk")
        self.assertEqual((error.code(), "no export request" in error.details()), (grpc.StatusCode.INVALID_ARGUMENT, True))
        for encoding in ENCODINGS:
            said = receiver.export(otlp.traces("shop", [otlp.span(0, 1), otlp.span(1, 1), otlp.span("abcd", 1)]), encoding)
            self.assertEqual((said["rejectedSpans"], said["errorMessage"].count("bad id")), ("2", 1))
        self.assertEqual([front.metric(f'otlp_{name}_total{{signal="traces"}}') for name in ("requests", "stored", "rejected")], [3, 3, 6])
        self.assertEqual(front.metric('otlp_refusals_total{signal="logs",reason="bad_request"}'), 3)
        front.await_problem("otlp_refused")
        command = "gateway", "status", "--broker", str(self.node.data)
        shown = rf"traces +3 +3 +6 .*{receiver.url}.*bad\s+id"
        wait_until(lambda: re.search(shown, " ".join(self.run_cli(*command).lines())), "the status has the figures")
        self.assertEqual(self.run_cli(*command, "--output", "json").json()["gateways"][0]["otlp"]["metrics"]["refusals"], {"wrong_type": 1})

    def test_a_host_alone_gets_both_usual_ports(self):
        for wrong in ("4318", "http://127.0.0.1", "127.0.0.1:x", ""):
            done = subprocess.run([gateway_binary(), "--broker", self.line, "--otlp", wrong], capture_output=True, text=True, timeout=LIMIT_S)
            self.assertEqual((done.returncode, "--otlp" in done.stderr), (2, True), done.stderr)
        apart = [*unshare("--net"), "sh", "-c", 'PATH=$PATH:/usr/sbin ip link set lo up && exec "$@"', "sh"]
        if subprocess.run([*apart, "true"], capture_output=True).returncode != 0:
            self.skipTest("this machine allows no network namespace")
        log = self.gateway("--otlp", "127.0.0.1", ready=False, before=apart).log()
        self.assertEqual(re.findall(r"--otlp is at (\S+)", log), ["127.0.0.1:4318", "127.0.0.1:4317"])


class Topics(GatewayTest):
    def settings(self):
        return {one["name"]: one["settings"] for one in self.local("topic list --output json").json() if one["name"].startswith("otlp")}

    def test_a_topic_is_created_again_and_never_changed(self):
        self.local("topic create otlp_logs.own --set max.message.bytes=2000 --set retention.bytes=-1")
        own = self.settings()["otlp_logs.own"]
        receiver, ancient = otlp.start(self), otlp.logs("own", [otlp.line("from 1970", time_ns=1)])
        for _ in range(2):
            self.assertEqual(receiver.export(otlp.joined(LINES, ancient), "grpc"), {})
            self.assertEqual(len(self.records("otlp_logs.shop")), 1)
            self.assertLessEqual({"retention.bytes", "message.timestamp.type"}, set(self.settings()["otlp_logs.shop"]))
            self.local("topic delete otlp_logs.shop --yes")
        said = receiver.export(otlp.logs("own", [otlp.line(hex(7**9000))]))
        self.assertEqual((said["rejectedLogRecords"], len(self.records("otlp_logs.own")), self.settings()["otlp_logs.own"]), ("1", 2, own))

    def test_any_name_of_a_service_makes_its_own_topic(self):
        receiver = otlp.start(self)
        names = {"a.b": "a.b", "A C": "a_c-11a3fb85", "..": "__-a3d4a70d", "*.>": "_._-4e223075", "é" * 99: "_" * 63 + "-4f2c12a9", None: "unknown_service"}
        self.assertEqual(receiver.export(otlp.joined(*(otlp.logs(name, [otlp.line("a")]) for name in names))), {})
        self.assertCountEqual(self.settings(), [f"otlp_logs.{label}" for label in names.values()])
        self.assertEqual(receiver.export(otlp.joined(LINES, otlp.logs("a_b", [otlp.line("a")]))), {})

    def test_the_cluster_gets_a_hundred_topics_of_logs(self):
        first, second = otlp.start(self), otlp.start(self)
        self.assertEqual(first.export(otlp.joined(*(otlp.logs(f"s{nth}", [otlp.line("a")]) for nth in range(99)))), {})
        said = second.export(otlp.joined(LINES, *(otlp.logs(name, [otlp.line("a")]) for name in ("s1", "s99"))))
        self.assertEqual((said["rejectedLogRecords"], "otlp_logs.shop" in said["errorMessage"], len(self.settings())), ("2", True, 100))
        self.assertEqual(second.export(SPANS), {})
        second.gateway.await_problem("otlp_topic_limit")
        self.local(wait_until(lambda: re.search("`sluice (topic create.*)`", second.gateway.log()), "the log has the remedy")[1])
        wait_until(lambda: second.export(LINES) == {}, "the lines are stored")
        self.assertEqual(second.gateway.metric('problems{code="otlp_topic_limit"}'), 0)

    def test_gateways_do_not_pass_the_hundred_together(self):
        def export(receiver):
            return receiver.export(otlp.joined(*(otlp.logs(f"s{receiver.port}-{nth}", [otlp.line("a")]) for nth in range(60))))
        with ThreadPoolExecutor() as pool:
            said = list(pool.map(export, [otlp.start(self) for _ in range(3)]))
        self.assertEqual((len(self.settings()), sum(int(one.get("rejectedLogRecords", 0)) for one in said)), (100, 80))


class Rights(GuardedGatewayTest):
    def setUp(self):
        super().setUp()
        self.shop = self.user("shop --produce otlp_logs.shop")
        self.receiver = otlp.start(self, "--trust-proxy", "127.0.0.1")

    def status(self, secret, **more):
        return self.receiver.post_patiently("logs", b"", Authorization=f"Bearer {secret}", **more).status

    def test_each_resource_needs_the_right_of_its_service(self):
        self.assertEqual(self.receiver.post("logs", otlp.to_protobuf(LINES), X_Api_Key=self.shop).status, 503)
        self.local(wait_until(lambda: re.search("`sluice (auth allow front --produce 'otlp_>')`", self.receiver.gateway.log()), "the log has the remedy")[1])
        for own, other in ((LINES, otlp.logs("bank", [otlp.line("a")])), (SPANS, otlp.traces("bank", [otlp.span(7, 1, links=[(8, 1)])]))):
            count, text = self.receiver.export(otlp.joined(other, own), secret=self.shop).values()
            self.assertEqual((count, "auth allow shop --produce otlp_logs.bank" in text), ("1", True))
        self.assertEqual([len(self.records(topic)) for topic in ("otlp_logs.shop", "otlp_logs.bank", "otlp_spans")], [1, 0, 2])
        self.assertEqual(self.receiver.export(otlp.metrics("bank", [{"name": "heap"}]), "grpc", self.shop), {})
        other = self.user("other --produce otlp_metrics")
        wait_until(lambda: self.status(other) == 200, "the gateway knows the user")
        self.assertEqual(self.receiver.export(METRICS, secret=other)["rejectedDataPoints"], "1")
        self.assertEqual(self.receiver.gateway.metric('problems{code="missing_right"}'), 0)

    def test_a_changed_name_stays_with_the_topic_that_rules_name(self):
        self.local("auth allow front --produce 'otlp_>'")
        self.user("reader --consume otlp_logs.c_d")
        old, wide = self.user("old --produce otlp_logs.a_b"), self.user("wide --produce 'otlp_logs.>'")
        self.local("auth deny wide --produce otlp_logs.e_f")
        new = self.user("new --produce otlp_logs.______-fa3c3923")
        wait_until(lambda: self.status(new) == 200, "the gateway knows all rules")
        for secret, name, passes in ((old, "a:b", True), (wide, "c d", True), (wide, "e f", False), (new, "заказы", True), (new, "оплата", False)):
            self.assertEqual(self.receiver.export(otlp.logs(name, [otlp.line("a")]), secret=secret) == {}, passes, name)
        self.assertEqual([len(self.records(f"otlp_logs.{label}")) for label in ("a_b", "c_d", "______-fa3c3923")], [1, 1, 1])
        self.assertEqual(len(self.ok("logs", "c d", SLUICE_BROKER=self.lines["reader"]).lines()), 1)
        self.assertEqual(self.receiver.export(otlp.traces("a:b", [otlp.span(1, 1)]), secret=old), {})
        self.assertEqual([len(self.local(f"trace --service {name} --output json").json()) for name in ("a:b", "a/b")], [1, 0])
        wait_until(lambda: b"otlp_refused" in self.run_cli("status", "--output", "json", "--broker", str(self.node.data)).out, "the status has the refusals")

    def test_only_a_present_login_passes(self):
        self.assertEqual([self.status(one) for one in (self.shop, "", self.shop[:-1], self.admin_secret)], [200, 401, 401, 401])
        self.assertEqual(grpc_error(self, "logs", b"").code(), grpc.StatusCode.UNAUTHENTICATED)
        self.assertEqual(self.status(self.shop, X_Forwarded_For="192.0.2.1", X_Forwarded_Proto="http"), 403)
        begun = self.receiver.gateway.send("POST", "/v1/logs", b"{", port=self.receiver.port, Content_Type="application/json", Content_Length="2", X_Api_Key=self.shop)
        self.local("auth user disable shop")
        wait_until(lambda: self.status(self.shop) == 401, "the login has ended")
        begun.send(b"}")
        self.assertEqual(begun.getresponse().status, 401)

    def test_a_token_has_the_rights_that_the_broker_would_give_it(self):
        self.local("auth allow front --produce 'otlp_>'")
        self.local("auth allow Role:shops --produce otlp_logs.shop")
        tokens = {}
        for name, flag in (("customers", ""), ("pods", "--logins")):
            signer = Signer(f"https://{name}.example")
            (self.scratch / name).write_text(signer.key_set())
            self.local(f"auth issuer add {name} {signer.url} --audience sluice --keys {self.scratch / name} --role groups:a=shops {flag}")
            tokens[name] = signer.token(groups=["a"])
        wait_until(lambda: self.status(tokens["pods"]) == 200, "the gateway knows the issuer")
        self.assertEqual((self.receiver.export(LINES, secret=tokens["pods"]), self.status(tokens["customers"])), ({}, 401))
        self.assertEqual(self.receiver.export(LINES, secret=signer.token())["rejectedLogRecords"], "2")


class Guarding(GatewayTest):
    def test_the_port_follows_the_brokers_policy(self):
        anonymous = otlp.start(self)
        self.local("auth user add boss --role admin")
        self.line = self.local("auth user add front --gateway sluice-gateway --produce 'otlp_>'").lines()[0]
        receiver = otlp.start(self)
        self.assertEqual(receiver.export(LINES), {})
        self.local("auth require login --yes")
        wait_until(lambda: receiver.post("logs", b"").status == 401, "the gateway demands a login")
        self.assertIn(anonymous.post("logs", otlp.to_protobuf(LINES)).status, (401, 503))
