"""Two brokers in turn: `./dev bench FAMILY... --against PATH/TO/sluiced`.

Each round runs a family once with either binary, and the next round in the other order. A figure is the ratio of this
build's value to the other one's, round by round. A figure is called better or worse only if every round agrees; otherwise
the machine's noise explains the difference.
"""
# mypy: disallow-untyped-defs
import argparse
import contextlib
import importlib
import math
import os
import pathlib
from collections.abc import Iterator

import bench_servers  # noqa: F401 (it sets SLUICED to this build)
from bench_figures import Figure, Table

WITHOUT_BROKER = {"micro"}


@contextlib.contextmanager
def brokers_run(binary: str) -> Iterator[None]:
    """Brokers that start within this context run `binary`."""
    before = os.environ["SLUICED"]
    os.environ["SLUICED"] = binary
    try:
        yield
    finally:
        os.environ["SLUICED"] = before


def one_round(family: str, options: argparse.Namespace, binary: str) -> dict[str, Figure]:
    """The family's figures by name, taken once."""
    single = argparse.Namespace(**vars(options) | {"rounds": 1})
    with brokers_run(binary):
        table: Table = importlib.import_module(f"bench_{family}").run(single)
    return {figure.name: figure for figure in table.figures}


def ratio(other: float, this: float) -> float:
    """A count can be zero, and a difference negative. Then the result says only which value is larger."""
    if min(other, this) > 0:
        return this / other
    return math.inf if this > other else 0 if this < other else 1


class Comparison(Figure):
    """This build's value over the other binary's."""

    @property
    def ratios(self) -> list[float]:
        return sorted(ratio(other, this) for other, this in self.rounds)

    @property
    def verdict(self) -> str:
        least, largest = self.ratios[0], self.ratios[-1]
        if least <= 1 <= largest:
            return "level"
        more_is_better = self.unit.endswith(("/s", "/CPU s"))
        return "better" if (least > 1) == more_is_better else "WORSE"


def run(family: str, options: argparse.Namespace, other: pathlib.Path) -> Table:
    """The family's figures of both binaries, as ratios."""
    binaries = {"other": str(other), "this": os.environ["SLUICED"]}
    compared: dict[str, Comparison] = {}
    for nth in range(options.rounds):
        order = sorted(binaries, reverse=nth % 2 == 1)
        taken = {name: one_round(family, options, binaries[name]) for name in order}
        for name, figure in taken["this"].items():
            row = compared.setdefault(name, Comparison(family, name, figure.unit, "other", None, digits=figure.digits))
            row.add(taken["other"][name].value, figure.value)
    return Table(family, f"this build against {other}", [
        f"{options.rounds} rounds with both binaries, in alternating order.",
        "'peer' is the other binary. The ratio is this build's value over its value.",
    ], list(compared.values()))
