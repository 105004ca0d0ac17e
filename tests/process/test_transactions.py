"""Kafka's transactions on one node. tests/broker/core/transactions has the stories of the coordinator."""
import contextlib
import copy
import json
import shutil

import clients
import transactions as tx
from broker import BrokerTest, run_to_end, wait_until
from confluent_kafka import KafkaException, Producer
from kafka_shapes import KafkaClient, frame_of
from transactions import ABORT, COMMIT, Writer, ask, ask_part, committed, describe


class TransactionTest(BrokerTest):
    def setUp(self):
        super().setUp()
        self.node = self.broker()
        clients.create_topic(self.node, "t", 2)

    def crash(self):
        self.node.kill()
        self.node.start()

    def connect(self):
        return self.enterContext(contextlib.closing(KafkaClient(self.node)))

    def fetch(self, offset=0):
        return ask_part(self.node, tx.FETCH, -1, 0, 0, 1 << 20, 1, [("t", [(0, offset, 1 << 20)])])


class Records(TransactionTest):
    def test_an_open_transaction_holds_back_readers_over_restarts(self):
        slow, quick = Writer(self.node, "slow"), Writer(self.node, "quick")
        self.assertEqual([quick.send(b"a"), quick.end(ABORT), slow.send(b"b"), slow.send(b"c", 1), quick.send(b"d"), quick.end(COMMIT)], [0] * 6)
        for interrupt in (self.crash, self.node.restart):
            interrupt()
            fetched = self.fetch()
            self.assertEqual((fetched["stable"], fetched["end"], fetched["aborted"]), (2, 5, [{"id": quick.identity[0], "first": 0}]))
        self.assertEqual([ask_part(self.node, tx.OFFSETS, -1, isolation, [("t", [(0, -1)])])["offset"] for isolation in (0, 1)], [5, 2])
        self.assertEqual({one["id"]: one["first"] for one in ask_part(self.node, tx.PRODUCERS, [("t", [0])])["producers"]},
                         {slow.identity[0]: 2, quick.identity[0]: -1})
        self.assertEqual((self.fetch(3)["error"], self.fetch(3)["records"]), (0, b""))
        waiting = self.connect()
        waiting.send(frame_of(tx.FETCH, -1, 600_000, 1, 1 << 20, 1, [("t", [(0, 2, 1 << 20)])]))
        self.assertEqual([slow.send(b"e"), slow.end(COMMIT)], [0, 0])
        self.assertEqual(tx.parts(waiting.take(tx.FETCH))[0]["stable"], 7)
        self.assertEqual(committed(self.node, partitions=(0, 1)), [b"b", b"d", b"e", b"c"])

    def test_a_late_batch_opens_no_transaction(self):
        first = Writer(self.node, "first", version=1)
        self.assertEqual([first.send(b"x"), first.add(0, 7), first.send(b"x")], [48, [55, 3], 48])
        self.assertEqual([first.add(0), first.send(b"a"), first.send(b"x", 1), first.end(COMMIT), first.send(b"x")], [[0], 0, 48, 0, 48])
        second = Writer(self.node, "second")
        late = copy.copy(second)
        self.assertEqual([second.send(b"b"), second.end(COMMIT), late.send(b"x"), late.send(b"x", 1)], [0, 0, 47, 47])
        self.assertEqual((self.fetch()["stable"], self.fetch()["end"]), (4, 4))

    def test_a_late_end_of_version_1_leaves_the_next_transaction_alone(self):
        writer = Writer(self.node, version=1)
        for decision, value in ((ABORT, b"a"), (COMMIT, b"b")):
            abandoned, own = self.connect(), self.connect()
            for client in (abandoned, own):
                client.ask(tx.DESCRIBE, [writer.name])
            self.assertEqual([writer.add(0), writer.send(value), writer.end(decision)], [[0], 0, 0])
            self.assertEqual(tx.parts(own.ask(tx.ADD_PARTITIONS, writer.name, *writer.identity, [("t", [0])]))[0]["error"], 0)
            self.assertEqual(writer.send(value.upper()), 0)
            self.assertEqual(abandoned.ask(tx.END[1], writer.name, *writer.identity, decision)["error"], 51)
            self.assertEqual(own.ask(tx.END[1], writer.name, *writer.identity, not decision)["error"], 0)
            wait_until(lambda: describe(self.node, writer.name)["state"].startswith("Complete"), "the markers are applied")
        self.assertEqual(committed(self.node), [b"A", b"b"])

    def test_the_requests_of_kafkajs_get_no_error_that_it_cannot_retry(self):
        ask(self.node, "FindCoordinator v0", "g")
        writer, client = Writer(self.node, version=1), self.connect()
        end, positions = (26, 1, False, *tx.END[1][3:]), (28, 1, False, "s s q h [s [i q s]]", tx.POSITIONS[1][4])
        client.ask(tx.DESCRIBE, [writer.name])
        for offset, errors in ((1, [0]), (2, [3, 0])):
            self.assertEqual(ask(self.node, tx.ADD_OFFSETS, "w", *writer.identity, "g")["error"], 0)
            self.assertEqual([tx.parts(client.ask(positions, "w", "g", *writer.identity, [("t", [(0, offset, "")])]))[0]["error"] for _ in errors], errors)
            self.assertEqual(client.ask(end, "w", *writer.identity, ABORT)["error"], 0)
        client.send(frame_of((18, 3, True, "s s", ""), "librdkafka", "2.0.2"))  # ApiVersions
        client.reply()
        self.assertEqual([writer.add(0), client.ask(end, "w", *writer.identity, ABORT)["error"]], [[0], 51])

    def test_batches_wait_behind_the_one_that_is_verified(self):
        writer, client = Writer(self.node), self.connect()
        client.send(b"".join(frame_of(*writer.request(b"v", sequence)) for sequence in range(20)))
        self.assertEqual([tx.parts(client.take(tx.PRODUCE[2]))[0]["offset"] for _ in range(20)], list(range(20)))

    def test_refused_batches(self):
        clients.create_topic(self.node, "fast", storage="memory")
        writer = Writer(self.node)
        self.assertEqual(ask_part(self.node, *writer.request(b"x", 3))["error"], 45)
        self.assertEqual([writer.send(b"a"), writer.add(0, topic="fast"), writer.send(b"x", topic="fast")], [0, [0], 87])
        self.assertEqual(ask_part(self.node, *writer.request(b"plain", 1, attributes=0))["error"], 48)
        self.assertEqual(writer.end(COMMIT), 0)
        writer.name = "unknown"
        self.assertEqual([writer.send(b"x"), writer.add(0), writer.end(ABORT)], [49, [49], 49])

    def test_a_producer_outlives_a_topic_that_is_made_again_during_its_transaction(self):
        producer = Producer(clients.common(self.node) | {"transactional.id": "w"})
        tx.patiently(producer.init_transactions)
        producer.begin_transaction()
        producer.produce("t", "deleted", partition=0)
        producer.flush(clients.LIMIT_S)
        clients.delete_topic(self.node, "t")
        clients.create_topic(self.node, "t", 2)

        def commits():
            producer.produce("t", "a", partition=0)
            with contextlib.suppress(KafkaException):
                tx.patiently(producer.commit_transaction)
                return True
            tx.patiently(producer.abort_transaction)
            producer.begin_transaction()
        self.assertTrue(any(commits() for _ in range(4)))
        self.assertEqual(wait_until(lambda: committed(self.node), "the marker is applied"), [b"a"])

    def test_a_deleted_topic_does_not_stop_a_commit(self):
        clients.create_topic(self.node, "gone")
        writer = Writer(self.node)
        self.assertEqual([writer.send(b"a"), writer.send(b"b", topic="gone")], [0, 0])
        clients.delete_topic(self.node, "gone")
        self.assertEqual((writer.end(COMMIT), self.fetch()["stable"]), (0, 2))

    def test_librdkafka_tears_no_transaction_through_kills(self):
        load = tx.TransactionLoad(self, [self.node], "load", 2)
        for _ in range(3):
            load.continues()
            self.crash()
        load.finish(self.node)
        load.check(self.node, committed(self.node, partitions=(0, 1)))


