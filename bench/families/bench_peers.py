"""Gives one load to both of Kafka's kinds and to a broker, and collects the figures. All have their defaults, and share the cores."""
# mypy: disallow-untyped-defs
import argparse
import pathlib
from collections.abc import Callable

import bench_java
import bench_kafka
from bench_figures import Figure

KAFKA, SYNCING, FLOOR, BROKER = "Kafka", "Kafka that syncs", "the floor", "broker"
KINDS: dict[str, bench_java.Kind] = {KAFKA: bench_kafka.Kafka, SYNCING: bench_kafka.SyncingKafka, BROKER: bench_kafka.Sluice}
HOW = f"Kafka {bench_kafka.VERSION} syncs nothing by default. '{SYNCING}' has log.flush.interval.messages=1. Servers and load share all cores."
Results = dict[str, dict[str, float]]


def measure(options: argparse.Namespace, load: Callable[[bench_java.Server, pathlib.Path], dict[str, float]],
            names: tuple[str, ...] = tuple(KINDS)) -> Results:
    """The results by server. `--against` needs no peers, so the broker stands in for them."""
    results = {}
    for name in [BROKER] if options.against else names:
        with bench_java.serving(KINDS[name]) as (server, directory):
            results[name] = load(server, directory)
    return {KAFKA: results[BROKER]} | results


class Figures:
    def __init__(self, family: str) -> None:
        self.family = family
        self.by_name: dict[str, Figure] = {}

    def add(self, name: str, unit: str, bound: float | None, results: Results, key: str) -> None:
        """The bound is for Kafka with its defaults."""
        is_rate = unit.endswith("/s")
        for peer, title, its_bound in ((KAFKA, name, bound), *((other, f"{name}, against {other}", None) for other in (SYNCING, FLOOR))):
            if peer in results:
                figure = Figure(self.family, title, unit, peer, its_bound, at_least=is_rate, digits=0 if is_rate else 2)
                self.by_name.setdefault(title, figure).add(results[peer][key], results[BROKER][key])
