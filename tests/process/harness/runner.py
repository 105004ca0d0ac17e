"""Runs the tests of real processes: ours (tests/process), those with foreign clients (tests/interop), and those with the
data of released versions (tests/released).

A name picks the tests of a folder or file (`cli`, `tests/process/cli`). Any other name picks the tests whose
`module.Class.test` contains it (`test_crash`, `kcat`). Without a name all tests run.

Classes run side by side in one pool, as far as the machine has the cores that they declare. A usual class takes half a core, and
SLUICE_TEST_WORKERS sets another number of these. Most tests of bounds take all cores, and run last. Each test starts its own brokers, on ports that the kernel picks.

The first line is `running N tests`, and the last is `N passed, N failed[, N skipped]`. The exit status is 1 if a test
failed or all were skipped, and 2 if the arguments are wrong.
"""
# mypy: disallow-untyped-defs
import argparse
import itertools
import os
import pathlib
import signal
import sys
import unittest
from typing import Iterable, Iterator, NamedTuple

import surroundings
import tiers
import unit_tests
from workers import ALL_CORES, FAILED, OK, SKIPPED, USUAL_CORES, Pool, cores_of

ROOT = pathlib.Path(__file__).resolve().parents[3]
# The classes whose ids begin so take longest. They start first, so that no worker is left alone with one at the end.
LONG = ("test_cluster_", "test_cli_backup.", "test_cli_records.", "test_cli_bench.", "test_crash.", "test_tls.", "test_groups.",
        "test_lossy_network.", "test_full_disk.", "test_discovery_http.", "test_each_other.")


class Found(NamedTuple):
    test: unittest.TestCase
    file: pathlib.Path


def each_test(suite: Iterable) -> Iterator[unittest.TestCase]:
    for item in suite:
        if isinstance(item, unittest.TestSuite):
            yield from each_test(item)
        else:
            yield item


def find_tests(folders: list[pathlib.Path]) -> list[Found]:
    """Loads the tests of the folders and their subfolders. A module that cannot be imported becomes one failing test."""
    found = []
    for file in files_of(folders):
        suite = unittest.TestLoader().discover(str(file.parent), pattern=file.name)
        found += [Found(test, file) for test in each_test(suite)]
    return found


def files_of(folders: list[pathlib.Path]) -> list[pathlib.Path]:
    return [file for folder in folders for file in sorted([*folder.glob("test_*.py"), *folder.glob("*/test_*.py")])]


def named(name: str, found: list[Found]) -> list[Found]:
    """A folder wins over a part of an id, because `cli` shall not pick every test of a client."""
    for base in (ROOT / "tests" / "process", ROOT / "tests", ROOT, pathlib.Path.cwd()):
        path = (base / name).resolve()
        if below := [one for one in found if one.file.is_relative_to(path)]:
            return below
    # The id of a module that cannot be imported ends with the module's name.
    return [one for one in found if name in one.test.id() or one.test.id().endswith("_FailedTest." + name.split(".")[0])]


def in_order(tests: Iterable[unittest.TestCase]) -> list[list[unittest.TestCase]]:
    classes = [list(group) for _, group in itertools.groupby(tests, key=type)]
    return sorted(classes, key=lambda group: (cores_of(group[0]) == ALL_CORES, -getattr(group[0], "cost", 0),
                                              not group[0].id().startswith(LONG), -len(group)))


def make_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="run_all", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter,
                                     usage="%(prog)s PATH/TO/sluiced [options] [name...]\n       %(prog)s --list [options] [name...]")
    parser.add_argument("words", nargs="*", help=argparse.SUPPRESS)
    parser.add_argument("--list", action="store_true", help="print the ids of the tests, and run none")
    parser.add_argument("--tier", choices=(*tiers.TIERS, "none"), help="only the tests of this tier (harness/tiers.py)")
    parser.add_argument("--unit-tests", type=pathlib.Path, metavar="FILE", help="also run these test programs (harness/unit_tests.py)")
    parser.add_argument("--browser", action="store_true", help="the tests of the console's pages (tests/console) instead")
    return parser


def core_count(parser: argparse.ArgumentParser) -> float:
    if not (text := os.environ.get("SLUICE_TEST_WORKERS")):
        return len(os.sched_getaffinity(0))
    if not text.isdecimal() or int(text) == 0:
        parser.error(f"SLUICE_TEST_WORKERS is '{text}'; set it to a number above 0")
    return int(text) * USUAL_CORES


def run(classes: list[list[unittest.TestCase]], cores: float) -> int:
    """Returns the exit status. After a signal, the process ends by that signal."""
    pool = Pool()
    print(f"running {sum(map(len, classes))} tests", flush=True)
    pool.run(classes, cores)
    if pool.interrupted_by:
        print(f"run_all: {signal.Signals(pool.interrupted_by).name} has ended the run", file=sys.stderr, flush=True)
        signal.signal(pool.interrupted_by, signal.SIG_DFL)
        signal.raise_signal(pool.interrupted_by)
    passed, failed, skipped = (pool.names[outcome] for outcome in (OK, FAILED, SKIPPED))
    for name in failed:
        print(f"failed: {name}")
    print(f"{len(passed)} passed, {len(failed)} failed" + (f", {len(skipped)} skipped" if skipped else ""), flush=True)
    return 1 if failed or skipped and not passed else 0


def main(folders: list[pathlib.Path], browser_folders: list[pathlib.Path]) -> int:
    surroundings.restart_with_plain_environment()
    parser = make_parser()
    options = parser.parse_intermixed_args()
    names, cores = list(options.words), core_count(parser)
    if names and os.path.isfile(names[0]) and os.access(names[0], os.X_OK):
        os.environ["SLUICED"] = os.path.realpath(names.pop(0))
    elif options.tier == "none":
        names.clear()  # unit tests need no broker, so it may not be built yet
    elif not options.list:
        parser.error(f"{names[0]} is not a program" if names else "the path of sluiced is missing")
    # Tests import each other by bare names. A module wins over a folder of the same name, because no folder is a package.
    sys.path += sorted({str(file.parent) for file in files_of(folders)})
    found = [] if options.tier == "none" else find_tests(browser_folders if options.browser else folders)
    if not found and not options.unit_tests:
        parser.error("there are no tests")
    picked = {name: {one.test.id() for one in named(name, found)} for name in names}
    if unknown := [name for name in names if not picked[name]]:
        print(f"run_all: no test matches {', '.join(map(repr, unknown))}; `run_all --list` shows all tests", file=sys.stderr)
        return 2
    tests = [one.test for one in found if not names or any(one.test.id() in ids for ids in picked.values())]
    tests = [test for test in tests if options.tier in (None, tiers.tier_of(test.id()))]
    classes = in_order([*tests, *(unit_tests.load(options.unit_tests) if options.unit_tests else [])])
    if options.list:
        signal.signal(signal.SIGPIPE, signal.SIG_DFL)  # for `run_all --list | head`
        print("".join(f"{test.id()}\n" for group in classes for test in group), end="")
        return 0
    return run(classes, cores)
