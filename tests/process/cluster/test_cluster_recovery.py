"""`sluiced recover` makes a single node of a survivor, or of an old copy. tests/sim/nodes cuts its power."""
import contextlib
import json
import shutil
import signal
import subprocess

import clients
from broker import run_to_end, wait_until
from cli import LIMIT_S, OnTerminal
from confluent_kafka import TIMESTAMP_LOG_APPEND_TIME, Producer, TopicPartition
from native_client import Messages, NativeClient
from nodes import NodesTest, copy_data, probe, return_to


def recover(node, *flags):
    return run_to_end("recover", *flags, *node.command()[1:], limit_s=LIMIT_S)


def identity(node):
    return json.loads((node.data / "node.json").read_text())


def epoch(node):
    """The leader epoch of the last batch of the only topic, which a stop writes to its segment."""
    node.terminate()
    rest = max(node.partition_directories()[0].glob("*.log")).read_bytes()
    while rest.strip(b"\0"):
        last, rest = int.from_bytes(rest[12:16]), rest[12 + int.from_bytes(rest[8:12]):]
    return last


def join_queue_group(node, *known):
    """Returns where the group stands in the only partition."""
    with contextlib.closing(NativeClient(node.native_port)) as member:
        member.send("SUBSCRIBE", 5, names=["t"], queue_group="workers", member=7, known=known, credit_records=1, credit_bytes=1)
        return member.await_frame(5, "SUBSCRIBED")[2].partitions[0]


