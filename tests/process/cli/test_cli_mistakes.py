"""Common mistakes and troubles get a message that names them."""
import select
import shutil

from confluent_kafka import Producer

from broker import wait_until
from cli import LIMIT_S, CliTest


class Mistakes(CliTest):
    BROKER = {"settings": {"http.listen": "127.0.0.1:0", "http.console": "false"}}

    def test_a_name_in_another_encoding(self):
        self.refused("topic", "create", "m\udcfcller", says=["consists of the letters"])

    def test_a_console_that_is_off(self):
        self.refused("console", "--print", says=["http.console"])

    def test_the_port_of_the_other_protocol(self):
        for user in ("a", "a" * 100):
            before = len(self.node.log_lines("looks like a native client"))
            self.refused("topic", "list", "--broker", f"127.0.0.1:{self.node.port}", says=["Kafka's"], USER=user)
            wait_until(lambda: len(self.node.log_lines("looks like a native client")) > before, "a line about the native client")
        producer = Producer({"bootstrap.servers": f"127.0.0.1:{self.node.native_port}", "log_level": 0})
        producer.produce("t", b"")
        wait_until(lambda: self.node.log_lines("looks like a Kafka client"), "a line about the Kafka client")

    def test_a_full_disk_is_named_while_the_record_waits(self):
        if shutil.disk_usage(self.scratch).free >= 1 << 40:
            self.skipTest("this disk has more free space than the setting can demand")
        self.topic("t")
        self.node.settings["disk.min_free_bytes"] = "1TiB"
        self.node.restart()
        process = self.start("produce", "t", "one", "--timeout", "3600")
        self.assertTrue(select.select([process.stderr], [], [], LIMIT_S)[0])
        self.assertRegex(process.stderr.readline(), b"wait to be published: .*disk")
