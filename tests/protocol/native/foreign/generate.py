#!/usr/bin/python3
"""Makes the frames that tests/protocol/native compares with Sluice's codec, and the conversations of
docs/internals/protocol-transcripts.md:

    tests/protocol/native/foreign/generate.py

It writes vectors.txt into its own folder and transcripts/*.txt next to that folder, and copies the transcripts into the
page. None of it uses Sluice's code: the script packs the prefixes, Python's protobuf writes the headers, and
kafka-python writes the record batches. It needs Debian's python3-protobuf, protobuf-compiler and python3-kafka. The
result is committed. Run this again only to add a kind, a field or a conversation.

A frame is a line `WHO -> KIND id N` (to the node) or `WHO <- KIND id N` (from it), then its fields for people, then
`prefix`, `header` and `payload` lines of hexadecimal digits. Several lines with one name continue each other.
"""
import pathlib
import re
import struct
import subprocess
import sys
import tempfile

from google.protobuf import text_format
from kafka.record.default_records import DefaultRecordBatchBuilder

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[3]
DIGITS = 88  # a line


def compile_messages():
    out = tempfile.mkdtemp(prefix="sluice-native-")
    protos = sorted(str(path.relative_to(ROOT)) for path in (ROOT / "protocol/native").glob("*.proto"))
    subprocess.run(["protoc", f"--python_out={out}", f"-I{ROOT}", *protos], check=True)
    sys.path.insert(0, out)


compile_messages()
from protocol.native.auth_pb2 import *  # noqa: E402,F403
from protocol.native.cluster_pb2 import *  # noqa: E402,F403
from protocol.native.groups_pb2 import *  # noqa: E402,F403
from protocol.native.inspection_pb2 import *  # noqa: E402,F403
from protocol.native.instances_pb2 import *  # noqa: E402,F403
from protocol.native.layout_pb2 import *  # noqa: E402,F403
from protocol.native.live_settings_pb2 import *  # noqa: E402,F403
from protocol.native.locks_pb2 import *  # noqa: E402,F403
from protocol.native.mesh_pb2 import *  # noqa: E402,F403
from protocol.native.publish_pb2 import *  # noqa: E402,F403
from protocol.native.queues_pb2 import *  # noqa: E402,F403
from protocol.native.request_pb2 import *  # noqa: E402,F403
from protocol.native.rows_pb2 import *  # noqa: E402,F403
from protocol.native.session_pb2 import *  # noqa: E402,F403
from protocol.native.status_pb2 import *  # noqa: E402,F403
from protocol.native.subscribe_pb2 import *  # noqa: E402,F403
from protocol.native.topics_pb2 import *  # noqa: E402,F403
from protocol.native.transaction_writer_pb2 import *  # noqa: E402,F403
from protocol.native.work_pb2 import *  # noqa: E402,F403

KINDS = {
    "HELLO": 1, "WELCOME": 2, "ERROR": 3, "NOTICE": 4, "FLOW": 5, "PING": 6, "PONG": 7, "GOAWAY": 8, "DONE": 9,
    "LAYOUT": 16, "LAYOUT_REPLY": 17, "WATCH_LAYOUT": 18, "LAYOUT_CHANGED": 19,
    "PUBLISH": 32, "PUBLISHED": 33, "INIT_PRODUCER": 34, "PRODUCER": 35, "END_PRODUCER": 36,
    "SUBSCRIBE": 48, "SUBSCRIBED": 49, "DELIVER": 50, "CREDIT": 51, "SUBSCRIPTION_EVENT": 52, "SEEK": 53, "SOUGHT": 54,
    "PAUSE": 55, "RESUME": 56, "UNSUBSCRIBE": 57, "UNSUBSCRIBED": 58,
    "CLAIM": 59, "CLAIMED": 60,
    "SERVE": 64, "SERVING": 65, "INVOKE": 66, "REPLY": 67, "UNSERVE": 68, "UNSERVED": 69, "REQUEST": 70, "RESPONSE": 71,
    "OFFSETS": 80, "OFFSETS_REPLY": 81, "CREATE_TOPIC": 82, "TOPIC_CREATED": 83, "DELETE_TOPIC": 84, "ALTER_TOPIC": 85,
    "GROW_TOPIC": 86, "DESCRIBE_TOPIC": 87, "TOPIC_DESCRIPTION": 88, "DELETE_RECORDS": 89, "RECORDS_DELETED": 90,
    "TOPIC_USAGE": 91, "TOPIC_USAGE_REPLY": 92,
    "STATUS": 93, "STATUS_REPLY": 94, "LIST_PROBLEMS": 176, "PROBLEM_LIST": 177, "READ_BACKLOG": 178, "BACKLOG": 179,
    "GROUP_BEAT": 96, "GROUP_BEATEN": 97, "GROUP_COMMIT": 98, "GROUP_COMMITTED": 99, "LIST_GROUPS": 100, "GROUP_LIST": 101,
    "DESCRIBE_GROUP": 102, "GROUP_DESCRIPTION": 103, "DELETE_GROUP": 104, "CHANGE_GROUP": 160,
    "READ_ROWS": 112, "ROWS": 113, "WRITE_ROWS": 114, "ROWS_WRITTEN": 115, "READ_CONFIG": 116, "CONFIG": 117, "UNFOLLOW": 118,
    "REGISTER": 120, "REGISTERED": 121, "UPDATE_INSTANCE": 122, "DEREGISTER": 123, "INSTANCE_EVENT": 124, "LIST_SERVERS": 125, "SERVERS": 126,
    "AUTH_STATUS": 128, "AUTH_STATUS_REPLY": 129, "TOKEN": 130, "TOKEN_ISSUED": 131,
    "CATCH_UP": 119, "RENEW_LOGIN": 132, "LOGIN_RENEWED": 133, "CHECK_CREDENTIAL": 134, "CREDENTIAL_CHECKED": 135,
    "REFRESH_ISSUER": 140, "WEBHOOK_SECRETS": 141, "WEBHOOK_SECRETS_REPLY": 142,
    "CERTIFY": 243, "CERTIFIED": 244, "FOLLOW_MESH": 245, "MESH_NEWS": 246, "DESCRIBE_MESH": 247, "MESH_DESCRIPTION": 248, "ROTATE_MESH_CA": 249,
    "CLUSTER_STATUS": 136, "CLUSTER_STATUS_REPLY": 137, "CHANGE_CLUSTER": 138, "CLUSTER_CHANGED": 139,
    "LOCK": 152, "LOCKED": 153, "UNLOCK": 154, "LIST_SESSIONS": 155, "SESSIONS": 156, "END_SESSION": 157,
    "LIVE_SETTINGS": 144, "LIVE_SETTINGS_REPLY": 145, "ALTER_DEFAULTS": 146, "SET_LOG_LEVEL": 147,
    "LIST_TRANSACTIONS": 200, "TRANSACTION_LIST": 201, "DESCRIBE_TRANSACTION": 202, "TRANSACTION_DESCRIPTION": 203, "ABORT_TRANSACTION": 204,
    "LIST_SUBJECTS": 168, "SUBJECT_LIST": 169, "LIST_CONNECTIONS": 170, "CONNECTION_LIST": 171, "CLOSE_CONNECTION": 172,
    "INIT_TRANSACTIONS": 185, "KEEP_TRANSACTIONS": 186, "END_TRANSACTION": 187,
    "ENLIST": 210, "ENLISTED": 211, "WORK": 212, "WORKING": 213, "READY": 214,
    "TAKE": 215, "JOBS": 216, "SETTLE": 217, "SETTLED": 218, "END_WORK": 219,
    "EDIT_QUEUE": 230, "QUEUE_EDITED": 231, "DELETE_QUEUE": 232, "LIST_QUEUES": 233, "QUEUE_LIST": 234, "DESCRIBE_QUEUE": 235,
    "QUEUE_DESCRIPTION": 236, "PEEK_JOBS": 237, "FIND_JOB": 238, "JOB_LIST": 239, "REDRIVE_JOBS": 240, "PURGE_JOBS": 241, "JOBS_CHANGED": 242,
    "READ_SCHEMAS": 173, "SCHEMAS": 174, "SET_SCHEMA": 175, "STANDING": 184}

