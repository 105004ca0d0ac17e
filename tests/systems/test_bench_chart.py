"""The chart of `./dev bench --chart` shows the rates against other products, the bad ones too."""
import json
import pathlib
import sys
import tempfile
import unittest
from xml.etree import ElementTree

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "bench" / "families"))
import bench_chart  # noqa: E402
from bench_figures import Figure, Table  # noqa: E402


def drawn(*figures):
    svg = ElementTree.fromstring(bench_chart.draw(list(figures), "2 cores"))
    return [one.text for one in svg.findall("{*}text")], [one.attrib for one in svg.findall("{*}rect")[1:]]


def rate(name, peer, *rounds):
    return Figure("bulk", name, "MB/s", peer, 1, at_least=True, rounds=list(rounds))


class Chart(unittest.TestCase):
    def test_half_and_twice_the_rate_lie_on_both_sides_of_one(self):
        texts, (ahead, behind) = drawn(rate("slow", "Kafka", (10, 5)), rate("<fast>", "Kafka", (10, 10), (10, 20), (10, 80)))
        self.assertEqual(texts[-4:], ["bulk: <fast>, against Kafka", "2.00", "bulk: slow, against Kafka", "0.50"])
        self.assertEqual((ahead["width"], ahead["fill"], behind["fill"]), (behind["width"], bench_chart.AHEAD, bench_chart.BEHIND))
        self.assertAlmostEqual(float(behind["x"]) + float(behind["width"]), float(ahead["x"]), delta=0.2)

    def test_floors_and_costs_are_left_out(self):
        cost = Figure("bulk", "CPU a GB", "s", "Kafka", 1, rounds=[(4, 1)])
        self.assertEqual(drawn(rate("writes", "floor", (10, 5)), cost)[1], [])


class SavedResults(unittest.TestCase):
    MACHINE = {"cores": 2, "cpu": "EPYC", "memory_gib": 8, "kernel": "6.1", "file_system": "ext4"}

    def saved(self, figure, **machine):
        file = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "results.json"
        file.write_text(json.dumps({"machine": self.MACHINE | machine, "families": [Table("bulk", "", [], [figure]).as_json()]}))
        return file

    def test_several_runs_give_the_chart_of_one(self):
        figures = [rate("slow", "Kafka", (10, 5)), rate("fast", "Kafka", (10, 10), (10, 80))]
        self.assertEqual(bench_chart.draw_saved([self.saved(one) for one in figures]), bench_chart.draw(figures, bench_chart.in_words(self.MACHINE)))

    def test_another_machine_and_another_kind_of_file_are_refused(self):
        figure = rate("slow", "Kafka", (10, 5))
        with self.assertRaisesRegex(ValueError, "comes from another machine"):
            bench_chart.draw_saved([self.saved(figure), self.saved(figure, cores=4)])
        with self.assertRaisesRegex(ValueError, "test_bench_chart.py has no results"):
            bench_chart.draw_saved([pathlib.Path(__file__)])


if __name__ == "__main__":
    unittest.main()
