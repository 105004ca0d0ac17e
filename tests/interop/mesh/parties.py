"""The kinds of servers and callers. Each server is a service, and each caller is a user that may call all of them."""
import http.client
from typing import Callable, NamedTuple

from broker import wait_until
from cli import LIMIT_S
from mesh.programs import go_peer, java_peer
from mesh.site import EnvoyTest, GrpcTest
from meshes import listens
from workers import ALL_CORES

HTTP, GRPC = "HTTP/1.1", "gRPC"


class Server(NamedTuple):
    kind: str
    speaks: set
    peer: Callable = list


SERVERS = {"envoy-http": Server("http", {HTTP}), "envoy-grpc": Server("grpc", {GRPC}), "grpcio": Server("xds", {GRPC}),
           "java": Server("xds", {GRPC}, java_peer), "go": Server("xds", {GRPC}, go_peer),
           "files": Server("https", {HTTP}), "files-go": Server("https", {HTTP, GRPC}, go_peer)}


class HttpChannel:
    """Keeps its connection, and never repeats a call."""

    def __init__(self, port, path="/"):
        self.connection, self.path = http.client.HTTPConnection("127.0.0.1", port, LIMIT_S), path
        self.close = self.connection.close

    def __call__(self, request="- 0"):
        try:
            self.connection.request("POST", self.path, request)
            response = self.connection.getresponse()
            return ("ok " if response.status == 200 else f"failed {response.status} ") + response.read().decode()
        except (OSError, http.client.HTTPException) as error:
            self.close()
            return f"failed {error!r}"


class CurlChannel:
    """Asks `service resolve` before each call. Without an answer, the known ports take turns. Only a refused connect is repeated."""

    CONNECTS = 20

    def __init__(self, agent, service):
        self.agent, self.service, self.ports = agent, service, []

    def resolve(self):
        if not self.agent.test.node.running:
            return None
        found = self.agent.test.run_cli("service", "resolve", self.service, "--output", "json", SLUICE_BROKER=self.agent.line)
        return found.json()["port"] if found.status == 0 else None

    def __call__(self, request="- 0"):
        for _ in range(self.CONNECTS):
            if not (port := self.resolve() or next(iter(self.ports), None)):
                return "failed to find an instance"
            self.ports = [*(known for known in self.ports if known != port), port]
            result = self.agent.curl(self.service, port, request=request, grpc=HTTP not in SERVERS[self.service].speaks)
            if "curl: (7)" not in result:
                break
        return result

    def close(self):
        """Each call has its own connection."""


def by_xds(peer):
    def start(test, user, services):
        agent = test.program(user, "caller", peer=peer())
        return agent, lambda service: agent.channel(f"xds:///{service}")
    return start


def upstreams(test, services):
    ports = {service: test.free_port() for service in services}
    return ports, " ".join(f"--upstream {service}={port}" for service, port in ports.items())


def grpc_by_envoy(test, user, services):
    ports, flags = upstreams(test, services)
    agent = test.program(user, "caller", flags, mode="envoy")
    return agent, lambda service: agent.channel(f"127.0.0.1:{ports[service]}")


def http_by_envoy(test, user, services):
    ports, flags = upstreams(test, services)
    agent = test.agent(user, "envoy", flags)
    return agent, lambda service: agent.await_ready() and HttpChannel(ports[service])


def by_curl(test, user, _):
    agent = test.agent(user, "files")
    return agent, lambda service: CurlChannel(agent.await_ready(), service)


def by_gateway(test, user, services):
    test.line = test.lines[user]
    for service in services:
        test.route(service, service=service)
    gateway = test.gateway()
    return gateway, lambda service: HttpChannel(gateway.port, f"/{service}")


# A function starts the caller. It returns its process, and a function that opens a channel to a service.
CALLERS = {"by-envoy-http": ({HTTP}, http_by_envoy), "by-envoy-grpc": ({GRPC}, grpc_by_envoy), "by-grpcio": ({GRPC}, by_xds(list)),
           "by-java": ({GRPC}, by_xds(java_peer)), "by-go": ({GRPC}, by_xds(go_peer)), "by-curl": ({HTTP, GRPC}, by_curl),
           "by-gateway": ({HTTP}, by_gateway)}


class FewParties(GrpcTest):
    """The parties of CI."""

    services, callers = ["grpcio", "files"], ["by-grpcio", "by-curl", "by-gateway"]

    def add_users(self):
        for service in self.services:
            self.user(f"{service} --serve {service}")
        for caller in self.callers:
            self.user(f"{caller} {self.right_to_call()}" + (" --gateway sluice-gateway" if caller == "by-gateway" else ""))

    def right_to_call(self):
        return " ".join(f"--call {service}" for service in self.services)

    def start_servers(self, flags="", services=None):
        """Starts one instance of each service, and returns them when they are up."""
        started = [self.program(name, SERVERS[name].kind, flags, peer=SERVERS[name].peer()) for name in services or self.services]
        return [agent.await_up() for agent in started]

    def start_plain(self, service, flags=""):
        """Starts an instance outside the mesh, and returns it when it listens and is up."""
        agent = self.program(service, "grpc" if GRPC in SERVERS[service].speaks else "http", flags, mode=None)
        return agent.until(lambda: listens(agent.port), "listens").await_up()

    def called_by(self, caller):
        return [service for service in self.services if SERVERS[service].speaks & CALLERS[caller][0]]

    def start_callers(self):
        """Returns a channel for each pair of a caller and a service that have a protocol in common."""
        self.calling, self.openers = {}, {}
        for caller in self.callers:
            self.calling[caller], self.openers[caller] = CALLERS[caller][1](self, caller, self.called_by(caller))
        return {(caller, service): self.openers[caller](service) for caller in self.callers for service in self.called_by(caller)}

    def await_mesh_on(self):
        for service in self.services:
            wait_until(lambda: self.local(f"service policy {service} --output json").json()["mesh"] == "on", f"{service} is in the mesh")


class AllParties(FewParties, EnvoyTest):
    """They fill two cores."""

    cores = ALL_CORES
    needs = [*EnvoyTest.needs, java_peer, go_peer]
    services, callers = list(SERVERS), list(CALLERS)


def arrived_at(*agents):
    """The ids of the calls that the programs of these agents have read."""
    return {line[4:] for agent in agents for line in agent.log().splitlines() if line.startswith("got ")}
