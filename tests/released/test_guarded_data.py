"""A guarded node and a guarded cluster of a release open completely, and take new changes. make_guarded_data.py made them."""
import json
import os
import pathlib

from archives import unpack
from broker import BrokerTest
from guarded_site import Site, known_part

HERE = pathlib.Path(__file__).resolve().parent


class ReleasedGuardedData(BrokerTest):
    maxDiff = None

    def open(self, kind, count, release):
        self.expected = json.loads((HERE / f"guarded-{release}.json").read_text())[kind]
        unpack(HERE / f"{kind}-{release}.tar.zst", self.scratch)
        self.site = self.enterContext(Site(self.scratch, count, pathlib.Path(os.environ["SLUICED"]).parent))
        for node in self.site.nodes:
            self.brokers.append(node)
            self.addCleanup(self._end, node)
        self.site.start()
        self.site.await_whole()
        return self.site.nodes

    def is_as_it_was(self, node):
        self.assertEqual(known_part(self.site.observe(node), self.expected), self.expected)

    def takes_changes(self, node):
        self.site.change(node, 4)
        seen, history = self.site.observe(node), self.expected["history"]
        self.assertEqual(seen["records"]["count"], self.expected["records"]["count"] + 300)
        self.assertEqual(known_part(seen["history"][:len(history)], history), history)
        self.assertGreater(seen["history"][len(history)]["revision"], history[-1]["revision"])

    def test_a_node(self):
        [node] = self.open("node", 1, "b11f1df")
        self.is_as_it_was(node)
        node.restart()  # it reads the files that the new version wrote
        self.is_as_it_was(node)
        self.takes_changes(node)

    def test_a_cluster(self):
        first, second, third = self.open("cluster", 3, "b11f1df")
        self.is_as_it_was(second)
        third.restart()  # it was behind, and has caught up in the new version
        self.site.await_whole()
        self.assertEqual(first.terminate()[0], 0)
        self.is_as_it_was(third)
        self.takes_changes(third)
