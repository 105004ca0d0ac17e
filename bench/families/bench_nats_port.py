"""The gateway's NATS port against nats-server, and its workers against the C++ library. bench/nats_port is the load."""
# mypy: disallow-untyped-defs
import argparse
import contextlib
import pathlib
import re
import resource
import shutil
import subprocess
import sys
from collections.abc import Iterator
from typing import NamedTuple

import bench_nats as peer
import bench_queues
import bench_servers as servers
import gateways
from bench_figures import Figure, Table

SOURCE, PROGRAM = servers.ROOT / "bench" / "nats_port", servers.CACHE / "bin" / "nats_port"
SECONDS, JOBS, TOPIC = 1, 30_000, "stored"


class Load(NamedTuple):
    name: str
    unit: str
    peer: str
    bound: float | None
    mode: str
    clients: int
    servers: int = 1


LOADS = {
    "live": Load("live 1:1", "deliveries/s", "nats-server", 1, "live", 1),
    "fanout": Load("live 1:8", "deliveries/s", "nats-server", 1, "live", 8),
    "requests": Load("64 requests in flight", "requests/s", "nats-server", 1, "requests", 64),
}
LOADS |= {f"two-{test}": one._replace(name=f"two gateways: {one.name}", bound=0.5, servers=2) for test, one in LOADS.items()}
LOADS |= {
    "durable": Load("32 publishers that wait for the disk", "messages/s", "JetStream", 3, "durable", 32),
    "workers": Load("32 workers, against the C++ library", "jobs/s", "libsluice", 0.7, "jobs", 32),
    "idle": Load("resident with 10,000 idle connections", "MiB", "nats-server", 1, "idle", 10_000),
}


def measure(load: Load, ports: list[int], pid: int) -> float:
    flags = {"mode": load.mode, "clients": load.clients, "port": ports[0], "far-port": ports[-1], "server": pid, "jobs": JOBS,
             "time": f"{SECONDS}s", "subject": TOPIC if load.mode in ("stream", "durable", "jobs") else "live"}
    command = [str(PROGRAM), *(f"--{name}={value}" for name, value in flags.items())]
    done = subprocess.run(command, capture_output=True, text=True, timeout=peer.RUN_LIMIT_S)
    if done.returncode:
        sys.exit(f"bench: {load.name} at {pathlib.Path(f'/proc/{pid}/comm').read_text().strip()}: {done.stderr}")
    return float(done.stdout)


class Running(contextlib.ExitStack):
    """Owns the servers of one load. The harness's Gateway takes it for a test."""
    addCleanup = contextlib.ExitStack.callback

    def directory(self) -> pathlib.Path:
        return pathlib.Path(self.enter_context(servers.Scratch()))


@contextlib.contextmanager
def broker_for(load: Load) -> Iterator[tuple[Running, int]]:
    with Running() as running:
        server = peer.Sluice(running.directory(), None)
        running.callback(server.stop)
        bench_queues.sluice(server.broker, "topic", "create", TOPIC, "--partitions", "1")
        if load.mode == "jobs":
            bench_queues.sluice(server.broker, "queue", "create", TOPIC, "--topic", TOPIC)
        yield running, server.port


def at_gateways(load: Load) -> float:
    with broker_for(load) as (running, port):
        flags = ["--broker", f"127.0.0.1:{port}", "--listen", "127.0.0.1:0", "--nats", "127.0.0.1:0"]
        started = [gateways.Gateway(running, flags, running.directory() / "log") for _ in range(load.servers)]
        return measure(load, [one.await_ready().ports["nats"] for one in started], started[0].process.pid)


def at_peer(load: Load) -> float:
    if load.mode == "jobs":
        with broker_for(load) as (_running, port):
            return bench_queues.load("bench_jobs", port, TOPIC, "drain", jobs=JOBS, workers=load.clients, size=128)
    with Running() as running:
        started: list[peer.Nats] = []
        for _ in range(load.servers):
            routes = [url for one in started for url in one.route_urls] if load.servers > 1 else None
            started.append(peer.Nats(running.directory(), None, jetstream=load.mode == "durable", routes=routes))
            running.callback(started[-1].stop)
        ports = [one.port for one in started]
        if load.mode == "durable":
            measure(load._replace(mode="stream"), ports, started[0].pid)
        figure = measure(load, ports, started[0].pid)
    return figure


def run(options: argparse.Namespace) -> Table:
    if not set(options.tests or []) <= set(LOADS):
        sys.exit(f"bench: --tests of nats_port takes {', '.join(LOADS)}")
    go = shutil.which("go") or shutil.which("go", path="/usr/local/go/bin")
    if not go:
        sys.exit("bench: nats_port needs Go for its load program: install it")
    subprocess.run([go, "build", "-o", PROGRAM, "."], cwd=SOURCE, check=True)
    _, most_files = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))
    figures = {load: Figure("nats_port", load.name, load.unit, load.peer, load.bound, at_least=load.mode != "idle", digits=0)
               for load in (LOADS[test] for test in options.tests or LOADS)}
    for number in range(options.rounds):
        for load, figure in figures.items():
            results = {side: side(load) for side in ((at_gateways, at_peer) if number % 2 else (at_peer, at_gateways))}
            figure.add(results[at_peer], results[at_gateways])
    library = re.findall(r"nats\.go v(\S+)", (SOURCE / "go.mod").read_text())[0]
    return Table("nats_port", "the gateway's NATS port, 128 B", [
        f"nats-server {peer.version_of(peer.find_server())} and nats.go {library} have their defaults, but JetStream syncs always.",
        f"Each load has new servers, and shares all cores with them. It takes {SECONDS} s, or {JOBS:,} jobs.",
        "Two gateways are compared with two routed servers. Senders use one, and receivers the other.",
        "An idle connection has one subscription. The memory is the gateway's, without the broker.",
    ], list(figures.values()))
