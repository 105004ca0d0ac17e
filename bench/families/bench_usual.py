"""The field's usual load: Kafka's Java clients with their defaults, keyed records, three nodes and three consumer groups."""
# mypy: disallow-untyped-defs
import argparse
import contextlib
import math

import bench_java
import bench_kafka3
import bench_load as load
import bench_nodes
import bench_servers as servers
from bench_figures import Figure, Table
from kafka_shapes import KafkaClient

PARTITIONS, LIMIT_MS, FIRST_RATE, MOST_MISSES = 100, 50, 400, 4


def highest_rate(name: str, nodes: list, seconds: int, notes: list[str]) -> float:
    """The rate rises until several steps in a row miss the limit. The result is NaN if no step has kept it."""
    with contextlib.closing(KafkaClient(nodes[0], load.LIMIT_S)) as client:
        servers.process.wait_until(lambda: client.ask("CreateTopics", [("bench", PARTITIONS, 3, [], [])], 60_000, False)["topics"][0]["error"] == 0,
                                   "the topic is created", 60)
    highest, misses, steps = math.nan, 0, []
    with bench_java.java("kafka_2.13", servers.ROOT / "bench" / "Usual.java", f"127.0.0.1:{nodes[0].port}", "bench", seconds, FIRST_RATE, LIMIT_MS) as lines:
        while misses < MOST_MISSES:
            rate, p99_ms = map(float, next(lines).split())
            highest, misses = (rate, 0) if p99_ms < LIMIT_MS else (highest, misses + 1)
            steps.append(f"{rate:.0f}: {p99_ms:.0f}")
    notes.append(f"{name}, the p99 in ms by rate: {', '.join(steps)}")
    return highest


def run(options: argparse.Namespace) -> Table:
    figure = Figure("usual", f"the highest rate with a p99 below {LIMIT_MS} ms", "records/s", "Kafka", 2, at_least=True, digits=0)
    seconds = math.ceil(options.seconds)
    notes: list[str] = []
    for _ in range(options.rounds):
        theirs = math.nan
        if not options.against:
            with servers.Scratch() as directory, bench_kafka3.kafka(directory) as members:
                theirs = highest_rate("Kafka", members, seconds, notes)
        with servers.Scratch() as directory, bench_nodes.three(directory, True, 0, load.DEFAULTS) as nodes:
            figure.add(theirs, highest_rate("the broker", nodes, seconds, notes))
    return Table("usual", f"Java's clients on {PARTITIONS} partitions of three nodes, with three consumer groups", [
        f"Keyed records have 1 KiB and three replicas. When the warm servers keep the limit, the rate rises by a quarter every {seconds} s.",
        "The time of a record ends at its consumer. Kafka syncs nothing. All processes share the cores and one disk.",
    ], [figure], notes)
