"""Transactions whose coordinators, partitions and groups lie on different nodes."""
import contextlib
import itertools

import clients
import transactions as tx
from broker import run_to_end, wait_until
from kafka_shapes import KafkaClient
from nodes import NodesTest

PARTITIONS = 6


class Transactions(NodesTest):
    def test_they_stay_whole_through_growth_and_the_loss_of_the_first_node(self):
        self.machine()
        clients.create_topic(self.node, "t", PARTITIONS)
        tx.ask(self.node, "FindCoordinator v0", "g")
        slow = tx.Writer(self.node, "slow")
        self.assertEqual([slow.send(b"slow 1"), slow.position(7)], [0, 0])
        first, *others = nodes = self.grow()
        self.assertEqual([tx.describe(node, "slow")["state"] for node in nodes], ["Ongoing"] * 3)
        loads = [tx.TransactionLoad(self, nodes, name, PARTITIONS) for name in "abc"]
        for load in loads:
            load.continues()
        first.kill()
        for load in loads:
            load.continues()
            load.finish(others[0])
        self.assertEqual(tx.committed(others[0]), [], "the open transaction holds back all of partition 0")

        connections = [KafkaClient(node) for node in others]
        for connection in connections:
            self.addCleanup(connection.close)

        def at_coordinator(*request):
            return wait_until(lambda: [reply for one in connections if (reply := one.ask(*request))["error"] == 0], "a coordinator")[0]

        def position():
            return tx.parts(at_coordinator(tx.POSITION, "g", [("t", [0])], True))[0]
        self.assertEqual(position()["error"], 88)
        at_coordinator(tx.END[2], "slow", *slow.identity, tx.COMMIT)
        wait_until(lambda: tx.describe(others[0], "slow")["state"] == "CompleteCommit", "the markers")
        values = tx.committed(others[0], partitions=range(PARTITIONS))
        self.assertEqual((values[0], position()["offset"]), (b"slow 1", 7))
        for load in loads:
            load.check(others[0], values)

    def test_a_node_copies_open_transactions_and_recovers_a_prepared_commit(self):
        self.machine()
        clients.create_topic(self.node, "t", PARTITIONS)
        tx.ask(self.node, "FindCoordinator v0", "g")
        writers = [tx.Writer(self.node, str(nth)) for nth in range(PARTITIONS)]
        for writer in writers:
            self.assertEqual([writer.send(writer.name.encode(), index) for index in range(PARTITIONS)], [0] * PARTITIONS)
            self.assertEqual(writer.position(int(writer.name)), 0)
        self.node.restart()
        first, second, third = nodes = self.grow()
        self.assertTrue(second.log_lines("has copied checkpoint") and third.log_lines("has copied checkpoint"))

        def commits(node, writer):
            with contextlib.closing(KafkaClient(node)) as client:
                return client.ask(tx.END[2], writer.name, *writer.identity, tx.COMMIT)["error"] == 0
        self.freeze(first)  # its partitions get no marker until they have elected another leader
        tries = list(itertools.product((second, third), writers))
        survivor, decided = wait_until(lambda: next((one for one in tries if commits(*one)), None), "a commit")
        for node in nodes:
            self.freeze(node)
        for node in nodes:
            node.kill()
        status, _, errors = run_to_end("recover", "--yes", *survivor.command()[1:], limit_s=clients.LIMIT_S)
        self.assertEqual(status, 0, errors)
        survivor.start()
        self.assertEqual(tx.committed(survivor, partitions=range(PARTITIONS)).count(decided.name.encode()), PARTITIONS)
        # A commit that got an error may have succeeded, too.
        self.assertGreaterEqual(tx.ask_part(survivor, tx.POSITION, "g", [("t", [0])], True)["offset"], int(decided.name))
