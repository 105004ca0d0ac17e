"""All members of a cluster have one CA for TLS."""
import shutil

from broker import wait_until
from certificates import connect, trusting
from nodes import NodesTest


class OneCa(NodesTest):
    def pins(self, *nodes):
        return {self.at(node, "auth", "ca", "--output", "json").json()["pin"] for node in nodes}

    def restart(self, nodes, without_ca=()):
        for node in nodes:
            node.kill()
        for node in without_ca:
            shutil.rmtree(node.data / "tls")
        for node in nodes:
            node.launch()
        for node in nodes:
            node.await_ready()

    def test_a_lost_ca_comes_back_and_a_new_one_reaches_all_nodes(self):
        nodes = first, second, third = self.machine(shards=1), self.join(self.machine(shards=1)), self.join(self.machine(shards=1))
        self.await_whole(*nodes)
        old = self.pins(first)
        shutil.copytree(third.data / "tls", self.scratch / "old")
        self.restart([third], without_ca=[third])
        wait_until(lambda: self.pins(*nodes) == old, "the old CA on all nodes")

        # A majority has lost the CA. Its own stays in doubt, also after a restart, and yields to that of the last node.
        third.kill()
        self.restart([first, second], without_ca=[first, second])
        wait_until(lambda: len(self.pins(first, second)) == 1, "one CA for the time being")
        self.restart([first, second])
        wait_until(lambda: b"its CA" in self.run_cli("status", "--broker", str(first.data)).out, "the problem")
        third.start()
        wait_until(lambda: self.pins(*nodes) == old, "the old CA on all nodes")

        self.restart(nodes, without_ca=nodes)
        wait_until(lambda: not any((node.data / "tls" / "ca.unconfirmed").exists() for node in nodes) and len(self.pins(*nodes)) == 1, "one new CA")
        new = self.pins(first)
        self.assertNotEqual(new, old)

        # A node with the files from before the rotation can't bring the old CA back.
        second.kill()
        third.kill()
        shutil.rmtree(third.data / "tls")
        shutil.copytree(self.scratch / "old", third.data / "tls")
        third.start()
        wait_until(lambda: b"node 3: its CA" in self.run_cli("status", "--broker", str(first.data)).out, "the problem")
        second.start()
        wait_until(lambda: self.pins(*nodes) == new, "the new CA on all nodes")
        for node in nodes:
            connect(node.port, trusting(third.data / "tls" / "ca.pem")).close()
        self.assertTrue((third.data / "tls" / "ca.key.replaced").exists())