TOPIC_ID = bytes.fromhex("c0ffee00112233445566778899aabbcc")
OTHER_ID = bytes.fromhex("0badcafe112233445566778899aabbcc")
NOON = 1800000000000  # 2027-01-15 08:00 UTC


def batch(*values, base=0, epoch=-1, producer=None, sequence=-1):
    """A record batch of these values with the key `k`. Their times are a second apart."""
    builder = DefaultRecordBatchBuilder(
        magic=2, compression_type=0, is_transactional=False, producer_id=-1 if producer is None else producer,
        producer_epoch=-1 if producer is None else 0, base_sequence=sequence, batch_size=1 << 20)
    for i, value in enumerate(values):
        builder.append(i, NOON + 1000 * i, b"k", value, [])
    bytes_ = bytearray(builder.build())
    struct.pack_into(">q", bytes_, 0, base)
    struct.pack_into(">i", bytes_, 12, epoch)
    return bytes(bytes_)


def hex_lines(name, data):
    digits = data.hex()
    return [f"  {name:<8}{digits[i:i + DIGITS]}" for i in range(0, len(digits), DIGITS)]


def frame(who, arrow, kind, id_, message, payload=b""):
    """Returns the lines of one frame."""
    header = message.SerializeToString(deterministic=True)
    prefix = struct.pack("<IIHHI", 12 + len(header) + len(payload), len(header), KINDS[kind], 0, id_)
    fields = text_format.MessageToString(message, use_index_order=False).rstrip()
    lines = [f"{who} {arrow} {kind} id {id_}"]
    lines += ["      " + line for line in fields.splitlines()]
    return lines + hex_lines("prefix", prefix) + hex_lines("header", header) + hex_lines("payload", payload)


ONE_NODE = [Node(id=1, host="broker-1.example", port=4150)]
NODES = ONE_NODE + [Node(id=2, host="broker-2.example", port=4150)]


def an_error(code=202, message="there is no topic 'orders.paid'", **more):
    return Error(code=code, message=message, **more)


def a_row():
    return Row(key="config/orders,prod/db.pool", value=b"64", revision=91, created=12, changed_time_ms=NOON, flags=7, ephemeral=True, by="ops@laptop",
               comment="black friday", **{"from": "10.0.0.7"})


