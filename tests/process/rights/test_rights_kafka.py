"""The rights of Kafka's APIs. Each row meets each case of rights.py, with a short request and with a long one."""
import functools

from broker import wait_until
from kafka_shapes import SHAPES, frame_of
from rights import (BATCH, GROUP, LEFT_OUT, LIVE_GROUP, NEW_TOPIC, OLD_GROUP, OLD_TOPIC, TOPIC, TRANSACTION, Need, RightsTest, Row,
                    allow, may_on_cluster, may_write_some_topic, names_of)
from share_member import ACCEPT, ShareMember, jobs_of
from wire import record_batch

NO_ID, WAIT_MS, MIB = bytes(16), 10_000, 1 << 20
UNKNOWN_MEMBER, INVALID_REQUEST, NO_SUCH_CREDENTIAL, ELECTION_NOT_NEEDED = 25, 42, 91, 84
INVALID_TIMEOUT, NOT_ATTEMPTED, FENCED, NOT_HELD = 50, 55, 90, 121
OF_TOPIC, OF_BROKER, OF_LOGGER, OF_GROUP = 2, 4, 8, 32  # the resource types of settings


def topic(operation, refusal=29, **more):
    return Need(operation, "topic", refusal, **more)


def group(operation, refusal=30, **more):
    return Need(operation, "group", refusal, **more)


def cluster(operation, **more):
    return Need(operation, "cluster", 31, **more)


def row(name, needs, values, over=None, **more):
    """`values` makes the fields of a request from names. The shape of the request is `name`, up to a comma."""
    api = name.split(",")[0]
    frame = functools.cache(lambda names: frame_of(api, *values(names)))

    def ask(client, names):
        client.send(frame(names))
        answers = client.take_answers(api)
        if over or not isinstance(answers, dict):
            return answers
        codes = set(answers.values()) or {0}
        return codes.pop() if len(codes) == 1 else tuple(codes)
    return Row(name, needs, ask, over, **more)


def each(names, *fields):
    return [(name, *fields) for name in names]


def rules_of(names):
    return [(2, name, 3, "User:somebody", "*", 3, 3) for name in names]


def setting_rows(api, operation, fields, *end):
    """Nobody may change the broker's settings, and a request may name the broker only once."""
    def values(kind, name=None):
        return lambda names: ([(kind, name or one, fields) for one in names], *end)
    return [row(f"{api}, of topics", [topic(operation)], values(OF_TOPIC), "topic"),
            row(f"{api}, of groups", [group(operation)], values(OF_GROUP), "group"),
            row(f"{api}, of the broker", [cluster(operation)], values(OF_BROKER, "1"),
                passed=0 if operation == "describe_configs" else INVALID_REQUEST, passed_long=INVALID_REQUEST)]


TOPIC_ROWS = [
    row("Produce", [topic("write")], lambda names: (None, 1, WAIT_MS, each(names, [(0, BATCH)])), "topic"),
    row("Fetch", [topic("read")], lambda names: (-1, 0, 0, MIB, 0, 0, -1, each(names, [(0, -1, 0, -1, 1)]), [], ""), "topic"),
    row("ListOffsets", [topic("describe")], lambda names: (-1, each(names, [(0, -1)])), "topic"),
    row("OffsetForLeaderEpoch", [topic("describe")], lambda names: (each(names, [(0, -1, 0)]),), "topic"),
    row("Metadata", [topic("describe")], lambda names: ([(NO_ID, name) for name in names], False, False), "topic"),
    row("Metadata, of all topics", [topic("describe", LEFT_OUT)], lambda _: (None, False, False), "topic", long=None),
    row("DescribeTopicPartitions", [topic("describe")], lambda names: (each(names), 2000, None), "topic"),
    row("DescribeTopicPartitions, of all topics", [topic("describe", LEFT_OUT)], lambda _: ([], 2000, None), "topic", long=None),
    row("DescribeProducers", [topic("read")], lambda names: (each(names, [0]),), "topic"),
    row("CreateTopics", [topic("create", unless=may_on_cluster("create"))],
        lambda names: (each(names, 1, 1, [], []), WAIT_MS, True), "topic", target=NEW_TOPIC, also=("cluster",)),
    row("DeleteTopics", [topic("delete")], lambda names: (each(names, NO_ID), WAIT_MS), "topic", target=OLD_TOPIC,
        restore=lambda test: test.owner.ask("CREATE_TOPIC", name=OLD_TOPIC, partitions=1)),
    row("DeleteRecords", [topic("delete")], lambda names: (each(names, [(0, 0)]), WAIT_MS), "topic"),
    row("CreatePartitions", [topic("alter")], lambda names: (each(names, 2, None), WAIT_MS, True), "topic"),
    row("InitProducerId", [cluster("idempotent_write", unless=may_write_some_topic)], lambda _: (None, WAIT_MS),
        long=None, also=("topic",)),
    *setting_rows("DescribeConfigs", "describe_configs", ["retention.ms"]),
    *setting_rows("AlterConfigs", "alter_configs", [], True),
    *setting_rows("IncrementalAlterConfigs", "alter_configs", [], True),
]

