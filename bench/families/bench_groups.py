"""Consumer groups: how fast they form and commit, what they cost, and how soon they are back after `kill -9`."""
# mypy: disallow-untyped-defs
import argparse
import struct
import time
from collections.abc import Callable
from typing import Any

import confluent_kafka

import bench_load as load
import bench_members as members
import bench_servers as servers
import wire
from bench_figures import Figure, Table

COMMITTERS, COMMITS_IN_FLIGHT, COMMIT_S = 100, 32, 5
LATENCY_COMMITS = 3000
STORED_GROUPS, STORED_OFFSETS = 10_000, 10
REST_S = 14
CONSUMED_MIB = 2048
IDLE_GROUPS, IDLE_MEMBERS, IDLE_S = 1000, 3, 15
OFFSET_FETCH, FIND_COORDINATOR = 9, 10


def started(directory: Any) -> Any:
    """A broker that coordinates groups already."""
    broker = load.broker(directory).start()
    connection = wire.Connection(broker)
    error = 1
    while error:
        connection.send(wire.request(FIND_COORDINATOR, 1, wire.string("any") + b"\0"))
        error, = struct.unpack_from(">h", connection.reply()[1], 4)
    connection.close()
    return broker


def first_record_s(broker: Any) -> float:
    """From a new consumer of a new group to its first record."""
    connection = wire.Connection(broker)
    load.create_topic(connection, "first", 1)
    connection.send(wire.produce_v3("first", 0, wire.record_batch([b"x"])))
    connection.reply()
    connection.close()
    begin = time.monotonic()
    consumer = confluent_kafka.Consumer({"bootstrap.servers": f"127.0.0.1:{broker.port}", "group.id": "first",
                                         "auto.offset.reset": "earliest"})
    consumer.subscribe(["first"])
    while not consumer.poll(1):
        pass
    took = time.monotonic() - begin
    consumer.close()
    return took


def rebalance_s(broker: Any, newer: bool) -> float:
    """The tenth member joins; it ends when each has its 90 partitions."""
    topic = "newer" if newer else "classic"
    connection = wire.Connection(broker)
    load.create_topic(connection, topic, 900)
    connection.close()
    loop = members.Loop()

    def member() -> members.Member:
        if newer:
            return members.ConsumerMember(loop, broker.port, topic, topic)
        return members.ClassicMember(loop, broker.port, topic, topic, 900)

    crowd = [member() for _ in range(9)]
    loop.run(lambda: all(len(one.partitions) == 100 for one in crowd), 60)
    settle = time.monotonic() + 2
    loop.run(lambda: time.monotonic() > settle, 10)
    crowd.append(member())
    return loop.run(lambda: all(len(one.partitions) == 90 for one in crowd), 60)


def commit_rate(broker: Any) -> float:
    """Each group has a connection, and several commits under way."""
    connection = wire.Connection(broker)
    load.create_topic(connection, "commits", COMMITTERS)
    connection.close()
    loop = members.Loop()
    done = [0]

    def committer(nth: int) -> None:
        member = members.Member(loop, broker.port, f"group-{nth}", "commits")
        frame = bytearray(members.commit_frame(member.group, -1, "", "commits", {nth: 0}))
        offset = [0]

        def send(_: bytes = b"") -> None:
            done[0] += 1
            offset[0] += 1
            struct.pack_into(">q", frame, len(frame) - 10, offset[0])
            member.ask(bytes(frame), send)

        for _ in range(COMMITS_IN_FLIGHT):
            send()

    for nth in range(COMMITTERS):
        committer(nth)
    end = time.monotonic() + 1
    loop.run(lambda: time.monotonic() > end, 10)
    before, end = done[0], time.monotonic() + COMMIT_S
    took = loop.run(lambda: time.monotonic() > end, 2 * COMMIT_S)
    return (done[0] - before) / took


