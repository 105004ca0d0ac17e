"""Work queues against RabbitMQ's quorum queues, JetStream and Kafka's share groups, and beside ten million waiting jobs."""
# mypy: disallow-untyped-defs
import argparse
import contextlib
import json
import math
import subprocess
import sys
from collections.abc import Iterator
from typing import Any, NamedTuple

import confluent_kafka

import bench_java
import bench_kafka
import bench_load
import bench_nats
import bench_rabbitmq
import bench_servers as servers
import clients
from bench_figures import Figure, Table

WORKERS, JOBS, IDLE_JOBS, KEYS, JAVA_S = 32, 50_000, 500, 10_000, 5
WARM_RECORDS, RECORDS, RECORDS_OF_WORKERS = 1_000_000, 2_000_000, 1_000_000
WAITING, DUE_JOBS, DAY_MS = 10_000_000, 20_000, 86_400_000
BLOCKED, JOBS_A_BATCH, FEW_PARTITIONS, MANY_PARTITIONS = 1_000_000, 8000, 3, 30


def load(program: str, port: int, topic: str, mode: str, **options: int) -> float:
    flags = [word for name, value in options.items() for word in ("--" + name.replace("_", "-"), value)]
    with bench_java.running(servers.BUILD / program, "--port", port, "--topic", topic, "--mode", mode, *flags) as lines:
        return float(next(lines))


def drain(program: str, port: int, topic: str, keys: int = 0) -> float:
    return load(program, port, topic, "drain", jobs=JOBS, workers=WORKERS, keys=keys)


def rate_and_latency(program: str, port: int) -> tuple[float, float]:
    return drain(program, port, "jobs"), load(program, port, "idle", "idle", jobs=IDLE_JOBS)


def sluice(broker: Any, *words: str) -> str:
    return subprocess.run([servers.BUILD / "sluice", "--broker", f"127.0.0.1:{broker.native_port}", *words],
                          capture_output=True, text=True, check=True).stdout


@contextlib.contextmanager
def broker_with(**queues: list[str]) -> Iterator[Any]:
    """A new broker. Each queue has these settings, and a topic with its name."""
    with bench_java.serving(bench_kafka.Sluice) as (server, _directory):
        assert isinstance(server, bench_kafka.Sluice)
        for name, settings in queues.items():
            sluice(server.broker, "topic", "create", name)
            sluice(server.broker, "queue", "create", name, "--topic", name, *settings)
        yield server.broker


def rabbitmq_rate_and_latency() -> tuple[float, float]:
    with bench_rabbitmq.serving() as port:
        return rate_and_latency("bench_jobs_rabbitmq", port)


def jetstream_rate() -> float:
    with servers.Scratch() as directory, contextlib.ExitStack() as running:
        server = bench_nats.Nats(directory, None, jetstream=True)
        running.callback(server.stop)
        rate = drain("bench_jobs_nats", server.port, "jobs")
    return rate


class ShareGroup(NamedTuple):
    rate: float         # of ShareConsumerPerformance
    cpu_s: float        # of the server, for a million of its records
    single_rate: float  # of members that take one job at a time


def share_group(kind: bench_java.Kind) -> ShareGroup:
    with bench_java.serving(kind) as (server, _directory):
        def consume(records: int) -> float:
            with bench_java.java("kafka-tools", "org.apache.kafka.tools.ShareConsumerPerformance", "--bootstrap-server", server.address,
                                 "--topic", "jobs", "--group", "jobs", "--num-records", records, "--timeout", 30_000) as lines:
                return float(dict(zip(next(lines).split(", "), next(lines).split(", ")))["nMsg.sec"])

        clients.create_topic(server, "jobs")
        bench_java.result_of(server, "jobs", "share")
        bench_java.result_of(server, "jobs", "keys", KEYS, WARM_RECORDS + RECORDS + RECORDS_OF_WORKERS, 1024)
        consume(WARM_RECORDS)
        before = server.cpu_seconds()
        return ShareGroup(consume(RECORDS), (server.cpu_seconds() - before) * 1e6 / RECORDS,
                          bench_java.result_of(server, "jobs", "work", WORKERS, JAVA_S))


