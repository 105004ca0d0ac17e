"""`sluice rollout` judges real calls, in each source of evidence."""
import itertools
import os
import pathlib
import re

import otlp
from broker import wait_until
from cli import binary
from gateways import GatewayTest, GuardedGatewayTest
from rollouts import FAILURE, Rollout, RolloutSetUp

PAGE = (pathlib.Path(__file__).resolve().parents[3] / "docs/operate/rollout.md").read_text()
BRIEF = "--steps 50,100 --each 200ms --min-calls 5"


class RolloutInCi(RolloutSetUp, GuardedGatewayTest):
    def test_the_commands_of_the_manual_take_a_bad_version_back_and_pass_its_repair(self):
        self.serve_calls()
        self.user(re.search(r"^sluice auth user create (.*)", PAGE, re.MULTILINE)[1])
        job = {"SLUICE_BROKER": self.lines["ci"], "PATH": f"{self.scratch}:{os.environ['PATH']}"}
        (self.scratch / "kubectl").write_text(f'#!/bin/sh\necho "$* at $({binary()} service route orders)"\n')
        (self.scratch / "kubectl").chmod(0o755)
        self.new.says("/orders", FAILURE)
        typed = re.search(r"^sluice rollout orders 1.5.0 (.*)", PAGE, re.MULTILINE)[1]
        done = Rollout(self, typed, **job).ends(3, "apply -f orders-1.5.0.yaml at 1.5.0=0, *=100")
        self.assertRegex(done.out.decode(), r"^ 5 %  going back: \d+ of \d+ calls failed; 1.4.2: 0 of [\d,]+\n      1.5.0 gets no calls any more.  next: ")
        self.assertIn("evidence: sluice-gateway.access\n", done.err)
        self.assertEqual({(one["version"], one["status"]) for one in self.follow_advice(done, **job).json_lines()}, {("1.5.0", 500)})
        self.assertEqual(self.split(), "1.5.0=0, *=100")

        self.new.scripts.clear()
        self.logged(trace_id=self.gateways[0].get("/behind-the-failures").json()["trace_id"])
        events = Rollout(self, f"{BRIEF} --output json", **job).ends(0).json_lines()
        self.assertEqual([(one["event"], one["percent"]) for one in events], [("step", 50), ("passed", 50), ("step", 100), ("passed", 100), ("done", 100)])
        self.assertGreaterEqual(events[-1]["evidence"][0]["calls"], 10)
        self.assertEqual(self.local("auth status --output json").json()["denials"], [])

        self.user("blind --serve orders --call orders --monitor")
        Rollout(self, version="1.6", SLUICE_BROKER=self.lines["blind"]).ends(1, "no evidence")
        self.user("caller --call orders")
        Rollout(self, "--min-calls 0", "1.6", SLUICE_BROKER=self.lines["caller"]).ends(78)
        self.assertEqual(self.split(), "1.5.0=100, *=0")


class RolloutOfHiddenFailures(RolloutSetUp, GatewayTest):
    def test_retries_and_ejection_do_not_hide_refused_connections(self):
        self.service(Meta={"version": "1.4.2"})  # none of two instances is ejected
        self.serve_calls()
        self.ok("service", "route", "orders", "--split", "1.4.2=100")
        self.refuse_connections()
        call = self.follow_advice(Rollout(self).ends(3, "calls failed")).json_lines()[0]
        self.assertEqual((call["status"], call["version"], call["retried_from"][0]["version"]), (200, "1.4.2", "1.5.0"))

    def test_a_version_that_answers_404_goes_back_and_gets_no_retry(self):
        self.serve_calls(a_second=30)
        self.new.says("/orders", FAILURE.replace(b"500", b"404"))
        done = Rollout(self, "--steps 50 --each 5s --min-calls 30").ends(3, "got a client error (4xx); 1.4.2: 0 of")
        self.assertEqual({one["status"] for one in self.follow_advice(done).json_lines()}, {404})
        wait_until(lambda: all(self.gateways[0].get("/orders").status == 200 for _ in range(30)), "the gateway has the split")
        self.old.says("/orders/cut", b"")
        self.assertEqual(self.gateways[0].get("/orders/cut").status, 502)
        self.assertEqual([one.seen.count(("GET", "/orders/cut")) for one in (self.old, self.new)], [2, 0])

    def test_calls_that_hang_count_before_they_end(self):
        self.serve_calls(a_second=10)
        self.route("orders", service="orders", deadline_ms=300_000)
        self.new.hangs("/orders")
        Rollout(self, "--steps 50").ends(3, "calls hang")


