"""Each test of the repository is in a tier, and the tables of the tiers name only what exists."""
import fnmatch
import json
import os
import pathlib
import re
import runpy
import subprocess
import sys
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
BUILD = pathlib.Path(os.environ.get("SLUICE_TEST_BUILD") or ROOT / "build" / "release")
sys.path.insert(0, str(ROOT / "tests" / "process" / "harness"))
import tiers  # noqa: E402


def files(pattern):
    return [path for path in (ROOT / "tests").rglob(pattern) if "node_modules" not in path.parts]


def listed(*flags):
    return subprocess.run([ROOT / "tests/process/run_all", "--list", *flags], capture_output=True, text=True, check=True).stdout.split()


class Tiers(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.ids = listed()

    def test_each_mark_names_a_test_or_a_class(self):
        self.assertEqual(tiers.quick_marks() - set(self.ids) - {test.rpartition(".")[0] for test in self.ids}, set())

    def test_each_tier_has_tests_and_a_command_in_ci(self):
        self.assertEqual(set(map(tiers.tier_of, self.ids)), set(tiers.TIERS))
        commands = (ROOT / ".ci/run").read_text() + (ROOT / ".ci/stages").read_text()
        for command in ("./dev test\n", "./dev test rest\n", "./dev test bounds "):
            self.assertIn(command, commands)
        self.assertEqual({path.parent.name for path in files("test_bounds_*.py")}, {"bounds"})

    def test_something_runs_each_python_test(self):
        modules = {test.split(".")[0] for test in self.ids}
        scripts = (ROOT / "dev").read_text() + (ROOT / "scripts/lint").read_text() + (BUILD / "tests/systems/CTestTestfile.cmake").read_text()
        self.assertEqual([path for path in files("test_*.py") if path.stem not in modules and path.parent != ROOT / "tests/console"
                          and str(path.relative_to(ROOT)) not in scripts], [])

    def test_each_cpp_test_is_in_a_program_and_each_fuzzer_has_one(self):
        units = [pathlib.Path(unit["file"]) for unit in json.loads((BUILD / "compile_commands.json").read_text())]
        built = "".join(unit.read_text() if "Unity" in unit.parts else f'"{unit}"' for unit in units)
        self.assertEqual([path for path in files("*_test.cc") if f'"{path}"' not in built], [])
        fuzzers = (ROOT / "tests/fuzz/CMakeLists.txt").read_text()
        self.assertEqual([path for path in files("*_fuzz.cc") if f"sluice_fuzz({path.stem} " not in fuzzers], [])

    def test_each_test_with_seeds_gets_more_of_them_in_ci(self):
        filters = [tests for _, tests in runpy.run_path(str(ROOT / "scripts/sim"))["SIMULATORS"].values()]
        names = [".".join(re.findall(r"TEST\w*\((\w+), (\w+)\)", before)[-1])
                 for path in files("*_test.cc") for before in path.read_text().split("asked_seeds(")[:-1]]
        self.assertGreater(len(names), 5)
        self.assertEqual([name for name in names if not any(fnmatch.fnmatchcase(name, tests) for tests in filters)], [])

    def test_each_folder_of_a_chosen_stage_exists(self):
        folders = " ".join(re.findall(r"(?m)^\w+ +\|.*\|(.*)$", (ROOT / ".ci/stages").read_text())).split()
        self.assertGreater(len(folders), 20)
        self.assertEqual([folder for folder in folders if not (ROOT / folder).exists()], [])


if __name__ == "__main__":
    unittest.main()
