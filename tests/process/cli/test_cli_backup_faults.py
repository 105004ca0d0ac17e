"""`sluice backup` and `sluice restore` beside damage, outages, transactions and running consumers."""
import contextlib
import itertools
import os

import clients
from broker import run_to_end, wait_until
from cli import CliTest
from confluent_kafka import TopicPartition
from gaps import GapsSetUp
from gate import Gate
from native_client import NativeClient
from nodes import NodesTest
from transactions import ask, parts


class Outages(NodesTest):
    def saved_topics(self, name):
        return [topic["name"] for topic in self.ok("backup", self.scratch / name, "--verify", "--json").json()["topics"]]

    def test_a_damaged_topic_is_left_out_and_named(self):
        self.machine()
        for topic, value in ("bad", "first"), ("bad", "a sound record"), ("bad", "last"), ("good", "kept"):
            self.ok("produce", topic, value, "--create")
        self.node.terminate()
        [segment] = [path for path in self.node.data.glob("group-*/*/*.log") if b"a sound" in path.read_bytes()]
        segment.write_bytes(segment.read_bytes().replace(b"a sound", b"a round"))
        self.node.start()
        for name in "finds", "knows":
            made = self.run_cli("backup", self.scratch / name)
            self.assertEqual((made.status, "lacks the topic 'bad'" in made.err), (1, True), made.err)
            self.assertEqual(self.saved_topics(name), ["good"])
        self.refused("backup", self.scratch / "none", "bad", says=["there is no backup"])
        self.node = self.machine()
        self.assertIn("lacks the topic 'bad'", self.ok("restore", self.scratch / "finds").err)
        self.assertEqual(self.ok("consume", "good").lines(), ["kept"])


class OtherBrokersAndUsers(NodesTest):
    def test_a_default_that_would_delete_restored_records_is_named(self):
        self.machine()
        for topic, count in ("large", 30), ("small", 1):
            clients.produce(self.node, self.topic(topic, "--partitions", "1"), [bytes(64 << 10)] * count)
        self.ok("backup", self.scratch / "copy")
        self.node = self.machine()
        self.ok("cluster", "defaults", "--set", "retention.bytes=1MiB", "--yes")
        notes = self.ok("restore", self.scratch / "copy", "--dry-run").err
        self.assertRegex(notes, r"retention.bytes can delete records of '?large'? soon")
        self.assertNotIn("retention.bytes", self.ok("restore", self.scratch / "copy", "--set", "retention.bytes=-1").err)

    def test_the_admin_socket_of_a_member_makes_no_backup_without_positions(self):
        self.machine()
        self.ok("produce", "mail", "one", "--create")
        for node in self.grow():
            self.refused("backup", self.scratch / "copy", "--broker", str(node.data), says=["admin socket", "there is no backup"])

    def test_the_rest_of_an_interrupted_restore_is_named(self):
        self.machine()
        self.ok("produce", "mail", "one", "--create")
        self.ok("backup", self.scratch / "copy")
        self.node = self.machine()
        gate = self.enterContext(contextlib.closing(Gate("ALTER_TOPIC")))
        gate.broker_port = self.node.native_port
        self.start("restore", self.scratch / "copy", "--timeout", "120", f"--broker=127.0.0.1:{gate.port}")
        self.assertTrue(gate.reached.wait(60), "the topic is about to get its settings")
        self.assertIn("left by a restore that did not end", self.ok("backup", self.scratch / "part").err)
        self.assertIn(b"topic mail has the settings of an unfinished restore", self.ok("status").out)
        gate.open.set()
        wait_until(lambda: b"unfinished restore" not in self.ok("status").out, "the notice ends with the restore")

    def test_a_user_is_told_that_it_may_not_see_all_queues(self):
        self.machine({"auth.new_directory": "guarded"})
        self.at(self.node, "topic", "create", "mail")
        for name, flags in ("reader", []), ("watcher", ["--monitor"]):
            line = self.at(self.node, "auth", "user", "add", name, "--own", "mail", *flags, "--format", "json").json()["line"]
            notes = self.ok("backup", self.scratch / name, "mail", SLUICE_BROKER=line).err
            self.assertEqual("only the queues and consumer groups" in notes, not flags, notes)