GROUP_ROWS = [
    row("FindCoordinator v0", [group("describe")], lambda _: (GROUP,), long=None),
    row("FindCoordinator", [group("describe")], lambda names: (0, names), "group"),
    row("JoinGroup", [group("read")], lambda names: (GROUP, WAIT_MS, WAIT_MS, "stranger", "consumer", each(names, b"")),
        passed=UNKNOWN_MEMBER, passed_long=INVALID_REQUEST),
    row("SyncGroup", [group("read")], lambda names: (GROUP, 1, "stranger", each(names, b"")), passed=UNKNOWN_MEMBER),
    row("Heartbeat", [group("read")], lambda _: (GROUP, 1, "stranger"), passed=UNKNOWN_MEMBER, long=None),
    row("LeaveGroup v1", [group("read")], lambda _: (GROUP, "stranger"), passed=UNKNOWN_MEMBER, long=None),
    row("LeaveGroup", [group("read")], lambda names: (GROUP, each(names, None)), passed=UNKNOWN_MEMBER),
    row("ConsumerGroupHeartbeat", [group("read"), topic("describe")],
        lambda names: (LIVE_GROUP, "member", 0, None, None, 60_000, [TOPIC] * len(names), None, None, [])),
    row("OffsetCommit", [group("read"), topic("read")], lambda names: (GROUP, -1, "", each(names, [(0, 1, "")])), "topic"),
    row("OffsetFetch v1", [group("describe"), topic("describe")], lambda names: (GROUP, each(names, [0])), "topic"),
    row("OffsetFetch", [group("describe"), topic("describe")], lambda names: (GROUP, each(names, [0])), "topic"),
    row("OffsetFetch, of all topics", [group("describe"), topic("describe", LEFT_OUT)], lambda _: (GROUP, None), "topic", long=None),
    row("OffsetFetch v8", [group("describe")], lambda names: (each(names, None), False), "group"),
    row("DescribeGroups", [group("describe")], lambda names: (names, False), "group"),
    row("ConsumerGroupDescribe", [group("describe"), topic("describe")], lambda names: (names, False), "group", target=LIVE_GROUP),
    row("ListGroups", [group("describe", LEFT_OUT, unless=may_on_cluster("describe"))],
        lambda names: (["Empty"] * len(names),), "group", long="same", also=("cluster",)),
    row("DeleteGroups", [group("delete")], lambda names: (names,), "group", target=OLD_GROUP,
        restore=lambda test: test.commit(OLD_GROUP)),
    row("OffsetDelete", [group("delete"), topic("read")], lambda names: (GROUP, each(names, [(0,)])), "topic", target=OLD_TOPIC),
]