def vectors():
    """One frame of every kind with every field set. All numbers differ."""
    p = "client ->"
    n = "client <-"
    layout = TopicLayout(name="orders.created", topic_id=TOPIC_ID, storage=STORAGE_LOG,
                         partitions=[PartitionLayout(leader_node=1, leader_epoch=7), PartitionLayout(leader_epoch=-1)],
                         settings=[Setting(name="retention.ms", value="3600000")])
    partition = Subscribed.Partition(handle=3, topic="orders.created", topic_id=TOPIC_ID, partition=1, offset=42,
                                     leader_epoch=7, high_watermark=99, storage=STORAGE_MEMORY,
                                     awaits_seek=True)
    headers = [Header(key="traceparent", value=b"00-ab-cd-01"), Header(key="n", value=b"\x00\xff")]
    failed = ServiceError(code=-4, message="no such order")
    at_time = Position(at=Position.AT_TIME, value=NOON)
    one, two = batch(b"first"), batch(b"second", b"third")
    return [
        (p, "HELLO", 1, Hello(min_version=1, max_version=2, client_name="shop", client_software="libsluice/0.1.0",
                              features=5, max_frame_bytes=1 << 20, credential="slu_example", user="billing")),
        (n, "WELCOME", 1, Welcome(version=1, cluster_id="c-1", node_id=1, nodes=NODES, max_frame_bytes=64 << 20,
                                  max_header_bytes=256 << 10, max_requests_in_flight=64, publish_window_bytes=16 << 20,
                                  server_software="sluiced/0.1.0", features=4, idle_timeout_ms=600000,
                                  principal="User:billing", in_cluster=True, cut_off=True, login_lifetime_ms=300000)),
        (n, "ERROR", 2, an_error(retriable=True, retry_after_ms=250, topic="orders.paid", partition=0)),
        (n, "NOTICE", 0, Notice(error=an_error(), count=17)),
        (n, "FLOW", 0, Flow(publish_window_bytes=1 << 20)),
        (p, "PING", 3, Ping(), b"are you there"),
        (n, "PONG", 3, Pong(), b"are you there"),
        (n, "GOAWAY", 0, GoAway(why="the node is shutting down", grace_ms=5000)),
        (n, "DONE", 4, Done()),
        (p, "LAYOUT", 5, Layout(names=["orders.created"], patterns=["orders.*", "audit.>"], all=True, with_settings=True,
                                    create_missing=True)),
        (n, "LAYOUT_REPLY", 5, LayoutReply(revision=9, nodes=NODES, topics=[layout], errors=[an_error(topic="orders.paid")])),
        (p, "WATCH_LAYOUT", 6, WatchLayout(known_revision=9)),
        (n, "LAYOUT_CHANGED", 6, LayoutChanged(revision=10)),
        (p, "PUBLISH", 7, Publish(acks=ACKS_LEADER, timeout_ms=1500, restores=True, parts=[
            PublishPart(topic="orders.created", partition=1, batch_bytes=len(one)),
            PublishPart(topic_id=OTHER_ID, batch_bytes=len(two), unchanged_since=0)]), one + two),
        (n, "PUBLISHED", 7, Published(parts=[
            PublishedPart(base_offset=42, append_time_ms=NOON, leader_epoch=7, memory=True),
            PublishedPart(leader_epoch=-1, error=an_error(503, "no acknowledgement within 1500 ms", retriable=True))])),
        (p, "INIT_PRODUCER", 8, InitProducer(producer_id=7000, producer_epoch=3)),
        (n, "PRODUCER", 8, Producer(producer_id=7000, producer_epoch=4)),
        (p, "END_PRODUCER", 8, EndProducer(producer_id=7000, producer_epoch=5)),
        (p, "SUBSCRIBE", 9, Subscribe(
            names=["orders.created"], patterns=["audit.>"],
            partitions=[PartitionStart(topic="orders.paid", partition=2, **{"from": Position(at=Position.AT_OFFSET, value=7)}),
                        PartitionStart(topic_id=OTHER_ID, **{"from": Position(at=Position.AT_END)})],
            uncommitted=True, queue_group="workers", credit_records=1000, credit_bytes=1 << 20, max_deliver_bytes=1 << 16,
            member=0x0123456789abcdef, known=[GroupPosition(topic_id=OTHER_ID, partition=1, offset=50, unclaimed=[
                OffsetRange(**{"from": 40}, to=45)])],
            **{"from": at_time})),
        (n, "SUBSCRIBED", 9, Subscribed(partitions=[partition, Subscribed.Partition(
            handle=4, topic="orders.paid", topic_id=OTHER_ID, offset=-1, leader_epoch=-1, storage=STORAGE_LOG)],
            claims=True)),
        (n, "DELIVER", 9, Deliver(parts=[
            Deliver.Part(handle=3, bytes=len(one) + len(two), base_offset=42, generation=2, high_watermark=99, leader_epoch=7,
                         purged_below=30),
            Deliver.Part(handle=4, bytes=len(two), base_offset=1000, high_watermark=1002, leader_epoch=1)]),
            batch(b"first", base=42, epoch=7) + batch(b"second", b"third", base=43, epoch=7) +
            batch(b"second", b"third", base=1000, epoch=1)),
        (p, "CREDIT", 9, Credit(records=500, bytes=1 << 19)),
        (n, "SUBSCRIPTION_EVENT", 9, SubscriptionEvent(
            joined=[partition], gone=[SubscriptionEvent.Gone(handle=4, why=an_error())],
            reset=[SubscriptionEvent.Reset(handle=3, **{"from": 5}, to=40, why=an_error(200, "the log begins at 40"))])),
        (p, "SEEK", 9, Seek(parts=[Seek.Part(handle=3, to=at_time, generation=3)])),
        (n, "SOUGHT", 9, Sought(parts=[Sought.Part(handle=3, generation=3, offset=77),
                                       Sought.Part(handle=4, generation=1, error=an_error())])),
        (p, "PAUSE", 9, Pause(handles=[3, 4])),
        (p, "RESUME", 9, Resume(handles=[300])),
        (p, "UNSUBSCRIBE", 9, Unsubscribe(unclaimed=[Claim.Part(handle=3, **{"from": 42}, to=44)], comes_back=True)),
        (n, "UNSUBSCRIBED", 9, Unsubscribed()),
        (p, "CLAIM", 9, Claim(parts=[Claim.Part(handle=3, **{"from": 42}, to=45)])),
        (n, "CLAIMED", 9, Claimed()),
        (p, "SERVE", 10, Serve(subject="orders.price", max_in_flight=32)),
        (n, "SERVING", 10, Serving()),
        (n, "INVOKE", 10, Invoke(token=(1 << 40) + 5, timeout_ms=900, headers=headers, caller="User:shop"),
         b"42 apples"),
        (p, "REPLY", 10, Reply(token=(1 << 40) + 5, error=failed, headers=headers), b"12.60"),
        (p, "UNSERVE", 10, Unserve()),
        (n, "UNSERVED", 10, Unserved()),
        (p, "REQUEST", 11, Request(subject="orders.price", timeout_ms=1000, headers=headers), b"42 apples"),
        (n, "RESPONSE", 11, Response(error=failed, headers=headers), b"12.60"),
        (p, "OFFSETS", 12, Offsets(parts=[Offsets.Part(topic="orders.created", partition=1, position=at_time),
                                          Offsets.Part(topic_id=OTHER_ID, position=Position(at=Position.AT_MAX_TIME))], uncommitted=True)),
        (n, "OFFSETS_REPLY", 12, OffsetsReply(parts=[
            OffsetsReply.Part(offset=42, timestamp_ms=NOON, leader_epoch=7),
            OffsetsReply.Part(offset=-1, timestamp_ms=-1, leader_epoch=-1, error=an_error())])),
        (p, "CREATE_TOPIC", 13, CreateTopic(name="orders.paid", partitions=8, replication_factor=1, validate_only=True,
                                            settings=[Setting(name="storage", value="memory")], timeout_ms=2000)),
        (n, "TOPIC_CREATED", 13, TopicCreated(topic=layout)),
        (p, "DELETE_TOPIC", 14, DeleteTopic(name="orders.paid", topic_id=OTHER_ID, timeout_ms=2000)),
        (p, "ALTER_TOPIC", 15, AlterTopic(name="orders.paid", validate_only=True, timeout_ms=2000, changes=[
            AlterTopic.Change(name="retention.ms", value=""), AlterTopic.Change(name="retention.bytes")])),
        (p, "GROW_TOPIC", 16, GrowTopic(name="orders.paid", partitions=16, validate_only=True, timeout_ms=2000)),
        (p, "DESCRIBE_TOPIC", 17, DescribeTopic(name="orders.paid", topic_id=OTHER_ID)),
        (n, "TOPIC_DESCRIPTION", 17, TopicDescription(
            topic=layout, replication_factor=3,
            settings=[TopicDescription.SettingInfo(name="retention.ms", value="3600000", default_value="604800000",
                                                   is_default=True, help="How long records are kept.")],
            partitions=[TopicDescription.PartitionInfo(start_offset=5, end_offset=99, size_bytes=123456),
                        TopicDescription.PartitionInfo(error=an_error())])),
        (p, "DELETE_RECORDS", 18, DeleteRecords(timeout_ms=2000, parts=[
            DeleteRecords.Part(topic="orders.created", partition=1, before=0), DeleteRecords.Part(topic_id=OTHER_ID)])),
        (n, "RECORDS_DELETED", 18, RecordsDeleted(parts=[
            RecordsDeleted.Part(start_offset=42), RecordsDeleted.Part(error=an_error())])),
        (p, "TOPIC_USAGE", 19, TopicUsage(topics=["orders.created", "audit.>"], after="orders.a")),
        (n, "TOPIC_USAGE_REPLY", 19, TopicUsageReply(more=True, topics=[
            TopicUsageReply.Topic(name="orders.created", records=57, size_bytes=123456, newest_ms=NOON),
            TopicUsageReply.Topic(name="orders.paid", newest_ms=-1, error=an_error())])),
        (p, "STATUS", 20, Status()),
        (n, "STATUS_REPLY", 20, StatusReply(
            version="0.2.0", uptime_ms=60000, shards=2, topics=10000, partitions=20000,
            disk=StatusReply.Disk(free_bytes=1 << 40, total_bytes=1 << 41),
            journal_disk=StatusReply.Disk(free_bytes=5, total_bytes=6),
            journal=StatusReply.Journal(used_bytes=7, capacity_bytes=8),
            connections=StatusReply.Connections(kafka=9, native=10), max_connections=11, memory_bytes=12, memory_budget_bytes=13,
            problems=[StatusReply.Problem(code="disk_full", severity=StatusReply.ERROR, text="The disk is full.", advice="Delete topics."),
                      StatusReply.Problem(code="clock_not_trusted")])),
        (p, "GROUP_BEAT", 21, GroupBeat(
            group="billing", member="m-1", epoch=-2, instance="pod-1", max_hold_ms=300000, topics=["orders.created", "audit.>"],
            owned=[GroupPartitions(topic_id=TOPIC_ID, partitions=[0, 7])])),
        (n, "GROUP_BEATEN", 21, GroupBeaten(epoch=3, interval_ms=5000, assigned=True, partitions=[
            GroupBeaten.Partition(topic="orders.created", topic_id=TOPIC_ID, partition=7, position=0),
            GroupBeaten.Partition(topic="orders.paid", topic_id=OTHER_ID)])),
        (p, "GROUP_COMMIT", 22, GroupCommit(
            group="billing", member="m-1", epoch=3, instance="pod-1",
            parts=[GroupCommit.Part(topic="orders.created", partition=7, offset=42)])),
        (n, "GROUP_COMMITTED", 22, GroupCommitted(parts=[GroupCommitted.Part(), GroupCommitted.Part(error=an_error())])),
        (p, "LIST_GROUPS", 23, ListGroups()),
        (n, "GROUP_LIST", 23, GroupList(groups=[GroupList.Group(name="billing", state="Stable", members=2)])),
        (p, "DESCRIBE_GROUP", 24, DescribeGroup(name="billing")),
        (n, "GROUP_DESCRIPTION", 24, GroupDescription(
            state="Stable", members=[GroupDescription.Member(id="m-1", instance="pod-1", client="shop", host="/127.0.0.1", connection="open")],
            muted=True, missing_topics=["orders.plcaed"], joins=3, leaves=2, restarts=1,
            history=[GroupDescription.Event(time_ms=NOON, event="left", text="left on request", member="pod-1", host="127.0.0.1")],
            partitions=[GroupDescription.Partition(topic="orders.created", partition=7, member=-1, position=42, committed_ms=NOON,
                                                   since_ms=-1, start_offset=5, end_offset=99)])),
        (p, "DELETE_GROUP", 25, DeleteGroup(name="billing")),
        (p, "CHANGE_GROUP", 25, ChangeGroup(name="billing", positions=[GroupCommit.Part(topic="orders.created", partition=7, offset=43)],
                                            remove_member="pod-1", muted=False, check_rights=True)),
        (p, "READ_ROWS", 26, ReadRows(table="_config", prefixes=["config/", "other/"], revision=90, follow=True, with_verifiers=True, names=["db.pool"],
                                      with_hashes=True, only_current=True, only_versions=True)),
        (n, "ROWS", 26, Rows(rows=[a_row(), Row(key="other/gone", removed=True, revision=92)], whole=True, synced=True, revision=92)),
        (p, "WRITE_ROWS", 27, WriteRows(table="_config", comment="black friday", validate_only=True, parts=[
            WriteRows.Part(key="a", value_bytes=2, expected_revision=0, flags=7), WriteRows.Part(key="b")]), b"64"),
        (n, "ROWS_WRITTEN", 27, RowsWritten(revision=93)),
        (p, "READ_CONFIG", 28, ReadConfig(service="orders", profile="prod", revision=90, follow=True)),
        (n, "CONFIG", 28, Config(entries=[Config.Entry(name="db.pool", layer=3, row=a_row())], whole=True, synced=True, revision=91,
                                 profile="prod")),
        (p, "UNFOLLOW", 28, Unfollow()),
        (p, "REGISTER", 29, Register(external=True, token=77, resumes=True, check_path="/health", check_interval_ms=5000, instance=Instance(
            service="orders", id="a", node="10.0.0.7", version="1.4.2", state=UP, weight=2, tags=["v1"], meta=[Instance.Meta(key="team", value="shop")],
            endpoints=[Instance.Endpoint(name="http", host="10.0.0.7", port=8080)], checks=[Instance.Check(id="service:a", by="ttl", status="passing")]))),
        (n, "REGISTERED", 29, Registered(key="instance/orders/10.0.0.7/a", state=UP)),
        (p, "UPDATE_INSTANCE", 30, UpdateInstance(key="instance/orders/10.0.0.7/a", token=77, drain=True, reason="an upgrade")),
        (p, "DEREGISTER", 31, Deregister(key="instance/orders/10.0.0.7/a", token=77)),
        (n, "INSTANCE_EVENT", 29, InstanceEvent(what=InstanceEvent.REMOVED, state=DOWN)),
        (p, "LIST_SERVERS", 32, ListServers(service="orders")),
        (n, "SERVERS", 32, Servers(servers=[Servers.Server(subject="orders.price", client_name="shop", address="10.0.0.7:51234", registered=True)])),
        (p, "AUTH_STATUS", 33, AuthStatus(with_ca=True, denied=AuthStatus.Denied(user="ci", operation="write", repository="shop/orders"))),
        (n, "AUTH_STATUS_REPLY", 33, AuthStatusReply(
            principal="User:anna", administrator=True, roles=["admin"], requires_login=True, requires_tls=True,
            complete=True, node_time_ms=NOON, ca_pem="PEM", ca_pin="sha256:00", certificate_expiry_time_ms=NOON + 1,
            offers_tls=True, kafka_address="broker-1.example:9092",
            clients=[AuthStatusReply.Client(address="10.0.0.7", client_id="shop", software="libsluice/0.1.0",
                                            protocol="native", principal="User:ANONYMOUS", anonymous=True,
                                            plaintext=True, last_time_ms=NOON - 1)],
            denials=[AuthStatusReply.Denial(principal="User:web", operation="Read", resource="topic", name="payments",
                                            command="sluice auth allow web --consume payments", count=3,
                                            last_time_ms=NOON - 2)])),
        (p, "TOKEN", 34, Token(audience="payments")),
        (n, "TOKEN_ISSUED", 34, TokenIssued(token="a.b.c", lifetime_ms=900000)),
        (p, "RENEW_LOGIN", 34, RenewLogin(token="d.e.f")),
        (n, "LOGIN_RENEWED", 34, LoginRenewed(lifetime_ms=300000)),
        (p, "CHECK_CREDENTIAL", 34, CheckCredential(credential="d.e.f")),
        (n, "CREDENTIAL_CHECKED", 34, CredentialChecked(failure="none", issuer="corp", subject="anna", principal="User:corp:anna", roles=["ops"],
                                                        expiry_time_ms=NOON, logs_in=True)),
        (p, "REFRESH_ISSUER", 34, RefreshIssuer(name="corp")),
        (p, "WEBHOOK_SECRETS", 34, WebhookSecrets(key="sluice-gateway/webhook/acme")),
        (n, "WEBHOOK_SECRETS_REPLY", 34, WebhookSecretsReply(secrets=[b"new", b"\xff"])),
        (p, "CATCH_UP", 34, CatchUp()),
        (p, "CLUSTER_STATUS", 35, ClusterStatus(with_balance=True)),
        (n, "CLUSTER_STATUS_REPLY", 35, ClusterStatusReply(
            members=[ClusterStatusReply.Member(id=2, address="m2:4151", state="up", drained=True, leads=1, votes=9, in_sync=8, level=2,
                                               zone="a", replicas=5, replicas_in_sync=4, replaced=True)],
            groups_without_zone_failover=3, zones_text="One zone.", paused=True, balance_error="late",
            balance=dict(notes=["It waits."], bytes_to_go=30, balanced=True, text="Soon.",
                         nodes=[dict(node=2, disk_bytes=900, free_bytes=500, replica_bytes=300, load_bytes_per_s=60)],
                         moves=[dict(group=7, from_node=2, to_node=4, reason="zone", state="stuck", size_bytes=50, copied_bytes=20, blocked_by="A disk.")]),
            faults=[ClusterStatusReply.Fault(node=2, code="disk_full", text="It is full.")],
            groups=9, groups_without_leader=1, groups_without_failover=2, whole=True, level=1, downgrade_until_ms=1700000000000)),
        (p, "CHANGE_CLUSTER", 36, ChangeCluster(what=ChangeCluster.JOIN, node=2, invitation=b"line")),
        (n, "CLUSTER_CHANGED", 36, ClusterChanged(invitation="line", node=3)),
        (p, "LIVE_SETTINGS", 37, LiveSettings()),
        (n, "LIVE_SETTINGS_REPLY", 37, LiveSettingsReply(
            defaults=[LiveSettingsReply.TopicDefault(name="retention.ms", value="-1", built_in="604800000", help="The age.")],
            logs=[LiveSettingsReply.NodeLog(node=2, level="debug", until_ms=1700000000000)])),
        (p, "ALTER_DEFAULTS", 38, AlterDefaults(changes=[AlterDefaults.Change(name="retention.ms", value="-1")], validate_only=True, timeout_ms=500)),
        (p, "SET_LOG_LEVEL", 39, SetLogLevel(node=2, level="debug", for_ms=60000)),
        (p, "LIST_SUBJECTS", 60, ListSubjects(service=b"stock")),
        (n, "SUBJECT_LIST", 60, SubjectList(missing_nodes=[3], subjects=[SubjectList.Subject(
            subject="stock.reserve", version="1.2", servers=2, requests=60, requests_an_hour=3600, p50_us=200, p99_us=900,
            total_requests=70, total_errors=4, only_figures=True, failures=[SubjectList.Failure(outcome="timed_out", count=3)])])),
        (p, "LIST_CONNECTIONS", 61, ListConnections(find=b"bill", after=b"1-0", order=ListConnections.SENT, limit=50)),
        (n, "CONNECTION_LIST", 61, ConnectionList(total=1, missing_nodes=[3], connections=[ConnectionList.Entry(
            id="1-00c0ffee00", node=1, protocol="kafka", name="billing", principal="User:billing", software="librdkafka/2.0.2",
            address="10.0.0.7:51234", tls=True, age_ms=9000, idle_ms=20, received_bytes=900, sent_bytes=1800,
            received_bytes_a_second=100, sent_bytes_a_second=200, requests_an_hour=7200)])),
        (p, "CLOSE_CONNECTION", 62, CloseConnection(id=b"1-00c0ffee00")),
        (p, "LIST_TRANSACTIONS", 80, ListTransactions(find=b"flink")),
        (n, "TRANSACTION_LIST", 80, TransactionList(total=2, incomplete=True, transactions=[TransactionDescription(id=b"flink-0")])),
        (p, "DESCRIBE_TRANSACTION", 81, DescribeTransaction(id=b"flink-0")),
        (n, "TRANSACTION_DESCRIPTION", 81, TransactionDescription(
            id=b"flink-0", state="open", owner=b"User:flink", producer_id=7, producer_epoch=2, start_ms=1700000000000, age_ms=9000,
            timeout_ms=60000, partition_count=1, held_back=30,
            partitions=[TransactionDescription.Partition(topic="orders", partition=3, first_offset=12, held_back=30)])),
        (p, "ABORT_TRANSACTION", 82, AbortTransaction(id=b"flink-0")),
        (p, "READ_SCHEMAS", 63, ReadSchemas(topic=b"orders")),
        (n, "SCHEMAS", 63, Schemas(schemas=[TopicSchema(
            topic=b"orders", of_key=True, name=b"id.proto", message_type=b"Id", texts=[b"message Id {}"])])),
        (p, "SET_SCHEMA", 64, SetSchema(schema=TopicSchema(topic=b"orders"))),
        (p, "LIST_PROBLEMS", 66, ListProblems()),
        (n, "PROBLEM_LIST", 66, ProblemList(complete=True, missing_nodes=[3], node=1, problems=[ProblemList.Problem(
            code="disk_full", subject=b"2", severity="error", text=b"it is full", advice=b"make room", node=2)])),
        (p, "READ_BACKLOG", 67, ReadBacklog(name=b"mailer")),
        (n, "BACKLOG", 67, Backlog(is_queue=True, backlog=12, partitions=3, ready=10, running=2)),
        (p, "STANDING", 65, Standing(service="orders", available=True, version="1.5.0")),
        (p, "INIT_TRANSACTIONS", 80, InitTransactions(
            writer=WriterIdentity(id="import", producer_id=7, producer_epoch=2), timeout_ms=30000, continues=True)),
        (p, "KEEP_TRANSACTIONS", 81, KeepTransactions(writer=WriterIdentity(id="import"))),
        (p, "END_TRANSACTION", 82, EndTransaction(writer=WriterIdentity(id="import"), commit=True)),
        (p, "ENLIST", 110, Enlist(queue="mailer", queue_id=9, topics=["mail"], create=True)),
        (n, "ENLISTED", 110, Enlisted(queue_id=9, created=True, hint="keep", refused=[Error(topic="mail")])),
        (p, "WORK", 111, Work(queue="mailer", queue_id=9, worker=5, generation=2, name="host", topics=[Work.Topic(partitions=[0, 3])])),
        (n, "WORKING", 111, Working()),
        (n, "READY", 111, Ready()),
        (p, "TAKE", 112, Take(session=111, most_jobs=8)),
        (n, "JOBS", 112, Jobs(more=True, parts=[Jobs.Part(partition=3, lease_ms=30000, by_key=True, ranges=[Jobs.Range(to=2, attempt=1)])])),
        (p, "SETTLE", 113, Settle(session=111, outcomes=[
            JobOutcome(job=Lease(offset=1, term=4, serial=6), kind=JobOutcome.KIND_RETRY, reason=b"busy", after_ms=0)])),
        (n, "SETTLED", 113, Settled(refused=[RefusedOutcome(error=Error(code=713))])),
        (p, "END_WORK", 114, EndWork(session=111, comes_back=True)),
        (p, "EDIT_QUEUE", 120, EditQueue(queue=b"mailer", create=True, attach=[b"mail"], changes=[EditQueue.Change(name=b"keep", value=b"")])),
        (n, "QUEUE_EDITED", 120, QueueEdited(note=b"no keep")),
        (p, "DELETE_QUEUE", 121, DeleteQueue(queue=b"mailer")),
        (p, "LIST_QUEUES", 122, ListQueues(topic=b"mail")),
        (n, "QUEUE_LIST", 122, QueueList(queues=[QueueEntry(jobs=JobFigures(dead=3))])),
        (p, "DESCRIBE_QUEUE", 123, DescribeQueue(queue=b"mailer")),
        (n, "QUEUE_DESCRIPTION", 123, QueueDescription(workers=[QueueDescription.Worker(id=5)], causes=[QueueDescription.Cause(code="dead")])),
        (p, "PEEK_JOBS", 124, PeekJobs(state=b"dead")),
        (p, "FIND_JOB", 125, FindJob(job=JobPlace(offset=17))),
        (n, "JOB_LIST", 125, JobList(jobs=[JobList.Entry(time_ms=NOON)])),
        (p, "REDRIVE_JOBS", 126, RedriveJobs(waiting=True)),
        (p, "PURGE_JOBS", 127, PurgeJobs(dead=True)),
        (n, "JOBS_CHANGED", 127, JobsChanged(count=3)),
        (p, "LOCK", 40, Lock(key="jobs/.lock", session_high=1, session_low=2, fence=7, value=b"host", ttl_ms=10000, delay_ms=1000, wait_ms=500)),
        (n, "LOCKED", 40, Locked(fence=7, session="id")),
        (p, "UNLOCK", 41, Unlock(key="jobs/.lock", session_high=1, session_low=2)),
        (p, "LIST_SESSIONS", 42, ListSessions(after="first")),
        (n, "SESSIONS", 42, Sessions(more=True, sessions=[Sessions.Session(
            id="id", name="billing", node="10.0.0.7", user="User:billing", ttl_ms=10000, delay_ms=1000, created_ms=1700000000000,
            checks=["alive"], locks=[Sessions.Held(key="jobs/.lock", fence=7)], lock_count=1)])),
        (p, "END_SESSION", 43, EndSession(id="id")),
        (p, "CERTIFY", 130, Certify(public_key=b"\x30\xff", services=["payments"])),
        (n, "CERTIFIED", 130, Certified(certificate_pem="leaf", authority_id="1f", user="payments", lifetime_ms=6000, expiry_time_ms=NOON)),
        (p, "FOLLOW_MESH", 131, FollowMesh(services=["payments"])),
        (n, "MESH_NEWS", 131, MeshNews(mesh=MeshDescription(callers=[MeshDescription.Callers(service="payments", refusal="no right")]))),
        (p, "DESCRIBE_MESH", 132, DescribeMesh(services=["payments"])),
        (n, "MESH_DESCRIPTION", 132, MeshDescription(
            domain="c0ffee", certificate_lifetime_ms=6000, callers=[MeshDescription.Callers(service="payments", users=["shop"])],
            authorities=[MeshDescription.Authority(id="1f", stage=1, certificate_pem="ca", created_time_ms=1, expiry_time_ms=3, until_time_ms=2)])),
        (p, "ROTATE_MESH_CA", 133, RotateMeshCa(now=True)),
    ]


