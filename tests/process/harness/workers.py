"""Runs classes of tests side by side, each in a process of its own, and prints one line for each test.

Only the runner writes to stdout, so lines never mix. A worker sends its results through a pipe, and its other output goes
to a file. Each test gets exactly one result, even if its worker dies. A worker's process group ends with the worker.
Owner: runner.py.
"""
# mypy: disallow-untyped-defs
import contextlib
import ctypes
import faulthandler
import json
import math
import os
import pathlib
import select
import signal
import sys
import tempfile
import time
import traceback
import unittest
from typing import Any, NoReturn, TextIO

import surroundings
from broker import PR_SET_PDEATHSIG

TEST_LIMIT_S = 1800 if os.environ.get("SLUICE_BOUNDS") == "full" or os.environ.get("SLUICE_TEST_TIMES") == "real" else 300
CLEANUP_LIMIT_S = 10
POLL_S = 0.05
OK, FAILED, SKIPPED = "ok", "FAILED", "skipped"
# A class says in its attribute `cores` how many it keeps busy. Most tests wait for half of their time.
USUAL_CORES, ALL_CORES = 0.5, math.inf


def cores_of(test: unittest.TestCase) -> float:
    return getattr(test, "cores", USUAL_CORES)


class Aborted(BaseException):
    """Ends a test and lets its cleanups run. It is no Exception, so that no test and no client library swallows it."""


class Report(unittest.TestResult):
    """Sends [outcome, id, text] to the runner for each test. The text of a failure has the logs of the test's brokers."""

    def __init__(self, pipe: TextIO) -> None:
        super().__init__()
        self.pipe, self.started, self.limit_s = pipe, 0.0, TEST_LIMIT_S
        self.problems: list[str] = []
        self.skip_reason: str | None = None

    def send(self, outcome: str, name: str, text: str) -> None:
        sys.stdout.flush()
        print(json.dumps([outcome, name, text]), file=self.pipe, flush=True)

    def startTest(self, test: unittest.TestCase) -> None:
        super().startTest(test)
        self.started, self.problems, self.skip_reason = time.monotonic(), [], None
        self.limit_s = getattr(test, "test_limit_s", TEST_LIMIT_S)
        signal.alarm(self.limit_s)
        faulthandler.dump_traceback_later(self.limit_s + 30, exit=True)  # no signal reaches a test that hangs in C

    def addError(self, test: unittest.TestCase, err: Any) -> None:
        self.problems.append("".join(traceback.format_exception(*err)))
        if not isinstance(test, unittest.TestCase):  # a class's set-up or cleanup has failed, and no stopTest follows
            self.send(FAILED, test.id(), "\n" + self.problems[-1])

    def addFailure(self, test: unittest.TestCase, err: Any) -> None:
        self.addError(test, err)

    def addSubTest(self, test: unittest.TestCase, subtest: unittest.TestCase, err: Any) -> None:
        if err is not None:
            self.problems.append(f"{subtest}\n" + "".join(traceback.format_exception(*err)))

    def addSkip(self, test: unittest.TestCase, reason: str) -> None:
        self.skip_reason = reason

    def stopTest(self, test: unittest.TestCase) -> None:
        signal.alarm(0)
        faulthandler.cancel_dump_traceback_later()
        super().stopTest(test)
        took = f" ({time.monotonic() - self.started:.1f} s)"
        if self.problems:
            self.send(FAILED, test.id(), "\n".join([took, *self.problems, getattr(test, "said", lambda: "")()]))
        elif self.skip_reason is not None:
            self.send(SKIPPED, test.id(), f": {self.skip_reason}")
        else:
            self.send(OK, test.id(), took)

    def on_alarm(self, *_: object) -> None:
        raise Aborted(f"the test did not end within {self.limit_s} s")

    def on_terminate(self, *_: object) -> None:
        if not self.shouldStop:
            self.stop()
            raise Aborted("the run was interrupted")


