"""Members of consumer groups in a few lines, thousands in one process: Kafka's classic protocol, and the new one (KIP-848).

They behave like Kafka's clients with default settings: a classic member sends a heartbeat every 3 s, a new one when the
broker says, and both commit their positions every 5 s. One thread runs them all.
"""
# mypy: disallow-untyped-defs
import collections
import heapq
import selectors
import socket
import struct
import time
from collections.abc import Callable

import wire

OFFSET_COMMIT, JOIN_GROUP, HEARTBEAT, SYNC_GROUP, CONSUMER_HEARTBEAT = 8, 11, 12, 14, 68
REBALANCE_IN_PROGRESS = 27
CLASSIC_BEAT_S, COMMIT_S = 3.0, 5.0

Reply = Callable[[bytes], None]


def data(content: bytes) -> bytes:
    return struct.pack(">i", len(content)) + content


def commit_frame(group: str, generation: int, member: str, topic: str, positions: dict[int, int]) -> bytes:
    return wire.request(OFFSET_COMMIT, 2, wire.string(group) + struct.pack(">i", generation) + wire.string(member) +
                        struct.pack(">qi", -1, 1) + wire.string(topic) + struct.pack(">i", len(positions)) +
                        b"".join(struct.pack(">iqh", partition, offset, 0) for partition, offset in positions.items()))


class Loop:
    """Runs connections and timers in one thread."""

    def __init__(self) -> None:
        self.selector = selectors.DefaultSelector()
        self.timers: list[tuple[float, int, Callable[[], None]]] = []
        self.count = 0

    def after(self, seconds: float, work: Callable[[], None]) -> None:
        self.count += 1
        heapq.heappush(self.timers, (time.monotonic() + seconds, self.count, work))

    def run(self, until: Callable[[], bool], limit_s: float) -> float:
        """Returns the seconds that it took."""
        begin = time.monotonic()
        while not until():
            now = time.monotonic()
            if now - begin > limit_s:
                raise SystemExit(f"bench: the members are not ready after {limit_s} s")
            while self.timers and self.timers[0][0] <= now:
                heapq.heappop(self.timers)[2]()
            wait = min(0.05, self.timers[0][0] - now) if self.timers else 0.05
            for key, _ in self.selector.select(max(0.0, wait)):
                key.data()
        return time.monotonic() - begin


class Member:
    """A connection whose replies come in order."""

    def __init__(self, loop: Loop, port: int, group: str, topic: str) -> None:
        self.loop, self.group, self.topic = loop, group, topic
        self.socket = socket.create_connection(("127.0.0.1", port))
        self.received = b""
        self.waiting: collections.deque[Reply] = collections.deque()
        self.member, self.generation = "", 0
        self.partitions: set[int] = set()
        loop.selector.register(self.socket, selectors.EVENT_READ, self.readable)

    def ask(self, frame: bytes, reply: Reply) -> None:
        self.waiting.append(reply)
        self.socket.sendall(frame)

    def readable(self) -> None:
        self.received += self.socket.recv(1 << 20)
        while len(self.received) >= 4:
            size, = struct.unpack_from(">i", self.received)
            if len(self.received) < 4 + size:
                return
            body, self.received = self.received[8:4 + size], self.received[4 + size:]
            self.waiting.popleft()(body)

    def commit_later(self) -> None:
        self.loop.after(COMMIT_S, self.commit)

    def commit(self) -> None:
        if self.partitions:
            positions = b"".join(struct.pack(">iqi", partition, 0, -1) + compact(b"") + b"\0" for partition in self.partitions)
            self.ask(wire.request(OFFSET_COMMIT, 9, compact(self.group.encode()) + struct.pack(">i", self.generation) +
                                  compact(self.member.encode()) + compact(None) + length(2) + compact(self.topic.encode()) +
                                  length(len(self.partitions) + 1) + positions + b"\0\0", tags=b"\0"), self.committed)
        self.commit_later()

    def committed(self, body: bytes) -> None:
        error, = struct.unpack(">h", body[-5:-3])
        if error:
            raise SystemExit(f"bench: OffsetCommit: error {error}")


