"""An operator sees why a consumer group stands still, and changes it while it runs."""
import re
import signal
import subprocess

import clients
import test_metrics  # imported as a module, because the tests of an imported class would run here too
from broker import wait_until
from cli import CliTest
from confluent_kafka import KafkaException, TopicPartition
from console_api import ApiTest, ConsoleSetUp
from kafka_shapes import KafkaClient
from native_client import NativeClient, NativeError
from nodes import NodesTest, probe
from transactions import COMMIT, INIT, Writer

SETTINGS = {"http.listen": "127.0.0.1:0", "metrics.listen": "127.0.0.1:0", "groups.initial_delay_ms": "0"}


class Operator(ConsoleSetUp):
    def fill(self):
        """Partition 0 of t gets the records 0 to 199."""
        self.topic("t", "--partitions", "2")
        self.send_lines("t", *map(str, range(200)), flags=("--partition", "0"))

    def described(self, group="g"):
        return self.ok("group", "describe", group, "--output", "json").json()

    def position(self, group="g"):
        return self.described(group)["partitions"][0]["position"]

    def connections(self):
        return [one["connection"] for one in self.described()["members"]]

    def page(self, group="g", node=None):
        """The list collects new figures, which the page then uses."""
        api = self.api_of(node or self.node)
        (listed,) = [one for one in api.read("groups")["items"] if one["group"] == group]
        page = api.read("group", id=group)
        self.assertEqual(listed["lag"], page["lag"])
        return page

    def problems(self):
        """The problems of groups, on which the command line and the console must agree."""
        told = self.run_cli("status", "--output", "json").json()
        told, shown = ([(one["code"], one.get("grade", one["severity"])) for one in status["problems"] if one["code"].startswith("group_")]
                       for status in (told, self.api_of(self.node).read("status")))
        self.assertEqual(told, shown)
        return told

    def kcat(self):
        """Starts a member that commits nothing, and waits for its first record."""
        member = subprocess.Popen(["kcat", "-b", self.node.address, "-u", "-X", "enable.auto.commit=false", "-X", "group.instance.id=pod", "-G", "g", "t"],
                                  stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        self.addCleanup(member.communicate)
        self.addCleanup(member.kill)
        self.assertTrue(member.stdout.readline())
        return member


class OneNode(Operator, CliTest):
    BROKER = {"settings": SETTINGS}

    def setUp(self):
        super().setUp()
        self.fill()

    def native(self):
        client = NativeClient(self.node.native_port)
        self.addCleanup(client.close)
        return client

    def join(self, client, member="m", topics=("t",), **more):
        return client.ask("GROUP_BEAT", group="g", member=member, max_hold_ms=60_000, topics=topics, **more)[0]

    def commit(self, client, offset, **member):
        client.ask("GROUP_COMMIT", group="g", parts=[{"topic": "t", "offset": offset}], **member)

    def metrics(self):
        return test_metrics.get(self.node.metrics_address)[1]

    def test_a_crash_loop_has_one_name_with_and_without_a_member(self):
        self.set_position("g", "t", 5)
        for _ in range(3):
            self.kcat().kill()
            wait_until(lambda: self.connections() == ["ended"], "the connection has ended")
        page = self.page()
        self.assertEqual(page["cause"]["text"], "Members joined 3 times and left 2 times within 15 min. Partition 0 of t stays at 5. "
                                                "The connection of its member pod (127.0.0.1) has ended.")
        self.assertIn("at 5 or behind it", page["cause"]["advice"])
        self.assertEqual([one["event"] for one in page["history"]], ["joined", "disconnected"] * 2 + ["joined"])
        self.assertEqual(page["history"], self.described()["history"])
        self.assertIn(b"at the position or behind it", self.ok("group", "describe", "g").out)
        self.assertIn('sluice_group_recent_restarts{group="g"} 2', self.metrics())
        self.refused("group", "remove-member", "g", "nobody", says=["no member has this name"])
        self.ok("group", "remove-member", "g", "pod", "--dry-run")
        self.ok("group", "remove-member", "g", "pod")
        self.assertEqual((self.connections(), self.problems()), ([], [("group_crash_loop", "warning")]))

    def test_a_restart_keeps_the_warning_for_a_member_that_has_failed(self):
        self.set_position("g", "t", 194)
        client = self.native()
        self.join(client)
        client.close()
        wait_until(lambda: self.connections() == [], "the member is removed")
        self.ok("group", "unmute", "g")  # its answer proves that the earlier records of the group are durable
        self.node.restart()
        self.assertIn("the session of the last one has ended", self.page()["cause"]["text"])
        self.assertEqual(self.problems(), [("group_without_members", "warning")])

    def test_the_library_goes_on_from_a_moved_position(self):
        member = self.start("consume", "t", "--group", "g", "--follow")
        self.assertEqual([int(member.stdout.readline()) for _ in range(200)], list(range(200)))
        self.assertIn("would be refused", self.ok("group", "reset", "g", "--to", "start", "--dry-run").err)
        self.assertIn("would be refused", self.api_of(self.node).post("group/reset", id="g", to="start", plan=True)["effects"][-1])
        self.refused("group", "reset", "g", "--topic", "t", "--to", "start", says=["TOPIC:PARTITION"])
        self.assertIn("has to join again", self.ok("group", "reset", "g", "--topic", "t:0", "--to", "190").err)
        self.assertEqual(self.described()["leaves"], 1)
        self.assertEqual(member.stdout.readline(), b"190\n")

    def test_kafkas_clients_go_on_from_a_moved_position(self):
        for group in ("range", "cooperative-sticky"):
            self.set_position(group, "t", 199)
            member = clients.consumer(self.node, **{"group.id": group, "partition.assignment.strategy": group, "heartbeat.interval.ms": 100,
                                                    "auto.offset.reset": "earliest", "enable.auto.commit": True})
            self.addCleanup(member.close)
            member.subscribe(["t"])
            self.assertEqual(member.poll(30).offset(), 199)
            api, move = self.api_of(self.node), {"id": group, "topic": "t", "partition": 0, "offset": 50}
            api.post("group/reset", expect=api.post("group/reset", plan=True, **move)["expect"], **move)
            self.assertEqual(member.poll(30).offset(), 50)

    def test_a_stale_commit_undoes_no_move(self):
        client = self.native()
        old = self.join(client).epoch
        self.commit(client, 20, member="m", epoch=old)
        self.ok("group", "reset", "g", "--topic", "t:0", "--to", "+10")
        self.assertRaises(NativeError, self.commit, client, 40, member="m", epoch=old)
        again = self.join(client)
        self.assertEqual(again.partitions[0].position, 30)
        self.assertRaises(NativeError, self.commit, client, 40, member="m", epoch=old)
        self.commit(client, 21, member="m", epoch=again.epoch)
        self.assertEqual(self.position(), 30, "the application has finished an old record after the join")
        for offset in (31, 7):
            self.commit(client, offset, member="m", epoch=again.epoch)
            self.assertEqual(self.position(), offset)

    def test_a_removed_member_can_not_commit_as_a_tool(self):
        self.set_position("g", "t", 5)
        self.kcat().send_signal(signal.SIGSTOP)
        (member,) = self.described()["members"]
        self.ok("group", "reset", "g", "--topic", "t:0", "--to", "2")
        forgetful = clients.consumer(self.node, **{"group.id": "g", "client.id": member["client"]})
        self.addCleanup(forgetful.close)
        self.assertRaises(KafkaException, forgetful.commit, offsets=[TopicPartition("t", 0, 9)], asynchronous=False)
        self.assertEqual(self.position(), 2)

    def test_a_wrong_change_removes_no_member(self):
        client = self.native()
        self.join(client)
        for wrong in ({}, {"muted": True, "remove_member": "m"}, {"remove_member": "x"}, {"positions": [{"topic": "t"}, {"topic": "t", "partition": 2}]}):
            self.assertRaises(NativeError, client.ask, "CHANGE_GROUP", name="g", **wrong)
        self.assertEqual((self.connections(), self.position()), (["open"], None))

    def test_a_closed_instance_blocks_no_reset(self):
        client = self.native()
        self.join(client, instance="pod")
        client.ask("GROUP_BEAT", group="g", member="m", instance="pod", epoch=-2)
        self.assertEqual(self.connections(), ["closed"])
        self.ok("group", "reset", "g", "--to", "end")
        self.assertEqual(self.position(), 200)

    def test_a_shift_stays_within_the_log(self):
        self.set_position("g", "t", 5)
        for *flags, position in (("--to", "+1", 6), ("--shift-by", "-2", 4), ("--shift-by", "-9", 0), ("--to", "+999", 200), ("--to", "-3", 197)):
            self.ok("group", "reset", "g", *flags)
            self.assertEqual(self.position(), position, flags)
        for flags in (["+"], ["+end"], ["+-1"], ["end", "--shift-by", "1"]):
            self.refused("group", "reset", "g", "--to", *flags, status=2)

    def test_all_views_name_a_missing_topic_and_an_unknown_lag(self):
        self.join(self.native(), topics=["t", "plcaed"])
        for view in (self.page(), self.described()):
            self.assertEqual((view["missing_topics"], view["lag"]), (["plcaed"], None))
        self.assertIsNone(self.api_of(self.node).read("topic", name="t")["groups"][0]["lag"])
        self.assertIn(b"does not exist: plcaed", self.ok("group", "describe", "g").out)
        self.assertIn('sluice_group_unknown_lag_partitions{group="g"} 1', self.metrics())
        self.assertEqual(self.problems(), [("group_topic_missing", "notice")])

    def test_all_views_name_a_position_beyond_the_end(self):
        tool = clients.consumer(self.node, **{"group.id": "g"})
        self.addCleanup(tool.close)
        tool.commit(offsets=[TopicPartition("t", 0, 500)], asynchronous=False)
        self.assertEqual(self.page()["cause"]["code"], "beyond_end")
        self.assertEqual(self.ok("group", "list").lines()[1].split()[-1], "wrong")
        self.assertEqual(self.problems(), [("group_beyond_end", "notice")])

    def test_consumers_that_assign_their_partitions_are_not_missed_as_members(self):
        consumer = clients.consumer(self.node, **{"group.id": "g"})
        self.addCleanup(consumer.close)
        for position in 1, 2:
            consumer.commit(offsets=[TopicPartition("t", 0, position)], asynchronous=False)
        self.assertEqual((self.page()["lag"], self.problems()), (198, []))

    def test_a_transaction_that_holds_only_a_position_is_named(self):
        self.set_position("g", "t", 1)
        writer = Writer(self.node)
        self.assertEqual(writer.position(5), 0)
        self.assertEqual([one["id"] for one in self.described()["transactions"]], ["w"])
        writer.end(COMMIT)
        self.assertNotIn("transactions", self.described())

    def test_records_that_are_deleted_unread_are_a_warning_and_a_metric(self):
        self.set_position("g", "t", 150)
        self.ok("topic", "trim", "t", "--before", "end", "--yes")
        self.assertEqual((self.page()["lag"], self.problems()), (0, [("group_missed_records", "warning")]))
        self.assertIn('sluice_group_missed_records{group="g"} 50', self.metrics())
        self.ok("group", "reset", "g", "--topic", "t:0", "--to", "start")
        self.assertEqual((self.page()["lag"], self.problems()), (0, []))

    def test_the_status_names_the_limit_that_refuses_transactional_ids(self):
        self.node.settings["transactions.max_ids"] = "50"
        self.node.restart()
        for name in "Aa", *map(str, range(49)):
            Writer(self.node, name)
        client = KafkaClient(self.node)
        self.addCleanup(client.close)
        self.assertEqual(client.ask(INIT, "BB", 1000, -1, -1)["error"], 14, "it has the same coordinator as Aa")
        told = {one["code"]: one for one in self.run_cli("status", "--output", "json").json()["problems"]}
        self.assertIn("transactions.max_ids", told["limit_reached"]["advice"])

    def test_the_loss_of_a_consumer_that_goes_on_stays_visible(self):
        client = self.native()
        self.commit(client, 100)
        self.ok("topic", "trim", "t", "--partition", "0", "--before", "150", "--yes")
        for position in 160, 200:
            self.commit(client, position)
        wait_until(lambda: 'sluice_group_skipped_records_total{group="g"} 50' in self.metrics(), "the sum")
        wait_until(lambda: self.page()["lag"] == 0, "new figures")
        self.assertEqual(self.problems(), [("group_missed_records", "warning")])

    def test_a_tool_that_moves_a_group_forward_is_no_consumer(self):
        self.set_position("g", "t", 1)
        self.ok("group", "reset", "g", "--topic", "t:0", "--to", "50")
        self.assertEqual((self.page()["lag"], self.problems()), (150, [("group_without_members", "warning")]))

    def test_a_muted_group_stays_so_until_it_is_deleted(self):
        self.refused("group", "mute", "g", says=["not found"])
        for position, severity in ((194, "notice"), (0, "warning")):
            self.set_position("g", "t", position)
            self.assertEqual((self.page()["cause"]["severity"], self.problems()), (severity, [("group_without_members", severity)]))
        self.ok("group", "mute", "g")
        self.node.restart()
        self.assertTrue(self.described()["muted"])
        self.assertEqual(self.problems(), [])
        self.assertIn('sluice_group_muted{group="g"} 1', self.metrics())
        self.ok("backup", str(self.scratch / "backup"))
        self.ok("group", "delete", "g", "--yes")
        self.set_position("g", "t", 0)
        self.assertFalse(self.described()["muted"])
        self.ok("topic", "delete", "t", "--yes")
        self.ok("restore", str(self.scratch / "backup"))
        self.assertTrue(self.described()["muted"])
        self.ok("group", "unmute", "g")
        self.assertEqual(self.problems(), [("group_without_members", "warning")])


class Cluster(Operator, NodesTest):
    SETTINGS = SETTINGS

    def test_each_node_sees_and_changes_the_group(self):
        self.machine()
        nodes = self.grow()
        wait_until(lambda: len({one["leads"] for one in self.status(self.node)["nodes"]}) == 1, "no coordinator will move")
        self.fill()
        self.set_position("g", "t", 5)
        self.kcat().kill()
        wait_until(lambda: self.connections() == ["ended"], "the connection has ended")
        for nth, node in enumerate(nodes):
            self.api_of(node).post("group/mute", id="g", end=nth == 1)
            page = self.page(node=node)
            self.assertEqual((page["cause"]["code"], len(page["history"]), page["muted"]), ("member_gone", 1, nth != 1))
        for node in nodes:
            self.ok("group", "reset", "g", "--topic", "t:0", "--to", "+1", "--broker", f"127.0.0.1:{node.native_port}")
        self.assertEqual((self.position(), self.connections()), (8, []))


class IdleTime(ApiTest):
    def test_a_position_is_unmoved_only_since_a_record_waits(self):
        def unmoved():
            page = probe(self.node.metrics_address, "/metrics")[1]
            return {topic: float(seconds) for topic, seconds in re.findall(r'unmoved_seconds\{group="g",topic="(\w+)"} (\S+)', page)}
        for topic, position in (("idle", 1), ("stuck", 0)):
            self.send_lines(topic, "first")
            self.set_position("g", topic, position)
        wait_until(lambda: unmoved().get("stuck", 0) > 1.2, "the first record has waited")
        self.send_lines("idle", "second")
        seconds = unmoved()
        self.assertLess(seconds["idle"], seconds["stuck"] - 1)
