"""Six nodes against three, and the cost of growing from three to six. docs/reference/performance.md describes the rows."""
# mypy: disallow-untyped-defs
import argparse
import contextlib
import json
import math
import os
import pathlib
import statistics
import subprocess
import sys
import time
from collections.abc import Iterator

import bench_kafka
import bench_kafka3
import bench_load as load
import bench_nodes
import bench_servers as servers
from bench_background import floor_p99_us
from bench_figures import Figure, Table
from bench_nodes import LIMIT_S, Node, command
from bench_scale_load import PARTITIONS, RECORD_BYTES, RECORDS_A_SECOND, TOPIC, Probe, await_leaders, fill
from kafka_shapes import KafkaClient
from spread import has_three_replicas, places

ZONES, STEADY_MB_PER_S, LOOK_EVERY_S, DAY_S = "abcabc", 40, 0.1, 86_400
SCRUB_BYTES_PER_S = 4e12 / (7 * DAY_S)  # of a node with 4 TB and the default period
Pairs = list[tuple[float, float]]  # the peer's value and the broker's, for each figure of a row


def await_balance(nodes: list[Node]) -> None:
    command(nodes[0], "cluster", "status", "--wait", "--balanced")
    servers.process.wait_until(lambda: has_three_replicas(nodes), "the old replicas are deleted", LIMIT_S)


@contextlib.contextmanager
def cluster(options: argparse.Namespace, members: int, spare: int = 0) -> Iterator[list[Node]]:
    """The members have the topic, and their balancer is paused. The spare nodes run, but have not joined."""
    settings = load.DEFAULTS | {"journal.capacity_bytes": f"{options.journal_mib}MiB", "journal.file_bytes": f"{options.journal_mib // 16}MiB",
                                "metrics.listen": "127.0.0.1:0", "cluster.hand_back_ms": "200", "disk.scrub_days": "0"}
    with servers.Scratch() as directory, contextlib.ExitStack() as stack:
        nodes = [bench_nodes.start(stack, directory / str(nth), 1, settings | {"cluster.zone": ZONES[nth]}) for nth in range(members + spare)]
        bench_nodes.join(nodes[0], nodes[1:members])
        await_balance(nodes[:members])
        command(nodes[0], "cluster", "balance", "--pause")
        command(nodes[0], "topic", "create", TOPIC, "--partitions", str(PARTITIONS))
        yield nodes


def fullest_mb(nodes: list[Node], produced_bytes: int) -> float:
    """Waits until the status counts each record three times. The sizes of files would include space that is only reserved."""
    def reported() -> int:
        time.sleep(LOOK_EVERY_S)
        sizes = [node["replica_bytes"] or 0 for node in json.loads(command(nodes[0], "cluster", "status", "--wait", "-o", "json"))["nodes"]]
        return max(sizes) if math.isclose(sum(sizes), 3 * produced_bytes, rel_tol=0.01) else 0
    return servers.process.wait_until(reported, "the nodes report their bytes", load.LIMIT_S) / 1e6