def write(path, title, parts):
    lines = [f"# {line}" for line in title]
    for part in parts:
        lines.append("")
        lines += [f"# {line}" for line in part] if isinstance(part, list) else frame(*part)
    path.write_text("\n".join(lines) + "\n")


HELLO = ("client", "->", "HELLO", 1, Hello(min_version=1, max_version=1, client_name="shop", client_software="example/1"))
WELCOME = ("client", "<-", "WELCOME", 1, Welcome(
    version=1, cluster_id="c-1", node_id=1, nodes=ONE_NODE, max_frame_bytes=64 << 20, max_header_bytes=256 << 10,
    max_requests_in_flight=64, publish_window_bytes=16 << 20, server_software="sluiced/0.1.0", idle_timeout_ms=600000))


def handshake():
    topic = TopicLayout(name="orders.created", topic_id=TOPIC_ID, storage=STORAGE_LOG,
                        partitions=[PartitionLayout(leader_node=1, leader_epoch=3)] * 2)
    return [
        HELLO, WELCOME,
        ["Where are the topics? The name that is not there has an error of its own."],
        ("client", "->", "LAYOUT", 2, Layout(names=["orders.paid"], patterns=["orders.*"])),
        ("client", "<-", "LAYOUT_REPLY", 2, LayoutReply(revision=9, nodes=ONE_NODE, topics=[topic], errors=[
            an_error(topic="orders.paid")])),
        ["Tell me when that changes. Nothing comes until it does: here, when orders.paid is made by somebody."],
        ("client", "->", "WATCH_LAYOUT", 3, WatchLayout(known_revision=9)),
        ("client", "<-", "LAYOUT_CHANGED", 3, LayoutChanged(revision=10)),
        ["Is the connection alive?"],
        ("client", "->", "PING", 4, Ping(), b"a"),
        ("client", "<-", "PONG", 4, Pong(), b"a"),
        ["Another client speaks versions that the node does not. The connection ends behind the answer."],
        ("other", "->", "HELLO", 1, Hello(min_version=7, max_version=8, client_name="from the future")),
        ("other", "<-", "ERROR", 1, an_error(105, "versions 7 to 8 are asked for, and this node speaks 1")),
    ]


