"""The console with 10,000 topics and 1,000 groups: what pages cost the broker, searches, and the times in a browser."""
# mypy: disallow-untyped-defs
import argparse
import contextlib
import json
import os
import pathlib
import shutil
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import bench_http as http
import bench_load as load
import bench_servers as servers
import wire
from bench_figures import Figure, Table
from bench_servers import process
from console_api import Api
from native_client import NativeClient

TOPICS, GROUPS, SEARCHED_MB, POLLS, POLL_S = 10_000, 1_000, 1_000, 3, 2
SETTINGS = load.DEFAULTS | {"http.listen": "127.0.0.1:0"}
# The calls that a page repeats.
PAGES = {"overview": ["status"], "topics": ["topics?sort=size"], "topic": ["topic?name=t7", "clients?topic=t7"],
         "groups": ["groups?sort=lag"], "group": ["group?id=g7"]}
PACED = {"records": 1, "in_flight": 64, "per_s": 1000, "seconds": 3}
Note = Callable[..., None]


@contextlib.contextmanager
def serving(directory: pathlib.Path, **settings: str) -> Iterator[process.Broker]:
    broker = process.Broker(directory, "--log-level", "warn", settings=SETTINGS | settings).start()
    try:
        yield broker
    finally:
        broker.kill()


def busy_s(broker: process.Broker) -> float:
    assert broker.process
    return time.clock_gettime(~broker.process.pid << 3 | 2)  # Linux's clock of that process's CPU time


def sluice(broker: process.Broker, *words: str) -> list[str]:
    return [str(servers.BUILD / "sluice"), "--broker", f"127.0.0.1:{broker.native_port}", *words]


def fill(broker: process.Broker) -> None:
    """Each group has a position in one topic, and one record of lag."""
    def create(first: int) -> None:
        with NativeClient(broker.native_port) as client:
            for nth in range(first, TOPICS, 16):
                client.ask("CREATE_TOPIC", name=f"t{nth}", partitions=1)
                if nth < GROUPS:
                    client.publish(f"t{nth}", wire.record_batch([b"x"]))
                    client.ask("GROUP_COMMIT", group=f"g{nth}", parts=[{"topic": f"t{nth}", "offset": 0}])
    create(0)  # the first commit creates the coordinators
    with ThreadPoolExecutor(16) as pool:
        list(pool.map(create, range(1, 16)))


def fill_searched(broker: process.Broker) -> None:
    """Only the oldest record matches."""
    file = broker.directory / "records"
    items = [{"sku": f"article-{nth}", "count": nth, "price": nth + 0.99} for nth in range(18)]
    file.write_text("".join(json.dumps({"items": items, "customer": {"id": nth}, "total": 12.5}) + "\n" for nth in range(100_000)))
    subprocess.run(sluice(broker, "topic", "create", "searched", "--partitions", "4"), check=True, capture_output=True)
    subprocess.run(sluice(broker, "produce", "searched"), input=b'{"total": -1, "note": "needle"}', check=True, capture_output=True)
    for _ in range(round(SEARCHED_MB * 1e6 / file.stat().st_size)):
        subprocess.run(sluice(broker, "produce", "searched", "--file", str(file)), check=True, capture_output=True)
    servers.clients.create_topic(broker, "bench", 1)


def cpu_of_pages(broker: process.Broker, pages: list[list[str]]) -> float:
    """The pages ask in turn, as those of different people do."""
    with http.connections(broker.http_address, 1) as (one,):
        before, begun = busy_s(broker), time.monotonic()
        for nth, calls in enumerate(pages * POLLS, 1):
            for call in calls:
                http.ask(one, f"GET /api/v1/{call} HTTP/1.1\r\nHost: localhost\r\nAccept-Language: en\r\n\r\n".encode())
            time.sleep(max(begun + nth * POLL_S / len(pages) - time.monotonic(), 0))
        return (busy_s(broker) - before) / (time.monotonic() - begun) * 100


def lists(broker: process.Broker, note: Note) -> None:
    time.sleep(POLL_S)
    with http.connections(broker.http_address, 1) as (one,):
        begun = time.monotonic()
        http.ask(one, http.request("GET", "/api/v1/topics?sort=size"))
        note("topics by size, first answer", "ms", 200, (time.monotonic() - begun) * 1000)
    time.sleep(POLL_S)
    for kind, calls in PAGES.items():
        note(f"CPU with the page '{kind}'", "% of a core", 1, cpu_of_pages(broker, [calls]))
    note("CPU with 20 pages", "% of a core", 5, cpu_of_pages(broker, list(PAGES.values()) * 4))


