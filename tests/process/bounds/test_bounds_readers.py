"""Clients that request much and read nothing. The memory for their
replies is limited, and they delay neither writers nor readers."""
import socket
import struct

import clients
import wire
from bounds import MIB, NOISE, BoundsTest, MemoryWatch, open_files_needed, scaled
from witness import one_round


class Readers(BoundsTest):
    def lazy(self):
        """A connection with small kernel buffers, so that the broker has to keep what it sends."""
        made = socket.socket()
        made.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
        made.connect(("127.0.0.1", self.node.port))
        made.settimeout(20)
        self.addCleanup(made.close)
        return made

    def fill(self, topic, batches, size=900_000, settings=None):
        clients.create_topic(self.node, topic, partitions=4, **(settings or {}))
        batch = wire.record_batch([NOISE * (size // MIB) + NOISE[:size % MIB]])
        filler = wire.Connection(self.node)
        self.addCleanup(filler.close)
        for nth in range(batches):
            filler.send(wire.produce_v3(topic, nth % 4, batch))
            self.assertEqual(wire.produced(filler.reply()[1])[0], 0)
        return filler, batch


class SlowReaders(Readers):
    def test_consumers_that_never_take_a_reply(self):
        count = scaled(1000, 150)
        self.fill("bulk", 80)
        watch = MemoryWatch(self.node)
        lazy = [self.lazy() for _ in range(count)]
        for nth, one in enumerate(lazy):
            one.send(b"".join(wire.fetch(0, -1, [("bulk", (nth + more) % 4, (nth + more) % 20)], max_bytes=8 * MIB)
                              for more in range(4)))
        self.serve("during")
        self.end(f"{count} consumers, 4 fetches each", watch.stop())

    def test_consumers_that_hold_on_to_what_is_new(self):
        """Each consumer has a reply with the newest records. The journal's write buffers, which hold these records,
        must still become free."""
        count = scaled(300, 60)
        filler, batch = self.fill("bulk", 4)
        watch = MemoryWatch(self.node)
        for nth in range(count):
            one = self.lazy()
            end = nth // 4 + 1
            # More than the kernel's buffers take, so that some of it stays with the broker.
            one.send(wire.fetch(0, -1, [("bulk", nth % 4, end)], wait_ms=30_000, max_bytes=8 * MIB) * 8)
            filler.send(wire.produce_v3("bulk", nth % 4, batch))
            self.assertEqual(wire.produced(filler.reply()[1]), (0, end))
        self.serve("during")
        self.end(f"{count} consumers at the tail", watch.stop())

    def test_consumers_that_wait_for_more_than_there_is(self):
        """A fetch that waits for more data holds no records."""
        count, size = 1000, 30_000
        # Each partition holds less than half of the smallest fetch that the broker allows. With more data, the broker
        # could answer at once. The second topic pushes these records out of the memory of the tails, because all
        # fetches would share one copy there.
        self.fill("little", 4, size)
        self.fill("bulk", 40)
        watch, before = MemoryWatch(self.node), self.node.rss_bytes()
        for nth in range(count):
            request = wire.fetch(0, -1, [("little", nth % 4, 0)], wait_ms=60_000, max_bytes=8 * MIB, min_bytes=1 << 30)
            self.lazy().send(request)
        self.serve("during")
        peak = watch.stop()
        self.assertLess(peak - before, count * size // 2, "they hold nothing of what they wait with")
        self.end(f"{count} consumers that want 1 GiB", peak)

    def test_more_consumers_wait_than_there_is_memory_for(self):
        """Fetches wait at the end of a partition, each for a minute.
        Clients that write in the meantime must not wait for them."""
        count = 4500
        if why_not := open_files_needed(count + 200):
            self.skipTest(why_not)
        clients.create_topic(self.node, "quiet", partitions=4)
        watch = MemoryWatch(self.node)
        crowd = self.crowd(count)
        for nth, one in enumerate(crowd.sockets):
            one.send(wire.fetch(0, -1, [("quiet", nth % 4, 0)], wait_ms=60_000))
        self.serve("during", limit_s=30)
        writer = wire.Connection(self.node, limit_s=30)
        self.addCleanup(writer.close)
        for nth in range(10):
            writer.send(wire.produce_v3("quiet", nth % 4, wire.record_batch([NOISE[:200_000]])))
            self.assertEqual(wire.produced(writer.reply()[1]), (0, nth // 4))
        self.end(f"{count} consumers that wait", watch.stop())

    def test_metadata_that_nobody_takes(self):
        count = scaled(1000, 100)
        for nth in range(5):
            clients.create_topic(self.node, f"wide-{nth}", partitions=400)
        watch = MemoryWatch(self.node)
        ask = wire.request(wire.METADATA, 1, struct.pack(">i", -1)) * 200
        lazy = [self.lazy() for _ in range(count)]
        for one in lazy:
            one.send(ask)
        self.serve("during")
        self.end(f"{count} clients, 200 requests each", watch.stop())


class SlowReadersOfLargeBatches(Readers):
    """A fetch reads its first batch completely, whatever its
    maximum size. The broker still counts the memory for it."""
    budget_mib = 128

    def test_consumers_that_never_take_a_reply(self):
        count = scaled(400, 200)
        self.fill("large", 12, 7_500_000, {"max.message.bytes": "8000000"})
        wanted = wire.fetch(0, -1, [("large", partition, 0) for partition in range(4)], max_bytes=32 * MIB)
        watch = MemoryWatch(self.node)
        for _ in range(2):
            lazy = [self.lazy() for _ in range(count)]
            for one in lazy:
                one.send(wanted * 3)
            self.serve("during")
            for one in lazy:
                one.close()
        self.serve("during")  # the records for closed connections stay in memory until their reads end
        self.end(f"{count} consumers of 7.5 MB batches", watch.stop())

    def test_a_consumer_of_a_quiet_topic_does_not_queue_behind_them(self):
        self.fill("large", 4, 7_500_000, {"max.message.bytes": "8000000"})
        clients.create_topic(self.node, "quiet", partitions=1)
        quiet = wire.Connection(self.node)
        self.addCleanup(quiet.close)
        for number in range(20):
            one_round(quiet, "quiet", 0, number)
        for _ in range(200):
            self.lazy().send(wire.fetch(0, -1, [("large", partition, 0) for partition in range(4)], max_bytes=32 * MIB) * 3)
        self.serve("during")
        for number in range(20, 120):
            self.assertEqual(one_round(quiet, "quiet", 0, number)[0], number)
