"""The gateway against nginx, Envoy, Traefik, nchan and the library. docs/reference/performance.md has the method."""
# mypy: disallow-untyped-defs
import argparse
import collections
import itertools
import json
import os
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

import bench_servers as servers
from bench_figures import Figure, Table
from bench_gateway_site import BODY, CONNECTIONS, Server, Site, await_forwarding, cpu_seconds, get, require, resident_kib, versions, wrk
from bench_gateway_streams import EVENT_BYTES, Audience, allow_files, read_until
from broker import wait_until
from certificates import make_pair, trusting
from issuer import Key, Signer

GOALS = {"nginx": 0.6, "Envoy": 1, "Traefik": 2}
CHANGES_A_ROUND = 4
Call = tuple[Server, str, str]  # with the path and the token


def add_token_route(site: Site) -> str:
    """Returns a token for /token."""
    signer, keys = Signer("https://id.example"), site.scratch / "keys.json"
    signer.keys = [Key("first", "RS256")]
    keys.write_text(signer.key_set())
    site.cli("auth", "issuer", "add", "customers", signer.url, "--audience", signer.audience, "--keys", str(keys))
    site.route("token", service="orders", allow=["Issuer:customers"], limits=["10000000/s"])
    return signer.token(lifetime_s=12 * 3600)


def logged_calls(site: Site) -> int:
    return int(site.cli("consume", "sluice-gateway.access", "--from", "-1", "--format", "%o") or -1) + 1


def ms_since(begun: float, condition: Callable[[], bool]) -> float:
    while not condition():
        require(time.perf_counter() < begun + 30, "a change was not in force after 30 s")
    return (time.perf_counter() - begun) * 1000


