"""`sluice backup` and `sluice restore`. Topics are restored exactly, and every failure is reported and does no harm."""
import json
import os
import random
import shutil
import signal
import subprocess

from broker import SMALL, run_to_end, wait_until
from cli import CliTest, OnTerminal
from native_client import Messages, NativeClient
from old_broker import old_broker

BIG = 32 << 20  # more than may be in flight, so that a process stopped in the middle has not received all of it


class BackupTest(CliTest):
    def setUp(self):
        super().setUp()
        self.backup = self.scratch / "backup"

    def at(self, node):
        """Makes the command line use this broker instead of the first one."""
        return {"SLUICE_BROKER": f"127.0.0.1:{node.native_port}"}

    def records(self, topic, **more):
        found = self.ok("consume", topic, "--format", "json", **more).json_lines()
        return sorted(found, key=lambda record: (record["partition"], record["offset"]))

    def same_records(self, topic, **other):
        """Compares without printing: a difference could have many megabytes."""
        self.assertTrue(self.records(topic) == self.records(topic, **other), topic)

    def settings(self, **more):
        return {topic["name"]: (topic["partitions"], topic["storage"], topic["settings"])
                for topic in self.ok("topic", "list", "--output", "json", **more).json()}

    def offsets(self, topic, **more):
        told = self.ok("topic", "describe", topic, "--output", "json", **more).json()
        return [(partition["start"], partition["end"]) for partition in told["partitions"]]

    def delete_before(self, topic, offset=None, partition=0):
        part = Messages.DeleteRecords.Part(topic=topic, partition=partition)
        if offset is not None:
            part.before = offset
        client = NativeClient(self.node.native_port)
        client.ask("DELETE_RECORDS", parts=[part], timeout_ms=10_000)
        client.close()

    def fill(self, topic, size=BIG):
        """Writes records of 10 kB that do not compress."""
        noise = random.Random(1)
        lines = b"".join(noise.randbytes(5_000).hex().encode() + b"\n" for _ in range(size // 10_000))
        self.ok("produce", topic, given=lines)
        return size // 10_000

    def freeze_when(self, process, condition, what):
        """Stops the process when the condition holds."""
        wait_until(lambda: condition() or process.poll() is not None, what)
        self.assertIsNone(process.poll(), "it ended before the test could meddle")
        process.send_signal(signal.SIGSTOP)


class Backup(BackupTest):
    def test_everything_comes_back_as_it_was(self):
        self.topic("orders", "--partitions", "3", "--set", "retention.ms=-1", "--set", "max.message.bytes=100000")
        self.topic("stamped", "--set", "message.timestamp.type=LogAppendTime", "--set", "retention.bytes=-1")
        self.topic("prices", "--partitions", "2", "--set", "storage=memory")
        self.topic("empty")
        events = [{"key": None if nth % 3 else str(nth), "value": None if nth % 7 == 0 else f"event {nth}", "timestamp_ms": nth * 1000,
                   "headers": [{"name": "n", "value": str(nth)}, {"name": "bin", "value_base64": "/w=="}, {"name": "n", "value": None}]}
                  for nth in range(1, 3001)]
        self.ok("produce", "orders", "--format", "json", given="".join(json.dumps(event) + "\n" for event in events).encode())
        self.ok("produce", "stamped", given=b"a\nb\n")
        self.ok("produce", "prices", given=b"1\n")
        self.delete_before("orders", 100, partition=1)
        self.ok("group", "reset", "billing", "--topic", "orders", "--to", "200")
        done = self.ok("backup", str(self.backup))
        self.assertIn("4 topics with 2,902 records are in", done.out.decode())
        self.assertIn("1 memory topic only the settings", done.err)

        other = self.broker()
        told = self.ok("restore", str(self.backup), **self.at(other))
        self.assertIn("4 topics with 2,902 records are restored", told.out.decode())
        self.assertEqual(self.settings(**self.at(other)), self.settings())
        for topic in ("orders", "stamped", "empty"):
            self.assertEqual(self.offsets(topic, **self.at(other)), self.offsets(topic))
            self.same_records(topic, **self.at(other))
        self.assertEqual(self.offsets("orders")[1][0], 100)
        group = self.ok("group", "describe", "billing", "--output", "json", **self.at(other)).json()
        self.assertEqual([(part["topic"], part["position"]) for part in group["partitions"]], [("orders", 200)] * 3)
        self.assertEqual(self.records("prices", **self.at(other)), [])
        # Writing continues at the previous end, also after the broker was killed.
        other.kill()
        other.start()
        end = self.offsets("orders")[1][1]
        self.ok("produce", "orders", "--partition", "1", given=b"next\n", **self.at(other))
        self.assertIn((1, end, "next"), [(record["partition"], record["offset"], record["value"])
                                         for record in self.records("orders", **self.at(other))])

    def test_some_topics_by_name_and_pattern(self):
        for topic in ("a.x", "a.y", "b"):
            self.topic(topic)
            self.ok("produce", topic, given=topic.encode() + b"\n")
        told = self.ok("backup", str(self.backup), "a.*", "b", "--output", "json").json()
        self.assertEqual([(topic["name"], topic["records"]) for topic in told["topics"]], [("a.x", 1), ("a.y", 1), ("b", 1)])
        other = self.broker()
        told = self.ok("restore", str(self.backup), "a.*", "--output", "json", **self.at(other)).json()
        self.assertEqual([(topic["name"], topic["state"]) for topic in told["topics"]], [("a.x", "restored"), ("a.y", "restored")])
        self.assertEqual(set(self.settings(**self.at(other))), {"a.x", "a.y"})
        self.refused("restore", str(self.backup), "c", says=("'c'",), **self.at(other))
        self.refused("backup", str(self.scratch / "none"), "c.*", says=("topic list",))
        self.assertFalse((self.scratch / "none").exists())

    def test_verify_lists_the_topics_and_finds_damage(self):
        self.topic("orders")
        self.ok("produce", "orders", given=b"a\nb\n")
        self.ok("backup", str(self.backup))
        self.node.terminate()  # the check needs no broker
        self.assertEqual([line.split() for line in self.ok("backup", str(self.backup), "--verify").lines()][1][:4],
                         ["orders", "1", "log", "2"])
        file = self.backup / "orders-0" / f"{0:020}.log"
        damaged = bytearray(file.read_bytes())
        damaged[-1] ^= 1
        file.write_bytes(damaged)
        self.refused("backup", str(self.backup), "--verify", says=(str(file), "CRC"))
        self.node.start()
        self.ok("topic", "delete", "orders", "--yes")
        self.refused("restore", str(self.backup), says=(str(file), "nothing was changed"))
        self.assertEqual(self.settings(), {})
        (self.backup / "manifest.json").unlink()
        self.refused("restore", str(self.backup), says=("is no backup",))

    def test_topics_that_exist_and_directories_that_are_not_empty_are_refused(self):
        for topic in ("a", "b"):
            self.topic(topic)
            self.ok("produce", topic, given=b"1\n")
        self.ok("backup", str(self.backup))
        self.refused("backup", str(self.backup), says=("not empty",))
        self.ok("topic", "delete", "a", "--yes")
        self.refused("restore", str(self.backup), says=("'b' exists already; nothing was changed", "--skip-existing"))
        self.assertEqual(set(self.settings()), {"b"})
        self.ok("restore", str(self.backup), "--skip-existing")
        self.assertEqual([record["value"] for record in self.records("a")], ["1"])
        self.refused("restore", str(self.backup), "--set", "retention", status=2, says=("NAME=VALUE",))
        self.ok("topic", "delete", "a", "b", "--yes")
        self.refused("restore", str(self.backup), "--set", "retention.ms=x", says=("retention.ms", "nothing was changed"))
        self.assertEqual(self.settings(), {})

    def test_warns_of_records_that_retention_will_delete(self):
        self.topic("old", "--set", "retention.ms=-1")
        self.ok("produce", "old", "--format", "json", given=b'{"value":"a","timestamp_ms":1000}\n{"value":"b"}\n')
        self.ok("topic", "alter", "old", "--unset", "retention.ms")
        self.ok("backup", str(self.backup))
        self.ok("topic", "delete", "old", "--yes")
        dry = self.ok("restore", str(self.backup), "--dry-run")
        self.assertIn("1 record of 1 topic is older than the retention", dry.err)
        self.assertEqual(self.settings(), {})
        done = self.ok("restore", str(self.backup), "--set", "retention.ms=-1")
        self.assertNotIn("older", done.err)
        self.assertEqual(self.settings()["old"][2], {"retention.ms": "-1"})

    def test_topics_that_have_no_room_together_are_refused(self):
        for name in ("one", "two", "three"):
            self.topic(name)
        self.ok("backup", str(self.backup))
        other = self.broker(settings={"topics.max_partitions": "2"})
        for dry in ([], ["--dry-run"]):
            self.refused("restore", str(self.backup), *dry, says=("3 partitions", "takes 2", "topics.max_partitions"), **self.at(other))
        self.assertEqual(self.settings(**self.at(other)), {})

    def test_an_older_broker_is_told_before_anything_is_changed(self):
        self.topic("orders")
        self.ok("produce", "orders", given=b"a\nb\n")
        self.delete_before("orders", 1)
        self.ok("backup", str(self.backup))
        self.ok("topic", "delete", "orders", "--yes")
        port = old_broker(self, self.node.native_port)
        self.refused("restore", str(self.backup), says=("'orders'", "too old", "nothing was changed", "upgrade"),
                     SLUICE_BROKER=f"127.0.0.1:{port}")
        self.assertEqual(self.settings(), {})


class Meddling(BackupTest):
    """Changes to topics during a backup or restore. The process under test is stopped while they happen."""

    def test_records_deleted_while_they_are_copied(self):
        self.topic("orders")
        end = self.fill("orders")
        process = self.start("backup", str(self.backup))
        self.freeze_when(process, lambda: list(self.backup.glob("*/*.log")), "it writes")
        self.delete_before("orders", end - 5)
        self.ok("produce", "orders", given=b"later\n")
        process.send_signal(signal.SIGCONT)
        _, err = process.communicate(timeout=60)
        self.assertEqual(process.returncode, 0, err)
        self.assertIn(f"{end - 5:,} records of 'orders' were deleted meanwhile, and are not in the backup", err if isinstance(err, str) else err.decode())
        kept = json.loads((self.backup / "manifest.json").read_text())["topics"][0]["partitions"][0]
        self.assertEqual((kept["start"], kept["end"]), (end - 5, end))
        self.ok("backup", str(self.backup), "--verify")

    def test_an_interrupted_backup_leaves_nothing(self):
        self.topic("orders")
        self.fill("orders")
        process = self.start("backup", str(self.backup))
        self.freeze_when(process, lambda: list(self.backup.glob("*/*.log")), "it writes")
        process.send_signal(signal.SIGINT)
        process.send_signal(signal.SIGCONT)
        _, err = process.communicate(timeout=60)
        self.assertEqual((process.returncode, self.backup.exists()), (130, False), err)
        self.assertIn(b"there is no backup", err)

    def test_an_interrupted_restore_says_what_is_whole(self):
        self.topic("large")
        self.fill("large")
        self.ok("backup", str(self.backup))
        other = self.broker()
        process = self.restore_until_frozen(other)
        process.send_signal(signal.SIGINT)
        process.send_signal(signal.SIGCONT)
        _, err = process.communicate(timeout=60)
        self.assertEqual(process.returncode, 130, err)
        self.assertIn(b"'large'", err)
        self.refused("restore", str(self.backup), "--skip-existing", says=("did not end", "sluice topic delete large"), **self.at(other))
        self.ok("topic", "delete", "large", "--yes", **self.at(other))
        self.ok("restore", str(self.backup), "--skip-existing", **self.at(other))
        self.assertEqual(self.offsets("large", **self.at(other)), self.offsets("large"))

    def test_a_restore_notices_other_writers(self):
        self.topic("large")
        self.fill("large")
        self.ok("backup", str(self.backup))
        other = self.broker()
        process = self.restore_until_frozen(other)
        self.ok("produce", "large", given=b"mine\n", **self.at(other))
        process.send_signal(signal.SIGCONT)
        _, err = process.communicate(timeout=60)
        self.assertEqual(process.returncode, 1, err)
        self.assertIn(b"another program writes to", err)
        self.assertIn(b"sluice topic delete large", err)

    def test_a_broker_that_is_killed_meanwhile_is_no_problem(self):
        self.topic("large")
        self.fill("large")
        self.ok("backup", str(self.backup))
        other = self.broker()
        process = self.restore_until_frozen(other)
        other.kill()
        process.send_signal(signal.SIGCONT)
        other.start()
        _, err = process.communicate(timeout=60)
        self.assertEqual(process.returncode, 0, err)
        self.same_records("large", **self.at(other))

    def restore_until_frozen(self, other):
        process = self.start("restore", str(self.backup), **self.at(other))
        client = NativeClient(other.native_port)

        def begun():
            part = Messages.Offsets.Part(topic="large", position=Messages.Position(at="AT_END"))
            answer = client.ask("OFFSETS", parts=[part])[0].parts[0]
            return not answer.HasField("error") and answer.offset > 0
        self.freeze_when(process, begun, "it restores")
        client.close()
        return process


class Surroundings(BackupTest):
    def test_a_full_disk_leaves_no_backup(self):
        small = self.scratch / "small"
        small.mkdir()
        if os.geteuid() != 0 or subprocess.run(["mount", "-t", "tmpfs", "-o", "size=4m", "tmpfs", str(small)], capture_output=True).returncode:
            self.skipTest("mounting a small file system takes root")
        self.addCleanup(subprocess.run, ["umount", str(small)])
        self.topic("orders")
        self.fill("orders", 16 << 20)
        self.refused("backup", str(small / "b"), says=("No space left", "there is no backup", "free some space"))
        self.assertEqual(list(small.iterdir()), [])

    def test_progress_and_result_on_a_terminal(self):
        self.topic("orders")
        self.fill("orders")
        run = OnTerminal(self, "backup", str(self.backup))
        self.assertEqual(run.end(), 0)
        self.assertIn("1 topic with", run.screen)
        run = OnTerminal(self, "backup", str(self.backup), "--verify")
        self.assertEqual(run.end(), 0)
        self.assertIn("is whole", run.screen)

    def test_a_copy_of_a_stopped_brokers_directory_has_everything(self):
        self.topic("orders", "--partitions", "3")
        self.fill("orders", 8 << 20)
        self.ok("produce", "orders", given=b"last\n")
        before = self.records("orders")
        self.node.terminate()
        copy = self.scratch / "copy"
        shutil.copytree(self.node.directory, copy)
        shutil.rmtree(self.node.data)
        other = self.broker(directory=copy)
        self.assertTrue(self.records("orders", **self.at(other)) == before)

    def test_a_copy_whose_files_are_of_different_times_is_refused(self):
        """`cp` of a running broker makes such a copy. Here the
        journals are copied first, and the rest some time later."""
        self.topic("orders", "--set", "retention.ms=-1")
        self.ok("produce", "orders", given=b"first\n")
        copy = self.scratch / "copy"
        copy.mkdir()
        for journal in self.node.data.glob("shard-*"):
            shutil.copytree(journal, copy / "data" / journal.name)
        self.fill("orders", 128 << 20)  # twice the capacity of the journals
        self.node.terminate()
        shutil.copytree(self.node.data, copy / "data", dirs_exist_ok=True, ignore=shutil.ignore_patterns("shard-*"))
        status, _, err = run_to_end("--data-dir", str(copy / "data"), "--kafka-listen", "127.0.0.1:0", "--native-listen", "127.0.0.1:0",
                                    *(word for name, value in SMALL.items() for word in ("--set", f"{name}={value}")))
        self.assertEqual(status, 1, err)
        self.assertIn("journal", err)
