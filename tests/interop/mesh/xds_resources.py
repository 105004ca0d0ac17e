"""The resources of an agent, as the published descriptors read them. These tests need no Envoy."""
import json
import os
import pathlib
import queue
import re
import socket
import subprocess
import sys
import threading

from cli import LIMIT_S
from mesh.site import GrpcTest

HERE = pathlib.Path(__file__).resolve().parent
READER = HERE / "python" / "xds_reader.py"
CLUSTERS, ENDPOINTS, LISTENERS, ROUTES = (f"type.googleapis.com/envoy.config.{name}" for name in (
    "cluster.v3.Cluster", "endpoint.v3.ClusterLoadAssignment", "listener.v3.Listener", "route.v3.RouteConfiguration"))
SERVER = "grpc/server?xds.resource.listening_address="
READY_ENVOY = f"""#!{sys.executable}
import http.server, json, socketserver, sys
class Ready(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.wfile.write(b"HTTP/1.0 200 OK\\r\\n\\r\\n")
socketserver.UnixStreamServer(json.load(open(sys.argv[2]))["admin"]["address"]["pipe"]["path"], Ready).serve_forever()
"""


def each(value, key):
    """The values of a key at any depth."""
    if isinstance(value, dict):
        return [value[key]] if key in value else each(list(value.values()), key)
    return [found for inner in value for found in each(inner, key)] if isinstance(value, list) else []


def parts(endpoints):
    return [(part["load_balancing_weight"], sorted(set(each(part, "port_value")))) for part in endpoints.get("endpoints", [])]


class Peer:
    """One stream of ADS. It accepts each response, unless `rejection` is set."""

    def __init__(self, test, agent):
        path = agent.folder / "xds.sock"
        agent.until(path.exists, "has its socket")
        self.process = test.enterContext(subprocess.Popen([test.python, READER, "stream", path], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))
        self.lines, self.wanted, self.latest, self.history, self.rejection = queue.Queue(), {}, {}, [], None
        reading = threading.Thread(target=self._read)
        reading.start()
        test.addCleanup(reading.join)
        test.addCleanup(self.process.kill)

    def _read(self):
        for line in self.process.stdout:
            self.lines.put(line)
        self.lines.put(None)

    def want(self, kind, *names, **more):
        self.wanted[kind] = names
        print(json.dumps({"type_url": kind, "resource_names": names} | more), file=self.process.stdin, flush=True)

    def get(self, kind, name, holds=bool):
        """Reads responses until the resource is there and satisfies `holds`."""
        while not ((found := self.latest.get(kind, {}).get(name)) and holds(found)):
            try:
                line = self.lines.get(timeout=LIMIT_S)
            except queue.Empty:
                raise AssertionError(f"{name} stays {found}") from None
            assert line, "the reader has failed"
            response = json.loads(line)
            told = response["type_url"]
            self.latest[told] = {one.get("name") or one["cluster_name"]: one for one in response.get("resources", [])}
            self.history.append((told, self.latest[told]))
            self.want(told, *self.wanted[told], response_nonce=response["nonce"], error_detail=self.rejection)
        return found


