"""The gateway calls services of the mesh by mutual TLS, and never in plaintext."""
import json
import shutil

from broker import wait_until
from certificates import make_pair
from cryptography import x509
from gateways import GatewayTest, read_until
from http_service import HttpService
from mesh_service import MeshGatewayTest, MeshService
from meshes import with_lifetime


class Calls(MeshGatewayTest):
    def test_a_call_has_the_gateways_certificate_and_no_forged_peer(self):
        front = self.gateway()
        names = ("Sluice-Peer", "sluice_peer", "X-Forwarded-Client-Cert", "X-Envoy-Retry-On")
        seen = front.post("/orders", b"body", headers=dict.fromkeys(names, "forged")).json()
        self.assertEqual(seen["body"], "body")
        self.assertNotIn("forged", json.dumps(seen))
        (name,) = self.orders.presented["/orders"].extensions.get_extension_for_class(x509.SubjectAlternativeName).value
        self.assertTrue(name.value.endswith("/user/front"), name)
        self.assertIn(name.value, (self.sidecar.folder / "callers").read_text().split())
        wait_until(lambda: front.get("/orders").json()["peer"] == front.get("/orders").json()["peer"], "two calls share a connection")

        self.orders.echoes_in_tunnel("/orders/chat")
        caller = front.connect(b"GET /orders/chat HTTP/1.1\r\nHost: h\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n")
        self.assertIn(b" 101 ", read_until(caller, b"\r\n\r\n"))
        caller.sendall(b"hello\n")
        self.assertEqual(read_until(caller, b"\n"), b"hello\n")

        self.local("auth forget front --call orders")
        wait_until(lambda: front.get("/orders").refusal == (503, "missing_right"), "the gateway has lost its right")
        wait_until(lambda: "sluice auth allow front --call orders" in front.log(), "the log has the command")

    def test_only_the_services_own_certificate_passes(self):
        plain, foreign, picky = HttpService(), MeshService(self.sidecar.folder), MeshService(self.sidecar.folder)
        foreign.pair = make_pair(self.scratch, "foreign", "DNS:foreign.service.sluice,IP:127.0.0.1")
        picky.bundle = foreign.pair[0]
        for one in (plain, foreign, picky):
            self.addCleanup(one.close)
        for name, one in {"plain": plain, "foreign": foreign, "stock": self.orders}.items():
            self.pretend(name, one.port)
        front = self.gateway(before=["env", f"SSL_CERT_FILE={foreign.pair[0]}"])
        self.assertEqual(front.get("/orders").status, 200)  # its connection now waits at the address of `stock`
        self.assertEqual([front.get(path).refusal for path in ("/stock", "/foreign", "/plain")], [(502, "tls_failed")] * 3)
        self.assertIn("does not name 'stock.service.sluice'", front.log())
        self.pretend("orders", picky.port)
        self.local(f"service drain orders {self.sidecar.id}")
        wait_until(lambda: front.post("/orders", b"a").refusal == (502, "tls_failed"), "the instance refuses the gateway")
        self.assertIn("does not accept this client's certificate", front.log())
        self.assertEqual((plain.seen, foreign.seen, picky.seen, list(self.orders.presented)), ([], [], [], ["/orders"]))

    def test_only_the_policy_turns_plaintext_on(self):
        self.local("service policy orders --mesh on")
        plain, front = self.service(), self.gateway()
        self.assertEqual({front.get("/orders").json()["port"] for _ in range(10)}, {self.orders.port})
        resolved = self.local("service resolve orders --output json").json()
        self.assertEqual((resolved["port"], resolved["server_name"]), (self.orders.port, "orders.service.sluice"))
        self.orders.close()
        self.assertIn(front.get("/orders").status, (502, 503))
        self.sidecar.stop()
        wait_until(lambda: front.get("/orders").refusal == (503, "unavailable"), "no instance is in the mesh")
        self.assertEqual(plain.seen, [])
        self.local("service policy orders --mesh off")
        wait_until(lambda: front.get("/orders").status == 200, "the plain instance gets calls")
        wait_until(lambda: not front.metric('problems{code="no_instance"}'), "the problem ends")
        self.assertIn("fit its policy", front.log())

    def test_a_post_goes_elsewhere_if_a_proxy_has_not_reached_its_program(self):
        def unreached(call):
            list(call.pieces())
            call.wfile.write(b"HTTP/1.1 503 -\r\nSluice-Unreached: 1\r\nContent-Length: 0\r\n\r\n")
        proxy = MeshService(self.sidecar.folder)
        self.addCleanup(proxy.close)
        proxy.scripts["/orders"] = unreached
        self.pretend("orders", proxy.port, "--version 2")
        # A retry does not reach a version with the weight 0.
        self.local("service route orders --split 2=1000000 --split *=1")
        front = self.gateway()
        self.assertEqual((front.post("/orders", b"once").json()["body"], len(proxy.seen)), ("once", 1))
        self.orders.scripts["/orders"] = unreached
        self.assertEqual(front.post("/orders", b"never").refusal, (502, "unreachable"))
        for status, cause, refusal in ((403, b"rbac_access_denied", (503, "missing_right")), (503, b"upstream_reset", (502, "bad_answer"))):
            proxy.says("/orders", b"HTTP/1.1 %d -\r\nSluice-Proxy-Error: %s\r\n\r\n" % (status, cause))
            self.assertEqual(front.post("/orders").refusal, refusal)

    def test_a_service_of_grpc_has_its_own_error(self):
        self.pretend("stock", self.orders.port, "--meta mesh=grpc")
        self.assertIn("runs with --mesh grpc", self.local("gateway route add more /more --service stock --public").err)
        front = self.gateway()
        front.await_problem("grpc_only")
        self.assertEqual(front.get("/stock").refusal, (502, "grpc_only"))
        self.assertIn("only by HTTP/1.1", front.log())

    def test_it_calls_and_restarts_while_the_broker_is_away(self):
        first = self.gateway()
        self.assertEqual(first.get("/orders").status, 200)
        self.node.kill()
        self.assertEqual(first.get("/orders").status, 200)
        first.stop()
        self.assertEqual(self.gateway().get("/orders").status, 200)
        self.node.start()


