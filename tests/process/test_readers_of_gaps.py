"""Each kind of reader meets fillers, thinned batches, markers, and aborted and open records."""
import contextlib
import json
import os

import clients
import wire
from broker import wait_until
from console_api import ApiTest, ConsoleSetUp
from gaps import FILLER_MOST, GapsSetUp, extents, restore, thinned
from gate import Gate
from logins import LoginTest
from native_client import Messages, NativeClient
from nodes import NodesTest

LABELS = [(0, None), (1, "aborted"), (2, "aborted"), (4, None), (6, "open")]


def labels(api):
    return sorted((one["offset"], one.get("transaction")) for one in api.search(topic="t"))


class ReadersTest(GapsSetUp, ApiTest):
    def setUp(self):
        super().setUp()
        self.client = self.enterContext(NativeClient(self.node.native_port))
        self.backup = self.scratch / "backup"

    def subscribe(self, offset, credit_records=100, **fields):
        id_, start = self.client.next_id(), {"topic": "t", "from": {"at": Messages.Position.AT_OFFSET, "value": offset}}
        self.client.send("SUBSCRIBE", id_, partitions=[start], credit_records=credit_records, credit_bytes=1 << 20, **fields)
        self.client.await_frame(id_, "SUBSCRIBED")
        return id_

    def delivered(self, id_, end):
        """Returns the batches up to `end`. `self.part` is the last part."""
        found = []
        while not found or found[-1][1] < end:
            _, _, message, payload = self.client.await_frame(id_, "DELIVER")
            self.part = message.parts[-1]
            found += extents(payload)
        return found

    def move_by_backup(self):
        """Goes on with a new broker. Returns the backup's format."""
        self.ok("backup", str(self.backup))
        self.node = self.broker(**self.BROKER)
        self.ok("restore", str(self.backup))
        return json.loads((self.backup / "manifest.json").read_text())["format"]

    def gate(self):
        """Returns a proxy that holds a reader at the end of its first credit, and the flag that leads there."""
        gate = self.enterContext(contextlib.closing(Gate("CREDIT")))
        gate.broker_port = self.node.native_port
        return gate, f"--broker=127.0.0.1:{gate.port}"

    def position(self, group):
        return self.ok("group", "describe", group, "--output", "json").json()["partitions"][0]["position"]


class PreparedLog(ReadersTest):
    def setUp(self):
        super().setUp()
        self.prepare(self.client, "t")
        self.end = self.PREPARED[-1] + 1

    def fetch(self, offset, **limits):
        with contextlib.closing(wire.Connection(self.node)) as connection:
            connection.send(wire.fetch(0, -1, [("t", 0, offset)], **limits))
            told = wire.fetched(connection.reply()[1], 11).partitions["t", 0]
        self.assertEqual(told.error, 0)
        return [base for base, _, _ in extents(told.records)]

    def test_fetch_reads_on_to_the_next_record_whatever_its_limit(self):
        far = 50 + FILLER_MOST
        self.assertEqual(self.fetch(0), [10, 40, far])
        self.assertEqual(restore(self.client, "t", thinned(self.end, self.end + 5)), 0)
        for from_disk in (False, True):
            if from_disk:
                self.node.restart()
            for offset, bases in {0: [10], 15: [10], 16: [40], 25: [40], 47: [40], 48: [far], self.end: []}.items():
                self.assertEqual(self.fetch(offset, partition_bytes=1, max_bytes=1), bases, offset)

    def test_subscriptions_get_cut_fillers_and_queue_groups_get_pieces_with_gaps(self):
        self.assertEqual(self.delivered(self.subscribe(25), self.end)[:3], [(25, 30, 0), (30, 40, 0), (40, 50, 2)])
        member = self.subscribe(0, credit_records=1, queue_group="workers", member=7)
        self.assertEqual(self.delivered(member, 12), [(11, 12, 1)])
        self.client.send("CREDIT", member, records=4)
        self.assertEqual(self.delivered(member, 48), [(12, 16, 2), (40, 50, 2)])

    def test_the_command_line_and_the_console_count_records(self):
        for last in (1, 3, 6, 7, 100):
            self.assertEqual(self.offsets("t", "--from", f"-{last}"), self.PREPARED[-last:])
        self.assertEqual(self.offsets("t", "--from", "16", "--to", "100"), [40, 47])
        self.assertEqual(self.offsets("t", "--since", "1h"), self.PREPARED)
        self.assertEqual(labels(self.api), [(offset, None) for offset in self.PREPARED])
        for offset, instead, found in ((16, "next", 40), (39, "previous", 15), (12, "previous", 12), (FILLER_MOST, "previous", 47)):
            self.assertEqual(self.api.read("record", topic="t", offset=offset, instead=instead)["offset"], found)
        for offset, instead in ((16, "none"), (10, "previous")):
            self.assertEqual(self.api.call("GET", "record", topic="t", offset=offset, instead=instead)[0], 404)

    def test_a_reset_and_a_trim_count_records(self):
        for *flags, position in (("--to", "-4", 40), ("--shift-by", "-2", 12), ("--to", "+3", 41), ("--to", "+2", 51 + FILLER_MOST),
                                 ("--to", "+2", self.end), ("--shift-by", "-8", 0)):
            self.ok("group", "reset", "g", "--topic", "t:0", *flags)
            self.assertEqual(self.position("g"), position, flags)
        self.ok("topic", "trim", "t", "--before", "-5", "--yes")
        self.assertEqual(self.offsets("t"), self.PREPARED[-5:])

    def test_a_restore_keeps_the_offsets_and_shuts_older_releases_out(self):
        self.assertEqual(self.move_by_backup(), 2)
        self.assertIn("transactions", json.loads((self.node.data / "node.json").read_text())["needs"])
        self.assertEqual([int(value) for value in clients.kcat(self.node, "-C", "-e", "-t", "t").split()], self.PREPARED)
        self.assertEqual(self.offsets("t"), self.PREPARED)


