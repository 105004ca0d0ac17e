"""A restore brings queues back with their settings and their jobs, and repeats no finished job."""
import contextlib
import json

from broker import wait_until
from gaps import GapsSetUp
from gate import Gate
from job_queue import QueueTest
from native_client import NativeClient
from nodes import NodesTest

PRINT = 'echo "$(cat)"'


class QueuesInBackups(GapsSetUp, QueueTest):
    def setUp(self):
        super().setUp()
        self.copy = self.scratch / "backup"

    def move(self, *flags, status=0):
        """Goes on with a new broker. Returns the notes of both commands."""
        made = self.run_cli("backup", self.copy, *flags)
        self.assertEqual(made.status, status, made.err)
        self.node = self.broker(**self.BROKER)
        return made.err, self.ok("restore", self.copy).err

    def test_each_job_keeps_its_state(self):
        def facts():
            return [(job["state"], job["attempts"], job["time_ms"], job["record"]["value"]) for job in self.jobs("--dead") + self.jobs("--waiting")]
        self.queue("attempts=1", jobs=["done", "bad", "done"])
        self.ok("produce", "mail", "later", "--delay", "30d")
        self.ok("produce", "mail", "done")
        self.drain("grep -q done")
        self.ok("produce", "mail", "open")
        self.ok("queue", "pause", "mailer")
        before = self.described()["settings"], facts()
        self.move()
        self.assertEqual((self.described()["settings"], facts()), before)
        self.node.kill()
        self.node.start()
        self.ok("queue", "resume", "mailer")
        self.assertEqual(self.drain(PRINT).lines(), ["open"])
        self.ok("topic", "trim", "mail", "--before", "6", "--yes")  # the jobs move to the spool
        for flags, value in ((), "bad"), (("--waiting",), "later"):
            self.ok("queue", "redrive", "mailer", *flags, "--yes")
            self.assertEqual(self.drain(PRINT).lines(), [value])

    def test_the_jobs_of_a_key_keep_their_order(self):
        self.queue("per_key=1", "backoff=1d")
        self.ok("produce", "mail", "--key-delimiter", ":", given=b"a:1\nb:done\na:2\nb:done\n")
        self.drain("grep -q done")
        self.move()
        self.ok("produce", "mail", "3", "--key", "a")
        self.assertEqual(self.drain(PRINT + "; false").lines(), ["1"])
        self.ok("queue", "redrive", "mailer", "--waiting", "--yes")
        self.assertEqual(self.drain(PRINT).lines(), ["1", "2", "3"])

    def test_a_queue_that_exists_gets_its_deleted_topic_back(self):
        self.queue(jobs=["done"])
        self.drain("true")
        self.ok("produce", "mail", "open")
        self.ok("backup", self.copy, "mail")
        self.ok("topic", "delete", "mail", "--yes")
        worker = self.start("work", self.topic("sms"), "--queue", "mailer", "--", "true")
        wait_until(lambda: self.described()["workers"], "a worker")
        self.refused("restore", self.copy, says=["'mailer' has 1 worker", "nothing was changed"])
        worker.terminate()
        wait_until(lambda: not self.described()["workers"], "no worker")
        self.ok("restore", self.copy)
        self.assertEqual(self.drain(PRINT).lines(), ["open"])

    def test_a_topic_from_an_earlier_release_obeys_from(self):
        self.queue("from=end", jobs=["done"])
        self.ok("backup", self.copy)
        manifest = self.copy / "manifest.json"
        manifest.write_text(json.dumps({name: value for name, value in json.loads(manifest.read_text()).items() if name != "queues"}))
        self.ok("topic", "delete", "mail", "--yes")
        notes = self.ok("restore", self.copy).err
        self.assertEqual(self.drain(PRINT).lines(), [])
        self.assertIn("has no queues", notes)

    def test_jobs_whose_records_are_gone_are_named(self):
        self.queue()
        self.ok("produce", "mail", "--delay", "30d", given=b"gone\nkept\n")
        self.ok("topic", "trim", "mail", "--before", "1", "--yes")
        self.ok("queue", "create", "unused", "attempts=3")
        for notes in self.move("--all", status=1):
            self.assertIn("lacks 1 waiting or dead job of the queue 'mailer'", notes)
        self.assertEqual([job["record"]["value"] for job in self.jobs()], ["kept"])
        self.ok("queue", "describe", "unused")

    def test_a_job_whose_record_is_compacted_away_is_named(self):
        self.topic("mail", "--partitions", "1", "--compact", "--set", "max.compaction.lag.ms=1s")
        self.ok("queue", "create", "mailer", "--topic", "mail")
        self.ok("produce", "mail", "--delay", "30d", "--key-delimiter", ":", given=b"a:gone\nb:kept\n")
        self.ok("produce", "mail", "done", "--key", "a")
        self.ok("produce", "mail", "done", "--key", "c")
        self.drain("true")
        wait_until(lambda: self.ok("consume", "mail").lines() == ["kept", "done", "done"], "the pass", 120, 0.5)
        for notes in self.move(status=1):
            self.assertIn("lacks 1 waiting or dead job of the queue 'mailer'", notes)
        self.assertEqual([job["record"]["value"] for job in self.jobs()], ["kept"])

    def test_too_many_open_jobs_cost_a_repeat_but_no_job(self):
        self.queue()
        self.ok("produce", "mail", "--delay", "30d", given=b"later\n" * 5_010)
        self.ok("produce", "mail", "done")
        self.drain("true")
        self.assertIn("up to 1 finished job will run again", self.move(status=1)[1])
        self.drain("true")
        self.await_counts(waiting=5_010, done=1)

    def test_a_queue_holds_its_records_before_their_retention_applies(self):
        self.queue(jobs=["old"])
        self.ok("backup", self.copy)
        self.node = self.broker()
        gate = self.enterContext(contextlib.closing(Gate("ALTER_TOPIC")))
        gate.broker_port = self.node.native_port
        self.start("restore", self.copy, "--timeout", "120", f"--broker=127.0.0.1:{gate.port}")
        self.assertTrue(gate.reached.wait(60), "the topic gets its settings")
        self.assertEqual(self.counts(), {"ready": 1})

    def test_saved_jobs_without_a_record_stop_nothing(self):
        with NativeClient(self.node.native_port) as client:
            self.prepare(client, "mail")
            self.ok("queue", "create", "mailer", "per_key=1")
            jobs = [{"offset": offset, "state": state, "key_hash": 1} for offset, state in ((3, b"ready"), (13, b"dead"), (14, b"waiting"), (15, b"ready"))]
            client.ask("EDIT_QUEUE", queue=b"mailer", restore={"topic": b"mail", "next_offset": 1 << 60, "jobs": jobs})
        self.assertEqual(self.drain(PRINT).lines(), ["15"])
        self.ok("topic", "trim", "mail", "--before", "40", "--yes")

    def test_the_broker_checks_saved_jobs(self):
        def saved(*offsets, state=b"ready"):
            return {"topic": b"mail", "next_offset": 100, "jobs": [{"offset": offset, "state": state} for offset in offsets]}
        self.queue(jobs="abc")
        with NativeClient(self.node.native_port) as client:
            for wrong in saved(1, 1), saved(-1), saved(100), saved(1, state=b"other"):
                with self.assertRaisesRegex(Exception, "ascending offsets"):
                    client.ask("EDIT_QUEUE", queue=b"mailer", restore=wrong)
            client.ask("EDIT_QUEUE", queue=b"mailer", restore=saved(1, 50, state=b"running"))
        self.ok("produce", "mail", "d")
        self.assertEqual(self.drain(PRINT).lines(), ["b", "d"])


class InACluster(NodesTest):
    def test_a_queue_with_many_topics_comes_back(self):
        def work():
            return self.ok("work", "mail.*", "--queue", "mailer", "--until-empty", "--", "grep", "-v", "bad").lines()
        self.machine()
        self.grow()
        topics = [self.topic(f"mail.{nth}", "--partitions", "2") for nth in range(6)]
        self.ok("queue", "create", "mailer", "attempts=1")
        for topic in topics:
            self.ok("produce", topic, "--partition", "1", given=b"bad\ndone\n")
        work()
        self.ok("produce", topics[0], "open")
        self.ok("backup", self.scratch / "copy")
        self.ok("queue", "delete", "mailer", "--yes")
        self.ok("topic", "delete", *topics, "--yes")
        self.ok("restore", self.scratch / "copy")
        self.assertEqual((work(), len(self.ok("queue", "peek", "mailer", "--dead", "--json").json())), (["open"], 6))
