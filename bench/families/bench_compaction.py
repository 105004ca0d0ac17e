"""Compaction against Apache Kafka: its CPU, its effect on a producer, and the size of a topic that is written again and again."""
# mypy: disallow-untyped-defs
import argparse
import contextlib
import os
import pathlib
import statistics
import time

import bench_java
import bench_kafka
import bench_servers as servers
import clients
from bench_background import floor_p99_us
from bench_figures import Figure, Table
from bench_java import Server
from confluent_kafka.admin import ConfigResource

KEYS, RECORDS, RECORD_BYTES = 1_000_000, 2_000_000, 1000
# Neither server compacts the active segment. With the default size, that would be half of the log.
SEGMENTS = {"segment.bytes": str(64 << 20)}
COMPACT = {"cleanup.policy": "compact"}
COMPACTED_BYTES = 0.56 * RECORDS * RECORD_BYTES  # one record of each key with its framing, and the active segment
SMALL_KEYS, WRITES, LATER_S = 100_000, 100, 60
PROBES_A_SECOND, QUIET_S, LIMIT_S = 1000, 8, 300


def segment_bytes(directory: pathlib.Path) -> int:
    total = 0
    for path in directory.glob("data/**/[0-9]*.log"):
        with contextlib.suppress(FileNotFoundError):
            total += path.stat().st_size
    return total


def fill(server: Server) -> None:
    clients.create_topic(server, "large", **SEGMENTS)
    bench_java.result_of(server, "large", "keys", KEYS, RECORDS, RECORD_BYTES)
    os.sync()


def begin_to_compact(server: Server) -> None:
    admin = clients.admin(server)
    for future in admin.alter_configs([ConfigResource("topic", "large", SEGMENTS | COMPACT)]).values():
        future.result()


def cpu_of_compaction(server: Server, directory: pathlib.Path) -> float:
    fill(server)
    before = server.cpu_seconds()
    begin_to_compact(server)
    servers.process.wait_until(lambda: segment_bytes(directory) < COMPACTED_BYTES, "the topic is compacted", LIMIT_S)
    return server.cpu_seconds() - before


def p99_without_and_with_compaction(server: Server, directory: pathlib.Path) -> tuple[float, float]:
    """Each is the median of the p99 of single seconds."""
    def second() -> float:
        return servers.measured(server, directory, topic="probe", records=1, record_bytes=100, in_flight=1, per_s=PROBES_A_SECOND,
                                seconds=1, cpus=os.sched_getaffinity(0))["p99_us"]
    clients.create_topic(server, "probe")
    fill(server)
    quiet = [second() for _ in range(QUIET_S)]
    begin_to_compact(server)
    busy = [second()]
    while segment_bytes(directory) >= COMPACTED_BYTES and len(busy) < LIMIT_S:
        busy.append(second())
    return statistics.median(quiet), statistics.median(busy)


def sizes_later() -> list[float]:
    """MB in the segments of each server. Their minutes overlap."""
    with contextlib.ExitStack() as stack:
        due = []
        for kind in bench_java.PEER_AND_BROKER:
            server, directory = stack.enter_context(bench_java.serving(kind))
            clients.create_topic(server, "small", **COMPACT)
            bench_java.result_of(server, "small", "keys", SMALL_KEYS, SMALL_KEYS * WRITES, 100)
            due.append((time.monotonic() + LATER_S, directory))
        sizes = []
        for moment, directory in due:
            time.sleep(max(0, moment - time.monotonic()))
            sizes.append(segment_bytes(directory) / 1e6)
    return sizes


def run(options: argparse.Namespace) -> Table:
    cpu = Figure("compaction", "CPU for 2 GB with a million keys", "s", "Kafka", 0.5)
    p99 = Figure("compaction", "produce p99 meanwhile, against the broker without it", "us", "quiet", 1.2, digits=0)
    floor = Figure("compaction", "p99 of the floor beside a copy at that pace", "us", "quiet", None, digits=0)
    size = Figure("compaction", f"{SMALL_KEYS:,} keys of 100 B, written {WRITES} times, a minute later", "MB", "Kafka", 0.1, digits=0)
    for _ in range(options.rounds):
        seconds = []
        for kind in bench_java.PEER_AND_BROKER:
            with bench_java.serving(kind) as site:
                seconds.append(cpu_of_compaction(*site))
        cpu.add(*seconds)
        with bench_java.serving(bench_kafka.Sluice) as site:
            p99.add(*p99_without_and_with_compaction(*site))
        floor.add(*floor_p99_us(100, copies=1, mib_per_s=100, reads_a_write=4))
        size.add(*sizes_later())
    return Table("compaction", f"compaction against Apache Kafka {bench_kafka.VERSION}", [
        "Both servers have their defaults. Each key is written once, and then random keys follow.",
        "The 2 GB lie in segments of 64 MiB, and get their policy when they are written.",
        f"The producer sends {PROBES_A_SECOND:,} single records a second to another topic.",
    ], [cpu, p99, floor, size])
