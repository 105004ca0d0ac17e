"""The limits of users. Only least durations are checked, so a slow machine passes, too."""
import struct
import time

import wire
from issuer import Signer
from logins import LoginTest
from native_client import Messages

RATE = 20_000
BATCH = wire.record_batch([bytes(RATE // 2)])


class Rates(LoginTest):
    def setUp(self):
        super().setUp()
        self.secrets = {name: self.add(f"{name} --own t") for name in ("noisy", "quiet")}

    def user(self, name):
        return self.kafka().log_in("PLAIN", name, self.secrets[name])

    def produce(self, connection, batch=BATCH):
        """Returns throttle_time_ms."""
        connection.send(wire.produce_v3("t", 0, batch))
        body = connection.reply()[1]
        self.assertEqual(wire.produced(body)[0], 0)
        return struct.unpack(">i", body[-4:])[0]

    def test_all_connections_of_a_user_share_one_budget_for_producing(self):
        self.local(f"auth limit noisy --produce {RATE}")
        kafka, native, began = self.user("noisy"), self.native(self.secrets["noisy"]), time.monotonic()
        for _ in range(3):
            self.produce(kafka)
            self.assertFalse(native.publish("t", BATCH).HasField("error"))
        self.produce(kafka)
        native.publish("t", BATCH)
        self.assertGreater(time.monotonic() - began, 1.9)
        began = time.monotonic()
        for _ in range(2):
            self.produce(self.user("noisy"))
            self.native(self.secrets["noisy"]).publish("t", BATCH)
        self.assertGreater(time.monotonic() - began, 0.9, "new connections wait, too")
        large = wire.record_batch([bytes(20 * RATE)])
        self.assertGreater(self.produce(self.user("noisy"), large), 0)
        self.assertEqual(self.produce(self.user("quiet"), large), 0)
        self.local("auth limit noisy --produce 1GiB")
        kafka.socket.settimeout(15)  # the old debt would take 19 s
        self.assertEqual(self.produce(kafka), 0)

    def test_the_default_limits_each_subject_of_an_issuer(self):
        def subject(name):
            return self.kafka().log_in("OAUTHBEARER", "", issuer.token(name))
        issuer, keys = Signer("http://127.0.0.1:1"), self.scratch / "keys.json"
        keys.write_text(issuer.key_set())
        self.local(f"auth issuer add corp {issuer.url} --keys {keys} --audience sluice --logins --role aud:sluice=all")
        self.local("auth allow Role:all --produce t")
        self.local(f"auth limit * --produce {RATE}")
        self.assertGreater(self.produce(subject("anna"), wire.record_batch([bytes(20 * RATE)])), 0)
        self.assertEqual(self.produce(subject("ben")), 0)

    def test_the_default_limits_fetches_and_subscriptions(self):
        writer = self.user("noisy")
        for _ in range(8):
            self.produce(writer)
        self.local(f"auth limit * --fetch {RATE}")
        kafka, native, began = self.user("noisy"), self.native(self.secrets["quiet"]), time.monotonic()
        native.send("SUBSCRIBE", 9, names=["t"], credit_records=100, credit_bytes=1 << 20, max_deliver_bytes=len(BATCH),
                    **{"from": Messages.Position(at=Messages.Position.AT_START)})
        got = 0
        while got < 6 * len(BATCH):
            got += len(native.await_frame(9, "DELIVER")[3])
        self.assertGreater(time.monotonic() - began, 1.4)
        began = time.monotonic()
        for offset in range(6):
            kafka.send(wire.fetch(0, -1, [("t", 0, offset)]))
            self.assertEqual(len(wire.fetched(kafka.reply()[1], 11).partitions["t", 0].records), len(BATCH))
        self.assertGreater(time.monotonic() - began, 1.4)


class SlowedPublisher(LoginTest):
    def test_it_hears_from_the_node_while_it_waits(self):
        native = self.native(self.add("noisy --produce t"))
        self.local("auth limit noisy --produce 1000")
        native.publish("t", BATCH)
        native.kept.clear()
        native.send("PUBLISH", 9, Messages.Publish(parts=[Messages.PublishPart(topic="t", batch_bytes=len(BATCH))]), BATCH)
        self.assertEqual([native.receive()[0] for _ in range(2)], ["FLOW"] * 2)


class Producers(LoginTest):
    BROKER = {"settings": LoginTest.BROKER["settings"] | {"log.max_producers": 8}}

    def test_one_user_leaves_a_quarter_of_the_places_to_others(self):
        greedy, other = (self.kafka().log_in("PLAIN", name, self.add(f"{name} --produce t")) for name in ("greedy", "other"))
        codes = [greedy.produce(producer=nth, sequence=0) for nth in range(8)]
        self.assertEqual([code == 0 for code in codes], [True] * 6 + [False] * 2)
        self.assertEqual((greedy.produce(producer=0, sequence=1), other.produce(producer=100, sequence=0)), (0, 0))


class ProducersOfAnEarlierStart(LoginTest):
    BROKER = {"settings": LoginTest.BROKER["settings"] | {"log.max_producers": 16}}

    def test_a_restart_does_not_give_one_user_the_places_of_others(self):
        secrets = {name: self.add(f"{name} --produce t") for name in ("greedy", "other")}

        def admitted(name, producers):
            kafka = self.kafka().log_in("PLAIN", name, secrets[name])
            return sum(kafka.produce(producer=nth, sequence=0) == 0 for nth in producers)

        self.assertEqual(admitted("greedy", range(16)), 12)
        self.node.restart()
        self.assertEqual((admitted("greedy", range(100, 116)), admitted("other", [200])), (3, 1))
