"""The processes of the family `gateway`: a broker, gateways, their peers, and wrk."""
# mypy: disallow-untyped-defs
import contextlib
import http.client
import json
import os
import pathlib
import re
import signal
import subprocess
import sys
import time
import urllib.parse
from collections.abc import Iterator

import bench_servers as servers
from broker import spawn, wait_until
from consul import Consul

sys.path.append(str(servers.ROOT / "tests" / "interop"))
from gateway.servers import Server, envoy_program, nginx_program, traefik_program  # noqa: E402

BODY = "x" * 1024
CONNECTIONS = 64
KEEP = "keepalive_requests 1000000000; keepalive_timeout 1h;"
ENVOY = """
stats_config: {stats_matcher: {reject_all: true}}
static_resources:
  listeners:
  - address: {socket_address: {address: 127.0.0.1, port_value: %d}}
    filter_chains:
    - filters:
      - name: http
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: bench
          generate_request_id: false
          use_remote_address: true
          route_config: {virtual_hosts: [{name: all, domains: ["*"], routes: [{match: {prefix: /plain}, route: {cluster: orders}}]}]}
          http_filters:
          - {name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router, dynamic_stats: false}}
  clusters:
  - name: orders
    load_assignment:
      cluster_name: orders
      endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: %d}}}}]}]
"""


def require(condition: object, otherwise: str) -> None:
    if not condition:
        raise RuntimeError(f"bench: the run is void: {otherwise}")


def versions() -> str:
    commands = {"nginx": [nginx_program(), "-v"], "Envoy": [envoy_program(), "--version"], "Traefik": [traefik_program(), "version"]}
    return ", ".join(name + " " + re.findall(r"\d+\.\d+\.\d+", subprocess.check_output(command, stderr=subprocess.STDOUT, text=True))[0]
                     for name, command in commands.items())


def pids_of(server: Server) -> list[int]:
    children = subprocess.run(["pgrep", "-P", str(server.process.pid)], stdout=subprocess.PIPE).stdout
    return [server.process.pid, *map(int, children.split())]


def cpu_seconds(server: Server) -> float:
    """Reads the clocks that clock_getcpuclockid(3) names. They count all threads, and are finer than /proc's ticks."""
    return sum(time.clock_gettime(~pid << 3 | 2) for pid in pids_of(server))


def resident_kib(server: Server) -> int:
    return sum(int(re.findall(r"Rss:\s+(\d+)", pathlib.Path(f"/proc/{pid}/smaps_rollup").read_text())[0]) for pid in pids_of(server))


def get(server: Server, path: str, token: str = "") -> tuple[int, str]:
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", server.port, timeout=60)) as connection:
        connection.request("GET", path, headers={"Authorization": f"Bearer {token}"} if token else {})
        answer = connection.getresponse()
        return answer.status, answer.read().decode()


def await_forwarding(server: Server, path: str, token: str = "") -> None:
    wait_until(lambda: get(server, path, token) == (200, BODY), f"{path} answers with the backend's body")


@contextlib.contextmanager
def wrk(server: Server, path: str, token: str = "", posts: bool = False) -> Iterator[dict[str, float]]:
    """Runs during the `with`. Afterwards the result has `requests` and `seconds`. One failed request makes the run void."""
    script = server.write("load.lua", (f'wrk.method, wrk.body = "POST", "{BODY}"' if posts else "") + r"""
        function done(s) print(string.format("\n%d %d %d", s.requests, s.duration, s.bytes)) end""")
    command = ["wrk", "-t1", f"-c{CONNECTIONS}", "-d1h", "--timeout", "10s", "-s", str(script), f"http://127.0.0.1:{server.port}{path}"]
    result: dict[str, float] = {}
    with spawn(["stdbuf", "-oL", *command, *(["-H", f"Authorization: Bearer {token}"] if token else [])], None,
               {servers.LOAD_CORE, servers.SERVER_CORE} if posts else {servers.LOAD_CORE}) as load:
        try:
            require(load.stdout.readline().startswith(b"Running"), "wrk did not start")
            yield result
        finally:
            while load.poll() is None:  # a signal that comes before its sleep does not end it
                load.send_signal(signal.SIGINT)
                time.sleep(0.02)
        said = load.stdout.read().decode()
    requests, microseconds, received = map(int, said.split()[-3:])
    require(requests and "Socket errors" not in said and "Non-2xx" not in said and (posts or received > requests * len(BODY)), said + server.log())
    result.update(requests=requests, seconds=microseconds / 1e6)