class Beside(NamedTuple):
    rate: float
    late_ms: float
    memory_mib: float
    restarted_mib: float


def beside_waiting_jobs(are_jobs: bool) -> Beside:
    """Without `are_jobs` the same records go to a topic without a queue, so that both brokers have used their buffers."""
    with broker_with(jobs=[]) as broker:
        def await_waiting() -> None:
            servers.process.wait_until(lambda: json.loads(sluice(broker, "queue", "list", "--output", "json"))[0]["waiting"] == WAITING * are_jobs,
                                       "all delayed jobs wait", 600)

        sluice(broker, "topic", "create", "plain")
        load("bench_jobs", broker.native_port, "jobs" if are_jobs else "plain", "delay", jobs=WAITING, size=100, delay_ms=DAY_MS, spread_ms=DAY_MS)
        await_waiting()
        rate = drain("bench_jobs", broker.native_port, "jobs")
        late_ms = load("bench_jobs", broker.native_port, "jobs", "due", jobs=DUE_JOBS, size=100, workers=WORKERS, delay_ms=2000, spread_ms=4000)
        memory_mib = bench_load.resident_mib(broker)
        broker.kill()
        broker.start()
        await_waiting()
        return Beside(rate, late_ms, memory_mib, bench_load.resident_mib(broker))


def publish_batches(broker: Any, topic: str, batches: int, partitions: int = 1, key: bytes | None = None) -> None:
    producer = confluent_kafka.Producer(clients.common(broker) | {"compression.type": "lz4", "linger.ms": 10_000})
    producer.list_topics(topic, 60)  # otherwise the first batch is sent in pieces
    for batch in range(batches):
        for nth in range(JOBS_A_BATCH):
            producer.produce(topic, b"%100d" % nth, key, batch % partitions)
        assert producer.flush(60) == 0


def jobs_that_are(state: str, broker: Any) -> int:
    return int(json.loads(sluice(broker, "queue", "describe", "jobs", "--output", "json"))[state])


