"""A moment of `./dev bench images`, without the row `build`. Only the figure that needs no clock counts."""
import argparse
import sys
import unittest

from builds import HERE
from images.programs import crane_prefix, docker_registry_program


class Benchmark(unittest.TestCase):
    needs = [docker_registry_program, crane_prefix]

    def test_each_row_gives_its_figures(self) -> None:
        sys.path.append(str(HERE.parents[1] / "bench" / "families"))
        import bench_images
        table = bench_images.run(argparse.Namespace(tests=bench_images.ROWS, rounds=1, seconds=1, blob_mib=64))
        [read_percent] = [figure.value for figure in table.figures if "compaction" in figure.name]
        self.assertTrue(0.5 < read_percent < 4, table.plain())  # the node's other reads weigh more beside so small a bucket
