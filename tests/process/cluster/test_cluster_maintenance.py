"""Nodes are restarted, upgraded, drained and replaced one by one while a producer writes."""
import shutil

import clients
from broker import next_release, wait_until
from kafka_shapes import KafkaClient
from nodes import Load, NodesTest

REMOVED, PREFERRED_LEADER_NOT_AVAILABLE = 3, 80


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

    def test_an_upgrade_can_be_taken_back_until_it_is_finished(self):
        def install(program, *nodes):
            for node in nodes:
                node.program = program
                node.restart()
                self.await_whole(*self.nodes)
                self.load.continues()
        first, second, third = self.nodes
        older = first.program
        install(next_release(), first, second)
        self.assertIn("Node 3 runs the older release.", self.ok("cluster", "status", "--wait").lines())
        self.refused("cluster", "upgrade", "--finish", says=["node 3 runs an older release"])
        install(next_release(), third)
        self.assertIn(b"A downgrade is possible until", self.ok("cluster", "status", "--wait").out)
        install(older, *self.nodes)
        self.assertEqual(self.ok("cluster", "upgrade").lines(), ["No upgrade is under way."])
        install(next_release(), *self.nodes)
        third.terminate()
        self.ok("cluster", "upgrade", "--finish")
        self.assertEqual(self.status(first)["level"], 4)
        third.program = older
        for _ in range(2):  # it learns of the level from the others, and then knows it
            third.launch()
            self.assertNotEqual(third.end_status(30), 0)
            self.assertIn("install the release of the other nodes", third.log()[-300:])
        self.refused("cluster", "join", "--broker", str(self.machine().data), given=self.at(first, "cluster", "invite").out, says=["knows only level 3"])
        self.load.check(first)

    def test_a_node_that_is_restored_from_an_old_copy_catches_up(self):
        node, copy = self.nodes[1], self.scratch / "copy"
        node.terminate()
        shutil.copytree(node.data, copy)
        node.start()
        self.await_whole(*self.nodes)
        self.load.continues()
        node.terminate()
        shutil.rmtree(node.data)
        copy.rename(node.data)
        node.start()
        self.await_whole(*self.nodes)
        self.assertTrue(node.log_lines("and has lost it"))
        self.nodes[0].kill()
        self.load.continues()
        self.load.check(node)


class Restore(NodesTest):
    def test_the_admin_socket_of_a_member_is_refused_before_any_change(self):
        first, backup = self.machine(), str(self.scratch / "backup")
        self.ok("produce", "orders", "--create", given=b"one\n")
        self.ok("backup", backup)
        self.ok("topic", "delete", "orders", "--yes")
        self.at(first, "cluster", "invite")
        self.at(first, "restore", backup, "--dry-run")
        self.await_whole(first, self.join(self.machine()))
        for flags in (["--dry-run"], []):
            self.refused("restore", backup, *flags, "--broker", str(first.data), says=["only its own node", "nothing was changed"])
        self.ok("restore", backup)


class Elections(NodesTest):
    SETTINGS = {"cluster.hand_back_ms": "86400000"}

    def test_elect_leaders_gives_groups_back_at_once(self):
        nodes = [self.machine(), self.join(self.machine()), self.join(self.machine())]
        self.topic("t", "--partitions", "8")
        self.await_whole(*nodes)
        self.ok("node", "drain", "3")
        client = KafkaClient(nodes[1])
        self.addCleanup(client.close)

        def elect():
            return sorted(part[1] for topic in client.ask("ElectLeaders", 0, None, 1000)[2] for part in topic[1])
        self.assertEqual(elect(), [0] * 3 + [PREFERRED_LEADER_NOT_AVAILABLE] * 3)
        wait_until(lambda: [node["leads"] for node in self.status(nodes[1])["nodes"]] == [6, 3, 0], "node 2 leads its groups")