def publish():
    first = batch(b"order 1", b"order 2", producer=7000, sequence=0)
    second = batch(b"paid 1", producer=7000, sequence=0)
    lost = batch(b"seen")
    return [
        HELLO, WELCOME,
        ["A producer id makes retries harmless: it stands in the batches, with a sequence for each partition."],
        ("client", "->", "INIT_PRODUCER", 2, InitProducer()),
        ("client", "<-", "PRODUCER", 2, Producer(producer_id=7000)),
        ["Two batches for two topics in one frame. Acks are left out: ACKS_ALL."],
        ("client", "->", "PUBLISH", 3, Publish(parts=[
            PublishPart(topic="orders.created", batch_bytes=len(first)),
            PublishPart(topic="orders.paid", partition=1, batch_bytes=len(second))]), first + second),
        ("client", "<-", "PUBLISHED", 3, Published(parts=[
            PublishedPart(base_offset=0, leader_epoch=3),
            PublishedPart(error=an_error(400, "orders.paid-1 is led by node 2", retriable=True, topic="orders.paid",
                                         partition=1))])),
        ["The second goes to node 2, the same bytes again. Meanwhile something that nobody waits for, to a topic that is",
         "not there: its failure is a NOTICE."],
        ("client", "->", "PUBLISH", 0, Publish(acks=ACKS_NONE, parts=[
            PublishPart(topic="page.views", batch_bytes=len(lost))]), lost),
        ("client", "<-", "NOTICE", 0, Notice(count=1, error=an_error(202, "there is no topic 'page.views'",
                                                                      topic="page.views"))),
    ]


