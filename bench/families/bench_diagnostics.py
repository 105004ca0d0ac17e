"""Logs against VictoriaLogs, and the look-up of traces. docs/reference/performance.md has the method."""
# mypy: disallow-untyped-defs
import argparse
import json
import math
import random
import statistics
import subprocess
import sys
import time

import bench_diagnostics_data as data
from bench_diagnostics_stores import Sluice, VictoriaLogs, require
from bench_figures import Figure, Table
from telemetry.programs import VICTORIA_LOGS

LINES, FEW_SPANS, MANY_SPANS = 500_000, 400_000, 12_000_000
FULL_PARTITION_BYTES = 64 << 20
SPANS_A_BATCH = data.BATCH * len(data.SERVICES)
SEARCHES = 5
ROWS = ["logs", "spans", "full"]
LOG_FIGURES = [(f"CPU to take in {LINES:,} lines", "s", 0.4), ("their disk space", "bytes a line", 1.1),
               ("CPU to find a part of a word", "s", 3), ("CPU to find a whole word", "s", None)]


def log_round(store: Sluice | VictoriaLogs, senders: list[list[bytes]]) -> tuple[list[float], list[str]]:
    """Returns the values of LOG_FIGURES, and the lines that were found."""
    with store:
        store.start()
        before = store.cpu()
        store.send("logs", senders)
        values = [store.stop() - before]
        store.start()
        require(store.line_count() == LINES, "lines are missing")
        store.settle()
        values.append(store.log_bytes() / LINES)
        for text in (data.RARE_PART, data.RARE_WORD):
            searches = [store.search(text, text == data.RARE_WORD) for _ in range(1 + SEARCHES)][1:]
            require(all(len(found) == LINES // data.RARE_EVERY for _, found in searches), f"a search for {text} has missed lines")
            values.append(statistics.median(used for used, _ in searches))
    return values, searches[0][1]


def send_spans(store: Sluice, batches: range) -> None:
    store.send("traces", (data.span_requests(service, batches) for service in data.SERVICES))


def partition_bytes(store: Sluice) -> list[int]:
    return [one["bytes"] for one in json.loads(store.cli("topic", "describe", "otlp_spans", "--output", "json")[1])["partitions"]]


def find_trace(store: Sluice, batches: int, nth: int) -> float:
    """Returns the CPU seconds."""
    used, said = store.cli("trace", data.trace_ids(random.Random(nth).randrange(batches))[0].hex(), "--output", "json")
    require([span["depth"] for span in json.loads(said)["spans"]] == list(range(data.SPANS_A_TRACE)), "a trace is not whole")
    return used


class Rows:
    def __init__(self, options: argparse.Namespace) -> None:
        self.rounds, self.with_peer = options.rounds, not options.against
        self.figures: dict[str, Figure] = {}
        self.notes: list[str] = []

    def add(self, name: str, unit: str, bound: float | None, value: float, peer: str = "", peer_value: float | None = None) -> None:
        figure = Figure("diagnostics", f"{name}, against {peer}" if peer else name, unit, peer, bound, digits=3 if unit == "s" else 1)
        self.figures.setdefault(name, figure).add(peer_value, value)

    def logs(self) -> None:
        senders = [data.log_requests(service, LINES // len(data.SERVICES)) for service in data.SERVICES]
        self.notes.append(f"A line has {sum(len(body) for bodies in senders for body in bodies) / LINES:.0f} bytes in a request.")
        for _ in range(self.rounds):
            peer = log_round(VictoriaLogs(), senders) if self.with_peer else None
            values, found = log_round(Sluice(), senders)
            peer_values, peer_found = peer or (values, found)
            require(found == peer_found, "the stores have found different lines")
            for figure, value, peer_value in zip(LOG_FIGURES, values, peer_values):
                self.add(*figure, value, "VictoriaLogs" if peer else "", peer_value)

    def spans(self) -> None:
        batches = math.ceil(FEW_SPANS / SPANS_A_BATCH)
        with Sluice() as store:
            store.start()
            before = store.cpu()
            send_spans(store, range(batches))
            self.add(f"CPU to take in {FEW_SPANS:,} spans", "s", None, store.cpu() - before)
            self.add("their space", "bytes a span", None, sum(partition_bytes(store)) / (batches * SPANS_A_BATCH))
            for nth in range(self.rounds):
                everything = store.cli("consume", "otlp_spans", output=subprocess.DEVNULL)[0]
                self.add("CPU to find a trace among them", "s", None, find_trace(store, batches, nth), "reading all", everything)

    def full(self) -> None:
        """Retention is raised, so that the topic has all spans and also full partitions."""
        batches = math.ceil(MANY_SPANS / SPANS_A_BATCH)
        with Sluice() as store:
            store.start()
            send_spans(store, range(1))
            store.cli("topic", "alter", "otlp_spans", "--set", f"retention.bytes={4 * FULL_PARTITION_BYTES}")
            send_spans(store, range(1, batches))
            while min(sizes := partition_bytes(store)) < FULL_PARTITION_BYTES:
                require(batches * SPANS_A_BATCH < 2 * MANY_SPANS, "the partitions don't fill; the disk may be too small")
                send_spans(store, range(batches, batches + 100))
                batches += 100
            self.notes.append(f"The full topic has {batches * SPANS_A_BATCH:,} spans, and {min(sizes) >> 20} MiB or more in each partition.")
            for nth in range(self.rounds):
                begun = time.perf_counter()
                self.add("CPU to find a trace in full partitions", "s", 2, find_trace(store, batches, nth))
                self.add("the time of that look-up", "s", 2, time.perf_counter() - begun)
                self.add("CPU to list the newest traces there", "s", None, store.cli("trace")[0])
            self.add("CPU to list traces with --errors, where none has one", "s", None, store.cli("trace", "--errors")[0])


def run(options: argparse.Namespace) -> Table:
    if unknown := set(options.tests or ()) - set(ROWS):
        sys.exit(f"bench: diagnostics has no row {', '.join(sorted(unknown))}; it has {', '.join(ROWS)}")
    rows = Rows(options)
    for name in options.tests or ROWS:
        getattr(rows, name)()
    return Table("diagnostics", "logs and traces", [
        f"{len(data.SERVICES)} services send OTLP in Protobuf, with {data.BATCH} items a request. The peer is VictoriaLogs {VICTORIA_LOGS}.",
        "The column 'broker' has the CPU of the broker, the gateway and the command line together.",
    ], list(rows.figures.values()), rows.notes)
