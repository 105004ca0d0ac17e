"""A Kafka client that encodes and decodes one or more versions of each API from a short description of its fields.

A field is a letter, with `NAME:` before it if a test reads it. The letters b, h, i, q, d and ? are those of `struct`.
The others are: s string, y bytes, u topic id, I array of int32, B array of int8, S array of strings. `[...]` is an array
of structures, `(...)` a structure, and `{...}` a structure that may be null. The values of a request follow its fields.
An `api` is a name in SHAPES, or a row of the same form.
"""
import functools
import re
import struct

from wire import Connection, Reader, request

_PARTS = "topics:[name:s parts:[%s]]"
_CONFIGS = "i [error:h s b name:s]"
_METADATA = "i [i s i s] s i topics:[error:h name:s id:u internal:? parts:[h i i i replicas:I I I] operations:i]"
_FETCHED = "parts:[i error:h end:q q q [q q] i records:y]"
_POSITIONS = _PARTS % "i offset:q s error:h"

# name: key, version, flexible, request, reply
SHAPES = {
    "Produce": (0, 3, False, "s h i [s [i y]]", _PARTS % "i error:h offset:q q" + " i"),
    "Produce v13": (0, 13, True, "s h i [u [i y]]", "topics:[name:u parts:[i error:h offset:q q q [i s] s]] i"),
    "Fetch": (1, 11, False, "i i i i b i i [s [i i q q i]] [s I] s", f"i error:h session:i topics:[name:s {_FETCHED}]"),
    "Fetch v13": (1, 13, True, "i i i i b i i [u [i i q i q i]] [u I] s", f"i error:h session:i topics:[name:u {_FETCHED}]"),
    "Fetch v18": (1, 18, True, "i i i b i i [u [i i q i q i]] [u I] s", f"i error:h session:i topics:[name:u {_FETCHED}]"),
    "ListOffsets": (2, 1, False, "i [s [i q]]", _PARTS % "i error:h q offset:q"),
    "ListOffsets v11": (2, 11, True, "i b [s [i i q]] i", "i " + _PARTS % "i error:h q offset:q i"),
    "Metadata": (3, 12, True, "[u s] ? ?", _METADATA),
    "Metadata v13": (3, 13, True, "[u s] ? ?", _METADATA + " error:h"),
    "Metadata v10": (3, 10, True, "[u s] ? ? ?", _METADATA + " operations:i"),
    "OffsetCommit": (8, 5, False, "s i s [s [i q s]]", "i " + _PARTS % "i error:h"),
    "OffsetFetch v1": (9, 1, False, "s [s I]", _POSITIONS),
    "OffsetFetch": (9, 3, False, "s [s I]", f"i {_POSITIONS} error:h"),
    "OffsetFetch v7": (9, 7, True, "s [s I] ?", "i " + _PARTS % "i offset:q i s error:h" + " error:h"),
    "OffsetFetch v8": (9, 8, True, "[s [s I]] ?", "i groups:[name:s topics:[topic:s [i q i s h]] error:h]"),
    "FindCoordinator v0": (10, 0, False, "s", "error:h i s i"),
    "FindCoordinator": (10, 4, True, "b S", "i [name:s i s i error:h s]"),
    "JoinGroup": (11, 2, False, "s i i s s [s y]", "i error:h generation:i s s member:s members:[s y]"),
    "Heartbeat": (12, 1, False, "s i s", "i error:h"),
    "LeaveGroup v1": (13, 1, False, "s s", "i error:h"),
    "LeaveGroup": (13, 3, False, "s [s s]", "i error:h [name:s s error:h]"),
    "SyncGroup": (14, 1, False, "s i s [s y]", "i error:h assignment:y"),
    "DescribeGroups": (15, 3, False, "S ?", "i groups:[error:h name:s state:s s s members:[s s s y y] operations:i]"),
    "ListGroups": (16, 4, True, "S", "i error:h [name:s s s]"),
    "SaslHandshake": (17, 1, False, "s", "error:h S"),
    "ApiVersions": (18, 0, False, "", "error:h apis:[key:h min:h max:h]"),
    "CreateTopics": (19, 5, True, "[s i h [i I] [s s]] i ?", "i topics:[name:s error:h s partitions:i h settings:[s s ? b ?]]"),
    "DeleteTopics": (20, 6, True, "[s u] i", "i topics:[name:s id:u error:h message:s]"),
    "DeleteRecords": (21, 0, False, "[s [i q]] i", "i " + _PARTS % "i q error:h"),
    "InitProducerId": (22, 0, False, "s i", "i error:h q h"),
    "OffsetForLeaderEpoch": (23, 2, False, "[s [i i i]]", "i " + _PARTS % "error:h i i end:q"),
    "AddPartitionsToTxn": (24, 2, False, "s q h [s I]", "i " + _PARTS % "i error:h"),
    "AddOffsetsToTxn": (25, 2, False, "s q h s", "i error:h"),
    "EndTxn": (26, 2, False, "s q h ?", "i error:h"),
    "TxnOffsetCommit": (28, 0, False, "s s q h [s [i q s]]", "i " + _PARTS % "i error:h"),
    "DescribeAcls": (29, 1, False, "b s b s s b b", "i error:h s resources:[b s b [s s b b]]"),
    "CreateAcls": (30, 1, False, "[b s b s s b b]", "i [error:h s]"),
    "DeleteAcls": (31, 1, False, "[b s b s s b b]", "i [error:h s [h s b s b s s b b]]"),
    "DescribeConfigs": (32, 0, False, "[b s S]", "i results:[error:h s b name:s settings:[s s ? ? ?]]"),
    "DescribeConfigs v1": (32, 1, False, "[b s S] ?", "i results:[error:h s b name:s settings:[key:s value:s ? source:b ? synonyms:[s s b]]]"),
    "AlterConfigs": (33, 0, False, "[b s [s s]] ?", _CONFIGS),
    "DescribeLogDirs": (35, 3, True, "[s I]", "i error:h directories:[h s topics:[topic:s [i q q ?]]]"),
    "SaslAuthenticate": (36, 0, False, "y", "error:h s y"),
    "CreatePartitions": (37, 0, False, "[s i [I]] i ?", "i [name:s error:h s]"),
    "DeleteGroups": (42, 0, False, "S", "i [name:s error:h]"),
    "ElectLeaders": (43, 1, False, "b [s I] i", "i error:h [s [i h s]]"),
    "ElectLeaders v0": (43, 0, False, "[s I] i", "i [name:s [i error:h s]]"),
    "IncrementalAlterConfigs": (44, 0, False, "[b s [s b s]] ?", _CONFIGS),
    "AlterPartitionReassignments": (45, 0, True, "i [s [i I]]", "i error:h s topics:[s parts:[i code:h s]]"),
    "ListPartitionReassignments": (46, 0, True, "i [s I]", "i error:h s [s [i I I I]]"),
    "OffsetDelete": (47, 0, False, "s [s [i]]", "error:h i " + _PARTS % "i error:h"),
    "DescribeClientQuotas": (48, 0, False, "[s b s] ?", "i error:h s [[s s] [s d]]"),
    "AlterClientQuotas": (49, 0, False, "[[s s] [s d ?]] ?", "i [error:h s [s s]]"),
    "DescribeUserScramCredentials": (50, 0, True, "[s]", "i error:h s [s h s [b i]]"),
    "AlterUserScramCredentials": (51, 0, True, "[s b] [s b i y y]", "i [s error:h s]"),
    "DescribeQuorum": (55, 1, True, "[s [i]]", "error:h " + _PARTS % "i error:h leader:i i end:q voters:[id:i end:q q q] observers:[id:i q q q]"),
    "DescribeCluster": (60, 0, True, "?", "i error:h s s i [i s i s] operations:i"),
    "DescribeProducers": (61, 0, True, "[s I]", "i " + _PARTS % "i error:h s [q i i q i q]"),
    "DescribeTransactions": (65, 0, True, "S", "i states:[error:h name:s state:s i q q h topics:[topic:s I]]"),
    "ListTransactions": (66, 0, True, "S [q]", "i error:h S states:[name:s q state:s]"),
    "ConsumerGroupHeartbeat": (68, 1, True, "s s i s s i S s s [u I]", "i error:h s s epoch:i i assignment:{topics:[id:u I]}"),
    "ConsumerGroupDescribe": (69, 0, True, "S ?", "i groups:[error:h message:s name:s s i i s "
                              "members:[s s s i s s S s ([u s I]) ([u s I])] operations:i]"),
    "ListConfigResources": (74, 1, True, "B", "i error:h resources:[resource:s b]"),
    "DescribeTopicPartitions": (75, 0, True, "[s] i {s i}",
                                "i topics:[error:h name:s id:u ? parts:[h i i i I I I I I] operations:i] {s i}"),
    "ShareGroupHeartbeat": (76, 1, True, "s s i s S", "i error:h message:s s epoch:i i assignment:{topics:[id:u parts:I]}"),
    "ShareGroupDescribe": (77, 1, True, "S ?", "i groups:[error:h s name:s state:s i i s members:[id:s s i s s topics:S ([u s I])] i]"),
    "ShareFetch": (78, 2, True, "s s i i i i i i b ? [u [i [q q B]]] [u I]", "i error:h s lease:i topics:[name:u parts:[index:i error:h s "
                   "acknowledged:h s leader:(id:i i) records:y acquired:[first:q last:q attempt:h]]] [i s i s]"),
    "ShareAcknowledge": (79, 2, True, "s s i ? [u [i [q q B]]]", "i error:h s lease:i topics:[name:u parts:[i error:h s (i i)]] [i s i s]"),
    "DescribeShareGroupOffsets": (90, 1, True, "[s [s I]]", "i groups:[s topics:[name:s u parts:[i start:q i lag:q error:h s]] error:h s]"),
    "AlterShareGroupOffsets": (91, 0, True, "s [s [i q]]", "i error:h s [name:s u [i error:h s]]"),
    "DeleteShareGroupOffsets": (92, 0, True, "s [s]", "i error:h s [name:s u error:h s]"),
}


