"""The cost of replication: a cluster against three single nodes that are each sent everything."""
import argparse
import time

import bench_idle
import bench_load as load
import bench_nodes
import bench_servers as servers
import wire
from bench_figures import Figure, Table

WARM_MIB, BULK_MIB, RECORDS_MIB = 256, 768, 4
IDLE_PARTITIONS = 10_000
ALL_CORES = {servers.SERVER_CORE, servers.LOAD_CORE}


def produce(targets: list[bench_nodes.Node], **options: int) -> list[dict]:
    loads = [servers.start_load("bench_produce", node.port, ALL_CORES, **options) for node in targets]
    return [servers.end_load(one) for one in loads]


def measure(joined: bool, journal_mib: int) -> dict[str, float]:
    """In a cluster the first node leads, because it hands nothing back."""
    settings = {"journal.capacity_bytes": f"{journal_mib}MiB", "journal.file_bytes": f"{journal_mib // 16}MiB",
                "log.run_bytes": "0", "cluster.hand_back_ms": "86400000"}
    with servers.Scratch() as directory, bench_nodes.three(directory, joined, 1, settings) as nodes:
        targets = nodes[:1] if joined else nodes
        for node in targets:
            bench_nodes.command(node, "topic", "create", "bench", "--partitions", "1")
        produce(targets, mib=WARM_MIB, **servers.PIPELINED)
        before = [node.cpu_seconds() for node in nodes]
        bulk = produce(targets, mib=BULK_MIB, **servers.PIPELINED)
        bench_nodes.leads(nodes[0])
        cpu = [(node.cpu_seconds() - used) / (bulk[0]["bytes"] / 1e9) for node, used in zip(nodes, before)]
        single = produce(targets, mib=RECORDS_MIB, records=1, in_flight=1)
    return {"rate": min(run["mb_per_s"] for run in bulk), "leader": cpu[0], "follower": max(cpu[1:]), "all": sum(cpu),
            "p50": max(run["p50_us"] for run in single), "p99": max(run["p99_us"] for run in single)}


def idle() -> tuple[float, float]:
    """Returns the largest CPU in percent, and the largest resident memory in MiB."""
    with servers.Scratch() as directory, bench_nodes.three(directory, True, 0, load.DEFAULTS) as nodes:
        connection = wire.Connection(nodes[0], load.LIMIT_S)
        for nth in range(IDLE_PARTITIONS // bench_idle.TOPIC_PARTITIONS):
            load.create_topic(connection, f"t{nth}", bench_idle.TOPIC_PARTITIONS)
        connection.close()
        time.sleep(bench_idle.AFTER_S)
        before = [node.cpu_seconds() for node in nodes]
        time.sleep(bench_idle.WATCHED_S)
        return (max(node.cpu_seconds() - used for node, used in zip(nodes, before)) / bench_idle.WATCHED_S * 100,
                max(map(load.resident_mib, nodes)))


def run(options: argparse.Namespace) -> Table:
    peer = "three single nodes"
    figures = {"rate": Figure("cluster", "throughput", "MB/s", peer, 0.8, at_least=True, digits=0),
               "leader": Figure("cluster", "CPU a GB, the leader", "s", peer, 2),
               "follower": Figure("cluster", "CPU a GB, a follower", "s", peer, 1.25),
               "all": Figure("cluster", "CPU a GB, all three", "s", peer, 1.5),
               "p50": Figure("cluster", "one 1 KiB record in flight, p50", "us", peer, 2, digits=0),
               "p99": Figure("cluster", "one 1 KiB record in flight, p99", "us", peer, 2.5, digits=0)}
    for _ in range(options.rounds):
        singles, cluster = measure(False, options.journal_mib), measure(True, options.journal_mib)
        for name, figure in figures.items():
            figure.add(singles[name], cluster[name])
    quiet = [Figure("cluster", f"idle with {IDLE_PARTITIONS} empty partitions, {name}", unit, "", bound, digits=1)
             for name, unit, bound in (("CPU", "% of a core", 2), ("resident", "MiB", 96))]
    for figure, value in zip(quiet, idle()):
        figure.add(None, value)
    return Table("cluster", "three nodes, acks=all", [
        f"{BULK_MIB} MiB of 64 KiB batches after {WARM_MIB} MiB to warm up, one shard a node, journal {options.journal_mib} MiB.",
        "The peer is three single nodes without direct writes; each gets everything from a load generator of its own.",
        "All processes share the cores and one disk. The idle figures are of one run, and of the node that uses most.",
    ], [*figures.values(), *quiet])
