#!/usr/bin/env python3
"""Takes the code out of pages of the manual, so that it is compiled and run: guide_blocks.py DIRECTORY PAGE...

What stands behind ``` says where a block goes: `cpp` into main() of guide.cc, in order; `cpp last` at its end; `cpp top` in
front of it; `cpp test` into guide_test.cc; `cpp coroutine` into guide_coroutine.cc; `cmake` into CMakeLists.txt. Compilers' messages
name lines of the pages.
"""
import pathlib
import re
import sys

MAIN = '''#include <cstdlib>
int main(int argc, char** argv) {
if (argc > 1) setenv("SLUICE_BROKER", argv[1], 1);
'''


def blocks(text):
    kind: str | None = None
    lines: list[str] = []
    for number, line in enumerate(text.splitlines(), 1):
        fence = re.match(r"```(.*)", line)
        if fence and kind is None:
            kind, first, lines = fence[1], number + 1, []
        elif fence:
            yield kind, first, "\n".join(lines) + "\n"
            kind = None
        elif kind is not None:
            lines.append(line)


def main():
    into, *pages = map(pathlib.Path, sys.argv[1:])
    parts = dict.fromkeys(["cpp", "cpp top", "cpp last", "cpp test", "cpp coroutine", "cmake", "cmake fetch", "cmake install"], "")
    for page in pages:
        for kind, first, code in blocks(page.read_text(encoding="utf-8")):
            if kind in parts:
                parts[kind] += (f'#line {first} "{page}"\n' if kind.startswith("cpp") else "") + code
            elif kind.startswith("c"):
                sys.exit(f"{page}:{first}: there is no kind of block '{kind}'")
    empty = [kind for kind, code in parts.items() if not code]
    if empty:
        sys.exit(f"no block is {empty}")
    into.mkdir(parents=True, exist_ok=True)
    files = {"guide.cc": parts["cpp top"] + MAIN + parts["cpp"] + parts["cpp last"] + "}\n", "guide_test.cc": parts["cpp test"],
             "guide_coroutine.cc": parts["cpp coroutine"], "CMakeLists.txt": parts["cmake"], "fetch.cmake": parts["cmake fetch"],
             "install.cmake": parts["cmake install"]}
    for name, code in files.items():
        (into / name).write_text(code, encoding="utf-8")


if __name__ == "__main__":
    main()
