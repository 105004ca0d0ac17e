"""Apache Kafka as a peer: a node in KRaft mode with its defaults, which sync no record to disk, against a broker with its own.

Kafka comes from its artifacts in Maven's repository, once into the user's cache. Java is $JAVA_HOME, or `java` in the PATH. Both
servers get the same load in turn, and may use all cores.
"""
# mypy: disallow-untyped-defs
import argparse
import base64
import contextlib
import itertools
import os
import pathlib
import random
import re
import shutil
import socket
import subprocess
import sys
import time
import uuid
from typing import Any

import bench_load as load
import bench_servers as servers
import wire
from bench_figures import Figure, Table

VERSION = "4.3.1"
WARM_MIB, PARTITIONS, SMALL_BATCH, MANY_S = 2048, 1000, 1024, 10
# Kafka's own start script passes these flags to Java.
JAVA_FLAGS = ["-Xmx1G", "-Xms1G", "-server", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20", "-XX:InitiatingHeapOccupancyPercent=35",
              "-XX:+ExplicitGCInvokesConcurrent", "-Djava.awt.headless=true", "-Dorg.slf4j.simpleLogger.defaultLogLevel=error"]
SETTINGS = """\
process.roles=broker,controller
node.id=1
controller.quorum.bootstrap.servers=127.0.0.1:{controller}
listeners=PLAINTEXT://127.0.0.1:{port},CONTROLLER://127.0.0.1:{controller}
advertised.listeners=PLAINTEXT://127.0.0.1:{port}
controller.listener.names=CONTROLLER
log.dirs={directory}/data
offsets.topic.replication.factor=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
share.coordinator.state.topic.replication.factor=1
share.coordinator.state.topic.min.isr=1
"""


def java() -> str:
    home = os.environ.get("JAVA_HOME")
    found = f"{home}/bin/java" if home else shutil.which("java")
    if not found:
        sys.exit("bench: Kafka needs Java 17 or later: install one, or name its directory in $JAVA_HOME")
    return found


def java_version() -> str:
    said = subprocess.run([java(), "-version"], capture_output=True, text=True, check=True).stderr
    return re.findall(r'version "([\d.]+)', said)[0]


def class_path(artifact: str = "kafka_2.13") -> str:
    folder = servers.CACHE / f"{artifact}-{VERSION}"
    if not folder.exists():
        maven = shutil.which("mvn")
        if not maven:
            sys.exit("bench: Maven gets Kafka, and is not installed")
        print(f"bench: getting Apache Kafka {VERSION} into {folder}", file=sys.stderr)
        part = folder.with_name(folder.name + ".part")
        subprocess.run([maven, "-q", "-B", "-f", servers.ROOT / "tests" / "interop" / "java" / "pom.xml", "dependency:copy-dependencies",
                        f"-Dkafka.artifact={artifact}", f"-Dkafka.version={VERSION}", f"-DoutputDirectory={part}"], check=True)
        part.rename(folder)
    return f"{folder}/*"


def free_ports(count: int) -> list[int]:
    """Ports below the kernel's own range, because a new connection could take one of those before the server listens."""
    def is_free(port: int) -> bool:
        with contextlib.suppress(OSError), socket.create_server(("127.0.0.1", port)):
            return True
        return False

    return list(itertools.islice(filter(is_free, random.sample(range(20_000, 32_768), 1_000)), count))


def new_cluster_id() -> str:
    return base64.urlsafe_b64encode(uuid.uuid4().bytes).decode().rstrip("=")


class Kafka:
    """A node that serves when this returns."""
    settings = SETTINGS

    def __init__(self, directory: pathlib.Path) -> None:
        self.port, controller = free_ports(2)
        self.address = f"127.0.0.1:{self.port}"
        self.launch(directory, self.settings.format(directory=directory, port=self.port, controller=controller), new_cluster_id(), "--standalone")
        servers.process.wait_until(self.answers, "Kafka serves", 60)

    def launch(self, directory: pathlib.Path, settings: str, cluster: str, *flags: str) -> None:
        file = directory / "server.properties"
        file.write_text(settings)
        run = [java(), *JAVA_FLAGS, "-cp", class_path()]
        subprocess.run([*run, "kafka.tools.StorageTool", "format", *flags, f"--cluster-id={cluster}", "-c", str(file)],
                       check=True, stdout=subprocess.DEVNULL)
        with open(directory / "log", "wb") as log:
            self.process = servers.process.spawn([*run, "kafka.Kafka", str(file)], log)

    def answers(self) -> bool:
        if self.process.poll() is not None:
            sys.exit("bench: Kafka did not start")
        try:
            socket.create_connection(("127.0.0.1", self.port)).close()
            return True
        except OSError:
            return False

    def cpu_seconds(self) -> float:
        return servers.process.cpu_seconds(self.process.pid)

    def stop(self) -> None:
        self.process.kill()
        self.process.wait()
        assert self.process.stdout
        self.process.stdout.close()


