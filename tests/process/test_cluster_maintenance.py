"""Nodes are restarted, drained and replaced one by one while a producer writes."""
import clients
from broker import wait_until
from nodes import Load, NodesTest

REMOVED = 3


class Maintenance(NodesTest):
    def setUp(self):
        super().setUp()
        self.machine()
        self.nodes = self.grow()
        self.topic("t", "--partitions", "8")
        self.load = Load(self, self.node, "t", 8)
        self.load.continues()

    def leads(self, node, at):
        return next(each["leads"] for each in self.status(at)["nodes"] if each["id"] == node)

    def test_a_stop_hands_over_first(self):
        for nth, node in enumerate(self.nodes):
            wait_until(lambda nth=nth, node=node: self.leads(nth + 1, node) > 1, "the node leads")
            before = len(node.log_lines("is handed over"))
            self.assertEqual(node.terminate()[0], 0)
            self.assertGreater(len(node.log_lines("is handed over")), before)
            self.load.continues()
            node.start()
            self.await_whole(*self.nodes)
        self.load.check(self.node)

    def test_a_drained_node_leads_nothing_until_the_end(self):
        self.ok("node", "drain", "2")
        self.nodes[1].restart()
        self.await_whole(*self.nodes)
        self.load.continues()
        self.assertNotIn(2, clients.describe(self.node)["t"].values())
        self.ok("node", "drain", "2", "--end")
        wait_until(lambda: self.leads(2, self.node) > 0, "it leads again")
        self.load.check(self.node)

    def test_a_fourth_node_replaces_the_first(self):
        first, second, third = self.nodes
        self.refused("node", "remove", "1", "--yes", says=["let another node join first"])
        fourth = self.join(self.machine())
        self.at(second, "node", "remove", "1", "--yes")
        self.assertEqual(first.end_status(30), REMOVED)
        self.assertEqual([node["id"] for node in self.await_whole(second, fourth)["nodes"]], [2, 3, 4])
        first.launch()
        self.assertEqual(first.end_status(30), REMOVED)
        self.assertIn("was removed from the cluster. Empty", first.log().rsplit("answers: /livez", 1)[1])
        third.kill()
        self.load.continues()
        self.load.check(fourth)
