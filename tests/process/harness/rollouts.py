"""Rollouts of the service `orders` from 1.4.2 to 1.5.0, and calls for them to judge."""
import contextlib
import shlex
import socket
import tempfile
import threading
import time

from broker import wait_until
from cli import LIMIT_S, Done

FAILURE = b"HTTP/1.1 500 Oops\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
QUICK, STAYS = "--min-calls 0 --each 100ms", "--min-calls 0 --each 10m"


class Rollout:
    """A rollout in the background. Its output goes to files, so that a test can look at any time."""

    def __init__(self, test, flags="", version="1.5.0", **more):
        self.folder = test.scratch / tempfile.mkdtemp(dir=test.scratch)
        with open(self.folder / "out", "wb") as out, open(self.folder / "err", "wb") as err:
            self.process = test.start("rollout", "orders", version, *shlex.split(flags), **{"stdout": out, "stderr": err} | more)

    def so_far(self):
        return Done(self.process.poll(), (self.folder / "out").read_bytes(), (self.folder / "err").read_bytes())

    def says(self, text):
        wait_until(lambda: text in self.so_far().err or self.process.poll() is not None, text, LIMIT_S)
        assert text in self.so_far().err, vars(self.so_far())
        return self

    def ends(self, status, text=""):
        self.process.wait(2 * LIMIT_S)
        done = self.so_far()
        assert done.status == status and text in done.out.decode() + done.err, vars(done)
        return done

    def kill(self):
        self.process.kill()
        self.process.wait()


class RolloutSetUp:
    def register(self, *versions):
        """Nobody calls these instances."""
        for version in versions:
            self.ok("service", "register", "orders", "--address", "127.0.0.1:1", "--id", f"v{version}", "--version", version)

    def split(self):
        return self.ok("service", "route", "orders", "--broker", str(self.node.data)).out.decode().strip()

    def repeat(self, action, a_second):
        """Runs the action in a thread until the test ends."""
        ended = threading.Event()

        def run():
            due = time.monotonic()
            while not ended.wait(due - time.monotonic()):
                due = max(due + 1 / a_second, time.monotonic())
                action()
        thread = threading.Thread(target=run)
        thread.start()
        self.addCleanup(thread.join)
        self.addCleanup(ended.set)

    def serve_calls(self, a_second=100):
        """Starts both versions behind a gateway of a GatewayTest. The callers never leave, and don't wait for each other."""
        self.old, self.new = (self.service(Meta={"version": version}) for version in ("1.4.2", "1.5.0"))
        self.route("orders", service="orders")
        port, waiting = self.gateway().port, []
        self.addCleanup(lambda: [one.close() for one in waiting])

        def call():
            for one in list(waiting):
                with contextlib.suppress(BlockingIOError):
                    while one.recv(4096, socket.MSG_DONTWAIT):
                        pass
                    waiting.remove(one)
                    one.close()
            if len(waiting) < 200:
                waiting.append(socket.create_connection(("127.0.0.1", port)))
                waiting[-1].sendall(b"GET /orders HTTP/1.1\r\nHost: shop\r\nConnection: close\r\n\r\n")
        self.repeat(call, a_second)
        self.logged(version="1.4.2")
        wait_until(lambda: self.records("sluice-gateway.figures"), "the gateway reports")

    def refuse_connections(self):
        """The new instance moves to a port that is ours, but does not listen."""
        closed = socket.socket()
        self.addCleanup(closed.close)
        closed.bind(("127.0.0.1", 0))
        self.platform().register("orders", f"orders-{self.new.port}", Address="127.0.0.1", Port=closed.getsockname()[1], Meta={"version": "1.5.0"})

    def follow_advice(self, done, **more):
        return self.ok(*shlex.split(done.lines()[-1].partition("next: sluice ")[2]), **more)