CLUSTER_ROWS = [
    row("ApiVersions", [], lambda _: (), long=None),
    row("DescribeCluster", [], lambda _: (True,), long=None),
    row("DescribeQuorum", [cluster("describe")], lambda _: ([("__cluster_metadata", [(0,)])],), long=None),
    row("IncrementalAlterConfigs, of the defaults", [cluster("alter_configs")], lambda _: ([(OF_BROKER, "", [])], True), long=None),
    row("IncrementalAlterConfigs, of the log", [cluster("alter_configs")], lambda _: ([(OF_LOGGER, "1", [("root", 0, "INFO")])], True), long=None),
    row("DescribeConfigs, of the log", [cluster("describe_configs")], lambda _: ([(OF_LOGGER, "1", None)],), long=None),
    row("DescribeLogDirs", [cluster("describe")], lambda names: (each(names, [0]),)),
    row("DescribeAcls", [cluster("describe")], lambda _: (1, None, 1, "User:somebody", None, 1, 1), long=None),
    row("CreateAcls", [cluster("alter")], lambda names: (rules_of(names),)),
    row("DeleteAcls", [cluster("alter")], lambda names: (rules_of(names),), long="same"),
    row("DescribeUserScramCredentials", [cluster("describe")], lambda names: (each(names),)),
    row("AlterUserScramCredentials", [cluster("alter")], lambda names: (each(names, 1), []), passed=NO_SUCH_CREDENTIAL),
    row("ElectLeaders", [cluster("alter")], lambda names: (0, [(TOPIC, [0] * len(names))], WAIT_MS)),
    row("ElectLeaders v0", [cluster("alter")], lambda names: ([(TOPIC, [0] * len(names))], WAIT_MS), passed=ELECTION_NOT_NEEDED),
    row("AlterPartitionReassignments", [cluster("alter")], lambda names: (WAIT_MS, each(names, [(0, None)]))),
    row("ListPartitionReassignments", [cluster("describe")], lambda names: (WAIT_MS, each(names, [0]))),
    row("DescribeClientQuotas", [cluster("describe_configs")], lambda _: ([], False), long=None),
    row("AlterClientQuotas", [cluster("alter_configs")],
        lambda names: ([([("user", name)], [("producer_byte_rate", 1e9, False)]) for name in names], False)),
    row("ListConfigResources", [cluster("describe_configs")], lambda names: ([OF_TOPIC] * len(names),)),
]


def transaction_rows(writer):
    """None of the requests ends the transaction of `writer`."""
    write, describe = Need("write", "transactional_id", 53), Need("describe", "transactional_id", 53)
    return [
        row("FindCoordinator, of transactions", [describe], lambda names: (1, names), "transactional_id"),
        row("InitProducerId, with an id", [write], lambda _: (TRANSACTION, -5), passed=INVALID_TIMEOUT, long=None),
        row("AddPartitionsToTxn", [write, topic("write")], lambda names: (*writer, each(names, [0])), "topic", passed_long=NOT_ATTEMPTED),
        row("Produce, with an id", [write, topic("write")], lambda names: (TRANSACTION, 1, WAIT_MS, each(names, [(0, BATCH)])), "topic"),
        row("AddOffsetsToTxn", [write, group("read")], lambda _: (*writer, GROUP), long=None),
        row("TxnOffsetCommit", [write, group("read"), topic("read")], lambda names: (TRANSACTION, GROUP, *writer[1:], each(names, [(0, 1, "")])), "topic"),
        row("EndTxn", [write], lambda _: (*writer[:2], 99, True), passed=FENCED, long=None),
        row("DescribeTransactions", [describe], lambda names: (names,), "transactional_id"),
        row("ListTransactions", [describe._replace(refusal=LEFT_OUT)], lambda _: ([], []), "transactional_id", long=None),
    ]


def share_rows(topic_id):
    """LIVE_GROUP has a member, and GROUP has none. A request of a session is never a long one."""
    def opening(_):
        return LIVE_GROUP, "member", 0, 0, 0, MIB, 1, 1, 0, False, [(topic_id, [(0, [])])], []

    def acknowledge(client, names):
        client.ask("ShareFetch", *opening(names))
        answers = client.answers("ShareAcknowledge", LIVE_GROUP, "member", 1, False, [(topic_id, [(0, [(0, 0, [ACCEPT])])])])
        return answers[topic_id] if isinstance(answers, dict) else answers
    working = [group("read"), topic("read")]
    return [
        row("ShareGroupHeartbeat", [*working, topic("describe")], lambda names: (LIVE_GROUP, "member", 0, None, [TOPIC] * len(names))),
        row("ShareGroupDescribe", [group("describe"), topic("describe")], lambda names: (names, False), "group", target=LIVE_GROUP),
        row("ShareFetch", working, opening, long=None),
        Row("ShareAcknowledge", working, acknowledge, passed=NOT_HELD, long=None),
        row("DescribeShareGroupOffsets", [group("describe"), topic("describe")], lambda names: ([(LIVE_GROUP, each(names, [0]))],), "topic"),
        row("DescribeShareGroupOffsets, of all topics", [group("describe"), topic("describe", LEFT_OUT)], lambda _: ([(LIVE_GROUP, None)],), "topic", long=None),
        row("AlterShareGroupOffsets", working, lambda names: (GROUP, each(names, [(0, 0)])), "topic"),
        row("DeleteShareGroupOffsets", [group("delete"), topic("read")], lambda names: (GROUP, each(names)), "topic",
            restore=lambda test: test.root.ask("AlterShareGroupOffsets", GROUP, [(TOPIC, [(0, 0)])])),
        row("ListGroups, of queues", [group("describe", LEFT_OUT, unless=may_on_cluster("describe"))], lambda _: ([],), "group", long=None, also=("cluster",)),
    ]


