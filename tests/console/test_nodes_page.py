"""The page of nodes, with zones and moves."""
from broker import wait_until
from browser import WithBrowser
from console_api import ConsoleSetUp
from spread import SpreadTest


class NodesPage(WithBrowser, ConsoleSetUp, SpreadTest):
    def test_an_operator_sees_the_zones_and_resumes_balancing(self):
        self.add("a", shards=2)  # it has enough groups for four nodes, so replicas have to move
        self.spread("bc")
        self.await_whole(self.add("a"))
        self.open("nodes", "Any one node may die. Any one zone may die.", "zone a has 2 of the 4 nodes", "Balancing is paused",
                  "node 1 node 4 bytes waiting")
        self.page.click("Resume balancing")
        self.page.sees("sluice cluster balance --resume")
        self.page.click("Resume", "dialog button")
        wait_until(lambda: not self.status(self.node)["paused"], "the pause ends")
        self.page.sees("The cluster is balanced.", "Pause balancing")
