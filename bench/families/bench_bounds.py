"""What clients that behave feel of those who send, ask for or hold too much: the tests of the bounds
(`tests/process/bounds`) at full size, one after the other.

Memory is judged by the tests themselves, and one that fails ends the family. Here is p99, alone and beside; and beside it
what the disk alone takes for a small durable write at the same time, which no broker could better.
"""
import json
import os
import subprocess
import sys
import tempfile

import bench_servers as servers
from bench_figures import Figure, Table

BOUND = 3.0
BOUNDED = ("produce", "fetch")


def run_tests(names):
    """The lines that the tests wrote, in their order."""
    with tempfile.NamedTemporaryFile("r", prefix="sluice-bounds-") as lines:
        environment = os.environ | {"SLUICE_BOUNDS": "full", "SLUICE_BOUNDS_JSON": lines.name}
        tests = subprocess.run([servers.ROOT / "tests/process/run_all", os.environ["SLUICED"], *names], env=environment)
        if tests.returncode != 0:
            sys.exit("bench: a bound was not held, see above")
        return [json.loads(line) for line in lines]


def run(options):
    lines = run_tests([name for name in options.tests or ["test_bounds"]])
    figures: dict[str, Figure] = {}
    peaks: dict[str, str] = {}
    for line in lines:
        case = line["case"].removeprefix("test_").replace("_", " ")
        if not line["apart"]:
            peaks[case] = f"{case}: {line['scale']}; {line['peak_mib']:.0f} MiB resident at most, of {line['bound_mib']}"
            continue
        for what, (alone, beside) in line["p99_us"].items():
            name = f"{case}: {what}, p99"
            bound = BOUND if what in BOUNDED else None
            figures.setdefault(name, Figure("bounds", name, "us", "alone", bound, digits=0)).add(max(alone, 1), beside)
    return Table("bounds", "clients that behave, beside those that don't", [
        "The broker has one shard and a core of its own. All clients are on another core. Two of them behave well: they write "
        "and read back a record of 1 KiB at a time, and the abusive ones give way to them. Budgets and sizes are those of "
        "`tests/process/bounds`. 'The disk alone' is a process without a broker that writes 4 KiB durably over an old "
        "block at the same time.",
    ], list(figures.values()), list(peaks.values()))
