"""The time from a producer to a consumer on many partitions, against the floor's acknowledgement at the same rate."""
# mypy: disallow-untyped-defs
import argparse
import os

import bench_java
import bench_kafka
import bench_servers as servers
from bench_figures import Figure, Table

PARTITIONS, MB_PER_S, RECORDS = 100, 20, 16
WARM_MIB, MIB, FLOOR_MIB, SPIN_US = 1536, 256, 256, 50


def paced(port: int, **more: int) -> dict[str, float]:
    cpus = os.sched_getaffinity(0)
    servers.end_load(servers.start_load("bench_produce", port, cpus, topic="warm", partitions=PARTITIONS, mib=WARM_MIB, **servers.PIPELINED))
    return servers.end_load(servers.start_load("bench_produce", port, cpus, partitions=PARTITIONS, records=RECORDS, in_flight=128,
                                               mb_per_s=MB_PER_S, mib=MIB, **more))


def run(options: argparse.Namespace) -> Table:
    figures = {"p50_us": Figure("reader", "p50", "us", "floor", None, digits=0), "p99_us": Figure("reader", "p99", "us", "floor", 1.5, digits=0)}
    for _ in range(options.rounds):
        with bench_java.serving(bench_kafka.Sluice) as (server, _directory):
            for topic in ("warm", "bench"):
                bench_kafka.make_topic(server, topic, PARTITIONS).close()
            ours = theirs = paced(server.port, reader=1)
        if not options.against:
            with servers.Scratch() as directory:
                floor = servers.Peer("bench_floor", directory / "floor", FLOOR_MIB, SPIN_US)
                theirs = paced(floor.port)
                floor.stop()
        for key, figure in figures.items():
            figure.add(theirs[key], ours[key])
    return Table("reader", f"from a producer to a consumer at {MB_PER_S} MB/s on {PARTITIONS} partitions, sync included", [
        f"The broker has its defaults. A batch has {RECORDS} records of 1 KiB. {MIB} MiB follow {WARM_MIB} MiB that warm up at full rate.",
    ], list(figures.values()))
