"""Runs `sluice service run --instances`, and follows its copies through the lines that they write."""
import contextlib
import os
import pathlib
import select
import signal
import socket
import time

from broker import wait_until
from cli import LIMIT_S
from consul import ConfigTest

# A copy tells its number, its process and two of its variables.
TELLS = 'echo "$SLUICE_INSTANCE $$ ${PORT:--} ${POOL:--}"; '
STAYS = TELLS + "exec sleep 600"


def is_gone(pid):
    try:
        return pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(") ")[2][0] in "ZX"
    except OSError:
        return True


def next_line(stream, limit_s=LIMIT_S):
    line = b""
    while not line.endswith(b"\n"):
        if not select.select([stream], [], [], limit_s)[0] or not (byte := os.read(stream.fileno(), 1)):
            raise AssertionError(f"no further line has come: {line!r}")
        line += byte
    return line.decode().strip()


def await_note(process, words, limit_s=LIMIT_S):
    """Returns the time at which the note has come."""
    deadline = time.monotonic() + limit_s
    while words not in next_line(process.stderr, max(0, deadline - time.monotonic())):
        pass
    return time.monotonic()


class Start:
    def __init__(self, process):
        number, pid, self.port, self.pool = next_line(process.stdout).split()
        self.number, self.pid = int(number), int(pid)


def starts(process, count):
    """Waits for so many starts of copies, and orders them by their numbers."""
    return sorted((Start(process) for _ in range(count)), key=lambda start: start.number)


def words_of(flags, script=STAYS):
    return "service", "run", "mailer", *flags.split(), "--", "sh", "-c", script


class CopiesTest(ConfigTest):
    def supervise(self, flags, script=STAYS, **more):
        return self.start(*words_of(flags, script), **more)

    def end(self, process):
        process.terminate()
        self.assertEqual(process.wait(LIMIT_S), 0)

    def await_copies(self, *states):
        wait_until(lambda: sorted(self.states("mailer").values()) == sorted(states), f"the copies are {states}", LIMIT_S)

    def await_problem(self, wanted):
        wait_until(lambda: (b"service_without_instances" in self.run_cli("status", "--output", "json").out) == wanted, f"the problem is {wanted}")

    def ports_in_a_row(self, count):
        """Returns the first port, and the bound sockets. A check fails until its socket listens."""
        def bind():
            sockets = [self.enterContext(socket.socket()) for _ in range(count)]
            sockets[0].bind(("127.0.0.1", 0))
            first = sockets[0].getsockname()[1]
            with contextlib.suppress(OSError, OverflowError):
                for nth in range(1, count):
                    sockets[nth].bind(("127.0.0.1", first + nth))
                return first, sockets
        return wait_until(bind, "the ports are free")

    def set_pool(self, value):
        self.ok("config", "set", f"pool={value}", "--service", "mailer")

    @contextlib.contextmanager
    def hanging_broker(self):
        self.node.process.send_signal(signal.SIGSTOP)
        try:
            yield
        finally:
            self.node.process.send_signal(signal.SIGCONT)