def share(options: argparse.Namespace) -> Pairs:
    def measure(count: int) -> tuple[float, float, float]:
        with cluster(options, count) as nodes:
            warm = fill(nodes, options.mib // 6)
            before = [node.cpu_seconds() for node in nodes]
            size = fill(nodes, options.mib // 3, STEADY_MB_PER_S)
            cpu = [(node.cpu_seconds() - used) / (size / 1e9) for node, used in zip(nodes, before)]
            return fullest_mb(nodes, warm + size), max(cpu), sum(cpu)
    return list(zip(measure(3), measure(6)))


def prepare_growth(nodes: list[Node], mib: int) -> int:
    """Returns the bytes of the records, when the balancer knows of them."""
    size = fill(nodes, mib)
    os.sync()
    fullest_mb(nodes, size)
    command(nodes[0], "cluster", "balance", "--resume")
    return size


def grow(nodes: list[Node]) -> None:
    bench_nodes.join(nodes[0], nodes[3:])
    await_balance(nodes)


def loopback_bytes() -> int:
    return int(pathlib.Path("/proc/net/dev").read_text().split(" lo:")[1].split()[0])


def reassignment_seconds(mib: int) -> float:
    """Kafka's plan moves half of each old broker's replicas. The time begins when the tool has submitted it."""
    old = {partition: [(partition + nth) % 3 + 1 for nth in range(3)] for partition in range(PARTITIONS)}
    new = {partition: [node + 3 * ((partition + node) % 2) for node in replicas] for partition, replicas in old.items()}
    tool = [bench_kafka.java(), "-Dorg.slf4j.simpleLogger.defaultLogLevel=error", "-cp", bench_kafka.class_path("kafka-tools"),
            "org.apache.kafka.tools.reassign.ReassignPartitionsCommand"]
    with servers.Scratch() as directory, bench_kafka3.kafka(directory, len(ZONES)) as members:
        def assignment() -> dict[int, list[int]]:
            time.sleep(LOOK_EVERY_S)
            return {partition: place.replicas for partition, place in places(members[0], TOPIC).items()}
        with contextlib.closing(KafkaClient(members[0], LIMIT_S)) as client:
            servers.process.wait_until(lambda: len(client.ask("Metadata", [], False, False)[1]) == len(members), "all brokers serve", LIMIT_S)
            client.ask("CreateTopics", [(TOPIC, -1, -1, list(old.items()), [])], 60_000, False)
        fill(members, mib)
        os.sync()
        plan = directory / "plan.json"
        plan.write_text(json.dumps({"version": 1, "partitions": [{"topic": TOPIC, "partition": nth, "replicas": new[nth]} for nth in new]}))
        with subprocess.Popen([*tool, "--bootstrap-server", f"127.0.0.1:{members[0].port}", "--execute", "--reassignment-json-file", plan],
                              stdout=subprocess.DEVNULL):
            servers.process.wait_until(lambda: assignment() != old, "the reassignment begins", load.LIMIT_S)
            begun = time.monotonic()
            servers.process.wait_until(lambda: assignment() == new, "the reassignment ends", LIMIT_S)
            return time.monotonic() - begun


def growth(options: argparse.Namespace) -> Pairs:
    theirs = math.nan if options.against else reassignment_seconds(options.mib)
    with cluster(options, 3, spare=3) as nodes:
        size = prepare_growth(nodes, options.mib)
        begun, before = time.monotonic(), loopback_bytes()
        grow(nodes)
        seconds, copied = time.monotonic() - begun, loopback_bytes() - before
        return [(3 * size / 2 / 1e6, copied / 1e6), (size / 1e6, fullest_mb(nodes, size)), (theirs, seconds)]


def steady_p99_us(probe: Probe, seconds: float) -> float:
    return statistics.median(probe.p99_us(lambda: time.sleep(seconds)) for _ in range(3))


def frees_space(node: Node) -> bool:
    """A broker keeps a removed segment open while it returns its space."""
    assert node.process
    return any(os.path.realpath(file).endswith(".log (deleted)") for file in pathlib.Path(f"/proc/{node.process.pid}/fd").iterdir())


def grow_and_free_space(nodes: list[Node]) -> None:
    grow(nodes)
    for node in nodes:
        while frees_space(node):
            time.sleep(LOOK_EVERY_S)


def moves(options: argparse.Namespace) -> Pairs:
    with cluster(options, 3, spare=3) as nodes:
        prepare_growth(nodes, options.mib)
        probe = Probe(nodes[0])
        own = steady_p99_us(probe, options.seconds), probe.p99_us(lambda: grow_and_free_space(nodes))
    return [own, floor_p99_us(RECORD_BYTES, copies=3, mib_per_s=64, reads_a_write=1)]


def scrub(options: argparse.Namespace) -> Pairs:
    def measure(days: float) -> float:
        for node in nodes:
            node.settings["disk.scrub_days"] = f"{days:.8f}"
            node.restart()
            bench_nodes.leads(node)
        await_leaders(nodes)
        os.sync()
        if days:
            servers.process.wait_until(lambda: all(load.metric(node, "sluice_scrub_bytes_total") for node in nodes), "all scrubbers read", LIMIT_S)
        probe, before = Probe(nodes[0]), scrubbed()
        p99 = steady_p99_us(probe, options.seconds)
        if days and (rate := (scrubbed() - before) / (3 * options.seconds)) < SCRUB_BYTES_PER_S / 2:
            sys.exit(f"bench: a scrubber has read only {rate / 1e6:.1f} MB/s; raise --mib, or lower --seconds")
        return p99

    def scrubbed() -> float:
        return statistics.mean(load.metric(node, "sluice_scrub_bytes_total") for node in nodes)
    with cluster(options, 3) as nodes:
        size = fill(nodes, options.mib // 6)
        return [(measure(0), measure(2 * size / SCRUB_BYTES_PER_S / DAY_S))]  # the reads of a round take half of the period


def run(options: argparse.Namespace) -> Table:
    def figure(name: str, unit: str, peer: str, bound: float | None) -> Figure:
        return Figure("scale", name, unit, peer, bound, digits=2 if unit == "s" else 0)
    rows = {"share": (share, [figure("six nodes: bytes of the fullest", "MB", "three nodes", 0.6),
                              figure("six nodes: CPU a GB of the busiest", "s", "three nodes", 0.6),
                              figure("six nodes: CPU a GB of all", "s", "three nodes", 1.2)]),
            "growth": (growth, [figure("copied to grow from three to six", "MB", "the least possible", 1.2),
                                figure("bytes of the fullest node afterwards", "MB", "before", 0.6),
                                figure("time to even out", "s", "Kafka", 1)]),
            "moves": (moves, [figure("p99 of a producer during moves", "us", "without", 2),
                              figure("p99 of the floor beside three copies", "us", "without", None)]),
            "scrub": (scrub, [figure("p99 of a producer during a scrub", "us", "without", 1.1)])}
    if unknown := set(options.tests or ()) - set(rows):
        sys.exit(f"bench: scale has no row {', '.join(sorted(unknown))}; it has {', '.join(rows)}")
    chosen = [row for name, row in rows.items() if name in (options.tests or rows)]
    for _ in range(options.rounds):
        for measure, figures in chosen:
            for one, pair in zip(figures, measure(options), strict=True):
                one.add(*pair)
    return Table("scale", "six nodes in three zones", [
        f"The nodes have one shard each, and share the cores and one disk. The topic has {PARTITIONS} partitions, and producers use acks=all.",
        f"Six nodes and three get {options.mib // 3} MiB of 64 KiB batches at {STEADY_MB_PER_S} MB/s, after {options.mib // 6} MiB to warm up.",
        f"A growing cluster has {options.mib} MiB of records. The peer of its time is the reassignment tool of Apache Kafka {bench_kafka.VERSION}.",
        f"The p99 is that of {RECORDS_A_SECOND} records of 1 KiB a second. Each scrubber reads {SCRUB_BYTES_PER_S / 1e6:.1f} MB/s.",
    ], [one for _, figures in chosen for one in figures])
