"""The mesh with real agents and Envoys. docs/reference/performance.md has the method."""
# mypy: disallow-untyped-defs
import argparse
import contextlib
import pathlib
import re
import subprocess
import sys
import time
from collections.abc import Callable, Iterator

import bench_servers as servers
from bench_figures import Figure, Table
from bench_gateway_site import CONNECTIONS, Server, await_forwarding, pids_of, require, wrk
from bench_mesh_calls import Answer, Caller, Load
from bench_mesh_site import Agent, MeshSite, envoy_version

ROWS = ["failures", "changes", "rate", "memory"]
WARM_UP_S = 5  # no call ends before the handshakes of all connections
EVERY_S = 0.1
WATCHERS_AN_ENVOY = 4


def memory_mib(agent: Agent, kind: str) -> float:
    """Its children keep the program and Envoy. They are forks, so only their private pages count."""
    def kib(pid: int, lines: str) -> int:
        return sum(map(int, re.findall(rf"^{lines}:\s+(\d+)", pathlib.Path(f"/proc/{pid}/smaps_rollup").read_text(), re.MULTILINE)))
    own, *keepers = pids_of(agent)
    return (kib(own, kind) + sum(kib(pid, r"Private_\w+") for pid in keepers)) / 1024


class Rows:
    def __init__(self, options: argparse.Namespace) -> None:
        self.rounds, self.seconds, self.agent_count = options.rounds, options.seconds, options.agents
        self.figures: list[Figure] = []
        self.notes: list[str] = []

    def add(self, name: str, unit: str, bound: float | None, *values: float) -> None:
        self.figures.append(Figure("mesh", name, unit, "", bound, digits=1, rounds=[(None, value) for value in values]))

    @contextlib.contextmanager
    def counting(self, event: str, shop: Agent, *more: Caller) -> Iterator[Load]:
        with Load([*(Caller(shop.port) for _ in range(8)), *more], 0.005) as load:
            load.settle(lambda _: True, "the calls begin")
            yield load
            load.settle(lambda _: True, "the calls go on", 100)
        failed = [answer for answer in load.answers() if answer.status != 200]
        self.add(f"failed in {event}", "calls", 0, len(failed))
        self.notes.append(f"{len(load.answers()):,} calls ran through {event}." + (f" The first failure: {failed[0][1:]}." if failed else ""))

    def failures(self, site: MeshSite) -> None:
        instances, shop = [site.instance("orders", "1") for _ in range(3)], site.agent("shop", calls="orders")
        with self.counting("a rolling restart", shop) as load:
            for nth, version in enumerate("223"):
                instances[nth].process.terminate()
                instances[nth].process.wait()
                instances[nth] = site.instance("orders", version)
        require({answer.body for answer in load.answers()} >= set("123"), "a version got no call")
        with self.counting("changes of the split", shop) as load:
            for version in "23" * self.rounds:
                site.cli("service", "route", "orders", "--split", f"{version}=100")
                load.settle(lambda answer: answer.body == version, "the split is in force")  # noqa: B023
                site.cli("service", "route", "orders", "--split", "3=50")
        old_bundle = (shop.files / "ca.pem").read_text()
        with self.counting("a new CA", shop, *(Caller(one.mesh_port, shop.tls, "orders", reconnects=True) for one in instances)):
            site.cli("mesh", "ca", "rotate", "--now")
        require(old_bundle not in (shop.files / "ca.pem").read_text(), "the old CA is still trusted")

    def time_change(self, site: MeshSite, name: str, callers: list[Caller], command: str, undo: str, is_new: Callable[[Answer], bool]) -> None:
        def is_old(answer: Answer) -> bool:
            return answer.body == "1"
        last_calls, in_force = [], []
        with Load(callers, EVERY_S) as load:
            for _ in range(self.rounds):
                load.settle(is_old, f"the state before {name}")
                began = time.monotonic()
                site.cli(*command.split())
                load.settle(is_new, f"{name} is in force")
                lasts = [(one.answers, max(nth for nth, answer in enumerate(one.answers) if is_old(answer))) for one in callers]
                last_calls.append(max(0, *(answers[nth].time - began for answers, nth in lasts)) * 1000)
                in_force.append(max(answers[nth + 1].time - began for answers, nth in lasts) * 1000)
                site.cli(*undo.split())
        others = [answer for answer in load.answers() if not is_old(answer) and not is_new(answer)]
        require(not others, f"{len(others)} calls failed beside {name}: {others[:1]}")
        self.add(f"from {name} to the last call: median", "ms", None, *last_calls)
        self.add(f"from {name} to the last call: worst", "ms", 200, max(last_calls))
        self.add(f"from {name} to a new answer at every agent", "ms", None, *in_force)

    def changes(self, site: MeshSite) -> None:
        """The split gives all calls to the instance that is drained. So each call shows whether its agent knows of the drain."""
        limit, needed = int(pathlib.Path("/proc/sys/fs/inotify/max_user_instances").read_text()), WATCHERS_AN_ENVOY * (self.agent_count + 2)
        require(limit > needed, f"the Envoys need {needed} instances of inotify. Raise fs.inotify.max_user_instances, or lower --agents")
        ports = {version: site.program_port(version) for version in "12"}
        first, _ = (site.await_up(site.agent("orders", "--version", version, port=port)) for version, port in ports.items())
        site.cli("service", "route", "orders", "--split", "1=100")
        fleet, shop = [site.agent("fleet", port=ports["1"], calls="orders") for _ in range(self.agent_count)], site.agent("shop", mode="files")
        for agent in fleet:
            site.await_up(agent)
        drain = f"service drain orders {first.folder.name}"
        self.time_change(site, "a drain", [Caller(one.port) for one in fleet], drain, f"{drain} --undo", lambda answer: answer.body == "2")
        self.time_change(site, "a revocation", [Caller(one.mesh_port, shop.tls, "fleet") for one in fleet],
                         "auth forget shop --call fleet", "auth allow shop --call fleet", lambda answer: answer.status == 403)
        self.notes.append(f"The changes reach {self.agent_count} agents. Each has its own Envoy, which gets a call every {EVERY_S * 1000:g} ms.")

    def rate(self, site: MeshSite) -> None:
        """A round has the order A B C C B A, so a machine that gets slower favours no pair."""
        port, cpus = site.program_port(), {servers.SERVER_CORE}
        orders = site.await_up(site.agent("orders", port=port, cpus=cpus))
        shop = site.agent("shop", calls="orders", cpus=cpus)
        peers = {"TLS alone": site.pair_by_hand(shop, orders, port, False), "TLS and RBAC": site.pair_by_hand(shop, orders, port, True)}
        pairs = [peers["TLS alone"], shop, peers["TLS and RBAC"]]

        def rates(order: list[Server], seconds: float) -> dict[Server, float]:
            means = dict.fromkeys(order, 0.0)
            for pair in order:
                await_forwarding(pair, "/")
                with wrk(pair, "/") as load:
                    time.sleep(seconds)
                means[pair] += load["requests"] / load["seconds"] / order.count(pair)
            return means
        rates(pairs, WARM_UP_S)
        rounds = [rates(pairs + pairs[::-1], self.seconds / 2) for _ in range(self.rounds)]
        for name, peer in peers.items():
            self.figures.append(Figure("mesh", f"two Envoys, against {name}", "calls/s", name, 0.95, True, 0, [(one[peer], one[shop]) for one in rounds]))
        self.notes.append(f"wrk gets 1 KiB over {CONNECTIONS} connections, for {self.seconds:g} s a round and pair. Both Envoys share one core.")

    def memory(self, site: MeshSite) -> None:
        site.await_up(site.agent("orders", port=site.program_port()))
        plain, agent = site.instance("shop", "1", mode=""), site.instance("fleet", "1", calls="orders")
        with wrk(agent, "/"):
            time.sleep(WARM_UP_S)
        for kind, name, bound in (("Rss", "resident", 5), ("Anonymous", "anonymous", None)):
            self.add(f"added to the {name} memory of `service run`", "MiB", bound, memory_mib(agent, kind) - memory_mib(plain, kind))
        self.notes.append(f"`service run` has {memory_mib(plain, 'Rss'):.1f} MiB without --mesh. The agent's figures leave out its Envoy.")


def run(options: argparse.Namespace) -> Table:
    if unknown := set(options.tests or ()) - set(ROWS):
        sys.exit(f"bench: mesh has no row {', '.join(sorted(unknown))}; it has {', '.join(ROWS)}")
    subprocess.run([servers.ROOT / "scripts/setup", "proxies"], check=True)
    rows = Rows(options)
    for name in options.tests or ROWS:
        with MeshSite() as site:
            site.open()
            getattr(rows, name)(site)
    return Table("mesh", "the mesh with Envoy", [
        f"Envoy {envoy_version()} has one worker. The column 'broker' is the mesh, and 'peer' is a pair of Envoys that is configured by hand.",
    ], rows.figures, rows.notes)
