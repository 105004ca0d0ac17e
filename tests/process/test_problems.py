"""`sluice status`, /api/v1/status and /metrics show the same problems."""
import re
import signal

import test_metrics  # imported as a module, because the tests of an imported class would run here too
from broker import wait_until
from cli import CliTest
from console_api import ConsoleSetUp
from native_client import NativeClient
from nodes import NodesTest

SETTINGS = {"http.listen": "127.0.0.1:0", "metrics.listen": "127.0.0.1:0", "groups.stuck_ms": "1000", "groups.initial_delay_ms": "0"}
OF_THE_MACHINE = {"disk_nearly_full", "data_not_on_disk", "writes_slow", "elections_frequent"}  # no test makes these
WARNINGS, UNAUTHORIZED = 3, 78


def timeless(text):
    """Removes the line breaks of a text, and the durations that grow between two questions."""
    return re.sub(r"for\d+s", "", "".join(text.split()))


class Outputs(ConsoleSetUp):
    def report(self, node, *flags):
        return self.run_cli("status", "--broker", str(node.data), *flags)

    def told(self, node):
        return [one for one in self.report(node, "--output", "json").json()["problems"] if one["code"] not in OF_THE_MACHINE]

    def series(self, node):
        """Returns the sorted (code, severity, subject) of the metric."""
        values = test_metrics.parse(test_metrics.get(node.metrics_address)[1])
        found = [tuple(value for _, value in labels) for name, labels in values if name == "sluice_problem"]
        return sorted(one for one in found if one[0] not in OF_THE_MACHINE)

    def await_everywhere(self, node, expected, api=None):
        """Waits until all outputs agree on these (code, severity, subject). Returns the texts by their codes."""
        def words(problems):
            return [(one["code"], one.get("grade", one["severity"]), timeless(one["text"]), one["advice"]) for one in problems if one["code"] not in OF_THE_MACHINE]

        def agree():
            told = self.told(node)
            shown = api.read("status")["problems"] if api else told
            printed = timeless(self.report(node).out.decode())
            return (sorted((one["code"], one["severity"]) for one in told) == sorted(one[:2] for one in expected)
                    and words(shown) == words(told)
                    and all(timeless(one["text"] + "next:" + one["advice"]) in printed for one in told)
                    and self.series(node) == sorted(expected) and told)

        return {one["code"]: one["text"] for one in wait_until(agree, f"all outputs have {expected}")}

    def stick(self, group):
        """Makes a group that is stuck at offset 2. Returns the function that ends its member."""
        self.topic("payments", "--partitions", "1")
        self.send_lines("payments", *"abcde")
        self.ok("consume", "payments", "--group", group, "--count", "2")
        return self.idle_member(group, "payments")

    def user(self, name, *rights):
        """Returns the arguments of run_cli() for a new user."""
        line = self.at(self.node, "auth", "user", "add", name, *rights).out.decode().strip()
        return {"SLUICE_BROKER": f"{line.split('@')[0]}@127.0.0.1:{self.node.native_port}"}

    def at(self, node, *words, **more):
        return self.ok(*words, "--broker", str(node.data), **more)