class LastRecords(ReadersTest):
    COUNT, SIZE = 300, 100_000

    def fill(self, *flags):
        lines = b"".join(b"%d:%s\n" % (key, b"x" * self.SIZE) for key in range(self.COUNT))
        self.ok("produce", self.topic("t", "--partitions", "1"), "--key-delimiter", ":", *flags, given=lines)

    def keys(self, last, *flags):
        return [int(key) for key in self.ok("consume", "t", "--from", f"-{last}", "--format", "%k\n", *flags).lines()]

    def test_a_topic_without_gaps_is_read_once(self):
        self.fill()
        for last in (40, 290):
            gate, through_gate = self.gate()
            gate.open.set()
            self.assertEqual(self.keys(last, through_gate), list(range(self.COUNT - last, self.COUNT)))
            self.assertAlmostEqual(gate.answered_bytes / (last * self.SIZE), 1, delta=0.2)
        self.assertEqual(self.keys(5, "--to", "-3"), [295, 296])
        self.assertEqual(self.keys(5, "--follow", "--count", "2"), [295, 296])

    def test_a_marker_behind_many_records_does_not_count(self):
        self.fill("--transaction", "import")
        self.await_end("t", self.COUNT + 1)
        self.assertEqual(self.keys(290), list(range(10, self.COUNT)))


