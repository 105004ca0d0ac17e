"""A faulty encoder must not store batches that stall consumers, or make them skip other producers' records."""
import gzip

import clients
import lz4.frame
import wire
from broker import BrokerTest

PLAIN, GZIP, LZ4, INVALID_RECORD = 0, 1, 3, 87


class FaultyBatches(BrokerTest):
    def setUp(self):
        super().setUp()
        self.node = self.broker()
        clients.create_topic(self.node, "t", 1)
        self.connection = wire.Connection(self.node)
        self.addCleanup(self.connection.close)

    def error_of(self, packed, count, codec=GZIP):
        self.connection.send(wire.produce_v3("t", 0, wire.record_batch([], codec=codec, records=packed, count=count)))
        return wire.produced(self.connection.reply()[1])[0]

    def test_faulty_ones_are_refused(self):
        two = gzip.compress(wire.record(b"a", 0) + wire.record(b"b", 1))
        leaping = gzip.compress(wire.record(b"a", 0) + wire.record(b"b", 50))
        for packed, count in (b"no gzip", 1), (two[:-12], 2), (gzip.compress(two), 2), (two, 1), (two, 5), (leaping, 2):
            self.assertEqual(self.error_of(packed, count), INVALID_RECORD, (packed, count))
        self.assertEqual(self.error_of(two, 2), 0)
        self.assertEqual(clients.values(self.node, "t"), [b"a", b"b"])

    def test_malformed_keys_values_and_headers_are_refused(self):
        def error_with(*fields):
            body = bytes(3) + b"".join(wire.varint(field) if isinstance(field, int) else field for field in fields)
            record = wire.varint(len(body)) + body
            return {self.error_of(record, 1, PLAIN), self.error_of(gzip.compress(record), 1)}
        for fields in ((9, b"k", -1, 0), (-2, -1, 0), (-1, 500, b"v", 0), (-1, 1, b"v"), (-1, -1, -1), (-1, -1, 0, b"rest"),
                       (-1, -1, 2, 1, b"h", -1), (-1, -1, 1, -1, -1), (-1, -1, 1, 1, b"h", 2, b"v")):
            self.assertEqual(error_with(*fields), {INVALID_RECORD}, fields)
        self.assertEqual(error_with(-1, 1, b"v", 2, 0, -1, 1, b"h", 1, b"x"), {0})

    def test_lz4_must_have_one_frame(self):
        first, second = wire.record(b"a", 0), wire.record(b"b", 1)
        self.assertEqual(self.error_of(lz4.frame.compress(first) + lz4.frame.compress(second), 2, LZ4), INVALID_RECORD)
        for checked in False, True:
            self.assertEqual(self.error_of(lz4.frame.compress(first + second, block_checksum=checked, content_checksum=checked), 2, LZ4), 0)

    def test_a_wrong_count_is_found_in_a_batch_that_packs_very_well(self):
        self.assertEqual(self.error_of(gzip.compress(wire.record(bytes(1 << 20), 0) + wire.record(b"b", 1)), 1), INVALID_RECORD)

    def test_one_that_unpacks_to_much_is_taken(self):
        self.assertEqual(self.error_of(gzip.compress(wire.record(bytes(20 << 20), 0)), 1), 0)
