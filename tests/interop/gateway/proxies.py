"""nginx, Traefik and Envoy with the lines of docs/reference/gateway-proxies.md: in front of a gateway, and asking one."""
import asyncio
import contextlib
import re
import ssl
import time

import websockets

from broker import wait_until
from builds import HERE
from certificates import make_pair, trusting
from echo_socket import echo_socket
from gateway.servers import Server, envoy_program, nginx_program, traefik_program
from gateways import GuardedGatewayTest
from issuer import Signer

PAGE = HERE.parents[1] / "docs/reference/gateway-proxies.md"
CALLER, SHOP = "127.0.0.9", "https://shop.example"
FORGED = {"Sluice-Principal": "User:boss", "Sluice_Principal": "User:boss", "X-Forwarded-For": "192.0.2.7", "X-Forwarded-Proto": "http",
          "X-Forwarded-Method": "GET"}


def lines_of(heading):
    return re.search(rf"### {heading}\n.*?```\w+\n(.*?)```", PAGE.read_text(), re.DOTALL)[1]


class ProxyTest(GuardedGatewayTest):
    def setUp(self):
        super().setUp()
        self.certificate, _ = make_pair(self.scratch, "shop")
        self.secret = self.user("acme --role partner")
        self.door = self.gateway("--trust-proxy", "127.0.0.1")

    def proxy(self, lines, service_port=0):
        """Returns the keywords that send a call of the harness through the proxy."""
        server = self.enterContext(Server(self.scratch))
        places = {"listen 443": f"listen 127.0.0.1:{server.port}", "0.0.0.0": "127.0.0.1", "443": server.port, "8000": self.door.port,
                  "8080": service_port, "/etc/shop": self.scratch}
        getattr(server, self.NAME.lower())(re.sub(f"({'|'.join(map(re.escape, places))})\\b", lambda found: str(places[found[0]]), lines))
        way = {"port": server.port, "tls": trusting(self.certificate), "source": CALLER}

        def has_routes():
            with contextlib.suppress(ssl.SSLError, ConnectionError):
                return self.door.get("/", **way).body != b"404 page not found\n"
        wait_until(has_routes, "the proxy has read its lines")
        return way


class InFront:
    def setUp(self):
        super().setUp()
        self.way = self.proxy(lines_of(f"{self.NAME} in front"))

    def open_stream(self):
        self.local("topic create shop.clicks")
        self.route("in", publish="shop.clicks")
        self.route("live", stream="shop.clicks", allow=["acme"])
        stream = self.door.stream("/live", X_Api_Key=self.secret, **self.way)
        self.assertIn("id", stream.block())
        return stream

    def passes(self, stream, value):
        self.assertEqual(self.door.post("/in", value, **self.way).status, 200)
        self.assertEqual(stream.take(1), [value])

    def test_the_service_learns_the_true_caller(self):
        self.service()
        self.route("orders", service="orders", allow=["acme"], host="shop.example")
        call, body = self.way | {"headers": FORGED, "Host": "shop.example"}, "x" * (2 << 20)
        self.assertEqual(self.door.get("/orders", **call).refusal, (401, "login_required"))
        seen = self.door.post("/orders/a%20b?c=d", body, X_Api_Key=self.secret, **call).json()
        self.assertEqual((seen["target"], seen["body"] == body), ("/orders/a%20b?c=d", True))
        wanted = {"sluice-principal": "User:acme", "sluice_principal": None, "x-api-key": None, "x-forwarded-for": CALLER, "x-forwarded-proto": "https"}
        self.assertEqual({name: seen["headers"].get(name) for name in wanted}, wanted)

    def test_each_event_passes_at_once(self):
        stream = self.open_stream()
        self.passes(stream, "one")
        self.passes(stream, "two")
        self.local("auth user disable acme")
        self.assertEqual(stream.take(), [("login", "revoked")])

    def test_a_stream_outlasts_15_seconds(self):
        stream, begun = self.open_stream(), time.monotonic()
        while time.monotonic() < begun + 16:
            self.assertEqual(stream.block(), {"id": stream.last_id})
        self.passes(stream, "late")

    def test_a_websocket_passes(self):
        self.platform().register("orders", Address="127.0.0.1", Port=self.enterContext(echo_socket()))
        self.route("chat", service="orders")

        async def talk():
            async with websockets.connect(f"wss://127.0.0.1:{self.way['port']}/chat", ssl=self.way["tls"], compression=None) as chat:
                for message in ("grüß", bytes(range(256)) * 2000):
                    await chat.send(message)
                    self.assertEqual(await chat.recv(), message)
            return chat.close_code
        self.assertEqual(asyncio.run(asyncio.wait_for(talk(), 60)), 1000)


