"""A test case with a guarded broker, and with the programs of mesh_peer.py under `sluice service run --mesh`."""
import contextlib
import os
import re
import shlex
import signal
import socket
import struct
import subprocess
import sys

import mesh_peer
from broker import wait_until
from certificates import trusting
from cli import LIMIT_S
from cryptography import x509
from gateways import GuardedGatewayTest
from leftovers import processes_with

MODES = {"http": "envoy", "grpc": "envoy", "https": "files", "xds": "grpc", "caller": "grpc"}
FRAME = struct.Struct(">xI")


def with_lifetime(seconds):
    """The BROKER of a test whose certificates last so long."""
    return {"settings": GuardedGatewayTest.BROKER["settings"] | {"mesh.certificate_lifetime_ms": seconds * 1000}}


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def curl(url, *flags, request="- 0", grpc=False):
    """Makes one call of mesh_peer.py, and returns `ok ANSWER` or `failed REASON`."""
    if grpc:
        flags += ("--http2" if url.startswith("https") else "--http2-prior-knowledge", "-H", "Content-Type: application/grpc", "-H", "TE: trailers")
    done = subprocess.run(["curl", "-qsS", "--noproxy", "*", "--fail-with-body", "-m", str(mesh_peer.LIMIT_S), "-D", "/dev/stderr", "--data-binary", "@-",
                           *flags, url + mesh_peer.METHOD], input=(FRAME.pack(len(request)) if grpc else b"") + request.encode(), capture_output=True)
    # curl 7.88 drops the trailers that come with the end of a connection, so a message counts without them.
    if done.returncode or grpc and (not done.stdout or re.search(rb"grpc-status: [1-9]", done.stderr)):
        return f"failed {done.stderr + done.stdout!r}"
    return "ok " + done.stdout[FRAME.size if grpc else 0:].decode()


class Channel:
    """A function that makes one call through a `caller`, and answers like curl(). After close(), the next call has a new channel."""

    def __init__(self, port, target):
        self.port, self.target, self.orders = port, target, None

    def __call__(self, request="- 0"):
        if not self.orders:
            with socket.create_connection(("127.0.0.1", self.port), LIMIT_S) as connection:
                self.orders = connection.makefile("rw")
            print(self.target, file=self.orders)
        print(request, file=self.orders, flush=True)
        return self.orders.readline().strip() or "failed because the caller has ended"

    def close(self):
        if self.orders:
            self.orders.close()
        self.orders = None


