"""The runner of these tests: what it picks and prints, how it ends, and that its caller has no influence on a test."""
import contextlib
import json
import locale
import os
import pathlib
import re
import signal
import socket
import subprocess
import sys
import textwrap
import time
import unittest

import runner
import surroundings
from broker import BrokerTest, wait_until

HERE = pathlib.Path(__file__).resolve().parent
DEFAULT_PORTS = (9092, 4150, 4152, 8500, 8600)
LIMIT_S = 120
HOSTILE = {"LC_ALL": "POSIX", "LANGUAGE": "de", "TZ": "NZST-12", "NO_COLOR": "1", "TERM": "vt52", "SLUICE_BROKER": "127.0.0.1:1",
           "XDG_CONFIG_HOME": "/proc/nowhere", "http_proxy": "http://127.0.0.1:1", "HOME": "/proc", "PYTHONOPTIMIZE": "1",
           "PYTHONUTF8": "0", "NOTIFY_SOCKET": "/proc/nowhere"}


def become_hostile():
    for number in (signal.SIGHUP, signal.SIGINT, signal.SIGQUIT, signal.SIGTERM, signal.SIGCHLD):
        signal.signal(number, signal.SIG_IGN)
    signal.pthread_sigmask(signal.SIG_BLOCK, signal.valid_signals())
    os.umask(0o077)


def is_running(pid):
    try:
        return pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()[0] != "Z"
    except (FileNotFoundError, ProcessLookupError):
        return False


class Surroundings(unittest.TestCase):
    """HostileCaller runs these tests a second time."""

    def test_a_program_has_default_signals_and_the_usual_umask(self):
        status = subprocess.run(["cat", "/proc/self/status"], capture_output=True, text=True, check=True).stdout
        fields = dict(re.findall(r"(?m)^(Umask|SigBlk|SigIgn):\s*(\w+)$", status))
        standard_signals = (1 << 31) - 1  # the C library keeps the next two for itself
        self.assertEqual((fields["Umask"], int(fields["SigBlk"], 16), int(fields["SigIgn"], 16) & standard_signals), ("0022", 0, 0))

    def test_no_variable_of_the_user_is_left(self):
        self.assertEqual({name for name, value in HOSTILE.items() if os.environ.get(name) == value}, set())
        self.assertEqual(list(pathlib.Path.home().iterdir()), [])
        self.assertEqual((locale.getpreferredencoding().lower(), time.timezone, sys.flags.optimize), ("utf-8", 0, 0))

    def test_the_default_ports_are_free(self):
        if not surroundings.has_own_network():
            self.skipTest("this user may not make network namespaces")
        for port in DEFAULT_PORTS:
            with socket.create_server(("127.0.0.1", port)) as server:
                self.assertEqual(server.getsockname()[1], port)


class HostileCaller(unittest.TestCase):
    def test_its_signals_variables_umask_and_ports_reach_no_test(self):
        with contextlib.ExitStack() as servers:
            for port in DEFAULT_PORTS if surroundings.has_own_network() else ():
                servers.enter_context(socket.create_server(("127.0.0.1", port)))
            done = subprocess.run([HERE / "run_all", os.environ["SLUICED"], "test_runner.Surroundings", "test_sigint_ends_it_too"],
                                  env=os.environ | HOSTILE, preexec_fn=become_hostile, capture_output=True, text=True, timeout=LIMIT_S)
        last = "4 passed, 0 failed" if surroundings.has_own_network() else "3 passed, 0 failed, 1 skipped"
        self.assertEqual((done.returncode, done.stdout.splitlines()[-1:]), (0, [last]), done.stdout + done.stderr)


class Names(unittest.TestCase):
    def test_folders_files_and_parts_of_ids(self):
        found = runner.find_tests([HERE, HERE.parent / "interop", HERE.parent / "released"])

        def modules(name):
            return {one.file.stem for one in runner.named(name, found)}
        for name in ("cli", "tests/process/cli", "cli/"):
            self.assertEqual(modules(name), {file.stem for file in HERE.glob("cli/test_*.py")})
        for name in ("tests/process/test_crash.py", "test_crash.KillMinusNine"):
            self.assertEqual(modules(name), {"test_crash"})
        self.assertEqual([name for name in runner.LONG if not any(one.test.id().startswith(name) for one in found)], [])


