"""`sluice topic`, and the common behaviour of all verbs: errors, help, exit statuses, colour."""
import json
import os
import socket
import subprocess
import time

from cli import CliTest, OnTerminal, binary
from gate import Gate


class Topics(CliTest):
    def test_create_list_describe_alter_delete(self):
        self.topic("orders", "--partitions", "3", "--set", "retention.ms=3600000")
        self.topic("prices.eu", "--set", "storage=memory")
        self.assertEqual([line.split() for line in self.ok("topic", "list").lines()],
                         [["TOPIC", "PARTITIONS", "RECORDS", "SIZE", "NEWEST", "SETTINGS"],
                          ["orders", "3", "0", "0", "B", "-", "retention.ms=3600000"],
                          ["prices.eu", "1", "0", "0", "B", "-", "storage=memory"]])
        self.ok("produce", "orders", "--partition", "1", given=b"a\nb\n")
        told = self.ok("topic", "describe", "orders", "--output", "json").json()
        self.assertEqual((told["name"], told["storage"], len(told["id"])), ("orders", "log", 32))
        self.assertEqual([(p["partition"], p["start"], p["end"], p["records"], p["leader"]) for p in told["partitions"]],
                         [(0, 0, 0, 0, 1), (1, 0, 2, 2, 1), (2, 0, 0, 0, 1)])
        self.assertEqual(told["settings"]["retention.ms"], {"value": "3600000", "default": "604800000", "is_default": False})
        self.assertIn("not on disk", self.ok("topic", "describe", "prices.eu").out.decode())
        self.ok("topic", "alter", "orders", "--partitions", "5", "--set", "max.message.bytes=100", "--unset", "retention.ms")
        told = self.ok("topic", "list", "orders", "--output", "json").json()
        self.assertEqual((told[0]["partitions"], told[0]["settings"]), (5, {"max.message.bytes": "100"}))
        self.ok("topic", "delete", "orders", "prices.eu", "--yes")
        self.assertEqual(self.ok("topic", "list", "--output", "json").json(), [])

    def test_lists_by_pattern(self):
        for name in ("a.x", "a.x.y", "b.x"):
            self.topic(name)
        for patterns, names in ((["a.*"], ["a.x"]), (["a.>"], ["a.x", "a.x.y"]), (["b.x", "a.*"], ["a.x", "b.x"]), (["c.>"], [])):
            got = self.ok("topic", "list", *patterns, "--output", "json").json()
            self.assertEqual([topic["name"] for topic in got], names)

    def names(self, *words, **more):
        return [topic["name"] for topic in self.ok("topic", "list", "--output", "json", *words, **more).json()]

    def test_lists_what_is_in_topics_and_sorts_by_it(self):
        now_ms = int(time.time() * 1000)
        for name, age_s, values in (("a.old", 7200, ["x" * 9000]), ("b.many", 300, ["x"] * 30), ("c.new", 0, ["x"] * 2)):
            self.topic(name)
            self.ok("produce", name, "--format", "json",
                    given=b"".join(b'{"value": "%s", "timestamp_ms": %d}\n' % (v.encode(), now_ms - age_s * 1000) for v in values))
        self.topic("d.empty")
        rows = {line.split()[0]: line.split()[1:] for line in self.ok("topic", "list").lines()}
        self.assertEqual(rows["TOPIC"], ["PARTITIONS", "RECORDS", "SIZE", "NEWEST"])
        self.assertEqual((rows["a.old"][:2], rows["a.old"][3:]), (["1", "1"], ["KiB", "2h"]))
        self.assertEqual((rows["b.many"][1], rows["b.many"][-1], rows["d.empty"][-1]), ("30", "5m", "-"))
        told = {topic["name"]: topic for topic in self.ok("topic", "list", "--output", "json").json()}
        self.assertEqual((told["b.many"]["records"], told["b.many"]["newest_ms"]), (30, now_ms - 300_000))
        self.assertGreater(told["a.old"]["bytes"], 9000)
        self.assertEqual((told["d.empty"]["records"], told["d.empty"]["bytes"], told["d.empty"]["newest_ms"]), (0, 0, None))
        self.assertEqual(self.names(), ["a.old", "b.many", "c.new", "d.empty"])
        self.assertEqual(self.names("--sort", "records"), ["b.many", "c.new", "a.old", "d.empty"])
        self.assertEqual(self.names("--sort", "size")[0], "a.old")
        self.assertEqual(self.names("--sort", "age"), ["c.new", "b.many", "a.old", "d.empty"])

    def test_the_list_fits_a_terminal_and_scripts_get_whole_names(self):
        name = self.topic("com.example." + "long." * 40 + "orders", "--set", "retention.ms=3600000", "--set", "max.message.bytes=100000")
        self.topic("short", "--set", "retention.ms=3600000")
        terminal = OnTerminal(self, "topic", "list", NO_COLOR="1")
        self.assertEqual(terminal.end(), 0)
        lines = terminal.screen.splitlines()
        self.assertEqual(len(lines), 3)
        self.assertLessEqual(max(map(len, lines)), 80)
        self.assertRegex(lines[1], r"^com\.example\.\S*…\S*orders +1 ")
        self.assertEqual([line.split()[0] for line in self.ok("topic", "list").lines()], ["TOPIC", name, "short"])

    def test_a_broker_that_does_not_tell_usage(self):
        """A broker of an earlier release does not know the request for usage."""
        gate = Gate("TOPIC_USAGE", becomes=4000)
        self.addCleanup(gate.close)
        node = self.broker("--set", f"native.advertise=127.0.0.1:{gate.port}")
        gate.broker_port = node.native_port
        gate.open.set()
        old = {"SLUICE_BROKER": f"127.0.0.1:{gate.port}"}
        self.ok("topic", "create", "orders", **old)
        done = self.ok("topic", "list", **old)
        self.assertEqual([line.split() for line in done.lines()], [["TOPIC", "PARTITIONS"], ["orders", "1"]])
        self.assertIn("earlier release", done.err)
        told = self.ok("topic", "list", "--output", "json", **old).json()
        self.assertEqual((told[0]["name"], told[0]["records"], told[0]["newest_ms"]), ("orders", None, None))
        self.refused("topic", "list", "--sort", "size", says=("size", "earlier release"), **old)
        self.assertTrue(gate.reached.is_set())

    def test_an_empty_broker_has_no_topics_yet(self):
        done = self.ok("topic", "ls")
        self.assertEqual(done.out, b"")
        self.assertIn("no topics yet; `sluice topic create NAME`", done.err)

    def test_describe_tells_retention_and_the_settings_that_matter_first(self):
        self.topic("orders")
        self.topic("short", "--set", "retention.ms=3600000", "--set", "retention.bytes=1048576")
        self.assertIn("retention    7 days, of any size (the default)\n", self.ok("topic", "describe", "orders").out.decode())
        self.assertIn("retention    1 hour, up to 1.0 MiB a partition\n", self.ok("topic", "describe", "short").out.decode())
        told = lambda name: " ".join(self.ok("topic", "describe", name).out.decode().split())
        self.assertIn("The broker deletes records with timestamps older than 7 days.", told("orders"))
        self.assertIn("older than 1 hour, and the oldest segments of a partition while the others have at least 1.0 MiB.", told("short"))
        self.topic("kept", "--set", "retention.ms=-1")
        self.assertIn("for ever, of any size The broker deletes no records by itself.", told("kept"))
        lines = self.ok("topic", "describe", "orders", "--settings").out.decode().splitlines()
        self.assertLessEqual(max(map(len, lines)), 100)
        at = {line.split()[0]: number for number, line in enumerate(lines) if line and not line.startswith(" ")}
        self.assertLess(at["retention.ms"], at["retention.bytes"])
        self.assertLess(at["retention.bytes"], at["max.message.bytes"])
        self.assertLess(at["cleanup.policy"], at["Kept"])
        self.assertLess(at["Kept"], at["compression.type"])

    def test_dry_run_and_if_missing_change_nothing(self):
        self.ok("topic", "create", "orders", "--dry-run")
        self.assertEqual(self.ok("topic", "list").out, b"")
        self.topic("orders")
        self.topic("orders", "--if-missing", "--partitions", "7")
        self.ok("topic", "alter", "orders", "--partitions", "4", "--set", "retention.ms=5", "--dry-run")
        told = self.ok("topic", "list", "--output", "json").json()
        self.assertEqual((told[0]["partitions"], told[0]["settings"]), (1, {}))

    def test_what_is_refused(self):
        self.topic("orders", "--partitions", "2")
        here = self.broker_text()
        self.refused("topic", "create", "orders", says=("orders", here, "describe"))
        self.refused("topic", "create", "or/ders", says=("or/ders", here))
        self.refused("topic", "create", "x", "--set", "retention=5", says=("retention", here))
        self.refused("topic", "create", "x", "--set", "retention", status=2, says=("NAME=VALUE",))
        self.refused("topic", "describe", "order", says=("order", here, "topic list"))
        self.refused("topic", "alter", "orders", status=2, says=("nothing to change",))
        self.refused("topic", "alter", "orders", "--partitions", "1", says=("orders", here))
        self.refused("topic", "list", "nothing", says=("nothing", here))
        self.refused("topic", "list", "--output", "xml", status=2, says=("xml", "json"))
        for timeout in ("0", "-1", "nan", "1e300", "x"):
            self.refused("topic", "list", "--timeout", timeout, status=2, says=("--timeout",))
        self.refused("topic", status=2, says=("create", "describe"))
        self.refused("topics", status=2, says=("create", "describe"))

    def test_deleting_asks_and_a_script_has_to_say_yes(self):
        self.topic("orders")
        self.ok("produce", "orders", given=b"a\nb\n")
        self.refused("topic", "delete", "orders", says=("--yes",))
        self.refused("topic", "delete", "orders", "nothing", "--yes", says=("nothing",))
        self.refused("topic", "delete", "[orders]", "--yes", says=("[orders]",))
        self.assertEqual(len(self.ok("topic", "list", "--output", "json").json()), 1)
        for answer, status, left in (("n\n", 1, 1), ("\x04", 1, 1), ("y\n", 0, 0)):
            terminal = OnTerminal(self, "topic", "delete", "orders")
            terminal.expect(r"Delete 'orders' with 2 records\? \[y/N\]")
            terminal.type(answer)
            self.assertEqual(terminal.end(), status, terminal.screen)
            self.assertEqual(len(self.ok("topic", "list", "--output", "json").json()), left)

    def test_trim_deletes_up_to_an_offset_or_a_time(self):
        now_ms = int(time.time() * 1000)
        self.topic("orders", "--partitions", "2")
        for partition, count in ((0, 10), (1, 4)):
            self.ok("produce", "orders", "--partition", str(partition), "--format", "json",
                    given=b"".join(b'{"value": "%d", "timestamp_ms": %d}\n' % (n, now_ms - (10 - n) * 60_000) for n in range(count)))
        starts = lambda: [p["start"] for p in self.ok("topic", "describe", "orders", "--output", "json").json()["partitions"]]
        rows = [line.split() for line in self.ok("topic", "trim", "orders", "--before", "4", "--dry-run").lines()[1:]]
        self.assertEqual((rows, starts()), ([["0", "0", "4", "4"], ["1", "0", "4", "4"]], [0, 0]))
        self.refused("topic", "trim", "orders", "--before", "2", says=("--yes",))
        self.assertEqual(starts(), [0, 0])
        self.ok("topic", "trim", "orders", "--before", "2", "--partition", "0", "--yes")
        self.assertEqual(starts(), [2, 0])
        # 7.5 minutes ago: after records 0 to 2 of each partition.
        told = self.ok("topic", "trim", "orders", "--before", f"@{now_ms - 450_000}", "--yes", "--output", "json").json()
        self.assertEqual((told["deleted"], told["records"], told["partitions"][1]),
                         (True, 4, {"partition": 1, "start": 0, "new_start": 3, "records": 3}))
        self.assertEqual(starts(), [3, 3])
        self.assertEqual(self.ok("topic", "trim", "orders", "--before", "1", "--yes").out, b"")  # already deleted
        self.ok("topic", "trim-prefix", "orders", "--offset", "-2", "--no-confirm")
        self.assertEqual(starts(), [8, 3])
        self.ok("topic", "trim", "orders", "--before", "@2999-01-01", "--yes")
        self.assertEqual(starts(), [10, 4])

    def test_trim_does_not_empty_a_partition_that_is_shorter(self):
        self.topic("orders", "--partitions", "2")
        self.ok("produce", "orders", "--partition", "0", given=b"a\n" * 10)
        self.ok("produce", "orders", "--partition", "1", given=b"a\n")
        self.refused("topic", "trim", "orders", "--before", "5", "--yes", says=("offset 5 is behind the end of 'orders' partition 1", "--partition"))
        self.ok("topic", "trim", "orders", "--before", "5", "--partition", "0", "--yes")

    def test_lower_retention_says_what_it_deletes(self):
        self.topic("orders", "--set", "retention.ms=-1")
        old = json.dumps({"value": "old", "timestamp_ms": 1_000_000_000_000}).encode() + b"\n"
        self.ok("produce", "orders", "--format", "json", given=old * 3)
        self.ok("produce", "orders", given=b"new\n")
        for flags, says in ((["--dry-run"], "would delete them soon"), ([], "deletes them soon")):
            done = self.ok("topic", "alter", "orders", "--set", "retention.ms=86400000", *flags)
            self.assertIn("3 records of 'orders' are older than 1 day", done.err)
            self.assertIn(says, done.err)

    def test_trim_asks_and_refuses_what_is_a_slip(self):
        self.topic("orders")
        self.ok("produce", "orders", given=b"a\nb\n")
        self.refused("topic", "trim", "orders", status=2, says=("--before",))
        self.refused("topic", "trim", "orders", "--before", "yesterday", status=2, says=("yesterday",))
        self.refused("topic", "trim", "orders", "--before", "3", "--yes", says=("offset 3 is behind the end", "--before end"))
        self.refused("topic", "trim", "orders", "--before", "1", "--partition", "1", "--yes", says=("no partition 1",))
        self.refused("topic", "trim", "nothing", "--before", "1", "--yes", says=("nothing",))
        for answer, status, left in (("n\n", 1, 2), ("y\n", 0, 0)):
            terminal = OnTerminal(self, "topic", "trim", "orders", "--before", "end")
            terminal.expect(r"Delete 2 records of 'orders'\? \[y/N\]")
            terminal.type(answer)
            self.assertEqual(terminal.end(), status, terminal.screen)
            self.assertEqual(self.ok("topic", "list", "--output", "json").json()[0]["records"], left)

    def test_colour_on_terminals_alone_and_not_with_no_color(self):
        self.topic("orders")
        for environment, coloured in (({}, True), ({"NO_COLOR": "1"}, False), ({"NO_COLOR": ""}, True), ({"TERM": "dumb"}, False)):
            terminal = OnTerminal(self, "topic", "list", **environment)
            self.assertEqual(terminal.end(), 0)
            self.assertEqual("\x1b[" in terminal.screen, coloured, (environment, terminal.screen))
        self.assertNotIn(b"\x1b", self.ok("topic", "list").out)


