"""The floor of a producer's p99 during background work: the bare server acknowledges records while plain files are copied."""
# mypy: disallow-untyped-defs
import itertools
import mmap
import os
import pathlib
import statistics
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import bench_servers as servers

SOURCE_BYTES, STEP_BYTES, SECONDS = 64 << 20, 256 << 10, 5


def opened(path: str, flags: int) -> int:
    return os.open(path, flags | os.O_DIRECT)


def copy(source: pathlib.Path, target: pathlib.Path, mib_per_s: int, reads_a_write: int, over: threading.Event) -> None:
    with open(source, "rb", 0, opener=opened) as old, open(target, "wb", 0, opener=opened) as new, mmap.mmap(-1, STEP_BYTES) as buffer:
        for nth in itertools.count():
            begun = time.monotonic()
            os.preadv(old.fileno(), [buffer], nth * STEP_BYTES % SOURCE_BYTES)
            if nth % reads_a_write == 0:
                new.write(buffer)
            if over.wait(begun + STEP_BYTES / (mib_per_s << 20) - time.monotonic()):
                return


def floor_p99_us(record_bytes: int, copies: int, mib_per_s: int, reads_a_write: int) -> tuple[float, float]:
    """The p99 of 1,000 records a second without the copies, and with them. Each is the median of single seconds."""
    def p99() -> float:
        return statistics.median(servers.measured(floor, directory, records=1, record_bytes=record_bytes, in_flight=1, per_s=1000, seconds=1)["p99_us"]
                                 for _ in range(SECONDS))
    with servers.Scratch() as directory, ThreadPoolExecutor(copies) as pool:
        (directory / "source").write_bytes(os.urandom(SOURCE_BYTES))
        os.sync()
        floor, over = servers.Peer("bench_floor", directory / "floor", 64), threading.Event()
        try:
            quiet = p99()
            running = [pool.submit(copy, directory / "source", directory / str(nth), mib_per_s, reads_a_write, over) for nth in range(copies)]
            busy = p99()
        finally:
            over.set()
            floor.stop()
        for one in running:
            one.result()
    return quiet, busy