class Site(contextlib.ExitStack):
    """The broker and the backend share the load's core, and the proxies have the other one. All end with the `with`."""

    def start(self, guarded: bool = False) -> None:
        self.scratch = self.enter_context(servers.Scratch())
        given = pathlib.Path(os.environ["SLUICED"])  # --against may have named a gateway
        names_gateway = "gateway" in given.name
        self.program = given if names_gateway else given.with_name("sluice-gateway")
        self.build = servers.BUILD if names_gateway else given.parent
        settings = {"http.listen": "127.0.0.1:0", "journal.capacity_bytes": "256MiB", "journal.file_bytes": "16MiB"}
        self.broker = servers.process.Broker(self.scratch, "--log-level", "warn", shards=1, cpus={servers.LOAD_CORE},
                                             settings=settings | ({"auth.new_directory": "guarded"} if guarded else {}))
        if names_gateway:
            self.broker.program = str(self.build / "sluiced")
        self.callback(self.broker.start().kill)
        self.line, self.admin_secret = f"127.0.0.1:{self.broker.native_port}", ""
        if guarded:
            self.admin_secret = self.user("boss", "admin")
            self.line = self.cli(*"auth user add front --gateway sluice-gateway --call orders --consume events".split()).split()[0]
        self.cli("topic", "create", "events", "--partitions", "1")

    def cli(self, *words: str) -> str:
        done = subprocess.run([self.build / "sluice", *words, "--broker", self.broker.data], capture_output=True, text=True)
        require(done.returncode == 0, done.stderr)
        return done.stdout

    def user(self, name: str, role: str) -> str:
        """Returns the new user's secret."""
        return str(urllib.parse.urlsplit(self.cli("auth", "user", "add", name, "--role", role).split()[0]).password)

    def platform(self) -> contextlib.closing[Consul]:
        return contextlib.closing(Consul(self.broker, token=self.admin_secret))

    def route(self, name: str, **fields: object) -> None:
        with self.platform() as platform:
            platform.put(f"sluice-gateway/route/{name}", json.dumps({"path": f"/{name}", "public": "allow" not in fields} | fields))

    def server(self, core: int = servers.SERVER_CORE) -> Server:
        return self.enter_context(Server(self.scratch, {core}))

    def gateway(self, *flags: object) -> Server:
        server = self.server()
        server.run(self.program, "--broker", self.line, "--listen", f"127.0.0.1:{server.port}", "--cache-dir", "", *flags)
        require(server.process.stdout.readline().startswith(b"sluice-gateway ready"), server.log())
        return server

    def backend(self) -> int:
        """Starts the service `orders`, and returns its port."""
        server = self.server(servers.LOAD_CORE)
        server.nginx(f"{KEEP} server {{ listen 127.0.0.1:{server.port}; return 200 {BODY}; }}")
        with self.platform() as platform:
            platform.register("orders", "orders-1", Address="127.0.0.1", Port=server.port)
        return server.port

    def proxies(self, backend: int) -> dict[str, Server]:
        """Each tells the backend the caller's address and scheme, as the gateway does."""
        nginx, envoy, traefik = self.server(), self.server(), self.server()
        nginx.nginx(f"""{KEEP} upstream orders {{ server 127.0.0.1:{backend}; keepalive {2 * CONNECTIONS}; {KEEP} }}
            server {{ listen 127.0.0.1:{nginx.port};
              location /plain {{ proxy_pass http://orders; proxy_http_version 1.1; proxy_set_header Connection "";
                proxy_set_header X-Forwarded-For $remote_addr; proxy_set_header X-Forwarded-Proto $scheme; }} }}""")
        envoy.envoy(ENVOY % (envoy.port, backend))
        traefik.traefik(json.dumps({"http": {"routers": {"plain": {"rule": "PathPrefix(`/plain`)", "service": "orders"}},
                                             "services": {"orders": {"loadBalancer": {"servers": [{"url": f"http://127.0.0.1:{backend}"}]}}}}}),
                        f"--serversTransport.maxIdleConnsPerHost={2 * CONNECTIONS}")
        return {"nginx": nginx, "Envoy": envoy, "Traefik": traefik}

    def nchan(self, streams: int, pair: tuple[pathlib.Path, pathlib.Path] | None) -> Server:
        server = self.server()
        tls = f" ssl; ssl_protocols TLSv1.3; ssl_buffer_size 4k; ssl_certificate {pair[0]}; ssl_certificate_key {pair[1]}" if pair else ""
        return server.nginx(f"""{KEEP} server {{ listen 127.0.0.1:{server.port}{tls};
              location /in {{ nchan_publisher; nchan_channel_id events; }}
              location /live {{ nchan_subscriber eventsource; nchan_channel_id events; nchan_subscriber_first_message newest; }} }}""",
                            "load_module /usr/lib/nginx/modules/ngx_nchan_module.so;", streams + streams // 8 + 100)