def forget_cache(broker: process.Broker) -> None:
    for path in broker.data.glob("group-*/*/*"):
        with contextlib.suppress(OSError), open(path, "rb") as file:
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def searches(broker: process.Broker, note: Note) -> None:
    def whole(**wanted: str) -> tuple[float, float]:
        """The seconds and the MB of a search."""
        begun = time.monotonic()
        steps = list(api.steps(topic="searched", **wanted))
        if sum(len(step["items"]) for step in steps) != 1:
            raise RuntimeError("bench: the search has not found its record")
        return time.monotonic() - begun, sum(step["searched_bytes"] for step in steps) / 1e6

    def p99(searching: bool) -> float:
        producer = servers.start_load("bench_produce", broker.port, os.sched_getaffinity(0), **PACED)
        until = time.monotonic() + PACED["seconds"]
        while searching and time.monotonic() < until:
            any(time.monotonic() > until for _ in api.steps(topic="searched", where="value.total < 0"))
        return servers.end_load(producer)["p99_us"]

    with contextlib.closing(Api(broker)) as api:
        whole(text="needle")
        for name, bound, wanted in (("text", 300, {"text": "needle"}), ("a JSON field", 200, {"where": "value.total < 0"})):
            seconds, megabytes = whole(**wanted)
            note(f"search for {name} in the page cache", "MB/s", bound, megabytes / seconds)
            note(f"job 4: the only match in 1 GB, by {name}", "s", 5, seconds)
        p99(False)  # the first writes after a start or a pause take longer
        alone = p99(False)
        note("p99 of a producer during a search in the page cache", "us", 1.2, p99(True), alone)
        forget_cache(broker)
        p99(False)  # a virtual machine pauses when so much memory is freed
        alone = p99(False)
        note("p99 of a producer during a search on the disk", "us", 2, p99(True), alone)


def in_browser(broker: process.Broker, page: Any, note: Note) -> None:
    def seconds(action: Callable[[], object], text: str) -> float:
        begun = time.monotonic()
        action()
        page.sees(text)
        return time.monotonic() - begun

    def load_first_page() -> float:
        page.open("about:blank")
        page.devtools("Network.clearBrowserCache")
        page.open(address, "1 of 1 up")
        return page.run("return firstContent") / 1000

    address = f"http://{broker.http_address}/ui/#"
    note("content visible, on loopback", "s", 0.3, load_first_page())
    note("first load, gzip", "KB", 90, page.run("return performance.getEntries().filter((one) => one.name.includes('/ui/'))"
                                                ".reduce((sum, one) => sum + one.transferSize, 0)") / 1000)
    page.driver.set_network_conditions(latency=150, throughput=200_000)
    note("content visible, with 150 ms and 1.6 Mbit/s", "s", 2, load_first_page())
    page.driver.delete_network_conditions()

    for view, running, gone, job, bound in (("", "1 of 1 up", "no instance", "job 1: a service without an instance is a problem", 5),
                                            ("services", "orders-1", "1 down", "job 10: a killed instance is gone", 4)):
        program = subprocess.Popen(sluice(broker, "service", "run", "orders", "--endpoint", "http=1", "--cache-dir", "", "--", "sleep", "600"))
        page.open(address + "services", "orders-1")
        page.open(address + view)
        page.sees(running, without=["no instance"])
        note(job, "s", bound, seconds(program.kill, gone))
        program.wait()
    name = time.monotonic_ns()
    with NativeClient(broker.native_port) as client:
        page.open(address + "records?topic=t7", "Following")
        for nth in range(5):
            client.publish("t7", wire.record_batch([f"{name}.{nth}".encode()]))
            note("job 5: a record is visible", "s", 1, page.sees(f"{name}.{nth}"))
        note("job 8: the writers of a topic", "s", 3, seconds(lambda: page.open(address + "topic?name=t7&tab=activity"), "writes User:"))


def run(options: argparse.Namespace) -> Table:
    figures: dict[str, Figure] = {}

    def note(name: str, unit: str, bound: float | None, value: float, peer: float | None = None) -> None:
        digits = 0 if unit in ("us", "MB/s", "KB", "ms") else 2
        figures.setdefault(name, Figure("console", name, unit, "without" if peer else "", bound, unit == "MB/s", digits)).add(peer, value)

    subprocess.run([servers.ROOT / "scripts/setup", "browser"], check=True)
    sys.path.append(str(servers.ROOT / "tests/console"))
    from browser import Browser
    with servers.Scratch() as directory, contextlib.ExitStack() as stack:
        (directory / "watched").mkdir()
        with serving(directory / "watched") as broker:
            fill(broker)
            broker.terminate()
        for copy in ("on", "off"):
            shutil.copytree(directory / "watched", directory / copy)
        quiet = [stack.enter_context(serving(directory / copy, **{"http.console": flag})) for copy, flag in (("on", "true"), ("off", "false"))]
        broker = stack.enter_context(serving(directory / "watched"))
        fill_searched(broker)
        broker.restart()
        subprocess.run(["sync"], check=True)
        before, begun = list(map(busy_s, quiet)), time.monotonic()
        with contextlib.closing(Browser()) as page:
            page.devtools("Page.addScriptToEvaluateOnNewDocument", source="new MutationObserver(() => document.querySelector('.tile') && "
                          "(window.firstContent ??= performance.now())).observe(document, { subtree: true, childList: true })")
            for _ in range(options.rounds):
                in_browser(broker, page, note)
        for _ in range(options.rounds):
            lists(broker, note)
            searches(broker, note)
        note("CPU without a page", "% of a core", None, *((busy_s(one) - then) / (time.monotonic() - begun) * 100 for one, then in zip(quiet, before)))
        note("resident without a page", "MiB", None, *(one.rss_bytes() / 2**20 for one in quiet))
    return Table("console", "the console", [
        "The broker has two shards, 10,000 topics and 1,000 groups. Searched records are JSON of 1 KB. Headless Chromium shares the cores.",
        "The peer of a producer is the same producer without a search; it sends 1,000 records a second.",
        "The figures without a page are of two more brokers during the whole run. The peer has `http.console = false`.",
    ], list(figures.values()))
