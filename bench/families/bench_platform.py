"""Configuration and discovery: the time of a change and of its way to the followers, rates, and 100,000 instances."""
# mypy: disallow-untyped-defs
import argparse
import contextlib
import json
import re
import resource
import socket
import struct
import subprocess
import time
from collections.abc import Callable, Iterator

import bench_http as http
import bench_servers as servers
from bench_figures import Figure, Table
from bench_servers import process

SETTINGS = {"http.listen": "127.0.0.1:0", "dns.listen": "127.0.0.1:0", "journal.capacity_bytes": "256MiB", "journal.file_bytes": "16MiB"}
INSTANCES, WRITES, CHANGES, IDLE_S = 100_000, 1_000, 1_000, 5
HELLO, READ_ROWS = 1, 112
Note = Callable[..., None]


@contextlib.contextmanager
def serving() -> Iterator[process.Broker]:
    with servers.Scratch() as directory:
        broker = process.Broker(directory, "--log-level", "warn", settings=SETTINGS).start()
        try:
            yield broker
        finally:
            broker.kill()


@contextlib.contextmanager
def etcd() -> Iterator[str]:
    """Debian's etcd, unpacked so that no service starts. Its API version 2 is plain HTTP, so both get the same load."""
    folder = servers.ROOT / "build" / "etcd"
    if not (folder / "usr/bin/etcd").exists():
        folder.mkdir(parents=True, exist_ok=True)
        subprocess.run("apt-get -qq download etcd-server && dpkg-deb --extract etcd-server*.deb .", shell=True, cwd=folder, check=True)
    with socket.create_server(("127.0.0.1", 0)) as first, socket.create_server(("127.0.0.1", 0)) as second:
        address, peers = (f"127.0.0.1:{one.getsockname()[1]}" for one in (first, second))
    with servers.Scratch() as directory:
        server = process.spawn([folder / "usr/bin/etcd", "--enable-v2", "--data-dir", directory, "--listen-peer-urls", f"http://{peers}",
                                "--listen-client-urls", f"http://{address}", "--advertise-client-urls", f"http://{address}"], subprocess.DEVNULL)
        try:
            def takes_writes() -> bool:
                with contextlib.suppress(OSError, RuntimeError), http.connections(address, 1) as (one,):
                    return bool(http.ask(one, http.request("PUT", "/v2/keys/a", "value=0")))
                return False
            process.wait_until(takes_writes, "etcd serves")
            yield address
        finally:
            server.kill()
            server.wait()


def registration(service: str, nth: int, **check: str) -> bytes:
    return http.request("PUT", "/v1/agent/service/register", json.dumps(
        {"Name": service, "ID": f"{service}-{nth}", "Address": f"10.0.{nth // 250 % 250}.{nth % 250}", "Port": 8080,
         "Check": check or {"TTL": "1h", "Status": "passing"}}))


def index_of(response: bytes) -> int:
    return int(re.findall(rb"X-(?:Consul|Etcd)-Index: (\d+)", response)[0])


def acknowledgements(broker: process.Broker, note: Note) -> None:
    with http.connections(broker.http_address, 1) as (one,):
        for name, message in (("a registration", lambda nth: registration("acknowledged", nth)),
                              ("a setting", lambda nth: http.request("PUT", "/v1/kv/a", str(nth)))):
            times = []
            for nth in range(WRITES):
                sent, begun = message(nth), time.perf_counter()
                http.ask(one, sent)
                times.append((time.perf_counter() - begun) * 1000)
            note(f"{name} is durable, p50", "ms", 0.8, http.percentile(times, 0.5))
            note(f"{name} is durable, p99", "ms", 4, http.percentile(times, 0.99))


def followers_p99(broker: process.Broker) -> tuple[float, float]:
    """The milliseconds until the last follower has a change: from the write, and from its acknowledgement."""
    def frame(kind: int, header: bytes) -> bytes:
        return struct.pack("<IIHHI", 12 + len(header), len(header), kind, 0, kind) + header

    def change(text: str) -> tuple[float, float]:
        def put() -> None:
            sent = time.perf_counter()
            http.ask(writer, http.request("PUT", "/v1/kv/followed", text))
            writing.append((time.perf_counter() - sent) * 1000)
        writing: list[float] = []
        whole = http.until_all_have(followers, text.encode(), put)
        return whole, whole - writing[0]

    with http.connections(f"127.0.0.1:{broker.native_port}", 100) as followers, http.connections(broker.http_address, 1) as (writer,):
        for one in followers:
            one.sendall(frame(HELLO, b"\x08\x01\x10\x01") + frame(READ_ROWS, b"\x0a\x07_config\x12\x08followed\x20\x01"))
        times = [change(f"<{time.monotonic()}>") for _ in range(CHANGES + 1)][1:]
    return http.percentile([one[0] for one in times], 0.99), http.percentile([one[1] for one in times], 0.99)


