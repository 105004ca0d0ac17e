"""The registry against docker-registry, and the cost of buckets for others. docs/reference/performance.md has the method."""
# mypy: disallow-untyped-defs
import argparse
import contextlib
import os
import pathlib
import re
import statistics
import sys
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

import bench_load
import bench_nodes
import bench_servers as servers
from bench_figures import Figure, Table
from bench_images_site import Blob, ImageSite, Registry
from broker import wait_until

ROWS = ["transfer", "beside", "compaction"]
PEER = "docker-registry"
RECORDS_A_SECOND = 500
Step = Callable[[Registry, Blob], None]


def drop_from_page_cache(folder: pathlib.Path) -> None:
    for path in folder.rglob("*"):
        if path.is_file() and path.parent != folder:
            with contextlib.suppress(FileNotFoundError), open(path, "rb") as file:
                os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def settle(registry: Registry) -> None:
    """Waits for the work that follows an answer, such as a checkpoint."""
    def is_idle() -> bool:
        before = registry.cpu_seconds()
        time.sleep(0.2)
        return registry.cpu_seconds() - before < 0.01
    wait_until(is_idle, "the registry is idle", bench_nodes.LIMIT_S)
    os.sync()


def measure(step: Step, registry: Registry, blob: Blob) -> tuple[float, float]:
    """Returns MB/s, and CPU seconds a GB."""
    cpu, began = registry.cpu_seconds(), time.monotonic()
    step(registry, blob)
    seconds = time.monotonic() - began
    settle(registry)
    return blob.size / 1e6 / seconds, (registry.cpu_seconds() - cpu) / (blob.size / 1e9)


class Rows:
    def __init__(self, options: argparse.Namespace) -> None:
        self.rounds, self.seconds, self.mib = options.rounds, max(1, round(options.seconds)), options.blob_mib
        self.figures: list[Figure] = []
        self.notes: list[str] = []

    def figure(self, name: str, unit: str, peer: str, bound: float | None) -> Figure:
        self.figures.append(Figure("images", name, unit, peer, bound, at_least=unit == "MB/s", digits=0 if unit == "MB/s" else 2))
        return self.figures[-1]

    def transfer(self, site: ImageSite) -> None:
        """The first round only warms up."""
        registries, blob = [site.docker_registry(), site.sluice(site.node())], Blob(site.scratch / "blob", self.mib)
        steps: list[tuple[str, Step, float, float]] = [("push", Registry.push, 1, 1), ("pull from the disk", Registry.pull, 0.7, 3),
                                                       ("pull again", Registry.pull, 0.7, 3), ("pull by crane", Registry.pull_with_crane, 0.7, 3)]
        figures = {name: (self.figure(name, "MB/s", PEER, rate), self.figure(f"{name}, CPU a GB", "s", PEER, cpu)) for name, _, rate, cpu in steps}
        for nth in range(self.rounds + 1):
            blob.renew()
            for name, step, _, _ in steps:
                for figure, peer, own in zip(figures[name], *(measure(step, registry, blob) for registry in registries)):
                    if nth:
                        figure.add(peer, own)
                if name == "push":
                    drop_from_page_cache(site.scratch)

    def p99_ms(self, node: bench_nodes.Node) -> float:
        """The producer sends on time, also while earlier records wait."""
        load = servers.start_load("bench_produce", node.port, os.sched_getaffinity(0), seconds=self.seconds, per_s=RECORDS_A_SECOND, in_flight=256)
        return servers.end_load(load)["p99_us"] / 1000

    def p99_beside(self, node: bench_nodes.Node, registry: Registry, blob: Blob) -> tuple[float, float]:
        """Also returns the push's MB/s."""
        ending, began = threading.Event(), time.monotonic()
        with ThreadPoolExecutor() as pool:
            push = pool.submit(registry.upload, blob, ending)
            try:
                p99 = self.p99_ms(node)
            finally:
                ending.set()
        rate = push.result()[1] / 1e6 / (time.monotonic() - began)
        settle(registry)
        return p99, rate

    def beside(self, site: ImageSite) -> None:
        """The first node leads all partitions, because it hands nothing back. So the producer shares each link and journal."""
        settings = {"journal.capacity_bytes": "256MiB", "journal.file_bytes": "16MiB", "cluster.hand_back_ms": "86400000"}
        nodes = site.enter_context(bench_nodes.three(site.scratch, True, 1, settings))
        bench_nodes.command(nodes[0], "topic", "create", "bench", "--partitions", "1")
        registry, blob = site.sluice(*nodes), Blob(site.scratch / "blob", min(self.mib, 256))
        alone_rate, _ = measure(Registry.push, registry, blob)
        figure, rates = self.figure("p99 of a producer beside a push, three nodes", "ms", "alone", 3), []
        for _ in range(self.rounds):
            alone = self.p99_ms(nodes[0])
            p99, rate = self.p99_beside(nodes[0], registry, blob)
            figure.add(alone, p99)
            rates.append(rate)
        self.notes.append(f"The producer sends {RECORDS_A_SECOND} records of 1 KiB a second, and its 'peer' is its p99 alone. The push to three nodes "
                          f"had {statistics.median(rates):.0f} MB/s beside it, and {alone_rate:.0f} MB/s without it.")

    def compaction(self, site: ImageSite) -> None:
        """The kernel counts the reads of the engine `threads`, but not those of io_uring."""
        node, blob = site.node("threads"), Blob(site.scratch / "blob", self.mib)
        registry = site.sluice(node)
        measure(Registry.push, registry, blob)
        node.restart()  # it empties the journal, whose reads are not those of compaction
        assert node.process
        pid = node.process.pid
        drop_from_page_cache(site.scratch)

        def counts() -> list[int]:
            return list(map(int, re.findall(r"(?:rchar|read_bytes): (\d+)", pathlib.Path(f"/proc/{pid}/io").read_text())))
        before = counts()
        bench_nodes.command(node, "topic", "alter", "objects.oci.data", "--set", "max.compaction.lag.ms=1000")
        wait_until(lambda: bench_load.metric(node, "sluice_compaction_passes_total"), "a pass of compaction", bench_nodes.LIMIT_S, 0.5)
        settle(Registry(registry.port, [pid]))
        read = max(now - then for now, then in zip(counts(), before))
        self.figure("read by a compaction that frees nothing", "% of the bucket", "", 2).add(None, 100 * read / blob.size)


def run(options: argparse.Namespace) -> Table:
    if unknown := set(options.tests or ()) - set(ROWS):
        sys.exit(f"bench: images has no row {', '.join(sorted(unknown))}; it has {', '.join(ROWS)}")
    rows = Rows(options)
    for name in options.tests or ROWS:
        print(f"bench: images, row {name}", file=sys.stderr, flush=True)
        with ImageSite() as site:
            getattr(rows, name)(site)
    return Table("images", f"the registry against {PEER}", [
        f"A blob has {options.blob_mib} MiB, and travels in plaintext. The column 'broker' is a gateway with one node, and the CPU is that of both.",
    ], rows.figures, rows.notes)
