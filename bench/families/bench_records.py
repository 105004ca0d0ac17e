"""Many producers of single records, against Apache Kafka."""
# mypy: disallow-untyped-defs
import argparse
import os
import pathlib

import bench_java
import bench_kafka
import bench_peers as peers
import bench_servers as servers
from bench_figures import Table

CONNECTIONS, IN_FLIGHT, PARTITIONS = 16, 5, 100
WARM_S, SECONDS = 20, 10


def send(server: bench_java.Server, seconds: int) -> dict[str, float]:
    before = server.cpu_seconds()
    loads = [servers.start_load("bench_produce", server.port, os.sched_getaffinity(0), partitions=PARTITIONS, in_flight=IN_FLIGHT, seconds=seconds)
             for _ in range(CONNECTIONS)]
    runs = [servers.end_load(load) for load in loads]
    return {"rate": sum(run["requests"] / run["seconds"] for run in runs),
            "cpu_us": (server.cpu_seconds() - before) * 1e6 / sum(run["requests"] for run in runs)}


def produce(server: bench_java.Server, _directory: pathlib.Path) -> dict[str, float]:
    bench_kafka.make_topic(server, "bench", PARTITIONS).close()
    send(server, WARM_S)
    return send(server, SECONDS)


def run(options: argparse.Namespace) -> Table:
    figures = peers.Figures("records")
    for _ in range(options.rounds):
        results = peers.measure(options, produce)
        figures.add("acknowledged", "records/s", 3, results, "rate")
        figures.add("CPU a record", "us", 0.25, results, "cpu_us")
    return Table("records", f"single records of 1 KiB on {PARTITIONS} partitions, acks=all", [
        peers.HOW,
        f"Each of {CONNECTIONS} processes has one connection, and {IN_FLIGHT} requests in flight. They send for {SECONDS} s, after {WARM_S} s to warm up.",
    ], list(figures.by_name.values()))
