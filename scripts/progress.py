"""Runs commands, and shows how far they are.

A terminal gets one line that is redrawn, and the output that counts no step: a compiler's message, or a failed test. A pipe or
a file gets every line. Owner: run_tests.
"""
# mypy: disallow-untyped-defs
import dataclasses
import re
import shutil
import subprocess
import sys
import threading
import time
from typing import Callable, Mapping, Optional, Sequence, TextIO


def duration(seconds: float) -> str:
    return f"{int(seconds) // 60} min {int(seconds) % 60} s" if seconds >= 60 else f"{int(seconds)} s"


@dataclasses.dataclass
class Stage:
    """One kind of work. `done` and `total` count its steps, and `failed` names those that failed."""
    name: str
    done: int = 0
    total: int = 0
    skipped: int = 0
    programs: int = 0  # the runs of test programs among the steps
    failed: list[str] = dataclasses.field(default_factory=list)


# A reader counts a line of a command in its stage. It returns False if the line tells nothing but progress.
Reader = Callable[[Stage, str], bool]


def read_ninja(stage: Stage, line: str) -> bool:
    if step := re.match(r"\[(\d+)/(\d+)\] ", line):
        stage.done, stage.total = int(step[1]), int(step[2])
    return not step and not line.startswith("ninja: no work to do")


def read_run_all(stage: Stage, line: str) -> bool:
    if total := re.match(r"running (\d+) tests", line):
        stage.total = int(total[1])
    elif line.startswith("skipped unit."):  # one test of a program
        return True
    elif test := re.match(r"(ok|FAILED|skipped) +(unit\.)?", line):
        stage.done += 1
        stage.programs += bool(test[2])
        stage.skipped += test[1] == "skipped"
        return test[1] != "ok"
    elif failed := re.match(r"failed: (?:unit\.)?(.*)", line):
        stage.failed.append(failed[1])
    return not re.match(r"running \d+ tests|bounds |\d+ passed, \d+ failed", line)


class Progress:
    """Any thread may call `run`."""

    def __init__(self, output: TextIO = sys.stdout) -> None:
        self.output = output
        self.began = time.monotonic()
        self.lock = threading.Lock()
        self.running: dict[subprocess.Popen[str], Stage] = {}
        self.stopped = False
        if output.isatty():
            threading.Thread(target=self.tick, daemon=True).start()

    def elapsed(self) -> str:
        return duration(time.monotonic() - self.began)

    def run(self, stage: Stage, reader: Reader, command: Sequence[str], environment: Optional[Mapping[str, str]] = None) -> bool:
        """Returns whether the command succeeded. If it fails without naming a step, the stage itself counts as failed."""
        with self.lock:
            if self.stopped:
                return False
            process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                       env=environment, text=True, errors="replace")
            self.running[process] = stage
        with process:
            for line in process.stdout or ():
                with self.lock:
                    tells_more = reader(stage, line.rstrip("\n"))
                    self.show(line if tells_more or not self.output.isatty() else "")
        with self.lock:
            del self.running[process]
            if process.returncode != 0 and not stage.failed:
                stage.failed.append(f"the {stage.name}")
        return process.returncode == 0

    def stop(self) -> None:
        """Ends the commands that run, and lets no other begin."""
        with self.lock:
            self.stopped = True
            for process in self.running:
                process.terminate()

    def finish(self, last_line: str) -> None:
        with self.lock:
            self.stopped = True
            self.show(last_line + "\n")

    def tick(self) -> None:
        while not self.stopped:
            time.sleep(1)
            with self.lock:
                if not self.stopped:
                    self.show("")

    def show(self, text: str) -> None:
        """The caller holds the lock."""
        if self.output.isatty():
            counts = [f"{stage.name} {stage.done}/{stage.total}" for stage in self.running.values()]
            status = "" if self.stopped else " | ".join([self.elapsed(), *counts])
            text = "\r\033[K" + text + status[:shutil.get_terminal_size().columns - 1]
        self.output.write(text)
        self.output.flush()
