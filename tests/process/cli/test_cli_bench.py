"""`sluice bench`: each kind, its output for people and for programs,
the topics that it leaves behind, and the effect of a stall."""
import json
import os
import signal
import time

from broker import wait_until
from cli import CliTest

QUICK = ("--seconds", "0.5", "--warm-up", "0.1", "--output", "json")
TIMES = ["min", "mean", "p50", "p90", "p99", "p99_9", "p99_99", "max"]


class Bench(CliTest):
    def assert_times(self, told, open_loop=True):
        self.assertEqual((told["open_loop"], told["failed"], told["interrupted"]), (open_loop, 0, False))
        times = told["latency_us"]
        self.assertEqual(list(times), TIMES)
        rising = [times[name] for name in TIMES if name != "mean"]
        self.assertEqual(rising, sorted(rising))
        self.assertGreater(times["min"], 0)

    def no_topic_is_left(self):
        self.assertEqual(self.ok("topic", "list").out, b"")

    def test_open_loop_of_every_kind(self):
        for words in (["produce"], ["produce", "--acks", "leader", "--compression", "lz4", "--partitions", "3"], ["latency"],
                      ["latency", "--storage", "memory", "--acks", "none", "--size", "16"], ["request"], ["request", "--in-flight", "1"]):
            with self.subTest(words=words):
                told = self.ok("bench", *words, "--rate", "1000", *QUICK).json()
                self.assert_times(told)
                self.assertEqual((told["bench"], told["counted"], told["rate_asked"]), (words[0], 500, 1000))
                self.assertGreater(told["load_lateness_us"]["max"], 0)
        self.no_topic_is_left()

    def test_as_fast_as_may_be(self):
        for words in (["produce", "--size", "1000"], ["request", "--in-flight", "8"]):
            told = self.ok("bench", *words, *QUICK).json()
            self.assert_times(told, open_loop=False)
            self.assertGreater(told["counted"], 0)
            self.assertNotIn("load_lateness_us", told)
        told = self.ok("bench", "consume", "--records", "20000", "--partitions", "3", "--size", "50", "--output", "json").json()
        self.assertEqual((told["counted"], told["size"]), (20000, 50))
        self.no_topic_is_left()

    def test_a_topic_and_a_service_that_are_there(self):
        self.topic("orders", "--partitions", "2")
        self.refused("bench", "consume", "orders", says=("orders", "empty"))
        self.ok("bench", "produce", "orders", "--rate", "1000", *QUICK)
        self.ok("bench", "latency", "orders", "--rate", "1000", *QUICK)
        told = self.ok("bench", "consume", "orders", "--output", "json").json()
        self.assertEqual((told["counted"], told["target"]), (1200, "orders"))
        # By default, a service takes 16 requests at a time. On a slow
        # machine, a client with a fixed rate would then get 'busy'.
        service = self.start("reply", "echo", "--echo", "--max-in-flight", "1000")
        self.assertIn(b"serving", service.stderr.readline())
        self.assertEqual(self.ok("bench", "request", "echo", "--rate", "1000", *QUICK).json()["counted"], 500)
        self.assertEqual(len(self.ok("topic", "list", "--output", "json").json()), 1)

    def test_what_people_see(self):
        out = self.ok("bench", "produce", "--rate", "1000", "--seconds", "0.3", "--warm-up", "0").out.decode()
        for part in ("produce  topic sluice-bench-", "300 records", "asked for 1,000/s", "p99.9", "from when it was due"):
            self.assertIn(part, out)

    def test_failures_end_it(self):
        self.refused("bench", "produce", "nothing", says=("nothing", self.broker_text()))
        done = self.run_cli("bench", "request", "nothing", "--timeout", "5", *QUICK)
        self.assertEqual(done.status, 1)
        self.assertIn("serves", done.err)
        self.assertGreater(done.json()["failed"], 0)
        for words in (["--size", "-1"], ["--rate", "-1"], ["--seconds", "0"], ["--partitions", "0"]):
            self.refused("bench", "produce", *words, status=2)
        self.refused("bench", "latency", "--size", "4", status=2)
        self.refused("bench", status=2, says=("latency",))

    def test_interrupted_it_reports_and_cleans_up(self):
        for kind in ("produce", "latency", "request"):
            running = self.start("bench", kind, "--rate", "100", "--seconds", "3000", "--warm-up", "0", "--output", "json")
            if kind == "request":
                wait_until(lambda: self.requests() > 10, "requests")
            else:
                wait_until(self.records, "records")
            running.send_signal(signal.SIGINT)
            self.assertEqual(running.wait(60), 130)
            self.no_topic_is_left()

    def records(self):
        topics = self.ok("topic", "list", "--output", "json").json()
        return topics and self.ok("topic", "describe", topics[0]["name"], "--output", "json").json()["partitions"][0]["records"] > 10

    asked = 0

    def requests(self):
        self.asked += 1  # its requests can't be seen from outside, so this waits for some calls of the test
        self.ok("topic", "list")
        return self.asked

    def test_a_stall_of_the_broker_is_in_the_latencies(self):
        running = self.start("bench", "produce", "--rate", "1000", "--seconds", "3", "--warm-up", "0", "--output", "json")
        wait_until(self.records, "records")
        os.kill(self.node.process.pid, signal.SIGSTOP)
        time.sleep(0.6)  # the stall
        os.kill(self.node.process.pid, signal.SIGCONT)
        out, err = running.communicate(timeout=60)
        self.assertEqual(running.returncode, 0, err)
        told = json.loads(out)
        self.assertEqual(told["counted"], 3000)
        # A fifth of the messages became due during the stall. Half of these waited for more than half of it.
        self.assertGreater(told["latency_us"]["max"], 550_000)
        self.assertGreater(told["latency_us"]["p90"], 250_000)