class RolloutWithoutRoutes(RolloutSetUp, GatewayTest):
    def test_only_the_server_spans_of_the_version_count_whatever_their_clock_says(self):
        receiver, ids = otlp.start(self), itertools.count(1)

        def spans(count, service="orders", version="1.5.0", kind=otlp.SERVER, error="no stock"):
            return otlp.traces(service, [otlp.span(next(ids), 1, kind=kind, error=error, start_ns=10**18) for _ in range(count)], version=version)
        self.register("1.4.2", "1.5.0")
        receiver.export(spans(9))
        rollout = Rollout(self).says("gets 5 %")
        for request in (spans(9, kind=otlp.CLIENT), spans(9, service="stock"), spans(9, version="1.4.2", error=None), spans(3)):
            receiver.export(request)
        done = rollout.ends(3, "3 of 3 calls failed")
        self.assertEqual(done.lines()[-1], "      1.5.0 gets no calls any more.  next: sluice trace --service orders --version 1.5.0 --errors")
        self.assertIn(otlp.trace_id(next(ids) - 1), self.follow_advice(done).out.decode())

    def test_the_spans_of_health_checks_and_preflights_are_no_evidence_but_those_with_4xx_are(self):
        receiver, checked, parents = otlp.start(self), self.service("checked"), []
        checked.scripts["/health"] = lambda call: parents.append(call.headers["traceparent"])
        self.ok("service", "register", "other", "--address", f"127.0.0.1:{checked.port}", "--check", "/health", "--check-every", "1")
        wait_until(lambda: parents, "a check")
        self.assertRegex(str(parents[0]), "^00-[0-9a-f]{32}-[0-9a-f]{16}-00$")
        self.register("1.4.2", "1.5.0")
        sound = otlp.traces("orders", [otlp.span(1, 1, kind=otlp.SERVER)] * 100, version="1.4.2")
        receiver.export(sound)
        rollout = Rollout(self).says("gets 5 %")
        receiver.export(sound)
        spans = [otlp.span(parents[0][3:35], 1, kind=otlp.SERVER), otlp.span(1, 1, "/grpc.health.v1.Health/Check", kind=otlp.SERVER)]
        spans += [otlp.span(1, 1, kind=otlp.SERVER, attributes=one) for one in (
            {"user_agent.original": "Consul Health Check"}, {"http.user_agent": "kube-probe/1.31"},
            {"http.request.method": "OPTIONS", "http.response.status_code": 204}, {"http.method": "OPTIONS"},
            {"http.request.method": "OPTIONS", "http.response.status_code": 401}, {"http.status_code": "404"}, {"rpc.grpc.status_code": 16})]
        receiver.export(otlp.traces("orders", spans * 3, version="1.5.0"))
        rollout.ends(3, "9 of 9 calls got a client error")

    def test_requests(self):
        self.start("reply", "orders.price", "--echo", "--register", "--version", "1.4.2")
        self.start("reply", "orders.price", "--command", "false", "--register", "--version", "1.5.0")
        wait_until(lambda: {"1.4.2", "1.5.0"} <= {one["version"] for one in self.ok("service", "requests", "--output", "json").json()}, "both serve")
        self.repeat(lambda: self.run_cli("request", "orders.price", "x"), a_second=10)
        self.assertIn(b"1.5.0", self.follow_advice(Rollout(self, "--steps 50").ends(3, "calls failed")).out)
