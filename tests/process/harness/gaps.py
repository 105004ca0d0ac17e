"""Logs whose offsets have gaps: prepared ones with fillers and thinned batches, and those of transactions."""
import json
import struct

import confluent_kafka

import clients
import wire
from broker import wait_until

FILLER_MOST = 1 << 31


def thinned(base, end, *offsets):
    """A batch for [base, end). Each value is its offset. Without offsets it is a filler."""
    records = b"".join(wire.record(str(offset).encode(), offset - base) for offset in offsets)
    batch = bytearray(wire.record_batch([], records=records, count=len(offsets), time_ms=None if offsets else -1))
    struct.pack_into(">q", batch, 0, base)
    struct.pack_into(">i", batch, 23, end - base - 1)
    struct.pack_into(">I", batch, 17, wire.crc32c(batch[21:]))
    return bytes(batch)


def restore(client, topic, batch, restores=True):
    """Returns the error code."""
    parts = [{"topic": topic, "batch_bytes": len(batch)}]
    return client.ask("PUBLISH", payload=batch, restores=restores, parts=parts)[0].parts[0].error.code


def extents(payload):
    """Returns (base, end, number of records) of each batch."""
    found = []
    while payload:
        base, length, last, count = struct.unpack_from(">qi11xi30xi", payload)
        found.append((base, base + last + 1, count))
        payload = payload[12 + length:]
    return found


class GapsSetUp:
    """For a CliTest."""

    PREPARED = [11, 12, 15, 40, 47, 50 + FILLER_MOST, 60 + FILLER_MOST]

    def prepare(self, client, topic):
        far = 50 + FILLER_MOST
        self.topic(topic, "--partitions", "1")
        for batch in ((0, 10), (10, 20, 11, 12, 15), (20, 30), (30, 40), (40, 50, 40, 47), (50, far), (far, far + 11, far, far + 10)):
            self.assertEqual(restore(client, topic, thinned(*batch)), 0)

    def begin(self, name, topic, *values):
        writer = confluent_kafka.Producer(clients.common(self.node) | {"transactional.id": name, "transaction.timeout.ms": 600_000})
        writer.list_topics(topic, 30)
        writer.init_transactions(30)
        writer.begin_transaction()
        for value in values:
            writer.produce(topic, value, partition=0)
        self.assertEqual(writer.flush(30), 0)
        return writer

    def await_end(self, topic, end):
        def reached():
            return self.ok("topic", "describe", topic, "--output", "json").json()["partitions"][0]["end"] == end
        wait_until(reached, f"'{topic}' ends at {end}")

    def transact(self, topic):
        """Offsets 0 and 4 are committed, 1 and 2 aborted, 3 and 5 markers, and 6 is open. Returns the writer of that one."""
        self.topic(topic, "--partitions", "1")
        good = self.begin("good", topic, "0")
        self.begin("bad", topic, "1", "2").abort_transaction(30)
        self.await_end(topic, 4)
        good.produce(topic, "4", partition=0)
        good.commit_transaction(30)
        self.await_end(topic, 6)
        return self.begin("slow", topic, "6")

    def offsets(self, topic, *flags):
        records = self.ok("consume", topic, "--format", "json", *flags).json_lines()
        self.assertEqual([json.loads(record["value"]) for record in records], [record["offset"] for record in records])
        return [record["offset"] for record in records]
