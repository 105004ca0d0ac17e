"""The pages for requests and clients, exports, and the schema that a topic remembers."""
import csv
import json

import clients
from broker import wait_until
from browser import PageTest
from native_client import NativeClient, NativeError

TAG = "<img src=x onerror=alert(1)>"


class OnCall(PageTest):
    def test_a_failing_server_is_found_and_disconnected(self):
        server = self.enterContext(NativeClient(self.node.native_port, greet=False))
        server.ask("HELLO", min_version=1, max_version=1, client_name=TAG, client_software="shop/1.2")
        server.ask("SERVE", subject="stock.reserve", max_in_flight=1)
        self.assertRaises(NativeError, server.ask, "REQUEST", subject="stock.reserve", timeout_ms=100)
        self.open("services", "has not registered")
        self.page.click("stock.reserve")
        self.page.sees("Service stock", "100 % 1 timed out", without=["calls to this service fail"])
        self.page.click("Clients")
        self.page.sees(TAG, "shop/1.2")
        self.page.choose("Actions for", "Disconnect")
        self.page.click("Disconnect")
        self.page.sees("Done", "No native or Kafka client")

    def exported(self, item, name):
        self.page.choose("Export", item)
        self.page.sees(f"{name} has 1,203 records")
        self.page.click("Close")
        file = self.page.directory / name
        return wait_until(lambda: file.exists() and file.read_text("utf-8-sig"), "the file is saved").splitlines()

    def test_an_export_has_all_matches_uncut(self):
        self.topic("t", "--set", "max.message.bytes=4000000")
        self.send_records("t", {"value": '=HIT("a")'}, {"value": "miss"}, {"value": "Hit", "headers": [{"name": "h", "value": "é" * 900}]},
                          {"key_base64": "/w==", "value": "hit" + "é" * 600_000}, *({"value": f"hit {nth}"} for nth in range(1_200)))
        self.open("records?topic=t")
        self.page.click("Ignore case", "input")
        self.page.fill("Text", "hit\n")
        self.page.sees("--text hit --ignore-case", "matches")
        self.assertTrue(list(map(json.loads, self.exported("JSON", "t.jsonl"))) == self.ok("consume", "t", "--text", "hit", "-i", "--format", "json").json_lines())
        self.assertEqual(next(csv.DictReader(self.exported("CSV", "t.csv")))["value"], "'=HIT(\"a\")")

    def open_schema(self, name, text, *then):
        (self.scratch / name).write_text(text, encoding="utf-16")
        self.page.find("input[type=file]").send_keys(str(self.scratch / name))
        self.page.sees(*then)

    def test_a_topic_remembers_a_schema_that_fits(self):
        clients.produce(self.node, "t", [b"\x08\x07"])
        self.open("records?topic=t&record=0:0", "Download")
        self.open_schema("order.proto", 'syntax = "proto3"; message Order { int32 pieces = 1; }', "The topic remembers")
        self.open_schema("wrong.avsc", '"double"', "Not decoded", "Only this page")
        self.page.driver.refresh()
        self.page.sees('{"pieces":7}', "The topic remembers")
        self.page.choose("Format of the value", "Remove")
        self.page.click("Remove")
        self.page.sees("Done", without=["pieces"])