class Agent:
    """One `sluice service run`. `folder` has its files, `port` is its program's, and `id` is its instance's."""

    def __init__(self, test, service, words, line, folder, port):
        self.test, self.service, self.words, self.line, self.folder, self.port = test, service, words, line, folder, port
        self.id, self.log_path = f"{service}-{port}", folder.with_suffix(".log")

    def start(self, **environment):
        with open(self.log_path, "ab") as log:
            self.process = self.test.start("service", "run", self.service, *map(str, self.words), stdout=log, stderr=log,
                                           **{"SLUICE_BROKER": self.line, "SLUICE_TEST_AGENT": str(self.folder)} | environment)
        self.test.addCleanup(self.kill)
        return self

    def log(self):
        """The output of the agent, of its program and of Envoy."""
        self.last_log = self.log_path.read_text(errors="replace")
        return self.last_log

    def processes(self):
        """The names of the agent and of all that it has started, by process id."""
        return processes_with(SLUICE_TEST_AGENT=self.folder)

    def kill(self):
        """Sends SIGKILL to all these processes."""
        while found := self.processes():
            for pid in found:
                with contextlib.suppress(ProcessLookupError):
                    os.kill(pid, signal.SIGKILL)
        self.process.wait()
        self.log()

    def stop(self):
        self.process.terminate()
        return self.process.wait(LIMIT_S)

    def until(self, condition, what):
        def holds():
            assert self.process.poll() is None, f"{self.id} has ended with {self.process.returncode}: {self.log()[-2000:]}"
            return condition()
        wait_until(holds, f"{self.id} {what}", LIMIT_S)
        return self

    def await_ready(self):
        return self.until((self.folder / "ready").exists, "has its files")

    def await_up(self):
        """Also sets `mesh_port`, which is None outside the mesh."""
        with contextlib.closing(self.test.platform()) as platform:
            self.until(lambda: self.id in platform.passing(self.service), "is up")
        self.mesh_port = {one["name"]: one["port"] for one in self.test.instances(self.service)[self.id]["endpoints"]}.get("mesh")
        return self

    def certificate(self):
        return x509.load_pem_x509_certificate((self.folder / "cert.pem").read_bytes())

    def presented_by(self, server):
        """The certificate that another agent's endpoint shows to this one."""
        context = trusting(self.folder / "ca.pem")
        context.load_cert_chain(self.folder / "cert.pem", self.folder / "key.pem")
        context.set_alpn_protocols(["h2", "http/1.1"])
        plain = socket.create_connection(("127.0.0.1", server.mesh_port), LIMIT_S)
        with context.wrap_socket(plain, server_hostname=f"{server.service}.service.sluice") as connection:
            return x509.load_der_x509_certificate(connection.getpeercert(True))

    def curl(self, service, port, *flags, **call):
        """Calls a `mesh` endpoint with the files of this agent."""
        files = ["--cacert", self.folder / "ca.pem", "--cert", self.folder / "cert.pem", "--key", self.folder / "key.pem"]
        return curl(f"https://{service}.service.sluice:{port}", "--connect-to", "::127.0.0.1:", *files, *flags, **call)

    def channel(self, target):
        """Opens a channel in a `caller`."""
        self.until(lambda: listens(self.port), "takes orders")
        return self.test.enterContext(contextlib.closing(Channel(self.port, target)))


class MeshTest(GuardedGatewayTest):
    """`user()` adds a user, and `local()` runs a command as an administrator. An agent logs in as the user with its service's name."""

    python = sys.executable

    def setUp(self):
        self.agents = []
        super().setUp()

    def free_port(self):
        """The kernel gives it to nobody else during the test."""
        holder = self.enterContext(socket.socket())
        holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        holder.bind(("127.0.0.1", 0))
        return holder.getsockname()[1]

    def agent(self, service, mode, flags="", command=(), *, user=None, port=None, **environment):
        """Starts an agent, and does not wait. It is a sidecar without a command, and outside the mesh without a mode."""
        folder = self.scratch / f"m{len(self.agents)}"
        words = [*(["--mesh", mode, "--mesh-dir", folder] if mode else []), *shlex.split(flags), *(["--", *command] if command else [])]
        self.agents.append(Agent(self, service, words, self.lines[user or service], folder, port))
        return self.agents[-1].start(**environment)

    def program(self, service, kind, flags="", *, mode=..., peer=None, **more):
        """Starts a program of mesh_peer.py in the mode that fits it, and does not wait. It answers with the id of its instance."""
        port = self.free_port()
        command = [*(peer or [self.python, mesh_peer.__file__]), kind, f"127.0.0.1:{port}", f"{service}-{port}"]
        return self.agent(service, MODES[kind] if mode is ... else mode, flags if kind == "caller" else f"--port {port} {flags}", command, port=port, **more)

    def instances(self, service):
        """The instances as `service show` prints them, by id."""
        done = self.run_cli("service", "show", service, "--output", "json", "--broker", str(self.node.data))
        return {one["id"]: one for one in done.json()["instances"]} if done.status == 0 else {}

    def states(self, service):
        return {name: one["state"] for name, one in self.instances(service).items()}

    def said(self):
        logs = [(one, "\n".join(line for line in one.last_log.splitlines() if not line.startswith("got "))) for one in self.agents]
        return super().said() + "".join(f"\n--- {one.id} said:\n{log[-1500:]}" for one, log in logs if log)
