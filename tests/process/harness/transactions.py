"""Transactions by single requests, so that a test chooses each epoch and sequence, and by librdkafka."""
import contextlib
import itertools
import threading

import clients
import wire
from broker import wait_until
from confluent_kafka import KafkaError, KafkaException, Producer, TopicPartition
from kafka_shapes import KafkaClient

COMMIT, ABORT = True, False
TRANSACTIONAL = 16
PASSING = (5, 6, 14, 15, 16, 19, 51)
_ERRORS = "i topics:[s parts:[i error:h]]"
INIT = (22, 4, True, "s i q h", "i error:h id:q epoch:h")
ADD_PARTITIONS = (24, 3, True, "s q h [s I]", _ERRORS)
ADD_OFFSETS = (25, 3, True, "s q h s", "i error:h")
END = {1: (26, 4, True, "s q h ?", "i error:h"), 2: (26, 5, True, "s q h ?", "i error:h id:q epoch:h")}
PRODUCE = {kind: (0, version, True, "s h i [s [i y]]", "topics:[s parts:[i error:h offset:q q q [i s] s]] i") for kind, version in ((1, 10), (2, 12))}
POSITIONS = {kind: (28, version, True, "s s q h i s s [s [i q i s]]", _ERRORS) for kind, version in ((1, 3), (2, 5))}
POSITION = (9, 7, True, "s [s I] ?", "i topics:[s parts:[i offset:q i s error:h]] error:h")
FETCH = (1, 4, False, "i i i i b [s [i q i]]", "i topics:[s parts:[i error:h end:q stable:q aborted:[id:q first:q] records:y]]")
OFFSETS = (2, 2, False, "i b [s [i q]]", "i topics:[s parts:[i error:h q offset:q]]")
PRODUCERS = (61, 0, True, "[s I]", "i topics:[s parts:[i error:h s producers:[id:q i i q i first:q]]]")
DESCRIBE = (65, 0, True, "S", "i ids:[error:h s state:s i q q h topics:[name:s parts:I]]")
LIST = (66, 2, True, "S [q] q s", "i error:h S ids:[name:s q s]")


def parts(reply):
    return [part for topic in reply["topics"] for part in topic["parts"]]


def ask(node, api, *values):
    """Asks on a new connection, and again after an error that passes. So no test depends on a connection or on speed."""
    def settled():
        with contextlib.closing(KafkaClient(node)) as client:
            reply = client.ask(api, *values)
        inner = parts(reply) if "topics" in reply else reply.get("ids", [])
        return all(one.get("error") not in PASSING for one in [reply, *inner]) and reply
    return wait_until(settled, f"a final answer to {api}")


def ask_part(node, api, *values):
    return parts(ask(node, api, *values))[0]


def describe(node, name):
    return ask(node, DESCRIBE, [name])["ids"][0]


class Writer:
    """Its calls return Kafka's error codes. `version` is that of the transactions, 1 or 2."""

    def __init__(self, node, name="w", version=2, timeout_ms=600_000):
        self.node, self.name, self.version = node, name, version
        reply = ask(node, INIT, name, timeout_ms, -1, -1)
        assert reply["error"] == 0, reply
        self.identity, self.sequences = (reply["id"], reply["epoch"]), {}

    def add(self, *partitions, topic="t"):
        return [part["error"] for part in parts(ask(self.node, ADD_PARTITIONS, self.name, *self.identity, [(topic, partitions)]))]

    def request(self, value, sequence, partition=0, topic="t", attributes=TRANSACTIONAL):
        batch = wire.record_batch([value], self.identity[0], sequence, attributes, epoch=self.identity[1])
        return PRODUCE[self.version], self.name, -1, 30_000, [(topic, [(partition, batch)])]

    def send(self, value, partition=0, topic="t"):
        sequence = self.sequences.get((topic, partition), 0)
        error = ask_part(self.node, *self.request(value, sequence, partition, topic))["error"]
        self.sequences[topic, partition] = sequence + (error == 0)
        return error

    def position(self, offset, generation=-1, member=""):
        """Sets the position of the group `g` in partition 0 of `t`."""
        return ask_part(self.node, POSITIONS[self.version], self.name, "g", *self.identity, generation, member, None, [("t", [(0, offset, -1, "")])])["error"]

    def end(self, decision):
        """Also waits for the markers."""
        reply = ask(self.node, END[self.version], self.name, *self.identity, decision)
        if reply["error"] == 0:
            wait_until(lambda: describe(self.node, self.name)["state"].startswith("Complete"), "the markers are applied")
            if self.version == 2:
                self.identity, self.sequences = (reply["id"], reply["epoch"]), {}
        return reply["error"]


