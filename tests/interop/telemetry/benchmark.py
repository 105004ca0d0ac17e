"""One round of the short rows of `./dev bench diagnostics`. Its own checks must pass, and its figures don't count."""
import argparse
import sys
import unittest

from builds import HERE
from telemetry.programs import victoria_logs_program


class Benchmark(unittest.TestCase):
    needs = [victoria_logs_program]

    def test_each_row_gives_its_figures(self):
        sys.path.append(str(HERE.parents[1] / "bench" / "families"))
        import bench_diagnostics
        table = bench_diagnostics.run(argparse.Namespace(tests=["logs", "spans"], rounds=1, against=None))
        self.assertEqual([figure.value > 0 for figure in table.figures], [True] * 7, table.plain())
