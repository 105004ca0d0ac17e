"""Native clients that request much and read nothing, and more publishers than there are windows for. The memory stays
within its limit, and no other client is delayed."""
import time

import wire
from bounds import FULL, NOISE, BoundsTest, MemoryWatch, scaled
from native_client import Messages, NativeClient, NativeError, Subscriber
from workers import ALL_CORES, USUAL_CORES

AT = Messages.Position
BATCH = 300_000


class Native(BoundsTest):
    def connect(self, **options):
        client = NativeClient(self.node.native_port, timeout_s=60, **options)
        self.addCleanup(client.close)
        return client

    def lazy(self):
        return self.connect(receive_buffer=4096)

    def create(self, name, partitions=2, **settings):
        listed = [Messages.Setting(name=key, value=value) for key, value in settings.items()]
        self.connect().ask("CREATE_TOPIC", name=name, partitions=partitions, settings=listed)

    @staticmethod
    def publish(client, topic, count):
        batch = wire.record_batch([NOISE[:BATCH]])
        for nth in range(count):
            client.publish(topic, batch, partition=nth % 2)


class SlowSubscribers(Native):
    def check(self, count, **settings):
        self.create("bulk", **settings)
        publisher = self.connect()
        self.publish(publisher, "bulk", 40)
        watch = MemoryWatch(self.node)
        for nth in range(count):
            client = self.lazy()
            client.send("SUBSCRIBE", 5, names=["bulk"], credit_records=1 << 40, credit_bytes=1 << 40,
                        **{"from": AT(at=AT.AT_START if nth % 2 else AT.AT_END)})
            client.await_frame(5, "SUBSCRIBED")
        reader = Subscriber(self.connect(), names=["bulk"], **{"from": AT(at=AT.AT_END)})

        def taken():
            """Counts the records that were delivered, or reported as
            deleted: a memory topic keeps no more than its limit."""
            missed = sum(reset.to - getattr(reset, "from") for event in reader.events for reset in event.reset)
            return sum(len(values) for values in reader.values.values()) + missed

        for _ in range(scaled(40, 10)):
            self.publish(publisher, "bulk", 10)
            goal = taken() + 10
            reader.take_until(lambda: taken() >= goal)
        self.serve("during")
        self.end(f"{count} subscribers", watch.stop())

    def test_subscribers_that_never_read(self):
        self.check(scaled(1000, 150))

    def test_subscribers_of_a_memory_topic_that_never_read(self):
        self.check(scaled(1000, 150), storage="memory")


class LongQuestions(Native):
    def test_layouts_and_lists_that_nobody_takes(self):
        """Each client requests thousands of partitions, again and again. No shard's loop may have a long turn, and the
        memory for replies must be limited."""
        count, wide = scaled(300, 60), scaled(5, 2)
        for nth in range(wide):
            self.create(f"wide-{nth}", partitions=2000)
        watch = MemoryWatch(self.node)
        parts = [Messages.Offsets.Part(topic="wide-0", partition=nth, position=AT(at=AT.AT_END)) for nth in range(2000)]
        lazy = [self.lazy() for _ in range(count)]
        for client in lazy:
            for _ in range(20):
                client.send("LAYOUT", client.next_id(), all=True)
            client.send("OFFSETS", client.next_id(), parts=parts)
        self.serve("during")
        taker = self.connect()
        self.assertEqual(len(taker.ask("OFFSETS", parts=parts)[0].parts), 2000)
        topics = taker.ask("LAYOUT", all=True)[0].topics
        self.assertEqual(sum(len(topic.partitions) for topic in topics if topic.name.startswith("wide-")), 2000 * wide)
        self.end(f"{count} clients, 20 layouts of {2000 * wide} partitions and a list of 2000 each", watch.stop())


class SlowResponders(Native):
    cores = ALL_CORES if FULL else USUAL_CORES  # at the small size it mostly waits for time-outs

    def test_responders_that_read_nothing(self):
        servers = [self.lazy() for _ in range(scaled(200, 40))]
        for server in servers:
            server.send("SERVE", 1000, subject="stuck", max_in_flight=10_000)
            server.await_frame(1000, "SERVING")
        watch = MemoryWatch(self.node)
        callers = [self.connect() for _ in range(10)]
        body = NOISE[:100_000]
        refused = 0
        for _ in range(scaled(40, 10)):
            for caller in callers:
                caller.send("REQUEST", caller.next_id(), payload=body * 4, subject="stuck", timeout_ms=1000)
            for caller in callers:
                with self.assertRaises(NativeError) as caught:
                    caller.await_frame(caller.last_id)
                self.assertIn(caught.exception.error.code, (500, 503, 601), caught.exception)
                refused += 1
        self.serve("during")
        self.end(f"{len(servers)} responders, {refused} requests", watch.stop())


class Publishers(Native):
    def test_windows_shrink_as_publishers_come_and_grow_as_they_go(self):
        """Each publisher sends as much as its window allows. Nothing
        is refused, and the memory stays within its limit."""
        self.create("bulk")
        first = self.connect()
        whole = first.welcome.publish_window_bytes
        watch = MemoryWatch(self.node)
        others = [self.connect() for _ in range(scaled(300, 80))]
        windows = {client.welcome.publish_window_bytes for client in others}
        self.assertLess(min(windows), whole)
        first.send("PING", 77)
        first.await_frame(77)
        told = [message.publish_window_bytes for kind, _, message, _ in first.kept if kind == "FLOW"]
        self.assertLess(told[-1], whole)
        self.assertEqual(told, sorted(told, reverse=True))
        batch = wire.record_batch([NOISE[:BATCH // 3]])
        part = Messages.PublishPart(topic="bulk", batch_bytes=len(batch))
        sent = 0
        for _ in range(3):
            for nth, client in enumerate([first, *others]):
                for _ in range(max(1, min(windows) // (len(batch) + 100))):
                    part.partition = nth % 2
                    client.send("PUBLISH", client.next_id(), Messages.Publish(acks=Messages.ACKS_ALL, parts=[part]), batch)
                    sent += 1
            for client in [first, *others]:
                for id_ in range(client.last_id - max(1, min(windows) // (len(batch) + 100)) + 1, client.last_id + 1):
                    answer = client.await_frame(id_)[2].parts[0]
                    self.assertFalse(answer.HasField("error"), answer)
        self.serve("during")
        first.kept.clear()
        for client in others:
            client.close()
        deadline = time.monotonic() + 30
        grown = 0
        while grown < whole:
            self.assertLess(time.monotonic(), deadline, "the window comes back")
            first.send("PING", 78)
            first.await_frame(78)
            grown = max([grown] + [message.publish_window_bytes for kind, _, message, _ in first.kept if kind == "FLOW"])
        self.end(f"{len(others)} publishers, {sent} batches of {len(batch)} bytes", watch.stop())
