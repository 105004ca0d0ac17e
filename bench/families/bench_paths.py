"""What a record costs on the three main paths, in plaintext and without a login: `./dev bench paths --against SLUICED`.

It shows whether a change slows down users who do not use it. Callgrind counts the instructions, so the machine's noise
hardly changes them. Each request has one record and waits for its answer, which gives work per request the most weight.
"""
# mypy: disallow-untyped-defs
import argparse
import pathlib
import re
import subprocess
from collections.abc import Callable

import bench_load
import bench_servers as servers
from bench_fetch import STILL, consume
from bench_figures import Figure, Table

RECORD_BYTES = 1024
COUNTED_MIB, RATE_MIB = 4, 512


class CountedBroker(servers.Broker):
    """A broker under Callgrind."""

    def command(self) -> list[str]:
        program, *arguments = super().command()
        stripped = str(self.directory / "sluiced")  # Debian 12's Valgrind cannot read Clang's debug information
        subprocess.run(["strip", "--strip-debug", "-o", stripped, program], check=True)
        return ["valgrind", "-q", "--tool=callgrind", f"--callgrind-out-file={self.directory}/counts", stripped, *arguments]

    def count(self, work: Callable[[], float]) -> float:
        """The instructions of all threads, for each of the records that `work` says it has moved."""
        assert self.process
        control = ["callgrind_control", str(self.process.pid)]
        subprocess.run([*control, "--zero"], check=True, capture_output=True)
        records = work()
        subprocess.run([*control, "--dump"], check=True, capture_output=True)
        (dump,) = self.directory.glob("counts.*")
        total = int(re.findall(r"^summary: (\d+)", dump.read_text(), re.MULTILINE)[0])
        dump.unlink()
        return total / records


def publish(broker: servers.Broker, **options: object) -> dict:
    assert broker.process
    return servers.end_load(servers.start_load("bench_messaging", broker.native_port, server=broker.process.pid, **options))


def instructions(directory: pathlib.Path) -> dict[str, float]:
    broker = CountedBroker(directory, 32, settings=STILL)
    broker.topic("bench")
    topics = iter(("first", "second"))
    paths: dict[str, Callable[[], float]] = {
        "produce": lambda: servers.measured(broker, directory, mib=COUNTED_MIB)["bytes"] / RECORD_BYTES,
        "fetch": lambda: consume(broker, mib=COUNTED_MIB - 1, max_kib=1)["fetches"],
        "publish": lambda: publish(broker, mode="durable", topic=next(topics), size=RECORD_BYTES, publishers=1, warm=0,
                                   seconds_tenths=20)["messages"],
    }
    for work in paths.values():
        work()  # the first run loads code and allocates memory
    counted = {name: broker.count(work) for name, work in paths.items()}
    broker.stop()
    return counted


def rates(directory: pathlib.Path, journal_mib: int) -> dict[str, float]:
    broker = servers.Broker(directory, journal_mib)
    broker.topic("bench")
    seen = {"memory": bench_load.resident_mib(broker)}
    for _ in range(2):  # the first run warms up the broker, and the page cache
        seen["produce"] = servers.measured(broker, directory, mib=RATE_MIB, **servers.PIPELINED)["mb_per_s"]
    for _ in range(2):
        seen["fetch"] = consume(broker, mib=RATE_MIB - 1)["mb_per_s"]
    seen["publish"] = publish(broker, mode="full", topic="native", seconds_tenths=15)["per_second"]
    broker.stop()
    return seen


def run(options: argparse.Namespace) -> Table:
    counts = {path: Figure("paths", f"{path}: a record", "instructions", "", None, digits=0)
              for path in ("produce", "fetch", "publish")}
    others = {"produce": Figure("paths", "produce: rate", "MB/s", "", None, digits=0),
              "fetch": Figure("paths", "fetch: rate", "MB/s", "", None, digits=0),
              "publish": Figure("paths", "publish: rate", "messages/s", "", None, digits=0),
              "memory": Figure("paths", "resident before the first record", "MiB", "", None, digits=1)}
    for _ in range(options.rounds):
        with servers.Scratch() as directory:
            for name, value in instructions(directory).items():
                counts[name].add(0, value)
        with servers.Scratch() as directory:
            for name, value in rates(directory, options.journal_mib).items():
                others[name].add(0, value)
    return Table("paths", "produce, fetch and native publish in plaintext", [
        "Instructions: user space of all threads, one record of 1 KiB in flight. Publishing includes one subscriber.",
        f"Rates: {RATE_MIB} MiB of 64 KiB batches, and messages of 128 B in a memory topic.",
    ], [*counts.values(), *others.values()])
