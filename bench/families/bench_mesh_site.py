"""The processes of the family `mesh`: a guarded broker, agents with their Envoys, and a pair of Envoys without agents."""
# mypy: disallow-untyped-defs
import json
import os
import pathlib
import ssl
import subprocess
from typing import Any

import bench_servers as servers
from bench_gateway_site import BODY, KEEP, Server, Site, envoy_program, require
from broker import spawn, wait_until
from certificates import trusting

TYPES = "type.googleapis.com/envoy.extensions"
Json = dict[str, Any]


class Agent(Server):
    """`port` leads to the upstream, and `mesh_port` takes calls."""
    service: str
    mesh_port: int

    @property
    def files(self) -> pathlib.Path:
        return self.folder / "m"

    def tls(self) -> ssl.SSLContext:
        context = trusting(self.files / "ca.pem")
        context.load_cert_chain(self.files / "cert.pem", self.files / "key.pem")
        return context

    def is_ready(self) -> bool:
        require(self.process.poll() is None, f"an agent has ended: {self.log()}")
        return (self.files / "ready").exists()


class MeshSite(Site):
    """The users `shop` and `fleet` may call the service `orders`, and `shop` may call `fleet`."""

    def open(self) -> None:
        self.start(guarded=True)
        rights = {"orders": "", "fleet": "--call orders", "shop": "--call orders --call fleet"}
        self.lines = {name: self.cli("auth", "user", "add", name, "--serve", name, *more.split()).split()[0] for name, more in rights.items()}
        self.path = f"{envoy_program().parent}:{os.environ['PATH']}"
        self.agents: list[Agent] = []
        self.callback(self.stop_agents)

    def stop_agents(self) -> None:
        for agent in self.agents:
            agent.process.terminate()
        for agent in self.agents:
            agent.close()

    def program_port(self, answer: str = BODY) -> int:
        server = self.server(servers.LOAD_CORE)
        return server.nginx(f"{KEEP} server {{ listen 127.0.0.1:{server.port}; return 200 {answer}; }}").port

    def agent(self, service: str, *flags: object, mode: str = "envoy", port: int = 0, calls: str = "", cpus: set[int] | None = None) -> Agent:
        """Returns when the agent has its files and its Envoy. Its instance has the name of its folder."""
        agent = Agent(self.scratch)
        agent.service, agent.mesh_port = service, agent.enter_context(Server(self.scratch)).port
        # Linux may divide the CPU by sessions, and each Envoy has one.
        words = ["setsid", "env", f"PATH={self.path}", f"SLUICE_BROKER={self.lines[service]}", "setpriv", "--pdeathsig", "TERM",
                 self.build / "sluice", "service", "run", service, "--id", agent.folder.name, "--cache-dir", agent.folder / "cache"]
        words += ["--mesh", mode, "--mesh-dir", agent.files] if mode else []
        words += ["--host", "127.0.0.1", "--port", port] if port else []
        words += ["--mesh-port", agent.mesh_port] if port and mode == "envoy" else []
        words += ["--upstream", f"{calls}={agent.port}"] if calls else []
        with open(agent.folder / "log", "wb") as log:
            agent.process = agent.enter_context(spawn([*map(str, words), *map(str, flags)], log, cpus))
        self.agents.append(agent)
        wait_until(lambda: not mode or agent.is_ready(), "an agent is ready", 60)
        return agent

    def instance(self, service: str, version: str, mode: str = "envoy", calls: str = "") -> Agent:
        """The agent runs a program of its own, which answers with its version."""
        program = self.server()
        command = program.nginx_command(f"{KEEP} server {{ listen 127.0.0.1:{program.port}; return 200 {version}; }}")
        return self.await_up(self.agent(service, "--version", version, "--", *command, mode=mode, port=program.port, calls=calls))

    def await_up(self, agent: Agent) -> Agent:
        with self.platform() as platform:
            wait_until(lambda: agent.folder.name in platform.passing(agent.service), f"an instance of {agent.service} is up")
        return agent

    def pair_by_hand(self, caller: Agent, callee: Agent, program_port: int, checks_calls: bool) -> Server:
        """Returns the calling Envoy. The pair has the agents' certificates, and each side checks the other's name."""
        outbound, inbound = self.server(), self.server()
        as_server = tls_socket("Downstream", callee, {"san_type": "URI", "matcher": {"suffix": "/user/shop"}}, require_client_certificate=True)
        as_client = tls_socket("Upstream", caller, {"san_type": "DNS", "matcher": {"exact": "orders.service.sluice"}}, sni="orders.service.sluice")
        inbound.envoy(proxy_config(inbound.port, as_server, program_port, {}, checks_calls))
        return outbound.envoy(proxy_config(outbound.port, {}, inbound.port, as_client))


def tls_socket(side: str, agent: Agent, peer: Json, **more: object) -> Json:
    chain, key, bundle = ({"filename": str(agent.files / name)} for name in ("cert.pem", "key.pem", "ca.pem"))
    common = {"tls_params": {"tls_maximum_protocol_version": "TLSv1_3"}, "tls_certificates": [{"certificate_chain": chain, "private_key": key}],
              "validation_context": {"trusted_ca": bundle, "match_typed_subject_alt_names": [peer]}}
    return {"transport_socket": {"name": "tls", "typed_config": {
        "@type": f"{TYPES}.transport_sockets.tls.v3.{side}TlsContext", "common_tls_context": common, **more}}}


def add_check_of_calls(http: Json) -> None:
    """Envoy then checks the caller of each call, and names it to the program."""
    shop = {"permissions": [{"any": True}], "principals": [{"authenticated": {"principal_name": {"suffix": "/user/shop"}}}]}
    http["http_filters"].insert(0, {"name": "rbac", "typed_config": {"@type": f"{TYPES}.filters.http.rbac.v3.RBAC", "rules": {"policies": {"shop": shop}}}})
    http["route_config"]["request_headers_to_add"] = [{"header": {"key": "sluice-peer", "value": "shop"}, "append_action": "OVERWRITE_IF_EXISTS_OR_ADD"}]
    http.update(forward_client_cert_details="SANITIZE_SET", set_current_client_cert_details={"uri": True})


def proxy_config(port: int, listener_tls: Json, next_port: int, cluster_tls: Json, checks_calls: bool = False) -> str:
    own, following = ({"address": {"socket_address": {"address": "127.0.0.1", "port_value": one}}} for one in (port, next_port))
    route = {"match": {"prefix": "/"}, "route": {"cluster": "next", "timeout": "0s"}}
    http: Json = {
        "@type": f"{TYPES}.filters.network.http_connection_manager.v3.HttpConnectionManager", "stat_prefix": "bench", "generate_request_id": False,
        "route_config": {"virtual_hosts": [{"name": "all", "domains": ["*"], "routes": [route]}]},
        "http_filters": [{"name": "router", "typed_config": {"@type": f"{TYPES}.filters.http.router.v3.Router"}}]}
    if checks_calls:
        add_check_of_calls(http)
    return json.dumps({"static_resources": {
        "listeners": [{**own, "filter_chains": [{"filters": [{"name": "http", "typed_config": http}], **listener_tls}]}],
        "clusters": [{"name": "next", "load_assignment": {"cluster_name": "next", "endpoints": [{"lb_endpoints": [{"endpoint": following}]}]}, **cluster_tls}]}})


def envoy_version() -> str:
    return subprocess.check_output([envoy_program(), "--version"], text=True).split("/")[-4]