class QuickResources(GrpcTest):
    """Nobody calls the instances. That of version N has the ports 100 + N and, for the mesh, 200 + N."""

    def register(self, version, host="127.0.0.1", flags=""):
        self.local(f"service register pay --id v{version} --version {version} --address {host}:{100 + version} --endpoint mesh={200 + version} {flags}")

    def count(self, what, path):
        return int(subprocess.check_output([self.python, READER, what, path]))

    def has(self, resource, **wanted):
        self.assertEqual({key: each(resource, key) for key in wanted}, {key: [value] for key, value in wanted.items()})

    def follow_pay(self, agent):
        peer = Peer(self, agent)
        peer.want(ENDPOINTS, "mesh/pay", "plain/pay")
        peer.want(ROUTES, "outbound/pay", "inbound")
        return peer

    def test_each_number_is_the_published_one(self):
        header = HERE.parents[2] / "client/agent/xds/fields.h"
        self.assertEqual(self.count("fields", header), len(re.findall(r"=\s+\d", header.read_text())))

    def test_the_group_of_a_shared_directory_can_use_the_socket(self):
        self.user("shop")
        (self.scratch / "m0").mkdir()
        (self.scratch / "m0").chmod(0o2750)
        folder = self.agent("shop", "grpc").await_ready().folder
        try:
            done = subprocess.run(["curl", "-qsS", "--unix-socket", "xds.sock", "http://localhost"], cwd=folder, user=65534, capture_output=True, text=True)
        except OSError as error:
            self.skipTest(f"this process cannot act as another user: {error}")
        self.assertIn("serves only StreamAggregatedResources", done.stdout, done.stderr)

    def test_envoy(self):
        self.user("shop --serve shop --call shop")
        (self.scratch / "envoy").write_text(READY_ENVOY)
        (self.scratch / "envoy").chmod(0o755)
        upstream = self.free_port()
        agent = self.agent("shop", "envoy", f"--port {self.service('any').port} --upstream pay={upstream} --mesh-metrics {self.free_port()}",
                           PATH=f"{self.scratch}:{os.environ['PATH']}")
        peer = self.follow_pay(agent)
        self.enterContext(socket.create_server(("127.0.0.1", upstream)))
        peer.want(CLUSTERS)
        peer.want(LISTENERS)
        self.assertEqual(self.count("files", agent.folder), 3)
        self.has(peer.get(LISTENERS, "inbound"), require_client_certificate=True, rules={}, stream_idle_timeout="0s", enable_reuse_port=False,
                 disable_stateless_session_resumption=True, disable_stateful_session_resumption=True, alpn_protocols=["http/1.1", "h2"])
        self.has(peer.get(LISTENERS, f"outbound_{upstream}"), socket_address={"address": "127.0.0.1", "port_value": upstream}, stream_idle_timeout="0s")
        self.assertEqual(each(peer.get(LISTENERS, "metrics"), "path"), ["/metrics", "/stats/prometheus"])
        self.has(peer.get(CLUSTERS, "mesh/pay"), locality_weighted_lb_config={}, exact="pay.service.sluice", max_session_keys=0, budget_percent={"value": 20})
        self.has(peer.get(CLUSTERS, "program"), idle_timeout="0.750s")
        self.assertEqual([each(peer.get(ROUTES, "inbound"), key) for key in ("cluster", "timeout")], [["program/grpc", "program"], ["0s", "0s"]])
        self.has(peer.get(ROUTES, "outbound/pay", lambda routes: each(routes, "direct_response")), status=403)
        self.local("auth allow shop --call pay")
        routes = peer.get(ROUTES, "outbound/pay", lambda routes: each(routes, "cluster"))
        self.has(routes, cluster="mesh/pay", timeout="0s", retry_on="connect-failure,refused-stream,reset-before-request,retriable-headers")
        self.has(each(routes, "retry_host_predicate"), name="envoy.retry_host_predicates.previous_hosts")
        self.local("service policy pay --deadline 1500ms --retry")
        self.has(peer.get(ROUTES, "outbound/pay", lambda routes: "1.500s" in each(routes, "timeout")), num_retries=2, retriable_status_codes=[503])
        self.register(1)
        self.register(2)
        self.local("service route pay --split 2=100")
        self.has(peer.get(ENDPOINTS, "mesh/pay", lambda told: each(told, "port_value") == [202]), sub_zone="part-0")

    def test_grpc(self):
        self.user("shop --serve shop --call pay")
        for version, host in enumerate(["127.0.0.1", "[::1]", "localhost"], 1):
            self.register(version, host)
        self.local("service register pay --id double --address 127.0.0.1:1 --endpoint mesh=201")
        peer = self.follow_pay(self.agent("shop", "grpc", f"--port {self.free_port()}"))
        targets, hosts = ["pay", "Pay:50051", "pay.service.sluice"], ["0.0.0.0", "[::]", "127.0.0.1", "[0:0:0:0:0:0:0:0]"]
        peer.want(LISTENERS, *targets, *(f"{SERVER}{host}:7" for host in hosts))
        peer.want(CLUSTERS, "mesh/pay", "plain/pay")
        for target in targets:
            self.has(peer.get(LISTENERS, target), route_config_name="outbound/pay")
        for host in hosts:
            self.has(peer.get(LISTENERS, f"{SERVER}{host}:7"), socket_address={"address": host.strip("[]"), "port_value": 7}, rules={},
                     require_client_certificate=True)
        endpoints = peer.get(ENDPOINTS, "mesh/pay", lambda found: parts(found) == [(1, [201, 202, 203])])
        self.assertCountEqual([one["address"]["socket_address"]["address"] for one in each(endpoints, "endpoint")], ["127.0.0.1", "127.0.0.1", "::1"])
        cluster = peer.get(CLUSTERS, "mesh/pay", lambda found: "outlier_detection" in found)
        self.has(cluster, max_ejection_percent=33, enforcing_failure_percentage=100, match_subject_alt_names=[{"exact": "pay.service.sluice"}])
        self.assertEqual(cluster.get("lb_policy", "ROUND_ROBIN"), "ROUND_ROBIN")

        peer.history.clear()
        self.local("service route pay --split 2=10")
        peer.get(ENDPOINTS, "mesh/pay", lambda found: parts(found) == [(10, [202]), (90, [201, 203])])
        self.user("guest --call shop")
        peer.get(ROUTES, "inbound", lambda routes: any(name.endswith("/user/guest") for name in each(routes, "exact")))
        self.local("service policy pay --deadline 2s --retry")
        self.has(peer.get(ROUTES, "outbound/pay", lambda routes: each(routes, "retry_on")), max_stream_duration={"max_stream_duration": "2s"})
        self.assertEqual({kind for kind, _ in peer.history}, {ENDPOINTS, ROUTES})
        for library, ejects, deadline in ("gRPC Java", False, "2s"), ("gRPC C-core linux", True, "4s"):
            other = Peer(self, self.agents[0])
            other.want(CLUSTERS, "mesh/pay", node={"user_agent_name": library})
            other.want(ROUTES, "outbound/pay")
            self.assertEqual("outlier_detection" in other.get(CLUSTERS, "mesh/pay"), ejects)
            self.has(other.get(ROUTES, "outbound/pay"), max_stream_duration={"max_stream_duration": deadline})
        self.local("service drain pay v2")
        peer.get(CLUSTERS, "mesh/pay", lambda found: "outlier_detection" not in found)

    def test_a_right_and_a_service_come_later_and_the_transport_changes(self):
        self.user("shop")
        agent = self.agent("shop", "grpc")
        peer = self.follow_pay(agent)
        self.assertEqual(parts(peer.get(ENDPOINTS, "mesh/pay")), [])
        agent.until(lambda: "sluice auth allow shop --call pay" in agent.log(), "names the command")
        self.local("auth allow shop --call pay")
        self.register(1)
        peer.get(ENDPOINTS, "mesh/pay", parts)
        self.local("service policy pay --mesh off")
        peer.get(ROUTES, "outbound/pay", lambda routes: each(routes, "cluster") == ["plain/pay", "mesh/pay"])
        self.assertEqual([parts(peer.get(ENDPOINTS, name)) for name in ("mesh/pay", "plain/pay")], [[(1, [201])], [(1, [101])]])
        agent.until(lambda: "calls to pay go in plaintext" in agent.log(), "tells of the plaintext")
        self.local("service policy pay --mesh on")
        peer.get(ENDPOINTS, "plain/pay", lambda found: not parts(found))
        peer.get(ROUTES, "outbound/pay", lambda routes: each(routes, "cluster") == ["mesh/pay"])
        peer.rejection = {"message": "too \x1b[1mfew"}
        self.local("auth forget shop --call pay")
        peer.get(ENDPOINTS, "mesh/pay", lambda found: not parts(found))
        agent.until(lambda: "gRPC rejects its endpoints: too " in agent.log(), "logs the rejection")
        self.assertNotIn("\x1b", agent.log())
        for name, port in ("mesh/pay", 201), ("plain/pay", 101):
            self.assertEqual(set(each([sent[name] for kind, sent in peer.history if kind == ENDPOINTS], "port_value")), {port})