class OneNode(Outputs, CliTest):
    BROKER = {"settings": SETTINGS}

    def test_a_stuck_group_and_a_denial(self):
        api = self.api_of(self.node)
        self.assertEqual((self.told(self.node), self.series(self.node)), ([], []))
        end = self.stick("billing")
        self.refused("status", status=UNAUTHORIZED, **self.user("ben"))
        denied = ("clients_denied", "notice", "")
        texts = self.await_everywhere(self.node, [("group_stuck", "warning", "billing"), denied], api)
        self.assertIn("'billing' is stuck, and is 3 records behind. Partition 0 of payments has been stuck at 2", texts["group_stuck"])
        self.assertIn("User:ben", texts["clients_denied"])
        self.assertNotIn("User:ben", test_metrics.get(self.node.metrics_address)[1])
        self.assertEqual(self.report(self.node).status, WARNINGS)
        end()
        self.await_everywhere(self.node, [("group_without_members", "notice", "billing"), denied], api)

    def test_a_group_whose_right_stays_revoked_gets_a_warning(self):
        for name, right in ("a", "--group"), ("b", "--consume"):
            self.topic(name, "--partitions", "1")
            self.send_lines(name, "first")
            self.start("consume", name, "--group", name, "--follow", **self.user("u" + name, "--consume", name, "--group", name))
            wait_until(lambda: self.run_cli("group", "wait", name).status == 0, "the group has committed")
            self.at(self.node, "auth", "revoke", "u" + name, right, name)
            self.send_lines(name, *"x" * 100)
            wait_until(lambda: any(f"group '{name}'" in one["text"] and one["severity"] == "warning" for one in self.told(self.node)),
                       f"a warning without {right}")

    def test_an_instance_refuses_a_setting(self):
        client, instance = self.enterContext(NativeClient(self.node.native_port)), {"service": "billing", "state": "UP"}
        client.ask("REGISTER", instance=instance | {"meta": [{"key": "sluice-refused", "value": "2-1"}]}, token=1)
        texts = self.await_everywhere(self.node, [("settings_refused", "warning", "billing")], self.api_of(self.node))
        self.assertIn("'billing'", texts["settings_refused"])
        client.ask("REGISTER", instance=instance, token=1, resumes=True)
        wait_until(lambda: not self.told(self.node) and not self.series(self.node), "the warning ends")

    def test_a_notice_does_not_change_the_exit_status(self):
        before = self.report(self.node).status
        self.refused("status", status=UNAUTHORIZED, **self.user("ben"))
        self.await_everywhere(self.node, [("clients_denied", "notice", "")], self.api_of(self.node))
        after = self.report(self.node)
        self.assertEqual(after.status, before)
        self.assertIn("\nNOTICE   User:ben lacked a right", after.out.decode())

    def test_a_caller_learns_only_the_groups_that_it_may_see(self):
        self.stick("billing")
        self.await_everywhere(self.node, [("group_stuck", "warning", "billing")])
        watcher = self.user("watcher", "--monitor")
        self.assertIn(b"billing", self.run_cli("status", "--output", "json", **watcher).out)
        self.at(self.node, "auth", "deny", "watcher", "--own", "billing")
        wait_until(lambda: b"billing" not in self.run_cli("status", "--output", "json", **watcher).out, "the group is hidden")
        self.assertTrue(self.run_cli("status", "--output", "json", **watcher).json()["alive"])


class WithoutConsole(Outputs, CliTest):
    BROKER = {"settings": SETTINGS | {"http.console": "false"}}

    def test_status_and_metrics_have_the_same_problems(self):
        self.stick("billing")
        self.refused("status", status=UNAUTHORIZED, **self.user("ben"))
        texts = self.await_everywhere(self.node, [("group_stuck", "warning", "billing"), ("clients_denied", "notice", "")])
        self.assertIn("billing-7f", texts["group_stuck"])


class Cluster(Outputs, NodesTest):
    SETTINGS = SETTINGS

    def test_each_node_has_the_problems_of_all_and_answers_while_one_hangs(self):
        self.machine()
        nodes = self.grow()
        end = self.stick("billing")
        for node in nodes:
            self.await_everywhere(node, [("group_stuck", "warning", "billing")], self.api_of(node))
        end()
        self.ok("group", "delete", "billing", "--yes")
        nodes[2].process.send_signal(signal.SIGSTOP)
        self.addCleanup(nodes[2].process.send_signal, signal.SIGCONT)
        texts = self.await_everywhere(nodes[0], [("nodes_down", "warning", "3")], self.api_of(nodes[0]))
        self.assertTrue(texts["nodes_down"].startswith("node 3 is down"), texts)
        self.assertEqual(self.report(nodes[0]).status, WARNINGS)
