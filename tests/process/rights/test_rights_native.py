"""The rights of the native frame kinds. Each row meets each case of rights.py."""
import functools
import re

from broker import wait_until
from native_client import ROOT, NativeError, message_of
from rights import (BATCH, GROUP, KEY, LEFT_OUT, LIVE_GROUP, NEW_TOPIC, OLD_GROUP, OLD_TOPIC, SERVICE, TOPIC, TRANSACTION, UNAUTHORIZED, Need,
                    RightsTest, Row, allow, may_on_cluster, may_write_some_topic, names_of, to_list, to_look_up, write_rows)
from wire import record_batch

NO_RESPONDERS = 600
NO_SUCH_SESSION = 901
SUBJECT, ROUTE = f"{SERVICE}.charge", b'{"split":[{"versions":"*","weight":1}]}'
INSTANCE = {"service": SERVICE, "id": "first", "state": "UP", "endpoints": [{"name": "http", "host": "127.0.0.1", "port": 80}]}
OTHER_INSTANCE = INSTANCE | {"id": "second"}


def need(operation, resource, refusal=UNAUTHORIZED, **more):
    return Need(operation, resource, refusal, **more)


def row(name, needs, fields, over=None, read=lambda reply, names: 0, payload=b"", end=None, **more):
    """`fields` makes the header from names, and `read` finds the answers in a reply. The request has `payload` once
    for each name. The kind `end` ends what the request has begun."""
    kind = name.split(",")[0]
    message = functools.cache(lambda names: message_of(kind)(**fields(names)))

    def ask(client, names):
        try:
            reply = client.ask(kind, message(names), payload * len(names))[0]
        except NativeError as refused:
            return refused.error.code
        if end:
            client.send(end, client.last_id)
        return read(reply, names)
    return Row(name, needs, ask, over, **more)


def single(title, needs, read=lambda reply, names: 0, more=None, **fields):
    """A row for a request without a list. `more` has further arguments of row()."""
    return row(title, needs, lambda _: fields, None, read, long=None, **more or {})


def parts(names, **more):
    return [{"topic": name, **more} for name in names]


def of_parts(reply, names):
    return {name: part.error.code for name, part in zip(names, reply.parts, strict=True)}


def of_layout(reply, _):
    return {topic.name: 0 for topic in reply.topics} | {error.topic: error.code for error in reply.errors}


def shows(text):
    return lambda reply, _: 0 if text.encode() in reply.SerializeToString() else LEFT_OUT


def restore_topic(test):
    test.owner.ask("CREATE_TOPIC", name=OLD_TOPIC, partitions=1)


TOPIC_ROWS = [
    row("LAYOUT", [need("describe", "topic")], lambda names: {"names": names}, "topic", of_layout),
    single("LAYOUT, of all topics", [need("describe", "topic", LEFT_OUT)], shows(TOPIC), all=True),
    single("LAYOUT, of a pattern", [need("describe", "topic", LEFT_OUT)], shows(TOPIC), patterns=["shop.>"]),
    row("OFFSETS", [need("describe", "topic")], lambda names: {"parts": parts(names, position={"at": "AT_END"})}, "topic", of_parts),
    single("DESCRIBE_TOPIC", [need("describe", "topic")], name=TOPIC),
    row("TOPIC_USAGE", [need("describe", "topic", LEFT_OUT)], lambda names: {"topics": names}, "topic",
        lambda reply, _: {topic.name: topic.error.code for topic in reply.topics}),
    row("PUBLISH", [need("write", "topic")], lambda names: {"acks": "ACKS_LEADER", "parts": parts(names, batch_bytes=len(BATCH))},
        "topic", of_parts, BATCH),
    single("INIT_PRODUCER", [need("idempotent_write", "cluster", unless=may_write_some_topic)], more={"also": ("topic",)}),
    row("SUBSCRIBE", [need("read", "topic")], lambda names: {"names": names}, "topic", end="UNSUBSCRIBE", long="same"),
    single("SUBSCRIBE, to a partition", [need("read", "topic")], more={"end": "UNSUBSCRIBE"}, partitions=[{"topic": TOPIC}]),
    single("SUBSCRIBE, in a queue group", [need("read", "topic")], more={"end": "UNSUBSCRIBE"}, names=[TOPIC], queue_group="q"),
    single("SUBSCRIBE, to a pattern", [need("read", "topic", LEFT_OUT)], shows(TOPIC), more={"end": "UNSUBSCRIBE"},
           patterns=["shop.>"]),
    single("CREATE_TOPIC", [need("create", "topic", unless=may_on_cluster("create"))], more={"also": ("cluster",)},
           name=NEW_TOPIC, validate_only=True),
    single("DELETE_TOPIC", [need("delete", "topic")], more={"restore": restore_topic}, name=OLD_TOPIC),
    single("ALTER_TOPIC", [need("alter_configs", "topic")], name=TOPIC, changes=[{"name": "retention.ms"}], validate_only=True),
    single("GROW_TOPIC", [need("alter", "topic")], name=TOPIC, partitions=2, validate_only=True),
    row("DELETE_RECORDS", [need("delete", "topic")], lambda names: {"parts": parts(names, before=0)}, "topic", of_parts),
]

