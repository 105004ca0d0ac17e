"""PyPI's `cloudevents` and `standardwebhooks`: an event goes in by HTTP, and comes out equal by Kafka and by webhook."""
import datetime
import json
import queue
import re
import sys

import clients
from builds import interpreter
from cli import LIMIT_S
from gateways import GatewayTest


def libraries():
    """They are pure Python, so this process can import them beside Debian's client of Kafka."""
    sys.path[:0] = map(str, interpreter("gateway/events").parents[1].glob("lib/*/site-packages"))


def content_of(event):
    return event.get_attributes(), event.get_data()


class Events(GatewayTest):
    needs = [libraries]

    def setUp(self):
        super().setUp()
        self.posts, receiver = queue.Queue(), self.service()
        receiver.scripts["/hook"] = self.receive
        self.local("gateway route add in /in --publish shop.events --public")
        self.verifier = self.verifier_of(f"add acme --topic shop.events --url http://127.0.0.1:{receiver.port}/hook")
        self.door = self.gateway("--webhook-allow", "127.0.0.1")

    def verifier_of(self, words):
        from standardwebhooks import Webhook
        return Webhook(re.search(r"whsec_\S+", self.local(f"gateway webhook {words}").out.decode())[0])

    def receive(self, call):
        self.posts.put((b"".join(call.pieces()), dict(call.headers)))
        call.wfile.write(b"HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n")

    def pass_on(self, body, headers=None):
        """Returns the webhook's body and headers."""
        self.assertEqual(self.door.post("/in", body, headers=headers).status, 200)
        return self.posts.get(timeout=LIMIT_S)

    def test_binary_and_structured_events_come_out_equal(self):
        from cloudevents.core.bindings import http, kafka
        from cloudevents.core.v1.event import CloudEvent
        event = CloudEvent({"specversion": "1.0", "id": "17", "type": "shop.paid", "source": "/shop?a=b+c", "subject": "ü", "partitionkey": "jörg",
                            "note": '"100%41" €', "time": datetime.datetime(2026, 1, 2, tzinfo=datetime.timezone.utc),
                            "datacontenttype": "application/json"}, {"total": "12 €"})
        self.assertEqual(http.to_binary_event(event).headers["ce-subject"], "%C3%BC")
        for sent in (http.to_binary_event(event), http.to_structured_event(event)):
            body, headers = self.pass_on(sent.body, sent.headers)
            self.assertEqual(self.verifier.verify(body, headers), json.loads(sent.body))
            self.assertEqual(content_of(http.from_http_event(http.HTTPMessage(headers, body))), content_of(event))
            record = list(clients.messages(self.node, "shop.events"))[-1]
            self.assertEqual(record.key(), "jörg".encode())
            read = kafka.from_kafka_event(kafka.KafkaMessage(dict(record.headers()), record.key(), record.value()))
            self.assertEqual(content_of(read), content_of(event))

    def test_the_verifier_throws_on_a_body_that_is_not_json(self):
        from standardwebhooks import WebhookVerificationError
        body, headers = self.pass_on(b"plain text")
        self.assertRaises(json.JSONDecodeError, self.verifier.verify, body, headers)
        self.verifier.verify(body, headers, json_parse=False)
        self.assertRaises(WebhookVerificationError, self.verifier.verify, b"other text", headers, json_parse=False)

    def test_both_secrets_verify_after_a_rotation(self):
        self.door.stop()
        rotated = self.verifier_of("rotate acme")
        self.door = self.gateway("--webhook-allow", "127.0.0.1", "--cache-dir", "")
        post = self.pass_on(b"[17]")
        self.assertEqual([one.verify(*post) for one in (self.verifier, rotated)], [[17], [17]])
