"""`sluice produce --transaction`, and the frames of a native writer."""
import signal
import subprocess

from broker import wait_until
from cli import LIMIT_S, CliTest
from native_client import NativeClient, NativeError


class ProduceTransaction(CliTest):
    BROKER = {"settings": {"transactions.max_timeout_ms": "900000"}}

    def setUp(self):
        super().setUp()
        self.topic("t", "--partitions", "1")
        self.native = self.enterContext(NativeClient(self.node.native_port))

    def open_transaction(self):
        def end():
            return self.native.ask("DESCRIBE_TOPIC", name="t")[0].partitions[0].end_offset
        before = end()
        writer = self.start("produce", "t", "--transaction", "import", stdin=subprocess.PIPE)
        writer.stdin.write(b"lost\n")
        writer.stdin.flush()
        wait_until(lambda: end() > before, "the transaction's first record")
        return writer

    def await_values(self, *values):
        wait_until(lambda: self.ok("consume", "t").lines() == list(values), f"the records {values}")

    def test_a_bad_line_publishes_nothing(self):
        words = ("produce", "t", "--transaction", "import", "--key-delimiter", ":")
        self.refused(*words, given=b"a:1\nb\n", says=["line 2", "no record was published"])
        self.ok(*words, given=b"")
        self.ok(*words, given=b"a:2\nb:3\n")
        self.await_values("2", "3")
        self.refused(*words, "--acks", "none", status=2, says=["--acks all"])
        self.refused("produce", "t", "--transaction", "", says=["not empty"])

    def test_a_second_run_fences_the_first(self):
        first = self.open_transaction()
        self.ok("produce", "t", "kept", "--transaction", "import")
        self.assertIn(b"another writer", first.communicate(timeout=LIMIT_S)[1])
        self.assertEqual(first.returncode, 1)
        self.await_values("kept")

    def test_readers_go_on_behind_an_interrupted_and_a_killed_writer(self):
        for count, how in enumerate((signal.SIGINT, signal.SIGKILL), 1):
            writer = self.open_transaction()
            self.ok("produce", "t", "kept")
            writer.send_signal(how)
            self.await_values(*["kept"] * count)

    def test_a_member_waits_for_a_position_in_a_transaction(self):
        def init():
            try:
                return self.native.ask("INIT_TRANSACTIONS", writer={"id": "w"}, timeout_ms=600_000)[0]
            except NativeError as refused:
                self.assertTrue(refused.error.retriable, refused)
        pair = wait_until(init, "a coordinator")
        writer = {"id": "w", "producer_id": pair.producer_id, "producer_epoch": pair.producer_epoch}
        self.native.ask("GROUP_COMMIT", group="g", parts=[{"topic": "t", "offset": 7}], transaction=writer)
        joined = self.native.ask("GROUP_BEAT", group="g", member="m", max_hold_ms=60_000, topics=["t"])[0]
        self.assertEqual((joined.assigned, len(joined.partitions)), (True, 0))
        self.native.ask("END_TRANSACTION", writer=writer, commit=True)
        partitions = wait_until(lambda: self.native.ask("GROUP_BEAT", group="g", member="m", epoch=joined.epoch)[0].partitions, "t")
        self.assertEqual(partitions[0].position, 7)
        with self.assertRaisesRegex(NativeError, "32767"):
            self.native.ask("END_TRANSACTION", writer=writer | {"producer_epoch": 70_000})
