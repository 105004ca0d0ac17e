"""An endless number of producer ids. The node serves as many idempotent producers as it can remember. Further ones
wait, and none is forgotten. In the second test, all producers write to one partition while it is checkpointed."""
import pathlib
import struct

import clients
import wire
from bounds import ROUNDS, BoundsTest, MemoryWatch, scaled

PER_REQUEST = 100  # one batch to each partition, each of another producer
AT = 8 + 4 + 4 + 1 + 4 + 2 + 4 + 8 + 8  # the position of the producer id in a batch
REQUEST_TIMED_OUT = 7


class Stamp:
    """Makes batches that differ only in their producer id. The CRC
    is linear, so a table of the effect of each byte is enough."""

    def __init__(self, sequence=0):
        self.base = wire.record_batch([b"one"], producer=0, sequence=sequence)
        checked = bytearray(self.base[21:])
        zero, at = wire.crc32c(checked), AT - 21
        self.crc, self.changes = zero, []
        for byte in range(8):
            changes = []
            for value in range(256):
                checked[at + byte] = value
                changes.append(wire.crc32c(checked) ^ zero)
            checked[at + byte] = 0
            self.changes.append(changes)

    def batch(self, producer):
        crc, raw = self.crc, struct.pack(">q", producer)
        for byte in range(8):
            crc ^= self.changes[byte][raw[byte]]
        return self.base[:17] + struct.pack(">I", crc) + self.base[21:AT] + raw + self.base[AT + 8:]


class ProducerIds(BoundsTest):
    runs_apart = 0
    cap, count = scaled((100_000, 1_000_000), (2_000, 10_000))
    settings = {"log.max_producers": str(scaled(100_000, 2_000))}
    budget_mib = scaled(256, 64)

    def ids(self, connection, count):
        """Returns `count` new producer ids, requested 50 at a time."""
        got = []
        while len(got) < count:
            ask = min(50, count - len(got))
            connection.send(wire.init_producer_id() * ask)
            for _ in range(ask):
                _, error, producer, _ = struct.unpack(">ihqh", connection.reply()[1])
                self.assertEqual(error, 0)
                got.append(producer)
        return got

    def write(self, connection, producers):
        """Sends one batch of each producer, each to another partition. Returns their errors."""
        parts = b"".join(struct.pack(">ii", partition, len(batch)) + batch
                         for partition, batch in enumerate(map(self.stamp.batch, producers)))
        connection.send(wire.request(wire.PRODUCE, 3, struct.pack(">hhii", -1, -1, 30_000, 1) + wire.string("idempotent") +
                                     struct.pack(">i", len(producers)) + parts))
        reader = wire.Reader(connection.reply()[1])
        reader.number("i"), reader.text()
        codes = {}
        for _ in range(reader.number("i")):
            partition, code, _, _ = (reader.number(form) for form in "ihqq")
            codes[partition] = code
        return [codes[partition] for partition in range(len(producers))]

    def test_a_million_producers(self):
        clients.create_topic(self.node, "idempotent", partitions=PER_REQUEST)
        self.stamp = Stamp()
        watch = MemoryWatch(self.node)
        for witness in self.witnesses:
            witness.phase("during")
        connection = wire.Connection(self.node, limit_s=120)
        self.addCleanup(connection.close)
        taken, first, waiting = 0, None, None
        for _ in range(self.count // PER_REQUEST):
            producers = self.ids(connection, PER_REQUEST)
            codes = self.write(connection, producers)
            self.assertLessEqual(set(codes), {0, REQUEST_TIMED_OUT})
            taken += codes.count(0)
            first = first or producers
            waiting = producers if any(codes) else waiting
        self.assertEqual(taken, self.cap, "as many as the node remembers")
        self.assertEqual(self.write(connection, waiting), [REQUEST_TIMED_OUT] * PER_REQUEST, "new ones wait")
        # The node still knows the first producers: a batch that they send again adds no record.
        ends = clients.watermarks(self.node, "idempotent", 7)
        self.assertEqual(self.write(connection, first), [0] * PER_REQUEST)
        self.assertEqual(clients.watermarks(self.node, "idempotent", 7), ends)
        self.serve("during")
        # A restart does not admit new producers, and forgets none of the old ones.
        peak = watch.stop()
        told = [witness.end() for witness in self.witnesses]
        self.node.kill()
        self.node.start()
        connection = wire.Connection(self.node, limit_s=120)
        self.addCleanup(connection.close)
        self.assertEqual(self.write(connection, first), [0] * PER_REQUEST)
        self.assertEqual(self.write(connection, waiting), [REQUEST_TIMED_OUT] * PER_REQUEST)
        self.assertEqual(clients.watermarks(self.node, "idempotent", 7), ends)
        self.node.restart()
        self.account(told)
        self.report(f"{self.count} producers, {self.cap} remembered", peak, told)


class ProducersOfOnePartition(BoundsTest):
    """The partition is checkpointed while it and others are written
    to. The small journal causes one checkpoint after the other."""
    count = scaled(100_000, 3_000)
    settings = {"log.max_producers": str(count), "journal.file_bytes": "1MiB", "journal.capacity_bytes": "8MiB",
                "log.run_bytes": "0"}
    budget_mib = scaled(256, 64)
    pipelined = 100

    def write(self, connection, batches):
        """Sends each batch as one request. Returns their offsets."""
        connection.send(b"".join(wire.produce_v3("idempotent", 0, batch) for batch in batches))
        answers = [wire.produced(connection.reply()[1]) for _ in batches]
        self.assertEqual({error for error, _ in answers}, {0})
        return [offset for _, offset in answers]

    def checkpoints(self):
        return set(pathlib.Path(self.node.data).glob("group-*/checkpoint-*"))

    def test_the_producers_of_one_partition(self):
        clients.create_topic(self.node, "idempotent", partitions=1)
        watch = MemoryWatch(self.node)
        connection = wire.Connection(self.node, limit_s=60)
        self.addCleanup(connection.close)
        first, second = Stamp(0), Stamp(1)
        offsets = []
        for begin in range(0, self.count, self.pipelined):
            offsets += self.write(connection, batches_of(first, begin, self.pipelined))
        self.assertEqual(offsets, list(range(self.count)))
        for witness in self.witnesses + self.floors:
            witness.phase("during")
        before, served, at = self.checkpoints(), [witness.served for witness in self.witnesses], 0
        while any(witness.served < start + ROUNDS for witness, start in zip(self.witnesses, served)) or \
                self.checkpoints() == before:
            begin, at = at % self.count, at + self.pipelined
            got = self.write(connection, batches_of(second, begin, self.pipelined))
            self.assertEqual(got, list(range(self.count + begin, self.count + begin + self.pipelined)),
                             "what is new is appended, what was there is known")
            for witness in self.witnesses:
                witness.read(0)
        peak = watch.stop()
        told = [witness.end() for witness in self.witnesses]
        self.node.kill()
        self.node.start()
        connection = wire.Connection(self.node, limit_s=60)
        self.addCleanup(connection.close)
        for begin in range(0, self.count, self.pipelined):
            self.assertEqual(self.write(connection, batches_of(first, begin, self.pipelined)),
                             offsets[begin:begin + self.pipelined])
        self.account(told)
        self.report(f"{self.count} producers in one partition", peak, told)


def batches_of(stamp, begin, count):
    """One batch of each of these producers."""
    return [stamp.batch(1_000_000 + nth) for nth in range(begin, begin + count)]