class Runs(BrokerTest):
    """A second runner runs sample tests in the scratch directory."""

    def write(self, module, text):
        (self.scratch / f"{module}.py").write_text("import os, pathlib, signal, subprocess, unittest\n"
                                                   "from broker import BrokerTest, wait_until\n" + textwrap.dedent(text))

    def start(self, *words, **options):
        (self.scratch / "main.py").write_text(f"import pathlib, sys\nsys.path.insert(0, {str(HERE / 'harness')!r})\nimport runner\n"
                                              "sys.exit(runner.main([pathlib.Path.cwd()], []))\n")
        process = subprocess.Popen([sys.executable, "main.py", *words], cwd=self.scratch, env=os.environ | {"SLUICE_TEST_WORKERS": "2"},
                                   stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, **options)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        return process

    def ended(self, *words):
        """Returns the exit status, and the lines without their durations."""
        process = self.start(*words)
        out = process.communicate(timeout=LIMIT_S)[0]
        return process.returncode, re.sub(r" \([\d.]+ s\)", "", out).splitlines()

    def test_each_test_gets_one_result_even_if_its_worker_dies(self):
        self.write("test_broken", "import nothing_of_this_name")
        self.write("test_sample", """
            class A(unittest.TestCase):
                def test_1(self): print("half a line", end="")
                def test_2(self): self.skipTest("not here")
                def test_3(self): self.fail("on purpose")
                def test_4(self): os.kill(os.getpid(), signal.SIGKILL)
                def test_5(self): pass""")
        status, lines = self.ended(os.environ["SLUICED"])
        self.assertEqual((status, lines[0], lines[-1]), (1, "running 6 tests", "1 passed, 4 failed, 1 skipped"), lines)
        for line in ("half a line", "ok      test_sample.A.test_1", "skipped test_sample.A.test_2: not here", "FAILED  test_sample.A.test_3",
                     "AssertionError: on purpose", "failed: test_sample.A.test_4", "failed: test_sample.A.test_5"):
            self.assertIn(line, lines)
        self.assertIn("ModuleNotFoundError: No module named 'nothing_of_this_name'", self.ended(os.environ["SLUICED"], "test_broken.A")[1])

    def test_named_classes_run_side_by_side_and_bounds_run_last(self):
        self.write("test_sample", """
            def meet(mine, theirs):
                pathlib.Path(mine).touch()
                wait_until(pathlib.Path(theirs).exists, "the other class runs")
            class A(unittest.TestCase):
                def test(self): meet("a", "b")
            class B(unittest.TestCase):
                def test(self): meet("b", "a")""")
        self.write("test_bounds_sample", """
            class C(unittest.TestCase):
                cores = float("inf")
                def test(self): pass""")
        status, lines = self.ended(os.environ["SLUICED"], ".C.", ".A.", ".B.")
        self.assertEqual((status, lines[3:]), (0, ["ok      test_bounds_sample.C.test", "3 passed, 0 failed"]), lines)
        self.assertEqual(self.ended("--list", "--tier", "rest"), (0, ["test_sample.A.test", "test_sample.B.test"]))
        self.assertEqual(self.ended("--list", "--tier", "bounds"), (0, ["test_bounds_sample.C.test"]))
        self.assertEqual(self.ended(os.environ["SLUICED"], "--tier", "bounds", ".A."), (0, ["running 0 tests", "0 passed, 0 failed"]))
        self.assertEqual(self.ended("--list", ".A.", "typo"), (2, ["run_all: no test matches 'typo'; `run_all --list` shows all tests"]))

    def test_a_class_waits_for_the_cores_that_it_declares(self):
        self.write("test_sample", """
            class A(unittest.TestCase):
                cores = 1
                def test(self):
                    with open("lock", "w") as lock:
                        __import__("fcntl").flock(lock, 6)  # exclusive, and without a wait
                        subprocess.run([os.environ["SLUICED"], "--help"], stdout=subprocess.DEVNULL, check=True)
            class B(A): pass
            class C(A): pass""")
        status, lines = self.ended(os.environ["SLUICED"])
        self.assertEqual((status, lines[-1]), (0, "3 passed, 0 failed"), lines)

    def test_a_test_program_shows_its_skips_and_its_failure(self):
        said = "a.cc:1: Skipped\\nno IPv6\\n[  SKIPPED ] Tcp.Six (0 ms)\\n"
        (self.scratch / "units").write_text(json.dumps([
            {"name": name, "command": ["sh", "-c", script], "directory": ".", "environment": {"WHY": "on purpose"}, "cores": 1, "cost": 0, "limit_s": 60}
            for name, script in (("net", f"printf '{said}'"), ("log", "echo $WHY; exit 3"))]))
        status, lines = self.ended(os.environ["SLUICED"], "--tier", "none", "--unit-tests", "units")
        self.assertEqual((status, lines[-2:]), (1, ["failed: unit.log", "1 passed, 1 failed"]), lines)
        for line in ("skipped unit.net:Tcp.Six: no IPv6", "ok      unit.net", "on purpose"):
            self.assertIn(line, lines)

    def test_a_signal_leaves_no_process_and_no_data_behind(self):
        self.write("test_sample", """
            class A(BrokerTest):
                def test(self):
                    forgotten = subprocess.Popen(["tail", "-f", os.devnull])
                    pathlib.Path("new").write_text(f"{os.getpid()} {self.broker().process.pid} {forgotten.pid} {self.scratch}")
                    os.rename("new", "started")
                    wait_until(lambda: False, "a signal", 300)""")
        started = self.scratch / "started"
        for number in (signal.SIGINT, signal.SIGTERM):
            process = self.start(os.environ["SLUICED"], preexec_fn=become_hostile)
            wait_until(started.exists, "the sample test runs", LIMIT_S)
            *pids, data = started.read_text().split(" ", 3)
            started.unlink()
            process.send_signal(number)
            self.assertEqual(process.wait(LIMIT_S), -number)
            wait_until(lambda: not any(map(is_running, pids)), "the worker, the broker and the program have ended")
            self.assertFalse(os.path.exists(data))
