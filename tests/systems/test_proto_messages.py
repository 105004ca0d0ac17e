"""What scripts/proto_messages accepts and refuses. The test calls it through protoc, as the build does."""
import os
import pathlib
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
PLUGIN = ROOT / "scripts" / "proto_messages"
PROTO3 = 'syntax = "proto3"; package shop.pb;'


class ProtoMessagesTest(unittest.TestCase):
    def setUp(self):
        scratch = tempfile.TemporaryDirectory()
        self.addCleanup(scratch.cleanup)
        self.root = pathlib.Path(scratch.name)
        self.made = self.root / "order.pb.h"

    def protoc(self, text, start=PROTO3):
        (self.root / "order.proto").write_text(f"{start}\n{text}\n")
        return subprocess.run(["protoc", f"--plugin=protoc-gen-sluice={PLUGIN}", f"--sluice_out={self.root}", "-I", self.root,
                               self.root / "order.proto"], capture_output=True, text=True,
                              env=os.environ | {"PATH": f"{self.root}:{os.environ['PATH']}"})

    def header(self, text):
        done = self.protoc(text)
        self.assertEqual(done.returncode, 0, done.stderr)
        return self.made.read_text()

    def refuses(self, text, reason, start=PROTO3):
        done = self.protoc(text, start)
        self.assertEqual((done.returncode, self.made.exists()), (1, False))
        self.assertIn(reason, done.stderr)

    def test_reserved_numbers_and_names_change_nothing(self):
        plain = self.header("message Order { optional uint32 id = 1; }")
        self.assertIn("std::optional<std::uint32_t> id_{};", plain)
        self.assertEqual(self.header('message Order { reserved 2, 5 to 7; reserved "price"; optional uint32 id = 1; }'), plain)

    def test_a_wrong_number_is_refused(self):
        self.refuses("message Order { uint32 id = 0; }", "Field numbers must be positive")
        self.refuses("message Order { reserved 1; uint32 id = 1; }", "reserved number 1")

    def test_an_unsupported_field_is_named_with_its_file_and_message(self):
        for field, reason in (("map<string, uint32> price = 1;", "a map"), ("double price = 1;", "the type double"),
                              ("oneof cost { uint32 price = 1; }", "a oneof"), ("Line price = 1;", "a message that holds itself"),
                              ("repeated uint32 price = 1 [packed = false];", "packed = false")):
            with self.subTest(field):
                self.refuses(f"message Order {{ message Line {{ {field} }} }}", f"order.proto: message Order.Line, field price: {reason}")
        self.refuses("message Order { optional group Line = 1 {} }", "order.proto: message Order, field line: the type group",
                     start='syntax = "proto2"; package shop.pb;')
        self.refuses("message Order { Line line = 1; } message Line { Order order = 1; }",
                     "order.proto: message Line, field order: a message that holds itself")

    def test_an_unsupported_file_is_named(self):
        for start in ('syntax = "proto2"; package shop.pb;', 'syntax = "proto3";'):
            self.refuses("message Order {}", 'order.proto: the file must have syntax = "proto3" and a package', start)
        self.refuses("service Shop {}", "order.proto: the service Shop")

    def test_a_class_stands_behind_those_that_it_holds(self):
        header = self.header("message Order { message Line { Price price = 1; } message Price { Buyer buyer = 1; } } message Buyer {}")
        self.assertLess(header.index("class Buyer"), header.index("class Order"))
        self.assertLess(header.index("class Price"), header.index("class Line"))

    def test_a_hidden_type_gets_its_full_name(self):
        header = self.header("message Line {} message Order { message Line {} Line inner = 1; .shop.pb.Line outer = 2; }")
        self.assertIn("proto::Nested<Line> inner_{};", header)
        self.assertIn("proto::Nested<::shop::pb::Line> outer_{};", header)

    def test_another_python_on_the_path_does_not_matter(self):
        (self.root / "python3").write_text("#!/bin/sh\nexit 1\n")
        (self.root / "python3").chmod(0o755)
        self.assertIn("class Order", self.header("message Order {}"))

    def test_the_classes_in_the_repository_are_current(self):
        subprocess.run([ROOT / "scripts/library_messages", self.root], check=True)
        made, kept = ({(file.name, file.read_text()) for file in folder.glob("*.pb.*")} for folder in (self.root, ROOT / "protocol/native/generated"))
        self.assertEqual(sorted({name for name, _ in made ^ kept}), [], "run scripts/library_messages, and commit the result")


if __name__ == "__main__":
    unittest.main()
