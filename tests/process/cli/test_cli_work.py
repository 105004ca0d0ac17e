"""`sluice work` with real programs."""
import json
import os
import pathlib
import signal

from broker import wait_until
from cli import LIMIT_S, OnTerminal
from job_queue import WORK, QueueTest

# It prints the ids of its processes. They ignore SIGTERM, and one has a session of its own.
STUBBORN = "trap '' TERM; setsid sleep 600 & echo $$ $!; wait"


def living(line):
    return [pid for pid in line.split() if pathlib.Path(f"/proc/{int(pid)}").exists()]


class Programs(QueueTest):
    def test_the_first_worker_creates_the_queue_and_each_job_runs_once(self):
        self.ok("produce", "mail", "--create", given=b"".join(b"%d\n" % nth for nth in range(60)))
        done = self.ok(*WORK, "--parallel", "8", "--until-empty", "--", "sh", "-c", "echo $SLUICE_JOB $SLUICE_ATTEMPT $(cat)", SLUICE_JOB="outer")
        self.assertCountEqual(done.lines(), [f"mail/0/{nth} 1 {nth}" for nth in range(60)])
        self.assertRegex(done.err, "has created the queue 'mailer'\n.*\n.* 60 jobs done\n$")
        again = self.drain("cat")
        self.assertEqual((again.out, "created" in again.err, self.counts()), (b"", False, {"done": 60}))

    def test_a_topic_that_is_created_again_has_other_unique_ids(self):
        def ids():
            self.ok("produce", "mail", "job", "--create")
            return self.drain("echo $SLUICE_JOB $SLUICE_UNIQUE_ID").out.split()
        old = ids()
        self.ok("topic", "delete", "mail", "--yes")
        new = ids()
        self.assertEqual(old[0], new[0])
        self.assertNotEqual(old[1], new[1])

    def test_a_topic_that_appears_while_no_worker_runs_joins_from_its_start(self):
        self.ok("produce", "mail.old", "old", "--create")
        refused = self.run_cli("queue", "create", "mailer", "--topic", "mail.*")
        self.assertIn("is a pattern", refused.err)
        self.queue("from=end")
        self.ok("produce", "mail.new", "new", "--create")
        self.ok("topic", "alter", "mail.old", "--set", "retention.ms=86400000")
        self.ok("queue", "set", "mailer", "attempts=3")
        self.assertEqual(self.ok("work", "mail.*", "--queue", "mailer", "--until-empty", "--", "cat").out, b"new")

    def test_the_input_is_exact_and_need_not_be_read(self):
        value = bytes(range(256)) * 3000
        self.ok("produce", "mail", "--create", "--whole", "--key", "k", "--header", "a=b", given=value)

        def output(queue, *words):
            return self.ok("work", "mail", "--queue", queue, "--until-empty", *words).out
        self.assertEqual(output("bytes", "--", "cat"), value)
        self.assertEqual(json.loads(output("json", "--format", "json", "--", "cat")), self.ok("consume", "mail", "--format", "json").json())
        self.assertEqual(output("deaf", "--", "echo", "[a,b]", "", "--queue", "--", "work"), b"[a,b]  --queue -- work\n")
        self.assertEqual(output("files", "--", "sh", "-c", "ls /proc/$$/fd; true").split(), [b"0", b"1", b"2"])
        self.assertEqual(output("signals", "--", "grep", "SigBlk", "/proc/self/status").split()[1], b"0" * 16)

    def test_the_status_is_the_outcome_and_the_end_of_standard_error_is_the_reason(self):
        ends = {"echo no such mailbox >&2; exit 65": ("dead", "no such mailbox"),
                "exit 127": ("waiting", "exit status 127"),
                "exec 2>&- <&-; exit 3": ("waiting", "exit status 3"),
                "echo so far >&2; kill -KILL $$": ("waiting", "killed by SIGKILL: so far"),
                "kill 0": ("waiting", "killed by SIGTERM"),
                "(head -c 5000000 /dev/zero; echo; echo last words) >&2; exit 1": ("waiting", "last words")}
        self.queue("backoff=1h", jobs=[*ends, "echo a warning >&2"])
        done = self.drain('eval "$(cat)"', "--parallel", "3")
        self.assertEqual({job["record"]["value"]: (job["state"], job["reason"]) for job in self.jobs()}, ends)
        self.assertEqual(done.err.count("\0"), 5_000_000)
        self.assertTrue(done.err.endswith("1 job done, 5 failed attempts, 1 dead\n"), done.err[-200:])

    def test_processes_that_a_program_leaves_behind_end_with_its_job(self):
        self.queue(jobs=["a"])
        done = self.drain("sleep 600 & echo $!; setsid sleep 600 & echo $!")
        self.assertEqual((len(done.lines()), living(done.out), self.counts()), (2, [], {"done": 1}))

    def test_a_program_that_cannot_start_uses_no_attempt(self):
        self.queue(jobs="abcde")
        for program, status in (("./missing", 127), (str(self.scratch), 126)):
            self.refused(*WORK, "--parallel", "3", "--", program, status=status, says=[f"cannot start '{program}'"])
        self.assertEqual(self.drain("echo $SLUICE_ATTEMPT").lines(), ["1"] * 5)

    def test_a_closed_output_uses_no_attempt(self):
        self.queue(jobs="abc")
        worker = self.worker("yes")
        worker.stdout.close()
        self.assertEqual(worker.wait(LIMIT_S), 0)
        self.assertIn(b"standard output has no reader", worker.stderr.read())
        self.assertEqual(self.drain("echo $SLUICE_ATTEMPT").lines(), ["1"] * 3)

    def test_until_empty_counts_only_the_workers_topics(self):
        self.queue(jobs="a")
        for topic in ("sms.eu", "sms.us", "fax"):
            self.ok("produce", topic, "--create", "b")
        self.assertEqual(self.ok("work", "sms.*,fax", "--queue", "mailer", "--until-empty", "--", "cat").out, b"bbb")
        self.assertEqual(self.counts(), {"ready": 1, "done": 3})

    def test_the_last_attempt_is_reported_as_a_death(self):
        self.queue("attempts=3", "backoff=none", jobs="a")
        self.assertRegex(self.drain("false").err, "(?s)mail/0/0 is dead, because attempt 3 .* 2 failed attempts, 1 dead\n$")

    def test_a_last_attempt_that_times_out_is_a_death(self):
        self.queue("attempts=1", "lease=1s", "timeout=1s", jobs="a")
        self.assertRegex(self.drain("sleep 600").err, "(?s)mail/0/0 is dead, because attempt 1 .*0 jobs done, 1 dead\n$")

    def test_a_worker_says_that_it_has_added_a_topic(self):
        self.queue()
        words = ("work", self.topic("sms"), "--queue", "mailer", "--until-empty", "--", "cat")
        self.assertIn("added the topic 'sms' to the queue 'mailer'", self.ok(*words).err)
        self.assertNotIn("added", self.ok(*words).err)

    def test_mistakes(self):
        for topic in ("_cluster", "_config", "__consumer_offsets"):
            self.refused("work", topic, "--queue", "mailer", "--", "cat", says=["is internal"])
        self.refused("work", "mail", "--", "cat", status=2, says=["--queue is missing"])
        self.refused(*WORK, status=2, says=["COMMAND"])
        self.refused("work", "mail,", "--queue", "mailer", "--", "cat", status=2)
        for flag, value in (("--parallel", "0"), ("--grace", "soon"), ("--format", "xml")):
            self.refused(*WORK, flag, value, "--", "cat", status=2, says=[flag])
        self.refused(*WORK, "--", "cat", says=["mail", "--create"])
        self.assertEqual(self.ok("queue", "list", "--output", "json").json(), [])
        self.drain("cat", "--create")


