"""The requests of Kafka's tools: the newest versions, lists of all topics, the quorum, and replicas."""
import clients
from broker import wait_until
from kafka_shapes import KafkaClient
from nodes import NodesTest
from wire import record_batch

MIB, WAIT_MS, PENDING_UPLOAD, CONSUMER, DEBUGGING = 1 << 20, 10_000, -6, -1, -2
UNKNOWN_TOPIC, NOT_LEADER, INVALID_REPLICA_ASSIGNMENT, UNKNOWN_TOPIC_ID = 3, 6, 39, 100
QUORUM = [("__cluster_metadata", [(0,)])]


class KafkaTools(NodesTest):
    def setUp(self):
        super().setUp()
        self.machine()
        self.topic("t")

    def ask(self, api, *values, at=None):
        client = KafkaClient(at or self.node)
        try:
            return client.ask(api, *values)
        finally:
            client.close()

    def part(self, api, *values, at=None):
        return self.ask(api, *values, at=at)["topics"][0]["parts"][0]

    def test_the_newest_versions(self):
        topic = self.ask("Metadata v13", None, False, False)["topics"][0]["id"]
        unknown, batch = b"\7" * 16, [(0, record_batch([b"by id"]))]
        told = self.ask("Produce v13", None, -1, WAIT_MS, [(topic, batch), (unknown, batch)])["topics"]
        self.assertEqual([(one["name"], one["parts"][0]["error"]) for one in told], [(topic, 0), (unknown, UNKNOWN_TOPIC_ID)])
        self.assertIn(b"by id", self.part("Fetch v18", 0, 0, MIB, 0, 0, -1, [(topic, [(0, -1, 0, -1, -1, MIB)])], [], "")["records"])
        pending = self.part("ListOffsets v11", -1, 0, [("t", [(0, -1, PENDING_UPLOAD)])], WAIT_MS)
        self.assertEqual((pending["error"], pending["offset"]), (0, -1))

    def test_only_kafkas_lists_have_the_topic_of_positions(self):
        self.ok("config", "set", "a=1")
        wait_until(lambda: self.ask("FindCoordinator v0", "g")["error"] == 0, "the group has a coordinator")
        self.assertEqual(list(clients.describe(self.node)), ["t"], "no group has stored anything")
        wait_until(lambda: self.part("OffsetCommit", "g", -1, "", [("t", [(0, 0, "")])])["error"] == 0, "a position is stored")
        self.assertIn("__consumer_offsets", clients.describe(self.node))
        self.node.restart()
        listed = {"t": False, "__consumer_offsets": True}
        self.assertEqual({one["name"]: one["internal"] for one in self.ask("Metadata", None, False, False)["topics"]}, listed)
        self.assertCountEqual([one["name"] for one in self.ask("DescribeTopicPartitions", [], 2000, None)["topics"]], list(listed))
        self.assertCountEqual([one["resource"] for one in self.ask("ListConfigResources", [2])["resources"]], list(listed))
        self.assertCountEqual([one["topic"] for one in self.ask("DescribeLogDirs", None)["directories"][0]["topics"]], list(listed))
        self.assertNotIn(b"__consumer_offsets", self.ok("topic", "list").out)

    def test_each_node_describes_the_quorum(self):
        def voters(node):
            """Returns whether each voter has all that is committed."""
            told = [topic["parts"][0] for topic in self.ask("DescribeQuorum", QUORUM, at=node)["topics"]]
            return {one["id"]: one["end"] >= part["end"] > 0 for part in told for one in part["voters"]}
        self.assertEqual(voters(self.node), {1: True})
        self.assertEqual(self.part("DescribeQuorum", QUORUM)["leader"], 1)
        self.assertEqual(self.part("DescribeQuorum", [("t", [(0,)])])["error"], UNKNOWN_TOPIC)
        _, second, third = self.grow()
        wait_until(lambda: voters(third) == {1: True, 2: True, 3: True}, "three voters")
        third.kill()
        self.await_leaders(self.node, without=3)
        self.topic("later")
        wait_until(lambda: voters(second) == {1: True, 2: True, 3: False}, "node 3 lags")

    def test_followers_serve_only_the_tool_that_compares_replicas(self):
        def fetch(replica):
            return [self.part("Fetch", replica, 0, 0, MIB, 0, 0, -1, [("t", [(0, -1, 0, -1, MIB)])], [], "", at=node) for node in nodes]
        clients.produce(self.node, "t", [b"everywhere"])
        nodes = self.grow()
        wait_until(lambda: all(b"everywhere" in part["records"] for part in fetch(DEBUGGING)), "all replicas serve")
        wait_until(lambda: sorted(part["error"] for part in fetch(CONSUMER)) == [0, NOT_LEADER, NOT_LEADER], "one leader serves")

    def test_another_order_of_replicas_is_refused(self):
        self.grow()
        a, b, c = self.part("Metadata", None, False, False)["replicas"]
        for order, code in (([a, b, c], 0), ([c, b, a], INVALID_REPLICA_ASSIGNMENT), ([a, c, b], INVALID_REPLICA_ASSIGNMENT)):
            self.assertEqual(self.part("AlterPartitionReassignments", WAIT_MS, [("t", [(0, order)])])["code"], code, order)
