"""Transactions against Apache Kafka, with Kafka's own Java client, and the wait behind a killed writer."""
# mypy: disallow-untyped-defs
import argparse
import contextlib
import re
import time

import bench_java
import bench_kafka
import bench_servers as servers
import clients
from bench_figures import Figure, Table
from bench_java import Server

RECORDS, SINGLE_S, PRODUCERS = 1_000_000, 8, 64
KEYS, WARM_COUNTS, COUNTS = 10_000, 1_000_000, 4_000_000


def producer_test(server: Server, topic: str, in_transactions: bool) -> float:
    """MB/s of kafka-producer-perf-test."""
    clients.create_topic(server, topic)
    flags = ["--transaction-duration-ms", 100] if in_transactions else []
    with bench_java.java("kafka-tools", "org.apache.kafka.tools.ProducerPerformance", "--bootstrap-server", server.address, "--topic", topic,
                         "--num-records", RECORDS, "--record-size", 1000, "--throughput", -1, *flags) as lines:
        summary = next(line for line in lines if "99.9th" in line)
    clients.delete_topic(server, topic)
    return float(re.findall(r"([\d.]+) records/sec", summary)[0]) / 1000


def single_records(server: Server, producers: int) -> float:
    clients.create_topic(server, f"single-{producers}", 8)
    return bench_java.result_of(server, f"single-{producers}", "single", producers, SINGLE_S)


def streams(server: Server) -> tuple[float, float]:
    """The records a second, and the server's CPU for a million of them."""
    for topic in ("words", "words-counts"):
        clients.create_topic(server, topic, 4)
    bench_java.result_of(server, "words", "keys", KEYS, COUNTS, 100)
    with bench_java.load(server, "words", "count", WARM_COUNTS, COUNTS) as lines:
        next(lines)
        begin, cpu = time.monotonic(), server.cpu_seconds()
        next(lines)
        counted = COUNTS - WARM_COUNTS
        return counted / (time.monotonic() - begin), (server.cpu_seconds() - cpu) * 1e6 / counted


def wait_behind_killed_writer(server: Server) -> float:
    """The seconds until a reader of committed records gets one that follows the killed writer's."""
    for topic in ("input", "held"):
        clients.create_topic(server, topic)
    clients.produce(server, "input", ["order"])
    writer = (bench_java.load(server, "held", "hold") if isinstance(server, bench_kafka.Kafka) else
              bench_java.running(servers.BUILD / "bench_stuck_process", f"127.0.0.1:{server.broker.native_port}", "input", "held"))
    with writer, contextlib.closing(clients.consumer(server, **{"isolation.level": "read_uncommitted"})) as reader:
        servers.process.wait_until(lambda: clients.ends_of(reader, "held", 0)[1], "the transaction has a record")
    killed = time.monotonic()
    clients.produce(server, "held", ["behind"])
    with contextlib.closing(clients.consumer(server, **{"isolation.level": "read_committed"})) as reader:
        servers.process.wait_until(lambda: clients.ends_of(reader, "held", 0)[1] > 1, "readers go on", 120)
    return time.monotonic() - killed


def run(options: argparse.Namespace) -> Table:
    def rate(name: str, unit: str, bound: float, peer: str = "Kafka") -> Figure:
        return Figure("transactions", name, unit, peer, bound, at_least=True, digits=0)
    own = rate("the producer test against the broker without transactions", "MB/s", 0.95, "plain")
    figures = [rate("Kafka's producer test, a commit every 100 ms", "MB/s", 1),
               rate("one record a transaction, 1 producer", "commits/s", 0.5),
               rate(f"one record a transaction, {PRODUCERS} producers", "commits/s", 1.5),
               rate("Streams counts exactly once", "records/s", 1),
               Figure("transactions", "the server's CPU for a million of these", "s", "Kafka", 0.4),
               Figure("transactions", "the wait behind a killed writer", "s", "Kafka", 0.15, digits=1)]
    for _ in range(options.rounds):
        values = []
        for kind in bench_java.PEER_AND_BROKER:
            with bench_java.serving(kind) as (server, _directory):
                producer_test(server, "warm", True)
                committed = producer_test(server, "committed", True)
                if kind is bench_kafka.Sluice:
                    own.add(producer_test(server, "plain", False), committed)
                values.append([committed, single_records(server, 1), single_records(server, PRODUCERS), *streams(server),
                               wait_behind_killed_writer(server)])
        for figure, peer, broker in zip(figures, *values):
            figure.add(peer, broker)
    return Table("transactions", f"transactions against Apache Kafka {bench_kafka.VERSION}", [
        "Both servers have their defaults, so only Sluice syncs. Servers and load share all cores. Records have 1 KB.",
        f"Streams counts {COUNTS - WARM_COUNTS:,} records of 100 B with {KEYS:,} keys, after {WARM_COUNTS:,} to warm up.",
        "The killed writer is a Java producer at Kafka, and the library's `process` at Sluice.",
    ], [*figures, own])
