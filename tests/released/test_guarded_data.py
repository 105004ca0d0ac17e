"""A guarded node and a guarded cluster of a release open completely, and take new changes. make_guarded_data.py made them."""
import contextlib
import json
import os
import pathlib

from access_data import secret_of
from archives import unpack
from broker import BrokerTest, next_release, wait_until
from guarded_site import Node, Site, known_part
from kafka_shapes import KafkaClient
from spread import groups_on_disk, no_new_replicas

HERE = pathlib.Path(__file__).resolve().parent
ADD_ISSUER = "auth issuer add corp http://127.0.0.1:1 --audience sluice"


def needs_queues(node):
    return "queues" in needs(node)


def needs(node):
    return json.loads((node.data / "node.json").read_text())["needs"]


class ReleasedGuardedData(BrokerTest):
    maxDiff = None

    def open(self, kind, count, release, program=None):
        self.expected = json.loads((HERE / f"guarded-{release}.json").read_text())[kind]
        unpack(HERE / f"{kind}-{release}.tar.zst", self.scratch)
        self.site = self.enterContext(Site(self.scratch, count, pathlib.Path(os.environ["SLUICED"]).parent))
        for node in self.site.nodes:
            node.program = program or node.program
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
        self.site.run(node, "queue list")
        self.assertIn("no topic", self.site.attempt(node, "queue create jobs --topic missing").stderr)
        self.assertFalse(needs_queues(node))
        self.site.run(node, "queue create jobs --topic orders")
        self.assertTrue(needs_queues(node))

    def test_a_cluster(self):
        first, second, third = self.open("cluster", 3, "b11f1df")
        self.is_as_it_was(second)
        third.restart()  # it was behind, and has caught up in the new version
        self.site.await_whole()
        self.assertEqual(first.terminate()[0], 0)
        self.is_as_it_was(third)
        self.takes_changes(third)

    def rises_from_level_1_to_4(self):
        first, _, third = self.site.nodes[:3]
        self.assertEqual(self.site.status(first)["level"], 1)
        self.site.finish_upgrade()
        self.assertEqual(self.site.status(first)["level"], 4)
        self.is_as_it_was(third)
        self.takes_changes(third)

    def test_a_stopped_cluster_skips_a_release(self):
        self.open("cluster", 3, "b11f1df", next_release())
        self.rises_from_level_1_to_4()

    def test_five_nodes_skip_a_level_one_by_one_and_copy_nothing(self):
        nodes = self.open("cluster", 3, "b11f1df")
        for number in (4, 5):
            nodes.append(node := Node(self.scratch, number, nodes[0].program))
            self.brokers.append(node)
            self.addCleanup(self._end, node)
            self.site.run(node.start(), "cluster join", user=None, given=self.site.run(nodes[0], "cluster invite", user=None))
        self.site.await_whole()
        self.assertEqual([groups_on_disk(node) for node in nodes], [set(range(9))] * 5)
        with no_new_replicas(nodes):
            for node in nodes:
                node.program = next_release()
                node.restart()
                self.site.await_whole()
            self.rises_from_level_1_to_4()
        for node in nodes:
            self.assertIn(len(groups_on_disk(node) & set(range(1, 9))), (4, 5, 6))

    def test_a_cluster_has_queues_and_issuers_only_after_its_upgrade_is_finished(self):
        nodes = self.open("cluster", 3, "b11f1df")
        for node in nodes:
            for words in ("queue create jobs --topic orders", "work orders --queue jobs -- true", "queue describe jobs", "queue delete jobs --yes", ADD_ISSUER):
                self.assertIn("sluice cluster upgrade --finish", self.site.attempt(node, words).stderr)
            self.site.run(node, "queue list")
            with contextlib.closing(KafkaClient(node).logged_in("anna", secret_of("anna"))) as kafka:
                refusal = kafka.ask("ShareGroupHeartbeat", "jobs", "member", 0, None, ["orders"])
                self.assertEqual((refusal["error"], "upgrade --finish" in refusal["message"]), (35, True))
                self.assertEqual(kafka.answers("IncrementalAlterConfigs", [(32, "jobs", [("sluice.keep", 0, "true")])], False), {"jobs": 35})
                self.assertEqual(kafka.answers("AlterShareGroupOffsets", "jobs", [("orders", [(0, 0)])]), 35)
        self.assertFalse(any(map(needs_queues, nodes)))
        self.site.run(nodes[0], "cluster upgrade --finish")
        self.site.run(nodes[1], "queue create jobs --topic orders")
        self.site.run(nodes[2], "queue describe jobs")
        wait_until(lambda: all(map(needs_queues, nodes)), "all directories shut the release out")
        self.site.run(nodes[1], ADD_ISSUER)
        wait_until(lambda: all("issuers" in needs(node) for node in nodes), "all directories need issuers")
