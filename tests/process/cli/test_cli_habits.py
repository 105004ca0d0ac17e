"""A habit from another tool or another verb does what was meant, or gets a note."""
import json
import re
import shlex
import socket
import subprocess
import termios
import time
from typing import Any

from broker import wait_until
from cli import CliTest, Done, OnTerminal, binary


class HabitTest(CliTest):
    def type(self, line: str, **more: Any) -> Done:
        return self.ok(*shlex.split(line), **more)


class Input(HabitTest):
    def setUp(self) -> None:
        super().setUp()
        self.topic("t", "--partitions", "1")
        self.file = self.scratch / "value"
        self.file.write_text("content")

    def test_each_dropped_field_is_named_once(self) -> None:
        said = self.type("produce t --format json", given=b'{"sensor":"t1","value":"1","unit":"C"}\n' * 2 + b'{"value":"2","room":1}').err
        self.assertRegex(said, r'^sluice: line 1: "sensor", "unit" .*--format lines.*\nsluice: line 3: "room" .*\n$')
        records = self.type("consume t --json").out
        self.assertEqual(self.type("produce t --format json", given=records).err, "")
        self.assertIn("--format json", self.type("produce t --json", given=records).err)

    def test_another_delimiter_even_across_two_reads(self) -> None:
        values = ["a" * 65_535, "two\nlines", "", "-"]
        self.file.write_text("--\0".join(values))
        self.type(rf"produce t --file {self.file} --delimiter='--\0'")
        self.type("-P -t t -D ';' -K :", given=b"k:1;k:2;\r\n")
        self.assertEqual([json.loads(line)["value"] for line in self.type("consume t --json").lines()], [*values, "1", "2"])
        self.refused("produce", "t", "--delimiter", "", status=2, says=["empty"])

    def test_the_json_of_kcat(self) -> None:
        self.type("produce t -K : -Z -H a=1 -H b=", given=b"k:\xc3\xa4\ngone:\n\xfe:\0\xc3\xa4" + bytes(range(11, 256)))
        dump = subprocess.run(["kcat", "-b", self.node.address, "-CJeqt", "t"], check=True, capture_output=True, timeout=60).stdout
        self.topic("copy", "--partitions", "1")
        self.assertEqual(self.type("produce copy --format json", given=dump).err, "")
        self.assertEqual(self.type("consume copy --json").out, self.type("consume t --json").out.replace(b'"t"', b'"copy"'))

    def test_a_signal_names_the_unfinished_line(self) -> None:
        writer = self.enterContext(subprocess.Popen([binary(), "produce", "t"], stdin=subprocess.PIPE, stderr=subprocess.PIPE, env=self.environment(), bufsize=0))
        self.addCleanup(writer.kill)
        assert writer.stdin
        assert writer.stderr
        writer.stdin.write(b"one\ntw")
        wait_until(lambda: self.type("consume t").lines() == ["one"], "the command has read its input")
        writer.terminate()
        writer.wait(60)
        self.assertIn(b"line 2 was not sent", writer.stderr.read())

    def test_a_user_that_exists_gets_no_second_secret(self) -> None:
        self.type(f"auth user create app --if-missing --broker {self.node.data}")
        again = self.type(f"auth user create app --if-missing --broker {self.node.data}")
        self.assertEqual(again.out, b"")
        self.assertIn("auth user rotate app", again.err)

    def test_an_error_names_all_addresses_of_a_connection_string(self) -> None:
        both = f"{self.broker_text()},{self.broker_text()}"
        self.assertIn(f"broker: {both}\n", self.run_cli("consume", "missing", "--broker", f"sluice://{both}").err)

    def test_a_port_that_only_accepts_is_no_broker(self) -> None:
        writer = self.enterContext(subprocess.Popen([binary(), "produce", "t"], stdin=subprocess.PIPE, stderr=subprocess.PIPE, env=self.environment(), bufsize=0))
        self.addCleanup(writer.kill)
        assert writer.stdin
        writer.stdin.write(b"one\n")
        wait_until(lambda: self.type("consume t").lines() == ["one"], "the command is connected")
        self.node.kill()
        with socket.create_server(("127.0.0.1", self.node.native_port)) as silent:
            silent.settimeout(60)
            for _ in range(2):  # the second attempt comes when the first has timed out
                self.enterContext(silent.accept()[0])
            said = writer.communicate(timeout=60)[1]
        self.assertIn(b"the connection is lost", said)
        self.assertNotIn(b"connected again", said)

    def test_a_value_may_be_the_name_of_a_verb(self) -> None:
        self.type("produce t status")
        self.assertEqual(self.type("consume t").lines(), ["status"])
        self.type("kv put keys k list")
        self.assertEqual(self.type("kv get keys k").lines(), ["list"])

    def test_a_line_that_the_terminal_has_cut_is_refused(self) -> None:
        for words in ("produce t", "produce t --whole", "kv put keys k --file -", "request s -"):
            terminal = OnTerminal(self, *words.split())
            mode = termios.tcgetattr(terminal.fd)
            mode[3] &= ~termios.ECHO
            termios.tcsetattr(terminal.fd, termios.TCSANOW, mode)
            terminal.type("a" * 4094 + "\n" + "b" * 4938 + "\n\x04")
            self.assertEqual(terminal.end(), 1, words)
            self.assertRegex(terminal.screen, "(?s)4,095 bytes.*file")
        self.type("produce t", given=b"c" * 4095 + b"\n")
        self.assertEqual(self.type("consume t").lines(), ["a" * 4094, "c" * 4095])

    def test_headers_as_curl_has_them(self) -> None:
        self.assertEqual(self.type("produce t v -H 'Authorization: Basic YQ==' -H 'Accept: a/b' -H 'note=a: b'").err, "")
        self.assertEqual(self.type("consume t --format %h").lines(), ["Authorization=Basic YQ==,Accept=a/b,note=a: b"])
        self.assertIn("not at the colon", self.type("produce t v -H token:YQ==").err)

    def test_kv_put_names_its_surprises(self) -> None:
        for words, warns in (("keys k v", True), ("keys k v", False), ("other k v --create", False)):
            terminal = OnTerminal(self, "kv", "put", *words.split())
            self.assertEqual((terminal.end(), "did not exist" in terminal.screen), (0, warns), words)
        self.assertEqual(self.type("kv put keys k @anna").err, "")
        for value in ("-", f"@{self.file}"):
            self.assertIn("--file", self.type(f"kv put keys k {value}").err)
            self.assertEqual(self.type("kv get keys k").lines(), [value])

    def test_one_form_for_values_and_one_for_files(self) -> None:
        self.type("topic create a b retention.ms=1s")
        self.type("topic set b retention.bytes=1GiB")
        settings = self.type("topic describe b --json").json()["settings"]
        self.assertEqual([settings[name]["value"] for name in ("retention.ms", "retention.bytes")], ["1000", str(1 << 30)])
        self.assertEqual(self.type("cluster defaults retention.ms=30d --json").json(), {"ok": True})
        self.assertEqual(self.type("service split s 1=10").out, self.type("service route other --split 1=10").out)
        self.start("reply", "s", "--file", str(self.file))
        self.start("reply", "echo", "--echo")
        for write, read in (("kv put keys k=content", "kv get keys k"), ("config set --set a=content", "settings get a"),
                            (f"config set b --file {self.file}", "config get b"), (f"object put --file {self.file} b/o --create", "object get b/o -")):
            self.type(write)
            self.assertEqual(self.type(read).lines(), ["content"])
        for words in (["s", ""], ["echo", "--file", str(self.file)]):
            wait_until(lambda words=words: self.run_cli("request", *words).out == b"content", "the reply")

    def test_a_no_break_space_in_an_import(self) -> None:
        self.refused("config", "import", "-", "--input-format", "yaml", given="a: 1\nb:\u00a02\nc: 3\n".encode(), says=["line 2 has a no-break space"])

    def test_apply_takes_config_and_warns_of_null(self) -> None:
        said = self.type("apply -f -", given=b"owner: o\nconfig:\n  s: {a: null, b: 'null', c: off, d: ~}\n").err
        self.assertEqual(re.findall(r"(\w): the value is the text", said), ["a", "d"])
        self.assertIn(b"settings:", self.type("export --owner o --only config").out)


