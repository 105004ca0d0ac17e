"""Routes with --service: what a service gets, how bodies stream, and what happens when instances fail."""
import concurrent.futures
import hashlib
import http.client
import json
import re
import socket
import subprocess
import threading

from broker import wait_until
from cli import LIMIT_S
from gateways import GatewayTest, read_until

PARENT = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"


class ForwardingTest(GatewayTest):
    def setUp(self):
        super().setUp()
        self.orders = self.service()
        self.route("orders", service="orders")
        self.front = self.gateway()


class Requests(ForwardingTest):
    def test_a_service_gets_the_call_as_it_was_sent(self):
        seen = self.front.ask("PUT", "/orders//a%2Fb;c?secret=1", b"\0body", Host="Shop.example:81", X_Own="x", traceparent=PARENT).json()
        self.assertEqual((seen["method"], seen["target"], seen["body"]), ("PUT", "/orders//a%2Fb;c?secret=1", "\0body"))
        self.assertEqual(seen["headers"], {"host": "Shop.example:81", "accept-encoding": "identity", "x-own": "x", "traceparent": PARENT,
                                           "x-forwarded-for": "127.0.0.1", "x-forwarded-host": "Shop.example:81", "x-forwarded-proto": "http",
                                           "sluice-principal": "User:ANONYMOUS", "content-length": "5"})
        entry = self.logged(route="orders", method="PUT", path="/orders//a%2Fb;c", status=200, reason=None, bytes_in=5, address="127.0.0.1",
                            service="orders", instance=f"orders-{self.orders.port}", trace_id=PARENT.split("-")[1])
        self.assertNotIn("secret", json.dumps(entry))
        self.route("api", service="orders", strip=True)
        self.assertEqual([self.front.get(path).json()["target"] for path in ("/api", "/api?a", "/api/b/")], ["/", "/?a", "/b/"])

    def test_a_caller_can_neither_forge_nor_remove_the_gateways_headers(self):
        names = ("Sluice-Principal", "sluice_principal", "Forwarded", "X_Forwarded_For", "X-Forwarded-Port", "X-Original-URL", "X-HTTP-Method-Override",
                 "Transfer_Encoding", "Hop", "Upgrade", "traceparent", "tracestate")
        seen = self.front.get("/orders", headers=dict.fromkeys(names, "forged"), Connection="upgrade, hop, Sluice-Principal, X-Forwarded-For").json()
        self.assertNotIn("forged", json.dumps(seen))
        self.assertEqual((seen["headers"]["sluice-principal"], seen["headers"]["x-forwarded-for"]), ("User:ANONYMOUS", "127.0.0.1"))
        self.assertRegex(seen["headers"]["traceparent"], r"^00-([0-9a-f]{16})[0-9a-f]{16}-\1-01$")

    def test_the_trace_ratio_reaches_the_service(self):
        front = self.gateway("--trace-ratio", "0")
        self.assertEqual([front.get("/orders", **own).json()["headers"]["traceparent"][-2:] for own in ({}, {"traceparent": PARENT})], ["00", "01"])

    def test_a_refused_preflight_names_its_flag(self):
        self.route("closed", service="orders", allow=["acme"])
        self.route("narrow", service="orders", methods=["PUT"])
        for name, status in (("closed", 401), ("narrow", 405), ("orders", 200)):
            answer = self.front.ask("OPTIONS", f"/{name}", Origin="https://shop.example", Access_Control_Request_Method="PUT")
            self.assertEqual((answer.status, b"--origin" in answer.body), (status, status != 200))
        self.assertIn("route set closed --origin", self.logged(route="closed")["detail"])
        self.assertEqual(self.orders.seen, [("OPTIONS", "/orders")])

    def test_any_method_passes(self):
        self.assertEqual(self.front.ask("QUERY", "/orders", b"a").json()["method"], "QUERY")

    def test_nobody_inherits_the_login_of_a_connection(self):
        for scheme in ("NTLM", "Negotiate"):
            self.assertNotEqual(self.front.get("/orders", Authorization=f"{scheme} x").json()["peer"], self.front.get("/orders").json()["peer"])

    def test_a_caller_may_close_its_side(self):
        def answer():
            with self.front.paused():
                caller = self.front.connect(b"POST /orders HTTP/1.1\r\nHost: h\r\nContent-Length: 4\r\n\r\nhalf")
                caller.shutdown(socket.SHUT_WR)
            return read_until(caller)
        self.assertIn(b'"body": "half"', wait_until(answer, "the service answers within its second"))

    def test_a_wish_for_h2c_is_ignored(self):
        wish = b"POST /orders HTTP/1.1\r\nHost: h\r\nConnection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AA\r\nContent-Length: 3\r\n\r\n"
        answers = read_until(self.front.connect(wish + b"one" + wish + b"two" + b"GET /orders HTTP/1.0\r\n\r\n"))
        self.assertEqual(re.findall(rb'"body": "(\w*)"', answers), [b"one", b"two", b""])
        self.assertNotIn(b"h2c", answers)

    def test_no_body_becomes_a_request(self):
        hidden = b"GET /orders/hidden HTTP/1.1\r\nHost: h\r\n\r\n"
        for head, statuses in ((b"POST /none HTTP/1.1\r\nContent-Length: %d" % len(hidden), [b"404", b"200"]),
                               (b"GET /orders HTTP/1.1\r\nConnection: content-length\r\nContent-Length: %d" % len(hidden), [b"200", b"200"]),
                               (b"POST /orders HTTP/1.1\r\nContent-Length: 0\r\nTransfer-Encoding: chunked", [b"400"]),
                               (b"POST /orders HTTP/1.1\r\nTransfer-Encoding: chunked", [b"400"])):
            answers = read_until(self.front.connect(head + b"\r\nHost: h\r\n\r\n" + hidden + b"GET /orders HTTP/1.0\r\n\r\n"))
            self.assertEqual(re.findall(rb"HTTP/1.1 (\d+)", answers), statuses, head)
        self.assertNotIn(("GET", "/orders/hidden"), self.orders.seen)

    def test_only_an_admitted_call_gets_100_continue(self):
        head = b"PUT %s HTTP/1.1\r\nHost: h\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n"
        self.assertRegex(read_until(self.front.connect(head % b"/none"), b"\r\n\r\n"), rb"(?s)^HTTP/1.1 404.*Connection: close")
        admitted = self.front.connect(head % b"/orders")
        self.assertEqual(read_until(admitted, b"\r\n\r\n"), b"HTTP/1.1 100 Continue\r\n\r\n")
        admitted.sendall(b"x")
        self.assertIn(b"200 OK", read_until(admitted, b'"body": "x"'))

    def test_http2_becomes_http1(self):
        command = ["curl", "-sS", "--http2-prior-knowledge", "-T-", "-HCookie: a=1", "-HCookie: b=2", f"http://127.0.0.1:{self.front.port}/orders?ü"]
        seen = json.loads(subprocess.run(command, input=b"x" * 1_000_000, capture_output=True, check=True, timeout=LIMIT_S).stdout)
        self.assertEqual((seen["target"].upper(), seen["headers"]["cookie"], len(seen["body"])), ("/ORDERS?%C3%BC", "a=1; b=2", 1_000_000))

    def test_a_bad_route_keeps_its_path_from_a_shorter_one(self):
        for value in ('{"path": "/orders/admin", "service": "orders", "public": true, "newer": 1}', "junk"):
            self.put("route/admin", value)
            self.assertEqual(self.front.get("/orders/admin/x").refusal, (503, "bad_route"))
        self.front.await_problem("bad_route")
        self.assertEqual(self.front.get("/orders/%41dmin").refusal, (400, "bad_path"))
        self.route("admin", path="/orders/admin", service="orders", methods=["PUT"])
        wrong = self.front.get("/orders/admin")
        self.assertEqual((wrong.refusal, wrong.headers["Allow"], self.orders.seen), ((405, "wrong_method"), "PUT", []))
        self.assertEqual(self.front.metric('problems{code="bad_route"}'), 0)


