"""The base of all tests of limits. Each test checks the broker's memory, well-behaved clients beside the abusive ones,
and that no data is lost. See docs/internals/testing.md.

With `$SLUICE_BOUNDS` set to `full`, the tests run at the sizes for which the limits are promised (`./dev bench
bounds`). Otherwise they are scaled down, so that the suite stays short. Each test prints one line with its scale and
its figures. The tests print times but never judge them. They judge memory, progress, order, and the kept data.

At full size, each test first runs once as in the suite: two shards, and all clients on the same cores. This run decides
about memory. Its times say little, because the clients take the cores from the broker and from each other. The test
then runs three more times. In these runs the broker has one shard on its own core, and the scheduler prefers the
well-behaved clients to the abusive ones, which needs root. The limit of 3 applies to the median of the ratios of these
runs. Before them the broker is warmed up with large batches, as for every other figure, because the first use of a page
costs 10 us on a virtual machine.

A third process beside the clients writes blocks to the same disk without using the broker. The extra time that it waits
during the abuse is the disk's share. With `$SLUICE_BOUNDS_JSON`, each of these runs adds a line to that file, and
`./dev bench bounds` makes a table of the lines.
"""
import json
import os
import random
import socket
import statistics
import threading

import clients
from broker import BrokerTest
import wire
from witness import Witness, percentile
from workers import ALL_CORES

MIB = 1 << 20
NOISE = random.Random(1).randbytes(MIB)
FULL = os.environ.get("SLUICE_BOUNDS") == "full"
ABOVE_BUDGET = 64 * MIB  # the memory that the process may take in addition to its memory budget
ROUNDS = 1000 if FULL else 60  # of each well-behaved client, before and during the abuse
P99_BOUND = 3  # p99 of a well-behaved client during the abuse, relative to its p99 before
WARM_BATCHES = 300  # of 900 KB
MEASURED = {"produce_us": "produce", "fetch_us": "fetch", "disk_us": "the disk alone"}
CPUS = sorted(os.sched_getaffinity(0))


def scaled(full, small):
    return full if FULL else small


def give_way(behind):
    """Sets whether this thread, and the threads that it starts, run only when no other thread wants the core. Only root
    can do it, because only root can undo it."""
    if os.geteuid() == 0:
        os.sched_setscheduler(0, os.SCHED_IDLE if behind else os.SCHED_OTHER, os.sched_param(0))


class MemoryWatch:
    """Records the highest resident memory of a broker."""

    def __init__(self, broker):
        self.broker, self.peak, self.stopping = broker, 0, threading.Event()
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def look(self):
        self.peak = max(self.peak, self.broker.rss_bytes())

    def run(self):
        while not self.stopping.wait(0.02):
            try:
                self.look()
            except (OSError, AttributeError, TypeError):
                return  # the broker has ended; others report that

    def stop(self):
        self.stopping.set()
        self.thread.join()
        return self.peak


class Crowd:
    """Many raw connections that do not block. push() sends as
    much as they take, and ended() discards what they received."""

    def __init__(self, broker, count=0):
        self.broker, self.sockets = broker, []
        for _ in range(count):
            self.add()

    def add(self):
        made = socket.create_connection(("127.0.0.1", self.broker.port), timeout=20)
        made.setblocking(False)
        self.sockets.append(made)
        return made

    def push(self, data, at=None):
        """Sends to each connection as much of data[at[n]:] as it takes.
        Returns the new positions; None marks a closed connection."""
        at = [0] * len(self.sockets) if at is None else at
        view = memoryview(data)
        for nth, one in enumerate(self.sockets):
            if at[nth] is None:
                continue
            try:
                while at[nth] < len(data):
                    at[nth] += one.send(view[at[nth]:at[nth] + (1 << 18)])
            except BlockingIOError:
                pass
            except OSError:
                at[nth] = None
        return at

    def ended(self):
        """Returns how many connections the broker has closed. Discards the received bytes."""
        count = 0
        for one in self.sockets:
            try:
                while one.recv(1 << 16):
                    pass
                count += 1
            except BlockingIOError:
                pass
            except OSError:
                count += 1
        return count

    def close(self):
        for one in self.sockets:
            one.close()
        self.sockets = []