def latencies_ms(broker: Any) -> tuple[float, float]:
    """The 99th percentile of a produced record, and of a commit, each alone."""
    connection = wire.Connection(broker)
    load.create_topic(connection, "alone", 1)

    def p99(frame_of: Callable[[int], bytes]) -> float:
        times = []
        for nth in range(LATENCY_COMMITS):
            frame = frame_of(nth)
            begin = time.perf_counter()
            connection.send(frame)
            connection.reply()
            times.append(time.perf_counter() - begin)
        return sorted(times)[LATENCY_COMMITS * 99 // 100] * 1000

    record = wire.produce_v3("alone", 0, wire.record_batch([b"x"]))
    produced = p99(lambda _: record)
    committed = p99(lambda nth: members.commit_frame("alone", -1, "", "alone", {0: nth}))
    connection.close()
    return produced, committed


def store_groups(broker: Any, connection: Any, prefix: str, count: int) -> None:
    for first in range(0, count, 100):
        for nth in range(first, first + 100):
            connection.send(members.commit_frame(f"{prefix}-{nth}", -1, "", "stored", dict.fromkeys(range(STORED_OFFSETS), 1)))
        for _ in range(100):
            if connection.reply()[1][-2:] != b"\0\0":
                raise SystemExit("bench: a position is not committed")


def consuming_cpu(broker: Any) -> tuple[float, float]:
    """The CPU of the same fetches without a group, and in one."""
    connection = wire.Connection(broker)
    load.create_topic(connection, "consumed", 1)
    connection.close()
    servers.end_load(servers.start_load("bench_produce", broker.port, topic="consumed", mib=CONSUMED_MIB, **servers.PIPELINED))
    used = []
    for group in (None, None, "readers"):  # the first time warms up
        consumer = confluent_kafka.Consumer({"bootstrap.servers": f"127.0.0.1:{broker.port}", "group.id": group or "none",
                                             "auto.offset.reset": "earliest", "enable.auto.commit": group is not None})
        if group:
            consumer.subscribe(["consumed"])
        else:
            consumer.assign([confluent_kafka.TopicPartition("consumed", 0, 0)])
        left = consumer.get_watermark_offsets(confluent_kafka.TopicPartition("consumed", 0))[1]
        before = broker.cpu_seconds()
        while left > 0:
            left -= len(consumer.consume(10_000, 1))
        used.append(broker.cpu_seconds() - before)
        consumer.close()
    return used[1], used[2]


def stored_offset(broker: Any) -> int:
    """The position of the last stored group; -1 while its coordinator is not ready."""
    try:
        connection = wire.Connection(broker, 1)
        connection.send(wire.request(OFFSET_FETCH, 1, wire.string(f"group-{STORED_GROUPS - 1}") + struct.pack(">i", 1) +
                                     wire.string("stored") + struct.pack(">ii", 1, 0)))
        body = connection.reply()[1]
        connection.close()
        return struct.unpack_from(">q", body, 4 + 2 + len("stored") + 4 + 4)[0]
    except OSError:
        return -1


def resting_mb(broker: Any) -> float:
    """A node frees the buffers of its traffic after 10 s without any."""
    time.sleep(REST_S)
    return load.resident_mib(broker) * 1.048576


def stored(broker: Any) -> tuple[float, float]:
    """The memory of the groups in MB, and the seconds until they are served after kill -9."""
    connection = wire.Connection(broker, load.LIMIT_S)
    load.create_topic(connection, "stored", STORED_OFFSETS)
    store_groups(broker, connection, "first", 100)
    before = resting_mb(broker)
    store_groups(broker, connection, "group", STORED_GROUPS)
    connection.close()
    used = resting_mb(broker) - before
    broker.kill()
    begin = time.monotonic()
    broker.start()
    while stored_offset(broker) != 1:
        time.sleep(0.01)
    return used, time.monotonic() - begin


def idle_cpu(broker: Any, newer: bool) -> float:
    """Percent of a core, with members that have nothing to read."""
    topic = "idle-newer" if newer else "idle-classic"
    connection = wire.Connection(broker)
    load.create_topic(connection, topic, IDLE_MEMBERS)
    connection.close()
    loop = members.Loop()
    crowd: list[members.Member] = []
    for group in range(IDLE_GROUPS):
        for _ in range(IDLE_MEMBERS):
            name = f"{topic}-{group}"
            crowd.append(members.ConsumerMember(loop, broker.port, name, topic) if newer else
                         members.ClassicMember(loop, broker.port, name, topic, IDLE_MEMBERS))
        loop.run(lambda: True, 1)
    loop.run(lambda: all(len(one.partitions) == 1 for one in crowd), 120)
    for nth, one in enumerate(crowd):
        loop.after(members.COMMIT_S * nth / len(crowd), one.commit)
    settle = time.monotonic() + members.COMMIT_S
    loop.run(lambda: time.monotonic() > settle, 60)
    before, end = broker.cpu_seconds(), time.monotonic() + IDLE_S
    took = loop.run(lambda: time.monotonic() > end, 60)
    used = (broker.cpu_seconds() - before) / took * 100
    for one in crowd:
        one.socket.close()
    return used


def run(options: argparse.Namespace) -> Table:
    def figure(name: str, unit: str, bound: float, at_least: bool = False, peer: str = "", digits: int = 2) -> Figure:
        return Figure("groups", name, unit, peer, bound, at_least, digits)

    first = figure("first record after the first join", "s", 0.5)
    classic = figure("rebalance of 10 members over 900 partitions, classic protocol", "s", 5)
    newer = figure("rebalance of 10 members over 900 partitions, new protocol", "s", 2)
    rate = figure("durable commits of 100 groups", "/s", 50_000, at_least=True, digits=0)
    latency = figure("p99 of a commit, against a produced record", "ms", 2, peer="produce")
    memory = figure("memory of 10,000 groups with 10 positions each", "MB", 20, digits=0)
    back = figure("serving these groups after kill -9", "s", 2)
    idle = figure("1,000 idle groups of 3 members, classic protocol", "% of a core", 5)
    idle_newer = figure("1,000 idle groups of 3 members, new protocol", "% of a core", 5)
    fetches = figure("CPU of consuming 2 GiB, against the same fetches without a group", "s", 1.05, peer="no group")
    for _ in range(options.rounds):
        with servers.Scratch() as directory:
            broker = started(directory)
            first.add(None, first_record_s(broker))
            classic.add(None, rebalance_s(broker, newer=False))
            newer.add(None, rebalance_s(broker, newer=True))
            latency.add(*latencies_ms(broker))
            rate.add(None, commit_rate(broker))
            fetches.add(*consuming_cpu(broker))
            broker.kill()
        with servers.Scratch() as directory:
            broker = started(directory)
            used, took = stored(broker)
            memory.add(None, used)
            back.add(None, took)
            broker.kill()
    for cpu in (idle, idle_newer):
        for _ in range(options.rounds):
            with servers.Scratch() as directory:
                broker = started(directory)
                cpu.add(None, idle_cpu(broker, newer=cpu is idle_newer))
                broker.kill()
    return Table("groups", "consumer groups", [
        "Members are raw connections that keep Kafka's default intervals (`bench/families/bench_members.py`). Memory is the growth of "
        "the resident set between two times of rest. The first record is read with librdkafka. Every commit is durable.",
    ], [first, classic, newer, rate, latency, fetches, memory, back, idle, idle_newer])