def subscribe():
    first = batch(b"order 1", b"order 2", base=0, epoch=3)
    second = batch(b"order 3", b"order 4", base=2, epoch=3)
    third = batch(b"order 5", base=4, epoch=3)
    paid = batch(b"paid 1", base=0, epoch=4)

    def deliver(payload, **part):
        return "client", "<-", "DELIVER", 5, Deliver(parts=[Deliver.Part(bytes=len(payload), **part)]), payload
    return [
        HELLO, WELCOME,
        ["All topics of orders, from the start, with credit for three records and 64 KiB. 5 is the subscription's id."],
        ("client", "->", "SUBSCRIBE", 5, Subscribe(patterns=["orders.*"], credit_records=3, credit_bytes=65536,
                                                   **{"from": Position(at=Position.AT_START)})),
        ("client", "<-", "SUBSCRIBED", 5, Subscribed(partitions=[Subscribed.Partition(
            handle=1, topic="orders.created", topic_id=TOPIC_ID, leader_epoch=3, high_watermark=5, storage=STORAGE_LOG)])),
        ["Three records of credit: a batch of two goes, one is left; a batch goes while anything is left, and takes the",
         "credit to -1. Now the node waits."],
        deliver(first + second, handle=1, base_offset=0, high_watermark=5, leader_epoch=3),
        ["Four records are done with. Three are now left."],
        ("client", "->", "CREDIT", 5, Credit(records=4, bytes=len(first + second))),
        deliver(third, handle=1, base_offset=4, high_watermark=5, leader_epoch=3),
        ["A topic is made that the pattern matches. It joins from its start, and what is published to it follows."],
        ("client", "<-", "SUBSCRIPTION_EVENT", 5, SubscriptionEvent(joined=[Subscribed.Partition(
            handle=2, topic="orders.paid", topic_id=OTHER_ID, leader_epoch=4, storage=STORAGE_MEMORY)])),
        deliver(paid, handle=2, base_offset=0, high_watermark=1, leader_epoch=4),
        ["Back to offset 3. What comes with a generation below 1 is dropped from here on; its credit is given back.",
         "The batch begins at 2: the record of offset 2 is skipped."],
        ("client", "->", "CREDIT", 5, Credit(records=2, bytes=len(third + paid))),
        ("client", "->", "SEEK", 5, Seek(parts=[Seek.Part(handle=1, generation=1,
                                                          to=Position(at=Position.AT_OFFSET, value=3))])),
        ("client", "<-", "SOUGHT", 5, Sought(parts=[Sought.Part(handle=1, generation=1, offset=3)])),
        deliver(second + third, handle=1, base_offset=2, generation=1, high_watermark=5, leader_epoch=3),
        ["Somebody deletes orders.paid; then the client has enough."],
        ("client", "<-", "SUBSCRIPTION_EVENT", 5, SubscriptionEvent(gone=[SubscriptionEvent.Gone(
            handle=2, why=an_error(202, "the topic 'orders.paid' was deleted", topic="orders.paid"))])),
        ("client", "->", "UNSUBSCRIBE", 5, Unsubscribe()),
        ("client", "<-", "UNSUBSCRIBED", 5, Unsubscribed()),
    ]


