"""Runs the examples of client/examples and the program of docs/develop as a reader would, each against a broker. Their
binaries are in the directory of sluiced.

SLUICE_EXAMPLES names another directory: tests/install runs the examples that it built against the installed library.
"""
import os
import pathlib
import subprocess

from broker import BrokerTest

LINES = [f"order-{i % 7} item {i}" for i in range(500)]


class Examples(BrokerTest):
    def setUp(self):
        super().setUp()
        self.node = self.broker()
        self.address = f"127.0.0.1:{self.node.native_port}"
        self.directory = pathlib.Path(os.environ.get("SLUICE_EXAMPLES") or pathlib.Path(os.environ["SLUICED"]).parent / "examples")

    def run_example(self, name, *arguments, status=0, given=""):
        done = subprocess.run([self.directory / name, *arguments], input=given, capture_output=True, text=True, timeout=60)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout.splitlines(), done.stderr

    def publish(self, topic, lines):
        return self.run_example("durable_publish", topic, self.address, given="\n".join(lines) + "\n")[0]

    def read(self, count):
        """The output of subscribe_pattern for `orders.>`, by topic."""
        seen = {}
        for line in self.run_example("subscribe_pattern", self.address, str(count))[0]:
            topic, partition, offset, value = line.split(" ", 3)
            values = seen.setdefault(topic, [])
            self.assertEqual((int(partition), int(offset)), (0, len(values)))
            values.append(value)
        return seen

    def test_fire_and_forget(self):
        self.assertEqual(self.run_example("fire_and_forget", self.address, "20000")[0], ["20000 sent, 0 dropped, 0 failed"])

    def test_send_mail(self):
        self.publish("mail", ["nobody", "anna@example.org", "bob@example.org"])
        worker = self.enterContext(subprocess.Popen([self.directory / "send_mail", self.address], stdout=subprocess.PIPE, text=True))
        self.addCleanup(worker.kill)
        self.assertEqual({worker.stdout.readline() for _ in range(2)}, {"sent to anna@example.org\n", "sent to bob@example.org\n"})
        worker.terminate()
        self.assertEqual((worker.communicate(timeout=60)[0], worker.returncode), ("2 sent\n", 0))

    def test_durable_publish_and_subscribe_pattern(self):
        self.assertEqual(self.publish("orders.paid", LINES), ["500 kept, 0 not, of those 0 at the close"])
        self.node.kill()
        self.node.start()
        self.publish("orders.sent.abroad", LINES[:3])
        self.publish("returns", LINES[:3])
        self.assertEqual(self.read(503), {"orders.paid": LINES, "orders.sent.abroad": LINES[:3]})

    def test_what_is_not_kept_is_said(self):
        outcome, said = self.run_example("durable_publish", "no topic's name", self.address, status=1, given="x\n")
        self.assertEqual(outcome, ["0 kept, 1 not, of those 0 at the close"])
        self.assertIn("invalid_topic", said)

    def test_request_reply(self):
        self.assertEqual(self.run_example("request_reply", self.address)[0],
                         ["apples: 2.40 EUR", "pears: 3.10 EUR", "unicorns: 404 no such fruit", "after the close: no_responders"])

    def test_publish_then_reply(self):
        self.assertEqual(self.run_example("publish_then_reply", self.address)[0], ["two apples: order 0", "a pear: order 1"])
        self.assertEqual(self.read(2), {"orders.taken": ["two apples", "a pear"]})

    def test_consume_transform_produce_goes_on_where_it_was(self):
        made = []
        for part in (LINES[:100], LINES[100:]):
            self.publish("orders.raw", part)
            self.assertEqual(self.run_example("consume_transform_produce", "orders.raw", "orders.loud", self.address, "--once")[0],
                             [f"{len(part)} transformed"])
            made += [line.upper() for line in part]
        self.assertEqual(self.read(1000)["orders.loud"], made)

    def test_atomic_publish(self):
        self.run_example("atomic_publish", self.address, status=1, given="returns lost\nbroken\n")
        self.assertEqual(self.run_example("atomic_publish", self.address, given="orders.a 1\norders.b 2\n")[0], ["2 committed"])
        self.assertEqual(self.read(2), {"orders.a": ["1"], "orders.b": ["2"]})

    def test_key_value(self):
        self.assertEqual(self.run_example("key_value", "words", self.address, given="a\nb\na\n")[0], ["a 1", "b 1", "a 2"])
        self.assertEqual(self.run_example("key_value", "words", self.address, given="a\n")[0], ["a 3"])

    def test_objects(self):
        lines = [str(number) for number in range(200_000)]
        self.assertEqual(self.run_example("objects", "scans", "17.txt", self.address, given="\n".join(lines))[0], lines)

    def test_publish_if_never_overdraws_an_account(self):
        self.assertEqual(self.run_example("publish_if", "anna", "100", self.address)[0], ["anna has 100"])
        takers = [subprocess.Popen([self.directory / "publish_if", "anna", "-40", self.address], stdout=subprocess.PIPE, text=True) for _ in range(4)]
        self.assertEqual(sorted(taker.communicate(timeout=60)[0].strip() for taker in takers),
                         ["anna has 20", "anna has 60", "anna has only 20", "anna has only 20"])

    def test_the_guides_program(self):
        self.assertEqual(self.run_example("guide", self.address)[0],
                         ["kept at offset 0", "1000 more kept", "1002 read", "apples: 240 cents", "0 dropped", "2.40", "order 0",
                          "pool of 64", "stock is at port 8080", "0 not delivered"])

    def test_nobody_there(self):
        for name, arguments in (("request_reply", []), ("fire_and_forget", []), ("subscribe_pattern", [])):
            _, said = self.run_example(name, *arguments, "127.0.0.1:nonsense", status=1)
            self.assertIn("nonsense", said)