class Answers(ForwardingTest):
    def test_both_bodies_stream_at_once(self):
        def shout(call):
            call.wfile.write(b"HTTP/1.1 200 OK\r\nSet-Cookie: a=1\r\nSet-Cookie: b=2\r\nConnection: close, Hop\r\nHop: x\r\n\r\n")
            call.wfile.writelines(piece.upper() for piece in call.pieces())
        self.orders.scripts["/orders"] = shout
        caller = self.front.connect(b"POST /orders HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\n")
        self.assertIn(b"\r\nSet-Cookie: a=1\r\nSet-Cookie: b=2\r\nDate: ", read_until(caller, b"\r\n\r\n"))
        for chunk in (b"1\r\na\r\n", b"1\r\nb\r\n", b"0\r\n\r\n"):
            caller.sendall(chunk)
            self.assertEqual(read_until(caller, chunk.upper()), chunk.upper())

    def test_a_broken_answer_never_looks_whole(self):
        self.orders.says("/orders", b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n")
        self.assertRaises(http.client.IncompleteRead, self.front.get, "/orders")
        self.assertEqual(self.front.metric('failed_calls_total{route="orders"}'), 1)
        for answer in (b"SSH-2.0\r\n", b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nx\r\n",
                       b"HTTP/1.1 200 OK\r\nA: b\rC: d\r\n\r\n", b"HTTP/1.1 101 X\r\nConnection: upgrade\r\nUpgrade: websocket\r\n\r\n"):
            self.orders.says("/orders", answer)
            self.assertEqual(self.front.get("/orders").refusal, (502, "bad_answer"))

    def test_an_early_refusal_reaches_a_caller_that_still_sends(self):
        self.orders.says("/orders", b"HTTP/1.1 413 No\r\nContent-Length: 2\r\n\r\nno", early=True)
        self.assertEqual(self.front.post("/orders", bytes(20 << 20)).body, b"no")

    def test_head_keeps_the_length(self):
        answers = read_until(self.front.connect(b"HEAD /orders HTTP/1.1\r\nHost: h\r\n\r\nHEAD /none HTTP/1.0\r\n\r\n"))
        self.assertRegex(answers, rb"(?s)^HTTP/1.1 200.*Content-Length: \d{3}\r\n\r\nHTTP/1.1 404.*\r\n\r\n$")

    def test_a_tunnel_needs_the_services_consent_and_ends_with_its_route(self):
        wish = b"GET /orders HTTP/1.1\r\nHost: h\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n"
        self.assertIn(b"no_route", read_until(self.front.connect(wish + b"GET /hidden HTTP/1.0\r\n\r\n")))
        self.orders.echoes_in_tunnel("/orders")
        tunnel = self.front.connect(wish + b"early\n")
        self.assertIn(b"101 Switching Protocols", read_until(tunnel, b"\r\n\r\nearly\n"))
        self.route("other", service="orders")
        tunnel.sendall(b"later\n")
        self.assertEqual(read_until(tunnel, b"\n"), b"later\n")
        self.route("orders", service="orders", sticky=True)
        self.assertEqual(read_until(tunnel), b"")

    def test_a_caller_that_leaves_frees_the_service(self):
        self.orders.hangs("/orders")
        caller = self.front.send("GET", "/orders")
        wait_until(lambda: self.orders.seen, "the service has the call")
        caller.close()
        self.assertLess(self.logged(status=499, reason="caller_left")["ms"], 30_000)
        wait_until(lambda: not self.orders.connections, "its connection has ended")


class Failures(ForwardingTest):
    def test_only_what_is_safe_is_repeated(self):
        services = [self.orders, *(self.service() for _ in range(3))]
        wait_until(lambda: self.front.get("/orders").json()["port"] == services[-1].port, "the gateway knows all instances")
        self.route("quick", service="orders", deadline_ms=100)
        for service in services:
            service.says("/orders/drop", b"")
            service.hangs("/quick")
        for method, path, body, refusal, tries in (("GET", "/orders/drop", None, (502, "bad_answer"), 3), ("PUT", "/orders/drop", b"x", (502, "bad_answer"), 1),
                                                   ("POST", "/orders/drop", b"", (502, "bad_answer"), 1), ("GET", "/quick", None, (504, "timed_out"), 1)):
            self.assertEqual(self.front.ask(method, path, body).refusal, refusal)
            self.assertEqual(wait_until(lambda: [count for one in services if (count := one.seen.count((method, path)))], "it has come"), [1] * tries)

    def test_a_failed_connect_goes_elsewhere_and_errors_name_no_address(self):
        with socket.socket() as closed:
            closed.bind(("127.0.0.1", 0))
            for name in ("orders", "dead"):
                self.platform().register(name, f"{name}-closed", Address="127.0.0.1", Port=closed.getsockname()[1])
            self.route("dead", service="dead")
            self.assertEqual({self.front.post("/orders", b"x").json()["body"] for _ in range(20)}, {"x"})
            answer = self.front.get("/dead")
        self.assertEqual(answer.refusal, (502, "unreachable"))
        self.assertNotIn(b"127.0.0.1", answer.body)
        self.assertIn("127.0.0.1", self.logged(trace_id=answer.json()["trace_id"])["detail"])
        self.route("missing", service="missing")
        self.assertEqual(self.front.get("/missing").refusal, (503, "unavailable"))
        self.front.await_problem("no_instance")

    def test_a_500_ejects_nobody_and_a_503_does(self):
        others = [self.service(), self.service()]
        wait_until(lambda: self.front.get("/orders").json()["port"] == others[-1].port, "the gateway knows all instances")
        for status, calls in ((500, 20), (503, 5)):
            self.orders.says("/orders/x", b"HTTP/1.1 %d X\r\n\r\n" % status)
            statuses = (self.front.get("/orders/x").status for _ in range(2000))
            self.assertTrue(all(status in statuses for _ in range(calls)))
        self.assertEqual({self.front.get("/orders/x").status for _ in range(30)}, {200})

    def test_quick_errors_attract_no_calls(self):
        def work(call):
            hashlib.pbkdf2_hmac("sha256", b"", b"", 30_000)
            call.wfile.write(b"HTTP/1.1 204 Done\r\nConnection: close\r\n\r\n")
        for status in (404, 500):
            name = f"half{status}"
            self.service(name).scripts[f"/{name}"] = work
            self.service(name).says(f"/{name}", b"HTTP/1.1 %d X\r\n\r\n" % status)
            self.route(name, service=name)
            wait_until(lambda: self.front.get(f"/{name}").status == 204, "the route is in force")
            statuses = [self.front.get(f"/{name}").status for _ in range(200)]
            self.assertGreater(min(statuses.count(204), statuses.count(status)), 55)

    def test_sticky_keeps_a_caller_in_one_part_of_a_split(self):
        ports = {self.service("split", Meta={"version": version}).port for version in ("1.0.0", "2.0.0")}
        self.ok("service", "route", "split", "--split", "2.*=50")
        self.route("split", service="split", sticky=True)
        chosen = [{self.front.get("/split", source=f"127.0.1.{nth}").json()["port"] for _ in range(4)} for nth in range(1, 13)]
        self.assertEqual(({len(one) for one in chosen}, set().union(*chosen)), ({1}, ports))

    def test_affinity_keeps_a_caller_at_one_instance_through_any_gateway(self):
        services = [self.service("chat") for _ in range(2)]
        self.route("chat", service="chat", affinity=True)
        fronts = [self.front, self.gateway()] * 2
        chosen = [{front.get("/chat", source=f"127.0.1.{nth}").json()["port"] for front in fronts} for nth in range(1, 31)]
        self.assertEqual(({len(one) for one in chosen}, set().union(*chosen)), ({1}, {one.port for one in services}))
        own = next(one for one in services if {one.port} == chosen[0])
        own.scripts["/chat"] = lambda _: own.scripts.clear()  # it closes one connection
        self.assertEqual(self.front.get("/chat", source="127.0.1.1").json()["port"], own.port)
        own.close()
        self.assertEqual(self.front.get("/chat", source="127.0.1.1").status, 200)

    def test_a_rolling_restart_fails_no_call(self):
        over, running = threading.Event(), [self.orders, self.service()]
        with concurrent.futures.ThreadPoolExecutor() as pool:
            loads = [pool.submit(lambda: {self.front.post("/orders", b"x").status for _ in iter(over.is_set, True)}) for _ in range(3)]
            try:
                for _ in range(2):
                    old = running.pop(0)
                    self.ok("service", "drain", "orders", f"orders-{old.port}")
                    running.append(self.service())
                    wait_until(lambda: running[-1].seen and not old.connections, "the calls have moved")
                    old.close()
            finally:
                over.set()
        self.assertEqual([load.result() for load in loads], [{200}] * 3)
