"""A producer with as few requests in flight as Kafka's clients have by default, against Apache Kafka."""
# mypy: disallow-untyped-defs
import argparse
import functools
import math
import os
import pathlib

import bench_java
import bench_kafka
import bench_peers as peers
import bench_servers as servers
from bench_bulk import MIB, WARM_MIB
from bench_figures import Figure, Table

# The name, the flags of the load, and the goals for its rate and its CPU.
LOADS = (("64 KiB batches on one partition", {"partitions": 1}, None, 0.2),
         ("eight batches of 16 KiB a request on 100 partitions", {"partitions": 100, "records": 16, "batches": 8}, 2, None),
         ("64 KiB batches on 100 partitions", {"partitions": 100}, 1.5, None))


def produce(flags: dict[str, int], server: bench_java.Server, directory: pathlib.Path) -> dict[str, float]:
    bench_kafka.make_topic(server, "bench", flags["partitions"]).close()
    load = servers.BULK | flags | {"cpus": os.sched_getaffinity(0)}
    servers.measured(server, directory, mib=WARM_MIB, **load)
    return servers.measured(server, directory, mib=MIB, **load)


def run(options: argparse.Namespace) -> Table:
    figures = peers.Figures("defaults")
    writes = Figure("defaults", f"{LOADS[-1][0]}: the disk's work for a batch", "writes", "", 2.5)
    for _ in range(options.rounds):
        for name, flags, rate_bound, cpu_bound in LOADS:
            results = peers.measure(options, functools.partial(produce, flags), (peers.KAFKA, peers.BROKER))
            if not options.against:
                with servers.Scratch() as directory:
                    results[peers.FLOOR] = servers.measured_floor(directory, MIB, True, **servers.BULK | flags)
            figures.add(name, "MB/s", rate_bound, results, "mb_per_s")
            figures.add(f"{name}: CPU a GB", "s", cpu_bound, results, "cpu_s_per_gb")
        writes.add(None, (results[peers.BROKER]["disk_writes"] or math.nan) / results[peers.BROKER]["requests"])
    return Table("defaults", f"one connection with {servers.BULK['in_flight']} requests in flight, acks=all", [
        "Both servers have their defaults, so Kafka syncs nothing. They share all cores with the load.",
        f"A new server gets {WARM_MIB} MiB to warm up, and then {MIB} MiB. The writes are those of /proc/diskstats.",
    ], [*figures.by_name.values(), writes])
