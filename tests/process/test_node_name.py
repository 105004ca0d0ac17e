"""The node of a broker's own machine: its name, and the instances that come over loopback."""
from broker import run_to_end, wait_until
from consul import ConfigTest, Consul
from nodes import NodesTest
from sessions import create, listed, renew


def addresses(consul):
    return {one["Node"]: one["Address"] for one in consul.get("/v1/catalog/nodes").json()}


class OneBroker(ConfigTest):
    def test_a_new_name_covers_what_the_node_already_has(self):
        consul = self.consul()
        consul.register("web", Port=80, Check={"TTL": "1h", "Status": "passing"})
        self.consul("127.0.0.9").register("far")
        sessions = [create(consul, Checks=["service:web"])]
        for given in ("Node1", "b.example"):
            self.node.settings["node_name"] = given
            self.node.restart()
            consul, name = self.consul(), given.lower()
            own = consul.get("/v1/agent/self").json()
            self.assertEqual((own["Config"]["NodeName"], own["Member"]["Name"], own["Member"]["Addr"]), (name, name, "127.0.0.1"))
            self.assertEqual(addresses(consul), {name: "127.0.0.1", "127.0.0.9": "127.0.0.9"})
            consul.change("agent/check/pass/service:web")
            consul.change("catalog/register", Node=given, Address="127.0.0.1", Service={"Service": "db"})
            self.assertEqual(set(consul.get(f"/v1/catalog/node/{given}").json()["Services"]), {"web", "db"})
            self.assertEqual({one["Node"] for one in consul.get(f"/v1/health/node/{given}").json()}, {name})
            sessions.append(create(consul, Node=given, Checks=["service:web"]))
            self.assertCountEqual(listed(consul, f"node/{given}"), sessions)
            self.assertEqual(renew(consul, sessions[0]).json()[0]["Node"], name)
            self.assertEqual(self.short(f"{name}.node.consul") + self.short("web.service.consul"), ["127.0.0.1"] * 2)
            self.assertEqual(self.short("-x", "127.0.0.1"), [f"{name}.node.prod.consul."])
            consul.change(f"event/fire/deploy?node={name}")
            self.assertEqual([one["NodeFilter"] for one in consul.get("/v1/event/list").json()], [name])
        self.assertEqual(self.code("node1.node.consul"), "NXDOMAIN")

    def test_a_wrong_name_is_refused(self):
        for name in ("a/b", "a..b", "a:1", "127.0.0.9", "a" * 64):
            self.assertIn("a host name such as", str(run_to_end("--check-config", "--data-dir", str(self.scratch / "new"), "--node-name", name)))


class ThreeBrokers(NodesTest):
    def test_a_local_program_moves_to_the_node_of_its_next_broker(self):
        hosts = {f"n{nth}": f"127.0.0.1{nth}" for nth in (1, 2, 3)}
        nodes = {name: self.machine({"node_name": name, "kafka.advertise": host, "native.advertise": "127.0.0.1"}, shards=1) for name, host in hosts.items()}
        self.await_whole(self.node, self.join(nodes["n2"]), self.join(nodes["n3"]))
        clients = {name: Consul(node) for name, node in nodes.items()}
        for client in clients.values():
            self.addCleanup(client.close)
            self.assertEqual(addresses(client), hosts)

        def places():
            return [one["Node"] for one in clients[min(clients)].get("/v1/catalog/service/web?stale").json()]
        self.start("reply", "web.get", "--echo", "--service", "web")
        (first,) = wait_until(places, "the registration")
        self.ok("service", "drain", "web", clients[first].get("/v1/catalog/service/web").json()[0]["ServiceID"])
        del clients[first]
        nodes[first].terminate()
        wait_until(lambda: set(places()) - {first}, "the program has another broker")
        self.assertEqual(len(places()), 1)
        self.assertEqual(clients[min(clients)].passing("web", "&stale"), [], "the drain stays")