class BoundsTest(BrokerTest):
    cores = ALL_CORES

    budget_mib = 64
    settings = {}
    apart = False  # whether the broker has its own core
    runs_apart = 3 if FULL and len(CPUS) > 1 else 0

    def run(self, result=None):
        self.ratios = {}
        for self.apart in [False] + [True] * self.runs_apart:
            if self.apart:
                os.sched_setaffinity(0, CPUS[1:])
            try:
                result = super().run(result)
            finally:
                give_way(False)
                os.sched_setaffinity(0, CPUS)
        if self.ratios:
            told = [f"{what} {statistics.median(all):.1f} x ({min(all):.1f} to {max(all):.1f})"
                    for what, all in self.ratios.items()]
            holds = all(statistics.median(self.ratios[what]) <= P99_BOUND for what in ("produce", "fetch"))
            print(f"bounds  {self.id().split('.')[-1]}: p99 beside the abuse, clients apart: {', '.join(told)}; "
                  f"<= {P99_BOUND} x {'holds' if holds else 'MISS'}", flush=True)
        return result

    def setUp(self):
        super().setUp()
        on = {"shards": 1, "cpus": CPUS[:1]} if self.apart else {"shards": 2}
        self.node = self.broker(*self.flags(), settings={"memory.budget_bytes": f"{self.budget_mib}MiB"} | self.settings,
                                **on)
        clients.create_topic(self.node, "good", partitions=2)
        if self.apart:
            self.warm_up()
        self.witnesses = [Witness(self.node.port, "good", partition) for partition in range(2)]
        self.floors = [Witness("--disk", self.scratch)] if self.apart else []
        for witness in self.witnesses + self.floors:
            self.addCleanup(witness.kill)
        self.calm()
        give_way(self.apart)  # the well-behaved clients have started already and keep their priority

    def flags(self):
        return ()

    def warm_up(self):
        """Touches the broker's memory for the first time, with a client that waits for every answer."""
        clients.create_topic(self.node, "warm-up", partitions=8)
        connection, batch = wire.Connection(self.node, limit_s=60), wire.record_batch([NOISE[:900_000]])
        for nth in range(0, WARM_BATCHES, 8):
            connection.send(b"".join(wire.produce_v3("warm-up", (nth // 8 + more // 4) % 8, batch) for more in range(8)))
            for _ in range(8):
                self.assertEqual(wire.produced(connection.reply()[1])[0], 0)
        connection.close()

    def calm(self):
        """Warms up, then measures the figures to which those during the abuse are compared."""
        self.serve("warm", ROUNDS // 3)
        self.serve("before", ROUNDS)
        for witness in self.witnesses + self.floors:
            witness.phase("meanwhile")  # the abuse is being prepared: this time counts for neither phase

    def serve(self, phase, rounds=ROUNDS, limit_s=60):
        try:
            for witness in self.witnesses + self.floors:
                witness.phase(phase)
            for witness in self.witnesses:
                witness.serves(rounds, f"{type(self).__name__}, phase {phase}", limit_s)
        except AssertionError as failed:
            if not self.floors:
                raise
            took = [took for floor in self.floors for seen in floor.end()["phases"].values() for took in seen["disk_us"]]
            raise AssertionError(f"{failed}; the disk alone took {max(took, default=0) / 1000:.0f} ms at most") from failed

    def crowd(self, count=0):
        made = Crowd(self.node, count)
        self.addCleanup(made.close)
        return made

    def end(self, scale, peak_bytes):
        """Checks the accounts of the well-behaved clients, that all their
        records are kept, and that the memory stayed within its limit."""
        told = [witness.end() for witness in self.witnesses]
        self.account(told)
        self.report(scale, peak_bytes, told)

    def account(self, told):
        for partition, account in enumerate(told):
            first, last = account["offsets"]
            numbers = [int(value.split()[0]) for value in clients.values(self.node, "good", partition)]
            self.assertEqual((first, numbers), (0, list(range(last + 1))), "what was acknowledged is there, in order")

    def report(self, scale, peak_bytes, told):
        told = told + [floor.end() for floor in self.floors]
        said, measured = [], {}
        for what, name in MEASURED.items():
            of = {phase: percentile([took for account in told for took in account["phases"].get(phase, {}).get(what, [])],
                                    0.99) for phase in ("before", "during")}
            if not of["before"]:
                continue
            ratio = of["during"] / of["before"]
            measured[name] = [of["before"], of["during"]]
            if self.apart:
                self.ratios.setdefault(name, []).append(ratio)
            longest = max(took for account in told for phase, seen in account["phases"].items() if phase != "warm"
                          for took in seen.get(what, [0]))
            said.append(f"{name} p99 {of['before']} -> {of['during']} us ({ratio:.1f} x), longest {longest / 1000:.0f} ms")
        print(f"bounds  {self.id().split('.')[-1]}: {scale}; peak {peak_bytes / MIB:.0f} MiB of {self.budget_mib} + "
              f"{ABOVE_BUDGET // MIB}; {'; '.join(said)}", flush=True)
        if into := os.environ.get("SLUICE_BOUNDS_JSON"):
            line = {"case": self.id().split(".")[-1], "scale": scale, "apart": self.apart, "p99_us": measured,
                    "peak_mib": peak_bytes / MIB, "bound_mib": self.budget_mib + ABOVE_BUDGET // MIB}
            with open(into, "a") as file:
                file.write(json.dumps(line) + "\n")
        self.assertLessEqual(peak_bytes, self.budget_mib * MIB + ABOVE_BUDGET)


def open_files_needed(count):
    """Raises this process's limit of open files as far as possible. Returns the reason if `count` files are not
    possible, otherwise None."""
    import resource
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    if hard < count:
        return f"{count} open files are needed, and the limit is {hard}"
    if soft < count:
        resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
    return None
