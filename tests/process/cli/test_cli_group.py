"""`sluice group` and `sluice consume --group`: who reads what, how far behind, and where a group goes on."""
import json
import re
import signal
import subprocess

import test_metrics  # imported as a module, because the tests of an imported class would run here too
from broker import wait_until
from cli import CliTest


class Groups(CliTest):
    def setUp(self):
        super().setUp()
        self.topic("orders", "--partitions", "3")

    def numbers(self, start, end, partition=None):
        flags = ["--partition", str(partition)] if partition is not None else []
        self.ok("produce", "orders", *flags, given="".join(f"{nth}\n" for nth in range(start, end)).encode())

    def processed(self, *flags):
        return sorted(int(line) for line in self.ok("consume", "orders", "--group", "billing", *flags).lines())

    def described(self, group="billing"):
        return self.ok("group", "describe", group, "--output", "json").json()

    def test_a_member_whose_names_are_not_utf8_is_shown_and_stops_no_backup(self):
        self.numbers(0, 3)
        self.processed()
        member = subprocess.Popen(["kcat", "-b", self.node.address, "-X", b"client.id=c\xfc", "-X", b"group.instance.id=i\xfc",
                                   "-G", "billing", "orders"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(member.wait)
        self.addCleanup(member.kill)
        wait_until(lambda: self.described()["members"], "the member has joined")
        self.assertEqual([(one["client"], one["instance"]) for one in self.described()["members"]], [("cü", "iü")])
        self.ok("group", "list")
        self.ok("backup", str(self.scratch / "backup"))

    def test_a_group_reads_several_topics_and_patterns(self):
        self.numbers(0, 2)
        for value, topic in enumerate(["returns", "audit.a", "audit.b"], 2):
            self.ok("produce", topic, "--create", given=f"{value}\n".encode())
        self.assertEqual(self.processed("returns", "audit.*"), [0, 1, 2, 3, 4])
        self.assertEqual(self.processed("returns", "audit.*"), [])

    def test_a_group_goes_on_where_it_was(self):
        self.numbers(0, 30)
        self.assertEqual(len(self.processed("--count", "7")), 7)
        told = self.described()
        self.assertEqual((told["state"], told["lag"], told["members"]), ("Empty", 23, []))
        first = set(range(30))
        rest = self.processed()
        self.assertEqual(len(rest), 23)
        self.assertLess(set(rest), first)
        self.assertEqual(self.processed(), [], "all is processed")
        self.numbers(30, 40)
        self.assertEqual(self.processed("--from", "end"), list(range(30, 40)), "--from is only for the first time")
        listed = self.ok("group", "list", "--output", "json").json()
        self.assertEqual(listed, [{"group": "billing", "state": "Empty", "members": 0, "lag": 0}])
        self.assertEqual([line.split() for line in self.ok("group", "list").lines()],
                         [["GROUP", "STATE", "MEMBERS", "LAG"], ["billing", "Empty", "0", "0"]])

    def test_what_was_not_written_out_comes_again(self):
        self.numbers(0, 50_000, partition=0)
        reader = self.start("consume", "orders", "--group", "billing")
        self.assertEqual([reader.stdout.readline() for _ in range(3)], [b"0\n", b"1\n", b"2\n"])
        reader.stdout.close()  # as `head` does
        self.assertEqual(reader.wait(60), 0)
        rest = self.processed()
        self.assertEqual(rest[-1], 49_999)
        self.assertEqual(rest, list(range(rest[0], 50_000)))
        self.assertEqual(self.described()["lag"], 0)

    def test_members_share_and_a_reset_waits_for_them(self):
        members = [self.start("consume", "orders", "--group", "billing", "--follow") for _ in range(2)]
        wait_until(lambda: self.run_cli("group", "describe", "billing").status == 0, "the group is there")
        wait_until(lambda: len({part["member"] for part in self.described()["partitions"]} - {None}) == 2, "both read")
        self.assertLessEqual(max(map(len, self.ok("group", "describe", "billing").lines())), 80)
        refused = self.run_cli("group", "reset", "billing", "--to", "start")
        self.assertEqual(refused.status, 1)
        self.assertIn("it has 2 members", refused.err)
        self.assertIn("members", self.run_cli("group", "delete", "billing", "--yes").err)
        for member in members:
            member.send_signal(signal.SIGTERM)
            self.assertEqual(member.wait(30), 0)
        self.assertEqual(self.described()["members"], [])
        self.ok("group", "delete", "billing", "--yes")
        self.assertEqual(self.run_cli("group", "describe", "billing").status, 1)

    def test_reset(self):
        for partition in range(3):
            self.numbers(partition * 10, partition * 10 + 10, partition)
        self.processed()

        def reset(*flags):
            told = self.ok("group", "reset", "billing", *flags, "--output", "json").json()
            return [(part["partition"], part["old_position"], part["position"]) for part in told["partitions"]]

        planned = [(0, 10, 0), (1, 10, 0), (2, 10, 0)]
        self.assertEqual(reset("--to", "start", "--dry-run"), planned)
        self.assertEqual(reset("--to", "start"), planned)
        self.assertEqual(reset("--topic", "orders:1", "--to", "end"), [(1, 0, 10)])
        self.assertEqual(reset("--topic", "orders:0,2", "--to", "7"), [(0, 0, 7), (2, 0, 7)])
        self.assertEqual(self.processed(), [7, 8, 9, 27, 28, 29])
        self.assertEqual(reset("--to", "-1"), [(0, 10, 9), (1, 10, 9), (2, 10, 9)])
        self.assertEqual(reset("--to", "@-1h"), [(0, 9, 0), (1, 9, 0), (2, 9, 0)])
        new = self.ok("group", "reset", "new", "--topic", "orders", "--to", "end", "--output", "json").json()
        self.assertEqual([part["old_position"] for part in new["partitions"]], [None] * 3)
        for flags, status, text in ((["--to", "5"], 2, "needs --topic"), ([], 2, "--to is missing"), (["--to", "start", "--topic", "no"], 1, "no"),
                                    (["--topic", "orders:9", "--to", "start"], 1, "no partition 9"), (["--topic", "orders:x", "--to", "start"], 2, "orders:x"),
                                    (["--topic", "orders", "--to", "50"], 1, "behind the end")):
            refused = self.run_cli("group", "reset", "billing", *flags)
            self.assertEqual(refused.status, status, refused.err)
            self.assertIn(text, refused.err)
        self.assertEqual(self.run_cli("group", "reset", "nobody", "--to", "start").status, 1)

    def test_commands_say_what_a_group_misses(self):
        self.numbers(0, 5, partition=0)
        self.ok("group", "reset", "billing", "--topic", "orders:0", "--to", "start")
        self.ok("topic", "trim", "orders", "--before", "end", "--yes")
        self.assertIn("missed   5 records", "\n".join(self.ok("group", "describe", "billing").lines()))
        self.assertIn("--topic orders sets all", self.ok("group", "reset", "billing", "--to", "end").err)
        self.assertIn("count as processed", self.ok("consume", "orders", "--group", "billing", "--grep", "7").err)

    def test_a_restore_ignores_the_groups_of_skipped_topics(self):
        self.numbers(0, 1)
        member = self.start("consume", "orders", "--group", "billing", "--follow")
        self.assertEqual(member.stdout.readline(), b"0\n")
        self.topic("other")
        self.ok("backup", str(self.scratch / "backup"))
        self.ok("topic", "delete", "other", "--yes")
        self.assertNotIn("group", self.ok("restore", str(self.scratch / "backup"), "--skip-existing").lines()[-1])

    def test_wrong_flags(self):
        for flags, text in ((["--partition", "0"], "--partition and --group"), (["--to", "end"], "--to and --group"), (["--from", "5"], "a group reads all"),
                            (["--count", "0"], "--count")):
            refused = self.run_cli("consume", "orders", "--group", "billing", *flags)
            self.assertEqual(refused.status, 2, refused.err)
            self.assertIn(text, refused.err)

    def test_watch_tells_the_rate(self):
        self.numbers(0, 10)
        self.processed("--count", "4")
        watch = self.start("group", "describe", "billing", "--watch", "--output", "json")
        first, second = (json.loads(watch.stdout.readline()) for _ in range(2))
        watch.send_signal(signal.SIGTERM)
        self.assertEqual(watch.wait(30), 0)
        self.assertEqual(first["lag"], 6)
        self.assertIn(0, [part.get("records_per_second") for part in second["partitions"]])
        behind = [part["behind_ms"] for part in first["partitions"] if part["lag"]]
        self.assertTrue(behind and all(0 <= ms < 60_000 for ms in behind), behind)


class Operators(CliTest):
    def test_metrics_and_status_tell_who_is_behind(self):
        node = self.broker("--metrics-listen", "127.0.0.1:0")
        at = {"SLUICE_BROKER": f"127.0.0.1:{node.native_port}"}

        def lags():
            text = test_metrics.get(node.metrics_address)[1]
            return re.findall(r'^sluice_group_lag_records\{group="(.*)",topic="(.*)"\} (\d+)$', text, re.M)

        self.assertEqual(lags(), [])
        self.ok("topic", "create", "orders", **at)
        self.ok("produce", "orders", given=b"1\n2\n3\n", **at)
        self.ok("consume", "orders", "--group", 'a "b"', "--count", "1", **at)
        self.assertEqual(lags(), [('a \\"b\\"', "orders", "2")])
        problems = self.run_cli("status", "--output", "json", **at).json()["problems"]
        found = [problem["text"] for problem in problems if problem["code"] == "group_without_members"]
        self.assertEqual(found, ["the consumer group 'a \"b\"' has no members, and is 2 records behind"])


class KilledMembers(CliTest):
    BROKER = {"settings": {"groups.session_timeout_ms": "1800000"}}

    def test_a_killed_member_does_not_keep_its_partitions_for_its_session(self):
        self.topic("orders")
        self.ok("produce", "orders", given=b"first\n")
        member = self.start("consume", "orders", "--group", "billing", "--follow")
        self.assertEqual(member.stdout.readline(), b"first\n")
        member.kill()
        self.ok("produce", "orders", given=b"second\n")
        self.assertEqual(self.ok("consume", "orders", "--group", "billing").lines()[-1], "second")
