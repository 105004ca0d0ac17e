"""The latency of a view's put_if() without a conflict, against that of a publish to a compacted topic."""
# mypy: disallow-untyped-defs
import argparse

import bench_servers as servers
from bench_figures import Figure, Table
from bench_sdk import client

WRITES = 4_000


def put_if_latency(options: argparse.Namespace) -> Figure:
    figure = Figure("key_value", "put_if without a conflict: median", "µs", "a publish", 1.1, digits=0)
    for _ in range(options.rounds):
        with servers.Scratch() as directory:
            broker = servers.Broker(directory, options.journal_mib)
            medians = client("bench_sdk", broker, broker.native_port, mode="put_if", messages=WRITES)
            figure.add(medians["publish_us"], medians["put_if_us"])
            broker.stop()
    return figure


def run(options: argparse.Namespace) -> Table:
    return Table("key_value", f"Conditional writes, {WRITES} values of 128 B", [
        "One write at a time, with acks=all. Two clients take turns of 100 writes, each with a compacted topic of its own. "
        "A put_if ends when the view has the new value.",
    ], [put_if_latency(options)], [])