class Asks:
    def configuration(self):
        return lines_of(f"{self.NAME} asks")

    def setUp(self):
        super().setUp()
        self.orders = self.service()
        self.check(allow=["Role:partner"])
        self.way = self.proxy(self.configuration(), self.orders.port) | {"headers": FORGED, "Host": "shop.example"}

    def check(self, **fields):
        self.route("door", path="/check/orders", check=True, **fields)

    def test_only_admitted_callers_reach_the_service(self):
        stranger = self.user("stranger")
        refused = self.door.get("/17", **self.way)
        self.assertEqual((refused.status, refused.headers["WWW-Authenticate"]), (401, 'Bearer realm="sluice"'))
        wait_until(lambda: self.door.get("/17", X_Api_Key=stranger, **self.way).status == 403, "the new user is known and refused")
        self.assertEqual(self.orders.seen, [])
        for login in ({"X_Api_Key": self.secret}, {"Authorization": f"Bearer {self.secret}"}):
            seen = self.door.post("/17?a=b", "order", **login, **self.way).json()
            self.assertEqual((seen["target"], seen["body"], seen["headers"]["sluice-principal"]), ("/17?a=b", "order", "User:acme"))
            self.assertNotIn(self.secret, str(seen))
            self.assertNotIn("User:boss", str(seen))
        record = self.logged(route="door", principal="User:acme")
        self.assertEqual((record["address"], record["status"], record["path"]), (CALLER, *self.QUESTION))
        self.door.kill()
        self.assertIn(self.door.get("/17", X_Api_Key=self.secret, **self.way).status, (500, 503))

    def test_a_caller_cannot_choose_another_route(self):
        self.route("open", check=True)
        self.route("site", path="/", host="www.example", service="orders")
        for path in ("/../../open", "/%2e%2e/%2e%2e/open", "/open"):
            self.assertIn(self.door.get(path, **self.way).status, (400, 401), path)
        self.assertIn(self.door.get("/17", **self.way | {"Host": "www.example"}).status, (401, 404))
        self.assertEqual(self.orders.seen, [])

    def test_a_limit_counts_each_address_and_answers_429(self):
        self.check(limits=["1/m"])
        self.assertNotIn("User:boss", str(self.door.get("/17", **self.way).json()))
        refused = self.door.post("/17", "order", **self.way)
        self.assertEqual(refused.status, 429)
        self.assertIn(int(refused.headers["Retry-After"]), range(1, 61))
        self.assertEqual(self.door.get("/17", **self.way | {"source": "127.0.0.10"}).status, 200)

    def test_a_cookie_changes_something_only_from_a_listed_page(self):
        signer, keys = Signer("https://id.example"), self.scratch / "keys.json"
        keys.write_text(signer.key_set())
        self.local(f"auth issuer add customers {signer.url} --audience sluice --keys {keys}")
        self.check(allow=["Issuer:customers"], cookie="login", origins=[SHOP])
        call = self.way | {"Cookie": f"login={signer.token()}"}
        wait_until(lambda: self.door.get("/17", **call).status == 200, "the cookie may read")
        self.assertEqual(self.door.post("/17", Origin=SHOP, **call).status, 200)
        self.assertEqual(self.door.post("/17", Origin="https://other.example", **call).status, 403)
        self.assertEqual(self.door.get("/17", Origin="https://other.example", Connection="Upgrade", Upgrade="websocket",
                                       Sec_WebSocket_Key="A" * 22 + "==", **call).status, 403)


class NginxInFront(InFront, ProxyTest):
    NAME, needs = "nginx", [nginx_program]


class TraefikInFront(InFront, ProxyTest):
    NAME, needs = "Traefik", [traefik_program]


class EnvoyInFront(InFront, ProxyTest):
    NAME, needs = "Envoy", [envoy_program]


class NginxAsks(Asks, ProxyTest):
    NAME, needs, QUESTION = "nginx", [nginx_program], (204, "/check/orders")


class TraefikAsks(Asks, ProxyTest):
    NAME, needs, QUESTION = "Traefik", [traefik_program], (204, "/check/orders")


class EnvoyAsks(Asks, ProxyTest):
    NAME, needs, QUESTION = "Envoy", [envoy_program], (200, "/check/orders/17")

    def configuration(self):
        return re.sub(r" *route_config:.*clusters:\n", super().configuration(), lines_of("Envoy in front"), flags=re.DOTALL)

    def test_envoy_takes_204_for_a_refusal(self):
        """This is why the gateway answers Envoy with 200."""
        self.route("door", path="/check/orders", service="orders")
        self.orders.says("/check/orders/17", b"HTTP/1.1 204 No Content\r\n\r\n")
        self.assertEqual(self.door.get("/17", **self.way).status, 204)
        self.assertEqual(self.orders.seen, [("GET", "/check/orders/17")])
