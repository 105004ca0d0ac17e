"""A native client of a hundred lines, written from docs/internals/protocol.md. It uses Python's protobuf and no code of Sluice.

It needs Debian's protobuf-compiler and python3-protobuf, because the import of this module compiles the messages.
"""
import pathlib
import shutil
import socket
import struct
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[3]
FAMILIES = ("session", "layout", "publish", "subscribe", "request", "topics", "status", "rows", "instances", "groups", "auth", "mesh",
            "cluster", "transaction_writer", "work", "queues", "live_settings", "locks", "inspection")
KINDS = {
    "HELLO": 1, "WELCOME": 2, "ERROR": 3, "NOTICE": 4, "FLOW": 5, "PING": 6, "PONG": 7, "GOAWAY": 8, "DONE": 9,
    "LAYOUT": 16, "LAYOUT_REPLY": 17, "WATCH_LAYOUT": 18, "LAYOUT_CHANGED": 19,
    "PUBLISH": 32, "PUBLISHED": 33, "INIT_PRODUCER": 34, "PRODUCER": 35,
    "SUBSCRIBE": 48, "SUBSCRIBED": 49, "DELIVER": 50, "CREDIT": 51, "SUBSCRIPTION_EVENT": 52, "SEEK": 53, "SOUGHT": 54,
    "PAUSE": 55, "RESUME": 56, "UNSUBSCRIBE": 57, "UNSUBSCRIBED": 58,
    "SERVE": 64, "SERVING": 65, "INVOKE": 66, "REPLY": 67, "UNSERVE": 68, "UNSERVED": 69, "REQUEST": 70, "RESPONSE": 71,
    "OFFSETS": 80, "OFFSETS_REPLY": 81, "CREATE_TOPIC": 82, "TOPIC_CREATED": 83, "DELETE_TOPIC": 84, "ALTER_TOPIC": 85,
    "GROW_TOPIC": 86, "DESCRIBE_TOPIC": 87, "TOPIC_DESCRIPTION": 88, "DELETE_RECORDS": 89, "RECORDS_DELETED": 90,
    "TOPIC_USAGE": 91, "TOPIC_USAGE_REPLY": 92,
    "STATUS": 93, "STATUS_REPLY": 94, "LIST_PROBLEMS": 176, "PROBLEM_LIST": 177, "READ_BACKLOG": 178, "BACKLOG": 179,
    "READ_ROWS": 112, "ROWS": 113, "WRITE_ROWS": 114, "ROWS_WRITTEN": 115, "UNFOLLOW": 118, "REGISTER": 120, "REGISTERED": 121,
    "DEREGISTER": 123, "INSTANCE_EVENT": 124, "UPDATE_INSTANCE": 122, "LIST_SERVERS": 125, "SERVERS": 126,
    "END_PRODUCER": 36, "CLAIM": 59, "CLAIMED": 60, "READ_CONFIG": 116, "CONFIG": 117,
    "GROUP_BEAT": 96, "GROUP_BEATEN": 97, "GROUP_COMMIT": 98, "GROUP_COMMITTED": 99, "LIST_GROUPS": 100, "GROUP_LIST": 101,
    "DESCRIBE_GROUP": 102, "GROUP_DESCRIPTION": 103, "DELETE_GROUP": 104, "CHANGE_GROUP": 160,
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
NAMES = {number: name for name, number in KINDS.items()}
OTHER_NAMES = {"GOAWAY": "GoAway"}


def _compile():
    out = tempfile.mkdtemp(prefix="sluice-native-")
    sys.path.insert(0, out)
    try:
        files = [f"protocol/native/{family}.proto" for family in FAMILIES]
        subprocess.run(["protoc", f"--python_out={out}", f"-I{ROOT}", *files], check=True)
        return [__import__(f"protocol.native.{family}_pb2", fromlist=["x"]) for family in FAMILIES]
    finally:
        sys.path.remove(out)
        shutil.rmtree(out)


class Messages:
    """The message classes, as `Messages.Publish` and so on."""


for _module in _compile():
    for _name in dir(_module):
        if _name[0].isupper():
            setattr(Messages, _name, getattr(_module, _name))


def message_of(kind):
    """The message class for the header of a frame kind: WATCH_LAYOUT -> WatchLayout."""
    return getattr(Messages, OTHER_NAMES.get(kind) or "".join(word.capitalize() for word in kind.split("_")))


class NativeError(Exception):
    def __init__(self, error):
        super().__init__(f"{error.code}: {error.message}")
        self.error = error


class NativeClient:
    def __init__(self, port, greet=True, timeout_s=20, receive_buffer=None):
        """`receive_buffer` is the size of the kernel's buffer. With a small one, unread data stays with the broker."""
        self.socket = socket.socket()
        if receive_buffer:
            self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, receive_buffer)
        self.socket.settimeout(timeout_s)
        self.socket.connect(("127.0.0.1", port))
        self.stream = self.socket.makefile("rb")
        self.last_id = 0
        self.kept = []  # frames that arrived while the client waited for another one
        if greet:
            self.welcome = self.ask("HELLO", min_version=1, max_version=1, client_name="test")[0]

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def close(self):
        self.stream.close()
        self.socket.close()

    def send(self, kind, id_, message=None, payload=b"", **fields):
        header = (message or message_of(kind)(**fields)).SerializeToString()
        self.socket.sendall(struct.pack("<IIHHI", 12 + len(header) + len(payload), len(header), KINDS[kind], 0, id_) +
                            header + payload)

    def receive(self):
        """Returns the next frame as (kind, id, message, payload), or None at the end of the connection."""
        prefix = self.stream.read(16)
        if len(prefix) < 16:
            return None
        size, header_bytes, kind, _, id_ = struct.unpack("<IIHHI", prefix)
        rest = self.stream.read(size - 12)
        message = message_of(NAMES[kind])()
        message.ParseFromString(rest[:header_bytes])
        return NAMES[kind], id_, message, rest[header_bytes:]

    def await_frame(self, id_, *kinds):
        """Returns the next frame with this id, and with one of `kinds`
        if any are given. Keeps other frames. Raises an ERROR."""
        for at, frame in enumerate(self.kept):
            if frame[1] == id_ and (not kinds or frame[0] in kinds):
                return self._checked(self.kept.pop(at))
        while True:
            frame = self.receive()
            if frame is None:
                raise ConnectionError("the node closed the connection")
            if frame[1] == id_ and (not kinds or frame[0] in kinds or frame[0] == "ERROR"):
                return self._checked(frame)
            self.kept.append(frame)

    @staticmethod
    def _checked(frame):
        if frame[0] == "ERROR":
            raise NativeError(frame[2])
        return frame

    def next_id(self):
        self.last_id += 1
        return self.last_id

    def ask(self, kind, message=None, payload=b"", **fields):
        """Sends a request and returns (message, payload) of its answer."""
        id_ = self.next_id()
        self.send(kind, id_, message, payload, **fields)
        _, _, answer, body = self.await_frame(id_)
        return answer, body

    def publish(self, topic, batch, partition=0, acks=None):
        """Publishes one batch with acknowledgement. Returns its part of PUBLISHED."""
        part = Messages.PublishPart(topic=topic, partition=partition, batch_bytes=len(batch))
        return self.ask("PUBLISH", Messages.Publish(acks=acks or Messages.ACKS_ALL, parts=[part]), batch)[0].parts[0]


