"""One user can't take all of a node: the reserve of connections, and the amounts of `sluice auth limit`."""
import socket

import wire
from broker import wait_until
from issuer_case import IssuerTest
from logins import LoginTest
from native_client import NativeError
from nodes import NodesTest, probe


class LimitTest(LoginTest):
    def problems(self):
        status = self.run_cli("status", "--output", "json", "--broker", str(self.node.data)).json()
        return {problem["code"]: problem["text"] for problem in status["problems"]}


class Connections(LimitTest):
    BROKER = {"settings": LoginTest.BROKER["settings"] | {"kafka.max_connections": 100}}

    def gets_in(self, secret):
        try:
            return self.native(secret)
        except NativeError:
            return None

    def test_the_last_tenth_is_for_small_users_and_administrators(self):
        leaky, shop, anna = self.add("leaky --produce t"), self.add("shop --produce t"), self.add("anna --admin")
        for secret in [anna] * 10 + [leaky] * 80:
            self.native(secret)
        self.assertRaisesRegex(NativeError, "kept for other users", self.native, leaky)
        self.assertRaises(ConnectionError, self.kafka().log_in, "PLAIN", "leaky", leaky)
        self.assertIn("'leaky' has the most: 80", self.problems()["connections_nearly_used_up"])
        for _ in range(5):
            wait_until(lambda: self.gets_in(anna), "a place for the administrator", pause_s=0.6)  # refused connections linger
        self.assertIsNone(self.gets_in(anna))
        self.assertEqual(self.kafka().log_in("PLAIN", "shop", shop).produce(), 0)

    def test_a_limit_counts_both_protocols_and_its_default_spares_administrators(self):
        shop, anna = self.add("shop --produce t"), self.add("anna --admin")
        self.local("auth limit * --connections 2")
        first = self.kafka().log_in("PLAIN", "shop", shop)
        for secret in (shop, anna, anna, anna):
            self.native(secret)
        self.assertRaisesRegex(NativeError, "limit of connections", self.native, shop)
        self.refused("topic", "list", says=["your user's share"], SLUICE_BROKER=f"sluice://shop:{shop}@127.0.0.1:{self.node.native_port}")
        self.assertIn("'shop' has 2 of its 2", self.problems()["user_connections_used_up"])
        self.assertIn(b"connections 2 (default)", self.local("auth user show shop").out)
        first.close()
        wait_until(lambda: self.gets_in(shop), "a free place")
        for wrong in ("0", "1.5", "1KiB", "many"):
            self.refused("auth", "limit", "shop", "--connections", wrong, status=2)


class Anonymous(LimitTest):
    BROKER = {"settings": LoginTest.BROKER["settings"] | {"kafka.max_connections": 100, "auth.new_directory": "open"}}

    def test_clients_without_a_login_leave_the_reserve_to_users(self):
        shop = self.add("shop --produce t")
        for _ in range(90):
            self.native()
        self.assertRaisesRegex(NativeError, "without a login have 90", self.native)
        self.assertRaises(ConnectionError, self.kafka().produce)
        self.assertIn("without a login have the most", self.problems()["connections_nearly_used_up"])
        self.assertEqual(self.kafka().log_in("PLAIN", "shop", shop).produce(), 0)


class Silent(LimitTest):
    BROKER = {"settings": Anonymous.BROKER["settings"] | {"kafka.max_connections": 320}}

    def test_silent_native_connections_leave_the_reserve_to_users(self):
        shop = self.add("shop --produce t")
        for _ in range(330):
            self.addCleanup(socket.create_connection(("127.0.0.1", self.node.native_port)).close)
        self.assertFalse(self.native(shop).publish("t", wire.record_batch([b"x"])).HasField("error"))

    def test_silent_kafka_connections_leave_the_reserve_to_users(self):
        shop = self.add("shop --produce t")
        for _ in range(330):
            self.kafka()
        self.assertEqual(self.kafka().log_in("PLAIN", "shop", shop).produce(), 0)


class Subjects(IssuerTest):
    BROKER = {"settings": LoginTest.BROKER["settings"] | {"metrics.listen": "127.0.0.1:0"}}

    def test_the_defaults_hold_for_each_subject_and_metrics_show_its_amounts(self):
        self.trust()
        self.auth("allow User:corp:anna --produce t")
        self.auth("limit * --connections 1 --partitions 100 --storage 1")
        kafka = self.bearer(self.issuer.token())
        self.assertRaisesRegex(NativeError, "limit of connections", self.native, self.issuer.token())
        self.native(self.issuer.token("bob"))
        self.assertEqual(kafka.produce(), 0)
        wait_until(kafka.produce, "a refusal", pause_s=0.1)
        lines = {f'sluice_auth_user_{name}{{user="corp:anna",limit="partitions"}} {value}' for name, value in (("usage", 1), ("limit", 100))}
        wait_until(lambda: lines <= set(probe(self.node.metrics_address, "/metrics")[1].splitlines()), "the metrics")


