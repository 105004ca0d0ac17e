"""`sluice produce` and `sluice consume`: every written record can
be read, and every record that was not written is reported."""
import json
import os
import random
import shutil
import signal
import subprocess
import threading
import time
import unittest

import clients
import wire
from broker import wait_until
from cli import CliTest, OnTerminal, binary
from clients import kcat
from gate import Gate
from native_client import Messages, NativeClient

MIB = 1 << 20


class RoundTrips(CliTest):
    def test_lines_of_every_kind(self):
        chance = random.Random(5)
        arbitrary = [bytes(byte for byte in chance.randbytes(chance.randrange(300)) if byte != 10) for _ in range(2000)]
        for nth, lines in enumerate(([], [b""], [b"", b"", b""], [b"a\0b", b"\0", b"\xff\xfe", b" x \r"], arbitrary)):
            for last_feed in (b"\n", b"") if lines and lines[-1] else (b"\n",):
                for codec in ("none", "lz4", "zstd"):
                    name = self.topic(f"lines-{nth}-{codec}-{len(last_feed)}")
                    given = b"\n".join(lines) + last_feed if lines else b""
                    self.ok("produce", name, "--compression", codec, given=given)
                    self.assertEqual(self.ok("consume", name).out, b"".join(line + b"\n" for line in lines))

    def test_from_a_file(self):
        self.topic("orders")
        path = self.scratch / "events"
        path.write_bytes(b"a\nb")
        self.ok("produce", "orders", "--file", str(path))
        self.ok("produce", "orders", "--file", "-", given=b"c\n")
        self.assertEqual(self.ok("consume", "orders").out, b"a\nb\nc\n")
        self.refused("produce", "orders", "--file", str(path) + "x", says=("No such file",))
        self.refused("produce", "orders", "--file", str(self.scratch), says=("directory", "line 1"))

    def test_lines_of_five_megabytes(self):
        self.topic("large", "--set", f"max.message.bytes={8 * MIB}")
        chance = random.Random(6)
        large = [chance.randbytes(5 * MIB).replace(b"\n", b"\0") for _ in range(3)]
        given = b"small\n" + b"\n".join(large) + b"\n\nend"
        self.ok("produce", "large", given=given)
        self.assertEqual(self.ok("consume", "large").out, given + b"\n")
        done = self.ok("consume", "large", "--format", "json")
        again = self.topic("again", "--set", f"max.message.bytes={8 * MIB}")
        self.ok("produce", again, "--format", "json", given=done.out)
        self.assertEqual(self.ok("consume", again).out, given + b"\n")

    def test_a_line_that_is_too_long_is_told(self):
        self.topic("orders")
        done = self.refused("produce", "orders", given=b"a\n" + b"x" * (3 * MIB) + b"\nb\n",
                            says=("line 2 was not sent, and nothing behind it", "max.message.bytes=BYTES`; `sluice object put`", self.broker_text()))
        self.assertEqual(done.status, 1)
        self.assertEqual(self.ok("consume", "orders").out, b"a\n")
        self.refused("produce", "orders", given=b"b\n" + b"x" * (65 * MIB), says=("line 2", "64.0 MiB"))
        self.assertEqual(self.ok("consume", "orders").out.splitlines()[-1], b"b")
        # Small lines are grouped into batches that are small enough for the topic.
        small = self.topic("small", "--set", "max.message.bytes=2000")
        self.ok("produce", small, given=b"0123456789\n" * 5000)
        self.assertEqual(len(self.ok("consume", small).out), 55000)

    def test_what_fails_is_told_though_the_input_goes_on(self):
        self.topic("small", "--set", "max.message.bytes=70")
        producing = self.start("produce", "small", stdin=subprocess.PIPE)
        producing.stdin.write(b"y" * 60 + b"\n")  # the record fits, but its batch does not
        producing.stdin.flush()
        self.assertEqual(producing.wait(20), 1, "nobody ends its input")

    def test_keys_and_headers(self):
        self.topic("keyed", "--partitions", "4")
        self.ok("produce", "keyed", "--key-delimiter", ":", "--header", "from=cli", "--header", "empty=", "--partition", "2",
                given=b"a:1\n:2\nb::\n\0:\xff")
        got = self.ok("consume", "keyed", "--format", "%t/%p/%o/%K/%S/%h/%k/%v\\0").out
        self.assertEqual(got.split(b"\0")[:3], [b"keyed/2/0/1/1/from=cli,empty=/a/1", b"keyed/2/1/0/1/from=cli,empty=//2",
                                                b"keyed/2/2/1/1/from=cli,empty=/b/:"])
        self.assertEqual(got[got.index(b"keyed/2/3"):], b"keyed/2/3/1/1/from=cli,empty=/\0/\xff\0")
        self.ok("produce", "keyed", "--key-delimiter", "\\t", given=b"k\tv\n")
        self.ok("produce", "keyed", "--key", "fixed", given=b"v\n")
        keys = {line["key"] for line in self.ok("consume", "keyed", "--format", "json").json_lines() if "key" in line}
        self.assertEqual(keys, {"a", "", "b", "\0", "k", "fixed"})
        self.refused("produce", "keyed", "--key-delimiter", ":", given=b"ok:1\nnone\nnever:2\n", says=("line 2", "':'"))
        self.assertNotIn(b"never", self.ok("consume", "keyed").out)

    def test_json_makes_the_same_records(self):
        chance = random.Random(7)
        self.topic("from", "--partitions", "3", "--set", "retention.ms=-1")
        self.topic("to", "--partitions", "3", "--set", "retention.ms=-1")
        producer = clients.Producer(clients.common(self.node))
        for nth in range(500):
            bytes_ = lambda: chance.choice([None, b"", b"text", "ä€😀".encode(), b"\0\n\"\\", chance.randbytes(9)])
            headers = [(chance.choice(["h", "g", "ä"]), bytes_()) for _ in range(chance.randrange(3))]
            producer.produce("from", bytes_(), bytes_(), headers=headers, timestamp=1_700_000_000_000 + nth, partition=nth % 3)
        producer.flush(30)
        lines = self.ok("consume", "from", "--format", "json")
        self.ok("produce", "to", "--format", "json", given=lines.out)
        kept = lambda line: json.dumps({name: line[name] for name in line if name not in ("topic", "partition", "offset")}, sort_keys=True)
        again = self.ok("consume", "to", "--format", "json")
        self.assertEqual(len(again.json_lines()), 500)
        self.assertEqual(sorted(map(kept, again.json_lines())), sorted(map(kept, lines.json_lines())))
        self.assertTrue(any("value_base64" in line for line in again.json_lines()))
        self.assertTrue(any(line.get("value", 0) is None for line in again.json_lines()))

    def test_text_files_as_other_tools_save_them(self):
        self.topic("orders", "--set", "retention.ms=3600000")
        mark = "\ufeff".encode()
        read = lambda: [(line["key"], line["value"]) for line in self.ok("consume", "orders", "--format", "json", "--offset", "-1").json_lines()]
        done = self.ok("produce", "orders", "--key-delimiter", ":", given=mark + b"a:1")
        self.assertIn("byte-order mark", done.err)
        self.assertEqual(read(), [("a", "1")])
        self.ok("produce", "blank", "--create", "--key-delimiter", ":", given=b"a:1\n\n  \n:\n")
        self.assertEqual(len(self.ok("consume", "blank").lines()), 2, "an empty key with an empty value is a record")
        done = self.ok("produce", "orders", "--format", "json", given=mark + b'{"key":"b","value":"2"}\r\n\r\n \n{"key":"c","value":"3"}\n\n')
        self.assertEqual(read(), [("c", "3")])
        self.assertEqual(len(self.ok("consume", "orders").lines()), 3, "blank lines are no records")
        self.assertIn("line 1 ends with CR LF", self.ok("produce", "orders", given=b"4\r\n").err)
        self.assertEqual(read(), [(None, "4\r")])
        self.assertNotIn("--crlf", self.ok("produce", "orders", "--crlf", given=b"5\r\n").err)
        self.assertEqual(read(), [(None, "5")])
        self.refused("produce", "orders", "--format", "json", given='{"value":"x"}\n'.encode("utf-16"), says=("UTF-16", "iconv"))

    def test_fields_that_no_record_has_are_named(self):
        self.topic("orders")
        done = self.ok("produce", "orders", "--format", "json", given=b'{"value":"a","timestamp":5}\n' * 3)
        self.assertEqual(done.err.count('"timestamp" is no field of a record; "timestamp_ms" is'), 1)
        self.refused("produce", "orders", "--format", "json", given=b'{"order":1}\n', says=("line 1", "--format lines"))

    def test_records_that_retention_will_delete_are_told(self):
        line = b'{"value":"old","timestamp_ms":1600000000000}\n'
        self.topic("orders")
        done = self.ok("produce", "orders", "--format", "json", given=b'{"value":"new"}\n' + line * 2)
        for part in ("line 2 has the time 2020-09-13T12:26:40.000Z", "'orders' keeps records for 7 days", "retention.ms=-1", "2 of 3 records were older than"):
            self.assertIn(part, done.err)
        for setting in ("retention.ms=-1", "message.timestamp.type=LogAppendTime"):
            name = self.topic(setting.replace("=", "."), "--set", setting)
            self.assertEqual(self.ok("produce", name, "--format", "json", given=line).err, "")

    def test_json_that_is_no_record(self):
        self.topic("orders")
        for line, says in (("x", "not JSON"), ("[]", "object"), ("{}", "value"), ('{"value":1}', "string"), ('{"value_base64":"?"}', "base64"),
                           ('{"value":"a","x":1e999}', "1e999"), ('{"value":"a","timestamp_ms":-5}', "timestamp_ms")):
            self.refused("produce", "orders", "--format", "json", given=b'{"value":"good"}\n' + line.encode(), says=("line 2", says))
        self.assertEqual(self.ok("consume", "orders").out, b"good\n" * 7)

    @unittest.skipUnless(shutil.which("kcat"), "kcat is not installed")
    def test_byte_for_byte_with_kcat_both_ways(self):
        chance = random.Random(8)
        lines = [b"plain", b"a\0b", b"\xff\xfe \r"] + [bytes(b for b in chance.randbytes(chance.randrange(1, 500)) if b != 10) or b"x"
                                                       for _ in range(500)]
        given = b"\n".join(lines) + b"\n"
        path = self.scratch / "lines"
        path.write_bytes(given)
        for codec in ("none", "lz4", "zstd"):
            self.topic(f"kcat-{codec}")
            kcat(self.node, "-P", "-t", f"kcat-{codec}", "-z", codec, "-l", str(path))
            self.assertEqual(self.ok("consume", f"kcat-{codec}").out, given)
            self.topic(f"ours-{codec}")
            self.ok("produce", f"ours-{codec}", "--compression", codec, "--file", str(path))
            self.assertEqual(kcat(self.node, "-C", "-t", f"ours-{codec}", "-o", "beginning", "-e", "-q"), given)
        self.topic("headed")
        self.ok("produce", "headed", "--key", "k", "--header", "a=1", "--header", "b=", given=b"v\n")
        got = json.loads(kcat(self.node, "-C", "-t", "headed", "-e", "-q", "-J"))
        self.assertEqual((got["key"], got["payload"], got["headers"]), ("k", "v", ["a", "1", "b", ""]))
        self.topic("theirs")
        kcat(self.node, "-P", "-t", "theirs", "-K", ":", "-Z", "-H", "a=1", given=b"k:v\nn:\n")
        got = self.ok("consume", "theirs", "--format", "json").json_lines()
        self.assertEqual([(r["key"], r["value"], r["headers"]) for r in got], [("k", "v", [{"name": "a", "value": "1"}]), ("n", None, [{"name": "a", "value": "1"}])])

    def test_more_partitions_than_a_request_names(self):
        name = self.topic("n" * 249, "--partitions", "1500")
        self.ok("produce", name, "--key-delimiter", ":", given=b"".join(b"%d:%d\n" % (n, n) for n in range(20_000)))
        every = sorted(map(str, range(20_000)))
        self.assertEqual(sorted(self.ok("consume", name).lines()), every)
        self.assertEqual(sorted(self.ok("consume", name, "--from", "start", "--follow", "--count", "20000").lines()), every)
        self.assertEqual(len(self.ok("consume", name, "--from", "-1").lines()), 1500)
        self.refused("consume", name, "--from", "-1", "--follow", says=("too many partitions", "@TIME"))

    def test_keys_go_where_other_clients_send_them(self):
        self.topic("keyed", "--partitions", "5")
        self.ok("produce", "keyed", "--key-delimiter", ":", given=b"".join(b"key-%d:ours\n" % n for n in range(50)))
        producer = clients.Producer(clients.common(self.node) | {"partitioner": "murmur2"})
        for n in range(50):
            producer.produce("keyed", b"theirs", b"key-%d" % n)
        producer.flush(30)
        where = {}
        for record in self.ok("consume", "keyed", "--format", "json").json_lines():
            where.setdefault(record["key"], set()).add(record["partition"])
        self.assertEqual([len(partitions) for partitions in where.values()], [1] * 50)


