"""This build's library against that of the last release: the CPU of one load program, and the time to compile a first program."""
# mypy: disallow-untyped-defs
import argparse
import pathlib
import re
import resource
import subprocess
import sys
from collections.abc import Callable

import bench_servers as servers
from bench_against import Comparison

sys.path.append(str(servers.ROOT / "tests" / "released"))
import releases  # noqa: E402

RELEASE = "eaffbbfe"
MODES = ["produce", "consume", "handler"]
COMPILERS = ["g++-12", "clang++-19"]
# The program of README.md, with the calls of that release.
EARLIER_PROGRAM = r"""
#include <sluice/client.h>
#include <iostream>

int main() {
  auto client = sluice::Client::connect({}).get().value();
  client.producer().publish("orders", {.value = "order 18: 3.10 EUR"}).get().value();
  auto print = [&](const sluice::Record& order) -> sluice::Result<void> { std::cout << *order.value << '\n'; client.stop(); return {}; };
  client.subscribe({.topics = {"orders"}, .from = sluice::Position::start(), .group = "billing", .on_record = print}).get().value();
  client.run().value();
}
"""


def build_load(include: pathlib.Path, lib: pathlib.Path, program: pathlib.Path) -> None:
    archives = [str(one) for folder in ("bench", "protocol/base") for one in (servers.BUILD / folder).glob("libsluice_*.a")]
    subprocess.run(["clang++-19", "-std=c++20", "-O2", "-fuse-ld=mold", servers.ROOT / "bench/sdk_sluice.cc", f"-I{include}", f"-I{servers.ROOT}",
                    f"-L{lib}", f"-Wl,-rpath,{lib}", "-lsluice", *archives,
                    *(f"-l{name}" for name in ("fmt", "ssl", "crypto", "lz4", "zstd", "snappy", "deflate", "isal")), "-o", program], check=True)


def compile_s(compiler: str, include: pathlib.Path, source: str, output: pathlib.Path) -> float:
    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    subprocess.run([compiler, "-std=c++20", "-c", "-xc++", "-", f"-I{include}", "-o", output], input=source, text=True, check=True)
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before


def compare(options: argparse.Namespace, run_load: Callable[..., dict[str, float]]) -> list[Comparison]:
    released = releases.library_of(RELEASE)
    sides = {"earlier": (released / "include", released / "lib", EARLIER_PROGRAM),
             "this": (servers.ROOT / "client/include", servers.BUILD / "lib", re.findall(r"(?s)```cpp\n(.*?)```", (servers.ROOT / "README.md").read_text())[0])}
    names = {mode: f"{mode}, a million" for mode in MODES} | {compiler: f"compile README's program with {compiler}" for compiler in COMPILERS}
    version = releases.VERSIONS[RELEASE]
    rows = {task: Comparison("sdk", f"against {version}, {name}: CPU", "s", version, None, digits=3) for task, name in names.items()}
    for side, (include, lib, _) in sides.items():
        build_load(include, lib, servers.BUILD / f"bench_sdk_{side}")
    for nth in range(options.rounds):
        with servers.Scratch() as directory:
            broker = servers.Broker(directory, options.journal_mib)
            for side in sides:
                broker.topic(side)
            for task, row in rows.items():
                taken = {}
                for side, (include, _, source) in sorted(sides.items(), reverse=nth % 2 == 1):
                    taken[side] = (compile_s(task, include, source, servers.BUILD / "first_program.o") if task in COMPILERS else
                                   run_load(f"bench_sdk_{side}", broker, broker.native_port, mode=task, topic=side)["cpu_s"])
                row.add(taken["earlier"], taken["this"])
            broker.stop()
    return list(rows.values())
