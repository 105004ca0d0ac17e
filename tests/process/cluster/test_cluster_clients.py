"""The C++ library and `sluice`, when a node comes back with another cluster id or a memory topic gets another leader."""
import signal
import subprocess

import clients
from broker import wait_until
from cli import LIMIT_S
from nodes import NodesTest


def addresses(*nodes):
    return "--broker", ",".join(f"127.0.0.1:{node.native_port}" for node in nodes)


def feed(process, line):
    process.stdin.write(line)
    process.stdin.flush()


class ClusterIds(NodesTest):
    def cluster(self):
        self.machine()
        self.topic("t", "--partitions", "1")
        return self.grow()

    def empty(self, node):
        self.rebuild(node)
        node.start()

    def test_a_new_client_passes_over_an_emptied_member(self):
        first, second, third = self.cluster()
        self.ok("context", "add", "first", addresses(first)[1])
        self.ok("topic", "list", "--context", "first")
        self.empty(first)
        self.assertIn("cluster id", self.ok("produce", "t", *addresses(first, second, third), given=b"1\n").err)
        self.assertIn("cluster id", self.ok("produce", "t", "--context", "first", given=b"2\n").err)
        self.assertEqual(self.ok("consume", "t", *addresses(second)).lines(), ["1", "2"])
        self.assertEqual(self.ok("topic", "list", "-o", "json").json(), [])

    def test_a_running_producer_waits_for_its_cluster_if_the_emptied_member_starts_first(self):
        first, *others = nodes = self.cluster()
        producer = self.start("produce", "t", *addresses(*nodes), stdin=subprocess.PIPE)
        feed(producer, b"1\n")
        wait_until(lambda: self.ok("consume", "t").lines(), "the first record")
        for node in others:
            node.kill()
        self.empty(first)
        feed(producer, b"2\n")
        producer.stdin.close()
        self.assertTrue(any(b"lacks the topics" in line for line in producer.stderr))
        for node in others:
            node.launch()
        self.assertEqual(producer.wait(LIMIT_S), 0)
        self.assertEqual(self.ok("consume", "t", *addresses(*others)).lines(), ["1", "2"])
        self.assertEqual(self.ok("topic", "list", "-o", "json").json(), [])

    def test_a_client_lives_through_a_single_node_with_a_new_id(self):
        node, dead = self.machine(), self.machine()
        dead.kill()
        self.ok("config", "set", "a=1")
        watches = [self.start("config", "watch", *addresses(*named)) for named in ([node], [dead, node], [node, node])]
        self.assertEqual([watch.stdout.readline() for watch in watches], [b"a=1\n"] * 3)
        self.empty(node)
        self.assertEqual([watch.stdout.readline() for watch in watches], [b"a is unset\n"] * 3)


class MemoryTopic(NodesTest):
    def test_a_new_leader_is_no_gap(self):
        self.machine()
        self.grow()
        wait_until(lambda: [node["leads"] for node in self.status(self.node)["nodes"]] == [3, 3, 3], "each node leads its share")
        self.topic("m", "--partitions", "1", "--set", "storage=memory")
        self.ok("produce", "m", given=b"1\n")
        readers = [self.start("consume", "m", "--follow", *flags) for flags in ([], ["--group", "g"])]
        self.assertEqual([reader.stdout.readline() for reader in readers], [b"1\n"] * 2)
        leader = clients.describe(self.node)["m"][0]
        self.at(self.node, "node", "drain", str(leader))
        wait_until(lambda: clients.describe(self.node)["m"][0] not in (leader, -1), "another leader")
        self.ok("produce", "m", given=b"2\n")
        for reader in readers:
            self.assertEqual(reader.stdout.readline(), b"2\n")
            reader.send_signal(signal.SIGINT)
            said = reader.stderr.read().decode()
            self.assertIn("changed or restarted, so unread records may be lost", said)
            self.assertNotIn("missing", said)
            self.assertEqual(reader.wait(LIMIT_S), 0)
