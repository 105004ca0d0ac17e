#!/usr/bin/env python3
# mypy: disallow-untyped-defs
"""Fails on a source or a header that does not compile without the others of its folder: check_alone.py BUILD [COUNT]

A build with units and precompiled headers does not see that a file lacks an include. With COUNT, only so many files are
checked: those that changed last. BUILD must have the generated headers. A header is checked with its
source if the source includes it first.
"""
import os
import pathlib
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

from check_structure import PUBLIC, ROOT, sources

FLAGS = ["-std=c++20", "-fsyntax-only", "-x", "c++", "-I", ROOT, "-I", os.path.join(ROOT, PUBLIC), "-DASIO_STANDALONE",
         "-DASIO_HAS_CO_AWAIT", "-DASIO_HAS_STD_COROUTINE", "-DFMT_SHARED", '-DSLUICE_VERSION="0"',
         "-Wall", "-Wextra", "-Wno-pragma-once-outside-header"]


def first_include(path: str) -> str:
    found = re.search(r'^#include ["<](.*)[">]', pathlib.Path(ROOT, path).read_text(encoding="utf-8"), re.MULTILINE)
    return found[1] if found else ""


def latest_first(paths: list[str]) -> list[str]:
    touched = subprocess.run(["git", "log", "--format=", "--name-only"], cwd=ROOT, capture_output=True, text=True, check=True).stdout
    age = {path: nth for nth, path in reversed(list(enumerate(touched.splitlines())))}
    return sorted(paths, key=lambda path: age.get(path, -1))  # what is not committed has no age


def main() -> int:
    build = sys.argv[1]
    count = int(sys.argv[2]) if len(sys.argv) > 2 else None
    with_source = {first_include(path) for path in sources() if path.endswith(".cc")}
    chosen = latest_first([path for path in sources() if not path.endswith(".c") and path.removeprefix(PUBLIC) not in with_source])

    def check(path: str) -> str:
        done = subprocess.run(["clang++-19", *FLAGS, "-I", build, os.path.join(ROOT, path)], capture_output=True, text=True)
        return "" if done.returncode == 0 else f"{path} does not compile alone:\n{done.stderr}"

    with ThreadPoolExecutor(os.cpu_count()) as pool:
        said = list(pool.map(check, chosen[:count]))
    problems = [text for text in said if text]
    print(*problems, sep="\n", end="", file=sys.stderr)
    print(f"alone: {len(said)} of {len(chosen)} files checked, {len(problems)} problems")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