class Ids(TransactionTest):
    def test_only_a_valid_request_shuts_out_older_releases(self):
        def needs():
            return json.loads((self.node.data / "node.json").read_text()).get("needs", [])
        bad = [("", 1000), ("x" * 2049, 1000), ("w", 0), ("w", 3_600_001)]
        self.assertEqual([ask(self.node, tx.INIT, name, timeout_ms, -1, -1)["error"] for name, timeout_ms in bad], [42, 42, 50, 50])
        self.assertNotIn("transactions", needs())
        Writer(self.node, "x" * 2048, timeout_ms=3_600_000)  # Flink's default timeout
        self.assertIn("transactions", needs())

    def test_a_new_owner_fences_the_old_one(self):
        old = Writer(self.node)
        self.assertEqual([old.send(b"x"), describe(self.node, "w")["topics"]], [0, [{"name": "t", "parts": [0]}]])
        new = Writer(self.node)
        self.assertEqual([old.send(b"x"), old.end(COMMIT), ask(self.node, tx.INIT, "w", 1000, *old.identity)["error"]], [47, 90, 90])
        self.assertEqual([new.send(b"a"), new.end(COMMIT), committed(self.node)], [0, 0, [b"a"]])

    def test_a_timeout_lasts_over_a_crash(self):
        writer = Writer(self.node, version=1, timeout_ms=300)
        self.assertEqual(writer.add(0), [0])
        self.crash()
        wait_until(lambda: self.fetch()["stable"] == 1, "the marker")
        self.assertEqual([writer.send(b"x"), writer.end(COMMIT)], [47, 90])

    def test_ids_are_listed_and_limited_and_expire(self):
        def listed(states=(), expression=None):
            return sorted(one["name"] for one in ask(self.node, tx.LIST, states, [], -1, expression)["ids"])
        self.node.settings["transactions.max_ids"] = "50"
        self.node.restart()
        Writer(self.node, "Aa")
        self.assertEqual(Writer(self.node, "open").send(b"a"), 0)
        self.assertEqual([listed(), listed(["Ongoing"]), listed(expression="A.")], [["Aa", "open"], ["open"], ["Aa"]])
        for nth in range(48):  # several of them share a coordinator
            Writer(self.node, f"more-{nth}")
        Writer(self.node, "Aa")
        self.assertEqual(self.connect().ask(tx.INIT, "BB", 1000, -1, -1)["error"], 14, "it has the same coordinator as Aa")
        self.node.settings["transactions.id_expiry_ms"] = "1000"
        self.node.restart()
        wait_until(lambda: listed() == ["open"], "the idle ids expire")
        Writer(self.node, "BB")

    def test_a_recovery_aborts_open_transactions(self):
        writer = Writer(self.node)
        self.assertEqual([writer.send(b"a"), writer.end(COMMIT), writer.send(b"x")], [0, 0, 0])
        self.node.kill()
        status, out, errors = run_to_end("recover", "--yes", *self.node.command()[1:], limit_s=clients.LIMIT_S)
        self.assertEqual(status, 0, errors)
        self.assertIn("The open transaction from offset 2 in partition 0 of topic t is aborted.", out + errors)
        self.node.start()
        self.assertEqual(writer.end(COMMIT), 49)
        writer = Writer(self.node)
        self.assertEqual([writer.send(b"b"), writer.end(COMMIT), committed(self.node)], [0, 0, [b"a", b"b"]])