class Survivor(NodesTest):
    def test_the_last_of_three_has_all_records_and_grows_again(self):
        self.machine()
        self.topic("t", "--partitions", "8")
        self.ok("produce", "t", given=b"a\nb\n")
        self.ok("config", "set", "colour=blue")
        first, survivor, third = self.grow()
        old = identity(survivor)
        producer = self.start("produce", "t", "--timeout", str(LIMIT_S), stdin=subprocess.PIPE)
        producer.stdin.write(b"c\n")
        producer.stdin.flush()
        wait_until(lambda: "c" in self.ok("consume", "t").lines(), "the producer has written")
        self.await_whole(survivor.restart())
        for node in first, third:
            self.rebuild(node)
        survivor.kill()

        status, out, err = recover(survivor, "--yes")
        self.assertEqual((status, err), (0, ""))
        self.assertIn("Keep the other nodes off", out)
        self.assertNotEqual(identity(survivor)["cluster_id"], old["cluster_id"])
        self.node = survivor.start()
        self.assertIn("single node", self.ok("cluster", "status").out.decode())
        self.assertEqual(self.ok("config", "get", "colour").lines(), ["blue"])
        self.ok("changes")
        said = producer.communicate(b"d\n", LIMIT_S)
        self.assertEqual(producer.returncode, 0, said)
        self.await_whole(self.join(first.start()), self.join(third.start()))
        survivor.kill()
        self.node = third
        self.assertEqual(sorted(self.ok("consume", "t").lines()), ["a", "b", "c", "d"])

    def test_a_queue_keeps_its_jobs_and_its_name(self):
        first = self.machine()
        survivor = self.join(self.machine())
        self.await_whole(first, survivor)
        self.topic("t", "--partitions", "4")
        self.ok("produce", "t", given=b"0\n65\n")
        self.ok("work", "t", "--queue", "jobs", "--until-empty", "--", "sh", "-c", "exit $(cat)")
        self.ok("produce", "t", "--delay", "3d", given=b"later\n")
        self.ok("produce", "t", given=b"unread\n")
        self.await_whole(survivor.restart())
        self.rebuild(first)
        survivor.kill()

        self.assertEqual(recover(survivor, "--yes")[::2], (0, ""))
        self.assertIn("queues", identity(survivor)["needs"])
        self.node = survivor.start()
        work = ("work", "t", "--queue", "jobs", "--until-empty", "--", "xargs")
        self.assertEqual(self.ok(*work).lines(), ["unread"])
        self.ok("queue", "redrive", "jobs", "--yes")
        self.ok("queue", "redrive", "jobs", "--waiting", "--yes")
        self.assertEqual(sorted(self.ok(*work).lines()), ["65", "later"])
        self.refused("consume", "t", "--group", "jobs", says=["is a queue"])
        self.ok("queue", "delete", "jobs", "--yes")
        self.assertEqual(len(self.ok("consume", "t", "--group", "jobs").lines()), 4)

    def test_the_second_of_two_keeps_its_logins_and_its_separate_journal(self):
        first = self.machine({"auth.new_directory": "guarded"})
        login = self.at(first, "auth", "user", "add", "anna", "--admin").lines()[0].split("@")[0]
        self.at(first, "topic", "create", "t")
        second = self.join(self.machine({"journal_dir": self.scratch / "journals"}))
        self.await_whole(first, second)
        second.kill()
        self.assertEqual(recover(second, "--yes")[0], 0)
        self.node = second.start()
        self.ok("topic", "describe", "t", SLUICE_BROKER=f"{login}@{self.broker_text()}")
        self.assertEqual(self.run_cli("topic", "list").status, 77)

    def test_compacted_topics_are_named_after_a_catch_up(self):
        first = self.machine()
        self.topic("orders")
        self.ok("kv", "put", self.topic("prices", "--compact"), "apple", "3")
        second = self.join(self.machine())
        self.await_whole(first, second)
        second.terminate()
        self.assertIn("may lack keys if their replicas were still catching up: prices.", recover(second)[1])

    def test_checkpoints_of_another_cluster_are_refused_unless_a_recovery_has_begun(self):
        node = self.machine()
        self.at(node, "cluster", "invite")
        node.terminate()
        own = identity(node)
        mixed = own | {"cluster_id": "A" * len(own["cluster_id"])}
        (node.data / "node.json").write_text(json.dumps(mixed))
        status, _, err = recover(node, "--yes")
        self.assertEqual((status != 0, f"is of cluster {own['cluster_id']}" in err, identity(node)), (True, True, mixed), err)
        (node.data / "node.json").write_text(json.dumps(mixed | {"needs": ["cluster", "recovering"]}))
        self.assertEqual(recover(node, "--yes")[0], 0)

    def test_groups_that_have_lost_different_tails_are_mended(self):
        node = self.machine()
        self.topic("early", "--partitions", "2")
        member = clients.consumer(node, **{"group.id": "g"})
        member.commit(offsets=[TopicPartition("early", 0, 40)], asynchronous=False)
        member.close()
        node.terminate()
        copy = copy_data(node)
        node.start()
        self.topic("late", "--partitions", "8")
        self.topic("live", "--partitions", "8", "--set", "storage=memory")
        node.terminate()
        for name in "shard-1", "group-1", "group-3", "group-5", "group-7":
            shutil.rmtree(node.data / name)
            shutil.copytree(copy / name, node.data / name)

        _, out, _ = recover(node, "--yes")
        self.assertIn("lacked 4 of the partitions of topic late", out)
        self.assertIn("goes back from offset 40 to 0", out)
        node.start()
        for partition in range(8):
            self.assertEqual(clients.produce(node, "late", ["x"], partition), [(partition, 0)])
            self.assertGreater(clients.produce(node, "live", ["x"], partition)[0][1], 2 ** 50, "a memory topic issues no offset again")
        member = clients.consumer(node, **{"group.id": "g"})
        self.addCleanup(member.close)
        self.assertEqual(member.committed([TopicPartition("early", 0)], LIMIT_S)[0].offset, 0)

    def test_a_partition_gets_the_settings_that_it_has_missed(self):
        node = self.machine()
        self.topic("t", "--partitions", "8")
        node.terminate()
        copy = copy_data(node)
        node.start()
        self.ok("topic", "alter", "t", "--set", "message.timestamp.type=LogAppendTime")
        node.terminate()
        for name in "shard-1", "group-1", "group-3", "group-5", "group-7":
            shutil.rmtree(node.data / name)
            shutil.copytree(copy / name, node.data / name)
        self.assertEqual(recover(node, "--yes")[0], 0)
        producer, kinds = Producer(clients.common(node.start())), []
        for partition in range(8):
            producer.produce("t", "x", partition=partition, on_delivery=lambda _, message: kinds.append(message.timestamp()[0]))
        producer.flush(LIMIT_S)
        self.assertEqual(kinds, [TIMESTAMP_LOG_APPEND_TIME] * 8)


