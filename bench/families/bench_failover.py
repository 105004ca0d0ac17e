"""How long a group acknowledges nothing when its leader fails. The nodes run in network namespaces.

A probe for each node sends it a record for every group, every 5 ms. So these figures have no time-outs of a client.
"""
import argparse
import contextlib
import itertools
import statistics
import threading
import time
from collections.abc import Callable
from typing import Any

import bench_load as load
import bench_servers as servers
import cluster_site
import wire
from bench_figures import Figure, Table

Fault = Callable[[Any], contextlib.AbstractContextManager]
PARTITIONS, EVERY_S, FAILURES_A_ROUND = 8, 0.005, 3


class Probes:
    def __init__(self, nodes: list[cluster_site.Node]) -> None:
        self.acknowledged: list[list[tuple[float, int]]] = [[] for _ in range(PARTITIONS)]  # when, and by which node
        self.over = False
        self.threads = [threading.Thread(target=self.probe, args=pair, daemon=True) for pair in enumerate(nodes)]
        for thread in self.threads:
            thread.start()

    def probe(self, nth: int, node: cluster_site.Node) -> None:
        frame = load.produce_frame("bench", range(PARTITIONS), load.batch(100))
        while not self.over:
            with contextlib.suppress(OSError), contextlib.closing(wire.Connection(node, 1)) as connection:
                while not self.over:
                    connection.send(frame)
                    self.take(nth, wire.Reader(connection.reply()[1]))
                    time.sleep(EVERY_S)
            time.sleep(EVERY_S)

    def take(self, nth: int, reply: wire.Reader) -> None:
        reply.number("i"), reply.text()
        for _ in range(reply.number("i")):
            partition, error, _, _ = (reply.number(kind) for kind in "ihqq")
            if error == 0:
                self.acknowledged[partition].append((time.monotonic(), nth))

    def pauses(self, nth: int, fault: contextlib.AbstractContextManager) -> list[float]:
        """Makes a node fail. Returns the longest pause, in ms, of each group that it has led."""
        begun = time.monotonic()
        servers.process.wait_until(lambda: all(times and times[-1][0] > begun for times in self.acknowledged), "all groups acknowledge")
        led = [(times, len(times) - 1) for times in self.acknowledged if times[-1][1] == nth]
        with fault:
            servers.process.wait_until(lambda: all(times[-1][1] != nth for times, _ in led), "other nodes acknowledge")
            return [max(later[0] - earlier[0] for earlier, later in itertools.pairwise(times[first:])) * 1000 for times, first in led]


def cluster() -> cluster_site.Site:
    return cluster_site.Site(**{"loop.spin_us": "0", "cluster.hand_back_ms": "200"})


def faults_of(site: cluster_site.Site) -> dict[str, tuple[Fault, int]]:
    """Each fault with its bound in ms."""
    return {"kill -9": (site.killed, 1000), "SIGSTOP": (site.frozen, 1000), "a cut": (site.cut_off, 1000), "a stop": (site.stopped, 100),
            "a drain": (site.drained, 100)}


def measure(rounds: int) -> list[Figure]:
    figures = []
    with cluster() as site:
        site.join()
        site.sluice("topic", "create", "bench", "--partitions", str(PARTITIONS))
        probes = Probes(site.nodes)
        for name, (fault, bound) in faults_of(site).items():
            pauses = []
            for nth in list(range(FAILURES_A_ROUND)) * rounds:
                site.await_balance()
                pauses += probes.pauses(nth, fault(site.nodes[nth]))
            for title, value, limit in (("p50", statistics.median(pauses), None), ("p99", sorted(pauses)[len(pauses) * 99 // 100], bound)):
                figures.append(Figure("failover", f"after {name}, {title}", "ms", "", limit, digits=0))
                figures[-1].add(None, value)
        probes.over = True
    return figures


def run(options: argparse.Namespace) -> Table:
    return Table("failover", "from the last acknowledgement of a group to the next", [
        f"{FAILURES_A_ROUND * options.rounds} failures of each kind, of each node in turn. The figures are over all groups that the node has led.",
        "A probe sends each node a record for every group every 5 ms. Three nodes with two shards share the cores and one disk.",
    ], cluster_site.as_router(lambda: measure(options.rounds)))