class Places(CliTest):
    def setUp(self):
        super().setUp()
        self.topic("orders", "--partitions", "2", "--set", "retention.ms=-1")  # the records are old
        for partition in (0, 1):
            clients.produce(self.node, "orders", [b"%d-%d" % (partition, n) for n in range(10)], partition=partition,
                            timestamps=[1_700_000_000_000 + 1000 * n for n in range(10)])

    def values(self, *flags, **environment):
        return sorted(self.ok("consume", "orders", *flags, **environment).lines())

    def test_from_everywhere(self):
        every = [f"{p}-{n}" for p in (0, 1) for n in range(10)]
        self.assertEqual(self.values(), every)
        self.assertEqual(self.values("--from", "start", "--partition", "1"), every[10:])
        self.assertEqual(self.values("--from", "end"), [])
        self.assertEqual(self.values("--from", "7"), [v for v in every if v[2] >= "7"])
        self.assertEqual(self.values("--from", "-2"), ["0-8", "0-9", "1-8", "1-9"])
        self.assertEqual(self.values("--from", "-200"), every)
        self.assertEqual(self.values("--from", "10"), [])
        self.assertEqual(self.values("--from", "@1700000008000"), ["0-8", "0-9", "1-8", "1-9"])
        self.assertEqual(self.values("--from", "@2023-11-14T22:13:28Z"), ["0-8", "0-9", "1-8", "1-9"])
        self.assertEqual(self.values("--from", "@2023-11-14T23:13:28.001+01:00"), ["0-9", "1-9"])
        self.assertEqual(self.values("--from", "@2023-11-14T23:13:28", TZ="CET-1"), ["0-8", "0-9", "1-8", "1-9"])
        self.assertEqual(self.values("--from", "@-5m"), [])
        self.assertEqual(self.values("--since", "5m"), [])
        self.assertEqual(self.values("--offset", "-2", "-n", "1", "-p", "1"), ["1-8"])
        self.assertEqual(len(self.values("--count", "7")), 7)
        self.assertEqual(self.values("--partition", "0", "--from", "3", "--count", "2"), ["0-3", "0-4"])

    def test_what_is_refused(self):
        self.refused("consume", "orders", "--from", "11", says=("11", "end", "10"))
        self.refused("consume", "orders", "--partition", "2", says=("no partition 2", "0 to 1"))
        self.refused("produce", "orders", "--partition", "2", says=("no partition 2", "0 to 1"))
        self.refused("consume", "orders.*", status=2, says=("tail",))
        self.refused("consume", "order", says=("order", self.broker_text()))
        self.refused("produce", "order", says=("order", "topic create order", self.broker_text()))
        for words in (["--from", "yesterday"], ["--from", "@yesterday"], ["--format", "%q"], ["--format", "\\q"], ["--count", "0"]):
            self.refused("consume", "orders", *words, status=2)
        for words in (["--acks", "two"], ["--header", "x"], ["--key-delimiter", ""], ["--key", "a", "--key-delimiter", ":"]):
            self.refused("produce", "orders", *words, status=2)

    def test_to_a_place(self):
        for words, ends in ((["--to", "3"], 3), (["--to", "99"], 10), (["--to", "-4"], 6), (["--to", "start"], 0), (["--to", "end"], 10),
                            (["--to", "@1700000003000"], 3), (["--to", "@-1h"], 10), (["--to", "@2999-01-01"], 10)):
            self.assertEqual(self.values(*words), [f"{p}-{n}" for p in (0, 1) for n in range(ends)], words)
        self.assertEqual(self.values("--partition", "0", "--from", "2", "--to", "4"), ["0-2", "0-3"])
        self.assertEqual(self.values("--partition", "0", "--from", "4", "--to", "4"), [])
        self.refused("consume", "orders", "--from", "4", "--to", "3", status=2, says=("--to",))
        self.refused("consume", "orders", "--to", "soon", status=2, says=("soon",))

    def test_by_key_and_text(self):
        self.topic("mixed")
        self.ok("produce", "mixed", "--key-delimiter", ":", given=b"1:Not found\n2:not found\n1:found\n10:not found\n1:a.b\n")
        got = lambda *words: self.ok("consume", "mixed", "--format", "%o ", *words).out.decode().split()
        self.assertEqual(got("--key", "1"), ["0", "2", "4"])
        self.assertEqual(got("--grep", "not found"), ["1", "3"])
        self.assertEqual(got("--grep", "not found", "-i"), ["0", "1", "3"])
        self.assertEqual(got("--grep", "o.*d"), [])
        self.assertEqual(got("--grep", "found", "--key", "1", "-n", "2", "--to", "4"), ["0", "2"])
        self.assertEqual(got("--key", "1", "-n", "2"), ["0", "2"])
        self.assertEqual(got("--key", "nobody", "--to", "3"), [])
        self.refused("consume", "mixed", "-i", status=2, says=("--grep",))

    def test_following_ends_at_its_limit(self):
        """Also if the last record before the limit is filtered out."""
        self.topic("one")
        reader = self.start("consume", "one", "--follow", "--to", "3", "--grep", "a")
        self.ok("produce", "one", given=b"a1\nb2\n")
        self.assertEqual(reader.stdout.readline(), b"a1\n")
        self.assertIsNone(reader.poll())
        self.ok("produce", "one", given=b"b3\na4\n")
        self.assertEqual((reader.stdout.read(), reader.wait(60)), (b"", 0))

    def test_following_ends_where_the_rest_is_deleted(self):
        self.topic("one")
        self.ok("produce", "one", given=b"a\nb\nc\n")
        self.ok("topic", "trim", "one", "--before", "end", "--yes")
        reader = self.start("consume", "one", "--from", "start", "--follow", "--to", "4")
        self.ok("produce", "one", given=b"d\n")
        self.assertEqual((reader.stdout.read(), reader.wait(60)), (b"d\n", 0))

    def test_following_ends_at_its_time(self):
        """One partition has a record of that time. The others never get one."""
        self.topic("three", "--partitions", "3")
        self.ok("produce", "three", "--partition", "1", given=b"before\n")
        until_ms = int(time.time() * 1000) + 3000
        reader = self.start("consume", "three", "--follow", "--to", f"@{until_ms}")
        self.ok("produce", "three", "--partition", "1", "--format", "json",
                given=b'{"value": "at", "timestamp_ms": %d}\n{"value": "behind"}\n' % until_ms)
        self.assertEqual((reader.stdout.read(), reader.wait(60)), (b"before\n", 0))
        self.assertGreaterEqual(time.time() * 1000, until_ms)

    def test_a_partition_that_grows_does_not_hold_up_the_others(self):
        """Partition 1 has no record of that time. The reader must notice its end while partition 0 keeps growing."""
        self.topic("busy", "--partitions", "2")
        until_ms = int(time.time() * 1000) + 3000
        reader = self.start("consume", "busy", "--follow", "--to", f"@{until_ms}", "--key", "nobody")
        writer = self.start("produce", "busy", "--partition", "0", stdin=subprocess.PIPE)
        threading.Thread(target=self.write_until, args=(writer.stdin, reader), daemon=True).start()
        self.assertEqual((reader.stdout.read(), reader.wait(60)), (b"", 0))

    @staticmethod
    def write_until(stream, reader):
        try:
            while reader.poll() is None:
                os.write(stream.fileno(), b"more\n" * 1000)
        except (OSError, ValueError):
            pass  # the test has ended, and the writer with it

    def test_it_ends_at_the_end_it_saw_while_others_write(self):
        # More than may be in flight, so that later records arrive together with the rest.
        self.topic("large")
        self.ok("produce", "large", given=(b"x" * 1023 + b"\n") * 20_000)
        reader = self.start("consume", "large")
        first = reader.stdout.readline()  # the reader has seen the end, and waits until the test reads on
        self.ok("produce", "large", given=b"later\n" * 1000)
        rest = reader.stdout.read()
        self.assertEqual(reader.wait(60), 0)
        self.assertEqual(len(first) + len(rest), 20_000 * 1024)
        self.assertNotIn(b"later", rest)

    def gated(self, kind):
        """A separate broker behind a gate."""
        gate = Gate(kind)
        self.addCleanup(gate.close)
        node = self.broker("--set", f"native.advertise=127.0.0.1:{gate.port}")  # keeps its clients behind the gate
        gate.broker_port = node.native_port
        return node, gate

    def test_what_is_written_before_it_subscribes_stays_out(self):
        node, gate = self.gated("SUBSCRIBE")
        direct, through = ({"SLUICE_BROKER": f"127.0.0.1:{port}"} for port in (node.native_port, gate.port))
        client = NativeClient(node.native_port)
        self.addCleanup(client.close)
        client.ask("CREATE_TOPIC", name="one", partitions=1)
        client.publish("one", wire.record_batch([b"before"]))
        reader = self.start("consume", "one", **through)
        self.assertTrue(gate.reached.wait(60))  # the reader has seen the end
        client.publish("one", wire.record_batch([b"later"]))
        gate.open.set()
        self.assertEqual(reader.stdout.read(), b"before\n")
        self.assertEqual(reader.wait(60), 0)
        self.assertEqual(self.ok("consume", "one", **direct).out, b"before\nlater\n")

    def test_records_that_are_gone(self):
        client = NativeClient(self.node.native_port)
        self.addCleanup(client.close)
        client.ask("DELETE_RECORDS", parts=[Messages.DeleteRecords.Part(topic="orders", partition=0, before=4)], timeout_ms=10_000)
        self.assertEqual(self.values("--partition", "0"), [f"0-{n}" for n in range(4, 10)])
        done = self.ok("consume", "orders", "--partition", "0", "--from", "2")
        self.assertEqual(len(done.lines()), 6)
        self.assertIn("begins at offset 4", done.err)

    def test_the_last_records_go_while_it_reads(self):
        # More than may be in flight, so that some records have not arrived when they are deleted.
        self.topic("large")
        self.ok("produce", "large", given=(b"x" * 1023 + b"\n") * 30_000)
        reader = self.start("consume", "large")
        reader.stdout.readline()
        client = NativeClient(self.node.native_port)
        self.addCleanup(client.close)
        client.ask("DELETE_RECORDS", parts=[Messages.DeleteRecords.Part(topic="large", partition=0)], timeout_ms=10_000)
        self.assertLess(len(reader.stdout.read()), 29_999 * 1024)
        self.assertEqual(reader.wait(60), 1)
        self.assertRegex(reader.stderr.read().decode(), r"offsets \d+ to 29999 are missing")

    def test_a_batch_that_nobody_can_read_is_told_every_time(self):
        client = NativeClient(self.node.native_port)
        self.addCleanup(client.close)
        self.topic("one")
        client.publish("one", wire.record_batch([], codec=4, records=b"not zstd", count=3))
        client.publish("one", wire.record_batch([b"good"]))
        for _ in range(10):
            done = self.run_cli("consume", "one")
            self.assertEqual((done.status, done.out), (1, b"good\n"), done.err)
            self.assertIn("offsets 0 to 2 are missing", done.err)

    def test_its_topic_is_made_anew_while_the_connection_is_lost(self):
        node, gate = self.gated("SUBSCRIBE")
        direct, through = ({"SLUICE_BROKER": f"127.0.0.1:{port}"} for port in (node.native_port, gate.port))
        self.ok("topic", "create", "large", **direct)
        self.ok("produce", "large", given=(b"x" * 1023 + b"\n") * 30_000, **direct)
        gate.open.set()
        reader = self.start("consume", "large", **through)
        reader.stdout.readline()
        gate.cut()
        self.assertTrue(gate.reached.wait(60))
        self.ok("topic", "delete", "large", "--yes", **direct)
        self.ok("topic", "create", "large", **direct)
        gate.open.set()
        reader.stdout.read()
        self.assertEqual(reader.wait(60), 1)
        err = reader.stderr.read().decode()
        self.assertIn("goes back to offset 0: 'large' was deleted and made anew", err)
        self.assertIn("cannot consume 'large'", err)

    def test_create_makes_the_topic(self):
        self.ok("produce", "new", "--create", given=b"a\n")
        self.assertEqual(self.ok("consume", "new").out, b"a\n")
        self.refused("produce", "new/er", "--create", given=b"a\n", says=("new/er",))