class OlderData(GatewayTest):
    def test_a_broker_that_has_lost_the_policy_causes_no_plaintext(self):
        plain, older = self.service(), self.scratch / "older"
        self.route("orders", service="orders")
        front = self.gateway()
        self.node.terminate()
        shutil.copytree(self.node.data, older)
        self.node.start()
        wait_until(lambda: front.get("/orders").status == 200, "the gateway knows the instance")
        self.local("service policy orders --mesh on")
        wait_until(lambda: front.get("/orders").status == 503, "the plain instance gets no calls")
        self.node.terminate()
        shutil.rmtree(self.node.data)
        older.rename(self.node.data)
        plain.seen.clear()
        self.node.start()
        wait_until(lambda: front.get("/orders").status == 200 or "no longer has --mesh on" in front.log(), "the gateway has the older rows")
        self.assertEqual((front.get("/orders").status, plain.seen), (503, []))
        self.local("service policy orders --mesh off")
        wait_until(lambda: front.get("/orders").status == 200, "the plain instance gets calls")


class Rotation(MeshGatewayTest):
    def test_the_gateway_and_curl_call_through_a_new_ca(self):
        self.user("shop --call orders")
        shop, front = self.agent("shop", "files").await_ready(), self.gateway()
        old_issuer, old_ca, old_certificate = self.sidecar.certificate().issuer, self.orders.bundle.read_text(), self.scratch / "old.pem"
        old_certificate.write_bytes(self.orders.pair[0].read_bytes())

        def issuers():
            """Of the gateway, of curl and of the service. The gateway's connection stays busy."""
            self.assertRegex(shop.curl("orders", self.orders.port), "^ok ")
            self.assertEqual(front.post("/orders", b"a").refusal, (200, None))
            return {one.issuer for one in (*self.orders.presented.values(), shop.presented_by(self.sidecar))}
        self.assertEqual(issuers(), {old_issuer})
        rotation = self.start("mesh", "ca", "rotate", "--now", "--broker", str(self.node.data))
        wait_until(lambda: old_issuer not in issuers() and old_ca not in self.orders.bundle.read_text(), "only the new CA is left", 60, pause_s=0.2)
        self.assertEqual((rotation.wait(60), issuers()), (0, {self.sidecar.certificate().issuer}))

        behind = MeshService(self.sidecar.folder)
        self.addCleanup(behind.close)
        behind.pair = old_certificate, behind.pair[1]
        self.pretend("orders", behind.port)
        self.local(f"service drain orders {self.sidecar.id}")
        wait_until(lambda: front.get("/orders").refusal == (502, "tls_failed"), "the gateway refuses the old CA")


class ShortCertificates(MeshGatewayTest):
    BROKER = with_lifetime(6)

    def test_it_shows_each_renewal_and_recovers_from_an_expiry(self):
        front, serials = self.gateway(), set()

        def count_certificates():
            if front.get("/orders").status == 200:
                serials.add(self.orders.presented["/orders"].serial_number)
            return len(serials)
        wait_until(lambda: count_certificates() >= 3, "a busy gateway shows three certificates", pause_s=0.2)
        self.node.kill()
        front.await_problem("no_certificate")
        self.assertEqual(front.get("/orders").refusal, (503, "no_certificate"))
        wait_until(lambda: "was not renewed" in front.log(), "the log tells of the late renewal")
        self.node.start()
        wait_until(lambda: front.get("/orders").status == 200 and not front.metric('problems{code="no_certificate"}'), "it has a new one", 60)


class WithoutUser(GatewayTest):
    def test_it_lacks_a_certificate_only_while_a_service_needs_one(self):
        orders = self.service()
        self.route("orders", service="orders")
        front = self.gateway()
        self.assertEqual(front.get("/orders").status, 200)
        self.assertNotIn("certificate", front.log())
        self.local(f"service register stock --address 127.0.0.1:{orders.port} --endpoint mesh={orders.port}")
        self.route("stock", service="stock")
        front.await_problem("no_certificate")
        self.assertEqual((front.get("/stock").refusal, len(orders.seen)), ((503, "no_certificate"), 1))
        self.assertEqual(front.metric('refusals_total{route="stock",reason="no_certificate"}'), 1)
        self.assertIn("has no certificate for the mesh", self.logged(route="stock")["detail"])
        self.put("route/stock", None)
        wait_until(lambda: not front.metric('problems{code="no_certificate"}'), "the problem ends with the route")
