#!/usr/bin/env python3
"""Makes the foreign bytes with which tests/protocol/kafka/foreign_vectors_test.cc compares our codec.

Our codec is symmetric, so a round trip through it can't detect a field that is missing, too
wide or in the wrong place. Therefore two independent implementations write these frames:
kafka-python writes Produce 0-2, ListOffsets 0 and DescribeConfigs 0, which kio does not have, and kio
writes all others. The result is committed. Run this again only to add an API or a version:

    python3 -m venv venv && venv/bin/pip install kio==0.6.5 kafka-python==3.0.12 && venv/bin/python generate.py

Each API gets one file. A vector is a line `request|response API VERSION VARIANT HEX` (the frame without its length:
header and body) followed by one line `  PATH=VALUE` for each field, named as in Apache Kafka's message definitions.
Variants: full (all set, arrays of two), sparse (arrays of one, nulls, defaults for tagged fields), empty (no elements).
"""

import dataclasses
import datetime
import importlib
import io
import pathlib
import sys
import types
import typing
import uuid

from kafka.protocol.old import admin as old_admin
from kafka.protocol.old import api as old_api
from kafka.protocol.old import list_offsets as old_list_offsets
from kafka.protocol.old import produce as old_produce
from kio.schema.errors import ErrorCode
from kio.serial import entity_writer
from kio.serial._introspect import get_field_tag
from kio.static.primitive import i32Timedelta, i64Timedelta

APIS = {  # name: (key, first version, last version)
    "produce": (0, 0, 13),
    "fetch": (1, 4, 18),
    "list_offsets": (2, 0, 11),
    "metadata": (3, 0, 13),
    "offset_commit": (8, 2, 9),
    "offset_fetch": (9, 1, 9),
    "find_coordinator": (10, 0, 6),
    "join_group": (11, 0, 9),
    "heartbeat": (12, 0, 4),
    "leave_group": (13, 0, 5),
    "sync_group": (14, 0, 5),
    "describe_groups": (15, 0, 6),
    "list_groups": (16, 0, 5),
    "sasl_handshake": (17, 0, 1),
    "api_versions": (18, 0, 4),
    "create_topics": (19, 2, 7),
    "delete_topics": (20, 1, 6),
    "delete_records": (21, 0, 2),
    "init_producer_id": (22, 0, 5),
    "offset_for_leader_epoch": (23, 2, 4),
    "add_partitions_to_txn": (24, 0, 3),
    "add_offsets_to_txn": (25, 0, 4),
    "end_txn": (26, 0, 5),
    "txn_offset_commit": (28, 0, 5),
    "describe_acls": (29, 1, 3),
    "create_acls": (30, 1, 3),
    "delete_acls": (31, 1, 3),
    "describe_configs": (32, 0, 4),
    "alter_configs": (33, 0, 2),
    "describe_log_dirs": (35, 1, 4),
    "sasl_authenticate": (36, 0, 2),
    "create_partitions": (37, 0, 3),
    "delete_groups": (42, 0, 2),
    "elect_leaders": (43, 0, 2),
    "incremental_alter_configs": (44, 0, 1),
    "alter_partition_reassignments": (45, 0, 0),
    "list_partition_reassignments": (46, 0, 0),
    "offset_delete": (47, 0, 0),
    "describe_client_quotas": (48, 0, 1),
    "alter_client_quotas": (49, 0, 1),
    "describe_user_scram_credentials": (50, 0, 0),
    "alter_user_scram_credentials": (51, 0, 0),
    "describe_quorum": (55, 0, 2),
    "describe_cluster": (60, 0, 2),
    "describe_producers": (61, 0, 0),
    "describe_transactions": (65, 0, 0),
    "list_transactions": (66, 0, 2),
    "consumer_group_heartbeat": (68, 0, 1),
    "consumer_group_describe": (69, 0, 1),
    "list_config_resources": (74, 0, 1),
    "describe_topic_partitions": (75, 0, 0),
    "share_group_heartbeat": (76, 1, 1),
    "share_group_describe": (77, 1, 1),
    "share_fetch": (78, 1, 2),
    "share_acknowledge": (79, 1, 2),
    "describe_share_group_offsets": (90, 0, 1),
    "alter_share_group_offsets": (91, 0, 0),
    "delete_share_group_offsets": (92, 0, 0),
}
VARIANTS = ("full", "sparse", "empty")


