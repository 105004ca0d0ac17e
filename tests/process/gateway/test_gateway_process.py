"""The program: flags, its user, TLS, the cache, its end, and the lists of the reference."""
import ctypes
import pathlib
import re
import signal
import socket
import ssl
import subprocess
import threading

from broker import wait_until
from certificates import make_pair
from cli import LIMIT_S
from gateways import Answer, GatewayTest, GuardedGatewayTest, gateway_binary

ROOT = pathlib.Path(__file__).resolve().parents[3]


class Process(GatewayTest):
    def test_a_wrong_flag_says_what_to_write(self):
        one, other = make_pair(self.scratch, "one"), make_pair(self.scratch, "other")
        for flags, status, words in ((["--listen", "8000"], 2, "--listen"), (["--name", "front"], 2, "sluice-gateway-partners"), (["--trust-stale", "5"], 2, "5m"),
                                     (["--trust-proxy", "10.0.0.0/33"], 2, "10.0.0.0/8"), (["--tls-cert", one[0]], 2, "--tls-key"), (["--port", "1"], 2, "--help"),
                                     (["--tls-cert", one[0], "--tls-key", other[1]], 2, "other.key"), (["--tls-cert", "none", "--tls-key", "none"], 2, "No such file"),
                                     (["--broker", one[0]], 2, "Write file:"), (["--trace-ratio", "1%"], 2, "0.01"), (["--trace-ratio", "nan"], 2, "0.01"),
                                     (["--listen", self.node.address], 3, self.node.address), (["--listen", "127.0.0.1:0", "--broker", "file:none"], 2, "none")):
            done = subprocess.run([gateway_binary(), *flags], capture_output=True, text=True, timeout=LIMIT_S, env=self.environment())
            self.assertEqual((done.returncode, words in done.stderr), (status, True), done.stderr)

    def test_certificates_go_by_name_and_are_read_again(self):
        first, second = make_pair(self.scratch, "first"), make_pair(self.scratch, "second", "DNS:*.shop.example")
        front = self.gateway("--tls-cert", first[0], "--tls-key", first[1], "--tls-cert", second[0], "--tls-key", second[1])

        def protocol(name, ca):
            context = ssl.create_default_context(cafile=ca)
            context.set_alpn_protocols(["http/1.1", "h2"])
            with context.wrap_socket(front.connect(), server_hostname=name) as connection:
                return connection.selected_alpn_protocol()
        self.assertEqual((protocol("127.0.0.1", first[0]), protocol("API.shop.example", second[0])), ("h2", "h2"))
        make_pair(self.scratch, "first")
        second[1].write_text("half")
        front.process.send_signal(signal.SIGHUP)
        front.await_problem("certificate_unusable")
        self.assertEqual((protocol("localhost", first[0]), protocol("a.shop.example", second[0])), ("h2", "h2"))

    def test_sigterm_finishes_calls_and_ends_streams(self):
        service, go_on = self.service(), threading.Event()
        service.scripts["/orders"] = lambda call: go_on.wait(LIMIT_S) and call.describe()
        self.route("orders", service="orders")
        self.route("live", stream=self.topic("news"))
        front = self.gateway()
        call, stream = front.send("GET", "/orders"), front.stream("/live")
        wait_until(lambda: service.seen and self.platform().passing("sluice-gateway"), "the call is under way")
        front.process.terminate()
        self.assertEqual(stream.take(), [])
        self.assertRaises(ConnectionRefusedError, socket.create_connection, ("127.0.0.1", front.port))
        go_on.set()
        self.assertEqual((Answer(call.getresponse()).status, front.process.wait(LIMIT_S)), (200, 0))
        self.logged(route="orders", status=200)
        self.assertEqual(self.platform().passing("sluice-gateway"), [])

    def test_two_signals_at_once_cut_off_no_call(self):
        service, go_on = self.service(), threading.Event()
        service.scripts["/orders"] = lambda call: go_on.wait(LIMIT_S) and call.describe()
        self.route("orders", service="orders")
        front = self.gateway()
        call = front.send("GET", "/orders")
        wait_until(lambda: service.seen, "the call is under way")
        with front.paused():
            ctypes.CDLL(None).tgkill(front.process.pid, front.process.pid, signal.SIGTERM)  # the kernel would merge two signals for the process
            front.process.terminate()
        wait_until(lambda: not self.platform().passing("sluice-gateway"), "it drains")
        go_on.set()
        self.assertEqual((Answer(call.getresponse()).status, front.process.wait(LIMIT_S)), (200, 0))

    def test_a_restart_during_an_outage_replaces_only_the_predecessor(self):
        def states():
            return {one["Service"]["ID"]: {check["Status"] for check in one["Checks"]} for one in self.platform().get("/v1/health/service/sluice-gateway").json()}
        first = self.gateway("--reuse-port")
        (dead,) = wait_until(states, "it has registered")
        neighbour = self.gateway("--reuse-port", port=first.port)
        (stays,) = wait_until(lambda: set(states()) - {dead}, "both have registered")
        self.node.kill()
        first.kill()
        self.gateway("--reuse-port", port=neighbour.port, ready=False)
        self.node.start()
        wait_until(lambda: states().get(dead) != {"passing"}, "the predecessor does not count")
        self.assertEqual({dead, stays} & set(states()), {stays})  # it has not waited for the broker's suspicion

    def test_a_draining_gateway_is_not_ready_but_serves(self):
        front = self.gateway("--stop-delay", "1h", "--reuse-port")
        self.assertEqual(front.admin("/readyz").status, 200)
        front.process.terminate()
        wait_until(lambda: front.admin("/readyz").status == 503, "it drains")
        self.assertEqual((front.admin("/livez").status, front.get("/metrics").refusal), (200, (404, "no_route")))
        self.gateway("--reuse-port", port=front.port)
        front.stop()
        self.assertEqual(front.get("/").status, 404)

    def test_the_first_callers_wait_for_the_routes(self):
        self.route("ping", check=True)
        self.node.process.send_signal(signal.SIGSTOP)
        front = self.gateway(ready=False)
        early = front.send("GET", "/ping")
        self.assertEqual(front.admin("/readyz").status, 503)
        self.node.process.send_signal(signal.SIGCONT)
        self.assertEqual(early.getresponse().status, 204)

    def test_the_reference_has_all_reasons_and_metrics(self):
        page, sources = (ROOT / "docs/reference/gateway.md").read_text(), ROOT / "client/gateway"
        names = re.findall(r'\{\d{3},\s+"(\w+)"', (sources / "visits/refusal.h").read_text())
        names += re.findall(r'add\("(\w+)"', (sources / "program/metrics_page.cc").read_text())
        self.assertGreater(len(names), 35)
        self.assertEqual([name for name in names if f"`{name}`" not in page], [])


