"""nats-server as a peer, and the load program of messages (bench/messaging_load.cc), which is linked once with nats.c
and once with libsluice.

The server is $NATS_SERVER, or nats-server in the PATH, or VERSION from Go's module proxy, built once into the user's cache.
Both servers run side by side and are loaded in turn; who is not is idle.
"""
import itertools
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import time

import bench_servers as servers
from bench_load import broker as default_broker

VERSION = "v2.15.3"  # later ones want a newer Go than the project's tests
MODULE = f"github.com/nats-io/nats-server/v2@{VERSION}"
PINNED = {"pinned": ({servers.SERVER_CORE}, {servers.LOAD_CORE}), "unpinned": (None, None)}
RUN_LIMIT_S = 120


def version_of(server: str) -> str:
    return subprocess.run([server, "--version"], capture_output=True, text=True, check=True).stdout.split()[-1].lstrip("v")


def find_server():
    found = os.environ.get("NATS_SERVER") or shutil.which("nats-server")
    if found:
        return found
    cache = servers.CACHE / "bin"
    if not (cache / "nats-server").exists() or "v" + version_of(str(cache / "nats-server")) != VERSION:
        go = shutil.which("go") or shutil.which("go", path="/usr/local/go/bin")
        if not go:
            sys.exit("bench: there is no nats-server: install one, name it in $NATS_SERVER, or install Go to have it built")
        cache.mkdir(parents=True, exist_ok=True)
        print(f"bench: building {MODULE} into {cache}", file=sys.stderr)
        subprocess.run([go, "install", MODULE], env=os.environ | {"GOBIN": str(cache)}, check=True)
    return str(cache / "nats-server")


def versions():
    library = subprocess.run(["pkg-config", "--modversion", "libnats"], capture_output=True, text=True).stdout
    return f"nats-server {version_of(find_server())}, nats.c {library.strip()}, both with their defaults"


class Nats:
    """A nats-server with its defaults; with `jetstream`, its streams in files of that directory, each write synced.

    With a list of `routes`, it forms a cluster with the servers that have these `route_urls`.
    """
    program = "bench_messaging_nats"

    def __init__(self, directory, cpus, jetstream=False, routes=None):
        directory = pathlib.Path(directory) / "nats"
        directory.mkdir()
        config = directory / "nats.conf"
        cluster = "" if routes is None else f'cluster {{ name: bench, host: "127.0.0.1", port: -1, routes: {json.dumps(routes)} }}\n'
        config.write_text(cluster + (f'jetstream {{ store_dir: "{directory}/store", sync_interval: always }}\n' if jetstream else ""))
        with open(directory / "log", "wb") as log:
            self.process = servers.process.spawn([find_server(), "--config", str(config), "--addr", "127.0.0.1", "--port", "-1",
                                                  "--ports_file_dir", str(directory)], log, cpus)
        ports = directory / f"nats-server_{self.process.pid}.ports"
        text = servers.process.wait_until(lambda: ports.exists() and ports.read_text(), "nats-server listens")
        self.port = int(re.findall(r":(\d+)$", json.loads(text)["nats"][0])[0])
        self.route_urls = json.loads(text).get("cluster", [])

    @property
    def pid(self):
        return self.process.pid

    def stop(self):
        self.process.kill()
        self.process.wait()
        self.process.stdout.close()


class Sluice:
    """A broker with its defaults."""
    program = "bench_messaging"

    def __init__(self, directory, cpus):
        self.broker = default_broker(directory)
        self.broker.cpus = cpus
        self.broker.start()
        self.port, self.io_name = self.broker.native_port, self.broker.io_name

    @property
    def pid(self):
        return self.broker.process.pid

    def stop(self):
        self.broker.kill()


topic_numbers = itertools.count(1)


def load(server, cpus, **options):
    """One run of the load program; it ends everything if a message was lost, doubled or damaged."""
    command = [str(servers.BUILD / server.program), "--port", str(server.port), "--server", str(server.pid),
               "--topic", f"bench-{next(topic_numbers)}"]
    for name, value in options.items():
        command += ["--" + name.replace("_", "-"), str(value)]
    prepare = (lambda: os.sched_setaffinity(0, cpus)) if cpus else None
    try:
        done = subprocess.run(command, capture_output=True, text=True, timeout=RUN_LIMIT_S, preexec_fn=prepare)
    except subprocess.TimeoutExpired:
        sys.exit(f"bench: {' '.join(command)} did not end within {RUN_LIMIT_S} s")
    if done.returncode:
        sys.exit(f"bench: {' '.join(command)} ended with {done.returncode}: {done.stderr}")
    time.sleep(0.1)  # what the server does behind it is not the next one's
    return json.loads(done.stdout)


class Both:
    """Both servers, for one round; `pair` loads one, then the other, the first one in turns."""

    def __init__(self, round_number, cpus, **nats):
        self.order, self.cpus, self.nats_options = round_number % 2, cpus, nats

    def __enter__(self):
        self.scratch = servers.Scratch()
        directory = self.scratch.__enter__()
        server_cpus, self.load_cpus = self.cpus
        self.nats, self.sluice = Nats(directory, server_cpus, **self.nats_options), Sluice(directory, server_cpus)
        return self

    def __exit__(self, *_):
        self.nats.stop()
        self.sluice.stop()
        self.scratch.__exit__()

    def pair(self, peer=None, broker=None, **options):
        """(nats-server's figures, the broker's); `peer` and `broker` are options of one of them alone."""
        runs = [(self.nats, options | (peer or {})), (self.sluice, options | (broker or {}))]
        if self.order:
            runs.reverse()
        results = [load(server, self.load_cpus, **chosen) for server, chosen in runs]
        return tuple(reversed(results)) if self.order else tuple(results)


def placed(mode):
    return "the server on one core, clients on another" if mode == "pinned" else "all on all cores"
