"""Draws the chart of docs/reference/performance.md: each rate as a multiple of another product's rate in the same rounds."""
# mypy: disallow-untyped-defs
import json
import math
import pathlib
from xml.sax.saxutils import escape

from bench_figures import Figure

# The other peers are floors, or Sluice under another load.
PRODUCTS = {"Kafka", "nats-server", "JetStream", "RabbitMQ", "etcd", "nginx", "Envoy", "Traefik", "nchan", "docker-registry", "rclone"}
WIDTH, LABELS, RIGHT, TOP, ROW = 960, 520, 60, 64, 22  # pixels
AHEAD, BEHIND, INK = "#2f7d5b", "#b4452f", "#222"


def in_words(machine: dict) -> str:
    return "{cores} cores of {cpu}, {memory_gib:g} GiB, kernel {kernel}, {file_system}.".format(**machine)


def label_of(figure: Figure) -> str:
    return f"{figure.family}: {figure.name.removesuffix(f', against {figure.peer}')}, against {figure.peer}"


def text(x: float, y: float, words: str, anchor: str = "start") -> str:
    return f'<text x="{x:.0f}" y="{y:.0f}" text-anchor="{anchor}" fill="{INK}">{escape(words)}</text>'


def line(x1: float, y1: float, x2: float, y2: float, colour: str) -> str:
    return f'<line x1="{x1:.1f}" y1="{y1:.1f}" x2="{x2:.1f}" y2="{y2:.1f}" stroke="{colour}"/>'


def draw(figures: list[Figure], machine: str) -> str:
    """Returns an SVG. Its scale is logarithmic, so that half and twice the rate look equally far from 1."""
    rates = sorted((one for one in figures if one.at_least and one.peer in PRODUCTS), key=lambda one: -one.held)
    powers = [math.log2(ratio) for one in rates for ratio in one.ratios]
    least, most = math.floor(min([-1.0, *powers])), math.ceil(max([1.0, *powers]))
    bottom = TOP + ROW * len(rates)

    def x_of(ratio: float) -> float:
        return LABELS + (WIDTH - LABELS - RIGHT) * (math.log2(ratio) - least) / (most - least)

    parts = [text(12, 20, "Sluice's rate as a multiple of the other product's. A bar is the median of the rounds, and its line is their range."),
             text(12, 38, machine)]
    for tick in (2.0 ** power for power in range(least, most + 1)):
        parts += [line(x_of(tick), TOP - 6, x_of(tick), bottom, INK if tick == 1 else "#ddd"), text(x_of(tick), bottom + 16, f"{tick:g} x", "middle")]
    for nth, one in enumerate(rates):
        middle = TOP + ROW * (nth + 0.5)
        left, right = sorted((x_of(1), x_of(one.held)))
        parts += [text(LABELS - 12, middle + 4, label_of(one), "end"),
                  f'<rect x="{left:.1f}" y="{middle - 7:.1f}" width="{right - left:.1f}" height="14" fill="{AHEAD if one.held >= 1 else BEHIND}"/>',
                  line(x_of(one.ratios[0]), middle, x_of(one.ratios[-1]), middle, INK),
                  text(WIDTH - 12, middle + 4, f"{one.held:.2f}", "end")]
    return "\n".join([f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{bottom + 28}" font-family="sans-serif" font-size="12">',
                      '<rect width="100%" height="100%" fill="#fff"/>', *parts, "</svg>\n"])


def draw_saved(files: list[pathlib.Path]) -> str:
    """Draws the results that `--json` has saved. Raises ValueError for a file that is unreadable, or of another machine."""
    figures: list[Figure] = []
    machines: set[str] = set()
    for file in files:
        try:
            saved = json.loads(file.read_text())
            machines.add(in_words(saved["machine"]))
            figures += [Figure.from_json(one) for family in saved["families"] for one in family["figures"]]
        except (OSError, ValueError, KeyError, TypeError) as error:
            raise ValueError(f"{file} has no results of `./dev bench --json`: {error!r}") from None
        if len(machines) > 1:
            raise ValueError(f"{file} comes from another machine than {files[0]}; draw one chart for each")
    return draw(figures, machines.pop())