def beside_producers(broker: process.Broker) -> float:
    servers.clients.create_topic(broker, "bench", 1, **{"retention.bytes": str(1 << 30)})
    load = servers.start_load("bench_produce", broker.port, seconds=600, **servers.PIPELINED)
    try:
        time.sleep(1)
        figure = followers_p99(broker)[0]
        if load.poll() is not None:
            raise RuntimeError("bench: the producers have ended early")
        return figure
    finally:
        load.kill()
        load.wait()


def polls_ms(address: str, count: int, poll: Callable[[int], str], read: str, change: Callable[[str], bytes], times: int) -> list[float]:
    """The times from a change to the last of the blocking queries. `poll(index)` waits for what follows that index."""
    with http.connections(address, count) as polls, http.connections(address, 1) as (writer,):
        taken = []
        for nth in range(times):
            message = http.request("GET", poll(index_of(http.ask(writer, http.request("GET", read)))))
            for one in polls:
                one.sendall(message)
            time.sleep(0.01 + count / 20_000)  # the server has read them
            marker = f"change{nth}x"
            taken.append(http.until_all_have(polls, marker.encode(), lambda: http.ask(writer, change(marker))))
        return taken


def against_etcd(broker: process.Broker, note: Note) -> None:
    with etcd() as peer:
        rates = []
        for address, path, form in ((peer, "/v2/keys/k", "value="), (broker.http_address, "/v1/kv/k", "")):
            with http.connections(address, 64) as clients:
                rates.append(http.rate(clients, lambda nth: http.request("PUT", f"{path}{nth % 1000}", f"{form}{nth:0100}"), 10_000))
        note("durable puts of 64 clients", "1/s", 1, rates[1], rates[0])
        theirs = polls_ms(peer, 100, lambda index: f"/v2/keys/a?wait=true&waitIndex={index + 1}", "/v2/keys/a",
                          lambda text: http.request("PUT", "/v2/keys/a", f"value={text}"), 100)
        ours = polls_ms(broker.http_address, 100, lambda index: f"/v1/kv/a?raw&index={index}", "/v1/kv/a",
                        lambda text: http.request("PUT", "/v1/kv/a", text), 100)
        note("a put reaches the last of 100 watchers, p99", "ms", 1, http.percentile(ours, 0.99), http.percentile(theirs, 0.99))


def withdrawals(broker: process.Broker, note: Note) -> None:
    with http.connections(broker.http_address, 1) as (one,):
        def seconds_until(service: str, offered: bool) -> float:
            begun, index = time.perf_counter(), 0
            while (b"Port" in (seen := http.ask(one, http.request("GET", f"/v1/health/service/{service}?passing&index={index}")))) != offered:
                index = index_of(seen)
            return time.perf_counter() - begun

        program = subprocess.Popen([servers.BUILD / "sluice", "--broker", f"127.0.0.1:{broker.native_port}", "service", "run", "run",
                                    "--endpoint", "http=1", "--cache-dir", "", "--", "sleep", "600"])
        seconds_until("run", True)
        program.kill()
        note("a killed `service run` is withdrawn", "s", 1.2, seconds_until("run", False))
        program.wait()
        http.ask(one, registration("ttl", 0, TTL="1s", Status="passing"))
        note("a silent instance with a TTL of 1 s is withdrawn", "s", 1.1, seconds_until("ttl", False))
        with socket.create_server(("127.0.0.1", 0)) as server:
            http.ask(one, registration("checked", 0, HTTP=f"http://127.0.0.1:{server.getsockname()[1]}/", Interval="1s"))
            with server.accept()[0] as probe:
                probe.sendall(b"HTTP/1.1 200 OK\r\n\r\n")
                seconds_until("checked", True)
        note("a killed instance with a check each second is withdrawn", "s", 1.1, seconds_until("checked", False))


