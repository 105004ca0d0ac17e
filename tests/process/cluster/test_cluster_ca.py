"""All members of a cluster have one CA for TLS."""
import shutil

from broker import wait_until
from certificates import connect, trusting
from nodes import NodesTest


class OneCa(NodesTest):
    def pins(self, *nodes):
        return {self.at(node, "auth", "ca", "--output", "json").json()["pin"] for node in nodes}

    def test_a_lost_ca_comes_back_and_a_new_one_reaches_all_nodes(self):
        nodes = first, second, third = self.machine(shards=1), self.join(self.machine(shards=1)), self.join(self.machine(shards=1))
        self.await_whole(*nodes)
        old = self.pins(first)
        third.kill()
        shutil.rmtree(third.data / "tls")
        third.start()
        wait_until(lambda: self.pins(*nodes) == old, "the old CA on all nodes")

        for node in nodes:
            node.kill()
        for node in (first, second):
            shutil.rmtree(node.data / "tls")
            node.launch()
        for node in (first, second):
            node.await_ready()
        wait_until(lambda: len(self.pins(first, second)) == 1, "one new CA")
        new = self.pins(first)
        self.assertNotEqual(new, old)

        # The third node has missed the rotation, and can't bring the old CA back while it has no majority for it.
        second.kill()
        first.kill()
        first.launch()
        third.start()
        first.await_ready()
        wait_until(lambda: b"node 3: its CA" in self.run_cli("status", "--broker", str(first.data)).out, "the problem")
        second.start()
        wait_until(lambda: self.pins(*nodes) == new, "the new CA on all nodes")
        for node in nodes:
            connect(node.port, trusting(third.data / "tls" / "ca.pem")).close()
        self.assertTrue((third.data / "tls" / "ca.key.replaced").exists())
