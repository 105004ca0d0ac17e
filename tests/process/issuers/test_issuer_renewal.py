"""Clients outlive their first token: the library with `token-file`, librdkafka, and the frames of both by hand."""
import json
import subprocess
import time

from confluent_kafka import Producer

from broker import wait_until
from cli import LIMIT_S
from issuer_case import IssuerTest
from logins import LoginFailed, last_words
from native_client import NativeError


class Renewal(IssuerTest):
    def setUp(self):
        super().setUp()
        self.trust("--logins --role groups:platform=ops")
        self.auth("allow User:corp:anna --produce t --consume t --group g")
        self.file = self.scratch / "token"
        self.line = f"sluice://{self.broker_text()}?token-file={self.file}"

    def store(self, token):
        (self.scratch / "next").write_bytes(b"\xef\xbb\xbf" + token.encode() + b"\r\n")
        (self.scratch / "next").replace(self.file)

    def connections(self):
        listed = json.loads(self.local("client list --output json").out)
        return [one["id"] for one in listed if one["principal"] == "User:corp:anna" and one["protocol"] == "native"]

    def test_connections_outlive_their_first_token(self):
        began = time.monotonic()
        self.assertEqual(self.connections(), [])
        first = self.issuer.token(lifetime_s=min(4 + 20 * (time.monotonic() - began), 15))  # a slow machine gets more time
        self.store(first)
        consumer = self.start("consume", "t", "--from", "start", "--follow", stderr=subprocess.STDOUT, SLUICE_BROKER=self.line)
        left, renewed = self.native(first), self.bearer(first)
        before = wait_until(lambda: len(ids := self.connections()) == 2 and ids, "the consumer's connection")
        self.store(self.issuer.token())
        self.assertGreater(renewed.log_in("OAUTHBEARER", "", self.issuer.token()).lifetime_ms, 3_000_000)
        self.assertEqual(last_words(left), [("GOAWAY", 0)])
        self.assertEqual(renewed.produce(), 0)
        self.assertEqual(consumer.stdout.readline(), b"x\n")
        (kept,) = self.connections()
        self.assertIn(kept, before)

    def test_a_renewal_keeps_the_identity_and_the_roles(self):
        token = self.issuer.token
        client = self.native(token(lifetime_s=600))
        self.assertLessEqual(client.welcome.login_lifetime_ms, 600_000)
        for wrong in (token(lifetime_s=-60), self.add("shop")):
            self.assertRaisesRegex(NativeError, "^800", client.ask, "RENEW_LOGIN", token=wrong)
        self.assertGreater(client.ask("RENEW_LOGIN", token=token())[0].lifetime_ms, 600_000)
        for other, failure in ((token("ben"), LoginFailed), (token(groups="platform"), ConnectionError)):
            client = self.native(token())
            client.send("RENEW_LOGIN", 9, token=other)
            self.assertEqual(last_words(client), [("GOAWAY", 0)])
            self.assertRaises(failure, self.bearer(token()).log_in, "OAUTHBEARER", "", other)

    def test_a_wrong_file_is_named_and_a_context_keeps_the_file(self):
        for content, why in ((None, "can't be opened"), ("", "one token"), ('{"access_token":"a"}', "one token")):
            if content is not None:
                self.store(content)
            done = self.run_cli("topic", "list", SLUICE_BROKER=self.line)
            self.assertRegex(done.err, f"{self.file}: .*{why}")
        self.store(self.issuer.token())
        self.ok("login", given=self.line.encode(), SLUICE_BROKER="")
        self.store(self.issuer.token("ben"))
        self.assertEqual(self.ok("auth", "status", "--output", "json", SLUICE_BROKER="").json()["principal"], "User:corp:ben")


class Librdkafka(IssuerTest):
    def test_no_renewal_is_due_just_as_the_connection_ends(self):
        self.trust()
        end, lifetimes = time.time() + 2, []
        token = self.issuer.token(exp=end)
        wait_until(lambda: lifetimes.append(self.bearer(token).lifetime_ms) or time.time() > end, "the end of the token", pause_s=0.1)
        self.assertEqual([lifetime for lifetime in lifetimes if 0 < lifetime < 1000], [])

    def test_it_outlives_its_first_token(self):
        self.trust()
        self.auth("allow User:corp:anna --produce t")
        ends, outcomes = [], []

        def next_token(_):
            ends.append(time.time() + (3600 if ends else 2))
            return self.issuer.token(exp=ends[-1]), ends[-1]

        def produce():
            producer.produce("t", b"x", on_delivery=lambda error, _: outcomes.append(error))
            self.assertEqual(producer.flush(LIMIT_S), 0)
        producer = Producer({"bootstrap.servers": self.node.address, "security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "OAUTHBEARER",
                             "oauth_cb": next_token, "log_level": 0})
        produce()
        wait_until(lambda: producer.poll(0) is not None and len(ends) > 1 and time.time() > ends[0], "the end of the first token")
        produce()
        self.assertEqual(outcomes, [None, None])