def rates(broker: process.Broker, note: Note) -> None:
    with http.connections(broker.http_address, 64) as clients:
        beats = [http.request("PUT", f"/v1/agent/check/pass/service:acknowledged-{nth}") for nth in range(WRITES)]
        before = index_of(http.ask(clients[0], http.request("GET", "/v1/health/state/warning")))
        note("heartbeats by HTTP", "1/s", 20_000, http.rate(clients, lambda nth: beats[nth % WRITES], 30_000))
        if index_of(http.ask(clients[0], http.request("GET", "/v1/health/state/warning"))) != before:
            raise RuntimeError("bench: heartbeats have written to the table")
        for nth in range(3):
            http.ask(clients[0], registration("orders", nth))
    host, port = broker.dns_address.split(":")
    query = struct.pack(">6H", 1, 0, 1, 0, 0, 0) + b"\x06orders\x07service\x06sluice\0" + struct.pack(">HH", 1, 1)
    with contextlib.ExitStack() as stack:
        sockets = [stack.enter_context(socket.socket(type=socket.SOCK_DGRAM)) for _ in range(32)]
        for one in sockets:
            one.connect((host, int(port)))
        note("DNS answers with three addresses", "1/s", 20_000, http.rate(sockets, lambda _: query, 30_000, lambda answer: answer[7] == 3))


def many_instances(broker: process.Broker, note: Note) -> None:
    before = broker.rss_bytes()
    with http.connections(broker.http_address, 64) as clients:
        messages = [registration(f"s{nth % 100}", nth) for nth in range(INSTANCES)]
        note("registrations of 64 clients", "1/s", 3_000, http.rate(clients, messages.__getitem__, INSTANCES))
    note("100,000 instances: memory of each, with the buffers of their writes", "KiB", 1.5, (broker.rss_bytes() - before) / INSTANCES / 1024)
    broker.kill()
    begun = time.perf_counter()
    broker.start()
    with http.connections(broker.http_address, 1) as (one,):
        http.ask(one, http.request("GET", "/v1/catalog/services"))
    note("100,000 instances: serving after kill -9", "s", 2, time.perf_counter() - begun)
    listed = subprocess.check_output([servers.BUILD / "sluice", "--broker", f"127.0.0.1:{broker.native_port}", "service", "list", "-o", "json"])
    if sum(service["up"] for service in json.loads(listed)) != INSTANCES:
        raise RuntimeError("bench: instances are missing after the start")
    note("100,000 instances: memory of each after a stop and a start", "KiB", 1.5, (broker.restart().rss_bytes() - before) / INSTANCES / 1024)


def idle(broker: process.Broker, note: Note) -> None:
    """Twenty programs of `service run` keep their leases and follow their configuration."""
    def busy_s() -> float:
        assert broker.process
        return time.clock_gettime(~broker.process.pid << 3 | 2)  # Linux's clock of that process's CPU time

    programs = [subprocess.Popen([servers.BUILD / "sluice", "--broker", f"127.0.0.1:{broker.native_port}", "service", "run", f"s{nth // 2}",
                                  "--endpoint", f"http={1 + nth}", "--cache-dir", "", "--", "sleep", "600"]) for nth in range(20)]
    time.sleep(2)
    before = busy_s()
    time.sleep(IDLE_S)
    note("idle with ten services of two instances: CPU", "% of a core", 1, (busy_s() - before) / IDLE_S * 100)
    note("idle with ten services of two instances: resident", "MiB", 64, broker.rss_bytes() / 2**20)
    for program in programs:
        program.kill()
        program.wait()


def run(options: argparse.Namespace) -> Table:
    figures: dict[str, Figure] = {}

    def note(name: str, unit: str, bound: float, value: float, peer: float | None = None) -> None:
        is_rate = unit == "1/s"
        figures.setdefault(name, Figure("platform", name, unit, "etcd" if peer else "", bound, is_rate, 0 if is_rate else 2)).add(peer, value)

    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    for _ in range(options.rounds):
        with serving() as broker:
            idle(broker, note)
        with serving() as broker:
            acknowledgements(broker, note)
            whole, after_commit = followers_p99(broker)
            note("a setting reaches the last of 100 followers, p99", "ms", 5, whole)
            note("the same from the acknowledgement, so without the sync", "ms", 5, after_commit)
            rates(broker, note)
            withdrawals(broker, note)
            against_etcd(broker, note)
            health = "/v1/health/service/orders"
            note("an instance reaches the last of 10,000 blocking queries", "ms", 500, max(polls_ms(
                broker.http_address, 10_000, lambda index: f"{health}?index={index}", health,
                lambda text: registration("orders", 0, TTL="1h", Name=text), 1)))
            note("the followers beside producers at full rate, p99", "ms", 50, beside_producers(broker))
        with serving() as broker:
            many_instances(broker, note)
    return Table("platform", "configuration and discovery", [
        "A broker with two shards shares both cores with a load in Python. Times of changes begin when the write is sent, so they include its sync.",
        "Followers use the native protocol; all other clients use HTTP. The peer is Debian's etcd on the same disk, by its HTTP API of version 2.",
    ], list(figures.values()))
