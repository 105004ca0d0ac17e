"""How even the time from a producer to a consumer is, and what a moderate number of requests in flight costs."""
# mypy: disallow-untyped-defs
import argparse
import os

import bench_java
import bench_kafka
import bench_servers as servers
from bench_figures import Figure, Table

PARTITIONS, MB_PER_S, WARM_MIB, MIB, IN_FLIGHT = 100, 50, 1024, 1024, 32


def paced() -> dict[str, float]:
    with bench_java.serving(bench_kafka.Sluice) as (server, directory):
        for topic in ("warm", "bench"):
            bench_kafka.make_topic(server, topic, PARTITIONS).close()
        load = servers.BULK | {"partitions": PARTITIONS, "records": 16, "cpus": os.sched_getaffinity(0)}
        servers.measured(server, directory, topic="warm", mib=WARM_MIB, **load)
        return servers.measured(server, directory, mib=MIB, mb_per_s=MB_PER_S, reader=1, **load)


def cpu_s_per_gb(journal_mib: int, is_floor: bool) -> float:
    with servers.Scratch() as directory:
        server: servers.Peer | servers.Broker
        if is_floor:
            server = servers.Peer("bench_floor", directory / "floor", journal_mib)
        else:
            server = broker = servers.Broker(directory, journal_mib)
            broker.topic("bench")
        runs = [servers.measured(server, directory, mib=mib, **servers.BULK | {"in_flight": IN_FLIGHT}) for mib in (WARM_MIB, max(MIB, 3 * journal_mib))]
        server.stop()
    return runs[-1]["cpu_s_per_gb"]


def run(options: argparse.Namespace) -> Table:
    tail = Figure("steady", f"p99 from producer to consumer at {MB_PER_S} MB/s", "us", "p50", 4, digits=0)
    floor = Figure("steady", "p99 of the floor's acknowledgement at that rate", "us", "p50", None, digits=0)
    cpu = Figure("steady", f"CPU a GB with {IN_FLIGHT} in flight", "s", "floor", 1.3)
    for _ in range(options.rounds):
        times = paced()
        tail.add(times["p50_us"], times["p99_us"])
        with servers.Scratch() as directory:
            times = servers.measured_floor(directory, MIB // 4, False, mb_per_s=MB_PER_S, **servers.BULK | {"records": 16})
        floor.add(times["p50_us"], times["p99_us"])
        cpu.add(cpu_s_per_gb(options.journal_mib, True), cpu_s_per_gb(options.journal_mib, False))
    return Table("steady", "producers that don't keep the disk busy", [
        f"For the p99, a broker with its defaults gets 16 KiB batches on {PARTITIONS} partitions, {servers.BULK['in_flight']} in flight. The peer is its p50.",
        "For the CPU, one shard on one core gets 64 KiB batches on one partition.",
    ], [tail, floor, cpu])
