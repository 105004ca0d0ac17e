"""The instructions of a record on a node with many shards. Callgrind runs one thread at a time, so few cores suffice."""
# mypy: disallow-untyped-defs
import argparse
import functools
import time
from collections.abc import Callable

import bench_servers as servers
from bench_fetch import STILL, consume
from bench_figures import Figure, Table
from bench_paths import CountedBroker

SHARDS, MIB, IDLE_S = (2, 16, 64), 3, 3
PATHS: dict[str, Callable[[CountedBroker], float]] = {
    "produce": lambda broker: servers.measured(broker, broker.directory, mib=MIB, partitions=2)["requests"],
    "fetch": lambda broker: sum(consume(broker, mib=MIB // 2, max_kib=1, partition=nth)["fetches"] for nth in range(2)),
}


def rest() -> float:
    time.sleep(IDLE_S)
    return IDLE_S


def instructions(shards: int) -> dict[str, float]:
    with servers.Scratch() as directory:
        broker = CountedBroker(directory, 32 * shards, shards, settings=STILL | {"journal.file_bytes": "8MiB", "disk.reserve_bytes": "1MiB",
                                                                                 "memory.budget_bytes": f"{128 * shards}MiB"})
        broker.topic("bench", 2)
        for work in PATHS.values():
            work(broker)  # the first run loads code and allocates memory
        counted = {f"{name}: a record": broker.count(functools.partial(work, broker)) for name, work in PATHS.items()}
        counted["an idle second"] = broker.count(rest)
        broker.stop()
    return counted


def run(options: argparse.Namespace) -> Table:
    figures: dict[str, Figure] = {}
    for _ in range(options.rounds):
        for shards in SHARDS:
            for path, count in instructions(shards).items():
                name = f"{path} with {shards} shards"
                figures.setdefault(name, Figure("cores", name, "instructions", "", None, digits=0)).add(0, count)
    return Table("cores", "instructions by the number of shards", [
        "User space of all threads counts, with the timers of idle shards. One record of 1 KiB is in flight, on two partitions.",
        "With two shards, half of the records pass to another shard. With more, nearly all do.",
    ], list(figures.values()))
