"""Runs classes of tests that need foreign programs, each in a network with only loopback.

A class lists the functions that fetch its programs in `needs`. They run first, while there is still a network.
"""
import os
import unittest
from concurrent.futures import ThreadPoolExecutor

import runner
import surroundings
from builds import Missing
from workers import USUAL_CORES

WORKERS = 4


def fetch(case):
    try:
        for need in case.needs:
            need()
    except Missing as error:
        unittest.skip(str(error))(case)


def run(modules, is_quick, sluiced, *names):
    """A name chooses the tests whose ids contain it. The name `quick` chooses the ids that `is_quick` accepts."""
    tests = [test for test in runner.each_test(map(unittest.TestLoader().loadTestsFromModule, modules))
             if not names or any(is_quick(test.id()) if name == "quick" else name in test.id() for name in names)]
    with ThreadPoolExecutor(WORKERS) as pool:
        list(pool.map(fetch, set(map(type, tests))))
    for name in [name for name in os.environ if not surroundings.KEPT.fullmatch(name)]:
        del os.environ[name]
    os.environ.update(surroundings.FIXED, SLUICED=os.path.realpath(sluiced))
    return runner.run(runner.in_order(tests), WORKERS * USUAL_CORES)