class UnderWay(CliTest):
    def setUp(self):
        super().setUp()
        self.topic("orders")

    def end_offset(self):
        return self.ok("topic", "describe", "orders", "--output", "json").json()["partitions"][0]["end"]

    def test_lines_go_out_as_they_come(self):
        writer = self.start("produce", "orders", stdin=subprocess.PIPE)
        reader = self.start("consume", "orders", "--follow")
        for n in range(5):
            writer.stdin.write(b"%d\n" % n)
            writer.stdin.flush()
            self.assertEqual(reader.stdout.readline(), b"%d\n" % n)
        writer.stdin.close()
        self.assertEqual(writer.wait(60), 0)
        reader.send_signal(signal.SIGINT)
        self.assertEqual((reader.wait(60), reader.stdout.read()), (0, b""))
        self.assertIn("5 records", reader.stderr.read().decode())

    def test_following_ends_at_its_count(self):
        reader = self.start("consume", "orders", "--follow", "--from", "end", "--count", "3")
        writer = self.start("produce", "orders", stdin=subprocess.PIPE)
        while reader.poll() is None:  # a reader sees only what is written after it has started
            writer.stdin.write(b"x\n")
            writer.stdin.flush()
            time.sleep(0.02)
        self.assertEqual((reader.returncode, reader.stdout.read()), (0, b"x\n" * 3))

    def test_an_interrupted_producer_keeps_what_it_took(self):
        for number in (signal.SIGINT, signal.SIGTERM):
            before = self.end_offset()
            writer = self.start("produce", "orders", stdin=subprocess.PIPE)
            writer.stdin.write(b"x\n" * 500)
            writer.stdin.flush()
            wait_until(lambda: self.end_offset() == before + 500, "500 records")
            writer.send_signal(number)
            self.assertEqual(writer.wait(60), 130)
            err = writer.stderr.read().decode()
            self.assertIn("500 records", err)
            self.assertIn("interrupted", err)

    def test_the_broker_dies_under_a_producer(self):
        writer = self.start("produce", "orders", "--timeout", "3", stdin=subprocess.PIPE)
        writer.stdin.write(b"before\n" * 100)
        writer.stdin.flush()
        wait_until(lambda: self.end_offset() == 100, "what was written")
        self.node.kill()
        writer.stdin.write(b"after\n" * 7)
        writer.stdin.close()
        self.assertEqual(writer.wait(60), 1)
        err = writer.stderr.read().decode()
        self.assertRegex(err, r"7 of 107 records were not acknowledged")
        self.assertIn(self.broker_text(), err)
        self.assertIn("line 101", err)
        self.node.start()
        self.assertEqual(self.ok("consume", "orders").out, b"before\n" * 100)

    def test_the_broker_comes_again_in_time(self):
        writer = self.start("produce", "orders", stdin=subprocess.PIPE)
        reader = self.start("consume", "orders", "--follow", "--count", "200")
        writer.stdin.write(b"x\n" * 100)
        writer.stdin.flush()
        self.assertEqual(reader.stdout.readline(), b"x\n")  # both are connected
        wait_until(lambda: self.end_offset() == 100, "what was written")
        self.node.kill()
        writer.stdin.write(b"y\n" * 100)
        writer.stdin.close()
        self.node.start()
        self.assertEqual(writer.wait(60), 0)
        # The writer reports a connection that stays lost, but not one that is already back when it checks.
        told = writer.stderr.read().decode().splitlines()
        self.assertEqual([line for line in told if "connect" not in line], [])
        self.assertEqual((reader.wait(60), reader.stdout.read()), (0, b"x\n" * 99 + b"y\n" * 100))
        self.assertIn("connection is lost", reader.stderr.read().decode())

    def test_without_acknowledgement_a_refusal_is_told_all_the_same(self):
        self.ok("produce", "orders", "--acks", "none", given=b"x\n" * 1000)
        self.assertEqual(self.end_offset(), 1000)
        self.ok("topic", "alter", "orders", "--set", "max.message.bytes=70")
        # The setting takes some time to reach the partition.
        line = b"y" * 60 + b"\n"  # the record fits, but its batch does not
        wait_until(lambda: self.run_cli("produce", "orders", given=line).status == 1, "a refusal")
        self.refused("produce", "orders", "--acks", "none", "--timeout", "5", given=line, says=("1 of 1 record",))
        self.assertEqual(self.end_offset(), 1000)

    def test_without_acknowledgement_the_records_of_another_topic_do_not_count(self):
        writer = self.start("produce", "orders", "--acks", "none", stdin=subprocess.PIPE)
        writer.stdin.write(b"lost\n")
        writer.stdin.flush()
        wait_until(lambda: self.end_offset() == 1, "the record is stored")
        self.ok("topic", "delete", "orders", "--yes")
        self.ok("produce", "orders", "of another writer", "--create")
        self.assertIn(b"deleted and created again", writer.communicate(timeout=60)[1])
        self.assertEqual(writer.returncode, 1)

    def test_memory_topics_say_so(self):
        self.topic("prices", "--set", "storage=memory")
        path = self.scratch / "line"
        path.write_bytes(b"x\n")
        terminal = OnTerminal(self, "produce", "prices", "--file", str(path))
        self.assertEqual(terminal.end(), 0)
        self.assertIn("acknowledged, in memory and not on disk", terminal.screen)
        self.assertEqual(self.ok("consume", "prices").out, b"x\n")

    def test_a_topic_that_is_deleted_under_them(self):
        writer = self.start("produce", "orders", "--timeout", "6", stdin=subprocess.PIPE)
        writer.stdin.write(b"x\n")
        writer.stdin.flush()
        wait_until(lambda: self.end_offset() == 1, "what was written")
        reader = self.start("consume", "orders", "--follow")
        self.assertEqual(reader.stdout.readline(), b"x\n")
        self.ok("topic", "delete", "orders", "--yes")
        writer.stdin.write(b"y\n")
        writer.stdin.close()
        self.assertEqual(writer.wait(60), 1)
        self.assertIn("1 of 2 records was not acknowledged", writer.stderr.read().decode())
        self.assertEqual(reader.wait(60), 1)
        self.assertIn("orders", reader.stderr.read().decode())

    def test_progress_on_a_terminal_alone(self):
        path = self.scratch / "lines"
        os.mkfifo(path)
        terminal = OnTerminal(self, "produce", "orders", "--file", str(path))
        with open(path, "wb") as lines:
            lines.write(b"xxx\n" * 1234)
            lines.flush()
            terminal.expect(r"\r\x1b\[K1,234 records acknowledged  3\.6 KiB  \S+ \S+/s")
        self.assertEqual(terminal.end(), 0)
        self.assertRegex(terminal.screen, r"\r\x1b\[Ksluice: 1,234 records \(3\.6 KiB\) acknowledged in")
        self.assertEqual(self.ok("produce", "orders", given=b"xxx\n" * 1234).err, "")

    def test_no_progress_where_the_next_program_writes_to_the_same_terminal(self):
        terminal = OnTerminal(self, "-c", f"{binary()} consume orders --follow | cat", program="/bin/sh")
        until, nth = time.monotonic() + 1.5, 0  # progress appears after half a second
        while time.monotonic() < until or nth < 3:
            nth += 1
            self.ok("produce", "orders", given=b"record %d.\n" % nth)
            terminal.expect(rf"record {nth}\.")
        self.assertNotIn("\x1b[K", terminal.screen)