# GROUP_BEAT and DELETE_GROUP of some topics also read the group's positions, so they need the rights of OffsetFetch, too.
GROUP_ROWS = [
    row("GROUP_BEAT", [need("read", "group"), need("describe", "group"), need("describe", "topic")],
        lambda names: {"group": LIVE_GROUP, "member": "member", "max_hold_ms": 60_000, "topics": names}, "topic", long="same"),
    row("GROUP_COMMIT", [need("read", "group"), need("read", "topic")],
        lambda names: {"group": GROUP, "parts": parts(names, offset=1)}, "topic", of_parts),
    row("CHANGE_GROUP", [need("read", "group"), need("read", "topic")],
        lambda names: {"name": GROUP, "positions": parts(names, offset=1)}, "topic", long="same"),
    single("CHANGE_GROUP, to unmute", [need("read", "group")], name=GROUP, muted=False),
    single("CHANGE_GROUP, to check rights", [need("read", "group"), need("read", "topic")], name=GROUP, positions=parts([TOPIC]),
           check_rights=True),
    single("LIST_GROUPS", [need("describe", "group", LEFT_OUT, unless=may_on_cluster("describe"))], shows(GROUP),
           more={"also": ("cluster",)}),
    single("DESCRIBE_GROUP", [need("describe", "group"), need("describe", "topic", LEFT_OUT)], shows(TOPIC), name=GROUP),
    single("DESCRIBE_GROUP, with members", [need("describe", "group"), need("describe", "topic")], name=LIVE_GROUP),
    single("READ_BACKLOG", [need("describe", "group")], name=GROUP.encode()),
    single("DELETE_GROUP", [need("delete", "group")], more={"restore": lambda test: test.commit(OLD_GROUP)}, name=OLD_GROUP),
    row("DELETE_GROUP, of some topics",
        [need("delete", "group"), need("read", "topic"), need("describe", "group"), need("describe", "topic")],
        lambda names: {"name": GROUP, "topics": names}, "topic", target=OLD_TOPIC, long="same",
        restore=lambda test: test.commit(GROUP, OLD_TOPIC)),
]


