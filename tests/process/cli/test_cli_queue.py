"""`sluice queue`, delayed jobs, and the notes about queues in other verbs. test_manual.py types the commands of the manual."""
import time

from broker import wait_until
from cli import OnTerminal
from job_queue import WORK, QueueTest

DAY_MS = 86_400_000


class Verbs(QueueTest):
    def test_a_delayed_job_waits_until_it_is_redriven(self):
        program = self.scratch / "send-mail"
        program.write_text('#!/bin/sh\necho "sent $(cat)"\n')
        program.chmod(0o755)
        before_ms = time.time() * 1000 - 1
        self.ok("produce", "mail", "--create", "--delay", "3d", given=b"hello\n")
        record = self.ok("consume", "mail", "--format", "json").out
        self.ok("produce", "mail", "--format", "json", "--at", "2100-01-01T00:00Z", given=record)
        worker = self.start(*WORK, "--parallel", "8", "--", str(program))
        self.assertIn(b"has created", worker.stderr.readline())
        self.await_counts(waiting=2)
        self.assertEqual([line.split() for line in self.ok("queue", "list").lines()],
                         ["QUEUE READY RUNNING WAITING DEAD OLDEST WORKERS".split(), "mailer 0 0 2 0 - 1".split()])
        soon, late = self.jobs("--waiting")
        self.assertTrue(before_ms <= soon["time_ms"] - 3 * DAY_MS <= time.time() * 1000, soon)
        self.assertEqual((late["time_ms"], late["record"]["headers"]), (4102444800000, [{"name": "sluice-due", "value": "4102444800000"}]))
        self.refused("queue", "redrive", "mailer", "--job", "mail/0/0", "--yes", says=["its state is waiting", "--waiting"])
        self.ok("queue", "purge", "mailer", "--job", "mail/0/1", "--yes")
        for answer, status in (("n\n", 1), ("y\n", 0)):
            terminal = OnTerminal(self, "queue", "redrive", "mailer", "--waiting")
            terminal.expect(r"\(1 waiting\) now\?")
            terminal.type(answer)
            self.assertEqual(terminal.end(), status)
        self.assertEqual(worker.stdout.readline(), b"sent hello\n")
        self.await_counts(done=1, purged=1)
        self.assertEqual([(job["state"], job["record"]) for job in self.jobs("--job", "mail/0/0")], [("finished", None)])

    def test_settings_topics_and_pauses(self):
        self.queue("per_key=1", "backoff=5s,1m,1h", "attempts=3", jobs="a")
        self.ok("queue", "set", "mailer", "timeout=10m", "--unset", "attempts", "--topic", self.topic("sms"))
        self.refused("queue", "set", "mailer", "lease=5s", "per_key=2", says=["per_key"])
        told = self.described()
        self.assertEqual({name: one["value"] for name, one in told["settings"].items() if not one["is_default"]},
                         {"per_key": "1", "backoff": "5s,1m,1h", "timeout": "10m"})
        self.assertEqual(told["topics"], ["mail", "sms"])
        self.assertRegex(self.ok("queue", "describe", "mailer", "--settings").out, rb"timeout +10m +off\n +A worker")
        self.ok("queue", "pause", "mailer")
        self.assertIn("sluice queue resume mailer", self.cause("paused"))
        self.assertIn("paused", self.ok("queue", "list").lines()[1])
        worker = self.worker("cat", "--until-empty")
        self.assertIn(b"is paused", worker.stderr.readline() + worker.stderr.readline())
        self.ok("queue", "resume", "mailer")
        self.assertEqual(worker.stdout.read(), b"a")
        self.ok("produce", "mail", "b")
        self.refused("queue", "set", "mailer", "--remove-topic", "mail", says=["1 ready", "--yes"])
        self.ok("queue", "set", "mailer", "--remove-topic", "mail", "--yes")
        self.assertEqual(self.described()["topics"], ["sms"])

    def test_a_purge_takes_only_its_states(self):
        self.queue("backoff=1h", jobs=["exit 65", "exit 1", "echo; sleep 600", "true", "true"])
        self.worker('eval "$(cat)"').stdout.readline()
        self.await_counts(dead=1, waiting=1, running=1, ready=2)
        self.refused("queue", "set", "mailer", "--remove-topic", "mail", "--yes", says=["stop its workers"])
        self.assertEqual(self.jobs("--running")[0]["worker"], self.described()["workers"][0]["id"])
        self.refused("queue", "purge", "mailer", says=["(2 ready, 1 waiting)", "--yes"])
        self.refused("queue", "purge", "mailer", "--job", "mail/0/2", "--yes", says=["running"])
        self.refused("queue", "purge", "mailer", "--dead", "--job", "mail/0/1", "--yes", says=["waiting"])
        self.assertEqual(self.ok("queue", "purge", "mailer", "--yes", "--output", "json").json(), {"queue": "mailer", "purged": 3})
        self.assertEqual(self.counts(), {"running": 1, "dead": 1, "purged": 3})
        self.ok("queue", "purge", "mailer", "--dead", "--yes")
        self.assertEqual(self.counts(), {"running": 1, "purged": 4})

    def test_peek_goes_through_pages_and_partitions(self):
        self.topic("mail", "--partitions", "3")
        self.queue("paused=true")
        self.ok("produce", "mail", "--key-delimiter", ":", given=b"".join(b"%d:v\n" % nth for nth in range(2500)))
        self.assertCountEqual([int(job["record"]["key"]) for job in self.jobs("--count", "9999")], range(2500))
        first = self.ok("queue", "peek", "mailer")
        self.assertEqual((len(first.lines()), "--count" in first.err), (101, True))
        self.assertEqual((self.jobs("--dead"), self.counts()), ([], {"ready": 2500}))

    def test_the_texts_of_users_do_not_control_the_terminal(self):
        self.queue(jobs=["\x1b[2J"])
        self.drain("cat >&2; exit 65")
        for verb, *flags in (["describe"], ["peek"], ["peek", "--job", "mail/0/0"]):
            shown = self.ok("queue", verb, "mailer", *flags).out
            self.assertEqual((b"\x1b" in shown, b"[2J" in shown), (False, True), shown)

    def test_other_verbs_name_the_queues(self):
        self.queue(jobs="abc")
        self.ok("queue", "create", "idle", "--topic", "mail", "from=end")
        for words in (("trim", "mail", "--before", "2"), ("delete", "mail")):
            self.assertNotIn("idle", self.refused("topic", *words, says=["'mailer' has unfinished jobs in 'mail' (3 ready)", "--yes"]).err)
        self.assertIn("queue        mailer: 3 ready", self.ok("topic", "describe", "mail").lines())
        self.assertEqual(self.ok("topic", "describe", "mail", "--output", "json").json()["queues"], ["idle", "mailer"])
        self.assertEqual(self.ok("backup", str(self.scratch / "all"), "--output", "json").json()["queues"], ["idle", "mailer"])
        self.assertNotIn("mailer", self.ok("backup", str(self.scratch / "sms"), self.topic("sms")).err)
        self.assertEqual(wait_until(lambda: self.ok("__complete", "queue", "peek", "m").lines(), "a name"), ["mailer\tqueue"])
        self.assertEqual(self.ok("group", "list", "--output", "json").json(), [])
        self.ok("topic", "trim", "mail", "--before", "2", "--yes")
        self.await_counts(ready=1, lost=2)

    def test_no_advice_runs_all_delayed_jobs_unasked(self):
        self.queue()
        self.assertIn("id is mail/0/0", self.ok("produce", "mail", "a", "--delay", "3d").err)
        self.assertRegex(self.cause("waiting"), "due in 3 days.* --waiting --job ID")
        self.assertIn(b"in 3d", self.ok("queue", "peek", "mailer").out)
        self.refused("queue", "redrive", "mailer", "--waiting", says=["all delayed jobs"])
        self.refused("queue", "redrive", "mailer", "--dry-run", status=2, says=["queue peek"])

    def test_a_redrive_of_retries_spares_delayed_jobs(self):
        self.queue("backoff=1h", jobs=["failed"])
        self.ok("produce", "mail", "reminder", "--delay", "30d")
        self.drain("false")
        self.await_counts(waiting=2)
        self.refused("queue", "redrive", "mailer", "--retries", "--job", "mail/0/1", "--yes", says=["used an attempt"])
        self.ok("queue", "redrive", "mailer", "--retries", "--yes")
        self.assertEqual((self.drain("cat").out, self.counts()), (b"failed", {"waiting": 1, "done": 1}))

    def test_a_due_time_in_another_unit_gets_a_hint(self):
        self.queue()
        for due, said in (("60000", "is dead"), ("1798462944", "is dead"), ("1798462944" + "0" * 9, "never runs"), ("3d", "is dead")):
            self.assertEqual(self.ok("produce", "mail", "--header", f"sluice-due={due}", given=b"a\nb\n").err.count(said), 1)
        self.assertEqual(self.ok("produce", "mail", "a", "--header", "sluice-due=1798462944000").err, "")

    def test_the_flag_timeout_points_to_the_setting(self):
        self.queue()
        for verb, rest in ((WORK, ["--until-empty", "--", "cat"]), (["queue", "set", "mailer"], ["attempts=3"]), (["queue", "create", "q"], [])):
            self.refused(*verb, "--timeout", "10m", *rest, status=2, says=["timeout=10m"])
            self.assertIn("timeout=10m", self.ok(*verb, "--timeout", "600", *rest).err)

    def test_peek_shows_the_exact_bytes(self):
        self.queue()
        self.ok("produce", "mail", given=b"\n\xff\n" + "ä".encode() * 31)
        self.assertEqual([line.split()[-2:] for line in self.ok("queue", "peek", "mailer").lines()[1:]],
                         [["-", '""'], ["-", r"\xff"], ["-", "ä" * 30 + "..."]])

    def test_mistakes(self):
        self.queue(jobs="a")
        self.ok("consume", "mail", "--group", "readers")
        self.refused("group", "describe", "mailer", says=["sluice queue describe mailer"])
        self.refused("queue", "create", "q", "--topic", "mail.*", status=2, says=["is a pattern", "sluice work"])
        for verb in ("purge", "redrive"):
            self.refused("queue", verb, "mailer", "--job", "mail/0/99", "--yes", says=["there is no job"])
        for verb, *rest in (["describe"], ["peek"], ["pause"], ["redrive"], ["purge", "--yes"], ["delete", "--yes"], ["set", "attempts=1"]):
            self.refused("queue", verb, "nobody", *rest, says=["'nobody'", "sluice queue list"])
        for words, said in ((["mailer"], "sluice queue set"), (["readers"], "sluice group describe readers"), (["q", "--topic", "nothing"], "nothing"),
                            (["q", "colour=red"], "colour"), (["q", "lease=2h"], "1s to 1h"),
                            (["q", "--topic", self.topic("ticks", "--set", "storage=memory")], "memory")):
            self.refused("queue", "create", *words, says=[said])
        for job in ("", "17", "mail/17", "mail/0/", "mail/-1/0", "mail/0/1x", "/0/0", "mail/0/0/0", "mail/4294967296/0"):
            self.refused("queue", "purge", "mailer", "--yes", "--job", job, status=2, says=["TOPIC/PARTITION/OFFSET"])
        for job in ("sms/0/0", "mail/1/0"):
            self.refused("queue", "peek", "mailer", "--job", job)
        self.assertIn(b"no record", self.ok("queue", "peek", "mailer", "--job", "mail/0/99").out)
        for words in (["set", "mailer"], ["set", "mailer", "attempts"], ["peek", "mailer", "--dead", "--ready"], ["peek", "mailer", "--count", "0"]):
            self.refused("queue", *words, status=2)
        for flags in (["--delay", "3"], ["--at", "noon"], ["--delay", "1s", "--at", "now"], ["--delay", "1s", "--header", "sluice-due=1"]):
            self.refused("produce", "mail", "b", *flags, status=2)
        self.assertEqual((len(self.ok("queue", "list").lines()), self.counts()), (2, {"ready": 1}))