class Endings(QueueTest):
    def test_ctrl_c_lets_the_running_job_finish(self):
        self.queue(jobs="ab")
        os.mkfifo(gate := self.scratch / "gate")
        terminal = OnTerminal(self, *WORK, "--grace", "1h", "--", "sh", "-c", f"echo begun; cat {gate}")
        terminal.expect("begun")
        terminal.type("\x03")
        terminal.expect("waiting up to 1 hour for 1 job")
        gate.write_text("go on")
        self.assertEqual((terminal.end(), self.counts()), (0, {"ready": 1, "done": 1}))

    def test_after_the_grace_the_programs_are_killed_and_their_jobs_given_back(self):
        self.queue(jobs="abc")
        worker = self.worker(STUBBORN, "--grace", "50ms", "--parallel", "2")
        processes = worker.stdout.readline() + worker.stdout.readline()
        worker.terminate()
        self.assertEqual((worker.wait(LIMIT_S), living(processes)), (0, []))
        self.assertIn(b"2 given back", worker.stderr.read())
        self.assertEqual(self.drain("echo $SLUICE_ATTEMPT").lines(), ["1"] * 3)

    def test_a_stopped_program_may_clean_up_unless_it_holds_a_key(self):
        self.ok("produce", "mail", "--create", "a", "--key", "k")
        for per_key, last_words in (("off", b"clean\n"), ("1", b"")):
            for cause in ("grace", "timeout"):
                queue = cause + per_key
                self.ok("queue", "create", queue, "--topic", "mail", f"per_key={per_key}", "lease=3s", "attempts=1")
                worker = self.start("work", "mail", "--queue", queue, "--grace", "0", "--until-empty", "--",
                                    "sh", "-c", "trap 'echo clean; exit' TERM; sleep 600 & echo; wait")
                worker.stdout.readline()
                if cause == "grace":
                    worker.terminate()
                else:
                    self.ok("queue", "set", queue, "timeout=1s")
                self.assertEqual(worker.stdout.read(), last_words, queue)
                self.assertNotIn(b"is lost", worker.stderr.read())

    def test_sigterm_ends_a_worker_whose_standard_error_nobody_reads(self):
        self.queue(jobs="a")
        worker = self.worker("head -c 70000 /dev/zero >&2; echo $$; exec yes >&2", "--grace", "50ms")
        process = worker.stdout.readline()
        worker.terminate()
        self.assertEqual((worker.wait(LIMIT_S), living(process)), (0, []))
        self.assertEqual(self.drain("echo $SLUICE_ATTEMPT").lines(), ["1"])

    def test_no_process_outlives_a_killed_worker(self):
        self.queue(jobs="a")
        worker = self.worker(STUBBORN)
        processes = worker.stdout.readline()
        self.assertEqual(len(living(processes)), 2)
        worker.kill()
        wait_until(lambda: not living(processes), "the processes end")

    def test_the_program_of_a_stopped_worker_ends_with_the_lease_of_its_key(self):
        self.queue("per_key=1", "lease=2s", "backoff=none")
        self.ok("produce", "mail", "a", "--key", "k")
        worker = self.worker(STUBBORN)
        processes = worker.stdout.readline()
        worker.send_signal(signal.SIGSTOP)
        self.assertGreater(int(self.drain("echo $SLUICE_ATTEMPT").lines()[0]), 1)
        wait_until(lambda: not living(processes), "the processes end")

    def test_a_job_goes_on_through_a_crash_of_the_broker(self):
        self.queue(jobs="a")
        os.mkfifo(gate := self.scratch / "gate")
        worker = self.worker(f"echo $SLUICE_ATTEMPT; cat {gate}", "--until-empty")
        self.assertEqual(worker.stdout.readline(), b"1\n")
        self.node.kill()
        gate.write_text("")
        self.node.start()
        self.assertEqual((worker.wait(LIMIT_S), worker.stdout.read(), self.counts()), (0, b"", {"done": 1}))

    def test_a_deleted_queue_ends_its_worker_and_the_programs(self):
        self.queue(jobs="a")
        worker = self.worker(STUBBORN, "--grace", "1h")
        processes = worker.stdout.readline()
        self.refused("queue", "delete", "mailer", says=["1 running; 1 worker", "--yes"])
        self.ok("queue", "delete", "mailer", "--yes")
        self.assertEqual((worker.wait(LIMIT_S), living(processes)), (1, []))
        self.assertEqual(self.ok("queue", "list", "--output", "json").json(), [])
