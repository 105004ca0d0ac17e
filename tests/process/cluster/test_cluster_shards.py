"""The steps of docs/operate/shards.md."""
import json

import clients
from broker import run_to_end
from cli import LIMIT_S
from nodes import NodesTest


class MoreShards(NodesTest):
    def setUp(self):
        super().setUp()
        self.machine(shards=1)
        self.topic("t", "--partitions", "4")
        for partition in "0123":
            self.ok("produce", "t", partition, "--partition", partition)

    def assert_refusal(self, node, advice):
        refused = run_to_end(*node.command()[1:], "--set", "shards=2")
        self.assertEqual(refused[0], 2)
        self.assertRegex(str(refused), f"{advice}.*docs/operate/shards.md")

    def assert_has_all(self, node):
        self.assertEqual(json.loads((node.data / "node.json").read_text())["shards"], 2)
        self.assertEqual([clients.values(node, "t", partition) for partition in range(4)], [[b"0"], [b"1"], [b"2"], [b"3"]])

    def test_a_single_node(self):
        old = self.node
        old.terminate()
        self.assert_refusal(old, "sluiced recover")
        old.start()
        new = self.join(self.machine(shards=2))
        self.at(old, "cluster", "status", "--wait")
        new.terminate()
        old.terminate()
        self.assertEqual(run_to_end("recover", "--yes", *new.command()[1:], limit_s=LIMIT_S)[0], 0)
        new.start()
        self.assert_has_all(new)

    def test_a_member(self):
        second, third = self.join(self.machine(shards=1)), self.join(self.machine(shards=1))
        self.await_whole(self.node, second, third)
        third.terminate()
        self.assert_refusal(third, "join again")
        self.rebuild(third)
        third.settings["shards"] = 2
        third.start()
        self.await_whole(self.join(third))
        self.assert_has_all(third)