def platform_rows(key):
    """`key` is that of the instance INSTANCE."""
    call, serve = need("call", "service"), need("serve", "service")
    listed = to_look_up(LEFT_OUT)
    reads_users = need("describe", "cluster", unless=may_on_cluster("cluster_action"))

    def writing(remark, right, table, row_key, value):
        return single(f"WRITE_ROWS, {remark}", [right], more={"payload": value}, table=table, validate_only=True,
                      parts=[{"key": row_key, "value_bytes": len(value)}])
    return [
        single("PING", []),
        single("STANDING", [], service=SERVICE),
        single("WATCH_LAYOUT", []),
        single("AUTH_STATUS", []),
        single("AUTH_STATUS, about others", [need("describe", "cluster", False)], lambda reply, _: reply.complete,
               more={"passed": True}),
        single("TOKEN", []),
        single("TOKEN, for a service", [call], audience=SERVICE),
        single("CATCH_UP", []),
        single("RENEW_LOGIN", [], more={"passed": 800}),  # unauthenticated
        single("CHECK_CREDENTIAL", [need("describe", "cluster")]),
        single("REFRESH_ISSUER", [need("cluster_action", "cluster")], more={"passed": 901}),  # not_found
        single("LIST_PROBLEMS", [need("describe", "cluster", unless=may_on_cluster("cluster_action"))]),
        single("STATUS", [need("describe", "cluster")]),
        single("CLUSTER_STATUS", [need("describe", "cluster")]),
        single("CHANGE_CLUSTER", [need("alter", "cluster")], what="UNDRAIN", node=1),
        single("LIVE_SETTINGS", [need("describe_configs", "cluster")]),
        single("ALTER_DEFAULTS", [need("alter_configs", "cluster")]),
        single("SET_LOG_LEVEL", [need("alter_configs", "cluster")], node=1),
        single("SERVE", [serve], more={"end": "UNSERVE"}, subject=f"{SERVICE}.refund", max_in_flight=1),
        single("REQUEST", [call], more={"passed": NO_RESPONDERS}, subject=f"{SERVICE}.unserved", timeout_ms=10_000),
        single("LIST_SERVERS", [listed], shows(SUBJECT)),
        single("LIST_SERVERS, of one service", [listed], shows(SUBJECT), service=SERVICE),
        single("LIST_SUBJECTS", [to_look_up(LEFT_OUT, or_monitor=True)], shows(SUBJECT)),
        single("LIST_CONNECTIONS", [need("describe", "cluster")]),
        single("CLOSE_CONNECTION", [need("alter", "cluster")], more={"passed": 901}, id=b"1-0"),  # not_found
        single("READ_SCHEMAS", [need("read", "topic")], topic=TOPIC.encode()),
        single("SET_SCHEMA", [need("alter_configs", "topic")], schema={"topic": TOPIC.encode(), "texts": [b"message A {}"]}),
        single("READ_ROWS, of settings", to_list(KEY, UNAUTHORIZED), shows(KEY), table="_config", prefixes=[KEY]),
        single("READ_ROWS, of all settings", to_list("", UNAUTHORIZED), shows(KEY), table="_config", prefixes=[""]),
        single("READ_CONFIG", to_list(f"config/{SERVICE},default/", UNAUTHORIZED), shows(KEY), service=SERVICE),
        writing("of settings", need("alter", "config"), "_config", KEY, b"8"),
        single("LOCK", [need("alter", "config")], more={"passed": NO_SUCH_SESSION}, key=KEY, fence=1),
        single("UNLOCK", [need("alter", "config")], key=KEY),
        single("READ_ROWS, of users", [reads_users], shows("user/root"), table="_auth", prefixes=["user/root"]),
        writing("of users", need("alter", "cluster"), "_auth", "user/somebody", b"{}"),
        writing("of the policy", need("alter", "cluster"), "_auth", "policy", b'{"login":false,"tls":false}'),
        writing("of roles", need("alter", "cluster"), "_auth", "role/admin/nobody", b"{}"),
        single("READ_ROWS, with verifiers", [reads_users, need("alter", "cluster")], table="_auth",
               prefixes=["secret/user/root/"], with_verifiers=True),
        single("READ_ROWS, with hashes", [need("cluster_action", "cluster")], table="_auth", prefixes=["secret/user/root/"], with_hashes=True),
        single("READ_ROWS, of one service", [to_look_up(UNAUTHORIZED)], shows(key), table="_discovery", prefixes=[f"instance/{SERVICE}/"]),
        single("READ_ROWS, of all services", [listed], shows(SERVICE), table="_discovery", prefixes=[""]),
        writing("of routes", serve, "_discovery", f"route/{SERVICE}", ROUTE),
        writing("of policies", serve, "_discovery", f"policy/{SERVICE}", b'{"retry":true}'),
        single("REGISTER, of another program", [serve], instance=OTHER_INSTANCE, external=True),
        single("UPDATE_INSTANCE", [serve], key=key),
        single("DEREGISTER", [serve], key=key,
               more={"restore": lambda test: test.owner.ask("REGISTER", instance=INSTANCE, external=True)}),
        single("REGISTER", [serve], instance=INSTANCE | {"id": "third"}, token=1),
    ]


TRANSACTION_ROWS = [
    single("LIST_TRANSACTIONS", [need("describe", "transactional_id", LEFT_OUT)], shows(TRANSACTION)),
    single("DESCRIBE_TRANSACTION", [need("describe", "transactional_id"), need("describe", "topic", LEFT_OUT)], shows(TOPIC), id=TRANSACTION.encode()),
    single("ABORT_TRANSACTION", [need("write", "transactional_id", unless=may_on_cluster("alter"))], more={"also": ("cluster",)}, id=TRANSACTION.encode()),
]


def make_queue(test, name=OLD_GROUP):
    test.owner.ask("EDIT_QUEUE", queue=name.encode(), create=True, attach=[TOPIC.encode()])


