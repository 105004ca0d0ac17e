"""Runs `sluice`, the command line, against a real broker: to its end, or in the background with pipes or a terminal."""
import json
import os
import pathlib
import pty
import re
import select
import signal
import subprocess
import time

from broker import BrokerTest, PR_SET_PDEATHSIG, _libc

LIMIT_S = 60


def binary():
    """The program is built into the same directory as sluiced."""
    path = pathlib.Path(os.environ["SLUICED"]).with_name("sluice")
    if not path.exists():
        raise AssertionError(f"{path} is not built: `./dev build` does that")
    return str(path)


class Done:
    def __init__(self, status, out, err):
        self.status, self.out, self.err = status, out, err.decode(errors="replace")

    def lines(self):
        return self.out.decode().splitlines()

    def json(self):
        return json.loads(self.out)

    def json_lines(self):
        return [json.loads(line) for line in self.out.splitlines()]


class CliTest(BrokerTest):
    """Provides one broker (`self.node`) and a command line that uses it and has its own settings."""

    BROKER = {}

    def setUp(self):
        super().setUp()
        self.node = self.broker(**self.BROKER)
        self.config = self.scratch / "config"

    def environment(self, **more):
        kept = {name: os.environ[name] for name in ("PATH", "LD_LIBRARY_PATH", "SLUICE_TEST_PATIENCE") if name in os.environ}
        return kept | {"HOME": str(self.scratch), "XDG_CONFIG_HOME": str(self.config), "TERM": "xterm", "LC_ALL": "C.UTF-8",
                       "SLUICE_BROKER": f"127.0.0.1:{self.node.native_port}"} | more

    def start(self, *words, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE, **environment):
        """Starts a command in the background. It ends with the test."""
        process = subprocess.Popen([binary(), *words], stdin=stdin, stdout=stdout, stderr=stderr, env=self.environment(**environment),
                                   preexec_fn=lambda: _libc.prctl(PR_SET_PDEATHSIG, signal.SIGKILL))
        self.addCleanup(self._end_process, process)
        return process

    @staticmethod
    def _end_process(process):
        if process.poll() is None:
            process.kill()
            process.wait()
        for stream in (process.stdin, process.stdout, process.stderr):
            if stream:
                stream.close()

    def run_cli(self, *words, given=b"", limit_s=LIMIT_S, **environment):
        """Runs a command to its end, with `given` as its input."""
        done = subprocess.run([binary(), *words], input=given, capture_output=True, timeout=limit_s, env=self.environment(**environment))
        return Done(done.returncode, done.stdout, done.stderr)

    def ok(self, *words, **more):
        done = self.run_cli(*words, **more)
        self.assertEqual(done.status, 0, done.err)
        return done

    def refused(self, *words, status=1, says=(), **more):
        """Runs a command that must fail without output on stdout.
        The error message must contain all of `says`, and advice."""
        done = self.run_cli(*words, **more)
        self.assertEqual((done.status, done.out), (status, b""), done.err)
        for part in (*says, "next:"):
            self.assertIn(part, done.err)
        return done

    def topic(self, name, *flags):
        self.ok("topic", "create", name, *flags)
        return name

    def broker_text(self):
        return f"127.0.0.1:{self.node.native_port}"


class OnTerminal:
    """A command with its own terminal. `screen` is everything that was written to the terminal."""

    def __init__(self, test, *words, program=None, **environment):
        program = program or binary()
        self.pid, self.fd = pty.fork()
        if self.pid == 0:
            os.execve(program, [program, *words], test.environment(**environment))
        self.screen, self.status = "", None
        test.addCleanup(self._close)

    def _close(self):
        if self.status is None:
            os.kill(self.pid, signal.SIGKILL)
            os.waitpid(self.pid, 0)
        os.close(self.fd)

    def _read(self, deadline):
        readable, _, _ = select.select([self.fd], [], [], max(0.0, deadline - time.monotonic()))
        if not readable:
            raise AssertionError(f"the terminal is silent; it shows {self.screen!r}")
        try:
            more = os.read(self.fd, 65536)
        except OSError:  # EIO: the other end of the terminal is closed
            more = b""
        self.screen += more.decode(errors="replace")
        return bool(more)

    def expect(self, pattern, limit_s=LIMIT_S):
        deadline = time.monotonic() + limit_s
        while not re.search(pattern, self.screen):
            if not self._read(deadline):
                raise AssertionError(f"it ended without {pattern!r}; it shows {self.screen!r}")

    def type(self, text):
        os.write(self.fd, text.encode())

    def end(self, limit_s=LIMIT_S):
        deadline = time.monotonic() + limit_s
        while self._read(deadline):
            pass
        self.status = os.waitstatus_to_exitcode(os.waitpid(self.pid, 0)[1])
        return self.status
