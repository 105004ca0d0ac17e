"""A faulty encoder must not store compressed batches that stall consumers, or make them skip other producers' records."""
import gzip

import clients
import wire
from broker import BrokerTest

GZIP, INVALID_RECORD = 1, 87


class CompressedBatches(BrokerTest):
    def setUp(self):
        super().setUp()
        self.node = self.broker()
        clients.create_topic(self.node, "t", 1)
        self.connection = wire.Connection(self.node)
        self.addCleanup(self.connection.close)

    def error_of(self, packed, count):
        self.connection.send(wire.produce_v3("t", 0, wire.record_batch([], codec=GZIP, records=packed, count=count)))
        return wire.produced(self.connection.reply()[1])[0]

    def test_faulty_ones_are_refused(self):
        two = gzip.compress(wire.record(b"a", 0) + wire.record(b"b", 1))
        leaping = gzip.compress(wire.record(b"a", 0) + wire.record(b"b", 50))
        for packed, count in (b"no gzip", 1), (two[:-12], 2), (gzip.compress(two), 2), (two, 1), (two, 5), (leaping, 2):
            self.assertEqual(self.error_of(packed, count), INVALID_RECORD, (packed, count))
        self.assertEqual(self.error_of(two, 2), 0)
        self.assertEqual(clients.values(self.node, "t"), [b"a", b"b"])

    def test_one_that_unpacks_to_much_is_taken(self):
        self.assertEqual(self.error_of(gzip.compress(wire.record(bytes(20 << 20), 0)), 1), 0)
