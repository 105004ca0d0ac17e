"""The limits of docs/reference/gateway.md at their size. Each gateway has a cap on its memory, and must serve a bystander in the end."""
import base64
import contextlib
import json
import pathlib
import re
import select
import struct
import threading

import h2.connection

from bounds import open_files_needed
from broker import wait_until
from gateways import SANITIZED, GatewayTest, read_until
from issuer import Signer

MIB = 1 << 20
WAITING = b"GET /orders/hang HTTP/1.1\r\nHost: h\r\n\r\n"


def frame(kind, flags, stream, payload=b""):
    return struct.pack(">IBI", len(payload) << 8 | kind, flags, stream) + payload


PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(4, 0, 0)
GET_LIVE = b"\x82\x86\x04\x05/live\x01\x01h"


def readable(connections):
    poll = select.poll()
    for connection in connections:
        poll.register(connection, select.POLLIN)
    return len(poll.poll(0))


class Bounds(GatewayTest):
    def setUp(self):
        super().setUp()
        open_files_needed(5000)
        self.orders = self.service()
        self.orders.hangs("/orders/hang")
        self.route("orders", service="orders")
        self.route("ping", check=True)
        self.route("in", publish=self.topic("news"))
        self.route("live", stream="news")

    @contextlib.contextmanager
    def capped(self, most_mib, *flags, limits=()):
        """The cap also counts memory that is only reserved. `most_mib` is for the memory that is used."""
        front = self.gateway(*flags, before=["prlimit", f"--data={-1 if SANITIZED else (most_mib + 512) * MIB}", *limits])
        yield front
        wait_until(lambda: front.get("/ping", source="127.0.9.9").status == 204, "a bystander is served")
        peak_kib = int(re.search(r"VmHWM:\s+(\d+)", pathlib.Path(f"/proc/{front.process.pid}/status").read_text())[1])
        if not SANITIZED:
            self.assertLess(peak_kib >> 10, most_mib)

    def test_the_connections_of_an_address_and_the_calls_of_a_service(self):
        with self.capped(80) as front:
            idle = front.connect(source="127.0.0.2")
            for source, count in (("127.0.0.2", 1000), ("127.0.0.3", 24)):
                calls = [front.connect(WAITING, source) for _ in range(count)]
            wait_until(lambda: len(self.orders.seen) == 1024, "all calls wait")
            self.assertEqual((read_until(idle), read_until(front.connect(source="127.0.0.2")), front.metric("shed_connections_total")), (b"", b"", 2))
            self.assertEqual(front.get("/orders").refusal, (503, "overloaded"))
            calls[0].close()
            wait_until(lambda: front.get("/orders").status == 200, "a place is free")

    def test_slow_uploads_give_way_to_another_address(self):
        with self.capped(240, "--max-address-connections", "2000") as front:
            for _ in range(1024):
                front.connect(b"PUT /orders HTTP/1.1\r\nHost: h\r\nContent-Length: 9\r\n\r\nslow")
            wait_until(lambda: len(self.orders.seen) == 1024, "all places are taken")
            self.assertEqual([front.get("/orders", source=source).status for source in ("127.0.0.1", "127.0.0.2")], [503, 200])
            for _ in range(128):
                front.connect(b"POST /in HTTP/1.1\r\nHost: h\r\nContent-Length: %d\r\n\r\n" % MIB + bytes(MIB - 1))
            wait_until(lambda: front.connect(b"POST /in HTTP/1.1\r\nHost: h\r\nContent-Length: 500000\r\n\r\n" + bytes(499_999))
                       and front.metric('refusals_total{route="in",reason="overloaded"}'), "the memory is taken")
            self.assertEqual(front.post("/in", bytes(900_000), source="127.0.0.2").status, 200)

    def test_the_open_files(self):
        with self.capped(60, "--trust-proxy", "127.0.0.1", "--max-address-connections", "5", limits=["--nofile=528"]) as front:
            stream = front.stream("/live")
            crowd = [front.connect(b"GET / HTTP/1.1\r\nA: " + b"x" * 30_000) for _ in range(1000)]
            self.assertEqual((front.get("/orders").status, front.post("/in", b"a").status, stream.take(1)), (200, 200, ["a"]))
            self.assertEqual((readable(crowd[:700]), readable(crowd[-200:])), (700, 0))

    def test_heads_and_held_bodies(self):
        with self.capped(240) as front:
            self.assertEqual([front.get("/ping", A="x" * size).refusal for size in (32_000, 33_000)], [(204, None), (431, "large_head")])
            self.assertEqual([front.get("/ping", Cookie="a=b;" * count).status for count in (900, 1000)], [204, 431])
            self.orders.says("/orders", b"HTTP/1.1 200 OK\r\n" + b"Content-Length: 0\r\n" * 1000 + b"\r\n")
            self.assertEqual(front.get("/orders").refusal, (502, "bad_answer"))
            head = b"POST /in HTTP/1.1\r\nHost: h\r\nContent-Length: %d\r\n\r\n" % MIB
            promises = [front.connect(head) for _ in range(300)]
            self.assertEqual(front.post("/in", b"a").status, 200)
            for one in promises:
                one.sendall(bytes(MIB - 1))
            wait_until(lambda: front.metric('refusals_total{route="in",reason="overloaded"}') >= 300 - 128, "the others are refused")
            for one in promises:
                one.close()
            wait_until(lambda: front.post("/in", bytes(500_000)).status == 200, "the memory is free")

    def test_forwarded_bodies_take_no_memory(self):
        def swap(call):
            size = sum(map(len, call.pieces()))
            call.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
            call.wfile.writelines(bytes(MIB) for _ in range(size // MIB))
        self.orders.scripts["/orders"] = swap
        with self.capped(60) as front:
            answers = [front.send("PUT", "/orders", (bytes(MIB) for _ in range(150))).getresponse() for _ in range(2)]
            self.assertEqual(sum(map(len, iter(lambda: answers[1].read(MIB), b""))), 150 * MIB)

    def test_slow_streams_have_only_a_position(self):
        with self.capped(100) as front:
            quick, *slow = [front.stream("/live") for _ in range(20)]
            for nth in range(120):
                front.post("/in", str(nth).ljust(900_000))
                self.assertEqual(int(quick.take(1)[0].strip()), nth)
            self.assertEqual([int(data.strip()) for data in slow[0].take(120)], list(range(120)))

    def test_the_streams_of_http2(self):
        with self.capped(60) as front:
            opening = PREFACE + b"".join(frame(1, 5, 2 * nth + 1, GET_LIVE) for nth in range(101))
            for _ in range(20):
                self.assertIn(refused := frame(3, 0, 201, b"\0\0\0\7"), read_until(front.connect(opening), refused))
            self.assertIn(refused := frame(3, 0, 1, b"\0\0\0\7"), read_until(front.connect(opening), refused))
            wait_until(lambda: front.metric('streams{route="live"}') == 2000, "the others are open")

    def test_a_stream_keeps_no_body(self):
        bodies = b"".join(frame(1, 4, stream, GET_LIVE) + frame(0, 0, stream, bytes(16_000)) * 8 for stream in range(1, 200, 2))
        with self.capped(60) as front:
            for _ in range(5):
                self.assertIn(b"all sent", read_until(front.connect(PREFACE + frame(4, 1, 0) + bodies + frame(6, 0, 0, b"all sent")), b"all sent"))
            wait_until(lambda: front.metric('streams{route="live"}') == 500, "all are open")

    def test_floods_of_http2(self):
        resets = b"".join(frame(1, 5, stream, GET_LIVE) + frame(3, 0, stream, b"\0\0\0\x08") for stream in range(1, 40_000, 2))
        provoked = b"".join(frame(1, 5, stream, GET_LIVE) + frame(8, 0, stream, b"\x7f\xff\xff\xff") for stream in range(1, 40_000, 2))
        with self.capped(60) as front:
            for flood in (resets, provoked, frame(1, 0, 1, GET_LIVE) + frame(9, 0, 1) * 100 + frame(9, 4, 1)):
                with contextlib.suppress(ConnectionError):
                    read_until(front.connect(PREFACE + flood))
            client = h2.connection.H2Connection()
            client.initiate_connection()
            client.send_headers(1, [(":method", "GET"), (":path", "/ping"), (":scheme", "http"), (":authority", "h"), *[("a", "x" * 4000)] * 15_000], True)
            self.assertIn(b"large_head", read_until(front.connect(client.data_to_send()), b"large_head"))

    def test_routes(self):
        platform = self.platform()
        for start in range(0, 4995, 45):
            values = {nth: json.dumps({"path": f"/r/{nth}", "publish": "news", "public": True}) for nth in range(start, start + 45)}
            steps = [{"KV": {"Verb": "set", "Key": f"sluice-gateway/route/r{nth}", "Value": base64.b64encode(value.encode()).decode()}} for nth, value in values.items()]
            self.assertEqual(platform.ask("PUT", "/v1/txn", json.dumps(steps)).status, 200)
        with self.capped(60) as front:
            self.route("ping", check=True)  # the harness adds its own route, which is the 5,000th
            self.route("more", check=True)
            self.assertEqual((front.post("/r/4994").status, front.get("/more").refusal), (200, (503, "bad_route")))

    def test_metered_callers(self):
        signer = Signer("https://id.example")
        (self.scratch / "keys").write_text(signer.key_set())
        self.local(f"auth issuer add id {signer.url} --audience sluice --keys {self.scratch / 'keys'}")
        for nth in range(100):
            self.route(f"m{nth}", check=True, meter=True, limits=["1/m"])
        tokens = [signer.token(str(nth)).encode() for nth in range(1001)]

        def send_calls():
            """The socket's timeout covers a whole sendall(), so one for all calls would fail on a slow machine."""
            for token in tokens:
                caller.sendall(b"".join(b"GET /m%d HTTP/1.1\r\nHost: h\r\nX-Api-Key: %s\r\n\r\n" % (nth, token) for nth in range(100)))
            caller.sendall(b"GET / HTTP/1.0\r\n\r\n")
        with self.capped(140) as front:
            caller = front.connect()
            threading.Thread(target=send_calls, daemon=True).start()
            answers = read_until(caller)
            self.assertEqual((answers.count(b"HTTP/1.1 204"), answers.count(b'"overloaded"')), (100_000, 100))
            front.await_problem("too_many_callers")
