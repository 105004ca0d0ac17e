"""A cluster of an earlier release is upgraded, grows to six nodes in three zones, loses a node for good, and shrinks to three.

Each step takes `check`, a function that waits until the clients have made progress. `nodes` has the present members.
"""
import contextlib
import os
import shutil
import subprocess

from broker import wait_until
from cluster_site import LIMIT_S, Site, output
from spread import groups_on_disk, has_three_replicas, no_new_replicas

RELEASE, ZONES, REMOVED = "b11f1df", "abcabc", 3
BALANCER = {"cluster.calm_ms": "2000", "cluster.replace_after_ms": "10000"}


def zone_of(node):
    return ZONES[node.id - 1]


def install_this_build(node):
    node.program = os.environ["SLUICED"]
    node.settings |= BALANCER | {"cluster.zone": zone_of(node)}


class GrowingSite(Site):
    """`released` is the directory with the release's programs."""

    names = tuple(f"m{nth + 1}.example" for nth in range(len(ZONES)))

    def __init__(self, released, **settings):
        super().__init__(**{"loop.spin_us": "0"} | settings)  # twelve shards share the cores
        self.released = released

    def start(self):
        for node in self.nodes:
            node.program = str(self.released / "sluiced")
        super().start()

    def await_balance(self):
        """Waits until each zone has one replica of each group, and each node leads."""
        def settled():
            self.sluice("cluster", "status", "--wait", "--balanced")
            return has_three_replicas(self.nodes) and all(self.await_whole())
        wait_until(settled, "each group has three replicas, and each node leads", LIMIT_S)
        held = {zone: frozenset().union(*(groups_on_disk(node) for node in self.nodes if zone_of(node) == zone)) for zone in ZONES}
        assert len(set(held.values())) == 1, f"a zone lacks a group: {held}"

    def said(self):
        asked = next(node for node in self.nodes if node.running)
        shown = [subprocess.run([self.program, "--broker", asked.data, "cluster", verb], capture_output=True, text=True, timeout=LIMIT_S).stdout
                 for verb in ("status", "moves")]
        return "\n".join([super().said(), *shown])

    def upgrade(self, check):
        check()
        with no_new_replicas(self.nodes):
            for node in self.nodes:
                with self.stopped(node):
                    install_this_build(node)
                    check()
                self.await_whole()
            check()
            self.sluice("cluster", "upgrade", "--finish")
            self.await_balance()
        check()

    def add_nodes(self, check):
        for node in self.hosts[len(self.nodes):]:
            install_this_build(node)
            node.start()
            output([self.program, "--broker", node.data, "cluster", "join"], self.sluice("cluster", "invite"))
            self.nodes = [*self.nodes, node]
            check()

    def grow(self, check):
        self.add_nodes(check)
        self.await_balance()
        check()

    @contextlib.contextmanager
    def zone_killed(self, node):
        with contextlib.ExitStack() as stack:
            for other in self.nodes:
                if zone_of(other) == zone_of(node):
                    stack.enter_context(self.killed(other))
            yield

    def lose(self, node, check):
        """The cluster replaces the node's replicas by itself. The operator removes the node only afterwards."""
        self.await_balance()
        self.nodes = [other for other in self.nodes if other is not node]
        node.kill()
        shutil.rmtree(node.data)
        check()
        wait_until(lambda: has_three_replicas(self.nodes), "other nodes have the lost replicas", LIMIT_S)
        self.sluice("node", "remove", str(node.id), "--yes")
        self.await_balance()
        check()

    def shrink(self, check):
        """Each zone keeps its newest node."""
        staying = {zone_of(node): node for node in self.nodes}.values()
        for node in [node for node in self.nodes if node not in staying]:
            self.nodes = [other for other in self.nodes if other is not node]
            self.sluice("node", "remove", str(node.id), "--yes")
            assert node.end_status(LIMIT_S) == REMOVED, f"node {node.id} has not ended as a removed one"
            check()
        self.await_balance()
        check()
