"""Chromium as a caller of the gateway: streams with the manual's script, CORS, cookies and WebSockets. The page has another origin."""
import pathlib
import re

from broker import wait_until
from browser import WithBrowser
from certificates import make_pair
from echo_socket import echo_socket
from gateways import GuardedGatewayTest
from http_service import HttpService
from issuer import Signer

MANUAL = pathlib.Path(__file__).resolve().parents[2] / "docs/reference/gateway.md"
FOLLOW = re.search(r"```js\n(.*?)```", MANUAL.read_text(), re.DOTALL)[1] + """
window.seen = [];
follow(arguments[0], async () => (await fetch('/token')).text(), data => seen.push(String(data)), why => seen.push(`gap: ${why}`));
"""
FETCH = "return fetch(...arguments).then(async one => [one.status, await one.json(), one.headers.get('Retry-After')], () => ['blocked'])"
CHAT = """
const chat = new WebSocket(arguments[0]), sent = 'grüß'.repeat(50000);
chat.onopen = () => chat.send(sent);
chat.onmessage = event => chat.close(event.data === sent ? 1000 : 4000);
return new Promise(resolve => chat.onclose = event => resolve(event.code));
"""
OK = b"HTTP/1.1 200 OK\r\nContent-Type: text/html\r\nCache-Control: no-store\r\nConnection: close\r\n\r\n"


class Callers(WithBrowser, GuardedGatewayTest):
    def setUp(self):
        super().setUp()
        self.signer, keys, self.lifetimes_s = Signer("https://id.example"), self.scratch / "keys.json", []
        keys.write_text(self.signer.key_set())
        self.local(f"auth issuer add customers {self.signer.url} --audience sluice --keys {keys}")
        self.local("topic create shop.status --partitions 1")
        self.site = self.visit_new_site()
        self.customers = {"allow": ["Issuer:customers"], "origins": [f"http://127.0.0.1:{self.site.port}"]}
        self.route("live", stream="shop.status", **self.customers)
        certificate, key = make_pair(self.scratch, "shop")
        self.door = self.gateway("--tls-cert", certificate, "--tls-key", key)

    def visit_new_site(self):
        site = HttpService()
        self.addCleanup(site.close)
        site.says("/", OK + b"shop")
        site.scripts["/token"] = lambda call: call.wfile.write(
            OK + self.signer.token(lifetime_s=self.lifetimes_s.pop(0) if self.lifetimes_s else 3600).encode())
        self.page.open(f"http://127.0.0.1:{site.port}/", "shop")
        return site

    def url(self, path, scheme="http"):
        return f"{scheme}://127.0.0.1:{self.door.port}{path}"

    def publish(self, value):
        self.local("produce shop.status", given=value + b"\n")

    def follow(self):
        self.page.run(FOLLOW, self.url("/live"))
        wait_until(lambda: self.door.metric('streams{route="live"}'), "the stream is open")

    def sees(self, *values):
        wait_until(lambda: len(self.page.run("return seen")) >= len(values), f"the page has {values}")
        self.assertEqual(self.page.run("return seen"), list(values))

    def tokens_given(self):
        return self.site.seen.count(("GET", "/token"))

    def test_a_stream_outlives_a_killed_gateway_and_a_bad_route(self):
        """The browser resumes by itself, though it has had an id and no event."""
        self.page.run("window.seen = []; window.source = new EventSource(arguments[0]); source.onmessage = event => seen.push(event.data);"
                      "return new Promise(resolve => source.onopen = () => resolve())", self.url(f"/live?access_token={self.signer.token()}"))
        self.door.kill()
        self.publish(b"while it was dead")
        self.route("live", stream="shop.status", of_a_later_release=True)
        self.door = self.gateway("--cache-dir", "", port=self.door.port)
        self.logged(reason="bad_route", status=200)
        self.route("live", stream="shop.status", **self.customers)
        self.sees("while it was dead")

    def test_a_limit_does_not_make_the_browser_give_up(self):
        def state_after_error(target):
            return self.page.run("const source = new EventSource(arguments[0]); return new Promise(resolve => source.onerror = () => "
                                 "resolve(source.readyState === EventSource.CLOSED ? 'gives up' : 'tries again'))", self.url(target))
        self.route("live", stream="shop.status", limits=["1/m"], **self.customers)
        self.follow()
        self.assertEqual(state_after_error(f"/live?access_token={self.signer.token()}"), "tries again")
        self.logged(reason="rate_limited")
        self.assertEqual(state_after_error("/live"), "gives up")

    def test_the_script_outlives_an_expired_token_and_a_refusal(self):
        self.lifetimes_s = [4, -3600]
        self.follow()
        self.publish(b"first")
        wait_until(lambda: self.tokens_given() >= 2, "the token has expired")
        self.publish(b"\xff\x01")
        self.sees("first", "255,1")
        self.logged(route="live", status=401)
        self.door.kill()
        self.publish(b"last")
        self.door = self.gateway(port=self.door.port)
        self.sees("first", "255,1", "last")
        self.assertEqual(self.tokens_given(), 3)

    def test_tls_carries_more_than_six_streams(self):
        self.page.run("window.seen = []; for (let nth = 0; nth < 20; ++nth) new EventSource(arguments[0]).onmessage = event => seen.push(event.data)",
                      self.url(f"/live?access_token={self.signer.token()}", "https"))
        wait_until(lambda: self.door.metric('streams{route="live"}') == 20, "all streams are open")
        self.publish(b"to all")
        self.sees(*["to all"] * 20)

    def test_only_a_listed_page_calls_with_the_cookie(self):
        orders = self.service()
        self.route("orders", service="orders", cookie="cart", limits=["1/m"], **self.customers)
        put = self.url("/orders"), {"method": "PUT", "credentials": "include", "headers": {"X-Cart": "17"}, "body": "order"}
        self.assertEqual(self.page.run(FETCH, *put)[0], 401)
        self.page.run("document.cookie = arguments[0]", f"cart={self.signer.token()}")
        status, seen, _ = self.page.run(FETCH, *put)
        self.assertEqual((status, seen["body"], seen["headers"]["sluice-principal"]), (200, "order", "User:customers:anna"))
        status, _, retry_after = self.page.run(FETCH, *put)
        self.assertEqual((status, int(retry_after) > 0), (429, True))
        self.logged(method="OPTIONS", status=204)
        self.visit_new_site()
        self.assertEqual(self.page.run(FETCH, *put), ["blocked"])
        self.assertEqual(self.page.run(FETCH, put[0], {"method": "POST", "credentials": "include"}), ["blocked"])  # it needs no preflight
        self.logged(method="POST", status=403)
        self.assertEqual(orders.seen, [("PUT", "/orders")])
        self.assertEqual(["CORS" in error for error in self.page.errors()], [True, True])

    def test_only_a_listed_page_opens_a_websocket(self):
        self.platform().register("orders", Address="127.0.0.1", Port=self.enterContext(echo_socket()))
        self.route("chat", service="orders", cookie="chat", **self.customers)
        self.page.run("document.cookie = arguments[0]", f"chat={self.signer.token()}")
        self.assertEqual(self.page.run(CHAT, self.url("/chat", "ws")), 1000)
        self.route("secure", service="orders")
        self.assertEqual(self.page.run(CHAT, self.url("/secure", "wss")), 1000)
        self.visit_new_site()
        self.assertEqual(self.page.run(CHAT, self.url("/chat", "ws")), 1006)
        self.logged(route="chat", status=403)
