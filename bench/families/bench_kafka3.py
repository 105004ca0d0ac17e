"""Three nodes against three of Apache Kafka, with a replication factor of 3 and acks=all. Kafka syncs no record to disk."""
import argparse
import contextlib
import math
import pathlib
from collections.abc import Iterator

import bench_kafka
import bench_load as load
import bench_machine
import bench_nodes
import bench_servers as servers
from bench_cluster import produce
from bench_figures import Figure, Table
from kafka_shapes import KafkaClient

WARM_MIB, BULK_MIB = 1536, 1536


class Member(bench_kafka.Kafka):
    """The first three members are also the controllers, which have the last three `ports`."""

    def __init__(self, directory: pathlib.Path, nth: int, ports: list[int], cluster: str) -> None:
        directory.mkdir()
        self.port = ports[nth]
        voters = ",".join(f"{other + 1}@127.0.0.1:{port}" for other, port in enumerate(ports[-3:]))
        single = bench_kafka.SETTINGS.format(directory=directory, port=self.port, controller=ports[nth % 3 - 3]).splitlines()
        lines = [line for line in single if not line.startswith(("node.id", "controller.quorum"))]
        if nth >= 3:  # a later line overrides an earlier one
            lines += ["process.roles=broker", f"listeners=PLAINTEXT://127.0.0.1:{self.port}"]
        self.launch(directory, "\n".join([*lines, f"node.id={nth + 1}", f"controller.quorum.voters={voters}", "min.insync.replicas=2"]), cluster)


@contextlib.contextmanager
def kafka(directory: pathlib.Path, count: int = 3) -> Iterator[list]:
    ports, cluster = bench_kafka.free_ports(count + 3), bench_kafka.new_cluster_id()
    with contextlib.ExitStack() as stack:
        members = []
        for nth in range(count):
            members.append(Member(directory / str(nth), nth, ports, cluster))
            stack.callback(members[-1].stop)
        servers.process.wait_until(lambda: all(member.answers() for member in members), "Kafka serves", 120)
        yield members


def measure(nodes: list, directory: pathlib.Path) -> tuple[float, float, float]:
    """Returns MB/s, the CPU a GB of all three, and the bytes that each writes for a byte. The first node leads."""
    with contextlib.closing(KafkaClient(nodes[0], load.LIMIT_S)) as client:
        def is_created() -> bool:
            return client.ask("CreateTopics", [("bench", -1, -1, [(0, [1, 2, 3])], [])], 60_000, False)["topics"][0]["error"] == 0
        servers.process.wait_until(is_created, "the topic is created", 60)
        servers.process.wait_until(lambda: client.answers("Produce", None, -1, 60_000, [("bench", [(0, load.batch(100))])]) == {"bench": 0}, "it takes records")
    produce(nodes[:1], mib=WARM_MIB, **servers.PIPELINED)
    before, disk = sum(node.cpu_seconds() for node in nodes), bench_machine.DiskUse(directory)
    bulk = produce(nodes[:1], mib=BULK_MIB, **servers.PIPELINED)[0]
    cpu = (sum(node.cpu_seconds() for node in nodes) - before) / (bulk["bytes"] / 1e9)
    return bulk["mb_per_s"], cpu, (disk.written_bytes() or math.nan) / len(nodes) / bulk["bytes"]


def run(options: argparse.Namespace) -> Table:
    figures = [Figure("kafka3", "produce rate", "MB/s", "Kafka", 1, at_least=True, digits=0), Figure("kafka3", "CPU a GB, all three", "s", "Kafka", 0.25),
               Figure("kafka3", "written by each node for a produced byte", "bytes", "", 1.1)]
    for _ in range(options.rounds):
        theirs = (math.nan,) * len(figures)
        if not options.against:
            with servers.Scratch() as directory, kafka(directory) as members:
                theirs = measure(members, directory)
        with servers.Scratch() as directory, bench_nodes.three(directory, True, 1, load.DEFAULTS | {"cluster.hand_back_ms": "86400000"}) as nodes:
            for figure, peer, own in zip(figures, theirs, measure(nodes, directory)):
                figure.add(peer, own)
    return Table("kafka3", f"three nodes against three of Apache Kafka {bench_kafka.VERSION}", [
        f"One partition with three replicas, acks=all, 64 KiB batches; {BULK_MIB} MiB after {WARM_MIB} MiB to warm up. "
        f"Kafka syncs nothing, and Sluice every record. Kafka runs on Java {bench_kafka.java_version()}. All processes share the cores and one disk.",
    ], figures)