class Values:
    """Makes a new value for each field. All values of a frame differ, so that the test notices two swapped fields."""

    def __init__(self):
        self.count = 0

    def make(self, kafka_type, name):
        self.count += 1
        n = self.count
        match kafka_type:
            case "int8":
                return n % 100 + 1
            case "int16":
                return 0x0100 + n
            case "uint16":
                return 0x8100 + n
            case "int32" | "timedelta_i32":
                return 0x01020300 + n
            case "timedelta_i64":
                return 0x0102030405 + n  # kio counts in microseconds
            case "int64":
                return 0x0102030405060700 + n if n % 2 else -0x0102030405060700 - n
            case "float64":
                return 1000.25 + n
            case "datetime_i64":
                return 1_700_000_000_000 + n
            case "bool":
                return n % 2 == 0
            case "error_code":
                return n % 80 + 1
            case "string":
                return f"{name}-\u00fc-{n}"
            case "records" | "bytes":
                return bytes((n + i) % 256 for i in range(130 + n))
            case "uuid":
                return uuid.UUID(bytes=bytes((n * 7 + i) % 256 for i in range(16)))
        raise SystemExit(f"no value for {kafka_type}")


def kafka_name(field, kafka_type):
    name = field.name.replace("v3_and_below", "").strip("_")  # Sluice has no later version of AddPartitionsToTxn
    return name + "_ms" if kafka_type in ("timedelta_i32", "timedelta_i64", "datetime_i64") else name


