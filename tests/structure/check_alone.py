#!/usr/bin/env python3
# mypy: disallow-untyped-defs
"""Fails on a source or a header that does not compile without the others of its folder: check_alone.py BUILD [COUNT]

A build with units and precompiled headers does not see that a file lacks an include. With COUNT, only so many files are
checked: those that changed last. BUILD must have the generated headers. A header is checked with its
source if the source includes it first. All files take over an hour of CPU time, so ccache remembers those that have passed.
"""
import os
import pathlib
import re
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor

from check_structure import PUBLIC, ROOT, sources

FLAGS = ["-std=c++20", "-fsyntax-only", "-x", "c++", "-I", ROOT, "-I", os.path.join(ROOT, PUBLIC), "-DASIO_STANDALONE",
         "-DASIO_HAS_CO_AWAIT", "-DASIO_HAS_STD_COROUTINE", "-DFMT_SHARED", '-DSLUICE_VERSION="0"', "-w"]


def first_include(path: str) -> str:
    found = re.search(r'^#include ["<](.*)[">]', pathlib.Path(ROOT, path).read_text(encoding="utf-8"), re.MULTILINE)
    return found[1] if found else ""


def latest_first(paths: list[str]) -> list[str]:
    touched = subprocess.run(["git", "log", "--format=", "--name-only"], cwd=ROOT, capture_output=True, text=True, check=True).stdout
    age = {path: nth for nth, path in reversed(list(enumerate(touched.splitlines())))}
    return sorted(paths, key=lambda path: age.get(path, -1))  # what is not committed has no age


def compiles_alone(path: str, build: str) -> bool:
    # With a list of the includes, ccache need not preprocess the file once more.
    with tempfile.NamedTemporaryFile() as includes:
        done = subprocess.run(["ccache", "clang++-19", *FLAGS, "-I", build, "-MD", "-MF", includes.name, os.path.join(ROOT, path)],
                              env=os.environ | {"CCACHE_DEPEND": "1"}, capture_output=True, text=True)
    if done.returncode != 0:
        print(f"{path} does not compile alone:\n{done.stderr}", file=sys.stderr, flush=True)
    return done.returncode == 0


def main() -> int:
    build = sys.argv[1]
    count = int(sys.argv[2]) if len(sys.argv) > 2 else None
    with_source = {first_include(path) for path in sources() if path.endswith(".cc")}
    chosen = latest_first([path for path in sources() if not path.endswith(".c") and path.removeprefix(PUBLIC) not in with_source])

    with ThreadPoolExecutor(os.cpu_count()) as pool:
        results = list(pool.map(lambda path: compiles_alone(path, build), chosen[:count]))
    problems = results.count(False)
    print(f"alone: {len(results)} of {len(chosen)} files checked, {problems} problems")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