class ItsUser(GuardedGatewayTest):
    def test_it_refuses_to_run_as_an_administrator(self):
        promoted = self.gateway()
        self.local("auth role add admin front")
        for front in (promoted, *(self.gateway("--broker", line, ready=False) for line in (self.lines["boss"], self.node.data))):
            self.assertEqual(front.process.wait(LIMIT_S), 2)
            self.assertIn("sluice auth user add front --gateway sluice-gateway", front.log())

    def test_a_missing_right_names_its_command_and_works_once_it_is_granted(self):
        self.service("stock")
        self.local("topic create other")
        self.route("stock", service="stock")
        self.route("in", publish="other")
        self.route("out", stream="other")
        front = self.gateway()
        self.assertEqual([front.get("/stock").refusal, front.post("/in").refusal], [(503, "missing_right"), (503, "unavailable")])
        wait_until(lambda: front.log().count("sluice auth allow") == 3, "three commands")
        for command in re.findall(r"sluice (auth allow front --\w+ \w+)", front.log()):
            self.local(command)
        wait_until(lambda: front.get("/stock").status == 200 and "id" in front.stream("/out").block(), "the rights work")
        self.assertEqual(front.post("/in").status, 200)
        wait_until(lambda: not front.metric('problems{code="missing_right"}'), "the problems end")

    def test_another_set_names_its_own_right(self):
        front = self.gateway("--name", "sluice-gateway-two", ready=False)
        wait_until(lambda: "can't read its routes" in front.log(), "it says why it waits")
        (command,) = set(re.findall(r"`sluice (auth allow .*?)`", front.log()))
        self.local(command)
        self.assertEqual(front.await_ready().get("/").status, 404)

    def test_it_starts_from_its_cache_while_the_broker_is_away(self):
        acme = self.user("acme")
        self.service()
        self.route("orders", service="orders", allow=["acme"], limits=["100/s"], meter=True)
        first = self.gateway()
        self.assertEqual(first.get("/orders", X_Api_Key=acme).status, 200)
        first.stop()
        self.node.kill()
        cached, cold = self.gateway(), self.gateway("--cache-dir", "", ready=False)
        self.assertEqual([cached.get("/orders/away", X_Api_Key=key).status for key in (acme, "wrong")], [200, 401])
        self.assertEqual((cold.admin("/readyz").status, cold.get("/orders").refusal), (503, (503, "starting")))
        self.node.start()
        self.assertEqual(cold.await_ready().get("/orders", X_Api_Key=acme).status, 200)
        self.logged(path="/orders/away", status=200)
