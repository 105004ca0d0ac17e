"""Large batches on one partition, and round robin on many, against Apache Kafka."""
# mypy: disallow-untyped-defs
import argparse
import functools
import os
import pathlib

import bench_java
import bench_kafka
import bench_peers as peers
import bench_servers as servers
from bench_figures import Figure, Table

WARM_MIB, MIB = 2048, 3072


def produce(partitions: int, server: bench_java.Server, directory: pathlib.Path) -> dict[str, float]:
    bench_kafka.make_topic(server, "bench", partitions).close()
    bulk = servers.PIPELINED | {"partitions": partitions, "cpus": os.sched_getaffinity(0)}
    share = 4 if isinstance(server, bench_kafka.SyncingKafka) else 1  # it has no cache to fill
    servers.measured(server, directory, mib=WARM_MIB // share, **bulk)
    return servers.measured(server, directory, mib=MIB // share, **bulk)


def run(options: argparse.Namespace) -> Table:
    figures = peers.Figures("bulk")
    thousand = Figure("bulk", "1,000 partitions, against one", "MB/s", "one partition", 0.85, at_least=True, digits=0)
    seen: dict[int, list[dict]] = {1: [], 100: [], 1000: []}
    for _ in range(options.rounds):
        for partitions, name, cpu_bound in ((100, "100 partitions", None), (1, "one partition", 0.25)):
            results = peers.measure(options, functools.partial(produce, partitions))
            figures.add(name, "MB/s", 1.3, results, "mb_per_s")
            figures.add(f"{name}: CPU a GB", "s", cpu_bound, results, "cpu_s_per_gb")
            seen[partitions].append(results[peers.BROKER])
        with bench_java.serving(bench_kafka.Sluice) as (server, directory):
            seen[1000].append(produce(1000, server, directory))
        thousand.add(seen[1][-1]["mb_per_s"], seen[1000][-1]["mb_per_s"])
    return Table("bulk", "batches of 64 KiB, acks=all", [
        peers.HOW,
        f"{servers.PIPELINED['in_flight']} requests are in flight. A new server gets {WARM_MIB} MiB to warm up, and then {MIB} MiB. "
        f"{peers.SYNCING} gets a quarter of that.",
    ], [*figures.by_name.values(), thousand], [servers.what_limits(f"the broker with {count}", runs) for count, runs in seen.items()])