class OldCopy(NodesTest):
    def test_no_leader_epoch_comes_again(self):
        node = self.machine()
        self.topic("t", "--partitions", "1")
        node.terminate()
        copy, before = copy_data(node), identity(node)
        clients.produce(node.start().restart(), "t", ["lost"])
        lost = epoch(node)
        return_to(node, copy)
        self.assertEqual(recover(node, "--yes")[0], 0)
        self.assertEqual(identity(node), before)
        self.assertEqual(clients.produce(node.start(), "t", ["new"]), [(0, 0)])
        self.assertGreater(epoch(node), lost)

    def test_epochs_and_revisions_rise_above_those_of_forgotten_recoveries(self):
        node = self.machine()
        self.topic("t", "--partitions", "1")
        self.ok("config", "set", "last=kept")
        node.terminate()
        copy, epochs, revisions = copy_data(node), [], []
        for nth in range(3):
            if nth == 2:
                return_to(node, copy)
            self.assertEqual(recover(node, "--yes")[0], 0)
            clients.produce(node.start(), "t", ["x"])
            self.ok("config", "set", f"last={nth}")
            revisions.append(json.loads(probe(node.http_address, "/v1/kv/config/application/last")[1])[0]["ModifyIndex"])
            epochs.append(epoch(node))
        self.assertEqual((epochs, revisions), (sorted(set(epochs)), sorted(set(revisions))))

    def test_a_table_that_the_copy_lacks_begins_above_its_lost_revisions(self):
        def revision():
            return json.loads(probe(node.http_address, "/v1/kv/config/application/last")[1])[0]["ModifyIndex"]
        node = self.machine()
        node.terminate()
        copy, revisions = copy_data(node), []
        for nth in range(3):
            node.start()
            self.ok("config", "set", f"last={nth}")
            revisions.append(revision())
            node.kill()
            if nth < 2:
                return_to(node, copy)
                self.assertEqual(recover(node, "--yes")[0], 0)
        self.assertEqual(revisions, sorted(set(revisions)))
        node.start()
        self.assertEqual(revision(), revisions[-1], "a replay skips the same revisions")
        self.assertIn("archive", identity(node)["needs"], "an older release would not")
        self.ok("changes")

    def test_a_memory_topic_issues_no_offset_again(self):
        node = self.machine()
        self.topic("live", "--partitions", "1", "--set", "storage=memory")
        node.terminate()
        copy = copy_data(node)
        clients.produce(node.start(), "live", ["lost"])
        [(_, lost)] = clients.produce(node.restart(), "live", ["lost"])
        node.kill()
        return_to(node, copy)
        self.assertEqual(recover(node, "--yes")[0], 0)
        [(_, new)] = clients.produce(node.start(), "live", ["new"])
        self.assertTrue(lost < new < 2 ** 53, (lost, new))

    def test_a_new_job_has_another_unique_id_than_a_lost_one(self):
        def ids():
            self.ok("produce", "t", "job")
            return sorted(self.ok("work", "t", "--queue", "jobs", "--until-empty", "--", "sh", "-c", "echo $SLUICE_JOB $SLUICE_UNIQUE_ID").lines())
        node = self.machine()
        self.topic("t", "--partitions", "1")
        self.ok("produce", "t", "kept")
        node.terminate()
        copy = copy_data(node)
        node.start()
        kept, lost = ids()
        self.assertRegex(lost, r"^t/0/1 \w{32}/0/1$")
        node.kill()
        return_to(node, copy)
        self.assertIn("can come again", recover(node, "--yes")[1])
        node.start()
        self.assertEqual(ids(), [kept, f"{lost}@{epoch(node)}"])

    def test_running_clients_go_on_and_skip_no_new_record(self):
        node = self.machine()
        self.topic("t", "--partitions", "1")
        producer = Producer(clients.common(node) | {"enable.idempotence": True})

        def write(value):
            """Returns the revision of a setting that gets the same value."""
            producer.produce("t", value)
            self.assertEqual(producer.flush(LIMIT_S), 0)
            self.ok("config", "set", f"last={value}")
            return json.loads(probe(node.http_address, "/v1/kv/config/application/last")[1])[0]["ModifyIndex"]
        write("kept")
        node.terminate()
        copy = copy_data(node)
        node.start()
        lost = write("lost")
        reader = self.start("consume", "t", "--follow")
        self.assertEqual([reader.stdout.readline() for _ in range(2)], [b"kept\n", b"lost\n"])
        reader.send_signal(signal.SIGSTOP)
        before = join_queue_group(node)
        node.kill()
        return_to(node, copy)
        recover(node, "--yes")
        node.start()
        self.assertGreater(write("new"), lost)
        write("newer")
        reader.send_signal(signal.SIGCONT)
        self.assertEqual(reader.stdout.readline(), b"new\n")
        known = Messages.GroupPosition(topic_id=before.topic_id, offset=before.offset, read_in_epoch=before.leader_epoch)
        self.assertEqual((before.offset, join_queue_group(node, known).offset), (2, 1))

    def test_it_asks_and_refuses(self):
        node = self.machine()
        self.assertEqual(recover(node, "--yes")[0], 3)
        node.terminate()
        for answer, status in ("n", 1), ("y", 0):
            terminal = OnTerminal(self, "recover", *node.command()[1:], program=node.program)
            terminal.expect(r"All later writes are lost.\s+Recover it")
            terminal.type(answer + "\n")
            self.assertEqual(terminal.end(), status)
        status, _, err = run_to_end("recover", "--yes", "--data-dir", str(self.scratch / "none"))
        self.assertEqual((status, "no data directory" in err, (self.scratch / "none").exists()), (2, True, False))

    def test_a_start_refuses_a_recovery_that_has_not_finished(self):
        node = self.machine()
        self.at(node, "cluster", "invite")
        node.terminate()
        (node.data / "node.json").write_text(json.dumps(identity(node) | {"needs": ["cluster", "recovering"]}))
        self.assertIn("run it again", run_to_end(*node.command()[1:])[2])
        self.assertEqual(recover(node, "--yes")[0], 0)
        node.start()
