"""The size limits of one Fetch, with hand-written requests: max_bytes
of the reply, and partition_max_bytes of a partition (KIP-74)."""
import os
import re
import socket
import urllib.request

import clients
import wire
from broker import BrokerTest, wait_until


class FetchLimits(BrokerTest):
    def setUp(self):
        super().setUp()
        self.node = self.broker("--metrics-listen", "127.0.0.1:0", shards=2)
        clients.create_topic(self.node, "large", partitions=4)
        for partition in range(4):
            for _ in range(3):
                clients.produce(self.node, "large", ["x" * 1000], partition=partition)
        self.client = wire.Connection(self.node)
        self.addCleanup(self.client.close)

    def sizes(self, partitions, **limits):
        """Returns the bytes of records of each partition, in the order of the request."""
        self.client.send(wire.fetch(0, -1, [("large", p, 0) for p in partitions], **limits))
        told = wire.fetched(self.client.reply()[1], 11).partitions
        self.assertEqual(list(told), [("large", p) for p in partitions])
        self.assertEqual({outcome.error for outcome in told.values()}, {0})
        return [len(outcome.records) for outcome in told.values()]

    def test_one_batch_alone_may_be_larger_than_partition_max_bytes(self):
        for order in ([0, 1, 2, 3], [3, 1, 0, 2]):
            first, *others = self.sizes(order, partition_bytes=10)
            self.assertGreater(first, 1000)
            self.assertLess(first, 2000)
            self.assertEqual(others, [0, 0, 0])
        one, = self.sizes([2], partition_bytes=10)
        self.assertEqual(one, first)
        self.assertEqual(self.sizes([0, 1, 2, 3], partition_bytes=2 * one + 10), [2 * one] * 4)

    def test_one_batch_alone_may_be_larger_than_max_bytes(self):
        one, *others = self.sizes([1, 0, 2, 3], max_bytes=10)
        self.assertGreater(one, 1000)
        self.assertEqual(others, [0, 0, 0])
        self.assertEqual(sum(self.sizes([0, 1, 2, 3], max_bytes=5 * one + 10)), 5 * one)


