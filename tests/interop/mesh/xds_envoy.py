"""What passes through two Envoys, and what they repeat."""
import collections
import contextlib
import http.client
import json
import re
import signal
import socket
import threading

from bounds import open_files_needed
from broker import wait_until
from cli import LIMIT_S
from gateways import read_until
from http_service import HttpService
from mesh.site import EnvoyTest

OK = b"HTTP/1.1 200 OK\r\nConnection: close\r\n"


class TwoEnvoys(EnvoyTest):
    """The programs run in the test, and the agents are their sidecars."""

    def setUp(self):
        super().setUp()
        self.user("pay --serve pay")
        self.user("shop --call pay")
        self.upstream, self.metrics = self.free_port(), self.free_port()
        self.pay = self.instance("--version 1")
        self.shop = self.agent("shop", "envoy", f"--upstream pay={self.upstream} --mesh-metrics {self.metrics}").await_ready()

    def instance(self, flags=""):
        program = self.enterContext(contextlib.closing(HttpService()))
        program.agent = self.agent("pay", "envoy", f"--port {program.port} {flags}", port=program.port).await_up()
        return program

    def ask(self, target="/", method="POST", port=None, **more):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port or self.upstream, LIMIT_S)) as connection:
            connection.request(method, target, **more)
            response = connection.getresponse()
            return response.status, response.read()

    def arrival(self, *words, **more):
        status, body = self.ask(*words, **more)
        self.assertEqual(status, 200, body)
        return json.loads(body)

    def send(self, request):
        connection = self.enterContext(socket.create_connection(("127.0.0.1", self.upstream), LIMIT_S))
        connection.sendall(request)
        return connection

    def metric(self, name):
        return int(re.search(rf'envoy_cluster_{name}{{envoy_cluster_name="mesh/pay"}} (\d+)', self.ask("/metrics", "GET", self.metrics)[1].decode())[1])

    def test_a_request_arrives_as_it_was_sent_but_with_its_true_caller(self):
        forged = dict.fromkeys(["Sluice-Peer", "Sluice_Peer", "sluice.peer", "X-Forwarded-Client-Cert"], "boss")
        usual = {"Connection": "Sluice-Peer", "Content-Type": "text/plain", "X-Forwarded-For": "10.0.0.1", "a_b": "c"}
        seen = self.arrival("//a/../b%2F?c=|", "QUERY", headers=forged | usual)
        self.assertEqual([seen["target"], *map(seen["headers"].get, ["sluice-peer", "x-forwarded-for", "a_b"])], ["//a/../b%2F?c=|", "shop", "10.0.0.1", "c"])
        self.assertRegex(seen["headers"]["x-forwarded-client-cert"], r";URI=spiffe://\w+/user/shop$")
        self.assertNotIn("boss", str(seen))
        large = dict.fromkeys("abc", "x" * 60_000)
        seen = self.arrival(headers=large, body=b"y" * (20 << 20))
        self.assertTrue(large.items() <= seen["headers"].items() and len(seen["body"]) == 20 << 20)
        self.arrival(method="GET", headers={"Connection": "Upgrade", "Upgrade": "TLS/1.2"})
        self.arrival(headers={"Connection": "Upgrade, HTTP2-Settings", "Upgrade": "h2c", "HTTP2-Settings": ""})
        self.assertIn(b'"host": "pay"', read_until(self.send(b"GET / HTTP/1.0\r\n\r\n")))

        head, body = b"a: %s\r\n" % (b"x" * 400) * 500, b"\r\n1\r\nx\r\n0\r\nsum: 7\r\n\r\n"
        self.pay.says("/trailers", OK + head + b"Transfer-Encoding: chunked\r\n" + body)
        answer = read_until(self.send(b"GET /trailers HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n"))
        self.assertTrue(head in answer and answer.endswith(body), answer[-200:])
        self.pay.says("/garbage", b"no HTTP\r\n\r\n")
        self.assertIn(b"must speak the caller's version", self.ask("/garbage")[1])
        wait_until(lambda: not self.pay.connections, "Envoy closes its idle connections")

    def test_the_port_of_the_metrics_serves_nothing_else(self):
        self.assertEqual(self.metric("membership_total"), 1)
        for method, target in [("GET", "/config_dump"), ("GET", "/metrics/../certs"), ("GET", "/stats"), ("POST", "/metrics"), ("POST", "/quitquitquit")]:
            self.assertEqual(self.ask(target, method, self.metrics)[0], 404)

    def test_calls_under_way_outlast_envoys_timeout_and_a_revocation(self):
        if lack := open_files_needed(4_000):
            self.skipTest(lack)
        released = threading.Event()
        self.addCleanup(released.set)
        self.pay.scripts["/slow"] = lambda call: released.wait() and call.wfile.write(OK + b"\r\nlate")
        self.pay.echoes_in_tunnel("/socket")
        tunnel = self.send(b"GET /socket HTTP/1.1\r\nHost: h\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n")
        self.assertIn(b" 101 ", read_until(tunnel, b"\r\n\r\n"))
        slow = [self.send(b"GET /slow HTTP/1.0\r\n\r\n") for _ in range(1_100)]
        wait_until(lambda: len(self.pay.seen) > len(slow), "more calls arrive than Envoy's default permits", 4 * LIMIT_S)
        self.local("auth forget shop --call pay")
        wait_until(lambda: b"sluice auth allow shop --call pay" in self.ask()[1], "new calls are refused")
        slow[0].settimeout(16)
        self.assertRaises(TimeoutError, slow[0].recv, 1)
        released.set()
        self.assertEqual({read_until(one)[-4:] for one in slow}, {b"late"})
        tunnel.sendall(b"still\n")
        self.assertEqual(read_until(tunnel, b"\n"), b"still\n")

    def test_only_the_policy_repeats_a_call_that_has_arrived(self):
        self.pay.says("/busy", b"HTTP/1.1 503 -\r\nConnection: close\r\nSluice-Unreached: 1\r\n\r\n")
        self.pay.says("/reset", b"")

        def arrivals(path, method="POST"):
            self.pay.seen.clear()
            self.assertEqual(self.ask(path, method, headers={"x-envoy-retry-on": "5xx"})[0], 503)
            return len(self.pay.seen)
        self.assertEqual([arrivals("/busy"), arrivals("/reset")], [1, 1])
        self.assertEqual([arrivals("/busy", "GET"), arrivals("/reset", "GET")], [1, 1])
        self.local("service policy pay --retry --deadline 3s")
        wait_until(lambda: [arrivals("/busy"), arrivals("/reset")] == [3, 3], "calls are repeated twice")
        self.assertEqual(arrivals("/reset", "GET"), 3)
        self.pay.hangs("/hang")
        self.assertEqual(self.ask("/hang")[0], 504)

    def test_a_dead_program_a_closed_port_and_a_wrong_handshake_fail_no_call(self):
        dying, plain = self.instance("--version 2"), self.service("plain")
        self.local("service route pay --split 1=5")
        for port in self.free_port(), plain.port:
            self.local(f"service register pay --version 2 --address 127.0.0.1:{port} --endpoint mesh={port}")
        wait_until(lambda: self.metric("membership_total") == 4, "the caller knows all instances")
        for agent in self.shop, dying.agent:  # so that no news of the death travels
            agent.process.send_signal(signal.SIGSTOP)
        dying.close()
        calls = [self.send(b"POST / HTTP/1.0\r\nContent-Length: 1\r\n\r\nx") for _ in range(40)]
        self.assertEqual({read_until(one)[:12] for one in calls}, {b"HTTP/1.0 200"})
        self.assertEqual((len(self.pay.seen), plain.seen), (40, []))

    def test_the_split_holds_and_an_ejected_instance_serves_when_it_is_the_last(self):
        others = [self.instance("--version 2"), self.instance("--version 2 --host localhost")]
        self.local("service route pay --split 1=10")

        def follows_split():
            counts = collections.Counter(self.arrival()["port"] for _ in range(100))
            return len(counts) == 3 and counts[self.pay.port] == 10
        wait_until(follows_split, "a tenth of the calls goes to version 1")
        self.pay.says("/", b"HTTP/1.1 503 -\r\nConnection: close\r\n\r\n")
        wait_until(lambda: self.ask() and self.metric("outlier_detection_ejections_active") == 1, "the failing instance is ejected")
        self.pay.scripts.clear()
        for other in others:
            self.local(f"service drain pay {other.agent.id}")
        wait_until(lambda: self.arrival()["port"] == self.pay.port, "the last instance gets the calls")
