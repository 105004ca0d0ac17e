"""A program registers at one node, and serves at all. Each node must know its version and its state."""
from broker import wait_until
from native_client import NativeClient, NativeError
from nodes import NodesTest


def answers(node, **fields):
    """The versions that answer some requests at this node."""
    with NativeClient(node.native_port) as client:
        try:
            return {bytes(client.ask("REQUEST", subject="billing.get", timeout_ms=20_000, **fields)[1]).decode() for _ in range(6)}
        except NativeError:
            return set()


class Standings(NodesTest):
    def await_answers(self, nodes, wanted, **fields):
        wait_until(lambda: all(answers(node, **fields) == wanted for node in nodes), f"{wanted} answer at each node")

    def test_versions_splits_and_drains_hold_at_each_node_and_after_a_failover(self):
        self.machine()
        nodes = self.grow()
        for version in ("1.0.0", "2.0.0"):
            self.start("reply", "billing.get", "--command", f"printf {version}", "--version", version)
            self.await_answers(nodes, {version}, versions=version)
        subjects = self.ok("service", "requests", "-o", "json").json()
        self.assertEqual({one["version"]: one["servers"] for one in subjects if one["servers"]}, {"1.0.0": 1, "2.0.0": 1})
        self.ok("service", "route", "billing", "--split", "1.*=100")
        self.await_answers(nodes, {"1.0.0"})
        ids = {one["version"]: one["id"] for one in self.ok("service", "show", "billing", "-o", "json").json()["instances"]}
        self.ok("service", "drain", "billing", ids["1.0.0"])
        self.await_answers(nodes, set(), versions="1.*")

        nodes[0].kill()
        self.await_leaders(nodes[1], without=1)
        self.await_answers(nodes[1:], {"2.0.0"})
        nodes[0].start()
        self.await_whole(*nodes)
        self.await_answers(nodes, {"2.0.0"}, versions="2.*")
        self.assertEqual([answers(node) for node in nodes], [{"2.0.0"}] * 3)
        self.ok("service", "drain", "billing", ids["1.0.0"], "--undo")
        self.await_answers(nodes, {"1.0.0"}, versions="1.*")
        self.ok("service", "remove", "billing", ids["1.0.0"])
        self.await_answers(nodes, {"2.0.0"})

    def test_a_standing_is_checked_and_yields_to_a_registration(self):
        client = self.enterContext(NativeClient(self.machine().native_port))
        client.ask("SERVE", subject="billing.get", max_in_flight=1)

        def version_after(**fields):
            client.ask("STANDING", service="Billing", **fields)
            return client.ask("LIST_SUBJECTS")[0].subjects[0].version
        self.assertEqual((version_after(available=True, version="1"), version_after()), ("1", ""))
        client.ask("REGISTER", instance={"service": "billing", "version": "2", "state": "UP"}, token=1)
        self.assertEqual(version_after(available=True, version="1"), "2")
        self.assertRaisesRegex(NativeError, "control characters", version_after, available=True, version="\n")
        with self.assertRaisesRegex(NativeError, "at most 1000"):
            for nth in range(1_000):
                client.ask("STANDING", service=f"s{nth}", available=True)
