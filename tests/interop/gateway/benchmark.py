"""A moment of `./dev bench gateway`. Its own checks must pass, and its figures don't count. The row `durable` needs a program of bench/."""
import argparse
import sys
import unittest

from builds import HERE
from gateway.servers import envoy_program, nginx_program, traefik_program


class Benchmark(unittest.TestCase):
    needs = [nginx_program, envoy_program, traefik_program]

    def test_each_row_gives_its_figures(self):
        sys.path.append(str(HERE.parents[1] / "bench" / "families"))
        import bench_gateway
        rows = [row for row in bench_gateway.ROWS if row != "durable"]
        table = bench_gateway.run(argparse.Namespace(tests=rows, rounds=1, seconds=0.5, streams=1100, against=None))
        self.assertEqual([figure.value > 0 for figure in table.figures], [True] * 14, table.plain())
