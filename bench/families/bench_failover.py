"""How long a group acknowledges nothing when its leader fails. The nodes run in network namespaces.

A probe for each node sends it a record for every group, every 5 ms. So these figures have no time-outs of a client.
"""
import argparse
import contextlib
import itertools
import os
import statistics
import sys
import threading
import time
from collections.abc import Callable
from typing import Any

import bench_against
import bench_full_disks
import bench_load as load
import bench_servers as servers
import cluster_site
import wire
from bench_fetch import LOG_MIB, consume
from bench_figures import Figure, Table
from confluent_kafka import Producer

sys.path.append(str(servers.ROOT / "tests" / "released"))
import releases  # noqa: E402

Fault = Callable[[Any], contextlib.AbstractContextManager]
PARTITIONS, EVERY_S, FAILURES_A_ROUND = 8, 0.005, 3
STALL_S, STALL_EVERY_S = 0.4, 2
UNCHECKED = "b11f1df"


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


def pause_figures(site: cluster_site.Site, probes: Probes, rounds: int, faults: dict[str, tuple[Fault, int]]) -> list[Figure]:
    figures = []
    for name, (fault, bound) in faults.items():
        pauses = []
        for nth in list(range(FAILURES_A_ROUND)) * rounds:
            site.await_balance()
            pauses += probes.pauses(nth, fault(site.nodes[nth]))
            if fault in (site.frozen, site.cut_off):  # frequent stalls would raise the election timeout, and a new process has none
                site.await_whole()
                site.nodes[nth].restart()
        for title, value, limit in (("p50", statistics.median(pauses), None), ("p99", sorted(pauses)[len(pauses) * 99 // 100], bound)):
            figures.append(Figure("failover", f"after {name}, {title}", "ms", "", limit, digits=0))
            figures[-1].add(None, value)
    return figures


def keep_writing(site: cluster_site.Site, probes: Probes) -> None:
    """Keeps several writes of each group in flight."""
    producer = Producer({"bootstrap.servers": site.nodes[0].address, "linger.ms": 0, "log_level": 0})
    while not probes.over:
        for partition in range(PARTITIONS):
            producer.produce("bench", bytes(1024), partition=partition)
        producer.poll(0)
        time.sleep(EVERY_S)


def measure(rounds: int, with_faulty_disks: bool) -> list[Figure]:
    with cluster() as site:
        site.join()
        site.sluice("topic", "create", "bench", "--partitions", str(PARTITIONS))
        probes = Probes(site.nodes)
        figures = pause_figures(site, probes, rounds, faults_of(site))
        if with_faulty_disks:
            site.allow_faults()
            figures += pause_figures(site, probes, rounds, {"a hung disk": (lambda node: site.faulty(node, "disk_slow", hangs=True), 3000)})
            for node in site.nodes:
                node.set_faults(sync_ms=10)
            threading.Thread(target=keep_writing, args=(site, probes), daemon=True).start()
            figures += pause_figures(site, probes, rounds, {"a drain under load, syncs of 10 ms": (site.drained, 100)})
        probes.over = True
    return figures


def elections_in_a_minute(site: cluster_site.Site) -> int:
    """Lets the nodes stand still in turn, as noisy machines do."""
    def won() -> int:
        return sum(len(node.log_lines("has won the election")) for node in site.nodes)

    before = won()
    for node in site.nodes * (60 // STALL_EVERY_S):
        with site.frozen(node):
            time.sleep(STALL_S)
        time.sleep(STALL_EVERY_S / len(site.nodes) - STALL_S)
    return won() - before


def election_figures() -> list[Figure]:
    figures = [Figure("failover", f"noisy machines, {minute} minute", "elections", "", bound, digits=0)
               for minute, bound in (("first", None), ("second", 0))]
    with cluster() as site:
        site.join()
        site.await_balance()
        for figure in figures:
            figure.add(None, elections_in_a_minute(site))
    return figures


def read_rates(program: str, journal_mib: int) -> tuple[float, float]:
    """The MB/s of a consumer whose log is on the disk, and then in the page cache."""
    with bench_against.brokers_run(program), servers.Scratch() as directory:
        broker = servers.Broker(directory, journal_mib)
        broker.topic("bench")
        servers.measured(broker, directory, mib=LOG_MIB, **servers.PIPELINED)
        broker.restart()
        for path in broker.data.glob("group-*/*/*.log"):
            with open(path, "rb") as segment:
                os.posix_fadvise(segment.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        cold, warm = (consume(broker, mib=LOG_MIB - 1)["mb_per_s"] for _ in range(2))
        broker.stop()
    return cold, warm


def read_figures(options: argparse.Namespace) -> list[Figure]:
    figures = [Figure("failover", f"reading from {source} with the CRC check", "MB/s", "release 0.2.0", bound, at_least=True, digits=0)
               for source, bound in (("the disk", 0.9), ("the page cache", None))]
    programs = [str(releases.programs_of(UNCHECKED) / "sluiced"), os.environ["SLUICED"]]
    for nth in range(options.rounds):
        rates = {program: read_rates(program, options.journal_mib) for program in (programs[::-1] if nth % 2 else programs)}
        for figure, old, new in zip(figures, rates[programs[0]], rates[programs[1]]):
            figure.add(old, new)
    return figures


def run(options: argparse.Namespace) -> Table:
    figures = cluster_site.as_router(lambda: measure(options.rounds, with_faulty_disks=not options.against))
    if not options.against:  # older releases stall on full disks
        figures += cluster_site.as_router(election_figures) + [bench_full_disks.figure(options.rounds)] + read_figures(options)
    return Table("failover", "from the last acknowledgement of a group to the next", [
        f"{FAILURES_A_ROUND * options.rounds} failures of each kind, of each node in turn. The figures are over all groups that the node has led.",
        "A probe sends each node a record for every group every 5 ms. Three nodes with two shards share the cores and one disk.",
        "The faulty disks are a preloaded `fdatasync()`. The load is one more producer, with 1 KiB for every group every 5 ms.",
        f"On noisy machines, each node gets SIGSTOP for {STALL_S} s in every {STALL_EVERY_S} s.",
        "The full disks are three file systems of 300 MiB. That time runs from the start of `sluice topic delete`.",
        f"One consumer reads {LOG_MIB} MiB from a single node. Its peer is release 0.2.0, which checks no CRC.",
    ], figures)
