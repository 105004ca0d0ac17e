"""The servers that the clients meet. Each site has `ports`, and `logins` with the name and secret of its users."""
import os

from bench_nats import Nats
from broker import BrokerTest, wait_until
from gateways import GatewayTest, GuardedGatewayTest
from job_queue import STATES
from nats.programs import nats_server
from nodes import PEER_PORT


def start_nats_server(test):
    """Returns its port."""
    os.environ["NATS_SERVER"] = nats_server()
    server = Nats(test.scratch, None)
    test.addCleanup(server.stop)
    return server.port


def node_options(nth, settings):
    return {"shards": 1, "settings": settings | {"kafka.advertise": "127.0.0.1", "tls.names": "127.0.0.1", "cluster.hand_back_ms": "200",
                                                 "loop.spin_us": "0", "peer.listen": f"127.0.0.{nth}:{PEER_PORT}"}}


class Original(BrokerTest):
    """One nats-server. A test that fails here is wrong itself."""

    def setUp(self):
        super().setUp()
        self.ports, self.logins = [start_nats_server(self)], {}


class Sluice(GatewayTest):
    def counts(self, queue):
        told = self.local(f"queue describe {queue} --output json").json()
        return {name: told[name] for name in (*STATES, "done", "purged", "expired", "lost") if told[name]}

    def await_counts(self, queue, **counts):
        wait_until(lambda: self.counts(queue) == counts, f"the jobs of {queue} are {counts}", 60, 0.1)

    def said(self):
        return "\n".join([super().said(), *getattr(self, "last_logs", ())])

    def tearDown(self):
        self.last_logs = [f"--- a gateway said:\n{one.log()[-2000:]}" for one in self.gateways]


class Open(Sluice):
    """Two gateways and three nodes. Each NAME of `clients` has a queue on the topic NAME.mail."""

    BROKER = node_options(1, GatewayTest.BROKER["settings"])
    cores, ports, clients = 1, (4222, 4223), ()

    def setUp(self):
        super().setUp()
        for nth in (2, 3):
            node = self.broker(**node_options(nth, {"http.listen": "", "dns.listen": ""}))
            self.ok("cluster", "join", "--broker", str(node.data), given=self.local("cluster invite").out)
        self.await_whole()
        for name in self.clients:
            self.local(f"topic create {name}.mail")
            self.local(f"queue create {name} --topic {name}.mail lease=10s backoff=100ms attempts=0")
        self.admit()
        for gateway in [self.gateway("--nats", f"127.0.0.1:{port}", ready=False) for port in self.ports]:
            gateway.await_ready()

    def records(self, topic):
        """An admin socket would reach only one node."""
        return self.ok("consume", topic, "--format", "json", SLUICE_BROKER=self.line).json_lines()

    def await_whole(self):
        wait_until(lambda: all(node["leads"] for node in self.local("cluster status --wait --output json").json()["nodes"]), "all nodes lead")

    def admit(self):
        self.line, self.logins = ",".join(f"127.0.0.1:{node.native_port}" for node in self.brokers), {}


class Guarded(Open, GuardedGatewayTest):
    """The server and the caller have only the rights of their sides."""

    BROKER = node_options(1, GuardedGatewayTest.BROKER["settings"])

    def admit(self):
        both = "--produce 'MOL.>' --consume 'MOL.>'"
        services = {name: '{"cmd":"sum"}' if name == "nestjs" else name for name in self.clients}
        server = " ".join(f"--serve '{service}' --consume '{name}.>' --group {name}" for name, service in services.items())
        caller = "--monitor " + " ".join(f"--call '{service}' --produce '{name}.>'" for name, service in services.items())
        self.logins = {name: (name, self.user(f"{name} {both} {rights}")) for name, rights in (("server", server), ("caller", caller))}
        self.user(f"door --gateway sluice-gateway {both} {server} {caller}")
        self.line = self.lines["door"]
