"""The loads of bench_scale.py. They write to all partitions of one topic, and follow its leaders."""
# mypy: disallow-untyped-defs
import contextlib
import itertools
import math
import os
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import bench_load as load
import bench_servers as servers
import wire
from confluent_kafka import Producer
from spread import places

TOPIC, PARTITIONS, RECORD_BYTES, RECORDS_A_BATCH, IN_FLIGHT = "bench", 24, 1024, 64, 16
RECORDS_A_SECOND = 1000


def await_leaders(nodes: list) -> dict[int, int]:
    """Returns each partition's leader, once that is the preferred one and takes records. Node N is `nodes[N - 1]`."""
    def takes_records(partition: int, leader: int) -> bool:
        with contextlib.closing(wire.Connection(nodes[leader - 1], load.LIMIT_S)) as connection:
            connection.send(wire.produce_v3(TOPIC, partition, load.batch(100)))
            return wire.produced(connection.reply()[1])[0] == 0

    def settled() -> dict[int, int]:
        leaders = {partition: place.leader for partition, place in places(nodes[0], TOPIC).items() if [place.leader] == place.replicas[:1]}
        return leaders if len(leaders) == PARTITIONS and all(itertools.starmap(takes_records, leaders.items())) else {}
    return servers.process.wait_until(settled, "the preferred leaders take records", load.LIMIT_S)


def fill(nodes: list, mib: int, mb_per_s: float = math.inf) -> int:
    """Gives each partition the same number of large batches, and returns their bytes. A refused batch ends the run."""
    leaders = await_leaders(nodes)
    batch = wire.record_batch([os.urandom(RECORD_BYTES) for _ in range(RECORDS_A_BATCH)])
    turns, begun = max(1, (mib << 20) // PARTITIONS // len(batch)), time.monotonic()

    def send_to(leader: int) -> None:
        frames = {partition: load.produce_frame(TOPIC, [partition], batch) for partition in sorted(leaders) if leaders[partition] == leader}
        with contextlib.closing(wire.Connection(nodes[leader - 1], load.LIMIT_S)) as connection:
            for nth, (turn, partition) in enumerate(itertools.product(range(turns), frames)):
                time.sleep(max(0, begun + (turn * PARTITIONS + partition) * len(batch) / 1e6 / mb_per_s - time.monotonic()))
                connection.send(frames[partition])
                if nth >= IN_FLIGHT:
                    load.base_offsets(connection.reply()[1])
            for _ in range(min(IN_FLIGHT, turns * len(frames))):
                load.base_offsets(connection.reply()[1])
    with ThreadPoolExecutor(len(nodes)) as pool:
        list(pool.map(send_to, set(leaders.values())))
    return turns * PARTITIONS * len(batch)


class Probe:
    """An idempotent producer of librdkafka that sends single records at a fixed rate. A latency includes all retries."""

    def __init__(self, node: servers.process.Broker) -> None:
        self.producer = Producer({"bootstrap.servers": node.address, "enable.idempotence": True, "linger.ms": 0, "socket.nagle.disable": True,
                                  "log_level": 0})
        self.p99_us(lambda: time.sleep(1))  # it connects, and gets its id

    def p99_us(self, work: Callable[[], object]) -> float:
        """Sends for as long as `work()` runs."""
        latencies, value = [], os.urandom(RECORD_BYTES)

        def delivered(error: Any, message: Any) -> None:
            if not error:
                latencies.append(message.latency())
        with ThreadPoolExecutor(1) as pool:
            working, begun, sent = pool.submit(work), time.monotonic(), 0
            while not sent or not working.done():
                self.producer.produce(TOPIC, value, partition=sent % PARTITIONS, on_delivery=delivered)
                sent += 1
                self.serve_until(begun + sent / RECORDS_A_SECOND)
            working.result()
        self.producer.flush(load.LIMIT_S)
        if len(latencies) != sent:
            sys.exit(f"bench: only {len(latencies)} of {sent} records were acknowledged")
        return sorted(latencies)[int(0.99 * (sent - 1))] * 1e6

    def serve_until(self, moment: float) -> None:
        """librdkafka ends a latency when the program takes the report, so this waits in poll() and not in a sleep."""
        while time.monotonic() < moment:
            self.producer.poll(0.001)
