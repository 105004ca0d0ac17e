"""An operator finds the transaction that holds back a group, and aborts it."""
import json
import re
import shlex

from broker import wait_until
from cli import CliTest, OnTerminal
from confluent_kafka import KafkaException
from console_api import ConsoleSetUp
from nodes import NodesTest, probe

SETTINGS = {"http.listen": "127.0.0.1:0", "metrics.listen": "127.0.0.1:0", "groups.initial_delay_ms": "0", "groups.stuck_ms": "1000"}


class Operator(ConsoleSetUp):
    def listed(self, *words, **more):
        return [(one["id"], one["held_back"]) for one in self.ok("transaction", "list", *words, "-o", "json", **more).json()]

    @staticmethod
    def cause(api):
        return api.read("groups")["items"][0]["cause"] or {}


class OneNode(Operator, CliTest):
    BROKER = {"settings": SETTINGS}

    def setUp(self):
        super().setUp()
        self.api = self.api_of(self.node)
        self.topic("t", "--partitions", "1")
        self.set_position("g", "t", 0)

    def metric(self, name):
        return float(re.search(rf"^{re.escape(name)} (\S+)", probe(self.node.metrics_address, "/metrics")[1], re.MULTILINE)[1])

    def lags(self):
        return {self.ok("group", "describe", "g", "-o", "json").json()["lag"], self.api.read("groups")["items"][0]["lag"],
                self.metric('sluice_group_lag_records{group="g",topic="t"}')}

    def warnings(self):
        return [one["text"] for one in self.run_cli("status", "-o", "json").json()["problems"] if one["code"] == "transaction_stuck"]

    def test_a_stuck_group_leads_to_its_transaction(self):
        name = "-flink's 0"
        self.assertEqual(self.listed(), [])
        self.refused("transaction", "abort", "none", "--yes", says=["no such transactional id"])
        writer = self.open_transaction(name, "t")
        younger = self.open_transaction("younger", "t", 1)
        self.send_lines("t", "plain")
        self.idle_member("g", "t")
        self.assertEqual((self.listed(), self.listed("YOUNG")), ([(name, 5), ("younger", 2)], [("younger", 2)]))
        (line,) = [line for line in self.ok("group", "describe", "g").lines() if "waits" in line]
        self.assertRegex(line, f"waits for the transaction '{name}' of User:ANONYMOUS, open for [0-9]")
        self.assertEqual(self.ok(*shlex.split(line.split("Next: sluice ")[1])).lines()[-1].split(), ["t", "0", "0", "5"])
        self.assertRegex(wait_until(self.warnings, "a warning")[0], f"{name}.* holds back 5 records")
        wait_until(lambda: self.cause(self.api).get("transaction") == name, "the console names the cause")
        wait_until(lambda: self.metric("sluice_transaction_oldest_seconds") >= 1, "the metric has the age")

        self.refused("transaction", "abort", "--", name, says=["Flink", "--yes"])
        self.ok("transaction", "abort", "--yes", "--", name)
        self.assertRaises(KafkaException, writer.commit_transaction, 20)
        younger.commit_transaction(20)
        wait_until(lambda: not self.listed(), "both have ended")
        self.assertEqual((self.warnings(), self.ok("consume", "t", "--from", "start", "--to", "end").lines()), ([], ["open", "plain"]))
        self.refused("transaction", "abort", "younger", "--yes", says=["its state is committed"])

    def test_markers_and_aborted_records_at_the_end_are_no_lag(self):
        self.open_transaction("a", "t").commit_transaction(20)
        self.open_transaction("b", "t").abort_transaction(20)
        wait_until(lambda: not self.listed(), "both have ended")
        for position, lag in ((0, 3), (3, 0), (8, 0)):
            self.set_position("g", "t", position)
            self.assertEqual(self.lags(), {lag}, position)

    def test_a_late_answer_spares_the_next_transaction(self):
        writer = self.open_transaction("a", "t")
        plan = self.api.post("transaction/abort", id="a", plan=True)
        terminal = OnTerminal(self, "transaction", "abort", "a")
        terminal.expect("Abort 'a'")
        writer.commit_transaction(20)
        writer = self.open_transaction("a", "t")
        terminal.type("y\n")
        terminal.expect("has ended meanwhile")
        self.assertEqual(self.api.call("POST", "transaction/abort", id="a", expect=plan["expect"])[0], 409)
        writer.commit_transaction(20)

    def test_only_a_right_on_the_id_shows_it(self):
        self.open_transaction("flink-0-412", "t")
        line = self.ok("auth", "user", "add", "g", "--consume", "t", "--broker", str(self.node.data)).lines()[0]
        user = {"SLUICE_BROKER": line}
        api = self.api_of(self.node, re.search(r"slu_[\w-]+", line)[0])
        wait_until(lambda: self.cause(api).get("code") == "transaction", "the console names the cause")
        described = self.ok("group", "describe", "g", "-o", "json", **user).json()
        self.assertEqual(([one["id"] for one in described["transactions"]], self.listed(**user)), ([None], []))
        self.assertNotIn("flink", json.dumps([api.read("groups"), api.read("group", id="g"), api.read("status")]))
        self.refused("transaction", "abort", "flink-0-412", "--yes", status=78, says=["sluice auth allow g --transactions 'flink->'"], **user)
        self.ok("auth", "allow", "g", "--transactions", "flink->", "--broker", str(self.node.data))
        self.ok("transaction", "abort", "flink-0-412", "--yes", **user)


class InCluster(Operator, NodesTest):
    def test_any_node_answers_for_all(self):
        self.machine()
        nodes = self.grow()
        self.topic("t", "--partitions", "1")
        for name in "abc":
            self.open_transaction(name, "t", 1)
        for node in nodes:
            wait_until(lambda: self.listed("--broker", str(node.data)) == [("a", 3), ("b", 2), ("c", 1)], "the node lists all")
        nodes[0].kill()
        self.await_leaders(nodes[1], without=1)
        api = self.api_of(nodes[2])
        wait_until(lambda: api.read("transactions")["total"] == 3, "the new coordinators have them")
        for name in "ab":
            self.at(nodes[1], "transaction", "abort", name, "--yes")
        api.post("transaction/abort", id="c")
        wait_until(lambda: api.read("transactions") == {"items": [], "total": 0, "left_out": 0, "complete": True}, "all have ended")
