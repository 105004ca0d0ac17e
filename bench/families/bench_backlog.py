"""Readers that catch up on many partitions, against Apache Kafka."""
# mypy: disallow-untyped-defs
import argparse
import os
import pathlib
import subprocess

import bench_java
import bench_kafka
import bench_peers as peers
import bench_servers as servers
from bench_fetch import consume
from bench_figures import Table

PARTITIONS, MIB = 100, 954
JAVA_LIMITS = {"max_kib": 1024, "reply_kib": 50 * 1024}


def write_and_read(server: bench_java.Server, directory: pathlib.Path) -> dict[str, float]:
    for topic in ("warm", "bench"):
        bench_kafka.make_topic(server, topic, PARTITIONS).close()
        place = {"topic": topic, "partitions": PARTITIONS, "cpus": os.sched_getaffinity(0)}
        servers.measured(server, directory, mib=MIB + 1, **place, **servers.BULK)
        reads = {reader: consume(server, mib=MIB, **place, **JAVA_LIMITS) for reader in ("first", "second")}
    return {f"{reader} {key}": value for reader, read in reads.items() for key, value in read.items()}


def read_from_floor() -> dict[str, float]:
    with servers.Scratch() as directory:
        files = [directory / str(nth) for nth in range(PARTITIONS)]
        for file in files:
            subprocess.run(["dd", "if=/dev/urandom", f"of={file}", "bs=1M", f"count={MIB // PARTITIONS + 1}", "oflag=direct", "status=none"], check=True)
        floor = servers.Peer("bench_sender", 1, *files)
        reads = {reader: consume(floor, sender=1, mib=MIB) for reader in ("first", "second")}
        floor.stop()
    return {f"{reader} {key}": value for reader, read in reads.items() for key, value in read.items()}


def run(options: argparse.Namespace) -> Table:
    figures = peers.Figures("backlog")
    for _ in range(options.rounds):
        results = peers.measure(options, write_and_read, (peers.KAFKA, peers.BROKER))
        if not options.against:
            results[peers.FLOOR] = read_from_floor()
        for reader, rate_bound, cpu_bound in (("first", 1, 1.5), ("second", 1.1, None)):
            figures.add(f"the {reader} reader", "MB/s", rate_bound, results, f"{reader} mb_per_s")
            figures.add(f"the {reader} reader: CPU a GB", "s", cpu_bound, results, f"{reader} cpu_s_per_gb")
    return Table("backlog", f"two readers in turn catch up on 1 GB that was just written to {PARTITIONS} partitions", [
        "Both servers have their defaults, and share all cores with the load. The same load on another topic warms them up.",
        "Batches have 64 KiB. A fetch asks for 1 MiB of each partition and 50 MiB in all, as Kafka's Java client does.",
    ], list(figures.by_name.values()))
