"""Measures the memory, descriptors and disk space of the nodes and gateways, and says how much they have grown."""
import collections
import pathlib
import re
import statistics

MOST_GROWTH = 0.05
MIB = 1 << 20
PART = ", of which "  # such a figure only explains another one


def of_process(name, pid):
    status = pathlib.Path(f"/proc/{pid}/status").read_text()
    total, mapped = (int(re.search(rf"{field}:\s+(\d+) kB", status)[1]) / 1024 for field in ("VmRSS", "RssFile"))
    return {f"{name}: MiB of memory": total, f"{name}{PART}mapped files": mapped,
            f"{name}: descriptors": len(list(pathlib.Path(f"/proc/{pid}/fd").iterdir()))}


class Growth:
    """Compares the median of the last sixth of the samples with that of the first sixth, because retention and compaction make waves."""

    def __init__(self):
        self.samples = collections.defaultdict(list)

    def add(self, sample):
        for name, value in sample.items():
            self.samples[name].append(value)

    def ends(self):
        return {name: (statistics.median(values[:max(len(values) // 6, 1)]), statistics.median(values[-max(len(values) // 6, 1):]))
                for name, values in self.samples.items()}

    def table(self):
        return "\n".join(f"{name:36}{early:9.1f}{late:9.1f}{late / early - 1:+9.1%}   {self.course(name)}" for name, (early, late) in self.ends().items())

    def course(self, name):
        """The medians of all sixths tell a leak from a cache that fills."""
        values, step = self.samples[name], max(len(self.samples[name]) // 6, 1)
        return " ".join(f"{statistics.median(values[at:at + step]):.1f}" for at in range(0, len(values) - step + 1, step))

    def too_much(self):
        return [name for name, (early, late) in self.ends().items() if PART not in name and late >= early * (1 + MOST_GROWTH)]
