"""Consumer groups of Debian's clients: members share partitions, commit, and go on through kills of themselves and of
the broker."""
import collections
import struct
import subprocess
import time

import kafka
from confluent_kafka import Consumer, TopicPartition
from kafka.admin import KafkaAdminClient

import clients
import wire
from broker import BrokerTest, wait_until
from clients import LIMIT_S

SESSION = {"session.timeout.ms": 6000, "heartbeat.interval.ms": 300}


class Member(Consumer):
    rebalances = 0


class Groups(BrokerTest):
    def setUp(self):
        super().setUp()
        self.node = self.broker(shards=2)
        self.got = collections.Counter()
        self.members = []
        self.addCleanup(lambda: [member.close() for member in self.members])

    def member(self, group, topic="orders", **settings):
        member = Member(clients.common(self.node) | SESSION | {"group.id": group, "auto.offset.reset": "earliest",
                                                               "auto.commit.interval.ms": 100} | settings)

        def assigned(*_):
            member.rebalances += 1
        member.subscribe([topic], on_assign=assigned)
        self.members.append(member)
        return member

    def poll(self, *members):
        for member in members or self.members:
            message = member.poll(0.02)
            if message is not None and message.error() is None:
                self.got[message.value()] += 1

    def until(self, condition, what):
        began = time.monotonic()
        while not condition():
            self.poll()
            self.assertLess(time.monotonic() - began, 2 * LIMIT_S, what)

    def shares(self):
        return sorted(len(member.assignment()) for member in self.members)

    def fill(self, first, last, partitions=4):
        for partition in range(partitions):
            clients.produce(self.node, "orders", [b"%d" % n for n in range(first, last) if n % partitions == partition], partition)

    def leave(self, member):
        self.members.remove(member)
        member.close()

    def test_members_come_and_go(self):
        clients.create_topic(self.node, "orders", partitions=4)
        self.fill(0, 100)
        self.member("g")
        self.until(lambda: len(self.got) == 100, "all records")
        second = self.member("g")
        self.until(lambda: self.shares() == [2, 2], "half of the partitions each")
        self.fill(100, 200)
        self.until(lambda: len(self.got) == 200, "the new records")
        self.leave(second)
        self.until(lambda: self.shares() == [4], "all partitions for one")
        self.leave(self.members[0])
        self.fill(200, 210)
        self.member("g")
        self.until(lambda: len(self.got) == 210, "what came since")
        self.assertEqual(set(self.got.values()), {1}, "each record once")

    def test_the_broker_is_killed_and_nobody_rebalances(self):
        clients.create_topic(self.node, "orders", partitions=4)
        for _ in range(3):
            self.member("g")
        self.until(lambda: self.shares() == [1, 1, 2], "a share for each")
        self.fill(0, 100)
        self.until(lambda: len(self.got) == 100, "all records")
        time_to_commit = time.monotonic() + 0.5
        self.until(lambda: time.monotonic() > time_to_commit, "the commits")
        before = [member.rebalances for member in self.members]
        committed = self.members[0].committed([TopicPartition("orders", p) for p in range(4)], LIMIT_S)
        for round_ in range(3):
            self.node.kill()
            self.node.start()
            self.fill(100 + round_ * 20, 120 + round_ * 20)
            self.until(lambda: len(self.got) == 120 + round_ * 20, "reading goes on")
        self.assertEqual([member.rebalances for member in self.members], before, "rebalances")
        self.assertEqual(set(self.got.values()), {1}, "each record once")
        for old, new in zip(committed, self.members[0].committed([TopicPartition("orders", p) for p in range(4)], LIMIT_S)):
            self.assertGreaterEqual(new.offset, old.offset, "no position goes back")

    def test_a_member_that_vanishes_is_replaced_and_its_records_come_again(self):
        clients.create_topic(self.node, "orders", partitions=4)
        survivor = self.member("g")
        reader = subprocess.Popen(["kcat", "-b", self.node.address, "-G", "g", "-X", "session.timeout.ms=6000", "-X",
                                   "enable.auto.commit=false", "-u", "orders"], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        self.until(lambda: len(survivor.assignment()) == 2, "kcat has the others")
        self.fill(0, 40)
        self.until(lambda: len(self.got) == 20, "the survivor's half")
        reader.kill()
        reader.communicate()
        self.until(lambda: len(self.got) == 40, "the other half")
        self.assertEqual(set(self.got.values()), {1})

    def test_kafka_python_shares_a_group_with_others(self):
        clients.create_topic(self.node, "orders", partitions=2)
        self.fill(0, 20, partitions=2)
        reader = kafka.KafkaConsumer("orders", bootstrap_servers=self.node.address, group_id="python", auto_offset_reset="earliest",
                                     session_timeout_ms=6000, heartbeat_interval_ms=300)
        self.addCleanup(reader.close)
        values = []
        wait_until(lambda: values.extend(record.value for records in reader.poll(200).values() for record in records)
                   or len(values) == 20, "all records")
        reader.commit()
        admin = KafkaAdminClient(bootstrap_servers=self.node.address)
        self.addCleanup(admin.close)
        self.assertEqual(admin.list_consumer_groups(), [("python", "consumer")])
        described = admin.describe_consumer_groups(["python"])[0]
        self.assertEqual((described.state, len(described.members)), ("Stable", 1))
        offsets = admin.list_consumer_group_offsets("python")
        self.assertEqual({part.partition: entry.offset for part, entry in offsets.items()}, {0: 10, 1: 10})

    def test_a_simple_consumer_keeps_its_positions(self):
        clients.create_topic(self.node, "orders")
        self.fill(0, 10, partitions=1)
        for first in (0, 7):
            reader = clients.consumer(self.node, **{"group.id": "simple", "auto.offset.reset": "earliest"})
            reader.assign([TopicPartition("orders", 0)])
            self.assertEqual(reader.poll(LIMIT_S).value(), b"%d" % first)
            reader.commit(offsets=[TopicPartition("orders", 0, 7)], asynchronous=False)
            began = time.monotonic()
            reader.close()
            self.assertLess(time.monotonic() - began, LIMIT_S)

    def test_the_topic_of_positions_has_the_public_format(self):
        clients.create_topic(self.node, "orders")
        reader = clients.consumer(self.node, **{"group.id": "my-group"})
        reader.commit(offsets=[TopicPartition("orders", 0, 0)], asynchronous=False)
        reader.close()
        self.assertIn("__consumer_offsets", clients.describe(self.node))
        record = clients.messages(self.node, "__consumer_offsets", partition=12)[0]
        self.assertEqual(record.key(), struct.pack(">hh8sh6si", 1, 8, b"my-group", 6, b"orders", 0))
        self.assertEqual(record.value()[:10], struct.pack(">hq", 3, 0))

    def test_a_group_has_position_0_in_new_partitions(self):
        clients.create_topic(self.node, "orders")
        admin = KafkaAdminClient(bootstrap_servers=self.node.address)
        self.addCleanup(admin.close)
        reader = clients.consumer(self.node, **{"group.id": "g"})
        reader.commit(offsets=[TopicPartition("orders", 0, 7)], asynchronous=False)
        reader.close()
        admin.create_partitions({"orders": kafka.admin.NewPartitions(3)})
        wait_until(lambda: len(admin.list_consumer_group_offsets("g")) == 3, "positions in the new partitions")
        offsets = admin.list_consumer_group_offsets("g")
        self.assertEqual({part.partition: entry.offset for part, entry in offsets.items()}, {0: 7, 1: 0, 2: 0})

    def test_a_simple_consumer_may_have_a_group_without_a_name(self):
        clients.create_topic(self.node, "orders")
        reader = kafka.KafkaConsumer(bootstrap_servers=self.node.address, group_id="", enable_auto_commit=False)
        self.addCleanup(reader.close)
        partition = kafka.TopicPartition("orders", 0)
        reader.commit({partition: kafka.OffsetAndMetadata(7, "")})
        self.assertEqual(reader.committed(partition), 7)

    def test_lag_exporters_get_the_end_with_version_0(self):
        clients.create_topic(self.node, "orders")
        self.fill(0, 3, partitions=1)
        connection = wire.Connection(self.node)
        self.addCleanup(connection.close)
        connection.send(wire.request(wire.LIST_OFFSETS, 0, struct.pack(">ii", -1, 1) + wire.string("orders") +
                                     struct.pack(">iiqi", 1, 0, -1, 1)))
        self.assertEqual(connection.reply()[1][-14:], struct.pack(">hiq", 0, 1, 3))
