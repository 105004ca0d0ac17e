"""Makes a class of each test program, so that unit tests and process tests share one pool of cores.

scripts/run_tests writes the file. It is a list of objects with name, command, directory, environment, cores, cost and limit_s.
Owner: runner.py.
"""
# mypy: disallow-untyped-defs
import json
import pathlib
import re
import subprocess
import unittest
from typing import Any

PREFIX = "unit."
SKIPPED = re.compile(r"^.*: Skipped\n(?:(.*)\n+)?\[  SKIPPED \] (\S+)", re.MULTILINE)


class UnitTest(unittest.TestCase):
    program: dict[str, Any]

    def id(self) -> str:
        return PREFIX + self.program["name"]

    def runTest(self) -> None:
        done = subprocess.run(self.program["command"], cwd=self.program["directory"], env=self.program["environment"],
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace")
        for reason, name in SKIPPED.findall(done.stdout):
            print(f"skipped {self.id()}:{name}: {reason}")
        if done.returncode != 0:
            told = re.sub(r"(?m)^\[ RUN +\] .*\n\[ +OK \] .*\n|^\[-+\].*\n+", "", done.stdout)
            self.fail(f"it ended with {done.returncode}:\n{told}")


def load(file: pathlib.Path) -> list[unittest.TestCase]:
    return [type("UnitTest", (UnitTest,), {"program": program, "cores": program["cores"], "cost": program["cost"],
                                            "test_limit_s": program["limit_s"]})()
            for program in json.loads(file.read_text())]
