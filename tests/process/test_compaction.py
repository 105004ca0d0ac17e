"""Compacted topics, through Kafka's protocol and the command line. tests/storage/log has the rules of a pass."""
import json
import re

import clients
from broker import wait_until
from kafka_shapes import KafkaClient
from nodes import NodesTest, probe
from wire import record_batch

TOPIC = 2
SET, DELETE, APPEND, SUBTRACT = range(4)
INVALID_CONFIG, POLICY_VIOLATION, INVALID_RECORD = 40, 44, 87
EAGER = ("--set", "max.compaction.lag.ms=1")


class Compaction(NodesTest):
    SETTINGS = {"log.retention_check_ms": "50"}

    def setUp(self):
        super().setUp()
        self.machine()

    def kafka(self, *question):
        client = KafkaClient(self.node)
        self.addCleanup(client.close)
        return client.answers(*question)["t"]

    def alter(self, *changes):
        return self.kafka("IncrementalAlterConfigs", [(TOPIC, "t", changes)], False)

    def setting(self, name, topic="t"):
        return self.ok("topic", "describe", topic, "--output", "json").json()["settings"][name]["value"]

    def put(self, *batches):
        for batch in batches:
            self.ok("produce", "t", "--key-delimiter", "=", given=batch.replace(" ", "\n").encode())

    def fetched(self):
        return clients.kcat(self.node, "-C", "-t", "t", "-e", "-X", "check.crcs=true", "-X", "fetch.wait.max.ms=20", "-f", "%o:%k=%s ").decode().strip()

    @staticmethod
    def metric(node, name):
        return sum(map(int, re.findall(rf"^sluice_compaction_{name}\S* (\d+)", probe(node.metrics_address, "/metrics")[1], re.M)))

    @staticmethod
    def is_marked(node):
        return "transactions" in json.loads((node.data / "node.json").read_text()).get("needs", [])

    def test_each_replica_keeps_the_last_values(self):
        nodes = self.grow()
        self.topic("t", "--compact", "--set", "retention.ms=1", "--set", "retention.bytes=1")
        self.put("a=1", "a=2 b=1 c=1", "b=2", "a=3")
        self.ok("topic", "alter", "t", *EAGER)
        for node in nodes:
            wait_until(lambda node=node: self.metric(node, "removed_bytes_total") and self.is_marked(node), "a pass and the mark")
        self.assertEqual(self.fetched(), "3:c=1 4:b=2 5:a=3")
        self.assertEqual(self.ok("consume", "t").lines(), ["1", "2", "3"])
        self.assertIn("records      at most 6", self.ok("topic", "describe", "t").lines())

    def test_a_failed_pass_is_a_problem_until_it_succeeds(self):
        def problems():
            return [one["code"] for one in self.run_cli("status", "--output", "json").json()["problems"]]
        self.topic("t", "--compact")
        self.put("a=sound", "a=2")
        self.node.terminate()
        [segment] = self.node.partition_directories()[0].glob("*.log")
        sound = segment.read_bytes()
        segment.write_bytes(sound.replace(b"sound", b"round"))
        self.node.start()
        self.ok("topic", "alter", "t", *EAGER)
        wait_until(lambda: "compaction_fails" in problems(), "the problem")
        segment.write_bytes(sound)
        wait_until(lambda: self.metric(self.node, "passes_total"), "the next try")
        self.assertNotIn("compaction_fails", problems())
        self.assertEqual(self.fetched(), "1:a=2")

    def test_refusals(self):
        self.topic("t", "--compact")
        self.put("a=1")
        for batch in record_batch([b"no key"]), record_batch([], codec=1, records=b"no gzip", count=1):
            self.assertEqual(self.kafka("Produce", None, -1, 30_000, [("t", [(0, batch)])]), INVALID_RECORD)
        self.refused("produce", "t", given=b"x\n", says=["no key"])
        trim = ("DeleteRecords", [("t", [(0, 1)])], 30_000)
        self.assertEqual(self.kafka(*trim), POLICY_VIOLATION)
        self.refused("topic", "alter", "t", "--partitions", "2", says=["move its keys", "--yes"])
        self.refused("topic", "alter", "t", "--unset", "cleanup.policy", says=["all old records", "--yes"])
        self.ok("topic", "alter", "t", "--set", "cleanup.policy=compact,delete", "--yes")
        self.assertEqual(self.kafka(*trim), 0)

    def test_settings(self):
        self.topic("t")
        self.topic("u", "--compact", "--dry-run")
        self.refused("topic", "create", "u", "--compact", "--set", "storage=memory", says=["memory topic"])
        self.assertFalse(self.is_marked(self.node))
        for operation, value, policy in ((APPEND, "compact", "delete,compact"), (SUBTRACT, "DELETE", "compact"),
                                         (DELETE, None, "delete"), (SET, " Compact , delete", "compact,delete")):
            self.assertEqual((self.alter(("cleanup.policy", operation, value)), self.setting("cleanup.policy")), (0, policy))
        self.assertTrue(self.is_marked(self.node))
        for name, value in (("min.cleanable.dirty.ratio", "abc"), ("min.cleanable.dirty.ratio", "1.1"), ("delete.retention.ms", "-1"),
                            ("max.compaction.lag.ms", "0")):
            self.assertEqual(self.alter((name, SET, value)), INVALID_CONFIG, name)
        self.refused("topic", "alter", "t", *EAGER, "--set", "min.compaction.lag.ms=2", says=["max.compaction.lag.ms"])

    def test_the_defaults_of_the_cluster(self):
        self.topic("t")
        self.topic("memory", "--set", "storage=memory")
        self.put("a=1", "a=2")
        self.ok("cluster", "defaults", "--set", "log.cleanup.policy=compact", "--set", "log.cleaner.max.compaction.lag.ms=1")
        self.assertTrue(self.is_marked(self.node))
        self.assertEqual(self.setting("cleanup.policy", "memory"), "delete")
        self.assertEqual([line.split()[0] for line in self.ok("topic", "list").lines() if "at most" in line], ["t"])
        self.ok("backup", str(self.scratch / "backup"))
        saved = json.loads((self.scratch / "backup" / "manifest.json").read_text())["topics"]
        self.assertEqual([topic["settings"].get("cleanup.policy") for topic in saved], [None, "compact"])
        self.refused("cluster", "defaults", "--unset", "cleanup.policy", says=["--yes"])
        wait_until(lambda: self.metric(self.node, "passes_total"), "a pass")
        self.node.restart()
        self.assertEqual(self.fetched(), "1:a=2")
