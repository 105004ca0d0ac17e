"""The two stores of the family `diagnostics`. Both have their defaults, and share all cores with the load."""
# mypy: disallow-untyped-defs
import contextlib
import http.client
import json
import os
import pathlib
import resource
import subprocess
import time
import urllib.parse
from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor

import bench_servers as servers
from bench_gateway_site import Server, cpu_seconds, get, require
from broker import wait_until
from telemetry.programs import victoria_logs_program


def children_cpu() -> float:
    """The CPU seconds of the children that have ended."""
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])


def disk_bytes(folder: pathlib.Path) -> int:
    return sum(file.stat().st_blocks * 512 for file in folder.rglob("*") if file.is_file())


class Store(contextlib.ExitStack):
    """A data directory that goes with the `with`. `door` takes OTLP below PATH."""

    PATH = ""
    door: Server
    running: list

    def __init__(self) -> None:
        super().__init__()
        self.scratch = self.enter_context(servers.Scratch())

    def send(self, signal: str, senders: Iterable[Iterable[bytes]]) -> None:
        """Each sender has one connection, and waits for each answer, as an SDK does."""
        def post(bodies: Iterable[bytes]) -> None:
            with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.door.port, timeout=60)) as connection:
                for body in bodies:
                    connection.request("POST", f"{self.PATH}/v1/{signal}", body, {"Content-Type": "application/x-protobuf"})
                    answer = connection.getresponse()
                    said = answer.read()
                    require(answer.status == 200 and not said, f"a request got {answer.status}: {said!r}")
        with ThreadPoolExecutor() as pool:
            list(pool.map(post, senders))

    def cpu(self) -> float:
        return sum(map(cpu_seconds, self.running))

    def settle(self) -> None:
        """Waits for a quiet second, so that a search does not pay for merges."""
        def is_quiet() -> bool:
            before = self.cpu()
            time.sleep(1)
            return self.cpu() - before < 0.05
        wait_until(is_quiet, "the store is idle", 120)

    def stop(self) -> float:
        """Returns the CPU seconds of the processes' whole lives. A store writes what it still has in memory."""
        before = children_cpu()
        for server in self.running:
            server.process.terminate()
            require(server.process.wait(120) == 0, server.log())
        return children_cpu() - before


class VictoriaLogs(Store):
    PATH = "/insert/opentelemetry"

    def start(self) -> None:
        self.door = self.enter_context(Server(self.scratch))
        self.running = [self.door.run(victoria_logs_program(), f"-storageDataPath={self.scratch}/data", f"-httpListenAddr=127.0.0.1:{self.door.port}")]

    def log_bytes(self) -> int:
        return disk_bytes(self.scratch / "data")

    def query(self, text: str) -> list[dict]:
        status, said = get(self.door, "/select/logsql/query?" + urllib.parse.urlencode({"query": text}))
        require(status == 200, said)
        return [json.loads(line) for line in said.splitlines()]

    def line_count(self) -> int:
        return int(self.query("* | count() lines")[0]["lines"])

    def search(self, text: str, is_word: bool) -> tuple[float, list[str]]:
        """Returns the CPU seconds and the messages."""
        before = self.cpu()
        found = self.query(text if is_word else f"*{text}*")
        return self.cpu() - before, sorted(one["_msg"] for one in found)


class Sluice(Store):
    def start(self) -> None:
        self.build = pathlib.Path(os.environ["SLUICED"]).parent
        broker, self.door = (self.enter_context(Server(self.scratch)) for _ in range(2))
        self.line, self.running = f"127.0.0.1:{broker.port}", [self.door, broker]
        broker.run(os.environ["SLUICED"], "--data-dir", self.scratch / "data", "--native-listen", self.line, "--kafka-listen", "127.0.0.1:0",
                   "--http-listen", "127.0.0.1:0", "--dns-listen", "127.0.0.1:0")
        require(broker.process.stdout.readline().startswith(b"sluiced ready"), broker.log())
        self.door.run(self.build / "sluice-gateway", "--broker", self.line, "--listen", "127.0.0.1:0", "--otlp", f"127.0.0.1:{self.door.port}",
                      "--cache-dir", "", "--stop-delay", "0")
        require(self.door.process.stdout.readline().startswith(b"sluice-gateway ready"), self.door.log())

    def cli(self, *words: str, output: int = subprocess.PIPE) -> tuple[float, bytes]:
        """Returns the CPU seconds of the command and the servers, and the output."""
        before = self.cpu() + children_cpu()
        done = subprocess.run([self.build / "sluice", *words, "--broker", self.line], stdout=output, stderr=subprocess.PIPE)
        require(done.returncode == 0, done.stderr.decode())
        return children_cpu() + self.cpu() - before, done.stdout

    def log_bytes(self) -> int:
        """All partitions count. The journal has a fixed size, which all topics share."""
        return sum(map(disk_bytes, self.scratch.glob("data/group-*/*-*")))

    def line_count(self) -> int:
        return self.cli("logs", "--all")[1].count(b"\n")

    def search(self, text: str, is_word: bool) -> tuple[float, list[str]]:
        used, said = self.cli("logs", "--grep", text, "--output", "json")
        return used, sorted(json.loads(line)["message"] for line in said.splitlines())
