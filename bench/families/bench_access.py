"""What TLS and logins cost: against plaintext, and against OpenSSL's own programs.

TLS and plaintext use the same broker, one right after the other. Where CPU is counted, the broker does not spin.
`./dev bench paths --against SLUICED` compares plaintext with another build.
"""
# mypy: disallow-untyped-defs
import argparse
import contextlib
import dataclasses
import json
import pathlib
import re
import socket
import ssl
import struct
import subprocess
import sys
import time

import bench_servers as servers
from bench_fetch import consume
from bench_figures import Figure, Table

NO_SPIN = {"loop.spin_us": 0}
HELLO = 1
DEEP = 512  # batches in flight that keep the disk busy while the broker decrypts


@dataclasses.dataclass(frozen=True)
class Sizes:
    bulk_mib: int = 1024
    single_mib: int = 8
    seconds: int = 3
    idle_clients: int = 4000
    clients: int = 10_000
    shakers: int = 16
    flooders: int = 500  # each waits 100 ms for the answer to its wrong login


def cipher_seconds_a_gb() -> float:
    done = subprocess.run(["taskset", "-c", str(servers.SERVER_CORE), "openssl", "speed", "-mr", "-seconds", "1",
                           "-bytes", "16384", "-evp", "aes-128-gcm"], capture_output=True, text=True, check=True)
    return 1e9 / float(re.findall(r"^\+F:.*:([0-9.]+)$", done.stdout, re.MULTILINE)[0])


def key_exchange() -> str:
    """The system's openssl.cnf chooses the group, and with it most of a handshake's cost."""
    with servers.Scratch() as directory:
        broker = servers.Broker(directory, 32)
        done = subprocess.run(["openssl", "s_client", "-brief", "-connect", broker.address], stdin=subprocess.DEVNULL,
                              capture_output=True, text=True)
        broker.stop()
    found = re.search(r"(?:Temp Key|Negotiated \S+ group): (.*)", done.stderr)
    return found[1] if found else "unknown"


def hello_file(directory: pathlib.Path, credential: str = "") -> pathlib.Path:
    """A file with a native HELLO."""
    header = b"\x08\x01\x10\x01" + (b"\x3a" + bytes([len(credential)]) + credential.encode() if credential else b"")
    path = directory / "hello"
    path.write_bytes(struct.pack("<IIHHI", 12 + len(header), len(header), HELLO, 0, 1) + header)
    return path


def client_hello_file(directory: pathlib.Path) -> pathlib.Path:
    """A file with a ClientHello. The server's answer to it is nearly all the work of a handshake."""
    output = ssl.MemoryBIO()
    with contextlib.suppress(ssl.SSLWantReadError):
        ssl.create_default_context().wrap_bio(ssl.MemoryBIO(), output, server_hostname="localhost").do_handshake()
    path = directory / "client-hello"
    path.write_bytes(output.read())
    return path


def crowd(port: int, **options: object) -> dict:
    return servers.end_load(servers.start_load("bench_crowd", port, **options))


def auth(broker: servers.Broker, *words: str) -> str:
    done = subprocess.run([str(servers.BUILD / "sluice"), "auth", *words, "--broker", str(broker.data / "admin.sock")],
                          capture_output=True, text=True)
    if done.returncode:
        sys.exit(f"bench: sluice auth {' '.join(words)}: {done.stderr}")
    return done.stdout


def guard(broker: servers.Broker) -> str:
    """Adds the administrator `bench`, and requires logins. Returns the secret."""
    secret = re.findall(r"slu_[\w-]+", auth(broker, "user", "add", "bench", "--admin"))[0]
    auth(broker, "require", "login", "--yes")
    return secret