class Transactions(ReadersTest):
    def test_readers_wait_for_the_commit_and_never_see_a_marker(self):
        writer = self.transact("t")
        waiting = self.subscribe(0)
        self.assertEqual(self.delivered(waiting, 6), [(0, 1, 1), (1, 4, 0), (4, 5, 1), (5, 6, 0)])
        self.assertEqual(self.part.high_watermark, 6)
        self.assertEqual(self.delivered(self.subscribe(2), 6)[0], (2, 4, 0))
        self.assertEqual(self.offsets("t", "--from", "-2"), [0, 4])
        self.assertIn("open transaction", self.ok("consume", "t").err)
        self.assertEqual(self.offsets("t", "--uncommitted"), [0, 1, 2, 4, 6])
        self.begin("late", "t", "7").commit_transaction(30)
        self.await_end("t", 9)
        self.assertEqual(labels(self.api), [*LABELS, (7, None)])
        member = self.subscribe(0, queue_group="workers")
        writer.abort_transaction(30)
        self.assertEqual(self.delivered(waiting, 10), [(6, 7, 0), (7, 8, 1), (8, 10, 0)])
        self.assertEqual(self.delivered(member, 8), [(0, 1, 1), (4, 5, 1), (7, 8, 1)])

    def test_a_trim_keeps_committed_records_and_those_of_an_open_transaction(self):
        self.transact("t")
        for before, kept in (("-2", [0, 1, 2, 4, 6]), ("-1", [4, 6]), ("6", [6]), ("@-1h", [6])):
            self.ok("topic", "trim", "t", "--before", before, "--yes")
            self.assertEqual(self.offsets("t", "--uncommitted"), kept, before)

    def test_a_group_does_not_miss_aborted_records(self):
        writer = self.transact("t")
        self.assertEqual(self.offsets("t", "--group", "g"), [0, 4])
        writer.abort_transaction(30)
        self.await_end("t", 8)
        self.ok("topic", "trim", "t", "--before", "end", "--yes")
        self.ok("produce", "t", "8")
        self.node.restart()
        self.assertNotIn(b"missed", self.ok("group", "describe", "g").out + self.run_cli("status").out)
        self.assertEqual(self.offsets("t", "--group", "g"), [8])
        self.assertNotIn(b"missed", self.run_cli("status").out)

    def test_ready_jobs_are_an_upper_bound_beside_markers(self):
        self.transact("t")
        self.ok("queue", "create", "q", "--topic", "t")
        wait_until(lambda: b"at most" in self.ok("queue", "list").out, "the ready jobs")
        self.assertRegex(self.ok("queue", "describe", "q").out, rb"at most \d ready")
        self.assertTrue(self.api.read("queues")["jobs"]["has_gaps"])
        self.assertTrue(self.ok("queue", "list", "-o", "json").json()[0]["has_gaps"])
        self.assertIn("at most", self.api.post("queue/purge", name="q", plan=True)["effects"][0])

    def test_trims_and_deletions_tell_of_markers_and_open_transactions(self):
        self.transact("t")
        self.assertTrue(self.ok("topic", "trim", "t", "--before", "end", "--dry-run", "--output", "json").json()["has_gaps"])
        self.assertNotIn("transaction", str(self.api.post("topic/trim", name="t", offset=1, partition=0)["effects"]))
        self.ok("produce", "t", "7")
        for call, more in ("topic/trim", {"offset": 7, "partition": 0}), ("topic/delete", {}):
            self.assertRegex(str(self.api.post(call, name="t", **more)["effects"]), "An open transaction.* loses records")

    def test_counts_are_upper_bounds_while_the_log_has_markers(self):
        self.transact("t").abort_transaction(30)
        self.await_end("t", 8)
        self.ok("produce", "t", "8")
        self.node.restart()
        for verb in ("list", "describe"):
            self.assertIn(b"at most 9", self.ok("topic", verb, "t").out)
        wait_until(lambda: self.api_of(self.node).read("topic", name="t")["has_gaps"], "the console's figures")
        self.ok("topic", "trim", "t", "--before", "8", "--yes")
        self.assertNotIn(b"at most", self.ok("topic", "list").out)

    def test_a_backup_ends_with_the_last_committed_record(self):
        writer = self.transact("t")
        self.assertEqual((self.offsets("t", "--group", "g"), self.position("g")), ([0, 4], 6))
        writer.abort_transaction(30)
        self.refused("backup", str(self.backup), "__transaction_state", says=["__transaction_state"])
        self.assertEqual(self.move_by_backup(), 2)
        self.assertEqual((self.offsets("t"), self.position("g"), clients.watermarks(self.node, "t")), ([0, 4], 5, (0, 5)))

    def test_a_backup_warns_of_records_behind_an_open_transaction(self):
        writer = self.transact("t")
        self.ok("produce", "t", "7")
        held = self.run_cli("backup", str(self.backup), "--output", "json", "--timeout", "3")
        self.assertEqual(held.status, 1)
        self.assertRegex(held.err, "(?s)lacks 2 offsets of 't' partition 0.*sluice transaction list")
        self.assertEqual(held.json()["held_back"], [{"topic": "t", "partition": 0, "from": 6, "offsets": 2}])
        writer.abort_transaction(30)
        self.await_end("t", 9)
        whole = self.ok("backup", str(self.scratch / "whole"), "--output", "json")
        self.assertNotIn("held_back", whole.json())
        self.assertNotIn("transaction", whole.err)
        self.assertEqual(self.ok("backup", str(self.backup), "--verify", "--output", "json").json()["held_back"], held.json()["held_back"])
        self.ok("topic", "delete", "t", "--yes")
        self.assertIn("lacks 2 offsets of 't' partition 0", self.ok("restore", str(self.backup)).err)

    def test_the_verbs_of_keys_point_to_an_open_transaction(self):
        writer, hint = self.transact("t"), "`sluice transaction list`"
        # The timeout also covers the steps before the write.
        wait_until(lambda: "do not write it again" in self.refused("kv", "put", "t", "a", "1", "--timeout", "1").err, "a stored write")
        self.refused("kv", "get", "t", "a", status=3, says=[hint])
        self.assertIn(hint, self.ok("kv", "list", "t").err)
        writer.abort_transaction(30)
        wait_until(lambda: hint not in self.ok("kv", "list", "t").err, "the marker")
        self.assertEqual(self.ok("kv", "get", "t", "a").lines(), ["1"])


