"""Routes with --publish and --request."""
import json

from gateways import Answer, GatewayTest
from native_client import NativeClient


class Publishing(GatewayTest):
    def setUp(self):
        super().setUp()
        self.topic("clicks")
        self.route("clicks", publish="clicks", headers=["X-Signature"])
        self.front = self.gateway()

    def test_an_answered_record_is_durable_and_unchanged(self):
        sent = {"Content_Type": "text/plain", "X_Signature": "s", "Idempotency_Key": "7", "X_Other": "x", "Sluice_Due": "1", "Sluice_Principal": "User:x"}
        self.assertEqual(self.front.post("/clicks", b" a\r\n", **sent).json(), {"partition": 0, "offset": 0})
        self.assertEqual(self.front.post("/clicks").json()["offset"], 1)
        self.node.kill()
        waiting = self.front.send("POST", "/clicks", iter([b"in ", b"chunks"]))
        self.node.start()
        self.assertEqual(Answer(waiting.getresponse()).json()["offset"], 2)
        records = self.records("clicks")
        self.assertEqual([(one["key"], one["value"]) for one in records], [(None, " a\r\n"), (None, ""), (None, "in chunks")])
        del records[0]["headers"]["traceparent"]
        self.assertEqual(records[0]["headers"], {"content-type": "text/plain", "x-signature": "s", "idempotency-key": "7", "sluice-principal": "User:ANONYMOUS"})

    def test_keys_and_cloud_events(self):
        self.route("path", publish="clicks", key="p:{path}")
        self.route("query", publish="clicks", key="{query.id}")
        self.front.post("/path/a%20b/c", ce_partitionkey="ignored", Ce_Subject="%C3%BC")
        self.front.post("/query?x&id=a+%26")
        self.front.post("/clicks", ce_partitionkey='"b%22"')
        self.front.post("/clicks", json.dumps({"data": {"partitionkey": "inner"}, "partitionkey": "c"}), Content_Type="application/cloudevents+json")
        for target in ("/path", "/path/", "/query", "/query?id=", "/query?id=1&id=2"):
            self.assertEqual(self.front.post(target).refusal, (403, "missing_key"), target)
        self.assertEqual(self.front.post("/clicks", b"[]", Content_Type="application/cloudevents-batch+json").refusal, (415, "event_batch"))
        records = self.records("clicks")
        self.assertEqual(([one["key"] for one in records], records[0]["headers"]["ce_subject"]), (["p:a b/c", "a &", 'b"', "c"], "ü"))

    def test_each_refusal_stores_nothing(self):
        self.route("missing", publish="missing")
        self.assertEqual(self.front.get("/clicks").refusal, (405, "wrong_method"))
        for body in (bytes((1 << 20) + 1), iter([bytes(1 << 20), b"x"])):
            self.assertEqual(self.front.post("/clicks", body).refusal, (413, "too_large"))
        self.front.connect(b"POST /clicks HTTP/1.1\r\nHost: h\r\nContent-Length: 9\r\n\r\nhalf").close()
        self.logged(route="clicks", reason="caller_left")
        self.assertEqual(self.front.post("/missing").refusal, (503, "unavailable"))
        self.front.await_problem("unknown_topic")
        self.assertEqual(self.records("clicks") + self.records("missing"), [])

    def test_one_callers_bad_record_fails_no_other(self):
        self.topic("state", "--set", "cleanup.policy=compact", "--set", "max.message.bytes=4000")
        self.route("state", publish="state")
        kinds = [(200, bytes(1000), {"ce_partitionkey": "k"})] * 6 + [(400, b"", {}), (413, bytes(5000), {"ce_partitionkey": "k"})]
        with self.front.paused():
            calls = [self.front.send("POST", "/state", body, **headers) for _, body, headers in kinds * 5]
        self.assertEqual([call.getresponse().status for call in calls], [status for status, *_ in kinds * 5])

    def test_a_memory_topic_does_not_promise_the_disk(self):
        self.route("ticks", publish=self.topic("ticks", "--set", "storage=memory"))
        self.assertEqual(self.front.post("/ticks").status, 202)


class Requests(GatewayTest):
    def setUp(self):
        super().setUp()
        self.route("price", request="orders.price", headers=["Location"])
        self.front = self.gateway()
        self.responder = self.enterContext(NativeClient(self.node.native_port))
        self.responder.send("SERVE", 1000, subject="orders.price", max_in_flight=1)
        self.responder.await_frame(1000, "SERVING")

    def answered(self, payload=b"", headers=None, **reply):
        call = self.front.send("PUT", "/price/17?a=%20", b"asked", Content_Type="text/plain", Http_Method="forged")
        _, _, self.invoke, self.asked = self.responder.await_frame(1000, "INVOKE")
        self.responder.send("REPLY", 1000, payload=payload, token=self.invoke.token,
                            headers=[{"key": key, "value": value} for key, value in (headers or {}).items()], **reply)
        return Answer(call.getresponse())

    def test_the_reply_shapes_the_answer(self):
        answer = self.answered(bytes(500_000), {"http-status": b"201", "content-type": b"text/csv", "location": b"/17", "set-cookie": b"a=b"})
        self.assertEqual((answer.status, len(answer.body), *map(answer.headers.get, ("Content-Type", "Location", "Set-Cookie"))), (201, 500_000, "text/csv", "/17", None))
        self.assertEqual(self.asked, b"asked")
        self.assertCountEqual([(one.key, one.value) for one in self.invoke.headers if one.key != "traceparent"],
                              [("sluice-principal", b"User:ANONYMOUS"), ("content-type", b"text/plain"), ("http-method", b"PUT"),
                               ("http-path", b"/price/17"), ("http-query", b"a=%20")])
        for headers in ({"location": b"/\r\nSet-Cookie: a=b"}, {"http-status": b"101"}, {"http-status": b"200 OK"}):
            self.assertEqual(self.answered(headers=headers).refusal, (502, "bad_answer"))

    def test_each_failure_has_its_status(self):
        answer = self.answered(error={"code": 404, "message": 'no "such"\norder'})
        self.assertEqual((answer.refusal, answer.json()["detail"]), ((404, "service_error"), 'no "such"\norder'))
        answer = self.answered(error={"code": 7, "message": "internal"})
        self.assertEqual((answer.status, b"internal" in answer.body), (500, False))
        held = self.front.send("GET", "/price")
        self.responder.await_frame(1000, "INVOKE")
        self.assertEqual(self.front.get("/price").refusal, (503, "overloaded"))
        self.responder.send("SERVE", 1001, subject="orders.slow", max_in_flight=1)
        self.responder.await_frame(1001, "SERVING")
        self.route("slow", request="orders.slow", deadline_ms=100)
        self.assertEqual(self.front.get("/slow").refusal, (504, "timed_out"))
        self.responder.close()
        self.assertEqual(Answer(held.getresponse()).refusal, (502, "bad_answer"))
        self.assertEqual(self.front.get("/price").refusal, (503, "unavailable"))