def beside_blocked_jobs(are_jobs: bool) -> tuple[float, float]:
    """Returns the rate of the other keys, and the resident MiB. `are_jobs` is as in beside_waiting_jobs()."""
    with broker_with(jobs=["per_key=1", "backoff=1d"]) as broker:
        sluice(broker, "topic", "create", "plain")
        publish_batches(broker, "jobs" if are_jobs else "plain", BLOCKED // JOBS_A_BATCH, key=b"large")
        sluice(broker, "work", "jobs", "--queue", "jobs", "--until-empty", "--", "false")
        assert jobs_that_are("blocked", broker) == (BLOCKED - 1) * are_jobs
        return drain("bench_jobs", broker.native_port, "jobs", KEYS), bench_load.resident_mib(broker)


def cpu_us_a_job(partitions: int) -> float:
    """Eight workers take a backlog of large compressed batches."""
    with broker_with() as broker:
        sluice(broker, "topic", "create", "jobs", "--partitions", str(partitions))
        publish_batches(broker, "jobs", MANY_PARTITIONS, partitions)
        before = broker.cpu_seconds()
        load("bench_jobs", broker.native_port, "jobs", "take", jobs=JOBS, workers=8)
        return float(broker.cpu_seconds() - before) * 1e6 / jobs_that_are("done", broker)


def run(options: argparse.Namespace) -> Table:
    figures: dict[str, Figure] = {}

    def add(name: str, unit: str, peer: str, bound: float | None, theirs: float, ours: float) -> None:
        figure = Figure("queues", name, unit, peer, bound, at_least=unit == "jobs/s", digits=2 if unit == "s" else 0)
        figures.setdefault(name, figure).add(theirs, ours)

    def blocked() -> None:
        (free_rate, free_mib), (blocked_rate, blocked_mib) = beside_blocked_jobs(False), beside_blocked_jobs(True)
        add(f"the same beside {BLOCKED:,} blocked jobs of one key", "jobs/s", "none", 0.8, free_rate, blocked_rate)
        add("more memory for these", "MiB", "", 128, 0, blocked_mib - free_mib)

    def partitions() -> None:
        add(f"CPU a job with {MANY_PARTITIONS} partitions", "µs", f"{FEW_PARTITIONS} partitions", 1.3,
            cpu_us_a_job(FEW_PARTITIONS), cpu_us_a_job(MANY_PARTITIONS))

    if options.tests:
        rows = {"blocked": blocked, "partitions": partitions}
        if not set(options.tests) <= set(rows):
            sys.exit(f"bench: --tests of queues takes {' and '.join(rows)}")
        for name in options.tests * options.rounds:
            rows[name]()
        return Table("queues", "work queues", [], list(figures.values()))

    for _ in range(options.rounds):
        rabbit_rate, rabbit_us = (math.nan, math.nan) if options.against else rabbitmq_rate_and_latency()
        with broker_with(jobs=[], idle=[], unordered=[], ordered=["per_key=1"]) as broker:
            rate, latency_us = rate_and_latency("bench_jobs", broker.native_port)
            unordered, ordered = (drain("bench_jobs", broker.native_port, topic, KEYS) for topic in ("unordered", "ordered"))
        if options.against:
            add(f"{WORKERS} workers", "jobs/s", "", None, 0, rate)
            kafka = ShareGroup(math.nan, math.nan, math.nan)
        else:
            add(f"{WORKERS} workers, against RabbitMQ", "jobs/s", "RabbitMQ", 3, rabbit_rate, rate)
            add(f"{WORKERS} workers, against JetStream", "jobs/s", "JetStream", 1, jetstream_rate(), rate)
            kafka = share_group(bench_kafka.Kafka)
            add(f"{WORKERS} workers, against Kafka", "jobs/s", "Kafka", 1.5, kafka.single_rate, rate)
        own = share_group(bench_kafka.Sluice)
        add("the same with Java's client at both", "jobs/s", "Kafka", None, kafka.single_rate, own.single_rate)
        add("ShareConsumerPerformance", "jobs/s", "Kafka", 1, kafka.rate, own.rate)
        add("the server's CPU for a million of these", "s", "Kafka", 0.5, kafka.cpu_s, own.cpu_s)
        add("from publish to an idle worker, median", "µs", "RabbitMQ", 1, rabbit_us, latency_us)
        add(f"per_key=1 with {KEYS:,} keys", "jobs/s", "unordered", 0.7, unordered, ordered)
        if not options.against:  # older releases stall in the first load, and need minutes for the second
            blocked()
            partitions()
        none, many = beside_waiting_jobs(False), beside_waiting_jobs(True)
        add(f"{WAITING:,} waiting jobs: more memory", "MiB", "", 32, 0, many.memory_mib - none.memory_mib)
        add("the same after kill -9", "MiB", "", 32, 0, many.restarted_mib - none.restarted_mib)
        add("other jobs of that queue", "jobs/s", "none", 0.9, none.rate, many.rate)
        add("its due jobs are late, p99", "ms", "", 100, 0, many.late_ms)
    return Table("queues", "work queues", [] if options.against else [
        f"RabbitMQ {bench_rabbitmq.version()} has a quorum queue. JetStream syncs always ({bench_nats.versions()}).",
        f"Kafka {bench_kafka.VERSION} syncs nothing. Each server runs alone, and shares all cores with its load.",
        "Jobs have 1 KiB, and waiting ones 100 B. A topic has one partition. Each worker has its own connection, and one job at a time.",
        f"{DUE_JOBS:,} jobs become due within 4 s.",
    ], list(figures.values()))
