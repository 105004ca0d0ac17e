"""The browser decodes values: with the schemas of a registry, with a file, or by guessing."""
import base64
import gzip
import json
import struct

import clients
from broker import wait_until
from browser import PageTest
from wire import varint

AVRO = json.dumps({"type": "record", "name": "Order", "namespace": "shop", "fields": [
    {"name": "id", "type": "long"}, {"name": "note", "type": ["null", "string"]}, {"name": "sizes", "type": {"type": "array", "items": "double"}},
    {"name": "state", "type": {"type": "enum", "name": "State", "symbols": ["NEW", "PAID"]}}, {"name": "next", "type": ["null", "Order"]}]})
AVRO_VALUE = varint(2**62 + 1) + varint(1) + varint(3) + "né".encode() + varint(1) + struct.pack("<d", 1.5) + varint(0) + varint(1) + varint(0)
PROTO = 'syntax = "proto3"; message Other {} message Order { sint64 id = 1; string note = 2; repeated int32 sizes = 3; State state = 4; }' \
        " enum State { NEW = 0; PAID = 1; }"
PROTO_VALUE = b"\x08" + varint(2**62 + 1) + b"\x12\x02hi\x1a\x02\x07\x08\x20\x01"
ID = '"id": 4611686018427387905'


def framed(schema, value):
    return b"\0" + struct.pack(">I", schema) + value


class Values(PageTest):
    def show(self, value, *texts):
        offset = self.api.post("records/send", topic="t", value_base64=base64.b64encode(value).decode())["offset"]
        self.open(f"records?topic=t&record=0:{offset}", f"offset {offset}", *texts)

    def setUp(self):
        super().setUp()
        self.topic("t", "--partitions", "1", "--set", "max.message.bytes=3000000")

    def test_the_schemas_of_a_registry(self):
        self.send_records("_schemas", *({"key": json.dumps({"keytype": "SCHEMA"}), "value": json.dumps({"subject": "t-value", "id": nth} | schema)}
                                        for nth, schema in ((1, {"schema": AVRO}), (2, {"schema": PROTO, "schemaType": "PROTOBUF"}),
                                                            (3, {"schema": "{}", "schemaType": "JSON"}))))
        self.show(framed(1, AVRO_VALUE), "Avro (schema 1)", ID, '"né"', "1.5", '"PAID"')
        self.show(framed(2, varint(1) + varint(1) + PROTO_VALUE), "Protobuf (schema 2, Order)", ID, '"note": "hi"', '"PAID"')
        self.show(framed(3, b'{"a":1.10}'), "JSON (schema 3)", '"a": 1.10')
        self.show(framed(9, b"x"), "Schema 9 is missing")
        self.show(framed(1, AVRO_VALUE[:5]), "Not decoded")
        self.show(framed(1, varint(1) + varint(0) + varint(2**40)), "Not decoded")
        self.show(framed(1, (varint(1) + varint(0) * 3 + varint(1)) * 20_000), "Not decoded")

    def test_files_of_schemas_as_editors_save_them(self):
        self.show(PROTO_VALUE)
        self.page.click("Protobuf")
        self.page.sees("field numbers", '"2": "hi"')
        for name, text, value in (("order.proto", PROTO.replace("message Other {}", "// orders\n"), PROTO_VALUE), ("order.avsc", AVRO, AVRO_VALUE)):
            (self.scratch / name).write_text("\ufeff" + text + "\n", newline="\r\n")
            self.show(value, "Open a schema")
            self.page.find("input[type=file]").send_keys(str(self.scratch / name))
            self.page.sees(f"({name}", ID)

    def test_gzip_and_large_values(self):
        self.show(gzip.compress(b'{"a": 1}'), "gzip (guessed, JSON inside)", '"a": 1')
        self.show(gzip.compress(b"line\n" * (20 << 20)), "the first 10 MiB")
        value = bytes(range(1, 256)) * 9000
        clients.produce(self.node, "t", [value], message_max_bytes=3_000_000)
        self.open("records?topic=t&record=0:2", "first 1.0 MiB of 2.2 MiB")
        self.page.click("Download")
        file = self.page.directory / "t-0-2.value"
        wait_until(lambda: file.exists() and file.read_bytes() == value, "the file has the whole value")
