"""Nodes, checks and events of Consul's API outlast the loss of the leader."""
import socket

from broker import wait_until
from consul import Consul
from nodes import NodesTest


class Catalog(NodesTest):
    def test_a_failover(self):
        self.machine()
        clients = {node: Consul(node, "127.0.0.9") for node in self.grow()}
        for client in clients.values():
            self.addCleanup(client.close)
            client.change("event/fire/deploy")
        first, second, third = clients.values()
        second.register("shop.orders", "a")
        third.change("agent/check/register", Name="disk", TTL="1h")
        self.assertEqual(first.passing("shop.orders"), [])
        with socket.create_server(("127.0.0.9", 0), backlog=1000) as database:
            check = {"Name": "port", "Definition": {"TCP": f"127.0.0.9:{database.getsockname()[1]}", "Interval": "200ms"}}
            third.change("catalog/register", Node="db1", Address="127.0.0.9", Service={"Service": "db"}, Check=check)
            wait_until(lambda: second.passing("db"), "the database is up")
        wait_until(lambda: not second.passing("db"), "the database is down")
        wait_until(lambda: third.get("/v1/operator/autopilot/health").json()["FailureTolerance"] == 1, "all vote")
        leader = wait_until(lambda: [node for node, client in clients.items()
                                     if client.get("/v1/agent/self").json()["Stats"]["consul"]["leader"] == "true"], "a leader")[0]
        leader.kill()
        one, other = (client for node, client in clients.items() if node is not leader)
        wait_until(lambda: sorted(member["Status"] for member in one.get("/v1/agent/members").json()) == [1, 1, 4], "one has failed")
        wait_until(lambda: one.ask("PUT", "/v1/agent/check/pass/disk").status == 200, "a heartbeat")
        self.assertEqual(other.passing("shop.orders"), ["a"])
        self.assertEqual([event["LTime"] for event in other.get("/v1/event/list").json()], [1, 2, 3])
        self.assertEqual(one.get("/v1/operator/autopilot/health").status, 429)