# They need no right: the user of each case sends them to log in.
LOGIN_APIS = {"SaslHandshake", "SaslAuthenticate"}


class KafkaRights(RightsTest):
    def test_each_advertised_api_has_a_row(self):
        with_rows = {SHAPES[api][0] for api in names_of(TOPIC_ROWS + GROUP_ROWS + CLUSTER_ROWS + transaction_rows(()) + share_rows(NO_ID)) | LOGIN_APIS}
        self.assertEqual({api["key"] for api in self.root.ask("ApiVersions")["apis"]}, with_rows)

    def test_topics(self):
        self.create_topic(OLD_TOPIC)
        self.check_table(TOPIC_ROWS, self.kafka)

    def test_groups(self):
        self.create_topic(OLD_TOPIC)
        self.commit(GROUP)
        self.commit(OLD_GROUP)
        join = (LIVE_GROUP, "member", 0, None, None, 60_000, [TOPIC], None, None, [])
        wait_until(lambda: (self.root.ask("ConsumerGroupHeartbeat", *join)["assignment"] or {}).get("topics"), "an assignment")
        self.check_table(GROUP_ROWS, self.kafka)

    def test_the_cluster(self):
        self.check_table(CLUSTER_ROWS, self.kafka)

    def test_transactions(self):
        self.check_table(transaction_rows(self.begin_transaction()), self.kafka)

    def test_share_groups(self):
        ShareMember(self.root, LIVE_GROUP, TOPIC)
        self.root.ask("AlterShareGroupOffsets", GROUP, [(TOPIC, [(0, 0)])])
        self.check_table(share_rows(self.topic_id), self.kafka)

    def test_a_revoked_right_ends_a_share_fetch_that_waits(self):
        rules = {29: allow("read", "topic", TOPIC), 30: allow("read", "group", GROUP)}
        for refusal, rule in rules.items():
            self.users(worker=rules.values())
            member = ShareMember(self.kafka("worker"), GROUP, TOPIC)
            member.fetch(wait_ms=0)
            member.begin_fetch(wait_ms=200_000)
            self.revoke("worker", rule)
            self.assertEqual(jobs_of(member.client.take("ShareFetch")), [])
            member.epoch = 0
            member.begin_fetch()
            self.assertIn(member.client.take_answers("ShareFetch"), (refusal, {self.topic_id: refusal}))

    def test_other_users_neither_enter_an_open_transaction_nor_pass_its_positions(self):
        self.users(other=[allow("write", "topic", TOPIC), allow("describe", "group", GROUP)], viewer=[allow("describe", "transactional_id", TRANSACTION)])
        _, producer, epoch = self.begin_transaction()

        def produce(user, transactional_id, sequence):
            batch = record_batch([b"x"], producer, sequence, codec=16)  # the attribute 'transactional'
            return self.kafka(user).answers("Produce", transactional_id, -1, WAIT_MS, [(TOPIC, [(0, batch)])])[TOPIC]
        self.assertEqual(produce("root", TRANSACTION, 0), 0)
        self.assertEqual([produce("other", name, 1) for name in (None, "", TRANSACTION)], [53] * 3)
        self.root.ask("TxnOffsetCommit", TRANSACTION, GROUP, producer, epoch, [(TOPIC, [(0, 1, "")])])
        self.assertEqual(self.kafka("other").answers("OffsetFetch v7", GROUP, [(TOPIC, [0])], True), {TOPIC: 88})
        self.assertEqual([len(self.kafka(user).ask("DescribeTransactions", [TRANSACTION])["states"][0]["topics"]) for user in ("root", "viewer")], [2, 0])