QUEUE, JOB = {"queue": GROUP.encode()}, {"topic": TOPIC.encode()}
QUEUE_ROWS = [
    single("EDIT_QUEUE", [need("alter_configs", "group")], **QUEUE, changes=[{"name": b"attempts", "value": b"3"}]),
    single("LIST_QUEUES", [need("describe", "group", LEFT_OUT), need("describe", "topic", LEFT_OUT)], shows(TOPIC)),
    single("DESCRIBE_QUEUE", [need("describe", "group"), need("describe", "topic", LEFT_OUT)], shows(TOPIC), **QUEUE),
    single("PEEK_JOBS", [need("read", "group"), need("read", "topic")], shows("payment"), **QUEUE),
    single("FIND_JOB", [need("read", "group"), need("read", "topic")], **QUEUE, job=JOB),
    single("REDRIVE_JOBS", [need("read", "group"), need("read", "topic")], **QUEUE),
    single("PURGE_JOBS", [need("delete", "group")], **QUEUE, dead=True),
    single("DELETE_QUEUE", [need("delete", "group")], more={"restore": make_queue}, queue=OLD_GROUP.encode()),
]

# These kinds refer to the id of an earlier frame, which has needed the right.
SUBSCRIBE = ("SUBSCRIBE", {"names": [TOPIC], "from": {"at": "AT_START"}, "credit_records": 9, "credit_bytes": 999})
SERVE = ("SERVE", {"subject": SUBJECT, "max_in_flight": 1})
FOLLOWERS = {
    "CREDIT": (SUBSCRIBE, {"records": 9, "bytes": 999}),
    "SEEK": (SUBSCRIBE, {"parts": [{"to": {"at": "AT_START"}, "generation": 1}]}),
    "PAUSE": (SUBSCRIBE, {"handles": [0, 1]}),
    "RESUME": (SUBSCRIBE, {"handles": [0, 1]}),
    "CLAIM": (SUBSCRIBE, {"parts": [{"to": 1}]}),
    "UNSUBSCRIBE": (SUBSCRIBE, {}),
    "REPLY": (SERVE, {"token": 1}),
    "UNSERVE": (SERVE, {}),
    "UNFOLLOW": (("READ_ROWS", {"table": "_config", "prefixes": [KEY], "follow": True}), {}),
}
# HELLO is the login, and PONG has no effect. The answer to END_PRODUCER shows no right, so it has its own test.
OTHER_KINDS = {"HELLO", "PONG", "END_PRODUCER"}
OTHER_KINDS |= {"ENLIST", "WORK", "TAKE", "SETTLE", "END_WORK"}  # see test_a_worker_reads_its_queue_and_its_topic
OTHER_KINDS |= {"INIT_TRANSACTIONS", "KEEP_TRANSACTIONS", "END_TRANSACTION"}  # see test_a_writer_needs_its_transactional_id
OTHER_KINDS |= {"LIST_SESSIONS", "END_SESSION"}  # test_rights_sessions.py has these
OTHER_KINDS |= {"WEBHOOK_SECRETS"}  # test_rights_gateway.py has it
OTHER_KINDS |= {"CERTIFY", "FOLLOW_MESH", "DESCRIBE_MESH", "ROTATE_MESH_CA"}  # test_mesh_certificates.py has them


