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
        self.page.choose("Format of the value", "Protobuf")
        self.page.sees("field numbers", '"2": "hi"')
        for name, text, value in (("order.proto", PROTO.replace("message Other {}", "// orders\n"), PROTO_VALUE), ("order.avsc", AVRO, AVRO_VALUE)):
            (self.scratch / name).write_text("\ufeff" + text + "\n", newline="\r\n")
            self.show(value, "Download")
            self.page.find("input[type=file]").send_keys(str(self.scratch / name))
            self.page.sees(f"({name}", ID)

    def test_imports_options_and_googles_types(self):
        files = {"order.proto": """syntax = "proto3"; import "common/price.proto"; option (a.b) = { c: ["];"] }; // don't
                     message Order { common.Price price = 1 [(meta) = { params: [{ key: "a" }, { key: "b" }] }]; bool paid = 2; optional int32 unset = 3;
                         google.protobuf.DoubleValue rate = 4; google.protobuf.Timestamp at = 5; google.protobuf.Any more = 6; }""",
                 "price.proto": 'edition = "2023"; package common; message Price { sint64 units = 1; }'}
        for name, text in files.items():
            (self.scratch / name).write_text(text)
        price = b"\x08" + varint(-5)
        self.show(b"\x0a\x02" + price + b"\x22\x09\x09" + struct.pack("<d", 12.5) + b"\x2a\x04\x08\x3c\x10\x01" + b"\x32\x14\x0a\x0ex/common.Price\x12\x02" + price)
        self.page.find("input[type=file]").send_keys(str(self.scratch / "order.proto"))
        self.page.sees("lacks common.Price")
        self.page.find("input[type=file]").send_keys(f"{self.scratch}/price.proto\n{self.scratch}/order.proto")
        self.page.sees('{"paid":false,"price":{"units":-5},"rate":12.5,"at":"1970-01-01T00:01:00.000000001Z","more":{"common.Price":{"units":-5}}}', without=["lacks"])

    def test_lists_decode_the_beginning_of_a_value(self):
        events = [{"type": "record", "name": name, "fields": [{"name": "at", "type": {"type": "long", "logicalType": "timestamp-micros"}},
                                                               {"name": "text", "type": "string"}]} for name in ("Created", "Deleted")]
        self.send_records("_schemas", {"value": json.dumps({"id": 1, "schema": json.dumps(events)})})
        clients.produce(self.node, "t", [framed(1, varint(1) + varint(-1) + varint(2000) + b"x" * 2000), json.dumps({"name": "Müller \u202e"}),
                                         gzip.compress(" ".join(map(str, range(2000))).encode()), struct.pack(">q", 1234)])
        self.open("records?topic=t", '{"Deleted":{"at":"1969-12-31T23:59:59.999999Z","text":"xxx', "Müller \\u202e", "0 1 2 3 4")
        self.page.fill("Where", "value.name ~ Müller")
        self.page.click("Time or offset")
        self.page.fill("Open offset", "2\n")
        self.page.sees("1 match", "can't look into 3 records")
        self.page.click("Next")
        self.page.sees("offset 3")
        self.page.choose("Format of the value", "number")
        self.page.sees("integer 1234")

    def test_gzip_and_large_values(self):
        self.show(gzip.compress(b'{"a": 1}'), "gzip (guessed, JSON inside)", '"a": 1')
        self.show(gzip.compress(b"line\n" * (20 << 20)), "the first 10 MiB", "only the beginning")
        self.assertEqual(self.page.run("return document.querySelector('pre.gzip').textContent").count("line"), 20_000)
        value = bytes(range(1, 256)) * 9000
        clients.produce(self.node, "t", [value], message_max_bytes=3_000_000)
        self.open("records?topic=t&record=0:2", "first 1.0 MiB of 2.2 MiB")
        self.page.click("Download")
        file = self.page.directory / "t-0-2.value"
        wait_until(lambda: file.exists() and file.read_bytes() == value, "the file has the whole value")
