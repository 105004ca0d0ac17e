"""The defaults for topics and the log levels change while the nodes run, by `sluice` and by Kafka's requests."""
import json

import clients
from broker import wait_until
from kafka_shapes import KafkaClient
from nodes import NodesTest
from wire import record_batch

TOPIC, BROKER, LOGGER = 2, 4, 8
SET, DELETE = 0, 1
OF_TOPIC, OF_CLUSTER, BUILT_IN = 1, 3, 5
TOO_LARGE, INVALID_CONFIG, INVALID_REQUEST = 10, 40, 42
WEEK = "604800000"


class LiveSettingsTest(NodesTest):
    SETTINGS = {"log.retention_check_ms": "50"}

    def setUp(self):
        super().setUp()
        self.machine()

    def kafka(self):
        client = KafkaClient(self.node)
        self.addCleanup(client.close)
        return client

    def alter(self, kind, name, *changes, validate=False):
        return self.kafka().answers("IncrementalAlterConfigs", [(kind, name, changes)], validate)[name]

    def described(self, kind, name):
        told = self.kafka().ask("DescribeConfigs v1", [(kind, name, None)], True)["results"][0]
        self.assertEqual(told["error"], 0)
        return {one["key"]: (one["value"], one["source"]) for one in told["settings"]}

    def needs(self):
        return json.loads((self.node.data / "node.json").read_text()).get("needs", [])

    def changes(self, kind):
        return [one for one in self.ok("changes", "--output", "json").json() if one["kind"] == kind]


class Defaults(LiveSettingsTest):
    def defaults(self, *words):
        return self.ok("cluster", "defaults", *words)

    def test_topics_follow_unless_they_have_their_own_value(self):
        def produce():
            batch = [(0, record_batch([b"x" * 2000]))]
            return self.kafka().answers("Produce", None, -1, 10_000, [(name, batch) for name in ("old", "own", "new")])
        self.topic("old")
        self.topic("own", "--set", "max.message.bytes=1048588")
        self.assertEqual(self.alter(BROKER, "", ("message.max.bytes", SET, "1000")), 0)
        self.topic("new")
        self.assertEqual(produce(), {"old": TOO_LARGE, "own": 0, "new": TOO_LARGE})
        self.node.restart()
        self.assertEqual(produce(), {"old": TOO_LARGE, "own": 0, "new": TOO_LARGE})
        self.assertEqual(self.described(BROKER, ""), {"message.max.bytes": ("1000", OF_CLUSTER)})
        self.assertEqual(self.described(BROKER, "1")["message.max.bytes"], ("1000", OF_CLUSTER))
        self.assertEqual(self.described(TOPIC, "own")["max.message.bytes"], ("1048588", OF_TOPIC))
        self.ok("topic", "alter", "own", "--unset", "max.message.bytes")
        self.assertEqual(self.kafka().answers("AlterConfigs", [(TOPIC, "old", [("retention.ms", "-1")])], False), {"old": 0})
        self.assertEqual(set(produce().values()), {TOO_LARGE})
        self.assertEqual(self.kafka().answers("AlterConfigs", [(BROKER, "", [("log.retention.ms", "-1")])], False), {"": 0})
        self.assertEqual(set(produce().values()), {0})
        self.assertEqual(self.described(TOPIC, "old")["max.message.bytes"], ("1048588", BUILT_IN))

    def test_a_lower_retention_asks_and_reaches_the_partitions(self):
        self.defaults("--set", "segment.bytes=1")
        self.topic("t")
        self.topic("memory", "--set", "storage=memory")
        clients.produce(self.node, "t", [b"x" * 900_000] * 4)
        self.refused("cluster", "defaults", "--set", "log.retention.bytes=1", says=["--yes"])
        self.defaults("--set", "retention.bytes=1", "--yes")
        wait_until(lambda: clients.watermarks(self.node, "t")[0] > 0, "old records are deleted")
        self.assertEqual(self.described(TOPIC, "t")["segment.bytes"], ("1", OF_CLUSTER))
        self.assertEqual(self.described(TOPIC, "memory")["retention.bytes"], (str(64 << 20), BUILT_IN))
        self.assertEqual(self.described(TOPIC, "_cluster")["retention.bytes"], ("-1", BUILT_IN))

    def test_refusals_and_trials_store_nothing(self):
        good = ("log.retention.ms", SET, "-1")
        for name, value in (("message.max.bytes", "x"), ("log.dirs", "/"), ("storage", "memory"), ("min.insync.replicas", "2"),
                            ("log.cleanup.policy", "shred"), ("log.roll.ms", "0" * 99 + "1")):
            self.assertEqual(self.alter(BROKER, "", good, (name, SET, value)), INVALID_CONFIG, name)
        self.assertEqual(self.alter(BROKER, "1", good), INVALID_REQUEST)
        self.assertEqual(self.alter(BROKER, "", good, validate=True), 0)
        self.assertEqual(self.alter(BROKER, "", ("log.retention.ms", DELETE, None), ("no.such", DELETE, None)), 0)
        self.defaults("--set", "retention.ms=1", "--dry-run")
        self.refused("cluster", "defaults", "--set", "log.retention.hours=1", says=["log.retention.ms"])
        self.refused("cluster", "defaults", "--set", "retention.ms", status=2, says=["NAME=VALUE"])
        self.assertEqual((self.described(BROKER, ""), self.needs()), ({}, []))
        self.assertEqual((self.alter(BROKER, "", good), self.needs()), (0, ["defaults"]))

    def test_the_history_has_one_line_for_all_topics(self):
        self.topic("t")
        self.alter(BROKER, "", ("log.retention.ms", SET, "-1"))
        self.assertEqual(self.defaults("--output", "json").json()["retention.ms"], {"value": "-1", "default": WEEK, "is_default": False})
        self.defaults("--unset", "retention.ms", "--yes")
        told = self.changes("default")
        self.assertEqual([one["text"] for one in told], ["default retention.ms: (unset) -> -1", "default retention.ms: -1 -> (unset)"])
        self.assertEqual((told[0]["by"], len(self.changes("topic"))), ("test", 1))

    def test_a_restored_topic_keeps_the_retention_of_its_old_default(self):
        self.defaults("--set", "retention.ms=-1")
        self.topic("t")
        self.ok("backup", str(self.scratch / "backup"))
        self.node = self.machine()
        self.ok("restore", str(self.scratch / "backup"))
        self.assertEqual(self.described(TOPIC, "t")["retention.ms"], ("-1", OF_TOPIC))

    def test_the_next_controller_brings_a_default_to_the_rest(self):
        first, second, _ = self.grow()
        names = [f"t{nth}" for nth in range(200)]
        self.assertEqual(set(self.kafka().answers("CreateTopics", [(name, 1, -1, [], []) for name in names], 30_000, False).values()), {0})
        self.node = second
        client = self.kafka()

        def values():
            told = client.ask("DescribeConfigs v1", [(TOPIC, name, ["retention.ms"]) for name in names], False)["results"]
            return {one["settings"][0]["value"] for one in told}
        self.defaults("--set", "retention.ms=9999999999", "--set", "min.insync.replicas=2")
        self.assertEqual(values(), {"9999999999"})
        self.start("cluster", "defaults", "--set", "retention.ms=-1")
        wait_until(lambda: self.described(BROKER, "")["log.retention.ms"][0] == "-1", "the default is stored")
        first.kill()
        wait_until(lambda: values() == {"-1"}, "all topics follow")