class Round:
    """Takes each figure once."""

    def __init__(self, figures: dict[str, Figure], sizes: Sizes, journal_mib: int) -> None:
        self.figures, self.sizes, self.journal_mib = figures, sizes, journal_mib

    def gate(self, _: pathlib.Path) -> None:
        done = subprocess.run(["taskset", "-c", str(servers.SERVER_CORE), servers.BUILD / "bench_micro",
                               "--benchmark_filter=^gate/", "--benchmark_format=json"], capture_output=True, check=True)
        for name, result in zip(("gate same", "gate other"), json.loads(done.stdout)["benchmarks"], strict=True):
            self.figures[name].add(0, result["cpu_time"])

    def bulk(self, directory: pathlib.Path) -> None:
        broker, mib = servers.Broker(directory, self.journal_mib, settings=NO_SPIN), self.sizes.bulk_mib
        broker.topic("bench")
        cipher = cipher_seconds_a_gb()
        # The first run of each kind warms up the broker, and the page cache.
        produced = [servers.measured(broker, directory, mib=mib, tls=tls, **servers.PIPELINED) for tls in (1, 0, 1)]
        fetched = [consume(broker, mib=mib - 1, tls=tls) for tls in (1, 0, 1)]
        deep = [servers.measured(broker, directory, mib=mib, tls=tls, **servers.PIPELINED | {"in_flight": DEEP}) for tls in (0, 1)]
        broker.stop()
        self.figures["deep rate"].add(*(run["mb_per_s"] for run in deep))
        for name, (_, plain, secure) in (("produce", produced), ("fetch", fetched)):
            self.figures[f"{name} cpu"].add(cipher, secure["cpu_s_per_gb"] - plain["cpu_s_per_gb"])
            self.figures[f"{name} rate"].add(plain["mb_per_s"], secure["mb_per_s"])

    def latency(self, directory: pathlib.Path) -> None:
        broker = servers.Broker(directory, 32)
        broker.topic("bench")
        servers.measured(broker, directory, records=64, in_flight=16, mib=self.sizes.bulk_mib // 4, tls=1)
        plain, secure = (servers.measured(broker, directory, mib=self.sizes.single_mib, tls=tls) for tls in (0, 1))
        broker.stop()
        self.figures["p50"].add(0, secure["p50_us"] - plain["p50_us"])

    def memory(self, directory: pathlib.Path) -> None:
        grown = []
        for tls in (0, 1):
            (directory / str(tls)).mkdir()
            broker = servers.Broker(directory / str(tls), 32)
            crowd(broker.native_port, clients=1, seconds=1, tls=tls, hello=hello_file(directory))
            before = broker.rss_bytes()
            # In small groups, so that the memory of the handshakes is used again.
            groups = []
            for _ in range(self.sizes.idle_clients // 100):
                groups.append(servers.start_load("bench_crowd", broker.native_port, clients=100, tls=tls,
                                                 hello=directory / "hello"))
                groups[-1].stdout.readline()
            grown.append((broker.rss_bytes() - before) / self.sizes.idle_clients / 1024)
            broker.stop()
            for group in groups:
                servers.end_load(group)
        self.figures["memory"].add(0, grown[1] - grown[0])

    def handshakes(self, directory: pathlib.Path) -> None:
        def rate(port: int, pid: int) -> float:
            crowd(port, clients=4, seconds=1)
            before = servers.process.cpu_seconds(pid)
            rounds = crowd(port, clients=4, seconds=self.sizes.seconds)["rounds"]
            return rounds / (servers.process.cpu_seconds(pid) - before)

        broker = servers.Broker(directory, 32, settings=NO_SPIN)
        assert broker.process
        ours = rate(broker.native_port, broker.process.pid)
        broker.stop()
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        files = broker.data / "tls"
        peer = servers.process.spawn(
            ["openssl", "s_server", "-accept", f"127.0.0.1:{port}", "-www", "-quiet", "-cert", files / "node.pem",
             "-cert_chain", files / "ca.pem", "-num_tickets", "0", "-no_cache"], subprocess.DEVNULL, {servers.SERVER_CORE})
        self.figures["handshakes"].add(rate(port, peer.pid), ours)
        peer.kill()
        peer.communicate()

    def flood(self, directory: pathlib.Path) -> None:
        broker = servers.Broker(directory, 32)
        broker.topic("bench")
        (directory / "login").write_text(f"\0bench\0{guard(broker)}")
        producer = {"tls": 1, "login": directory / "login", "per_s": 1000, "seconds": self.sizes.seconds}
        servers.measured(broker, directory, **producer)
        alone = servers.measured(broker, directory, **producer)
        # Clients that computed their side of TLS would keep the load's core busy. That alone delays the disk's kernel
        # worker. So some clients repeat one ClientHello, and the others send wrong secrets in plaintext.
        floods = {"handshake": (self.sizes.shakers, client_hello_file(directory)),
                  "login": (self.sizes.flooders, hello_file(directory, "slu_" + "x" * 43))}
        running = {name: servers.start_load("bench_crowd", broker.native_port, clients=clients, tls=0, hello=hello,
                                            seconds=self.sizes.seconds + 2) for name, (clients, hello) in floods.items()}
        time.sleep(1)
        beside = servers.measured(broker, directory, **producer)
        for name, load in running.items():
            flooded = servers.end_load(load)
            self.figures[f"{name} flood"].add(0, flooded["rounds"] / flooded["seconds"])
        broker.stop()
        self.figures["flood"].add(alone["p99_us"], beside["p99_us"])

    def reconnect(self, directory: pathlib.Path) -> None:
        for tls in (0, 1):
            (directory / str(tls)).mkdir()
            broker = servers.Broker(directory / str(tls), 32,
                                    settings={"kafka.max_connections": max(2 * self.sizes.clients, 10_000)})
            clients = servers.start_load("bench_crowd", broker.native_port, clients=self.sizes.clients, tls=tls,
                                         hello=hello_file(directory, guard(broker)))
            self.figures[f"reconnect {tls}"].add(0, json.loads(clients.stdout.readline())["seconds"])
            asked_at = time.monotonic()
            auth(broker, "user", "disable", "bench")
            self.figures[f"disable {tls}"].add(0, servers.end_load(clients)["ended_at"] - asked_at)
            broker.stop()


STEPS = ("gate", "bulk", "latency", "memory", "handshakes", "flood", "reconnect")


def run(options: argparse.Namespace, sizes: Sizes = Sizes(), steps: tuple[str, ...] = STEPS) -> Table:
    figures = {
        "gate same": Figure("access", "the gate, for the topic that was asked last", "ns", "", 10, digits=1),
        "gate other": Figure("access", "the gate, for another topic; 100 of 10,000 rules", "ns", "", 200, digits=0),
        "produce cpu": Figure("access", "CPU a GB that TLS adds to producing", "s", "openssl speed", 2.5),
        "fetch cpu": Figure("access", "CPU a GB that TLS adds to fetching", "s", "openssl speed", 2.5),
        "produce rate": Figure("access", "producing over TLS, 8 MiB in flight", "MB/s", "plaintext", 0.9, at_least=True, digits=0),
        "deep rate": Figure("access", "producing over TLS, 32 MiB in flight", "MB/s", "plaintext", 0.9, at_least=True, digits=0),
        "fetch rate": Figure("access", "fetching over TLS", "MB/s", "plaintext", 0.6, at_least=True, digits=0),
        "p50": Figure("access", "what TLS adds to p50 of one acknowledged record", "us", "", 20, digits=0),
        "memory": Figure("access", "what TLS adds to an idle connection", "KiB", "", 24, digits=1),
        "handshakes": Figure("access", "full handshakes of a core", "1/s", "s_server", 0.7, at_least=True, digits=0),
        "flood": Figure("access", "p99 of a producer beside handshakes and wrong logins", "us", "alone", 2, digits=0),
        "handshake flood": Figure("access", "these handshakes", "1/s", "", None, digits=0),
        "login flood": Figure("access", "these wrong logins", "1/s", "", None, digits=0),
        "reconnect 0": Figure("access", f"{sizes.clients:,} clients connect at once and log in, plaintext", "s", "", 20),
        "reconnect 1": Figure("access", f"{sizes.clients:,} clients connect at once and log in, TLS", "s", "", 20),
        "disable 0": Figure("access", "`disable` until the last of them is closed, plaintext", "s", "", 1),
        "disable 1": Figure("access", "`disable` until the last of them is closed, TLS", "s", "", 1),
    }
    for _ in range(options.rounds):
        for step in steps:
            with servers.Scratch() as directory:
                getattr(Round(figures, sizes, options.journal_mib), step)(directory)
    return Table("access", "TLS 1.3 with AES-128-GCM and the broker's own certificate, and logins", [
        f"Rates: {sizes.bulk_mib} MiB of 64 KiB batches. The peer of the CPU rows is `openssl speed` with 16 KiB blocks.",
        "The peer of the rates is plaintext, that of the handshakes `openssl s_server`, and that of p99 the producer alone.",
        f"That producer sends 1,000 records a second beside {sizes.flooders} clients with a wrong secret.",
        f"{sizes.shakers} more clients each repeat a ClientHello as soon as the broker has answered it.",
        f"The broker is on one core, and all clients on another. Key exchange: {key_exchange()}.",
    ], [figure for figure in figures.values() if figure.rounds])
