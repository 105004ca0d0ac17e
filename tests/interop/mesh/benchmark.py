"""A moment of `./dev bench mesh`, without the row `build`. No call may fail, and the other figures don't count."""
import argparse
import sys
import unittest

from builds import HERE
from gateway.servers import envoy_program, nginx_program


class Benchmark(unittest.TestCase):
    needs = [nginx_program, envoy_program]

    def test_each_row_gives_its_figures(self):
        sys.path.append(str(HERE.parents[1] / "bench" / "families"))
        import bench_mesh
        table = bench_mesh.run(argparse.Namespace(tests=bench_mesh.ROWS, rounds=1, seconds=1, agents=3))
        self.assertEqual((len(table.figures), [figure.value for figure in table.figures if figure.unit == "calls"]), (13, [0, 0, 0]), table.plain())
