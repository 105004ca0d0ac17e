"""Each caller calls each server without a break, through the events of steps.py."""
import itertools

from mesh.parties import AllParties
from mesh.site import GrpcTest
from mesh.steps import Steps, bundle
from meshes import with_lifetime
from nodes import NodesTest


class QuickRouting(Steps):
    notice_s = 5  # the machine of CI may be overloaded

    def test_kill_drain_and_split(self):
        self.go_through(self.kill, self.drain, self.split)


class QuickRevocation(Steps):
    def test_revocation(self):
        self.go_through(self.revocation)


class QuickEmergencies(Steps):
    def test_a_new_ca_and_absence(self):
        self.go_through(self.new_ca_now, self.absence)


class QuickRenewal(GrpcTest):
    BROKER = with_lifetime(12)

    def test_all_files_get_a_new_time(self):
        """grpc-java ignores a new certificate otherwise. ShortLives shows that, but it is too slow for CI."""
        self.user("shop --call stock")
        agent = self.agent("shop", "grpc").await_ready()
        first, files = agent.certificate(), [agent.folder / name for name in ("key.pem", "cert.pem", "ca.pem")]
        agent.until(lambda: agent.certificate() != first, "renews")
        renewed = files[1].stat().st_mtime_ns
        agent.until(lambda: all(file.stat().st_mtime_ns >= renewed for file in files), "touches all files")


class OneNode(Steps, AllParties):
    def test_drain_and_deaths(self):
        self.go_through(self.drain, self.kill, self.crash)

    def test_restart_and_revocation(self):
        self.go_through(self.rolling_restart, self.revocation)

    def test_a_split_with_one_instance_in_each_part(self):
        self.go_through(self.split, self.drain, self.kill, self.rolling_restart, self.no_split)

    def test_emergencies(self):
        """Envoy and the gateway keep their connections. The restart makes them present their new certificates."""
        self.go_through(self.new_ca_now, self.new_auth_key, self.rolling_restart, self.absence)


class ShortLives(Steps, AllParties):
    BROKER = with_lifetime(15)

    def test_renewals_and_a_new_ca(self):
        self.go_through(self.renewals, self.new_ca, self.rolling_restart)


class ThreeNodes(Steps, AllParties, NodesTest):
    SETTINGS = {"auth.new_directory": "guarded", "mesh.certificate_lifetime_ms": 30_000}

    def setUp(self):
        NodesTest.setUp(self)
        self.agents, self.gateways, self.lines, self.numbers = [], [], {}, itertools.count()
        self.machine()
        self.admin_secret = self.user("boss --role admin")

    def growth(self):
        before = bundle(self.witness)
        with self.traffic.slowly():
            self.nodes = self.grow()
        self.renewals()
        self.assertEqual(bundle(self.witness), before)
        addresses = ",".join(f"127.0.0.1:{node.native_port}" for node in self.nodes)
        self.witness.line = self.witness.line.replace(self.broker_text(), addresses)  # for `service resolve`; agents learn of the nodes

    def loss_of_each_node(self):
        for nth, lost in enumerate(self.nodes):
            self.node = self.nodes[nth - 1]
            lost.kill()
            with self.traffic.slowly():
                self.await_leaders(self.node, without=nth + 1)
            self.drain()
            if nth == 0:
                self.new_ca_now()
            self.await_whole(lost.start())

    def test_growth_and_the_loss_of_each_node(self):
        self.go_through(self.growth, self.loss_of_each_node)