def queue():
    jobs = batch(b"job 1", b"job 2", base=0, epoch=3)
    third = batch(b"job 3", base=2, epoch=3)

    def deliver(who, id_, payload, **part):
        return who, "<-", "DELIVER", id_, Deliver(parts=[Deliver.Part(
            handle=1, bytes=len(payload), leader_epoch=3, **part)]), payload

    def member(number, **more):
        return Subscribe(names=["jobs"], queue_group="workers", credit_records=2, credit_bytes=65536, member=number, **more)

    def stands(offset, end):
        return Subscribed(claims=True, partitions=[Subscribed.Partition(
            handle=1, topic="jobs", topic_id=TOPIC_ID, offset=offset, leader_epoch=3, high_watermark=end,
            storage=STORAGE_LOG)])
    return [
        ["Two workers share the jobs. Both have said HELLO, each on its connection, and take two jobs at a time."],
        ("first", "->", "SUBSCRIBE", 5, member(0x1111)),
        ("first", "<-", "SUBSCRIBED", 5, stands(0, 0)),
        ("second", "->", "SUBSCRIBE", 5, member(0x2222)),
        ("second", "<-", "SUBSCRIBED", 5, stands(0, 0)),
        ["Three jobs are published. The first worker claims one of its two before it works on it."],
        deliver("first", 5, jobs, base_offset=0, high_watermark=2),
        deliver("second", 5, third, base_offset=2, high_watermark=3),
        ("first", "->", "CLAIM", 5, Claim(parts=[Claim.Part(handle=1, to=1)])),
        ("first", "<-", "CLAIMED", 5, Claimed()),
        ["The first worker is killed. The job that it had not claimed goes to the second one, which has credit left."],
        deliver("second", 5, batch(b"job 2", base=1, epoch=3), base_offset=1, high_watermark=3),
        ["The second one loses its connection. On its next one it says what it knows, in case the node has forgotten the",
         "group. It had claimed nothing, so both jobs come again."],
        ("second", "->", "SUBSCRIBE", 5, member(0x2222, known=[GroupPosition(
            topic_id=TOPIC_ID, offset=3, unclaimed=[OffsetRange(**{"from": 1}, to=3)])])),
        ("second", "<-", "SUBSCRIBED", 5, stands(3, 3)),
        deliver("second", 5, batch(b"job 2", b"job 3", base=1, epoch=3), base_offset=1, high_watermark=3),
    ]