class StoredFetchLimits(FetchLimits):
    """The same limits hold for records that are only in their segments."""

    def setUp(self):
        super().setUp()
        self.store()

    def store(self):
        self.node.terminate()
        self.node.start()
        self.client = wire.Connection(self.node)
        self.addCleanup(self.client.close)

    def fetch(self, partitions, **limits):
        self.client.send(wire.fetch(0, -1, partitions, **limits))
        return [len(outcome.records) for outcome in wire.fetched(self.client.reply()[1], 11).partitions.values()]

    def test_segments_are_read_only_for_the_partitions_that_fit_the_reply(self):
        clients.create_topic(self.node, "wide", partitions=40)
        batch = wire.record_batch([b"x" * 30_000])
        for partition in list(range(40)) * 2:
            self.client.send(wire.produce_v3("wide", partition, batch))
            self.assertEqual(wire.produced(self.client.reply()[1])[0], 0)
        self.store()
        wide = [("wide", p, 0) for p in range(40)]
        self.assertEqual(self.fetch(wide, max_bytes=8 * len(batch) + 10), [2 * len(batch)] * 4 + [0] * 36)
        with urllib.request.urlopen(f"http://{self.node.metrics_address}/metrics", timeout=20) as page:
            read = re.findall(r"^sluice_segment_read_bytes_total\S* (\S+)$", page.read().decode(), re.MULTILINE)
        self.assertEqual(sum(map(float, read)), 8 * len(batch))
        self.assertEqual(self.fetch(wide, max_bytes=50 << 20, partition_bytes=1 << 20), [2 * len(batch)] * 40)

    def test_partitions_take_turns_if_a_reply_is_smaller_than_the_client_allows(self):
        def served(order, max_bytes=50 << 20):
            self.client.send(wire.fetch(0, -1, [("wide", p, 0) for p in order], max_bytes=max_bytes, partition_bytes=1 << 20))
            told = wire.fetched(self.client.reply()[1], 11).partitions
            self.assertEqual([p for _, p in told], order)
            self.assertTrue(all(outcome.records[16:] in (b"", batches[p][16:]) for (_, p), outcome in told.items()))
            return {p for (_, p), outcome in told.items() if outcome.records}
        partitions = list(range(24))
        clients.create_topic(self.node, "wide", partitions=len(partitions))
        batches = [wire.record_batch([os.urandom(800_000)]) for _ in partitions]
        for partition, batch in enumerate(batches):
            self.client.send(wire.produce_v3("wide", partition, batch))
            self.assertEqual(wire.produced(self.client.reply()[1])[0], 0)
        for rotation in (0, 1):  # librdkafka rotates by one
            self.store()
            self.assertEqual([served(partitions, 1_000_000) for _ in range(2)], [{0}, {0}], "the client's own limit")
            count = 0
            for nth in range(6):
                now = served(partitions[nth * rotation:] + partitions[:nth * rotation])
                self.assertIn(len(now), range(1, len(partitions)))
                self.assertEqual(now, {(count + step) % len(partitions) for step in range(len(now))})
                count += len(now)

    def test_a_reader_that_lags_gets_each_batch_once_and_segments_are_read_ahead_of_it(self):
        def read_batches():
            with urllib.request.urlopen(f"http://{self.node.metrics_address}/metrics", timeout=20) as page:
                return sum(map(float, re.findall(r"^sluice_segment_read_bytes_total\S* (\S+)$", page.read().decode(), re.MULTILINE))) // size
        clients.create_topic(self.node, "wide", partitions=3)
        batches = [wire.record_batch([os.urandom(300_000)]) for _ in range(12)]
        size = len(batches[0])
        for nth, batch in enumerate(batches):
            self.client.send(wire.produce_v3("wide", nth % 3, batch))
            self.assertEqual(wire.produced(self.client.reply()[1])[0], 0)
        self.store()
        for nth, batch in enumerate(batches):
            places = [("wide", later % 3, later // 3) for later in range(nth, nth + 3)]
            self.client.send(wire.fetch(0, -1, places, max_bytes=size, partition_bytes=size))
            records = b"".join(outcome.records for outcome in wire.fetched(self.client.reply()[1], 11).partitions.values())
            self.assertTrue(records[16:] == batch[16:], f"batch {nth} differs")  # the broker sets the offset and the epoch
            if nth == 0:
                wait_until(lambda: read_batches() == 2, "the next batch is read")

    def test_damage_to_a_segment_does_not_reach_a_reply_that_is_on_its_way(self):
        clients.create_topic(self.node, "long")
        batch = wire.record_batch([os.urandom(500_000)])
        for _ in range(3):
            self.client.send(wire.produce_v3("long", 0, batch))
            self.assertEqual(wire.produced(self.client.reply()[1])[0], 0)
        self.store()
        self.client.send(wire.fetch(0, -1, [("long", 0, 0)], max_bytes=len(batch)))
        self.client.socket.recv(1, socket.MSG_PEEK)
        with max(self.node.directory.rglob("0*.log"), key=os.path.getsize).open("r+b") as segment:
            segment.write(bytes(len(batch)))
        outcome, = wire.fetched(self.client.reply()[1], 11).partitions.values()
        self.assertTrue(outcome.records[16:] == batch[16:])

    def test_the_order_of_the_request_decides_between_stored_and_new_records(self):
        clients.produce(self.node, "large", ["x" * 1000], partition=1)
        stored, new, idle = ("large", 0, 2), ("large", 1, 3), ("large", 2, 3)
        one, = self.fetch([stored])
        for order in ([idle, stored, new], [idle, new, stored]):
            self.assertEqual(self.fetch(order), [0, one, one])
            # A reply that is full must not wait for min_bytes.
            self.assertEqual(self.fetch(order, max_bytes=one + 10, min_bytes=one + 5, wait_ms=3_600_000), [0, one, 0])
