"""All clients and frameworks go on while each gateway and each node is killed in turn. No client is restarted."""
import itertools
import threading
from concurrent.futures import ThreadPoolExecutor

from broker import wait_until
from cli import LIMIT_S
from nats import sites
from nats.peers import PEERS, Pair
from nats.programs import CLIENTS
from workers import ALL_CORES

PACE_S = 0.05


class Load(Pair):
    """`stored` has the body and `seq` of each acknowledged record. `passed` is the last phase in which everything worked."""

    def __init__(self, site, name):
        super().__init__(site, name)
        self.site, self.stored, self.passed = site, {}, None

    def store(self, body):
        if (seq := self.caller.ask("store", f"{self.name}.mail", body)).isdigit():
            self.stored[body] = int(seq)
        return body in self.stored

    def run(self):
        for number in itertools.count():
            phase = self.site.phase
            if all([self.name not in CLIENTS or self.store(f"r{number}"), self.works(phase)]):
                self.passed = phase
            if self.site.ending.wait(PACE_S):
                return


class Kills:
    needs, clients, cores = list(PEERS.values()), list(PEERS), ALL_CORES

    def go_on(self, phase):
        self.phase = phase
        for load, run in self.runs.items():
            wait_until(lambda: run.result() if run.done() else load.passed == phase, f"{load.name} works in the phase {phase}", LIMIT_S)

    def kill_gateways(self):
        for nth, port in enumerate(self.ports):
            self.gateways[nth].kill()
            self.go_on(f"without-gateway-{nth}")
            self.gateway("--nats", f"127.0.0.1:{port}")

    def kill_nodes(self):
        for nth, node in enumerate(self.brokers):
            node.kill()
            self.go_on(f"without-node-{nth}")
            node.start()
            self.await_whole()

    def test_nothing_is_lost(self):
        loads = [Load(self, name) for name in PEERS]
        workers = [load for load in loads if load.name in CLIENTS]
        for load in workers * 4:
            load.server.do("work", f"$WORK.{load.name}")
        self.phase, self.ending = "first", threading.Event()
        with ThreadPoolExecutor(len(loads)) as pool:
            self.runs = {load: pool.submit(load.run) for load in loads}
            try:
                self.go_on("first")
                self.kill_nodes()  # the two peers of a pair still have different gateways, and need the bus
                for load in workers:
                    self.ok("produce", f"{load.name}.mail", given=b"hold\n", SLUICE_BROKER=self.line)
                    load.server.wait(lambda: load.server.said("job hold"), "the job that it keeps")
                self.kill_gateways()
            finally:
                self.ending.set()
        for run in self.runs.values():
            run.result()
        for load in workers:
            values = {record["offset"] + 1: record["value"] for record in self.records(f"{load.name}.mail")}
            self.assertEqual([body for body, seq in load.stored.items() if values.get(seq) != body], [], load.name)
            self.await_counts(load.name, done=len(values))
            self.assertEqual({line.split()[1] for line in load.server.said("job ")}, set(values.values()), load.name)


class OpenKills(Kills, sites.Open):
    pass


class GuardedKills(Kills, sites.Guarded):
    pass
