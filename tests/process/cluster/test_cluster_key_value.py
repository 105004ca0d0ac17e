"""Conditional writes of key-value views, while their partition's leader fails."""
import os
import pathlib
import subprocess

from cli import LIMIT_S
from native_client import NativeClient
from nodes import NodesTest

CLIENTS, STEPS = 16, 2


class Counter(NodesTest):
    def client(self, node):
        example = pathlib.Path(os.environ["SLUICED"]).parent / "examples" / "key_value"
        with open(self.scratch / "clients.log", "ab") as log:
            process = subprocess.Popen([example, "counters", f"127.0.0.1:{node.native_port}"], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                       stderr=log, bufsize=0)
        self.addCleanup(self._end_process, process)
        return process

    def leader(self, nodes):
        with NativeClient(self.node.native_port) as client:
            return nodes[client.ask("LAYOUT", names=["counters"])[0].topics[0].partitions[0].leader_node - 1]

    def value_of(self, client):
        line = client.stdout.readline()
        if not line:
            self.fail((self.scratch / "clients.log").read_text()[-2000:])
        return int(line.split()[1])

    def count(self, clients, fault):
        """Returns the values of some steps of each client. The fault comes while most of them are under way."""
        for client in clients:
            client.stdin.write(b"visits\n" * STEPS)
        first, *others = clients * STEPS
        values = [self.value_of(first)]
        fault()
        return values + [self.value_of(client) for client in others]

    def test_sixteen_clients_raise_one_counter_through_failovers_and_lose_no_step(self):
        self.machine()
        nodes = self.grow()
        clients = [self.client(nodes[nth % 3]) for nth in range(CLIENTS)]
        values = self.count(clients, lambda: None)

        leader = self.leader(nodes)
        values += self.count(clients, leader.kill)
        leader.start()
        self.await_whole(*nodes)

        leader = self.leader(nodes)
        values += self.count(clients, lambda: self.freeze(leader))
        values += self.count(clients, lambda: self.thaw(leader))

        self.assertEqual(sorted(values), list(range(1, 4 * CLIENTS * STEPS + 1)))
        self.await_whole(*nodes)
        last = self.ok("kv", "get", "counters", "visits", "-o", "json").json()
        self.assertEqual((last["value"], last["revision"]), (str(len(values)), len(values) - 1))
        for client in clients:
            client.stdin.close()
        self.assertEqual([client.wait(LIMIT_S) for client in clients], [0] * CLIENTS)