def committed(node, topic="t", partitions=(0,)):
    """The values that librdkafka reads up to the last stable offsets, one partition after the other."""
    values, reading = {index: [] for index in partitions}, set(partitions)
    with contextlib.closing(clients.consumer(node, **{"enable.partition.eof": True})) as reader:
        reader.assign([TopicPartition(topic, index, 0) for index in partitions])
        while reading:
            message = reader.poll(clients.LIMIT_S)
            assert message is not None, f"partitions {reading} do not end"
            if not message.error():
                values[message.partition()].append(message.value())
            elif message.error().code() == KafkaError._PARTITION_EOF:
                reading.discard(message.partition())
    return [value for index in partitions for value in values[index]]


def patiently(call, *arguments):
    def succeeds():
        try:
            call(*arguments, clients.LIMIT_S)
        except KafkaException as error:
            if not error.args[0].retriable():
                raise
            return False
        return True
    wait_until(succeeds, call.__name__, 4 * clients.LIMIT_S)


class TransactionLoad:
    """Each transaction writes its number to all partitions of `t`, and as a position of a group. Every third one aborts."""

    def __init__(self, test, nodes, name, partitions):
        self.test, self.name, self.partitions = test, name, range(partitions)
        self.producer = Producer(clients.common(nodes[0]) | {"bootstrap.servers": ",".join(node.address for node in nodes), "transactional.id": name,
                                                             "linger.ms": 0, "retry.backoff.ms": 20, "topic.metadata.refresh.interval.ms": 300})
        with contextlib.closing(clients.consumer(nodes[0], **{"group.id": name})) as member:
            self.group = member.consumer_group_metadata()
        self.numbers, self.failure, self.ending = [], None, threading.Event()
        self.thread = threading.Thread(target=self._write, daemon=True)
        self.thread.start()
        test.addCleanup(self.ending.set)

    def _write(self):
        try:
            patiently(self.producer.init_transactions)
            for number in itertools.takewhile(lambda _: not self.ending.is_set(), itertools.count(1)):
                self._write_one(number)
        except (KafkaException, AssertionError) as error:
            self.failure = error

    def _write_one(self, number):
        self.producer.begin_transaction()
        try:
            for partition in self.partitions:
                self.producer.produce("t", f"{self.name} {number}", partition=partition)
            patiently(self.producer.send_offsets_to_transaction, [TopicPartition("t", 0, number)], self.group)
            self.producer.flush(clients.LIMIT_S)
            if number % 3:
                patiently(self.producer.commit_transaction)
                self.numbers.append(number)
                return
        except KafkaException as error:
            if not error.args[0].txn_requires_abort():
                raise
        patiently(self.producer.abort_transaction)

    def continues(self):
        before = len(self.numbers)
        wait_until(lambda: self.failure or len(self.numbers) > before + 3, f"{self.name} commits", 4 * clients.LIMIT_S)
        self.test.assertIsNone(self.failure)

    def finish(self, node):
        self.ending.set()
        self.thread.join()
        self.test.assertIsNone(self.failure)
        wait_until(lambda: describe(node, self.name)["state"].startswith("Complete"), "the markers are applied")

    def check(self, node, values):
        own = [int(value.split()[1]) for value in values if value.split()[0] == self.name.encode()]
        self.test.assertEqual(own, self.numbers * len(self.partitions))
        with contextlib.closing(clients.consumer(node, **{"group.id": self.name})) as member:
            self.test.assertEqual(member.committed([TopicPartition("t", 0)], clients.LIMIT_S)[0].offset, self.numbers[-1])
