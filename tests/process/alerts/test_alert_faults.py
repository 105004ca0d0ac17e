"""A fault gives one alert and one end. A single gateway and a pair of gateways watch each fault side by side."""
from alerts import REAL_TIMES, AlertSetUp
from broker import wait_until
from cli import CliTest
from console_api import ConsoleSetUp
from job_queue import QueueTest
from nodes import NodesTest
from small_disk import SmallDiskTest


class FullDiskAlert(AlertSetUp, SmallDiskTest, NodesTest):
    MUTED = ("data_not_on_disk", "writes_slow")

    def test_a_full_disk(self):
        self.topic("load")
        watches = [self.watch(1), self.watch(2)]
        self.fill(leave_bytes=0)
        wait_until(lambda: self.run_cli("produce", "load", "--timeout", "1", given=b"x\n").status, "producers are refused")
        for _, gateways in watches:
            self.assertEqual(gateways[0].get("/for-the-access-log").status, 404)
        self.assertEqual(self.one_alert_and_one_end(watches, "disk_full", "1", self.unfill)["severity"], "error")


class ClusterAlerts(AlertSetUp, NodesTest):
    def setUp(self):
        super().setUp()
        self.machine()
        self.nodes = self.grow()
        # Rounds of 200 ms would see each step of a node's return. The real ones must not.
        self.MUTED += () if REAL_TIMES else ("replicas_behind", "link_broken", "nodes_silent")

    def await_calm(self, *watches):
        """Leaders still move after a cluster has grown, and on a busy machine that outlasts two short rounds."""
        if REAL_TIMES:
            return
        gateways = [one for watch in watches for one in watch.gateways]

        def is_calm():
            for hook, _ in watches:
                hook.posts.clear()
            self.pass_rounds(gateways)
            return not any(one.metric("alerts") for one in gateways) and not any(hook.posts for hook, _ in watches)
        wait_until(is_calm, "no alert comes")

    def lose(self, nodes):
        for node in nodes:
            self.freeze(node)  # all fall silent at once
        for node in nodes:
            node.kill()


class TwoDeadNodes(ClusterAlerts):
    def test_two_dead_nodes(self):
        watches = [self.watch(1), self.watch(2)]
        self.await_calm(*watches)
        lost = self.nodes[:2]  # the gateways have connected to the first one
        self.lose(lost)
        watches[0].hook.await_alert("firing", "groups_without_leader")
        self.refused("gateway", "status", "--name", "sluice-gateway-1", "--timeout", "2", "--broker", str(self.nodes[2].data),
                     says=["have no leader", "two of its three nodes"])

        def bring_back():
            for node in lost:
                node.launch()
            for node in lost:
                node.await_ready()
        self.one_alert_and_one_end(watches, "groups_without_leader", "", bring_back)


class AdminSockets(ClusterAlerts):
    def test_no_node_says_that_all_is_well_without_a_gateway(self):
        self.watch(1).gateways[0].stop()
        self.run_cli("gateway", "route", "create", "a", "/a", "--name", "sluice-gateway-1", "--request", "a", "--public", "--broker", str(self.node.data))
        for node in self.nodes:
            wait_until(lambda: b"gateway_problems" in self.run_cli("status", "-o", "json", "--broker", str(node.data)).out, "the node has a notice")


class TwoFrozenNodes(ClusterAlerts):
    def test_the_gateway_keeps_asking_the_third(self):
        hook, gateways = watch = self.watch(1)
        self.await_calm(watch)
        for node in self.nodes[:2]:
            self.freeze(node)
        hook.await_alert("firing", "groups_without_leader")
        self.pass_rounds(gateways, 3)
        self.assertEqual(len(hook.events()), 1, hook.alerts())


class DeadNodesAndGateway(ClusterAlerts):
    def test_the_younger_gateway_posts_although_the_registry_still_has_the_older_one(self):
        hook, (older, _) = watch = self.watch(2)
        self.await_calm(watch)
        with older.paused():
            self.lose(self.nodes[1:])
            hook.await_alert("firing", "groups_without_leader")
            self.assertEqual(len(hook.events()), 1, hook.events())
        self.assertFalse(self.run_cli("status", "--output", "json").json()["problems_complete"])


class StuckGroupAlert(AlertSetUp, ConsoleSetUp, CliTest):
    BROKER = {"settings": {"http.console": "false", "groups.stuck_ms": "1000", "groups.initial_delay_ms": "0"}}

    def test_a_stuck_group(self):
        group = 'bill<!channel> & "co"'
        watches = [self.watch(1), self.watch(2)]
        self.topic("payments", "--partitions", "1")
        self.send_lines("payments", "a")
        self.ok("consume", "payments", "--group", group, "--count", "1")
        self.idle_member(group, "payments")
        self.send_lines("payments", *"bcd")
        alert = self.one_alert_and_one_end(watches, "group_stuck", group, lambda: self.ok("group", "mute", group))
        self.assertIn("3 records behind", alert["text"])
        self.assertEqual(alert["cluster_id"], self.run_cli("status", "--output", "json").json()["cluster_id"])


class DeadJobs(AlertSetUp, QueueTest):
    def kill_a_job(self):
        self.queue("attempts=1", jobs=["a"])
        self.drain("exit 1")

    def redrive(self):
        self.ok("queue", "redrive", "mailer", "--yes")


class DeadJobAlert(DeadJobs):
    def test_a_dead_job(self):
        watches = [self.watch(1), self.watch(2)]
        self.kill_a_job()
        self.assertIn("sluice queue redrive mailer", self.one_alert_and_one_end(watches, "queue_dead", "mailer", self.redrive)["advice"])


class Heir(DeadJobs):
    MUTED = (*DeadJobs.MUTED, "gateway_silent")

    def test_the_younger_gateway_ends_the_alert_of_a_dead_one(self):
        watch = self.watch(2)
        self.kill_a_job()
        watch.hook.await_alert("firing", "queue_dead", "mailer")
        self.pass_rounds(watch.gateways, 2)
        self.assertEqual([one.metric('alert_deliveries_total{receiver="json"}') for one in watch.gateways], [1, 0])
        watch.gateways.pop(0).kill()
        self.one_alert_and_one_end([watch], "queue_dead", "mailer", self.redrive)


class OneDeadNode(ClusterAlerts, DeadJobs):
    def test_other_alerts_still_end(self):
        self.kill_a_job()
        self.lose(self.nodes[2:])
        self.await_leaders(self.node, without=3)
        hook, _ = self.watch(1)
        hook.await_alert("firing", "nodes_down", "3")
        hook.await_alert("firing", "queue_dead", "mailer")
        self.redrive()
        hook.await_alert("resolved", "queue_dead", "mailer")
        # Short rounds can see the hand-over of a leader after the node's death. No other alert may come.
        allowed = () if REAL_TIMES else ("groups_without_leader",)
        self.assertCountEqual([one for one in hook.events() if one[1] not in allowed],
                              [("firing", "nodes_down", "3"), ("firing", "queue_dead", "mailer"), ("resolved", "queue_dead", "mailer")])