class Storage(LimitTest):
    def test_records_are_refused_until_there_is_room(self):
        secret = self.add("n --own n.>")
        for words in ("topic create n.a", "topic create n.b", "topic create n.live --set storage=memory", "auth limit * --storage 100KiB"):
            self.local(words)
        other = self.kafka().log_in("PLAIN", "other", self.add("other --produce t --consume n.a"))
        kafka, native = self.kafka().log_in("PLAIN", "n", secret), self.native(secret)
        for remedy in ("topic trim n.a --before 1 --yes", "topic delete n.a --yes"):
            self.assertFalse(native.publish("n.a", wire.record_batch([bytes(200_000)])).HasField("error"))
            wait_until(lambda: kafka.produce("n.b") != 0, "a refusal", pause_s=0.1)
            self.assertIn("user 'n'", self.problems()["user_storage_used_up"])
            self.assertIn("its limit is 100", native.publish("n.b", wire.record_batch([b"x"])).error.message)
            self.assertEqual((other.produce(), kafka.produce("n.live")), (0, 0))
            self.local(remedy)
            wait_until(lambda: kafka.produce("n.b") == 0 and "user_storage_used_up" not in self.problems(), "room")

    def test_a_full_user_removes_keys_and_objects_and_repeats_a_stored_batch(self):
        secret = self.add("n --own n.> --own objects.b.>")
        user = {"SLUICE_BROKER": f"sluice://n:{secret}@127.0.0.1:{self.node.native_port}"}
        (self.scratch / "file").write_bytes(bytes(200_000))
        for words in ("topic create n.a", "topic create n.kv --set cleanup.policy=compact", "kv put n.kv k v", f"object put b/o {self.scratch}/file --create"):
            self.local(words)
        kafka, native = self.kafka().log_in("PLAIN", "n", secret), self.native(secret)
        self.assertEqual(kafka.produce("n.a", producer=900, sequence=0), 0)
        self.local("auth limit n --storage 100KiB")
        full = wait_until(lambda: kafka.produce("n.a"), "a refusal", pause_s=0.1)
        self.assertEqual([kafka.produce("n.a", producer=900, sequence=nth) for nth in range(3)], [0, full, full])
        self.refused("kv", "put", "n.kv", "k", "w", says=["its limit is"], **user)
        self.ok("kv", "delete", "n.kv", "k", **user)
        self.ok("object", "remove", "b/o", **user)
        self.ok("object", "collect", "b", "--now", **user)

        self.local("auth limit n --storage 1")
        body = bytes(3) + wire.varint(200_000) + bytes(200_000) + wire.varint(-1) + wire.varint(0)
        tombstone = wire.record_batch([], records=wire.varint(len(body)) + body, count=1)
        wait_until(lambda: "its limit is" in native.publish("n.kv", tombstone).error.message, "the end of the allowance", pause_s=0.1)

    def test_a_restart_does_not_renew_the_allowance_for_deletions(self):
        secret, anna = self.add("n --own n.>"), self.add("anna --admin")
        self.local("topic create n.kv --set cleanup.policy=compact")
        self.local("topic create n.a")
        self.local("auth limit n --storage 1")

        def refuses_deletion(key_bytes):
            body = bytes(3) + wire.varint(key_bytes) + bytes(key_bytes) + wire.varint(-1) + wire.varint(0)
            return "its limit is" in native.publish("n.kv", wire.record_batch([], records=wire.varint(len(body)) + body, count=1)).error.message

        def await_full():
            wait_until(lambda: "its limit is" in native.publish("n.a", wire.record_batch([b"x"])).error.message, "a refusal", pause_s=0.1)

        def allowances():
            return admin.ask("READ_ROWS", table="_auth", prefixes=["key/allowance-"])[0].rows

        native = self.native(secret)
        await_full()
        self.assertEqual([refuses_deletion(400_000) for _ in range(3)], [False] * 3)
        wait_until(lambda: refuses_deletion(1), "the end of the allowance", pause_s=0.1)
        self.node.restart()
        native, admin = self.native(secret), self.native(anna)
        await_full()
        self.assertTrue(refuses_deletion(1))
        self.assertEqual(len(allowances()), 1)
        self.local("auth limit n --storage 1GiB")
        wait_until(lambda: not allowances(), "room ends the allowance", pause_s=0.1)


class Queues(LimitTest):
    def test_the_limit_on_partitions_bounds_queues_too(self):
        user = {"SLUICE_BROKER": f"sluice://n:{self.add('n --own n.>')}@127.0.0.1:{self.node.native_port}"}
        for words in ("auth limit n --partitions 5", "topic create n.a --partitions 2", "queue create others --topic n.a"):
            self.local(words)
        runs = [self.start("queue", "create", f"n.{nth}", "--topic", "n.a", **user) for nth in range(4)]
        self.assertEqual(sorted(run.wait() for run in runs), [0, 0, 1, 1])
        self.refused("topic", "alter", "n.a", "--partitions", "3", says=["2 queues with 4 partitions"], **user)


class Partitions(NodesTest):
    def test_the_limit_holds_for_requests_at_all_nodes_together(self):
        nodes = [self.machine(shards=1), self.join(self.machine(shards=1))]
        line = self.at(self.node, "auth", "user", "add", "n", "--own", "n.>").lines()[0]
        self.at(self.node, "auth", "limit", "n", "--partitions", "10")
        for name in ("n.old", "others"):
            self.topic(name, "--partitions", "3")
        lines = [f"{line.split('@')[0]}@127.0.0.1:{node.native_port}?{line.split('?')[1]}" for node in nodes]
        runs = [self.start("topic", "create", f"n.{nth}", "--partitions", "3", SLUICE_BROKER=lines[nth % 2]) for nth in range(6)]
        self.assertEqual(sorted(run.wait() for run in runs), [0, 0, 1, 1, 1, 1])
        for one in lines:
            self.refused("topic", "alter", "n.old", "--partitions", "5", says=["have 9 partitions and may have 10", "your user's share"],
                         SLUICE_BROKER=one)
        self.ok("topic", "alter", "n.old", "--partitions", "4", SLUICE_BROKER=line)
        wait_until(lambda: b"has 10 of its 10 partitions" in self.run_cli("status").out, "the problem")