class ClassicMember(Member):
    """The leader gives each member the same number of partitions."""

    def __init__(self, loop: Loop, port: int, group: str, topic: str, partitions: int) -> None:
        super().__init__(loop, port, group, topic)
        self.all_partitions = partitions
        self.join()

    def join(self) -> None:
        subscription = struct.pack(">hi", 0, 1) + wire.string(self.topic) + struct.pack(">i", -1)
        self.partitions = set()
        self.ask(wire.request(JOIN_GROUP, 3, wire.string(self.group) + struct.pack(">ii", 45_000, 300_000) +
                              wire.string(self.member) + wire.string("consumer") + struct.pack(">i", 1) +
                              wire.string("range") + data(subscription)), self.joined)

    def joined(self, body: bytes) -> None:
        reader = wire.Reader(body)
        _, error, self.generation = reader.number("i"), reader.number("h"), reader.number("i")
        if error:
            raise SystemExit(f"bench: JoinGroup: error {error}")
        _, leader, self.member = (reader.take(reader.number("h")).decode() for _ in range(3))
        assignments = b""
        count = reader.number("i")
        for nth in range(count):
            name = reader.take(reader.number("h"))
            reader.take(reader.number("i"))
            mine = range(nth, self.all_partitions, count)
            assignments += struct.pack(">h", len(name)) + name + data(
                struct.pack(">hi", 0, 1) + wire.string(self.topic) + struct.pack(f">i{len(mine)}i", len(mine), *mine) +
                struct.pack(">i", -1))
        self.ask(wire.request(SYNC_GROUP, 1, wire.string(self.group) + struct.pack(">i", self.generation) +
                              wire.string(self.member) + struct.pack(">i", count if leader == self.member else 0) +
                              (assignments if leader == self.member else b"")), self.synced)

    def synced(self, body: bytes) -> None:
        reader = wire.Reader(body)
        _, error, size = reader.number("i"), reader.number("h"), reader.number("i")
        if error == REBALANCE_IN_PROGRESS:
            return self.join()
        if error or size <= 0:
            raise SystemExit(f"bench: SyncGroup: error {error}")
        reader.take(6)
        reader.take(reader.number("h"))
        self.partitions = set(struct.unpack(f">{reader.number('i')}i", reader.data[reader.at:-4]))
        self.loop.after(CLASSIC_BEAT_S, self.beat)

    def beat(self) -> None:
        self.ask(wire.request(HEARTBEAT, 1, wire.string(self.group) + struct.pack(">i", self.generation) +
                              wire.string(self.member)), self.beaten)

    def beaten(self, body: bytes) -> None:
        if struct.unpack_from(">h", body, 4)[0] == REBALANCE_IN_PROGRESS:
            return self.join()
        self.loop.after(CLASSIC_BEAT_S, self.beat)


def compact(content: bytes | None) -> bytes:
    """Bytes or a text of the flexible format, of up to 126 bytes."""
    return b"\0" if content is None else bytes([len(content) + 1]) + content


def length(count: int) -> bytes:
    out = b""
    while count > 127:
        out, count = out + bytes([count & 127 | 128]), count >> 7
    return out + bytes([count])


class ConsumerMember(Member):
    """The broker gives it partitions."""

    def __init__(self, loop: Loop, port: int, group: str, topic: str) -> None:
        super().__init__(loop, port, group, topic)
        self.topic_id = bytes(16)
        self.beat()

    def beat(self) -> None:
        joins = self.generation == 0
        owned = b"\1"
        if self.partitions:
            owned = b"\2" + self.topic_id + length(len(self.partitions) + 1) + struct.pack(
                f">{len(self.partitions)}i", *self.partitions) + b"\0"
        self.ask(wire.request(CONSUMER_HEARTBEAT, 0, compact(self.group.encode()) + compact(self.member.encode()) +
                              struct.pack(">i", self.generation) + compact(None) + compact(None) +
                              struct.pack(">i", 300_000 if joins else -1) +
                              (b"\2" + compact(self.topic.encode()) if joins else b"\0") + compact(None) + owned + b"\0",
                              tags=b"\0"), self.beaten)

    def beaten(self, body: bytes) -> None:
        reader = wire.Reader(body[1:], flexible=True)
        _, error = reader.number("i"), reader.number("h")
        if error:
            raise SystemExit(f"bench: ConsumerGroupHeartbeat: error {error}")
        reader.take(max(0, reader.unsigned() - 1))
        self.member = reader.take(reader.unsigned() - 1).decode() or self.member
        self.generation, interval_ms = reader.number("i"), reader.number("i")
        if reader.number("b") < 0:
            return self.loop.after(interval_ms / 1000, self.beat)
        partitions: set[int] = set()
        for _ in range(reader.unsigned() - 1):
            self.topic_id = reader.take(16)
            count = reader.unsigned() - 1
            partitions |= set(struct.unpack(f">{count}i", reader.take(4 * count)))
            reader.take(1)
        changed, self.partitions = partitions != self.partitions, partitions
        # A client tells at once that it has given partitions up, or taken them.
        self.loop.after(0 if changed else interval_ms / 1000, self.beat)
