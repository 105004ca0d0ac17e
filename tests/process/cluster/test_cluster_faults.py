"""A node is up, and its disk has changed a record. tests/sim/nodes has the other faults of living nodes."""
import clients
from broker import wait_until
from nodes import NOT_WHOLE, NodesTest


class Damage(NodesTest):
    def test_another_node_serves_the_record_and_every_status_names_the_damage(self):
        self.machine()
        nodes = self.grow()
        self.topic("t", "--partitions", "1")
        self.ok("produce", "t", given=b"a sound record\n")
        wait_until(lambda: [node["leads"] for node in self.status(self.node)["nodes"]] == [3, 3, 3], "each node leads its share")
        leader = clients.describe(self.node)["t"][0]
        self.assertEqual(self.ok("consume", "t").lines(), ["a sound record"])
        victim = nodes[leader - 1]
        victim.terminate()
        [segment] = [path for path in victim.data.glob("group-*/*/*.log") if b"a sound" in path.read_bytes()]
        segment.write_bytes(segment.read_bytes().replace(b"a sound", b"a round"))
        victim.start()
        wait_until(lambda: clients.describe(self.node)["t"][0] == leader, "the node leads again")

        self.assertEqual(self.ok("consume", "t").lines(), ["a sound record"])
        for node in nodes:
            wait_until(lambda node=node: [(one["node"], one["code"]) for one in self.status(node)["faults"]] == [(leader, "partitions_stopped")],
                       "the status names the damage")
        shown = self.run_cli("cluster", "status")
        self.assertEqual(shown.status, NOT_WHOLE)
        self.assertIn(f"Node {leader} has damaged files", shown.lines()[-1])
