"""The times of `sluice diff`, of scaling a queue's workers from 0, and of a rollout that goes back."""
# mypy: disallow-untyped-defs
import argparse
import contextlib
import json
import os
import subprocess
import threading
import time
from collections.abc import Iterator

from bench_figures import Figure, Table
from bench_gateway_site import BODY, Server, Site, await_forwarding, get, require
from broker import wait_until

THINGS = 1_000
RULES_A_USER = 10
CALLS_A_SECOND = 100
OLD, NEW = "1.4.2", "1.5.0"
HAS_PLAN = WENT_BACK = 3
SCALER_LOOKS_S = 2


@contextlib.contextmanager
def started(guarded: bool = False) -> Iterator[Site]:
    with Site() as site:
        site.start(guarded)
        yield site


@contextlib.contextmanager
def running(site: Site, *words: str) -> Iterator[subprocess.Popen[str]]:
    with subprocess.Popen([site.build / "sluice", *words], env=os.environ | {"SLUICE_BROKER": site.line, "XDG_CACHE_HOME": str(site.scratch)},
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as process:
        try:
            yield process
        finally:
            process.terminate()
            process.wait()


def await_status(process: subprocess.Popen[str], status: int) -> str:
    said = process.communicate(timeout=300)[0]
    require(process.returncode == status, f"the exit status is {process.returncode}: {said[-2000:]}")
    return said


def diff_seconds(rounds: int) -> tuple[list[float], list[float]]:
    """Returns the times before the file is applied, and those after it."""
    topics = [f"shop.t{nth}" for nth in range(THINGS)]
    lines = ["owner: shop", "topics:", *(f"  {name}: {{partitions: 1, retention.ms: 30d}}" for name in topics), "users:"]
    for first in range(0, THINGS, RULES_A_USER):
        lines += [f"  u{first}:", "    rules:", *(f"      - {{operation: read, resource: topic, name: {name}}}" for name in topics[first:first + RULES_A_USER])]
    with started(guarded=True) as site:
        site.line = site.cli("auth", "user", "add", "ci", "--admin").split()[0]
        file = site.scratch / "shop.yaml"
        file.write_text("\n".join(lines) + "\n")

        def timed(verb: str, status: int) -> float:
            began = time.monotonic()
            with running(site, verb, "-f", str(file)) as process:
                await_status(process, status)
                return time.monotonic() - began
        before = [timed("diff", HAS_PLAN) for _ in range(rounds)]
        timed("apply", 0)
        return before, [timed("diff", 0) for _ in range(rounds)]


def first_copy_seconds(phase: float) -> float:
    """`phase` is the part of the scaler's interval that passes before the job comes."""
    with started() as site:
        site.cli("queue", "create", "mailer", "--topic", "events")
        copy, job = site.scratch / "copy", site.scratch / "job"
        worker = ["sh", "-c", 'touch "$0"; exec "$@"', str(copy), str(site.build / "sluice"), "work", "events", "--queue", "mailer", "--", "touch", str(job)]
        with running(site, *"service run mailer --instances 0..8 --backlog mailer --per 10 --".split(), *worker) as scaler:
            time.sleep(SCALER_LOOKS_S * (1 + phase))
            require(scaler.poll() is None and not copy.exists(), "the scaler does not wait with 0 copies")
            began = time.monotonic()
            site.cli("produce", "events", "job")
            wait_until(job.exists, "a copy runs the job")
            return time.monotonic() - began


@contextlib.contextmanager
def steady_calls(gateway: Server) -> Iterator[list[tuple[float, int]]]:
    """The list gets the time and the status of each answer."""
    answers: list[tuple[float, int]] = []
    ending, began = threading.Event(), time.monotonic()

    def call() -> None:
        while not ending.wait(began + len(answers) / CALLS_A_SECOND - time.monotonic()):
            status = get(gateway, "/orders")[0]
            answers.append((time.monotonic(), status))
    caller = threading.Thread(target=call)
    caller.start()
    try:
        yield answers
        rate = len(answers) / (time.monotonic() - began)
        require(rate > 0.95 * CALLS_A_SECOND, f"the load made only {rate:.0f} calls a second")
    finally:
        ending.set()
        caller.join()


def going_back() -> tuple[float, int]:
    """Returns the seconds of the whole command, and the number of calls that failed."""
    with started() as site:

        def deployment(version: str, answer: str) -> list[str]:
            server = site.server()
            server.nginx(f"server {{ listen 127.0.0.1:{server.port}; return {answer}; }}")
            instance = {"Name": "orders", "ID": version, "Address": "127.0.0.1", "Port": server.port, "Meta": {"version": version}}
            return ["curl", "-fsS", "--noproxy", "*", "-XPUT", "-d", json.dumps(instance), f"http://{site.broker.http_address}/v1/agent/service/register"]
        subprocess.run(deployment(OLD, f"200 {BODY}"), check=True)
        deploy = deployment(NEW, "500")
        site.route("orders", service="orders")
        gateway = site.gateway()
        await_forwarding(gateway, "/orders")
        with steady_calls(gateway) as answers:
            time.sleep(2)
            began = time.monotonic()
            with running(site, "rollout", "orders", NEW, "--", *deploy) as rollout:
                said = await_status(rollout, WENT_BACK)
            ended = time.monotonic()
            time.sleep(2)
        failures = [when for when, status in answers if status != 200]
        require(failures and "calls failed" in said, f"it went back for another reason: {said}")
        return max(ended, *failures) - began, len(failures)


def run(options: argparse.Namespace) -> Table:
    figures = []

    def report(name: str, values: list[float], bound: float) -> None:
        figures.append(Figure("deploy", f"{name}: median", "s", "", None, rounds=[(None, value) for value in values]))
        figures.append(Figure("deploy", f"{name}: worst", "s", "", bound, rounds=[(None, max(values))]))
    before, after = diff_seconds(options.rounds)
    report("diff, all is new", before, 1)
    report("diff, all is applied", after, 1)
    report("from a job to its copy", [first_copy_seconds((nth + 0.1) / options.rounds) for nth in range(options.rounds)], 3)
    rollouts = [going_back() for _ in range(options.rounds)]
    report("a failing version is back", [seconds for seconds, _ in rollouts], 15)
    return Table("deploy", "Diff, scaling from 0, and a rollout that goes back", [
        f"`sluice diff` compares {THINGS} topics and {THINGS} rules of {THINGS // RULES_A_USER} users with a guarded broker.",
        "A job's time runs from the start of `sluice produce` until a new copy of `sluice work` has run it. The rounds spread over the scaler's interval.",
        f"`sluice rollout` has its default flags, and the gateway gets {CALLS_A_SECOND} calls a second. The new version answers each with 500. "
        "The time is that of the whole command.",
    ], figures, [f"Calls that failed in each rollout: {', '.join(str(failed) for _, failed in rollouts)}."])