@functools.cache
def _fields(shape):
    """Returns a list of (name, letter or bracket, inner fields)."""
    stack = [[]]
    for name, kind in re.findall(r"(?:(\w+):)?(\S)", shape):
        if kind in "]})":
            stack.pop()
            continue
        inner = [] if kind in "[{(" else None
        stack[-1].append((name or len(stack[-1]), kind, inner))
        if inner is not None:
            stack.append(inner)
    return stack[0]


def _length(value, form, flexible):
    size = -1 if value is None else len(value)
    if not flexible:
        return struct.pack(">" + form, size)
    size += 1
    return bytes([size]) if size < 128 else bytes([size & 127 | 128, size >> 7])


def _encode_field(kind, inner, value, flexible):
    if kind in "sy":
        data = value.encode() if isinstance(value, str) else value
        return _length(data, "h" if kind == "s" else "i", flexible) + (data or b"")
    if kind in "[IBS":
        items = (_encode(inner, item, flexible) if inner else _encode_field(kind.lower(), None, item, flexible)
                 for item in value or ())
        return _length(value, "i", flexible) + b"".join(items)
    if kind == "{":
        return b"\xff" if value is None else b"\1" + _encode(inner, value, flexible)
    return value if kind == "u" else struct.pack(">" + kind, value)