class Rows:
    def __init__(self, options: argparse.Namespace) -> None:
        self.rounds, self.seconds, self.stream_count = options.rounds, options.seconds, options.streams
        self.with_peers = not options.against
        self.figures: dict[str, Figure] = {}
        self.notes: list[str] = []

    def add(self, name: str, unit: str, bound: float | None, value: float, peer: str = "", peer_value: float | None = None) -> None:
        is_rate = "/" in unit
        figure = Figure("gateway", f"{name}, against {peer}" if peer else name, unit, peer, bound, is_rate, 0 if is_rate else 1)
        self.figures.setdefault(figure.name, figure).add(peer_value, value)

    def in_turn(self, calls: dict[str, Call]) -> tuple[list[dict[str, float]], dict[str, float]]:
        """Returns each round's requests a CPU second, and the sum of the requests. A first round only warms up."""
        rounds: list[dict[str, float]] = [{} for _ in range(self.rounds + 1)]
        requests, busy = dict.fromkeys(calls, 0.0), collections.defaultdict(list)
        for nth, rates in enumerate(rounds):
            for name in sorted(calls, reverse=nth % 2 == 0):
                await_forwarding(*calls[name])
                before = cpu_seconds(calls[name][0])
                with wrk(*calls[name]) as load:
                    time.sleep(self.seconds if nth else min(self.seconds, 1))
                used = cpu_seconds(calls[name][0]) - before
                rates[name] = load["requests"] / used
                requests[name] += load["requests"]
                busy[name].append(used / load["seconds"])
        self.notes.append("The proxy's core was busy: " + ", ".join(f"{name} {servers.percent(busy[name][1:])}" for name in calls) + ".")
        return rounds[1:], requests

    def forward(self, site: Site) -> None:
        site.start()
        backend = site.backend()
        site.route("plain", service="orders")
        peers = site.proxies(backend) if self.with_peers else {}
        proxies = peers | {"gateway": site.gateway("--no-access-log")}
        for rates in self.in_turn({name: (server, "/plain", "") for name, server in proxies.items()})[0]:
            for name in peers or [""]:
                self.add("forwarding", "requests/CPU s", GOALS.get(name), rates["gateway"], name, rates.get(name))
        if peers:
            self.notes.append(f"The peers are {versions()}.")

    def token(self, site: Site) -> None:
        site.start(guarded=True)
        site.backend()
        site.route("plain", service="orders")
        token, logging = add_token_route(site), site.gateway()
        require(get(logging, "/token")[0] == 401, "the route demands no token")
        rounds, requests = self.in_turn({"plain": (site.gateway("--no-access-log"), "/plain", ""), "log": (logging, "/plain", ""),
                                         "token": (logging, "/token", token)})
        wait_until(lambda: logged_calls(site) >= requests["log"] + requests["token"], "the access log has every call")
        for rates in rounds:
            self.add("with the log", "requests/CPU s", None, rates["log"], "the plain route", rates["plain"])
            self.add("with a token, a limit and the log", "requests/CPU s", 0.7, rates["token"], "the plain route", rates["plain"])

    def durable(self, site: Site) -> None:
        site.start()
        site.route("in", publish="events")
        gateway, answered = site.gateway("--no-access-log"), 0.0
        for nth in range(self.rounds + 1):
            library = servers.end_load(servers.start_load(
                "bench_messaging", site.broker.native_port, {servers.SERVER_CORE}, server=os.getpid(), mode="durable",
                topic=f"library-{nth}", size=1024, publishers=CONNECTIONS, connections=1, subscribers=0, warm=20 * CONNECTIONS,
                seconds_tenths=max(round(10 * self.seconds), 1)))
            with wrk(gateway, "/in", posts=True) as load:
                time.sleep(self.seconds)
            answered += load["requests"]
            stored = servers.clients.watermarks(site.broker, "events")[1]
            require(0 <= stored - answered <= (nth + 1) * CONNECTIONS, f"{answered} posts were answered, and {stored} are stored")
            if nth:
                self.add("durable POSTs", "records/s", 0.5, load["requests"] / load["seconds"], "the library", library["per_second"])

    def webhooks(self, site: Site) -> None:
        site.start()
        url = f"http://127.0.0.1:{site.backend()}/"
        site.gateway("--no-access-log", "--webhook-allow", "127.0.0.1")
        for name, flags in (("posted", ""), ("skipped", "--key rare")):
            queue, count = f"sluice-gateway.webhook.{name}", int(10_000 * self.seconds)
            site.cli("topic", "create", name, "--partitions", "1")
            site.cli("gateway", "webhook", "add", name, "--topic", name, "--url", url, *flags.split())
            for nth in range(self.rounds + 1):
                begun = time.perf_counter()
                subprocess.run([site.build / "sluice", "produce", name, "--broker", site.line], input=f"{BODY}\n" * count, text=True, check=True)
                while json.loads(site.cli("queue", "describe", queue, "--output", "json"))["done"] < (nth + 1) * count:
                    require(time.perf_counter() < begun + 100 * self.seconds + 30, "the webhook does not finish its jobs")
                    time.sleep(0.05)
                if nth:
                    self.add(f"records {name} by one webhook", "records/s", None, count / (time.perf_counter() - begun))

    def fan_out(self, server: Server, with_tls: bool) -> tuple[list[float], float]:
        """Returns each round's events a CPU second, and the KiB of a stream. It ends the server."""
        tls, rates = trusting(), []
        tls.set_ecdh_curve("prime256v1")
        with Audience(server.port, tls if with_tls else None) as audience, server:
            audience.join(1)
            audience.deliver()
            empty_kib = resident_kib(server)
            audience.join(self.stream_count - 1)
            audience.deliver()
            for _ in range(self.rounds):
                before, first, end = cpu_seconds(server), audience.published, time.monotonic() + self.seconds / 2
                while time.monotonic() < end or audience.published == first:
                    audience.deliver()
                rates.append((audience.published - first) * self.stream_count / (cpu_seconds(server) - before))
            kib = (resident_kib(server) - empty_kib) / (self.stream_count - 1)
        return rates, kib

    def streams(self, site: Site, with_tls: bool = False) -> None:
        allow_files(self.stream_count * 5 // 4 + 1000)
        site.start()
        site.route("in", publish="events")
        site.route("live", stream="events")
        pair, suffix = (make_pair(site.scratch, "bench"), " with TLS") if with_tls else (None, "")
        peer_rates: list[float] = []
        if self.with_peers:
            peer_rates, kib = self.fan_out(site.nchan(self.stream_count, pair), with_tls)
            self.notes.append(f"nchan takes {kib:.1f} KiB a stream{suffix}.")
        rates, kib = self.fan_out(site.gateway("--no-access-log", *(["--tls-cert", pair[0], "--tls-key", pair[1]] if pair else [])), with_tls)
        for rate, peer_rate in itertools.zip_longest(rates, peer_rates):
            self.add(f"{self.stream_count:,} streams{suffix}", "events/CPU s", None if with_tls else 1, rate, "nchan" if peer_rate else "", peer_rate)
        self.add(f"memory a stream{suffix}", "KiB", 40 if with_tls else 16, kib)

    def tls(self, site: Site) -> None:
        self.streams(site, with_tls=True)

    def changes(self, site: Site) -> None:
        site.start(guarded=True)
        site.backend()
        site.route("partners", service="orders", allow=["Role:partner"])
        site.route("live", stream="events", allow=["Role:partner"])
        token, gateway = add_token_route(site), site.gateway()
        await_forwarding(gateway, "/token", token)
        with wrk(gateway, "/token", token) as load:
            for nth in range(self.rounds):
                times = [self.change(site, gateway, f"acme-{nth}-{change}") for change in range(CHANGES_A_ROUND)]
                for name, taken in zip(("a changed route is in force", "a revocation refuses calls", "a revocation ends a stream"), zip(*times)):
                    self.add(name, "ms", 100, max(taken))
        self.notes.append(f"None of the {load['requests']:,} requests beside the changes failed.")

    @staticmethod
    def change(site: Site, gateway: Server, name: str) -> tuple[float, float, float]:
        secret, begun = site.user(name, "partner"), time.perf_counter()
        site.route("moving", path=f"/{name}", service="orders")
        route_ms = ms_since(begun, lambda: get(gateway, f"/{name}")[0] == 200)
        await_forwarding(gateway, "/partners", secret)
        with ThreadPoolExecutor() as pool, Audience(gateway.port) as audience:
            audience.join(1, secret)
            begun = time.perf_counter()
            call = pool.submit(ms_since, begun, lambda: get(gateway, "/partners", secret)[0] == 401)
            stream = pool.submit(ms_since, begun, lambda: bool(read_until(audience.streams[0], b"data: revoked")))
            site.cli("auth", "user", "disable", name)
            times = route_ms, call.result(), stream.result()
        return times


ROWS = ["forward", "token", "durable", "webhooks", "streams", "tls", "changes"]


def run(options: argparse.Namespace) -> Table:
    if unknown := set(options.tests or ()) - set(ROWS):
        sys.exit(f"bench: gateway has no row {', '.join(sorted(unknown))}; it has {', '.join(ROWS)}")
    subprocess.run([servers.ROOT / "scripts/setup", "proxies"], check=True)
    rows, cores = Rows(options), os.sched_getaffinity(0)
    for name in options.tests or ROWS:
        with Site() as site:
            site.callback(os.sched_setaffinity, 0, cores)
            os.sched_setaffinity(0, {servers.LOAD_CORE})
            getattr(rows, name)(site)
    return Table("gateway", "the gateway on one core", [
        f"wrk has {CONNECTIONS} connections, and runs {options.seconds:g} s a round. Bodies have 1 KiB, and events {EVENT_BYTES} bytes.",
        "The column 'broker' is the gateway. CPU is that of all threads of a proxy's processes.",
        f"A round's time of a change is the longest of {CHANGES_A_ROUND}.",
    ], list(rows.figures.values()), rows.notes)
