"""`sluice tail`: names and patterns, topics that come and go, terminals."""
import json
import select
import signal

from broker import wait_until
from cli import CliTest, OnTerminal


class Tail(CliTest):
    def setUp(self):
        super().setUp()
        for name in ("orders.new", "orders.paid", "prices"):
            self.topic(name)

    def test_a_pattern_from_the_start_and_topics_that_come_later(self):
        self.ok("produce", "orders.new", "--key", "k", given=b"a\n")
        self.ok("produce", "prices", given=b"never\n")
        tail = self.start("tail", "orders.>", "--from", "start", "--format", "%t %k %v\\n")
        self.assertEqual(tail.stdout.readline(), b"orders.new k a\n")
        self.ok("produce", "orders.paid", given=b"b\n")
        self.assertEqual(tail.stdout.readline(), b"orders.paid  b\n")
        self.ok("produce", "orders.late", "--create", given=b"c\n")
        self.assertEqual(tail.stdout.readline(), b"orders.late  c\n")
        self.ok("topic", "delete", "orders.new", "--yes")
        self.ok("produce", "orders.paid", given=b"d\n")
        self.assertEqual(tail.stdout.readline(), b"orders.paid  d\n")
        tail.send_signal(signal.SIGINT)
        self.assertEqual((tail.wait(60), tail.stdout.read()), (0, b""))
        err = tail.stderr.read().decode()
        self.assertIn("4 records", err)
        self.assertIn("orders.new", err)

    def test_it_begins_at_the_end_and_ends_at_its_count(self):
        self.ok("produce", "prices", given=b"before\n")
        tail = self.start("tail", "prices", "orders.new", "--count", "2", "--format", "json")
        while tail.poll() is None:  # the reader sees only what is written after it has started
            self.ok("produce", "prices", given=b"after\n")
        self.assertEqual(tail.returncode, 0)
        self.assertEqual([json.loads(line)["value"] for line in tail.stdout], ["after"] * 2)

    def test_what_people_see(self):
        self.ok("produce", "prices", "--key", "EUR", given=b"\x1b[31mred\x07\xff\n")
        piped = self.ok("tail", "prices", "--from", "@-5m", "--count", "1").out
        self.assertRegex(piped, rb"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z prices\[0\]@0 EUR \x1b\[31mred\x07\xff\n$")
        terminal = OnTerminal(self, "tail", "prices", "--from", "start", "--count", "1")
        self.assertEqual(terminal.end(), 0)
        self.assertIn("\\x1b[31mred\\x07\\xff", terminal.screen)
        self.assertNotIn("\x07", terminal.screen)
        terminal = OnTerminal(self, "tail", "nothing.>")
        terminal.expect("no topic is named so yet")
        terminal.type("\x03")
        self.assertEqual(terminal.end(), 0)

    def test_what_is_refused(self):
        self.refused("tail", "nothing", says=("nothing", self.broker_text()))
        self.refused("tail", "a..b", says=("a..b",))
        for words in (["--from", "5"], ["--from", "-5"], ["--from", "now"], ["--format", "%"], ["--count", "0"]):
            self.refused("tail", "prices", *words, status=2)
        self.refused("tail", status=2)

    def test_its_only_topic_is_deleted(self):
        tail = self.start("tail", "prices")
        wait_until(lambda: self.ok("produce", "prices", given=b"x\n") and self.readable(tail), "a record")
        self.ok("topic", "delete", "prices", "--yes")
        self.assertEqual(tail.wait(60), 1)
        self.assertIn("prices", tail.stderr.read().decode())

    @staticmethod
    def readable(process):
        return select.select([process.stdout], [], [], 0)[0]