def request():
    trace = [Header(key="traceparent", value=b"00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01")]
    return [
        ["Both clients have said HELLO, each on its connection. One offers to answer, at most two requests at a time."],
        ("server", "->", "SERVE", 7, Serve(subject="orders.price", max_in_flight=2)),
        ("server", "<-", "SERVING", 7, Serving()),
        ["The other asks, with a second to spare."],
        ("caller", "->", "REQUEST", 2, Request(subject="orders.price", timeout_ms=1000, headers=trace), b"42 apples"),
        ("server", "<-", "INVOKE", 7, Invoke(token=1, timeout_ms=999, headers=trace), b"42 apples"),
        ("server", "->", "REPLY", 7, Reply(token=1), b"12.60"),
        ("caller", "<-", "RESPONSE", 2, Response(), b"12.60"),
        ["An answer that is none: the server's own code and words."],
        ("caller", "->", "REQUEST", 3, Request(subject="orders.price", timeout_ms=1000), b"42 unicorns"),
        ("server", "<-", "INVOKE", 7, Invoke(token=2, timeout_ms=1000), b"42 unicorns"),
        ("server", "->", "REPLY", 7, Reply(token=2, error=ServiceError(code=404, message="there is no price of unicorns"))),
        ("caller", "<-", "RESPONSE", 3, Response(error=ServiceError(code=404, message="there is no price of unicorns"))),
        ["The server leaves. Whoever asks now is told so at once."],
        ("server", "->", "UNSERVE", 7, Unserve()),
        ("server", "<-", "UNSERVED", 7, Unserved()),
        ("caller", "->", "REQUEST", 4, Request(subject="orders.price", timeout_ms=1000), b"1 pear"),
        ("caller", "<-", "ERROR", 4, an_error(600, "nobody serves 'orders.price'", retriable=True)),
    ]


def main():
    write(HERE / "vectors.txt", ["One frame of every kind, made by generate.py. Do not edit."],
          [(*sender.split(), *rest) for sender, *rest in vectors()])
    document = ROOT / "docs/internals/protocol-transcripts.md"
    for conversation in (handshake, publish, subscribe, queue, request):
        path = HERE.parent / "transcripts" / f"{conversation.__name__}.txt"
        title = f"Transcript: {conversation.__name__}. Made by foreign/generate.py."
        write(path, [title], conversation())
        block = re.compile(rf"```\n# {re.escape(title)}\n.*?```\n", re.DOTALL)
        document.write_text(block.sub(lambda _: f"```\n{path.read_text()}```\n", document.read_text()))


main()
