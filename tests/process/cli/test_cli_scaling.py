"""`sluice service run --backlog` against a real broker. SLUICE_TEST_TIMES=real keeps the usual pace, and measures it."""
import contextlib
import fcntl
import os
import pathlib
import signal
import time

from broker import wait_until
from cli import binary
from copies import STAYS, CopiesTest, Start, await_note, is_gone, starts, words_of
from logins import LoginTest

REAL_TIMES = os.environ.get("SLUICE_TEST_TIMES") == "real"
LINE = "sluice service run mailer --instances 0..8 --backlog mailer --per 10 -- ./mailer"
FAST = "--scale-up-every 200ms --scale-down-every 300ms"


class QueueTest(CopiesTest):
    def setUp(self):
        super().setUp()
        self.topic("mail", "--partitions", "2")
        self.sent = self.scratch / "sent"
        self.sent.touch()

    def create_queue(self):
        self.ok("queue", "create", "mailer", "--topic", "mail")

    def add_jobs(self, count):
        self.ok("produce", "mail", given="".join(f"{job}\n" for job in range(count)).encode())

    def type_line(self, line):
        """The worker is a script without `exec`. Its jobs wait while the file `sent` is locked."""
        worker = self.scratch / "mailer"
        worker.write_text(f"#!/bin/sh\n{binary()} work mail --queue mailer --grace 1h -- "
                          "flock -s sent sh -c 'read job; echo $job $SLUICE_ATTEMPT >> sent'\n")
        worker.chmod(0o755)
        with contextlib.chdir(self.scratch):
            return self.start(*line.split()[1:])

    @contextlib.contextmanager
    def held_jobs(self):
        with self.sent.open() as gate:
            fcntl.flock(gate, fcntl.LOCK_EX)
            yield

    def await_each_job_once(self, count):
        wait_until(lambda: len(self.sent.read_text().splitlines()) >= count, "the jobs are done", 120)
        self.assertCountEqual(self.sent.read_text().splitlines(), [f"{job} 1" for job in range(count)])


class FromZero(QueueTest):
    def test_a_queue_goes_from_0_to_8_copies_and_back_and_loses_no_job(self):
        self.create_queue()
        process = self.type_line(LINE if REAL_TIMES else LINE.replace(" -- ", f" {FAST} -- "))
        await_note(process, "running 0 to 8 copies")
        self.assertEqual(self.states("mailer"), {})
        with self.held_jobs():
            self.add_jobs(80)
            added, works = time.monotonic(), await_note(process, "working on the queue")
            full = await_note(process, "from 4 to 8") if REAL_TIMES else 0
            self.await_copies(*["up"] * 8)
        empty = [await_note(process, f"from {count} to {count - 1}", 120) for count in range(8, 0, -1)][-1]
        self.await_copies()
        self.await_each_job_once(80)
        self.await_problem(False)
        self.end(process)
        if REAL_TIMES:
            print(f"first worker after {works - added:.1f} s, 8 copies after {full - added:.0f} s, none {empty - full:.0f} s later")
            self.assertLess(works - added, 3)
            self.assertGreater(full - added, 29)
            self.assertGreater(empty - full, 479)


class Scaling(QueueTest):
    def test_the_line_of_the_manual_creates_its_queue_and_a_stop_lets_the_job_finish(self):
        self.assertIn(LINE, (pathlib.Path(__file__).parents[3] / "docs/develop/instances.md").read_text())
        process = self.type_line(LINE)
        await_note(process, "working on the queue")
        with self.held_jobs():
            self.add_jobs(1)
            wait_until(lambda: any("->" in lock and f":{self.sent.stat().st_ino} " in lock for lock in pathlib.Path("/proc/locks").read_text().splitlines()),
                       "the job waits for the lock")
            process.terminate()
            await_note(process, "waiting up to 1 hour for 1 job")
        self.await_each_job_once(1)
        self.assertEqual(process.wait(60), 0)

    def test_a_copy_that_stops_keeps_its_number_and_is_no_problem(self):
        self.create_queue()
        self.add_jobs(1)
        process = self.supervise(f"--instances 0..2 --backlog mailer --drain 0 --grace 1h {FAST}", "trap '' TERM; " + STAYS)
        stopping = []
        for _ in range(2):
            stopping.append(Start(process))
            self.ok("queue", "pause", "mailer")
            await_note(process, "from 1 to 0")
            self.await_copies()
            self.await_problem(False)
            self.ok("queue", "resume", "mailer")
            await_note(process, "from 0 to 1")
        self.assertEqual([(one.number, is_gone(one.pid)) for one in stopping], [(0, False), (1, False)])
        os.kill(stopping[1].pid, signal.SIGKILL)
        self.assertEqual(Start(process).number, 1)

    def test_copies_restart_and_stop_while_the_broker_hangs(self):
        self.create_queue()
        self.add_jobs(2)
        process = self.supervise(f"--instances 0..4 --backlog mailer --timeout 3600 {FAST}")
        first = starts(process, 2)
        with self.hanging_broker():
            os.kill(first[1].pid, signal.SIGKILL)
            self.assertEqual(Start(process).number, 1)
            await_note(process, "the number of copies stays at 2")
            self.end(process)

    def test_a_missing_program_is_found_without_a_job(self):
        self.create_queue()
        self.refused(*LINE.split()[1:-1], "./absent", status=127, says=["cannot start"])

    def test_a_group_is_followed_but_not_to_zero(self):
        self.add_jobs(50)
        self.ok("consume", "mail", "--group", "billing", "--count", "1")
        await_note(self.supervise(f"--instances 1..8 --backlog billing {FAST}"), "from 1 to 2")
        self.refused(*words_of("--instances 0..8 --backlog billing"), says=["--instances 1..MAX"])


class Rights(LoginTest):
    def test_a_missing_right_ends_the_command_at_its_start(self):
        (line,) = self.local("auth user add mailer --serve mailer").lines()
        words = words_of("--instances 0..2 --backlog mailer")
        self.refused(*words, status=78, says=["backlog of 'mailer'"], SLUICE_BROKER=line)
        self.local("auth allow mailer --group mailer")
        self.assertEqual(Start(self.start(*words, SLUICE_BROKER=line)).number, 0)
