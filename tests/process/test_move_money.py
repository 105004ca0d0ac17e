"""The example of Client::process() books each transfer once, while it and its brokers are killed.

SLUICE_TEST_KILLS is the number of kills on one node; a cluster gets half as many.
"""
import collections
import os
import pathlib
import random
import threading

import clients
from broker import spawn, wait_until
from cli import LIMIT_S
from confluent_kafka import Consumer, Producer, TopicPartition
from nodes import NodesTest

KILLS = int(os.environ.get("SLUICE_TEST_KILLS", "4"))
PARTITIONS = 4
ACCOUNTS = ["ann", "bob", "eve", "joe", "kim"]


class MoveMoney(NodesTest):
    def open_bank(self):
        """Transfer N moves N cents, so that each entry names its transfer."""
        for topic in ("transfers", "ledger"):
            self.topic(topic, "--partitions", str(PARTITIONS))
        settings = clients.common(self.node) | {"reconnect.backoff.max.ms": 200, "topic.metadata.refresh.interval.ms": 500}
        self.producer = Producer(settings | {"enable.idempotence": True, "linger.ms": 1})
        self.reader = Consumer(settings | {"group.id": "audit", "enable.auto.commit": False, "isolation.level": "read_committed"})
        self.addCleanup(self.reader.close)
        self.reader.assign([TopicPartition("ledger", partition, 0) for partition in range(PARTITIONS)])
        self.expected, self.booked, self.ordered = collections.Counter(), collections.Counter(), 0
        self.ending = threading.Event()
        self.customers = threading.Thread(target=self.order)
        self.customers.start()
        self.addCleanup(self.end_orders)

    def order(self):
        while not self.ending.wait(0.01):
            cents = self.ordered + 1
            payer, payee = random.sample(ACCOUNTS, 2)
            self.expected.update([(payer, -cents), (payee, cents)])
            self.producer.produce("transfers", f"{payer} {payee} {cents}", partition=cents % PARTITIONS)
            self.producer.poll(0)
            self.ordered = cents

    def end_orders(self):
        self.ending.set()
        self.customers.join()

    def teller(self, *instance):
        program = pathlib.Path(os.environ["SLUICED"]).parent / "examples" / "move_money"
        with open(self.scratch / "tellers.log", "ab") as log:
            process = spawn([program, f"127.0.0.1:{self.node.native_port}", *instance], log)
        self.addCleanup(self._end_process, process)
        return process

    def await_booked(self, last):
        def has_all():
            self.booked.update((entry.key().decode(), int(entry.value())) for entry in self.reader.consume(1000, 0.02) if not entry.error())
            return sum(abs(cents) <= last for _, cents in self.booked) == 2 * last
        wait_until(has_all, f"the first {last} transfers are booked", 2 * LIMIT_S)

    def goes_on(self):
        self.await_booked(self.ordered + PARTITIONS)

    def audit(self, tellers):
        self.end_orders()
        self.await_booked(self.ordered)
        for teller in tellers:
            teller.terminate()
            self.assertEqual(teller.wait(LIMIT_S), 0, (self.scratch / "tellers.log").read_text())
        self.assertEqual(self.booked, self.expected)
        entries = self.ok("consume", "ledger", "--format", "json").json_lines()
        self.assertEqual(collections.Counter((entry["key"], int(entry["value"])) for entry in entries), self.expected)

    def survive(self, nodes, kills):
        self.open_bank()
        teller = self.teller("first")
        for nth in range(kills):
            self.goes_on()
            moment = self.ordered + random.randrange(12)  # anywhere within a transaction
            wait_until(lambda moment=moment: self.ordered >= moment, "more transfers")
            if nth % 2 == 0:
                teller.kill()
                teller = self.teller("first")
                continue
            node = random.choice(nodes)
            node.kill()
            if len(nodes) > 1:
                self.goes_on()
            node.start()
            if len(nodes) > 1:
                self.await_whole(*nodes)
        self.goes_on()
        self.audit([teller])

    def test_one_node(self):
        self.survive([self.machine()], KILLS)

    def test_three_nodes(self):
        self.machine()
        self.survive(self.grow(), KILLS // 2)

    def test_another_member_takes_the_place_of_a_killed_one(self):
        self.machine()
        self.open_bank()
        first = self.teller()
        self.goes_on()
        first.kill()
        second = self.teller()
        self.goes_on()
        self.audit([second])
