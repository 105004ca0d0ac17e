"""The native protocol on a real node, with a client that was written from docs/internals/protocol.md. Kafka's clients read the
published records byte for byte."""
import socket
import struct
import time

import clients
from broker import BrokerTest
from native_client import KINDS, Messages, NativeClient, NativeError, Subscriber
from wire import record_batch

NO_ACKS = Messages.ACKS_NONE


class Native(BrokerTest):
    def setUp(self):
        super().setUp()
        self.node = self.broker()
        self.client = self.connect()

    def connect(self, **options):
        client = NativeClient(self.node.native_port, **options)
        self.addCleanup(client.close)
        return client

    def create(self, name, partitions=1, **settings):
        listed = [Messages.Setting(name=key.replace("_", "."), value=str(value)) for key, value in settings.items()]
        return self.client.ask("CREATE_TOPIC", name=name, partitions=partitions, settings=listed)[0].topic

    def assert_error(self, code, *question, **fields):
        with self.assertRaises(NativeError) as caught:
            self.client.ask(*question, **fields)
        self.assertEqual(caught.exception.error.code, code, caught.exception)
        return caught.exception.error

    def position(self, topic, at, value=0, partition=0):
        part = Messages.Offsets.Part(topic=topic, partition=partition, position=Messages.Position(at=at, value=value))
        return self.client.ask("OFFSETS", parts=[part])[0].parts[0]


class Connections(Native):
    def test_welcome(self):
        welcome = self.client.welcome
        self.assertEqual((welcome.version, welcome.node_id), (1, 1))
        self.assertEqual([(n.host, n.port) for n in welcome.nodes], [("127.0.0.1", self.node.native_port)])
        self.assertTrue(welcome.server_software.startswith("sluiced/"))
        self.assertGreater(welcome.publish_window_bytes, 0)

    def test_a_version_that_is_not_spoken(self):
        other = self.connect(greet=False)
        with self.assertRaises(NativeError) as caught:
            other.ask("HELLO", min_version=7, max_version=9)
        self.assertEqual(caught.exception.error.code, 105)
        self.assertIsNone(other.receive(), "the node closes behind it")

    def test_nothing_before_hello(self):
        other = self.connect(greet=False)
        with self.assertRaises(NativeError) as caught:
            other.ask("LAYOUT", all=True)
        self.assertEqual(caught.exception.error.code, 106)

    def test_ping(self):
        self.client.send("PING", 5, payload=b"abc")
        self.assertEqual(self.client.receive()[::3], ("PONG", b"abc"))

    def test_rubbish_ends_its_own_connection_alone(self):
        for rubbish in (b"GET / HTTP/1.1\r\n\r\n", b"\x16\x03\x01\0\4\1\0\0\0", struct.pack(">i", 43) + b"\0" * 43,
                        b"\xff" * 64, struct.pack("<IIHHI", 12, 9, KINDS["HELLO"], 0, 1)):
            with socket.create_connection(("127.0.0.1", self.node.native_port), timeout=20) as sent:
                sent.sendall(rubbish)
                try:
                    while sent.recv(4096):
                        pass
                except ConnectionResetError:
                    pass
        self.client.ask("LAYOUT", all=True)

    def test_a_node_that_goes_says_so(self):
        status, _ = self.node.terminate()
        self.assertEqual(status, 0)
        self.assertEqual(self.client.receive()[0], "GOAWAY")
        self.assertIsNone(self.client.receive())
        self.node.start()


