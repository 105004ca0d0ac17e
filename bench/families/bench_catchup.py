"""A follower that is far behind: how fast it copies, and what producers feel of that."""
import argparse
import pathlib
import subprocess
import time

import bench_load as load
import bench_nodes
import bench_servers as servers
from bench_cluster import produce
from bench_figures import Figure, Table

FAR_MIB, NEAR_MIB, FLOOR_MIB, PACED_S = 9537, 768, 2048, 4
PACED = {"records": 1, "in_flight": 64, "per_s": 1000, "seconds": PACED_S}


def disk_rate(directory: pathlib.Path) -> float:
    """MB/s of large direct writes to a new file."""
    begun = time.monotonic()
    subprocess.run(["dd", "if=/dev/zero", f"of={directory}/floor", "bs=8M", f"count={FLOOR_MIB // 8}", "oflag=direct", "conv=fsync", "status=none"], check=True)
    seconds = time.monotonic() - begun
    (directory / "floor").unlink()
    return (FLOOR_MIB << 20) / 1e6 / seconds


def run(options: argparse.Namespace) -> Table:
    latency = Figure("catchup", "p99 of a producer during a catch-up", "us", "the same alone", 2, digits=0)
    rate = Figure("catchup", "copying 10 GB, nobody writing", "MB/s", "the disk", 0.5, at_least=True, digits=0)
    settings = load.DEFAULTS | {"cluster.hand_back_ms": "86400000"}
    with servers.Scratch() as directory, bench_nodes.three(directory, True, 1, settings) as (leader, _, follower):
        def fall_behind(mib: int) -> None:
            follower.kill()
            produce([leader], mib=mib, **servers.PIPELINED)
            subprocess.run(["sync"], check=True)
        bench_nodes.command(leader, "topic", "create", "bench", "--partitions", "1")
        for _ in range(options.rounds):
            # In some of these runs, the nodes are still writing their segments and checkpoints.
            alone = min(produce([leader], **PACED)[0]["p99_us"] for _ in range(3))
            fall_behind(NEAR_MIB)
            follower.start()
            latency.add(alone, produce([leader], **PACED)[0]["p99_us"])
            bench_nodes.leads(leader)
            subprocess.run(["sync"], check=True)
        fall_behind(FAR_MIB)
        floor, begun = disk_rate(directory), time.monotonic()
        follower.start()
        bench_nodes.leads(follower)
        seconds = time.monotonic() - begun
        rate.add(max(floor, disk_rate(directory)), (FAR_MIB << 20) / 1e6 / seconds)
    return Table("catchup", "a follower that is far behind", [
        f"The producer sends {PACED['per_s']} records of 1 KiB a second for {PACED_S} s, while the follower copies {NEAR_MIB} MiB. A node that joins copies in the same way.",
        "The producer alone counts with the best of three runs.",
        "The copy of 10 GB is one run, with the follower's start. The disk's rate is that of `dd` with direct writes to a new file, the better of two runs.",
        "Three nodes with one shard share the cores. They also share one disk, which the leader reads while the follower writes.",
    ], [latency, rate])
