"""Requests and replies between native clients of a real node with two shards. The connections are on both."""
import time

from broker import BrokerTest
from native_client import Messages, NativeClient, NativeError

NO_RESPONDERS, BUSY, GONE, TIMED_OUT = 600, 601, 602, 503


class Requests(BrokerTest):
    def setUp(self):
        super().setUp()
        self.node = self.broker()

    def connect(self):
        client = NativeClient(self.node.native_port)
        self.addCleanup(client.close)
        return client

    def serve(self, subject, max_in_flight=100):
        """A connection that serves the subject with id 1000."""
        client = self.connect()
        client.send("SERVE", 1000, subject=subject, max_in_flight=max_in_flight)
        client.await_frame(1000, "SERVING")
        return client

    @staticmethod
    def ask(client, subject, body=b"", timeout_ms=10_000, **fields):
        id_ = client.next_id()
        client.send("REQUEST", id_, payload=body, subject=subject, timeout_ms=timeout_ms, **fields)
        return id_

    @staticmethod
    def answer(server, make=lambda body: body.upper(), **fields):
        _, _, invoke, body = server.await_frame(1000, "INVOKE")
        server.send("REPLY", 1000, payload=make(body), token=invoke.token, **fields)
        return invoke

    def assert_error(self, code, client, id_):
        with self.assertRaises(NativeError) as caught:
            client.await_frame(id_)
        self.assertEqual(caught.exception.error.code, code, caught.exception)

    def test_from_any_connection_to_any_other(self):
        servers = {subject: self.serve(subject) for subject in ("price", "stock", "price.eu")}
        headers = [Messages.Header(key="traceparent", value=b"00-ab")]
        for nth in range(12):
            caller = self.connect()
            for subject, server in servers.items():
                id_ = self.ask(caller, subject, b"from %d" % nth, headers=headers)
                invoke = self.answer(server, headers=[Messages.Header(key="h", value=b"v")])
                self.assertEqual([(h.key, h.value) for h in invoke.headers], [("traceparent", b"00-ab")])
                self.assertTrue(9_000 < invoke.timeout_ms <= 10_000)
                _, _, response, body = caller.await_frame(id_, "RESPONSE")
                self.assertEqual((body, response.headers[0].value), (b"FROM %d" % nth, b"v"))

    def test_many_at_a_time_each_gets_its_own(self):
        servers = [self.serve("work", max_in_flight=60) for _ in range(4)]
        callers = [self.connect() for _ in range(4)]
        asked = [(caller, self.ask(caller, "work", b"%d %d" % (at, nth)), b"%d %d" % (at, nth))
                 for at, caller in enumerate(callers) for nth in range(50)]
        for server in servers:
            server.send("PING", 2000)
        time_limit = time.monotonic() + 20
        waiting = len(asked)
        while waiting and time.monotonic() < time_limit:
            for server in servers:
                server.await_frame(2000, "PONG")
                mine = [frame for frame in server.kept if frame[0] == "INVOKE"]
                server.kept = [frame for frame in server.kept if frame[0] != "INVOKE"]
                for _, _, invoke, body in reversed(mine):
                    server.send("REPLY", 1000, payload=body + b"!", token=invoke.token)
                waiting -= len(mine)
                server.send("PING", 2000)
        for caller, id_, body in asked:
            self.assertEqual(caller.await_frame(id_, "RESPONSE")[3], body + b"!")

    def test_nobody_and_all_busy_are_told_at_once(self):
        callers = [self.connect() for _ in range(6)]
        began = time.monotonic()
        for caller in callers:
            self.assert_error(NO_RESPONDERS, caller, self.ask(caller, "nothing", timeout_ms=60_000))
        server = self.serve("slow", max_in_flight=2)
        held = [(caller, self.ask(caller, "slow", timeout_ms=60_000)) for caller in callers[:2]]
        server.await_frame(1000, "INVOKE")
        server.kept.append(server.receive())
        for caller in callers:
            self.assert_error(BUSY, caller, self.ask(caller, "slow", timeout_ms=60_000))
        self.assertLess(time.monotonic() - began, 30)
        server.close()
        for caller, id_ in held:
            self.assert_error(GONE, caller, id_)
        for caller in callers:
            while True:  # each shard learns of it some time later
                with self.assertRaises(NativeError) as caught:
                    caller.await_frame(self.ask(caller, "slow"))
                if caught.exception.error.code == NO_RESPONDERS:
                    break

    def test_a_reply_that_comes_too_late(self):
        server, callers = self.serve("slow"), [self.connect() for _ in range(4)]
        for caller in callers:
            id_ = self.ask(caller, "slow", timeout_ms=500)
            _, _, invoke, _ = server.await_frame(1000, "INVOKE")
            self.assert_error(TIMED_OUT, caller, id_)
            server.send("REPLY", 1000, token=invoke.token)
            self.assertEqual(server.await_frame(0, "NOTICE")[2].error.code, 901)

    def test_errors_of_the_application_and_large_bodies(self):
        server, caller = self.serve("things"), self.connect()
        id_ = self.ask(caller, "things", b"x" * 3_000_000)
        self.answer(server, lambda body: body + b"y", error=Messages.ServiceError(code=-7, message="as you see"))
        _, _, response, body = caller.await_frame(id_)
        self.assertEqual((response.error.code, response.error.message), (-7, "as you see"))
        self.assertEqual(body, b"x" * 3_000_000 + b"y")

    def test_unserve_and_serve_again(self):
        server, callers = self.serve("a"), [self.connect() for _ in range(4)]
        server.send("UNSERVE", 1000)
        server.await_frame(1000, "UNSERVED")
        server.send("SERVE", 1000, subject="a", max_in_flight=1)
        server.await_frame(1000, "SERVING")
        for caller in callers:
            id_ = self.ask(caller, "a", b"again")
            self.answer(server)
            self.assertEqual(caller.await_frame(id_)[3], b"AGAIN")

    def test_a_connection_that_asks_itself(self):
        client = self.serve("self")
        id_ = self.ask(client, "self", b"me")
        self.answer(client)
        self.assertEqual(client.await_frame(id_, "RESPONSE")[3], b"ME")

    def test_what_is_refused(self):
        client = self.connect()
        for kind, fields in (("SERVE", {"subject": "a.*", "max_in_flight": 1}), ("SERVE", {"subject": "a"}),
                             ("REQUEST", {"subject": "a", "timeout_ms": 0}), ("REQUEST", {"timeout_ms": 5})):
            with self.subTest(kind=kind, **fields), self.assertRaises(NativeError) as caught:
                client.ask(kind, **fields)
            self.assertEqual(caught.exception.error.code, 103)

    def test_a_node_that_dies_takes_its_requests_along(self):
        server, caller = self.serve("a"), self.connect()
        self.ask(caller, "a")
        server.await_frame(1000, "INVOKE")
        self.node.kill()
        self.assertIsNone(caller.receive())
        self.node.start()
        caller = self.connect()
        self.assert_error(NO_RESPONDERS, caller, self.ask(caller, "a"))