class LogLevels(LiveSettingsTest):
    def await_debug_line(self, node):
        before = len(node.log_lines(" debug "))
        wait_until(lambda: self.at(node, "topic", "list") and len(node.log_lines(" debug ")) > before, "a line of the level debug")

    def test_kafkas_root_logger(self):
        self.assertEqual(self.described(LOGGER, "1")["root"][0], "INFO")
        for change in (("root", SET, "LOUD"), ("kafka.log", SET, "DEBUG")):
            self.assertEqual(self.alter(LOGGER, "1", change), INVALID_CONFIG)
        self.assertEqual(self.alter(LOGGER, "1", ("root", SET, "OFF"), validate=True), 0)
        self.assertEqual(self.alter(LOGGER, "1", ("root", SET, "DEBUG")), 0)
        self.await_debug_line(self.node)
        self.node.restart()
        self.assertEqual(self.described(LOGGER, "1")["root"][0], "DEBUG")
        self.assertEqual(self.alter(LOGGER, "1", ("root", DELETE, None)), 0)
        self.assertEqual([one["text"] for one in self.changes("log_level")], ["log level of node 1: debug", "log level of node 1: (unset)"])
        self.node.terminate()
        self.assertNotIn(" debug ", self.node.log().split("log_level applies again")[1])
        self.assertEqual(self.needs(), [])

    def test_one_node_logs_more_for_a_while(self):
        def levels():
            return [one["level"] for one in self.ok("node", "log-level", "--output", "json").json()]
        second = self.join(self.machine())
        self.ok("node", "log-level", "2", "debug", "--for", "1h")
        self.await_debug_line(second)
        self.assertEqual((levels(), self.node.log_lines(" debug ")), ([None, "debug"], []))
        self.ok("node", "log-level", "2", "debug", "--for", "200ms")
        wait_until(lambda: second.log_lines("log_level applies again"), "the level ends")
        wait_until(lambda: levels() == [None, None], "no level is listed")

    def test_mistakes(self):
        for words, status, says in (("9 debug", 1, "no node 9"), ("9", 1, "no node 9"), ("1 loud", 1, "trace, debug"), ("--end", 2, "NODE"),
                                    ("1 debug --for 400d", 1, "365 days"), ("1 debug --for 0s", 2, "--for"), ("1 debug --end", 2, "LEVEL")):
            self.refused("node", "log-level", *words.split(), status=status, says=[says])