class Reading(HabitTest):
    def setUp(self) -> None:
        super().setUp()
        self.type("topic create shop.a shop.b shop.empty --partitions 2 --set retention.ms=-1")
        for topic in "ab":  # on the first three days of 2020
            lines = (json.dumps({"key": "k", "value": f"{topic}{day}", "timestamp_ms": (18_261 + day) * 86_400_000}) for day in (1, 2, 3))
            self.type(f"produce shop.{topic} --format json", given="\n".join(lines).encode())

    def test_formats(self) -> None:
        for flags in ("--format jsonl", "--format ndjson", "-o json", "--json -f"):
            for words in ("consume shop.a", "tail shop.a --from start"):
                self.assertEqual(self.type(f"{words} --count 1 {flags}").json()["value"], "a1")
        self.assertIn("no directive", self.type("consume shop.a --format csv").err)

    def test_a_group_says_that_its_positions_win(self) -> None:
        self.assertEqual(self.type("consume shop.a --group g --from start").err + self.type("consume shop.a --group g").err, "")
        for flags, again in (("--from start", ["a1", "a2", "a3"]), ("--from-beginning", ["a1", "a2", "a3"]), ("--since 2020-01-03T00:00Z", ["a3"])):
            advice = re.findall("`sluice (group reset .*)`", self.type(f"consume shop.a --group g {flags}").err)
            self.assertEqual(len(advice), 1)
            self.type(advice[0])
            self.assertEqual(self.type("consume shop.a --group g").lines(), again)

    def test_since_and_until(self) -> None:
        self.assertEqual(self.type("consume shop.a --until 2020-01-02T00:00Z").lines(), ["a1", "a2"])
        self.assertEqual(self.type("consume shop.a --to 2020-01-02T00:00Z").lines(), ["a1"])
        self.assertEqual([bool(self.type(f"changes --since 2h --until {end}").out) for end in ("now", "1h")], [True, False])
        self.refused("tail", "shop.a", "--since", "1h", "--until", "2h", status=2, says=["before --since"])

    def test_a_group_leaves_the_records_after_until_to_its_next_run(self) -> None:
        for flags, read in (("--until 2019-01-01", []), ("--until 2020-01-01T12:00Z", ["a1", "b1"]), ("--until 2019-01-01", []),
                            ("--until 2020-01-02T00:00Z --follow", ["a2", "b2"]), ("--until {soon} --follow", ["a3", "b3"]), ("", [])):
            self.assertEqual(sorted(self.type("consume shop.> --group g " + flags.format(soon=int(time.time()) + 2)).lines()), read, flags)

    def test_until_does_not_end_silently_at_an_open_transaction(self) -> None:
        writer = self.start("produce", "shop.a", "--key", "k", "--transaction", "x", stdin=subprocess.PIPE)
        writer.stdin.write(b"open\n")
        writer.stdin.flush()
        wait_until(lambda: "open" in self.type("consume shop.a --uncommitted").lines(), "the transaction has a record")
        for words in ("tail shop.a", "consume shop.a", "consume shop.a --group g"):
            self.assertIn("open transaction", self.type(f"{words} --until now").err, words)
        readers = [self.start("consume", "shop.a", "--until", "now", "--follow", *more) for more in ([], ["--group", "h"])]
        self.assertEqual([reader.stdout.read(9) for reader in readers], [b"a1\na2\na3\n"] * 2)
        writer.communicate(b"later\n", 60)
        self.assertEqual([(reader.communicate(timeout=60)[0], reader.returncode) for reader in readers], [(b"open\n", 0)] * 2)

    def test_a_part_of_the_history_knows_the_values_before_it(self) -> None:
        for value in "123":
            self.type(f"config set a={value}")
        second = self.type("config history --json").json()[1]
        self.assertEqual(self.type(f"config history --json --since {second['time_ms']} --until {second['time_ms']}").json(), [second])

    def test_tail_searches_many_topics_and_ends(self) -> None:
        self.type("produce shop.b last --transaction x")  # its marker is no record
        for flags, found in (("--until now --grep 2", ["a2", "b2"]), ("--until now --where 'value = A3' -i", ["a3"]), ("--until 2019-01-01", []),
                             ("--since 2020-01-02T00:00Z --until 2020-01-02T12:00Z", ["a2", "b2"]), ("--since 2h --until 1h", []),
                             (f"--from start --key k --text b --until {int(time.time()) + 2}", ["b1", "b2", "b3"])):
            self.assertEqual(sorted(self.type(f"tail shop.> --format '%v\\n' {flags}").lines()), found, flags)
        self.assertIn("no topic matches", self.type("tail other.> --until now").err)


