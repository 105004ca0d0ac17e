"""Runs the loads of bench/Loads.java and Kafka's own tools, against Apache Kafka or a broker."""
# mypy: disallow-untyped-defs
import contextlib
import pathlib
import sys
from collections.abc import Iterator

import bench_kafka
import bench_servers as servers

Server = bench_kafka.Kafka | bench_kafka.Sluice
Kind = type[bench_kafka.Kafka] | type[bench_kafka.Sluice]
PEER_AND_BROKER: tuple[Kind, Kind] = bench_kafka.Kafka, bench_kafka.Sluice


@contextlib.contextmanager
def serving(kind: Kind) -> Iterator[tuple[Server, pathlib.Path]]:
    """A new server, and its directory."""
    with servers.Scratch() as directory:
        server = kind(directory)
        try:
            yield server, directory
        finally:
            server.stop()


@contextlib.contextmanager
def running(*command: object) -> Iterator[Iterator[str]]:
    """The lines that a program prints. The end of the context kills it."""
    with servers.process.spawn(list(map(str, command)), None) as program:
        def lines() -> Iterator[str]:
            yield from (line.decode() for line in program.stdout)
            sys.exit(f"bench: {command[0]} ended early, with {program.wait()}")
        try:
            yield lines()
        finally:
            program.kill()


@contextlib.contextmanager
def java(artifact: str, *words: object) -> Iterator[Iterator[str]]:
    class_path = bench_kafka.class_path(artifact)
    with servers.Scratch() as directory, running(bench_kafka.java(), "-Xmx512M", "-Dorg.slf4j.simpleLogger.defaultLogLevel=error",
                                                 f"-Djava.io.tmpdir={directory}", "-cp", class_path, *words) as lines:
        yield lines


def load(server: Server, topic: str, *words: object) -> contextlib.AbstractContextManager[Iterator[str]]:
    return java("kafka-streams", servers.ROOT / "bench" / "Loads.java", server.address, topic, *words)


def result_of(server: Server, topic: str, *words: object) -> float:
    """Runs a load until it prints its number."""
    with load(server, topic, *words) as lines:
        return float(next(lines))