def batches(payload):
    """Returns (base offset, record count, values) of each batch in
    the payload of a DELIVER. The batches must be uncompressed."""
    found = []
    while payload:
        base, length = struct.unpack_from(">qi", payload)
        batch, payload = payload[:12 + length], payload[12 + length:]
        count, = struct.unpack_from(">i", batch, 57)
        values, at = [], 61
        for _ in range(count):
            size, at = _varint(batch, at)
            end, at = at + size, at + 1
            for _ in range(2):  # times, offsets
                _, at = _varint(batch, at)
            key, at = _varint(batch, at)
            at += max(key, 0)
            value, at = _varint(batch, at)
            values.append(batch[at:at + value])
            at = end
        found.append((base, count, values))
    return found


def _varint(data, at):
    value, shift = 0, 0
    while True:
        byte = data[at]
        at += 1
        value |= (byte & 127) << shift
        if byte < 128:
            return value >> 1 ^ -(value & 1), at
        shift += 7


class Subscriber:
    """One subscription. It receives frames, counts its credit, and checks the order of the node's frames."""

    def __init__(self, client, records=1 << 20, bytes_=1 << 30, credit_back=True, **fields):
        self.client, self.id, self.credit_back = client, client.next_id(), credit_back
        self.records_left, self.bytes_left = records, bytes_
        self.partitions, self.next, self.generation = {}, {}, {}
        self.values, self.events = {}, []
        client.send("SUBSCRIBE", self.id, credit_records=records, credit_bytes=bytes_, **fields)
        subscribed = client.await_frame(self.id, "SUBSCRIBED")[2]
        for partition in subscribed.partitions:
            self._join(partition)

    def _join(self, partition):
        self.partitions[partition.handle] = partition
        self.next[partition.handle] = partition.offset
        self.generation[partition.handle] = 0
        self.values.setdefault((partition.topic, partition.partition), [])

    def handle(self, topic, partition=0):
        return next(h for h, p in self.partitions.items() if (p.topic, p.partition) == (topic, partition))

    def give(self, records, bytes_):
        self.records_left += records
        self.bytes_left += bytes_
        self.client.send("CREDIT", self.id, records=records, bytes=bytes_)

    def take(self):
        """Takes the next frame of the subscription."""
        kind, _, message, payload = self.client.await_frame(self.id)
        if kind == "DELIVER":
            self._delivered(message, payload)
        elif kind == "SUBSCRIPTION_EVENT":
            self.events.append(message)
            for partition in message.joined:
                self._join(partition)
            for reset in message.reset:
                assert self.next[reset.handle] == getattr(reset, "from"), (self.next, reset)
                self.next[reset.handle] = reset.to
        return kind, message

    def _delivered(self, message, payload):
        for part in message.parts:
            mine, payload = payload[:part.bytes], payload[part.bytes:]
            found = batches(mine)
            assert found[0][0] == part.base_offset
            for base, count, values in found:
                assert self.records_left > 0 and self.bytes_left > 0, "a batch beyond the credit"
                size = len(mine) if len(found) == 1 else 0
                self.records_left -= count
                if part.generation == self.generation[part.handle]:
                    skip = self.next[part.handle] - base
                    assert 0 <= skip < count, (self.next, base, count)
                    topic = self.partitions[part.handle]
                    self.values[(topic.topic, topic.partition)] += values[skip:]
                    self.next[part.handle] = base + count
                if self.credit_back:
                    self.give(count, size)
            self.bytes_left -= len(mine)

    def take_until(self, condition):
        while not condition():
            self.take()

    def of(self, topic, partition=0):
        return self.values.get((topic, partition), [])

    def seek(self, handle, at, value=0):
        self.generation[handle] += 1
        to = Messages.Position(at=at, value=value)
        part = Messages.Seek.Part(handle=handle, to=to, generation=self.generation[handle])
        self.client.send("SEEK", self.id, parts=[part])
        answer = None
        while answer is None:
            kind, message = self.take()
            answer = message.parts[0] if kind == "SOUGHT" else None
        if not answer.HasField("error"):
            self.next[handle] = answer.offset
        return answer

    def end(self):
        self.client.send("UNSUBSCRIBE", self.id)
        while self.take()[0] != "UNSUBSCRIBED":
            pass
