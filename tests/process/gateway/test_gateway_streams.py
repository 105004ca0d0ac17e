"""Routes with --stream. The client's simulator has the faults, and the long times."""
import json
import time

from gateways import GatewayTest


class Streams(GatewayTest):
    def setUp(self):
        super().setUp()
        self.topic("news", "--partitions", "3")
        self.route("live", stream="news")
        self.route("keyed", stream="news", key="{path}")
        self.front = self.gateway()

    def publish(self, *values, **fields):
        lines = [json.dumps({"key": "k"} | fields | ({"value": value} if not isinstance(value, dict) else value)) for value in values]
        self.ok("produce", "news", "--format", "json", given="\n".join(lines).encode())

    def opened(self, target="/live", front=None, **more):
        stream = (front or self.front).stream(target, **more)
        self.assertEqual(list(stream.block()), ["id"])
        return stream

    def test_a_value_stays_the_data_of_one_event(self):
        stream = self.opened()
        self.assertEqual((stream.headers["Content-Type"], stream.headers["X-Accel-Buffering"]), ("text/event-stream", "no"))
        self.publish("a\r\revent: forged\r\nid: 1\n\n", " ü", "", {"value_base64": "/wo="}, "x" * 300_000)
        self.assertEqual(stream.take(5), ["a\n\nevent: forged\nid: 1\n\n", " ü", "", ("base64", "/wo="), "x" * 300_000])

    def test_a_key_selects_its_records(self):
        mine = self.opened("/keyed/anna")
        self.publish(*({"key": key, "value": "other"} for key in ("ann", "anna2", "", None)), "mine", key="anna")
        self.assertEqual(mine.take(1), ["mine"])
        self.assertEqual(self.front.get("/keyed").refusal, (403, "missing_key"))

    def test_any_gateway_resumes(self):
        stream = self.opened()
        first_id = stream.last_id
        self.publish("1", "2", "3", timestamp_ms=int(time.time() - 600) * 1000)
        stream.take(1)
        self.front.kill()
        other = self.gateway()
        resumed = [self.opened(f"/live?after={first_id}", other, Last_Event_ID=stream.last_id), self.opened(f"/keyed/k?after={first_id}", other),
                   self.opened("/live?since=15m", other), self.opened("/live?since=5m", other), self.opened("/live", other)]
        self.publish("4")
        for one, wanted in zip(resumed, ("234", "1234", "1234", "4", "4")):
            self.assertEqual(one.take(len(wanted)), list(wanted))
        self.assertEqual(other.get("/live?since=soon").refusal, (400, "bad_parameter"))

    def test_an_id_that_cannot_be_resumed_says_gap(self):
        self.publish("secret", timestamp_ms=int(time.time() - 7200) * 1000)
        front = self.gateway()
        topic_id = self.opened().last_id.partition("-")[0]
        streams = [self.opened("/live?since=3h", front)]
        for given, reason in (("junk", "bad_id"), (f"{topic_id}--1", "bad_id"), (f"{'0' * 32}-0.0.0", "other_topic"), (f"{topic_id}-9.9.9", "beyond_end"),
                              (f"{topic_id}-0.0.0.0", "beyond_end"), (f"{topic_id}-0.0.0", "too_old")):
            streams.append(front.stream("/live", Last_Event_ID=given))
            self.assertEqual(streams[-1].take(1), [("gap", reason)])
        self.publish("new")
        self.assertEqual({stream.take(1)[0] for stream in streams}, {"new"})

    def test_a_stream_outlasts_the_broker_and_new_partitions(self):
        stream = self.opened()
        self.node.kill()
        resumed = self.opened(Last_Event_ID=stream.last_id)
        self.node.start()
        self.ok("topic", "alter", "news", "--partitions", "5")
        self.ok("produce", "news", "--partition", "4", given=b"far")
        self.assertEqual(stream.take(1) + resumed.take(1), ["far", "far"])
        self.ok("topic", "delete", "news", "--yes")
        self.topic("news")
        self.assertEqual(stream.take(1), [("gap", "other_topic")])
        self.publish("again")
        self.assertEqual(stream.take(1), ["again"])

    def test_a_change_closes_only_the_streams_of_its_route(self):
        changed, other = self.opened(), self.opened("/keyed/k")
        self.route("live", stream="news", limits=["1/m"])
        self.publish("a")
        self.assertEqual((changed.take(), other.take(1)), ([], ["a"]))

    def test_a_passing_refusal_lets_browsers_try_again(self):
        self.route("rare", stream="news", limits=["1/m"])
        self.route("wide", stream=self.topic("wide", "--partitions", "65"))
        self.opened("/rare")
        for target, reason in (("/rare", b"rate_limited"), ("/wide", b"unavailable")):
            answer = self.front.get(target)
            self.assertEqual((answer.status, answer.headers["Content-Type"]), (200, "text/event-stream"))
            self.assertRegex(answer.body, rb"^: %s\nretry: \d+\n\n$" % reason)
        self.front.await_problem("invalid_partitions")