class SyncingKafka(Kafka):
    """It syncs each batch before its acknowledgement, so it is as durable as a broker."""
    settings = SETTINGS + "log.flush.interval.messages=1\n"


class Sluice:
    """A broker with its defaults."""

    def __init__(self, directory: pathlib.Path) -> None:
        self.broker = load.broker(directory).start()
        self.port, self.address = self.broker.port, self.broker.address

    def cpu_seconds(self) -> float:
        return self.broker.cpu_seconds()

    def stop(self) -> None:
        self.broker.kill()


def make_topic(server: Any, name: str, partitions: int) -> Any:
    """Returns a connection, once every partition takes records."""
    connection = wire.Connection(server, load.LIMIT_S)
    load.create_topic(connection, name, partitions)
    frame = load.produce_frame(name, range(partitions), load.batch(100))
    error = True
    while error:
        connection.send(frame)
        reader = wire.Reader(connection.reply()[1])
        reader.number("i"), reader.text()
        errors = []
        for _ in range(reader.number("i")):
            reader.number("i")
            errors.append(reader.number("h"))
            reader.number("q"), reader.number("q")
        error = any(errors)
        time.sleep(0.1 if error else 0)
    return connection


def many_partitions(server: Any) -> float:
    """MB/s of requests with a small batch for each of the partitions, as producers with default settings send them."""
    connection = make_topic(server, "many", PARTITIONS)
    requests = load.Load(connection, [load.produce_frame("many", range(PARTITIONS), load.batch(SMALL_BATCH))])
    rate = 0.0
    for _ in range(2):  # the first time warms up
        begin, count = time.monotonic(), 0
        while time.monotonic() < begin + MANY_S:
            load.base_offsets(requests.step())
            count += 1
        rate = count * PARTITIONS * SMALL_BATCH / 1e6 / (time.monotonic() - begin)
    requests.finish()
    connection.close()
    return rate


def run(options: argparse.Namespace) -> Table:
    rate = Figure("kafka", "produce rate", "MB/s", "Kafka", 1.5, at_least=True, digits=0)
    cpu = Figure("kafka", "CPU a GB produced", "s", "Kafka", 0.3)
    many = Figure("kafka", f"{PARTITIONS:,} partitions, a batch of 1 KiB for each in a request", "MB/s", "Kafka", 20, at_least=True, digits=1)
    mib = max(1024, 3 * options.journal_mib)
    seen: dict[str, list[dict]] = {"Kafka": [], "broker": []}
    for _ in range(options.rounds):
        rates = []
        for name in seen:
            with servers.Scratch() as directory:
                server: Kafka | Sluice = Kafka(directory) if name == "Kafka" else Sluice(directory)
                make_topic(server, "bench", 1).close()
                bulk = servers.PIPELINED | {"topic": "bench", "cpus": os.sched_getaffinity(0)}
                servers.measured(server, directory, mib=WARM_MIB, **bulk)
                seen[name].append(servers.measured(server, directory, mib=mib, **bulk))
                rates.append(many_partitions(server))
                server.stop()
        rate.add(*(runs[-1]["mb_per_s"] for runs in seen.values()))
        cpu.add(*(runs[-1]["cpu_s_per_gb"] for runs in seen.values()))
        many.add(*rates)
    return Table("kafka", f"against Apache Kafka {VERSION}", [
        f"Both with their defaults, so Kafka syncs nothing and Sluice every record. Kafka is one node in KRaft mode on Java {java_version()}. "
        f"1 KiB records in 64 KiB batches, acks=all, {servers.PIPELINED['in_flight']} requests in flight; {mib} MiB after {WARM_MIB} MiB to warm up. "
        "Servers and load share all cores.",
    ], [rate, cpu, many], [servers.what_limits(name, runs) for name, runs in seen.items()])