class Scripts(HabitTest):
    def test_a_default_does_not_hide_an_outage(self) -> None:
        self.type("config set a=1")
        self.assertEqual([self.type(f"config get {words}").out for words in ("a --default 2", "b --default 2", "b --default ''")], [b"1\n", b"2\n", b"\n"])
        self.node.kill()
        self.refused("config", "get", "b", "--default", "2")

    def test_a_missing_name_does_not_spare_the_others(self) -> None:
        self.type("produce a v --create")
        self.type("consume a --group a")
        for family in ("group", "topic"):
            self.assertEqual(self.type(f"{family} delete gone a --if-exists --yes --json").json(), {"ok": True, "skipped": ["gone"]})
            self.assertEqual(self.type(f"{family} list --json").json(), [])

    def test_obvious_words_work(self) -> None:
        self.assertEqual(self.type("version --json").json()["text"], self.type("--version").lines()[0])
        self.assertEqual(len(self.type("node list --json").json()["nodes"]), 1)
        self.assertEqual(self.type("lock list -o json").json() + self.type("locks list --json").json(), [])
        self.assertEqual(self.type("lock list -- echo held").lines(), ["held"])

    def test_advice_names_the_nearest_word_or_the_cause(self) -> None:
        for words, advice in (("prodcue t", "`sluice produce`"), ("help prodcue", "`sluice produce`"), ("topic descibe t", "`sluice topic describe`"),
                              ("create topic t", "`sluice topic create`"), ("consume t --form start", "--from?"), ("consume -f t", "--follow"),
                              ("topic create t --partition=3", "--partitions?"), ("xyzzy", "`sluice --help`")):
            self.assertLess(len(self.refused(*words.split(), status=2, says=[advice]).err), 200)
        self.assertNotIn("the message", self.refused("topic", "list", "--broker", "").err)
        self.assertIn("add --execute", self.type(f"groups --reset-offsets --group g --topic {self.topic('t')} --to-earliest").err)
