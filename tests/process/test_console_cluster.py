"""/api/v1/ at each node of a cluster."""
import collections
import concurrent.futures

import clients
from broker import wait_until
from console_api import ConsoleSetUp
from nodes import NodesTest
from peer_relay import PeerRelay

PARTITIONS = 6


class ConsoleOfCluster(ConsoleSetUp, NodesTest):
    def test_any_node_answers_for_all_and_names_the_one_that_is_missing(self):
        self.machine()
        nodes = self.grow()
        apis = [self.api_of(node) for node in nodes]
        apis[1].post("topics/create", name="t", partitions=PARTITIONS, settings={"retention.ms": "-1"})  # its records are of 1970
        apis[2].post("topics/create", name="quick", partitions=PARTITIONS, settings={"storage": "memory"})
        for api in apis:
            self.assertEqual([one["name"] for one in api.read("topics")["items"]], ["quick", "t"])
        for partition in range(PARTITIONS):
            clients.produce(self.node, "t", ["old", "new"], partition, [1000 + partition, 2_000_000 * (partition + 1)], client_id="writer")
            wait_until(lambda: apis[0].call("POST", "records/send", topic="quick", partition=partition, value="x")[0] == 200, "the record is sent")
        self.ok("consume", "t", "--group", "g")
        for nth, api in enumerate(apis):
            api.post("group/reset", id="g", to=("start", "end")[nth % 2])
            self.assertEqual(api.read("group", id="g")["lag"], (2 * PARTITIONS, 0)[nth % 2])
            self.assertEqual([one["records"] for one in api.read("topics")["items"]], [PARTITIONS, 2 * PARTITIONS])
            self.assertEqual(len(api.search(topic="quick")), PARTITIONS)
            self.assertEqual(sum(one["client_id"] == "writer" for one in api.read("clients", topic="t")["items"]), PARTITIONS)
            wait_until(lambda: all(one["may_stop"] for one in api.read("nodes")["items"]), "each node may stop")

        def search_often():
            return all(len(api.search(topic="t")) == 2 * PARTITIONS for api in apis * 3)
        apis[2].post("node/drain", node=2)
        wait_until(lambda: search_often() and apis[0].read("nodes")["items"][1]["leads"] == 0, "node 2 is drained")
        apis[1].post("node/drain", node=2, end=True)
        wait_until(lambda: search_often() and apis[0].read("nodes")["items"][1]["leads"], "node 2 gets its groups back")
        first = apis[0].read("records", topic="t", limit=1)
        nodes[0].kill()
        for node in nodes[1:]:
            self.await_leaders(node, without=1)
        rest = apis[1].read("records", topic="t", cursor=first["cursor"])
        self.assertEqual(len({(one["partition"], one["offset"]) for one in first["items"] + rest["items"]}), 2 * PARTITIONS)
        wait_until(lambda: apis[1].read("status")["missing"] == [1], "the status names the node")
        wait_until(lambda: apis[1].read("status")["grade"] == "warning", "the survey from before the elections is replaced")
        told = apis[1].read("status")
        self.assertEqual((told["status"], told["problems"][0]["severity"]), ("error", "error"), "a monitor pages for a dead node")
        wait_until(lambda: [one["may_stop"] for one in apis[1].read("nodes")["items"]] == [True, False, False], "no other node may stop")
        apis[2].post("group/delete", id="g")
        nodes[2].kill()
        wait_until(lambda: apis[1].read("status")["lag"] is None, "the lag is unknown")
        wait_until(lambda: "2 of the nodes are down" in apis[1].call("GET", "records", topic="t")[1].get("message", ""), "the error names its cause")

    def test_a_change_follows_a_leader_that_hands_its_group_over(self):
        self.machine()
        nodes = self.grow()
        api, errors = self.api_of(nodes[0]), []
        api.post("topics/create", name="t", partitions=PARTITIONS)

        def move_leaders():
            for _ in range(5):
                self.at(nodes[0], "node", "drain", "2")
                self.at(nodes[0], "node", "drain", "2", "--end")
                wait_until(lambda: self.status(nodes[0])["nodes"][1]["leads"], "node 2 leads again")
        with concurrent.futures.ThreadPoolExecutor() as threads:
            moves = threads.submit(move_leaders)
            while not moves.done():
                errors.append(api.call("POST", "records/send", topic="t", partition=len(errors) % PARTITIONS, value=str(len(errors)))[1].get("error"))
            moves.result()
        self.assertEqual(set(errors) - {"leadership_lost"}, {None}, "only an unknown outcome is left to the caller")
        stored = collections.Counter(self.ok("consume", "t").lines())
        self.assertEqual([nth for nth, error in enumerate(errors) if stored[str(nth)] > 1 or (not error and stored[str(nth)] != 1)], [])


class LaggingNode(ConsoleSetUp, NodesTest):
    SETTINGS = {"cluster.election_timeout_ms": "3000"}

    def machine(self, **options):
        return super().machine({"peer.advertise": self.relay.address_for(self.peer_address(len(self.brokers) + 1))}, **options)

    def test_a_change_finds_a_group_that_another_node_has_just_created(self):
        self.relay = PeerRelay(self)
        self.machine()
        self.topic("t")
        last = self.grow()[-1]
        api = self.api_of(last)
        api.post("node/drain", node=3)
        wait_until(lambda: self.status(self.node)["nodes"][2]["leads"] == 0, "no write waits for the node")
        self.relay.distant = last
        self.assertIsNot(self.set_position("g", "t", 0), last)
        api.post("group/mute", id="g")
        self.relay.distant = None
        self.assertTrue(self.ok("group", "describe", "g", "--output", "json").json()["muted"])