class Compaction(ReadersTest):
    def test_a_backup_has_the_keys_and_tombstones_and_the_policy(self):
        def records():
            return self.ok("consume", "t", "--format", "%o %k %S\n").lines()
        self.ok("produce", self.topic("t", "--partitions", "1"), "older than the policy")
        self.ok("topic", "alter", "t", "--set", "cleanup.policy=compact", "--set", "max.compaction.lag.ms=100", "--yes")
        self.refused("produce", "t", "--tombstones", status=2, says=["--key"])
        for lines in (b"a:1\nb:1\na:22\nb:\n", b"c:1\n"):
            self.ok("produce", "t", "--key-delimiter", ":", "--tombstones", given=lines)
        left = ["0  21", "3 a 2", "4 b -1", "5 c 1"]
        wait_until(lambda: records() == left, "a pass", 60)
        self.assertEqual((self.move_by_backup(), records()), (2, left))
        self.refused("produce", "t", "no key")

    def test_a_backup_begins_again_if_a_tombstone_is_purged_unread(self):
        def keys(*flags):
            return self.ok("consume", "t", "--format", "%k\n", *flags).lines()
        self.topic("t", "--compact", "--partitions", "1", "--set", "max.compaction.lag.ms=100", "--set", "delete.retention.ms=1")
        count = 120  # three times the credit of a backup
        self.ok("produce", "t", "--key-delimiter", ":", given=b"".join(b"%d:%s\n" % (key, os.urandom(50_000).hex().encode()) for key in range(count)))
        gate, through_gate = self.gate()
        backup = self.start("backup", str(self.backup), "--timeout", "120", through_gate)
        self.assertTrue(gate.reached.wait(60), "the backup has the first key")
        for line in (b"0:\n", b"last:1\n"):
            self.ok("produce", "t", "--key-delimiter", ":", "--tombstones", given=line)
        wait_until(lambda: keys("--from", str(count)) == ["last"], "the purge", 90)
        gate.open.set()
        self.assertEqual(backup.wait(60), 0)
        self.node = self.broker(**self.BROKER)
        self.ok("restore", str(self.backup))
        self.assertEqual(keys(), [*map(str, range(1, count)), "last"])

    def test_a_backup_without_gaps_keeps_format_1(self):
        self.ok("produce", self.topic("t", "--compact"), "1", "--key", "a")
        self.assertEqual(self.move_by_backup(), 1)


class RestoredBatches(LoginTest):
    def test_they_need_alter_and_their_own_offset(self):
        writer, owner = (self.native(self.add(words)) for words in ("w --produce t", "o --own t"))
        self.assertEqual(restore(writer, "t", thinned(0, 5, 4)), 801)
        self.assertEqual(restore(owner, "t", thinned(1, 5, 4)), 903)
        self.assertNotEqual(restore(owner, "t", thinned(0, 5, 4), restores=False), 0)
        for bad in (thinned(0, 5, 3, 2), thinned(0, 5, 5), thinned(0, 0), wire.record_batch([b"x"], producer=1, sequence=0)):
            self.assertNotEqual(restore(owner, "t", bad), 0)
        self.assertEqual([restore(owner, "t", thinned(0, 5, 4)) for _ in range(2)], [0, 903])


class ThreeNodes(GapsSetUp, ConsoleSetUp, NodesTest):
    def test_each_node_labels_reads_and_restores(self):
        self.machine()
        nodes = self.grow()
        writer = self.transact("t")
        self.assertEqual([labels(self.api_of(node)) for node in nodes], [LABELS] * 3)
        writer.abort_transaction(30)
        self.ok("backup", str(self.scratch / "backup"))
        for node in nodes:
            self.node = node
            self.assertEqual(self.offsets("t"), [0, 4])
            self.ok("topic", "delete", "t", "--yes")
            self.ok("restore", str(self.scratch / "backup"))
