"""The share of a rented disk's rate that a producer gets. Such a volume limits both its bytes and its operations a second."""
# mypy: disallow-untyped-defs
import argparse
import contextlib
import math
import os
import pathlib
import tempfile
import time

import bench_kafka
import bench_machine
import bench_servers as servers
from bench_figures import Figure, Table

JOURNAL_MIB = 1024  # the default
MIB_A_MB = 1e6 / 2**20


def await_rest(directory: pathlib.Path) -> None:
    """The broker's last writes come with the checkpoints of quiet groups, after 10 seconds."""
    while True:
        disk = bench_machine.DiskUse(directory)
        time.sleep(12)
        if (disk.written_bytes() or 0) < 1 << 20:
            return


def of_floor(volume: pathlib.Path, partitions: int, records: int, is_burst: bool) -> dict[str, float]:
    with tempfile.TemporaryDirectory(dir=volume) as name:
        return servers.measured_floor(pathlib.Path(name), JOURNAL_MIB // 2, not is_burst, **servers.BULK | {"partitions": partitions, "records": records})


def of_broker(volume: pathlib.Path, partitions: int, records: int, is_burst: bool) -> dict[str, float]:
    with tempfile.TemporaryDirectory(dir=volume) as name, contextlib.ExitStack() as stack:
        directory = pathlib.Path(name)
        server = bench_kafka.Sluice(directory)
        stack.callback(server.stop)
        bench_kafka.make_topic(server, "bench", partitions).close()
        load = servers.BULK | {"partitions": partitions, "records": records, "cpus": os.sched_getaffinity(0)}
        servers.measured(server, directory, mib=JOURNAL_MIB, **load)
        if is_burst:
            await_rest(directory)
        result = servers.measured(server, directory, mib=JOURNAL_MIB // 2 if is_burst else 3 * JOURNAL_MIB, **load)
    return result


def run(options: argparse.Namespace) -> Table:
    figures = []
    for name, goal, load in (("64 KiB batches on one partition", 0.8, (1, 64, False)), ("64 KiB batches on 100 partitions", 0.7, (100, 64, False)),
                             ("a burst of 16 KiB batches on 100 partitions", 0.8, (100, 16, True))):
        rate = Figure("volume", name, "MiB/s", "volume", goal, at_least=True, digits=0)
        written = Figure("volume", f"{name}: written for a byte", "bytes", "", None)
        floor = Figure("volume", f"{name}: the floor", "MiB/s", "volume", None, at_least=True, digits=0)
        figures += [rate, written, floor]
        for _ in range(options.rounds):
            result = of_broker(options.volume, *load)
            rate.add(options.volume_mib, result["mb_per_s"] * MIB_A_MB)
            written.add(None, result["disk_bytes_per_byte"] or math.nan)
            floor.add(options.volume_mib, of_floor(options.volume, *load)["mb_per_s"] * MIB_A_MB)
    return Table("volume", f"a producer on a volume of {options.volume_mib} MiB/s", [
        f"The broker has its defaults. One connection has {servers.BULK['in_flight']} requests in flight, and warms up with {JOURNAL_MIB} MiB.",
        "A burst has half of the journal's size, and begins on a quiet disk. The other loads have three times its size.",
    ], figures)
