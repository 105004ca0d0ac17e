"""Checks that the tests in the manual's table of guarantees exist. The table writes each test as a link to its file, followed
by `Suite.Name` for GoogleTest or `Class.test_name` for Python. check_structure.py calls it.
"""
# mypy: disallow-untyped-defs
import ast
import pathlib
import re

from links import LINK

PAGE, HEADING = "docs/internals/testing.md", "## Guarantees and their tests"
TEST = re.compile(rf"(?:{LINK.pattern} )?`([A-Z]\w*\.\w+)`")


def tests_in(path: pathlib.Path) -> set[str]:
    """A missing file has none."""
    text = path.read_text(encoding="utf-8") if path.is_file() else ""
    if path.suffix != ".py":
        return {f"{suite}.{name}" for suite, name in re.findall(r"(?m)^TEST(?:_[FP])?\(\s*(\w+),\s*(\w+)\)", text)}
    return {f"{suite.name}.{test.name}" for suite in ast.parse(text).body if isinstance(suite, ast.ClassDef)
            for test in suite.body if isinstance(test, ast.FunctionDef) and test.name.startswith("test")}


def check_guarantees(root: str) -> list[str]:
    page = pathlib.Path(root, PAGE)
    section = page.read_text(encoding="utf-8").partition(f"\n{HEADING}\n")[2].partition("\n## ")[0]
    rows = [line for line in section.splitlines() if line.startswith("|")][2:]
    problems = [] if rows else [f"{PAGE}: there is no table under '{HEADING}'"]
    for row in rows:
        guarantee, tests = row.split("|")[1:3]
        if not TEST.search(tests):
            problems.append(f"{PAGE}: the guarantee '{guarantee.strip()}' names no test")
        for link, name in TEST.findall(row):
            if not link:
                problems.append(f"{PAGE}: put a link to its file before the test {name}")
            elif name not in tests_in(page.parent / link):
                problems.append(f"{PAGE}: {link} has no test {name}. Name the test that checks this guarantee now")
    return problems