class Worker:
    """The runner's side of one process that runs `tests`."""

    def __init__(self, tests: list[unittest.TestCase], own_network: bool) -> None:
        self.unreported, self.cores = [test.id() for test in tests], cores_of(tests[0])
        self.home = tempfile.TemporaryDirectory(prefix="sluice-home-", ignore_cleanup_errors=True)
        self.output, self.printed = tempfile.TemporaryFile("a+b"), 0
        self.pipe, to_runner = os.pipe()
        os.set_blocking(self.pipe, False)
        self.received = b""
        self.pid = os.fork()
        if self.pid == 0:
            self._work(tests, to_runner, own_network)
        os.close(to_runner)

    def _work(self, tests: list[unittest.TestCase], to_runner: int, own_network: bool) -> NoReturn:
        try:
            os.close(self.pipe)
            for stream in (1, 2):
                os.dup2(self.output.fileno(), stream)
            surroundings.enter(pathlib.Path(self.home.name), own_network)
            report = Report(open(to_runner, "w"))
            signal.signal(signal.SIGALRM, report.on_alarm)
            signal.signal(signal.SIGTERM, report.on_terminate)
            ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGTERM)
            unittest.TestSuite(tests).run(report)
        except BaseException:
            traceback.print_exc()
        finally:
            os._exit(0)  # librdkafka's threads may linger in destructors

    def has_ended(self) -> bool:
        """Leaves the process unreaped, so that no other process can get its id before close()."""
        return os.waitid(os.P_PID, self.pid, os.WEXITED | os.WNOHANG | os.WNOWAIT) is not None

    def new_results(self) -> list[list[str]]:
        with contextlib.suppress(BlockingIOError):
            while more := os.read(self.pipe, 1 << 16):
                self.received += more
        *lines, self.received = self.received.split(b"\n")
        results = [json.loads(line) for line in lines]
        reported = {name for _, name, _ in results}
        self.unreported = [name for name in self.unreported if name not in reported]
        return results

    def new_output(self) -> str:
        """What the tests and their programs have printed since the last call."""
        more = os.pread(self.output.fileno(), os.fstat(self.output.fileno()).st_size - self.printed, self.printed)
        self.printed += len(more)
        return more.decode(errors="replace").rstrip("\n")

    def close(self) -> int:
        """Kills what is left of the worker and its programs. Returns the worker's exit status."""
        os.kill(self.pid, signal.SIGKILL)
        with contextlib.suppress(ProcessLookupError):  # a worker that has just begun has no group yet
            os.killpg(self.pid, signal.SIGKILL)
        status = os.waitstatus_to_exitcode(os.waitpid(self.pid, 0)[1])
        os.close(self.pipe)
        self.output.close()
        self.home.cleanup()
        return status


class Pool:
    """Starts workers and collects their results. After a signal it ends the workers, and starts no more."""

    def __init__(self) -> None:
        self.names: dict[str, list[str]] = {OK: [], FAILED: [], SKIPPED: []}
        self.interrupted_by = 0
        self.running: list[Worker] = []
        ending = {signal.SIGINT, signal.SIGTERM}
        ending |= {number for number in (signal.SIGHUP, signal.SIGQUIT) if signal.getsignal(number) != signal.SIG_IGN}
        for number in ending:
            signal.signal(number, self._interrupt)
        signal.pthread_sigmask(signal.SIG_UNBLOCK, ending)
        signal.signal(signal.SIGCHLD, signal.SIG_DFL)
        self.own_network = surroundings.can_make_own_network()

    def _interrupt(self, number: int, _: object) -> None:
        self.interrupted_by = number

    def run(self, classes: list[list[unittest.TestCase]], cores: float) -> None:
        """Starts the first class for which enough cores are free, again and again. Returns when no worker is left."""
        waiting = list(classes)
        try:
            while (waiting or self.running) and not self.interrupted_by:
                for tests in list(waiting):
                    if not self.running or sum(worker.cores for worker in self.running) + cores_of(tests[0]) <= cores:
                        waiting.remove(tests)
                        self.running.append(Worker(tests, self.own_network))
                select.select([worker.pipe for worker in self.running], [], [], POLL_S)
                for worker in list(self.running):
                    self._collect(worker)
        finally:
            self._end_workers()

    def _collect(self, worker: Worker) -> None:
        ended = worker.has_ended()  # asked first, so that the results of an ended worker are complete
        results = worker.new_results()
        if (results or ended) and (output := worker.new_output()):
            print(output, flush=True)
        if ended:
            self.running.remove(worker)
            status = worker.close()
            results += [[FAILED, name, f": its worker ended with {status} before the test had a result"] for name in worker.unreported]
        for outcome, name, text in results:
            self.names[outcome].append(name)
            print(f"{outcome:7} {name}{text}", flush=True)

    def _end_workers(self) -> None:
        """The tests first get time for their cleanups, which remove directories, mounts and control groups."""
        for worker in self.running:
            os.kill(worker.pid, signal.SIGTERM)
        deadline = time.monotonic() + CLEANUP_LIMIT_S
        while not all(worker.has_ended() for worker in self.running) and time.monotonic() < deadline:
            time.sleep(POLL_S)
        while self.running:
            self.running.pop().close()