def to_kio(kafka_type, value):
    if kafka_type == "timedelta_i32":
        return i32Timedelta.parse(datetime.timedelta(milliseconds=value))
    if kafka_type == "timedelta_i64":
        return i64Timedelta.parse(datetime.timedelta(milliseconds=value))
    if kafka_type == "datetime_i64":
        return datetime.datetime.fromtimestamp(value // 1000, datetime.UTC) + datetime.timedelta(milliseconds=value % 1000)
    if kafka_type == "error_code":
        return ErrorCode(value)
    return value


def text_of(value):
    """Returns a value in the format of the vector file."""
    if value is None:
        return "null"
    if isinstance(value, bool):
        return str(int(value))
    if isinstance(value, uuid.UUID):
        return value.hex
    if isinstance(value, bytes):
        return value.hex()
    return str(value)


def build(entity, variant, values, path, lines):
    """Returns an instance of the kio class `entity`. Appends the values of its fields to `lines`."""
    hints = typing.get_type_hints(entity)
    arguments = {}
    for field in dataclasses.fields(entity):
        tag = get_field_tag(field)
        hint = hints[field.name]
        kafka_type = field.metadata.get("kafka_type")
        options = typing.get_args(hint) if isinstance(hint, types.UnionType) else (hint,)
        may_be_null = type(None) in options and kafka_type not in ("uuid", "datetime_i64")
        hint = next(o for o in options if o is not type(None))
        is_array = typing.get_origin(hint) is tuple
        here = f"{path}{kafka_name(field, kafka_type)}"

        if variant != "full" and (tag is not None or may_be_null):
            if tag is None:
                arguments[field.name] = None
                lines.append(f"{here}=null")
            continue  # a tagged field keeps its default, and is not written
        if is_array:
            element = typing.get_args(hint)[0]
            count = {"full": 2, "sparse": 1, "empty": 0}[variant]
            lines.append(f"{here}.size={count}")
            items = []
            for i in range(count):
                if dataclasses.is_dataclass(element):
                    items.append(build(element, variant, values, f"{here}[{i}].", lines))
                else:
                    value = values.make(kafka_type, field.name)
                    items.append(to_kio(kafka_type, value))
                    lines.append(f"{here}[{i}]={text_of(value)}")
            arguments[field.name] = tuple(items)
        elif dataclasses.is_dataclass(hint):
            arguments[field.name] = build(hint, variant, values, here + ".", lines)
        else:
            value = values.make(kafka_type, field.name)
            if kafka_type == "bool" and tag is not None:
                value = True  # the default would not be written
            arguments[field.name] = to_kio(kafka_type, value)
            lines.append(f"{here}={text_of(value)}")
    return entity(**arguments)


def encode(instance):
    with io.BytesIO() as buffer:
        entity_writer(type(instance))(buffer, instance)
        return buffer.getvalue()


def header_of(entity, kind, key, version, variant, lines):
    schema = entity.__header_schema__
    correlation_id = 0x0A0B0C00 + version
    lines.append(f"correlation_id={correlation_id}")
    if kind == "response":
        return encode(schema(correlation_id=correlation_id))
    client_id = None if variant == "sparse" else f"foreign-{variant}"
    lines.append(f"client_id={text_of(client_id)}")
    return encode(schema(request_api_key=key, request_api_version=version, correlation_id=correlation_id,
                         client_id=client_id))


def by_kio(name, key, version, kind, variant):
    module = importlib.import_module(f"kio.schema.{name}.v{version}.{kind}")
    entity = next(c for c in vars(module).values()
                  if dataclasses.is_dataclass(c) and c.__module__ == module.__name__
                  and c.__type__.name == kind)
    lines = []
    header = header_of(entity, kind, key, version, variant, lines)
    return header + encode(build(entity, variant, Values(), "", lines)), lines


class OldFrame:
    """A frame that is built with kafka-python's hand-written
    schemas. Its fields are made in order and recorded as lines."""

    def __init__(self, variant):
        self.values, self.lines, self.variant = Values(), [], variant
        self.count = {"full": 2, "sparse": 1, "empty": 0}[variant]

    def header(self, kind, key, version):
        correlation_id = 0x0A0B0C00 + version
        self.lines.append(f"correlation_id={correlation_id}")
        if kind == "response":
            return old_api.ResponseHeader(correlation_id).encode()
        client_id = None if self.variant == "sparse" else f"foreign-{self.variant}"
        self.lines.append(f"client_id={text_of(client_id)}")
        return old_api.RequestHeader(key, version, correlation_id, client_id).encode()

    def field(self, path, kafka_type, nullable=False):
        made = None if nullable and self.variant != "full" else self.values.make(kafka_type, path.rsplit(".")[-1])
        self.lines.append(f"{path}={text_of(made)}")
        return made

    def array(self, path, make):
        """Returns the results of `make` for the path of each element."""
        self.lines.append(f"{path}.size={self.count}")
        return [make(f"{path}[{n}]") for n in range(self.count)]


def produce_by_kafka_python(version, kind, variant):
    frame = OldFrame(variant)
    header = frame.header(kind, 0, version)
    if kind == "request":
        acks, timeout = frame.field("acks", "int16"), frame.field("timeout_ms", "int32")

        def partition_data(path):
            return frame.field(path + ".index", "int32"), frame.field(path + ".records", "records", nullable=True)

        topics = frame.array("topic_data", lambda path: (frame.field(path + ".name", "string"),
                                                         frame.array(path + ".partition_data", partition_data)))
        body = old_produce.ProduceRequest[version](required_acks=acks, timeout=timeout, topics=topics)
        return header + body.encode(), frame.lines

    def partition_response(path):
        fields = [frame.field(path + ".index", "int32"), frame.field(path + ".error_code", "error_code"),
                  frame.field(path + ".base_offset", "int64")]
        if version >= 2:
            fields.append(frame.field(path + ".log_append_time_ms", "int64"))
        return tuple(fields)

    arguments = {"topics": frame.array("responses", lambda path: (frame.field(path + ".name", "string"),
                                                                  frame.array(path + ".partition_responses", partition_response)))}
    if version >= 1:
        arguments["throttle_time_ms"] = frame.field("throttle_time_ms", "int32")
    return header + old_produce.ProduceResponse[version](**arguments).encode(), frame.lines


def describe_configs_by_kafka_python(version, kind, variant):
    frame = OldFrame(variant)
    header = frame.header(kind, 32, version)
    if kind == "request":
        def resource(path):
            kind_and_name = frame.field(path + ".resource_type", "int8"), frame.field(path + ".resource_name", "string")
            if variant == "full":
                return *kind_and_name, frame.array(path + ".configuration_keys", lambda at: frame.field(at, "string"))
            frame.lines.append(f"{path}.configuration_keys=null")
            return *kind_and_name, None

        body = old_admin.DescribeConfigsRequest[version](resources=frame.array("resources", resource))
        return header + body.encode(), frame.lines

    def config(path):
        return (frame.field(path + ".name", "string"), frame.field(path + ".value", "string", nullable=True),
                frame.field(path + ".read_only", "bool"), frame.field(path + ".is_default", "bool"),
                frame.field(path + ".is_sensitive", "bool"))

    def result(path):
        return (frame.field(path + ".error_code", "error_code"), frame.field(path + ".error_message", "string", nullable=True),
                frame.field(path + ".resource_type", "int8"), frame.field(path + ".resource_name", "string"),
                frame.array(path + ".configs", config))

    throttle = frame.field("throttle_time_ms", "int32")
    body = old_admin.DescribeConfigsResponse[version](throttle_time_ms=throttle, results=frame.array("results", result))
    return header + body.encode(), frame.lines


def list_offsets_by_kafka_python(version, kind, variant):
    frame = OldFrame(variant)
    header = frame.header(kind, 2, version)

    def partition(path):
        index = frame.field(path + ".partition_index", "int32")
        if kind == "request":
            return index, frame.field(path + ".timestamp", "int64"), frame.field(path + ".max_num_offsets", "int32")
        return (index, frame.field(path + ".error_code", "error_code"),
                frame.array(path + ".old_style_offsets", lambda at: frame.field(at, "int64")))

    arguments = {"replica_id": frame.field("replica_id", "int32")} if kind == "request" else {}
    topics = frame.array("topics", lambda path: (frame.field(path + ".name", "string"), frame.array(path + ".partitions", partition)))
    message = old_list_offsets.ListOffsetsRequest if kind == "request" else old_list_offsets.ListOffsetsResponse
    body = message[version](topics=topics, **arguments)
    return header + body.encode(), frame.lines


def main():
    folder = pathlib.Path(__file__).parent
    total = 0
    for name, (key, first, last) in APIS.items():
        out = [f"# Foreign bytes of {name}, made by generate.py. Do not edit."]
        for version in range(first, last + 1):
            for kind in ("request", "response"):
                for variant in VARIANTS:
                    if name == "produce" and version < 3:
                        frame, lines = produce_by_kafka_python(version, kind, variant)
                    elif name == "list_offsets" and version < 1:
                        frame, lines = list_offsets_by_kafka_python(version, kind, variant)
                    elif name == "describe_configs" and version < 1:
                        frame, lines = describe_configs_by_kafka_python(version, kind, variant)
                    else:
                        frame, lines = by_kio(name, key, version, kind, variant)
                    out.append(f"{kind} {key} {version} {variant} {frame.hex()}")
                    out.extend("  " + line for line in lines)
                    total += 1
        (folder / f"{name}.txt").write_text("\n".join(out) + "\n", encoding="utf-8")
    print(f"{total} vectors of {len(APIS)} APIs", file=sys.stderr)


if __name__ == "__main__":
    main()