class Topics(Native):
    def test_from_the_cradle_to_the_grave(self):
        topic = self.create("orders.created", partitions=3, retention_ms=3600000)
        self.assertEqual((topic.name, len(topic.partitions), len(topic.topic_id)), ("orders.created", 3, 16))
        self.assertEqual([(s.name, s.value) for s in topic.settings], [("retention.ms", "3600000")])
        self.assert_error(204, "CREATE_TOPIC", name="orders.created")
        self.client.ask("GROW_TOPIC", name="orders.created", partitions=5)
        change = Messages.AlterTopic.Change(name="retention.ms", value="1000")
        self.client.ask("ALTER_TOPIC", name="orders.created", changes=[change])
        self.client.publish("orders.created", record_batch([b"a", b"b"]), partition=4)
        described = self.client.ask("DESCRIBE_TOPIC", name="orders.created")[0]
        self.assertEqual(len(described.topic.partitions), 5)
        self.assertEqual([(p.start_offset, p.end_offset) for p in described.partitions], [(0, 0)] * 4 + [(0, 2)])
        self.assertGreater(described.partitions[4].size_bytes, 61)
        self.assertEqual({s.name: s.value for s in described.settings}["retention.ms"], "1000")
        self.assertEqual(len(clients.describe(self.node)["orders.created"]), 5)
        self.client.ask("DELETE_TOPIC", topic_id=topic.topic_id)
        self.assert_error(202, "DESCRIBE_TOPIC", name="orders.created")
        self.assert_error(203, "DESCRIBE_TOPIC", topic_id=topic.topic_id)

    def test_layout_by_name_and_pattern_and_what_changes_it(self):
        for name in ("orders.created", "orders.eu.paid", "audit"):
            self.create(name)
        layout = self.client.ask("LAYOUT", patterns=["orders.>"], names=["nowhere"])[0]
        self.assertEqual([t.name for t in layout.topics], ["orders.created", "orders.eu.paid"])
        self.assertEqual([(e.code, e.topic) for e in layout.errors], [(202, "nowhere")])
        self.assertEqual({(p.leader_node, p.leader_epoch > 0) for t in layout.topics for p in t.partitions}, {(1, True)})
        self.client.send("WATCH_LAYOUT", 77, known_revision=layout.revision)
        other = self.connect()
        other.ask("CREATE_TOPIC", name="orders.new")
        changed = self.client.await_frame(77)[2]
        self.assertNotEqual(changed.revision, layout.revision)

    def test_topics_are_made_where_a_client_asks_for_it(self):
        self.assertEqual(len(self.client.ask("LAYOUT", names=["fresh"])[0].errors), 1)
        layout = self.client.ask("LAYOUT", names=["fresh"], create_missing=True)[0]
        self.assertEqual([t.name for t in layout.topics], ["fresh"])
        self.assertEqual(self.client.publish("fresh", record_batch([b"x"])).base_offset, 0)


