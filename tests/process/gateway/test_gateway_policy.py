"""The gateway obeys the deadline and the retries of a service's policy."""
import threading

from broker import wait_until
from cli import LIMIT_S
from gateways import GatewayTest, read_until

BUSY = b"HTTP/1.1 503 -\r\nConnection: close\r\nContent-Length: 4\r\n\r\nbusy"


class Policy(GatewayTest):
    def setUp(self):
        super().setUp()
        self.orders = self.service()
        self.route("orders", service="orders")

    def attempts(self, front, body, *answers):
        """The service reads the body, and gives the answers in turn. Returns the caller's status, and the number of attempts."""
        bodies = []

        def answer(call):
            bodies.append(b"".join(call.pieces()))
            call.wfile.write((*answers, BUSY.replace(b"503", b"200"))[len(bodies) - 1])
        self.orders.scripts["/orders"] = answer
        status = front.post("/orders", body).status
        self.assertTrue(all(one == body for one in bodies))
        return status, len(bodies)

    def test_a_post_is_repeated_twice_if_the_policy_allows_it(self):
        front, large = self.gateway(), bytes(range(256)) * 4096
        self.assertEqual([self.attempts(front, b"a", answer) for answer in (BUSY, b"")], [(503, 1), (502, 1)])
        self.local("service policy orders --retry")
        wait_until(lambda: self.attempts(front, b"a", BUSY) == (200, 2), "the policy is in force")
        self.assertEqual(self.attempts(front, large, b"", BUSY), (200, 3))
        self.assertEqual(self.attempts(front, b"", BUSY, BUSY, BUSY), (503, 3))
        self.assertEqual(self.attempts(front, b"a", BUSY.replace(b"503", b"500")), (500, 1))
        self.assertEqual(self.attempts(front, large + b"a", BUSY), (503, 1))

    def test_a_retry_may_begin_in_the_middle_of_the_body(self):
        def refuse_once(call):
            next(call.pieces())
            del self.orders.scripts["/orders"]
            call.wfile.write(BUSY)
        self.orders.scripts["/orders"] = refuse_once
        self.local("service policy orders --retry")
        caller = self.gateway().connect(b"POST /orders HTTP/1.1\r\nHost: h\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n3\r\none\r\n")
        wait_until(lambda: len(self.orders.seen) == 2, "the second attempt")
        caller.sendall(b"3\r\ntwo\r\n0\r\n\r\n")
        self.assertIn(b'"body": "onetwo"', read_until(caller))

    def test_the_deadline_ends_a_call_and_spares_an_answer_that_has_begun(self):
        def stream(call):
            call.wfile.write(b"HTTP/1.1 200 -\r\n\r\n")
            is_late.wait(LIMIT_S)
            call.wfile.write(b"late")
        is_late, self.orders.scripts["/orders/stream"] = threading.Event(), stream
        self.orders.hangs("/orders/hang")
        self.route("orders", service="orders", deadline_ms=600_000)
        self.local("service policy orders --deadline 500ms --retry")
        front = self.gateway()
        begun = wait_until(lambda: (answer := front.send("GET", "/orders/stream").getresponse()).status == 200 and answer, "an answer begins in time")
        self.assertEqual({front.get("/orders/hang").refusal, front.post("/orders/hang", b"a").refusal}, {(504, "timed_out")})
        is_late.set()
        self.assertEqual(begun.read(), b"late")
        self.assertNotIn("retried_from", self.logged(path="/orders/hang"))