def _encode(fields, values, flexible):
    return b"".join(_encode_field(kind, inner, value, flexible)
                    for (_, kind, inner), value in zip(fields, values, strict=True)) + b"\0" * flexible


def _decode_field(kind, inner, reader):
    if kind == "s":
        return reader.text()
    if kind in "yu":
        return reader.take(16 if kind == "u" else max(0, reader.count()))
    if kind in "[IBS":
        return [_decode(inner, reader) if inner else _decode_field(kind.lower(), None, reader) for _ in range(reader.count())]
    if kind in "{(":
        return _decode(inner, reader) if kind == "(" or reader.number("b") > 0 else None
    return reader.number(kind)


def _decode(fields, reader):
    decoded = {name: _decode_field(kind, inner, reader) for name, kind, inner in fields}
    reader.tags()
    return decoded


@functools.lru_cache(maxsize=64)
def _reply(api, body):
    """Many users get the same long reply, so the cache saves most of the time of a test."""
    _, _, flexible, _, shape = SHAPES.get(api, api)
    reader = Reader(body, flexible)
    reader.tags()
    reply = _decode(_fields(shape), reader)
    if reader.at != len(body):
        raise AssertionError(f"the reply to {api} has {len(body)} bytes, and its fields have {reader.at}")
    return reply, _answers(reply)


def _answers(reply):
    found = {}

    def visit(part, name):
        name = part.get("name", name)
        if "name" in part or "error" in part:
            found.setdefault(name, set()).add(part.get("error"))
        for value in part.values():
            for item in value if isinstance(value, list) else ():
                if isinstance(item, dict):
                    visit(item, name)

    visit(reply, None)
    codes = {name: sorted(errors - {None}) or [0] for name, errors in found.items()}
    codes = {name: errors[0] if len(errors) == 1 else tuple(errors) for name, errors in codes.items()}
    whole = codes.pop(None, 0)
    return whole or codes


def frame_of(api, *values):
    key, version, flexible, shape, _ = SHAPES.get(api, api)
    return request(key, version, _encode(_fields(shape), values, flexible), tags=b"\0" * flexible)


class KafkaClient(Connection):
    def logged_in(self, user, secret):
        """Logs in with PLAIN. Returns this client, or None if the node refuses."""
        refused = self.ask("SaslHandshake", "PLAIN")["error"] or self.ask("SaslAuthenticate", f"\0{user}\0{secret}")["error"]
        return None if refused else self

    def take(self, api):
        """Returns the next reply as a dictionary."""
        return _reply(api, self.reply()[1])[0]

    def take_answers(self, api):
        """Returns the next reply's error for the whole request. Without one, it returns the error of each name."""
        return _reply(api, self.reply()[1])[1]

    def ask(self, api, *values):
        self.send(frame_of(api, *values))
        return self.take(api)

    def answers(self, api, *values):
        self.send(frame_of(api, *values))
        return self.take_answers(api)