class NativeRights(RightsTest):
    def test_each_kind_that_clients_send_has_a_row(self):
        kinds = re.findall(r'"(\w+)",\s+Sender::(?:client|both)', (ROOT / "protocol/native/kinds.h").read_text())
        self.assertEqual(set(kinds), names_of(TOPIC_ROWS + GROUP_ROWS + TRANSACTION_ROWS + QUEUE_ROWS + platform_rows("")) | set(FOLLOWERS) | OTHER_KINDS)

    def test_topics(self):
        self.create_topic(OLD_TOPIC)
        self.check_table(TOPIC_ROWS, self.native)

    def test_groups(self):
        self.create_topic(OLD_TOPIC)
        self.commit(GROUP, TOPIC, OLD_TOPIC)
        self.commit(OLD_GROUP)
        wait_until(lambda: self.owner.ask("GROUP_BEAT", group=LIVE_GROUP, member="member", max_hold_ms=60_000,
                                          topics=[TOPIC])[0].partitions, "an assignment")
        self.check_table(GROUP_ROWS, self.native)

    def test_services_settings_and_the_cluster(self):
        write_rows(self.owner, "_config", {KEY: b"4"})
        self.owner.ask(SERVE[0], **SERVE[1])
        key = self.owner.ask("REGISTER", instance=INSTANCE, external=True)[0].key
        self.check_table(platform_rows(key), self.native)

    def test_the_tools_for_transactions(self):
        self.begin_transaction()
        self.check_table(TRANSACTION_ROWS, self.native)

    def test_the_tools_for_queues(self):
        self.await_coordinator()
        for name in (GROUP, OLD_GROUP):
            make_queue(self, name)
        self.check_table(QUEUE_ROWS, self.native)

    def test_a_refused_id_is_of_no_use(self):
        self.users(nobody=[])
        for kind, ((first, first_fields), fields) in FOLLOWERS.items():
            with self.subTest(kind):
                client = self.native("nobody")
                with self.assertRaisesRegex(NativeError, f"^{UNAUTHORIZED}"):
                    client.ask(first, **first_fields)
                client.send(kind, client.last_id, **fields)
                client.ask("LAYOUT", all=True)
                self.assertLessEqual({frame[0] for frame in client.kept}, {"ERROR", "NOTICE", "UNSUBSCRIBED", "UNSERVED"})

    def test_a_writer_needs_its_transactional_id(self):
        rights = [allow("write", "topic", TOPIC), allow("read", "topic", TOPIC), allow("read", "group", GROUP)]
        self.users(other=[*rights, allow("describe", "transactional_id", "w")], shop=[*rights, allow("write", "transactional_id", "w")])
        other, shop, writer = self.native("other"), self.native("shop"), {"id": "w"}
        for kind, fields in (("INIT_TRANSACTIONS", {"writer": writer, "timeout_ms": 600_000}), ("KEEP_TRANSACTIONS", {"writer": writer}),
                             ("GROUP_COMMIT", {"transaction": writer, "group": GROUP, "parts": parts([TOPIC], offset=1)}),
                             ("END_TRANSACTION", {"writer": writer, "commit": True})):
            with self.assertRaisesRegex(NativeError, f"^{UNAUTHORIZED}.*'write' on transactional_id"):
                other.ask(kind, **fields)
            told = shop.ask(kind, **fields)[0]
            if kind == "INIT_TRANSACTIONS":
                writer.update(producer_id=told.producer_id, producer_epoch=told.producer_epoch)

    def test_a_worker_reads_its_queue_and_its_topic(self):
        topic, queue = allow("read", "topic", TOPIC), allow("read", "group", "mailer")
        self.users(reader=[topic], member=[queue], shop=[topic, queue])
        enlist = {"queue": "mailer", "topics": [TOPIC], "create": True}
        shop, others = self.native("shop"), [self.native("reader"), self.native("member")]
        for other in others:
            with self.assertRaisesRegex(NativeError, f"^{UNAUTHORIZED}"):
                other.ask("ENLIST", **enlist)
        enlisted = shop.ask("ENLIST", **enlist)[0]
        self.assertTrue(enlisted.created)
        self.assertIn("sluice queue set mailer keep=true", enlisted.hint)
        topic_id = shop.ask("LAYOUT", names=[TOPIC])[0].topics[0].topic_id
        work = {"queue": "mailer", "queue_id": enlisted.queue_id, "worker": 1, "topics": [{"topic_id": topic_id, "partitions": [0]}]}
        shop.ask("WORK", **work)
        session = shop.last_id
        for other in others:
            with self.assertRaisesRegex(NativeError, f"^{UNAUTHORIZED}"):
                other.ask("WORK", **work)
            for kind, refused in (("TAKE", other.last_id), ("SETTLE", other.last_id), ("TAKE", session)):
                with self.assertRaisesRegex(NativeError, "no open session"):
                    other.ask(kind, session=refused)
            other.ask("END_WORK", session=session)
        shop.ask("TAKE", session=session, most_jobs=1)

    def test_a_user_who_may_not_be_a_producer_ends_none(self):
        self.users(nobody=[], shop=[allow("write", "topic", TOPIC)])
        shop = self.native("shop")
        producer = shop.ask("INIT_PRODUCER")[0].producer_id
        batch = record_batch([b"once"], producer=producer, sequence=0)
        offset = shop.publish(TOPIC, batch).base_offset
        self.native("nobody").ask("END_PRODUCER", producer_id=producer)
        again = shop.publish(TOPIC, batch)
        self.assertEqual((again.error.code, again.base_offset), (0, offset))
