"""What operators see of zones and moves: in the command line, the console's API, the metrics and Consul's API."""
import contextlib

from broker import wait_until
from console_api import ConsoleSetUp
from consul import Consul
from native_client import NativeClient
from nodes import NOT_SERVED, probe
from spread import SpreadTest, groups_on_disk

REMOVED = 3


class ClusterStatus(ConsoleSetUp, SpreadTest):
    def await_text(self, words, *texts, status=0):
        def shown():
            done = self.run_cli(*words.split(), "--broker", str(self.node.data))
            text = " ".join((done.out.decode() + done.err).split())
            return done.status == status and all(one in text for one in texts)
        wait_until(shown, f"`sluice {words}` ends with {status}, and says {texts}")

    def test_a_single_node_is_balanced_and_flags_are_checked(self):
        self.add()
        self.assertIs(self.status(self.node, "--wait", "--balanced")["balanced"], True)
        self.assertEqual(self.moves(self.node), {"moves": [], "notes": [], "paused": False, "balanced": True})
        self.refused("cluster", "status", "--balanced", status=2, says=["--wait"])
        self.refused("cluster", "balance", "--pause", "--resume", status=2, says=["contradict"])

    def test_the_wait_outlasts_a_start(self):
        self.add().terminate()
        waiting = self.start("cluster", "status", "--wait", "--timeout", "120", "--broker", f"127.0.0.1:{self.node.native_port}")
        self.refused("cluster", "status", says=["cannot reach the broker"])
        self.node.start()
        self.assertEqual(waiting.wait(120), 0)

    def test_the_first_node_leaves_by_its_own_address(self):
        first = self.add("a")
        self.topic("old", "--partitions", "1")
        second = self.spread("bca")[1]
        self.assertRegex(self.through(second, "topic", "describe", "old").out, b"replication +3")
        wait_until(lambda: b"paused balancing" in self.run_cli("changes").out, "the pause is a change")
        self.assertRegex(self.through(first, "node", "remove", "1", "--yes").err, "node 1 (is removed|has given its replicas away)")

        def has_left():
            both = f"127.0.0.1:{first.native_port},127.0.0.1:{second.native_port}"
            told = self.run_cli("cluster", "status", "--output", "json", "--broker", both).json()
            if told["nodes"][0]["id"] != 1:
                return True
            self.assertLess(told["groups_without_leader"], told["groups"], "the removed node tells of an outage")
            return False
        wait_until(has_left, "the status lacks node 1")
        changes = self.through(second, "changes", "--output", "json").json()
        for text in ("paused balancing", "-> leaving"):
            self.assertTrue(next(one["by"] for one in changes if text in one["text"]), text)
        self.assertEqual(groups_on_disk(self.nodes[3]), groups_on_disk(second))
        self.assertEqual(first.end_status(120), REMOVED)

    def test_all_views_agree_while_a_fourth_node_comes_and_the_majority_goes(self):
        self.add("a", shards=2)  # it has enough groups for four nodes, so replicas have to move
        self.spread("bc")
        api = self.api_of(self.add("a"))
        self.await_text("cluster status", "NODE ADDRESS ZONE STATE IN SYNC LEADS DISK LOAD",
                        "Any one node may die. Any one zone may die.", "zone a has 2 of the 4 nodes", "Balancing is paused")
        self.await_text("cluster moves --output json", '"paused": true', '"balanced": false', '"from": 1, "to": 4')
        self.await_text("cluster moves", "GROUP FROM TO REASON STATE COPIED SIZE BLOCKED BY", "1 4 bytes waiting", "--resume")
        wait_until(lambda: (api.read("nodes")["balance"] or {}).get("moves"), "the console has the moves")
        wait_until(lambda: api.call("POST", "balance/pause", end=True)[0] == 200, "the console resumes")
        self.await_balanced()
        self.await_text("cluster moves", "No replica moves. The cluster is balanced.")
        wait_until(lambda: b"balance      The cluster is balanced." in self.run_cli("status").out, "`sluice status` has the balance")

        def agree():
            status, page, metrics = self.status(self.node), api.read("nodes"), probe(self.node.metrics_address, "/metrics")[1]
            told, shown = ([(one["zone"], one["replicas"], one["in_sync"]) for one in nodes] for nodes in (status["nodes"], page["items"]))
            return (told == shown and 1 < told[3][1] < status["groups"] and all(one["disk_bytes"] for one in status["nodes"])
                    and page["balance"] and page["balance"]["balanced"] and "sluice_cluster_balanced 1\n" in metrics
                    and f'sluice_cluster_node_replicas{{node="4",zone="a"}} {told[3][1]}\n' in metrics
                    and 'code="zones_unequal",subject="",severity="notice"' in metrics)
        wait_until(agree, "the command line, the console and the metrics agree")
        with NativeClient(self.node.native_port) as released, contextlib.closing(Consul(self.node)) as consul:
            def none_is_behind():
                reply = released.ask("CLUSTER_STATUS")[0]
                return {one.in_sync for one in reply.members} == {reply.groups}
            wait_until(none_is_behind, "a released client takes no node for behind")
            wait_until(lambda: len(consul.get("/v1/status/peers").json()) == 3, "Consul's peers are the voters")

        for node in self.nodes[1:]:
            node.kill()
        self.await_text("cluster status", "Disks, loads and moves are unknown", status=NOT_SERVED)
        self.await_text("cluster status --output json", '"balanced": null', status=NOT_SERVED)
        self.await_text("cluster moves", "the moves are unknown", status=1)