class Transactions(GapsSetUp, CliTest):
    def test_a_commit_during_the_backup_brings_its_output_and_its_position(self):
        self.ok("produce", self.topic("in"), "0")
        self.ok("group", "reset", "mover", "--topic", "in", "--to", "0")
        writer = self.begin("mover", self.topic("out"), "0")
        gate = self.enterContext(contextlib.closing(Gate("DESCRIBE_GROUP")))
        gate.broker_port = self.node.native_port
        backup = self.start("backup", self.scratch / "copy", "--timeout", "120", f"--broker=127.0.0.1:{gate.port}")
        self.assertTrue(gate.reached.wait(60), "it asks for the positions")
        gate.move_to("OFFSETS")
        self.assertTrue(gate.reached.wait(60), "it asks for the ends")
        with contextlib.closing(clients.consumer(self.node, **{"group.id": "mover"})) as reader:
            writer.send_offsets_to_transaction([TopicPartition("in", 0, 1)], reader.consumer_group_metadata(), 30)
        writer.commit_transaction(30)
        self.await_end("out", 2)
        wait_until(lambda: self.ok("group", "describe", "mover", "--json").json()["partitions"][0]["position"] == 1, "the position")
        gate.open.set()
        self.assertEqual(backup.wait(60), 0)
        self.node = self.broker()
        self.assertNotIn("twice", self.ok("restore", self.scratch / "copy").err)
        self.assertEqual((self.offsets("out"), self.offsets("in", "--group", "mover")), ([0], []))

    def test_a_part_of_a_transaction_is_never_silent(self):
        slow = self.begin("slow", self.topic("credit"), "0")
        transfer = self.begin("transfer", self.topic("debit"), "0")
        transfer.produce("credit", "1", partition=0)
        transfer.commit_transaction(30)
        self.assertEqual(self.run_cli("backup", self.scratch / "part", "--timeout", "3").status, 1)
        backup = self.start("backup", self.scratch / "whole", "--timeout", "120")
        self.assertIn("can hold a part", self.ok("backup", self.scratch / "part", "--verify").err)
        slow.abort_transaction(30)
        self.assertEqual(backup.wait(60), 0)
        self.node = self.broker()
        self.ok("restore", self.scratch / "whole")
        self.assertEqual((self.offsets("debit"), self.offsets("credit")), ([0], [1]))


class RunningPrograms(NodesTest):
    def test_consumers_skip_no_record_of_the_new_installation(self):
        def read_until(last):
            return list(itertools.takewhile(lambda line: line != last, reader.stdout))
        old = self.machine()
        self.ok("produce", "t", "saved", "--create")
        self.ok("backup", self.scratch / "copy")
        self.ok("produce", "t", "lost")
        with NativeClient(old.native_port) as client:
            epoch = client.ask("LAYOUT", names=["t"])[0].topics[0].partitions[0].leader_epoch
        reader = self.start("consume", "t", "--from", "start", "--follow")
        read_until(b"lost\n")
        self.node = new = self.machine()
        self.assertNotIn("epochs", self.ok("restore", self.scratch / "copy").err)
        self.ok("produce", "t", given=b"a\nb\n")
        # A Kafka consumer goes back to the end of the epoch that it has read.
        [part] = parts(ask(new, "OffsetForLeaderEpoch", [("t", [(0, -1, epoch)])]))
        self.assertEqual((part["error"], part["end"]), (0, 0))
        new.terminate()
        self.rebuild(old)
        os.rename(new.data, old.data)
        old.start()
        self.assertIn(b"a\n", read_until(b"b\n"))

    def test_a_restore_warns_of_the_epochs_of_a_recovered_installation(self):
        old = self.machine()
        self.ok("produce", "t", "saved", "--create")
        old.terminate()
        self.assertEqual(run_to_end("recover", "--yes", *old.command()[1:], limit_s=clients.LIMIT_S)[0], 0)
        old.start()
        self.ok("backup", self.scratch / "copy")
        self.node = self.machine()
        self.assertIn("the leader epochs of 't' are not above", self.ok("restore", self.scratch / "copy").err)

    def test_a_restore_says_that_revisions_come_again(self):
        self.machine()
        self.ok("kv", "put", self.topic("prices", "--compact"), "apple", "3")
        self.ok("backup", self.scratch / "copy")
        self.ok("topic", "delete", "prices", "--yes")
        self.assertIn("revisions of keys in 'prices' can come again", self.ok("restore", self.scratch / "copy").err)