class Positions(TransactionTest):
    def setUp(self):
        super().setUp()
        ask(self.node, "FindCoordinator v0", "g")
        self.writer = Writer(self.node)

    def position(self, stable=True, asked=(("t", [0]),)):
        part = ask_part(self.node, tx.POSITION, "g", asked, stable)
        return f"error {part['error']}" if part["error"] else part["offset"]

    def test_a_position_is_pending_until_its_marker(self):
        writer = Writer(self.node, version=1)
        self.assertEqual([writer.position(5), ask(self.node, tx.ADD_OFFSETS, "w", *writer.identity, "g")["error"], writer.position(5)], [48, 0, 0])
        for interrupt in (self.crash, self.node.restart):
            interrupt()
            self.assertEqual([self.position(), self.position(asked=None), self.position(stable=False)], ["error 88", "error 88", -1])
        self.assertEqual([writer.end(COMMIT), self.position()], [0, 5])
        newer = Writer(self.node)
        self.assertEqual([writer.position(7), newer.position(9), newer.end(ABORT), self.position()], [47, 0, 0, 5])

    def send_position(self, client, writer, offset):
        return tx.parts(client.ask(tx.POSITIONS[1], "w", "g", *writer.identity, -1, "", None, [("t", [(0, offset, -1, "")])]))[0]["error"]

    def add_offsets(self, writer):
        self.assertEqual(ask(self.node, tx.ADD_OFFSETS, "w", *writer.identity, "g")["error"], 0)

    def test_a_late_position_of_version_1_stays_out_of_the_next_transaction(self):
        writer = Writer(self.node, version=1)
        for repeats, first in ((True, 10), (False, 20)):
            abandoned = self.connect()
            self.add_offsets(writer)
            self.assertEqual([self.send_position(abandoned, writer, first), writer.end(COMMIT)], [0, 0])
            self.add_offsets(writer)  # the request of this transaction, with `first + 1`, is stuck
            if repeats:
                self.assertEqual(writer.position(first + 1), 0)
            self.assertEqual(writer.end(COMMIT if repeats else ABORT), 0)
            self.add_offsets(writer)
            if repeats:
                self.assertEqual(writer.position(first + 2), 0)
            self.assertEqual([self.send_position(abandoned, writer, first + 1), writer.end(COMMIT)], [14, 0])
            self.assertEqual(self.position(), first + 2 if repeats else first)

    def test_a_writer_of_version_1_repeats_its_positions_at_most_once(self):
        writer, client = Writer(self.node, version=1), self.connect()
        for decision in (COMMIT, ABORT, ABORT):
            self.assertEqual(client.ask(tx.ADD_OFFSETS, "w", *writer.identity, "g")["error"], 0)
            self.assertEqual([self.send_position(client, writer, 5), writer.end(decision)], [0, 0])
        for errors in ([14, 0], [0]):
            self.add_offsets(writer)
            self.assertEqual([self.send_position(client, writer, 6) for _ in errors], errors)
            self.assertEqual([writer.end(COMMIT), self.position()], [0, 6])

    def test_transactions_end_on_a_full_disk(self):
        if shutil.disk_usage(self.scratch).free >= 1 << 40:
            self.skipTest("this disk has more free space than the setting can demand")
        self.assertEqual([Writer(self.node, "old").send(b"x"), self.writer.send(b"a")], [0, 0])
        self.node.settings["disk.min_free_bytes"] = "1TiB"
        self.node.restart()
        self.assertEqual([self.writer.send(b"x", 1), self.writer.position(5), self.writer.end(COMMIT)], [56, 0, 0])
        Writer(self.node, "old")
        self.assertEqual((committed(self.node), self.position()), ([b"a"], 5))

    def test_later_writes_drop_a_pending_position(self):
        self.assertEqual([self.writer.position(1), self.writer.end(COMMIT), self.writer.position(5)], [0, 0, 0])
        ask(self.node, "OffsetCommit", "g", -1, "", [("t", [(0, 1, "")])])
        self.assertEqual([self.position(), self.writer.end(COMMIT), self.position(), self.writer.position(6)], [1, 0, 1, 0])
        self.assertEqual(self.connect().answers("DeleteGroups", ["g"]), {"g": 0})
        self.assertEqual([self.writer.end(COMMIT), self.position(), self.writer.position(7)], [0, -1, 0])
        clients.delete_topic(self.node, "t")
        clients.create_topic(self.node, "t")
        self.assertEqual([self.position(), self.writer.end(COMMIT), self.position()], [-1, 0, -1])

    def test_a_member_commits_during_a_rebalance(self):
        self.assertEqual(self.writer.position(1, 3, "nobody"), 22)
        joined = self.connect().ask("JoinGroup", "g", 600_000, 600_000, "", "other", [("range", b"")])
        generation, member = joined["generation"], joined["member"]
        self.assertEqual([self.writer.position(1, generation + 1, member), self.writer.position(1, generation, "nobody")], [22, 25])
        self.assertEqual([self.writer.position(2), self.writer.position(3, generation, member), self.writer.end(COMMIT), self.position()], [0, 0, 0, 3])
