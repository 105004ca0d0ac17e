"""How long a group acknowledges nothing when its leader fails.

A probe for each node sends it a record for every group, every 5 ms. So the figures have no time-outs of a client.
"""
import argparse
import contextlib
import itertools
import signal
import statistics
import threading
import time
from collections.abc import Callable

import bench_load as load
import bench_nodes
import bench_servers as servers
import wire
from bench_figures import Figure, Table

PARTITIONS, EVERY_S, FAILURES_A_ROUND = 8, 0.005, 3


class Probes:
    def __init__(self, nodes: list[bench_nodes.Node]) -> None:
        self.acknowledged: list[list[tuple[float, int]]] = [[] for _ in range(PARTITIONS)]  # when, and by which node
        self.over = False
        self.threads = [threading.Thread(target=self.probe, args=pair, daemon=True) for pair in enumerate(nodes)]
        for thread in self.threads:
            thread.start()

    def probe(self, nth: int, node: bench_nodes.Node) -> None:
        frame = load.produce_frame("bench", range(PARTITIONS), load.batch(100))
        while not self.over:
            with contextlib.suppress(OSError), contextlib.closing(wire.Connection(node, load.LIMIT_S)) as connection:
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

    def pauses(self, nth: int, fail: Callable[[], object]) -> list[float]:
        """Makes a node fail. Returns the longest pause, in ms, of each group that it has led."""
        begun = time.monotonic()
        servers.process.wait_until(lambda: all(times and times[-1][0] > begun for times in self.acknowledged), "all groups acknowledge")
        led = [(times, len(times) - 1) for times in self.acknowledged if times[-1][1] == nth]
        fail()
        servers.process.wait_until(lambda: all(times[-1][1] != nth for times, _ in led), "other nodes acknowledge")
        return [max(later[0] - earlier[0] for earlier, later in itertools.pairwise(times[first:])) * 1000 for times, first in led]


def run(options: argparse.Namespace) -> Table:
    figures = []
    with servers.Scratch() as directory, bench_nodes.three(directory, True, 2, {"cluster.hand_back_ms": "200"}) as nodes:
        def drain(nth: int, *flags: str) -> None:
            bench_nodes.command(nodes[0], "node", "drain", str(nth + 1), *flags)

        def send(nth: int, number: int) -> None:
            process = nodes[nth].process
            assert process
            process.send_signal(number)
        failures: dict[str, tuple[Callable[[int], object], Callable[[int], object], int]] = {
            "kill -9": (lambda nth: nodes[nth].kill(), lambda nth: nodes[nth].start(), 1000),
            "SIGSTOP": (lambda nth: send(nth, signal.SIGSTOP), lambda nth: send(nth, signal.SIGCONT), 1000),
            "a stop": (lambda nth: nodes[nth].terminate(), lambda nth: nodes[nth].start(), 100),
            "a drain": (drain, lambda nth: drain(nth, "--end"), 100)}
        bench_nodes.command(nodes[0], "topic", "create", "bench", "--partitions", str(PARTITIONS))
        probes = Probes(nodes)
        for name, (fail, mend, bound) in failures.items():
            pauses = []
            for nth in list(range(FAILURES_A_ROUND)) * options.rounds:
                servers.process.wait_until(lambda: all(bench_nodes.leads(node) == [3, 3, 3] for node in nodes), "each node leads its share")
                pauses += probes.pauses(nth, lambda: fail(nth))  # noqa: B023
                mend(nth)
            for title, value, limit in (("p50", statistics.median(pauses), None), ("p99", sorted(pauses)[len(pauses) * 99 // 100], bound)):
                figures.append(Figure("failover", f"after {name}, {title}", "ms", "", limit, digits=0))
                figures[-1].add(None, value)
        probes.over = True
    return Table("failover", "from the last acknowledgement of a group to the next", [
        f"{FAILURES_A_ROUND * options.rounds} failures of each kind, of each node in turn. The figures are over all groups that the node has led.",
        "A probe sends each node a record for every group every 5 ms. Three nodes with two shards share the cores and one disk.",
    ], figures)
