"""What scripts/run_tests builds, runs and says. ctest is real. cmake, run_all and the test programs are stand-ins."""
import os
import pathlib
import pty
import shutil
import subprocess
import sys
import tempfile
import unittest

SCRIPTS = pathlib.Path(__file__).resolve().parents[2] / "scripts"
PROGRAMS = {
    "bin/cmake": 'shift 5; echo "build $*" >>calls; echo "[1/1] Linking"; [ "$BREAK" != build ] || { echo "a.cc:1: error"; exit 1; }',
    "tests/process/run_all": """
        if [ "$1" = --list ]; then case "$2" in "" | *crash* | test_console_) echo test_crash.A.b; exit 0;; *) exit 2;; esac; fi
        units=$3; shift 3; [ "$*" = "--tier none" ] || echo "run_all $*" >>calls; echo "running 3 tests"
        [ "$BREAK" != silently ] || exit 1
        python3 units.py "$units" || exit 1
        [ "$*" != "--tier none" ] || exit 0
        [ "$BREAK" != process ] || { echo "FAILED  test_crash.A.b (1 s)"; echo "failed: test_crash.A.b"; exit 1; }
        echo "ok      test_crash.A.b (1 s)"; echo "1 passed, 0 failed" """,
    "build/shard_test": """
        [ "$1" != --gtest_list_tests ] || { [ "$2" != "--gtest_filter=Copier*" ] || printf 'Copier.\\n  Copies\\n'; exit; }
        echo "shard_test $SLUICE_SIM_SEEDS $GTEST_FILTER" >>../calls; [ "$BREAK" != unit ] """,
    "build/log_test": "echo log_test >>../calls",
}
UNITS = """import json, subprocess, sys
for one in json.load(open(sys.argv[1])):
    if subprocess.run(one["command"], cwd=one["directory"], env=one["environment"]).returncode:
        sys.exit(f"failed: unit.{one['name']}")
    print(f"ok      unit.{one['name']} (1 s)")
"""
TESTS = """add_test(shard_test.1 ./shard_test)
set_tests_properties(shard_test.1 PROPERTIES LABELS "program:shard_test;covers:broker/shard;covers:broker/group;covers:broker/http")
add_test(log_test ./log_test)
set_tests_properties(log_test PROPERTIES LABELS "program:log_test;covers:storage/log")
add_test(second_compiler sh -c "echo second_compiler >>../calls")
set_tests_properties(second_compiler PROPERTIES LABELS rest)
"""


class RunTests(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.root = pathlib.Path(scratch.name)
        files = {name: f"#!/bin/sh\n{text}\n" for name, text in PROGRAMS.items()}
        files.update({"build/CTestTestfile.cmake": TESTS, "units.py": UNITS, "tests/structure/check_structure.py": "", "broker/group/inner/a.cc": "",
                      "tests/broker/shard/a_test.cc": "", "storage/log/a.cc": "", "broker/http/api/a.cc": "", "scripts/progress.py": ""})
        for name, text in files.items():
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).write_text(text)
            (self.root / name).chmod(0o755)
        for name in ("run_tests", "progress.py"):
            shutil.copy(SCRIPTS / name, self.root / "scripts")

    def run_tests(self, *names, broken="", output=subprocess.PIPE):
        (self.root / "calls").write_text("")
        done = subprocess.run([sys.executable, "scripts/run_tests", "build", *names], cwd=self.root, stdout=output, text=True,
                              env={"PATH": f"{self.root}/bin:{os.environ['PATH']}", "BREAK": broken})
        self.calls = [line.strip() for line in (self.root / "calls").read_text().splitlines()]
        self.last_line = (done.stdout or "\n").splitlines()[-1]
        return done.returncode

    def test_without_a_name_the_first_tier_runs_and_names_the_whole_run(self):
        self.assertEqual(self.run_tests(), 0)
        self.assertEqual(self.calls, ["build quick_test_programs unit_tests", "run_all --tier quick",
                                      "shard_test 5 -*Simulation.*ForTheSameSeed", "log_test"])
        self.assertRegex(self.last_line, r"^./dev test: passed in .*: 2 runs of test programs and 1 process tests. ./dev test all ")

    def test_the_other_tiers(self):
        self.assertEqual(self.run_tests("all"), 0)
        self.assertEqual(self.calls, ["build process_test_programs unit_tests", "run_all", "shard_test 100", "log_test", "second_compiler"])
        self.assertEqual(self.run_tests("rest"), 0)
        self.assertEqual(self.calls, ["build process_test_programs", "run_all --tier rest", "second_compiler"])

    def test_a_name_builds_and_runs_only_its_tests(self):
        for name in ("shard_test", "shard", "broker/group", "broker/group/inner/a.cc", "tests/broker/shard/", "broker"):
            with self.subTest(name):
                self.assertEqual(self.run_tests(name), 0)
                self.assertEqual(self.calls, ["build shard_test", "shard_test 100"])
        self.assertEqual(self.run_tests("storage", "test_crash"), 0)
        self.assertEqual(self.calls, ["build log_test process_test_programs", "run_all test_crash", "log_test"])
        self.assertEqual(self.run_tests("shard_test:Copier*"), 0)
        self.assertEqual(self.calls, ["build shard_test", "shard_test 100 Copier*"])

    def test_a_folder_that_no_unit_test_links_runs_its_process_tests(self):
        for name in ("broker/http/api", "./broker/http/api/a.cc"):
            self.assertEqual(self.run_tests(name), 0)
            self.assertEqual(self.calls, ["build process_test_programs", "run_all test_console_"])

    def test_a_name_or_filter_without_a_test_is_an_error(self):
        self.assertEqual(self.run_tests("shrad"), 2)
        self.assertRegex(self.last_line, "there is no test 'shrad'.*log_test, second_compiler, shard_test")
        self.assertEqual(self.run_tests("shard_test:Nothing*"), 2)
        self.assertIn("no test matches 'Nothing*'", self.last_line)

    def test_the_last_line_names_what_failed(self):
        for broken, named in (("build", "the build"), ("unit", "shard_test.1"), ("process", "test_crash.A.b"),
                              ("silently", "the tests")):
            with self.subTest(broken):
                self.assertEqual(self.run_tests(broken=broken), 1)
                self.assertRegex(self.last_line, f"^./dev test: FAILED after [^:]*: {named}$")

    def test_a_terminal_gets_counts_instead_of_a_line_for_each_step(self):
        reading, writing = pty.openpty()
        self.assertEqual(self.run_tests("test_crash", output=writing), 0)
        os.close(writing)
        shown = b""
        while b"passed in" not in shown:
            shown += os.read(reading, 65536)
        os.close(reading)
        self.assertIn(b"| build 1/1", shown)
        self.assertIn(b"| tests 1/3", shown)
        self.assertNotIn(b"Linking", shown)


if __name__ == "__main__":
    unittest.main()