class Publishing(Native):
    def test_kafkas_clients_read_it_byte_for_byte(self):
        self.create("mixed")
        values = [b"", b"with\0nul", b"two\nlines\n", bytes(range(256)), b"x" * 100_000]
        self.assertEqual(self.client.publish("mixed", record_batch(values[:3])).base_offset, 0)
        self.assertEqual(self.client.publish("mixed", record_batch(values[3:]), acks=Messages.ACKS_LEADER).base_offset, 3)
        self.assertEqual(clients.values(self.node, "mixed"), values)

    def test_many_topics_in_one_frame_each_with_its_own_outcome(self):
        self.create("one", partitions=2)
        other = self.create("other")
        batches = [record_batch([b"1"]), record_batch([b"2", b"3"]), record_batch([b"4"]), record_batch([b"5"])[:-1] + b"!"]
        parts = [Messages.PublishPart(topic="one", partition=1, batch_bytes=len(batches[0])),
                 Messages.PublishPart(topic_id=other.topic_id, batch_bytes=len(batches[1])),
                 Messages.PublishPart(topic="nowhere", batch_bytes=len(batches[2])),
                 Messages.PublishPart(topic="one", batch_bytes=len(batches[3]))]
        answer = self.client.ask("PUBLISH", Messages.Publish(parts=parts), b"".join(batches))[0].parts
        self.assertEqual([part.error.code for part in answer], [0, 0, 202, 101])
        self.assertEqual([part.base_offset for part in answer[:2]], [0, 0])
        self.assertGreater(answer[0].leader_epoch, 0)
        self.assertEqual(clients.values(self.node, "other"), [b"2", b"3"])

    def test_a_memory_topic_says_that_it_is_one(self):
        topic = self.create("ticks", storage="memory")
        self.assertEqual(topic.storage, Messages.STORAGE_MEMORY)
        published = self.client.publish("ticks", record_batch([b"t"]))
        self.assertTrue(published.memory)
        self.assertFalse(self.client.publish(self.create("disk").name, record_batch([b"d"])).memory)
        described = self.client.ask("DESCRIBE_TOPIC", name="ticks")[0]
        self.assertEqual((described.topic.storage, described.partitions[0].end_offset), (Messages.STORAGE_MEMORY, published.base_offset + 1))
        self.assertGreater(described.partitions[0].size_bytes, 61)

    def test_without_acknowledgement_nothing_comes_back_but_failures(self):
        self.create("views")
        batch = record_batch([b"v"])
        for topic in ("views", "views", "nowhere", "views"):
            part = Messages.PublishPart(topic=topic, batch_bytes=len(batch))
            self.client.send("PUBLISH", 0, Messages.Publish(acks=NO_ACKS, parts=[part]), batch)
        kind, id_, notice, _ = self.client.receive()
        self.assertEqual((kind, id_, notice.error.code, notice.error.topic, notice.count), ("NOTICE", 0, 202, "nowhere", 1))
        self.client.publish("views", batch)  # the last one: when it is there, the others are too
        self.assertEqual(clients.values(self.node, "views"), [b"v"] * 4)

    def test_a_retry_makes_no_duplicate(self):
        self.create("once")
        producer = self.client.ask("INIT_PRODUCER")[0]
        first = record_batch([b"a", b"b"], producer=producer.producer_id, sequence=0)
        for _ in range(3):
            self.assertEqual(self.client.publish("once", first).base_offset, 0)
        gap = self.client.publish("once", record_batch([b"d"], producer=producer.producer_id, sequence=5))
        self.assertEqual(gap.error.code, 300)
        self.assertEqual(clients.values(self.node, "once"), [b"a", b"b"])

    def test_what_is_acknowledged_survives_kill_9(self):
        self.create("kept", partitions=2)
        for nth in range(40):
            self.assertEqual(self.client.publish("kept", record_batch([b"%d" % nth]), partition=nth % 2).base_offset, nth // 2)
        self.node.kill()
        self.node.start()
        for partition in range(2):
            self.assertEqual(clients.values(self.node, "kept", partition), [b"%d" % n for n in range(partition, 40, 2)])

    def test_a_thousand_under_way_at_once(self):
        self.create("busy")
        batch = record_batch([b"x" * 100])
        part = Messages.PublishPart(topic="busy", batch_bytes=len(batch))
        message = Messages.Publish(parts=[part])
        for nth in range(1000):
            self.client.send("PUBLISH", 1000 + nth, message, batch)
        offsets = {}
        for _ in range(1000):
            kind, id_, answer, _ = self.client.receive()
            self.assertEqual(kind, "PUBLISHED")
            offsets[id_] = answer.parts[0].base_offset
        self.assertEqual([offsets[1000 + nth] for nth in range(1000)], list(range(1000)), "in the order of the frames")


class Offsets(Native):
    def test_positions_and_records_deleted(self):
        self.create("log")
        for nth in range(5):
            self.client.publish("log", record_batch([b"%d" % nth], time_ms=1_700_000_000_000 + 1000 * nth))
        at = Messages.Position
        self.assertEqual(self.position("log", at.AT_START).offset, 0)
        self.assertEqual(self.position("log", at.AT_END).offset, 5)
        third = self.position("log", at.AT_TIME, 1_700_000_000_000 + 1500)
        self.assertEqual((third.offset, third.timestamp_ms), (2, 1_700_000_002_000))
        self.assertEqual(self.position("log", at.AT_TIME, 1_800_000_000_000).offset, -1)
        self.assertEqual(self.position("log", at.AT_MAX_TIME).offset, 4)
        self.assertEqual(self.position("log", at.AT_START, partition=7).error.code, 202)
        part = Messages.DeleteRecords.Part(topic="log", before=3)
        self.assertEqual(self.client.ask("DELETE_RECORDS", parts=[part])[0].parts[0].start_offset, 3)
        self.assertEqual(self.position("log", at.AT_START).offset, 3)
        part.before = 9
        self.assertEqual(self.client.ask("DELETE_RECORDS", parts=[part])[0].parts[0].error.code, 200)


AT = Messages.Position
START = Messages.Position(at=AT.AT_START)


def subscribe(client, **fields):
    """The field `from` is called `start` here, because `from` is a keyword of Python."""
    if "start" in fields:
        fields["from"] = fields.pop("start")
    return Subscriber(client, **fields)


class Subscribing(Native):
    def publish(self, topic, *values, partition=0):
        return self.client.publish(topic, record_batch(list(values)), partition=partition).base_offset

    def test_what_is_there_and_what_comes(self):
        self.create("orders", partitions=2)
        for nth in range(10):
            self.publish("orders", b"%d" % nth, partition=nth % 2)
        reader = subscribe(self.connect(), names=["orders"], start=START)
        self.assertEqual(sorted(p.partition for p in reader.partitions.values()), [0, 1])
        reader.take_until(lambda: len(reader.of("orders")) == 5 and len(reader.of("orders", 1)) == 5)
        self.publish("orders", b"new", b"newer")
        reader.take_until(lambda: len(reader.of("orders")) == 7)
        self.assertEqual(reader.of("orders"), [b"0", b"2", b"4", b"6", b"8", b"new", b"newer"])
        self.assertEqual(reader.of("orders", 1), [b"1", b"3", b"5", b"7", b"9"])

    def test_positions(self):
        self.create("log")
        for nth in range(6):
            self.client.publish("log", record_batch([b"%d" % nth, b"+"], time_ms=1_700_000_000_000 + 1000 * nth))
        client = self.connect()
        single = lambda at, value=0: [Messages.PartitionStart(topic="log", **{"from": AT(at=at, value=value)})]
        offset = subscribe(client, partitions=single(AT.AT_OFFSET, 7))
        offset.take_until(lambda: len(offset.of("log")) == 5)
        self.assertEqual(offset.of("log"), [b"+", b"4", b"+", b"5", b"+"], "within a batch")
        time_ = subscribe(client, names=["log"], start=AT(at=AT.AT_TIME, value=1_700_000_003_500))
        time_.take_until(lambda: len(time_.of("log")) == 4)
        self.assertEqual(time_.of("log"), [b"4", b"+", b"5", b"+"])
        end = subscribe(client, names=["log"])
        self.publish("log", b"last")
        end.take_until(lambda: end.of("log"))
        self.assertEqual(end.of("log"), [b"last"])

    def test_credit_is_kept(self):
        self.create("much")
        for nth in range(100):
            self.publish("much", b"%03d" % nth, b"x" * 100)
        reader = subscribe(self.connect(), names=["much"], start=START, records=5, credit_back=False)
        reader.take_until(lambda: reader.records_left <= 0)
        self.assertEqual(len(reader.of("much")), 6, "two, two, and two more while one was left")
        reader.client.send("PING", 9999)
        self.assertEqual(reader.client.await_frame(9999)[0], "PONG")
        self.assertEqual([frame for frame in reader.client.kept if frame[1] == reader.id], [], "and no more")
        reader.give(50, 0)
        reader.take_until(lambda: reader.records_left <= 0)
        self.assertEqual(len(reader.of("much")), 56)
        reader.credit_back = True
        reader.give(1000, 0)
        reader.take_until(lambda: len(reader.of("much")) == 200)

    def test_bytes_are_credit_too(self):
        self.create("large")
        for nth in range(8):
            self.publish("large", b"%d" % nth * 10_000)
        reader = subscribe(self.connect(), names=["large"], start=START, bytes_=25_000, credit_back=False)
        reader.take_until(lambda: reader.bytes_left <= 0)
        self.assertEqual(len(reader.of("large")), 3)
        reader.give(0, 10_000)
        reader.take_until(lambda: reader.bytes_left <= 0)
        self.assertEqual(len(reader.of("large")), 4, "the credit had gone below zero")

    def test_patterns_and_what_joins(self):
        self.create("orders.paid")
        self.create("audit")
        reader = subscribe(self.connect(), patterns=["orders.*"], start=START)
        self.assertEqual([p.topic for p in reader.partitions.values()], ["orders.paid"])
        self.create("orders.new", partitions=2)
        self.create("orders.eu.new")
        self.publish("orders.new", b"first", partition=1)
        self.publish("audit", b"not this")
        reader.take_until(lambda: reader.of("orders.new", 1))
        self.assertEqual(reader.of("orders.new", 1), [b"first"])
        self.client.ask("GROW_TOPIC", name="orders.paid", partitions=2)
        self.publish("orders.paid", b"grown", partition=1)
        reader.take_until(lambda: reader.of("orders.paid", 1))
        self.client.ask("DELETE_TOPIC", name="orders.new")
        reader.take_until(lambda: sum(len(event.gone) for event in reader.events) == 2)
        self.assertEqual({gone.why.code for event in reader.events for gone in event.gone}, {202})
        self.create("orders.new")
        self.publish("orders.new", b"another life")
        reader.take_until(lambda: reader.of("orders.new"))
        self.assertEqual({topic for topic, _ in reader.values}, {"orders.paid", "orders.new"})

    def test_patterns_find_all_but_the_brokers_own(self):
        self.create("_schemas")
        reader = subscribe(self.connect(), patterns=["*"], start=START)
        self.assertEqual([p.topic for p in reader.partitions.values()], ["_schemas"])
        self.create("_later")
        self.publish("_later", b"joined")
        reader.take_until(lambda: reader.of("_later"))
        self.assertEqual({p.topic for p in reader.partitions.values()}, {"_schemas", "_later"})
        self.assert_error(205, "CREATE_TOPIC", name="__consumer_offsets")

    def test_seek_pause_and_resume(self):
        self.create("log")
        for nth in range(10):
            self.publish("log", b"%d" % nth)
        reader = subscribe(self.connect(), names=["log"], start=START)
        reader.take_until(lambda: len(reader.of("log")) == 10)
        handle = reader.handle("log")
        reader.values[("log", 0)].clear()
        self.assertEqual(reader.seek(handle, AT.AT_OFFSET, 7).offset, 7)
        reader.take_until(lambda: len(reader.of("log")) == 3)
        self.assertEqual(reader.of("log"), [b"7", b"8", b"9"])
        self.assertEqual(reader.seek(handle, AT.AT_END).offset, 10)
        self.assertEqual(reader.seek(handle, AT.AT_START).offset, 0)
        reader.take_until(lambda: reader.next[handle] == 10)
        reader.client.send("PAUSE", reader.id, handles=[handle, 77])
        reader.client.send("PING", 9999)
        reader.client.await_frame(9999)
        self.publish("log", b"while it is paused")
        reader.client.send("PING", 9998)
        reader.client.await_frame(9998)
        self.assertEqual(reader.client.kept, [])
        reader.client.send("RESUME", reader.id, handles=[handle])
        reader.take_until(lambda: reader.next[handle] == 11)
        reader.generation[handle] -= 1
        self.assertEqual(reader.seek(handle, AT.AT_START).error.code, 103, "an old generation")

    def test_a_position_below_the_start_is_told(self):
        self.create("log")
        for nth in range(10):
            self.publish("log", b"%d" % nth)
        self.client.ask("DELETE_RECORDS", parts=[Messages.DeleteRecords.Part(topic="log", before=6)])
        start = Messages.PartitionStart(topic="log", **{"from": AT(at=AT.AT_OFFSET, value=2)})
        reader = subscribe(self.connect(), partitions=[start])
        reader.take_until(lambda: len(reader.of("log")) == 4)
        reset, = [reset for event in reader.events for reset in event.reset]
        self.assertEqual((getattr(reset, "from"), reset.to, reset.why.code), (2, 6, 200))

    def test_unsubscribe_is_the_end(self):
        self.create("log")
        reader = subscribe(self.connect(), names=["log"], start=START)
        for nth in range(50):
            self.publish("log", b"x")
        reader.end()
        for nth in range(50):
            self.publish("log", b"x")
        reader.client.send("PING", 9999)
        self.assertEqual(reader.client.receive()[0], "PONG", "nothing of it comes behind UNSUBSCRIBED")

    def test_what_can_not_be_subscribed_to(self):
        self.create("log")
        client = self.connect()
        for code, fields in ((202, {"names": ["nowhere"]}), (103, {}), (103, {"patterns": ["lo*"]}),
                             (202, {"partitions": [Messages.PartitionStart(topic="log", partition=7)]}),
                             (103, {"names": ["log"], "from": AT(at=AT.AT_OFFSET, value=3)})):
            with self.subTest(fields=fields), self.assertRaises(NativeError) as caught:
                client.ask("SUBSCRIBE", credit_records=1, credit_bytes=1, **fields)
            self.assertEqual(caught.exception.error.code, code)

    def test_memory_topics_are_pushed_too(self):
        self.create("ticks", storage="memory")
        reader = subscribe(self.connect(), names=["ticks"])
        self.assertEqual([p.storage for p in reader.partitions.values()], [Messages.STORAGE_MEMORY])
        for nth in range(100):
            batch = record_batch([b"%d" % nth])
            part = Messages.PublishPart(topic="ticks", batch_bytes=len(batch))
            self.client.send("PUBLISH", 0, Messages.Publish(acks=NO_ACKS, parts=[part]), batch)
        reader.take_until(lambda: len(reader.of("ticks")) == 100)
        self.assertEqual(reader.of("ticks"), [b"%d" % nth for nth in range(100)])

    def test_kafkas_records_come_as_they_are(self):
        self.create("both")
        reader = subscribe(self.connect(), names=["both"])
        clients.produce(self.node, "both", ["a", "b", "c"])
        reader.take_until(lambda: len(reader.of("both")) == 3)
        self.assertEqual(reader.of("both"), [b"a", b"b", b"c"])

    def test_subscribers_that_never_read_cost_no_memory(self):
        self.create("flood")
        stuck = []
        for _ in range(100):
            client = self.connect()
            client.send("SUBSCRIBE", 5, names=["flood"], credit_records=1 << 30, credit_bytes=1 << 30)
            client.await_frame(5)
            stuck.append(client)
        reader = subscribe(self.connect(), names=["flood"])
        before = self.node.rss_bytes()
        batch = record_batch([b"x" * 100_000])
        for nth in range(400):
            self.client.publish("flood", batch)
        reader.take_until(lambda: len(reader.of("flood")) == 400)
        self.assertLess(self.node.rss_bytes() - before, 250 << 20, "each has 40 MB to come")


class Slow(Native):
    def test_a_client_that_takes_nothing_costs_bounded_memory(self):
        self.create("slow")
        before = self.node.rss_bytes()
        stuck = [self.connect() for _ in range(20)]
        deadline = time.monotonic() + 20
        for client in stuck:
            client.socket.setblocking(False)
        sent = dict.fromkeys(stuck, 0)
        ping = struct.pack("<IIHHI", 12 + 64, 0, KINDS["PING"], 0, 3) + b"p" * 64
        while time.monotonic() < deadline:
            earlier = dict(sent)
            for client in stuck:
                try:
                    sent[client] += client.socket.send((ping * 1000)[sent[client] % len(ping):])  # a send can end inside a frame
                except BlockingIOError:
                    pass
            if sent == earlier:
                break
        self.assertLess(self.node.rss_bytes() - before, 20 * (12 << 20), f"{sum(sent.values())} bytes were taken")
        self.client.ask("LAYOUT", all=True)
