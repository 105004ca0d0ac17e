"""Kafka's share groups on a real node, with requests by hand. `./dev interop queues` runs the real clients."""
import struct

import clients
from broker import wait_until
from cli import CliTest
from kafka_shapes import KafkaClient
from share_member import ACCEPT, REJECT, RELEASE, RENEW, ShareMember, jobs_of
from wire import record_batch

TOPIC, QUEUE, OF_GROUP = "mail", "mailer", 32
UNKNOWN_TOPIC, WRONG_PROTOCOL, INVALID_CONFIG, NOT_EMPTY, NO_GROUP, UNKNOWN_ID, NOT_HELD, NO_SESSION = 3, 23, 40, 68, 69, 100, 121, 122


def attempt(number, *offsets):
    return [(offset, number) for offset in offsets]


def batches_in(records):
    """Returns the first offset, the last one and the number of records of each batch."""
    while records:
        base, size, last_delta, count = struct.unpack_from(">qi11xi30xi", records)
        yield base, base + last_delta, count
        records = records[12 + size:]


class ShareGroups(CliTest):
    BROKER = {"settings": {"queues.lease_ms": "600000"}}

    def setUp(self):
        super().setUp()
        clients.create_topic(self.node, TOPIC)
        self.admin = self.connect()

    def connect(self):
        client = KafkaClient(self.node)
        self.addCleanup(client.close)
        return client

    def member(self, name="first"):
        return ShareMember(self.connect(), QUEUE, TOPIC, name)

    def publish(self, count):
        self.assertEqual(self.admin.answers("Produce", None, -1, 10_000, [(TOPIC, [(0, record_batch([b"job"] * count))])]), {TOPIC: 0})

    def configure(self, name, value, group=QUEUE):
        return self.admin.answers("IncrementalAlterConfigs", [(OF_GROUP, group, [(name, 0, value)])], False)[group]

    def start_and_lag(self):
        part = self.admin.ask("DescribeShareGroupOffsets", [(QUEUE, [(TOPIC, [0])])])["groups"][0]["topics"][0]["parts"][0]
        return part["start"], part["lag"]

    def test_a_group_begins_at_the_end_and_remembers_each_outcome_through_a_kill(self):
        self.publish(2)
        member = self.member()
        member.begin_fetch()
        self.publish(4)
        reply = member.client.take("ShareFetch")
        self.assertEqual((jobs_of(reply), reply["lease"]), (attempt(1, 2, 3, 4, 5), 600_000))
        self.assertEqual(member.acknowledge((2, 5, [ACCEPT, REJECT, RELEASE, RENEW])), 0)
        self.assertEqual(self.start_and_lag(), (4, 2))
        self.node.kill()
        self.node.start()
        member = self.member()
        self.assertEqual(sorted(member.fetch(most=1) + member.fetch(most=1)), [(4, 2), (5, 1)])

    def test_one_record_and_the_running_jobs_are_strict_limits_and_others_end_with_their_batch(self):
        self.assertEqual(self.configure("share.partition.max.record.locks", "150"), 0)
        member = self.member()
        self.publish(100)
        self.publish(100)
        self.assertEqual([len(member.fetch(**limits)) for limits in ({"most": 1}, {"most": 5, "strict": True}, {"most": 5}, {})], [1, 5, 94, 50])

    def test_a_new_session_leaves_a_backlog_to_the_members_that_start_with_it(self):
        clients.create_topic(self.node, "wide", 4)
        member = ShareMember(self.connect(), QUEUE, "wide")
        self.admin.ask("Produce", None, -1, 10_000, [("wide", [(index, record_batch([b"job"])) for index in range(4)])])
        wait_until(lambda: [queue["ready"] for queue in self.ok("queue", "list", "--output", "json").json()] == [4], "all jobs are ready")
        parts = [(member.topic_id, [(index, []) for index in range(4)])]
        replies = [member.client.ask("ShareFetch", QUEUE, member.name, epoch, 15_000, 1, 1 << 20, 500, 500, 0, False, parts, []) for epoch in range(3)]
        self.assertEqual([len(jobs_of(reply)) for reply in replies], [1, 2, 1])

    def test_batches_ascend_with_the_acquired_ranges_and_have_no_other_records(self):
        member = self.member()
        self.publish(4)
        self.publish(4)
        member.fetch(most=6, strict=True)
        self.assertEqual([member.acknowledge((offset, offset, [RELEASE])) for offset in (5, 2, 0)], [0] * 3)
        member.begin_fetch()
        reply = member.client.take("ShareFetch")
        self.assertEqual(jobs_of(reply), attempt(2, 0, 2, 5) + attempt(1, 6, 7))
        batches = list(batches_in(reply["topics"][0]["parts"][0]["records"]))
        bounds = [offset for batch in batches for offset in batch[:2]]
        self.assertEqual((bounds, sum(batch[2] for batch in batches)), (sorted(bounds), 5))

    def test_a_record_of_another_member_fails_all_acknowledgements_of_its_partition(self):
        first, second = self.member(), self.member("second")
        self.publish(2)
        self.assertEqual(first.fetch(most=1) + second.fetch(most=1), attempt(1, 0, 1))
        self.assertEqual([first.acknowledge(one) for one in ((0, 1, [ACCEPT, REJECT]), (0, 2**62, [ACCEPT]), (0, 0, [ACCEPT]), (0, 0, [ACCEPT]))],
                         [NOT_HELD, NOT_HELD, 0, NOT_HELD])

    def test_leases_belong_to_the_member_until_it_closes_or_loses_its_newest_connection(self):
        old, new, other = self.member(), self.member(), self.member("second")
        self.publish(2)
        self.assertEqual((old.fetch(), new.fetch(wait_ms=0)), (attempt(1, 0, 1), []))
        old.client.close()
        self.assertEqual(new.acknowledge((0, 0, [ACCEPT])), 0)
        new.client.close()
        self.assertEqual(other.fetch(), [(1, 2)])
        other.leave()
        self.assertEqual(self.member("third").fetch(), [(1, 3)])

    def test_a_record_that_fails_each_poll_spares_its_neighbours_and_is_kept(self):
        member = self.member()
        self.publish(8)
        accepted, polls = [], []
        while self.start_and_lag()[1] > 0:
            polls.append(member.fetch())
            offsets = [offset for offset, _ in polls[-1]]
            self.assertEqual(member.acknowledge(*((offset, offset, [RELEASE if 3 in offsets else ACCEPT]) for offset in offsets)), 0)
            accepted += [] if 3 in offsets else offsets
        self.assertEqual(sorted(accepted), [0, 1, 2, 4, 5, 6, 7])
        self.assertIn([(3, 5)], polls)
        self.assertRegex(self.ok("queue", "peek", QUEUE, "--dead").out.decode(), "(?s)mail/0/3.*released")

    def test_settings_precede_their_group_and_do_not_claim_its_name(self):
        self.publish(1)
        for group in (QUEUE, "readers"):
            self.assertEqual(self.configure("share.auto.offset.reset", "by_duration:PT1H", group), 0)
        self.assertEqual([self.configure(*setting) for setting in (("share.session.timeout.ms", "50000"), ("share.record.lock.duration.ms", "5"),
                                                                   ("errors.deadletterqueue.topic.name", "dead"))], [0, INVALID_CONFIG, INVALID_CONFIG])
        described = self.admin.ask("DescribeConfigs v1", [(OF_GROUP, QUEUE, None)], False)["results"][0]["settings"]
        self.assertLessEqual({("share.session.timeout.ms", "50000", 8), ("share.delivery.count.limit", "5", 5)},
                             {(one["key"], one["value"], one["source"]) for one in described})
        self.assertEqual([one["resource"] for one in self.admin.ask("ListConfigResources", [OF_GROUP])["resources"]], [QUEUE, "readers"])
        self.assertEqual(self.member().fetch(), [(0, 1)])
        self.assertEqual(self.admin.answers("OffsetCommit", "readers", -1, "", [(TOPIC, [(0, 1, "")])]), {TOPIC: 0})
        self.assertEqual(self.admin.answers("ShareGroupHeartbeat", "readers", "first", 0, None, [TOPIC]), NO_GROUP)
        self.assertEqual(self.admin.answers("ConsumerGroupHeartbeat", QUEUE, "first", 0, None, None, 60_000, [TOPIC], None, None, []), NO_GROUP)
        self.assertEqual(self.admin.answers("JoinGroup", QUEUE, 10_000, 10_000, "", "consumer", [("range", b"")]), WRONG_PROTOCOL)
        self.assertEqual(self.admin.answers("ListGroups", []), {QUEUE: 0, "readers": 0})

    def test_tools_change_and_delete_only_a_group_without_members(self):
        def reset(offset):
            return self.admin.answers("AlterShareGroupOffsets", QUEUE, [(TOPIC, [(0, offset)]), ("missing", [(0, 0)])])

        def detach():
            return self.admin.answers("DeleteShareGroupOffsets", QUEUE, [(TOPIC,), ("missing",)])
        self.publish(5)
        self.assertEqual((self.start_and_lag(), detach()), ((-1, -1), NO_GROUP))
        self.assertEqual(reset(3), {TOPIC: 0, "missing": UNKNOWN_TOPIC})
        member = self.member()
        self.assertEqual((member.fetch(), member.acknowledge((3, 3, [REJECT]))), (attempt(1, 3, 4), 0))
        group = self.admin.ask("ShareGroupDescribe", [QUEUE], False)["groups"][0]
        self.assertEqual((group["state"], [(one["id"], one["topics"]) for one in group["members"]]), ("Stable", [("first", [TOPIC])]))
        self.assertEqual([reset(0), detach(), self.admin.answers("DeleteGroups", [QUEUE])[QUEUE]], [NOT_EMPTY] * 3)
        member.leave()
        self.assertEqual((reset(1)[TOPIC], self.start_and_lag()), (0, (1, 4)))
        self.assertEqual((detach(), self.start_and_lag()), ({TOPIC: 0, "missing": UNKNOWN_TOPIC}, (-1, -1)))
        self.assertEqual([self.admin.answers("DeleteGroups", [QUEUE])[QUEUE] for _ in range(2)], [0, NO_GROUP])

    def test_a_deleted_topic_fails_its_partitions_and_a_deleted_queue_its_sessions(self):
        member = self.member()
        self.publish(1)
        member.fetch()
        member.begin_fetch(wait_ms=200_000)
        clients.delete_topic(self.node, TOPIC)
        self.assertIn(member.client.take_answers("ShareFetch")[member.topic_id], (UNKNOWN_TOPIC, UNKNOWN_ID))
        wait_until(lambda: member.acknowledge((0, 0, [ACCEPT])) == UNKNOWN_ID, "the topic is unknown")
        self.ok("queue", "delete", QUEUE, "--yes")
        wait_until(lambda: member.acknowledge() == NO_SESSION, "the session has ended")
