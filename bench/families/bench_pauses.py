"""A failover as producers with their default settings see it. A client whose leader falls silent waits for its own time-out."""
import argparse
import itertools
import subprocess
import threading
import time
from collections.abc import Callable

import bench_failover
import bench_kafka
import bench_servers as servers
import cluster_site
from bench_failover import PARTITIONS
from bench_figures import Figure, Table
from confluent_kafka import Message, Producer, libversion

EVERY_S, LIMIT_S = 0.02, 400
Note = Callable[[int], None]


def note_lines(command: list, note: Note) -> None:
    process = servers.process.spawn(list(map(str, command)), subprocess.DEVNULL)
    assert process.stdout
    for line in process.stdout:
        note(int(line))


def java(site: cluster_site.Site, note: Note) -> None:
    note_lines([bench_kafka.java(), "-XX:TieredStopAtLevel=1", "-cp", bench_kafka.class_path(), servers.ROOT / "bench" / "Pauses.java",
                ",".join(node.address for node in site.nodes), PARTITIONS], note)


def librdkafka(site: cluster_site.Site, note: Note) -> None:
    def delivered(error: object, message: Message) -> None:
        if not error:
            note(message.partition())
    producer = Producer({"bootstrap.servers": ",".join(node.address for node in site.nodes), "enable.idempotence": True, "log_level": 0})
    for nth in itertools.count():
        producer.produce("bench", "x", partition=nth % PARTITIONS, on_delivery=delivered)
        producer.poll(0)
        time.sleep(EVERY_S / PARTITIONS)


def libsluice(site: cluster_site.Site, note: Note) -> None:
    """The command line shows no single acknowledgements, so a subscriber tells which records have come."""
    sluice = [str(site.program), "--broker", ",".join(node.ip for node in site.nodes)]
    threading.Thread(target=note_lines, args=([*sluice, "tail", "native", "--format", r"%p\n"], note), daemon=True).start()
    writer = subprocess.Popen([*sluice, "produce", "native", "--key-delimiter", ":"], stdin=subprocess.PIPE, stderr=subprocess.DEVNULL, bufsize=0)
    assert writer.stdin
    while True:
        writer.stdin.write(b"".join(b"%d:x\n" % key for key in range(8 * PARTITIONS)))
        time.sleep(EVERY_S)


class Watched:
    """Keeps the time of each partition's last record, and the longest pause of any."""

    def __init__(self, site: cluster_site.Site, client: Callable[[cluster_site.Site, Note], None]) -> None:
        self.last: dict[int, float] = {}
        self.longest = 0.0
        threading.Thread(target=client, args=(site, self.note), daemon=True).start()

    def note(self, partition: int) -> None:
        now = time.monotonic()
        self.longest = max(self.longest, now - self.last.get(partition, now))
        self.last[partition] = now

    def await_records(self) -> None:
        after = time.monotonic() + 0.2
        servers.process.wait_until(lambda: len(self.last) == PARTITIONS and min(self.last.values()) > after, "all partitions go on", LIMIT_S)


def measure() -> list[Figure]:
    figures = []
    with bench_failover.cluster() as site:
        site.join()
        for topic in ("bench", "native"):
            site.sluice("topic", "create", topic, "--partitions", str(PARTITIONS))
        clients = {f"Java {bench_kafka.VERSION}": Watched(site, java), f"librdkafka {libversion()[0]}": Watched(site, librdkafka),
                   "libsluice": Watched(site, libsluice)}
        for (name, (fault, _)), node in zip(bench_failover.faults_of(site).items(), itertools.cycle(site.nodes)):
            site.await_balance()
            for client in clients.values():
                client.await_records()
                client.longest = 0
            with fault(node):
                for title, client in clients.items():
                    client.await_records()
                    figures.append(Figure("pauses", f"after {name}, {title}", "ms", "", None, digits=0))
                    figures[-1].add(None, client.longest * 1000)
    return figures


def run(_: argparse.Namespace) -> Table:
    bench_kafka.class_path()  # the namespaces reach no repository
    return Table("pauses", "the longest pause of any partition, as producers see it", [
        "One failure of each kind. Each producer has its default settings, is idempotent, and writes to eight partitions every 20 ms.",
        "The figure of libsluice is from `sluice produce` to `sluice tail`, so it includes the subscriber's pause.",
    ], cluster_site.as_router(measure))