class Common(CliTest):
    def test_where_the_broker_is(self):
        port = self.node.native_port
        for words, environment in (([], {}), (["--broker", f"127.0.0.1:{port}"], {"SLUICE_BROKER": "127.0.0.1:1"}),
                                   (["--broker", f"127.0.0.1:1,127.0.0.1:{port}"], {}), (["--broker", f"localhost:{port}"], {})):
            self.ok("topic", "list", *words, **environment)
            self.ok(*words, "topic", "list", **environment)

    def test_no_broker_there(self):
        self.refused("topic", "list", "--broker", "127.0.0.1:1", says=("127.0.0.1:1", "refused", "4150"))
        self.refused("topic", "list", SLUICE_BROKER="127.0.0.1:1", says=("127.0.0.1:1", "SLUICE_BROKER"))
        self.refused("topic", "list", "--broker", self.node.address, says=(self.node.address, "native"))
        self.refused("topic", "list", "--broker", "127.0.0.1:x", says=("127.0.0.1:x",))
        self.refused("topic", "list", "--broker", "no.such.host.invalid", says=("no.such.host.invalid",))

    def test_the_port_of_something_else_is_told_at_once(self):
        other = self.broker("--metrics-listen", "127.0.0.1:0")
        self.refused("topic", "list", "--broker", other.metrics_address, says=(other.metrics_address, "HTTP", "native"))
        with socket.create_server(("127.0.0.1", 0)) as silent:
            address = f"127.0.0.1:{silent.getsockname()[1]}"
            self.refused("topic", "list", "--broker", address, "--timeout", "0.5", says=(address, "does not answer", "native"))

    def test_help_and_version(self):
        self.assertRegex(self.ok("--version").out.decode(), r"^sluice \d+\.\d+\.\d+\n$")
        whole = self.ok("--help").out.decode()
        self.assertEqual(self.ok().out.decode(), whole)
        for verb in ("topic", "produce", "consume"):
            self.assertIn(f"\n  {verb}", whole)
        for words in (["topic", "create"], ["topic", "delete"], ["produce"], ["consume"]):
            told = self.ok(*words, "--help").out.decode()
            self.assertIn("Examples\n", told)
            self.assertIn(f"sluice {' '.join(words)} TOPIC", told)
            self.assertLessEqual(max(map(len, told.splitlines())), 110)

    def test_output_that_cannot_be_written(self):
        self.topic("orders")
        self.ok("produce", "orders", given=b"x\n" * 1000)
        with open("/dev/full", "wb") as full:
            for words in (["consume", "orders"], ["topic", "list"], ["--help"]):
                process = self.start(*words, stdout=full)
                err = process.communicate(timeout=60)[1].decode()
                self.assertEqual(process.returncode, 1, err)
                self.assertIn("No space left", err)

    def test_errors_that_cannot_be_told(self):
        with open("/dev/full", "wb") as full:
            for words, status in ((["consume", "nosuch"], 1), (["nosuch"], 2), (["topic", "list", "--verbose", "--broker", "127.0.0.1:1"], 1)):
                self.assertEqual(self.start(*words, stderr=full).wait(60), status)
        reader, writer = os.pipe()
        os.close(reader)
        process = self.start("consume", "nosuch", stderr=writer)
        os.close(writer)
        self.assertEqual(process.wait(60), 1)

    def test_closed_streams(self):
        self.topic("orders")
        self.ok("produce", "orders", given=b"x\n")
        closing = lambda words: subprocess.run(["/bin/sh", "-c", f"exec {binary()} {words}"], capture_output=True, timeout=60, env=self.environment())
        done = closing("produce orders <&-")
        self.assertEqual(done.returncode, 1)
        self.assertIn(b"the input cannot be read: Bad file descriptor", done.stderr)
        done = closing("consume orders >&-")
        self.assertEqual(done.returncode, 1)
        self.assertIn(b"cannot write to standard output: Bad file descriptor", done.stderr)
        done = closing("consume orders <&- 2>&-")
        self.assertEqual((done.returncode, done.stdout), (0, b"x\n"))
        self.assertEqual(closing("consume nosuch 2>&-").returncode, 1)

    def test_a_pipe_that_does_not_block_gets_all(self):
        self.topic("orders")
        given = b"%s\n" % (b"x" * 999) * 2000
        self.ok("produce", "orders", given=given)
        reader, writer = os.pipe()
        os.set_blocking(writer, False)
        process = self.start("consume", "orders", stdout=writer)
        os.close(writer)
        with open(reader, "rb") as pipe:
            got = pipe.read(1)
            time.sleep(0.2)  # time for the pipe to fill up
            got += pipe.read()
        self.assertEqual((process.wait(60), process.stderr.read()), (0, b""))
        self.assertEqual(got, given)

    def test_a_reader_that_goes_away_is_no_error(self):
        self.topic("orders")
        self.ok("produce", "orders", given=b"%s\n" % (b"x" * 1000) * 3000)
        for words in (["consume", "orders"], ["consume", "orders", "--follow"]):
            process = self.start(*words, stdout=subprocess.PIPE)
            self.assertEqual(process.stdout.readline(), b"x" * 1000 + b"\n")
            process.stdout.close()
            process.stdout = None
            self.assertEqual((process.wait(60), process.stderr.read()), (0, b""))
