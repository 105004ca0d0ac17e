"""Who passes a route, what a target learns of the credential, and how a revocation ends streams."""
import base64
import json
import ssl
import threading

from broker import wait_until
from certificates import make_pair
from cli import LIMIT_S
from gateways import GatewayTest, GuardedGatewayTest, read_until
from issuer import Authority, Issuer, Signer

LOGIN, FORBIDDEN = (401, "login_required"), (403, "forbidden")
SHOP = "https://shop.example"


def bearer(text):
    return {"Authorization": f"Bearer {text}"}


def basic(user, secret):
    return {"Authorization": "Basic " + base64.b64encode(f"{user}:{secret}".encode()).decode()}


class LoginsTest(GuardedGatewayTest):
    def setUp(self):
        super().setUp()
        self.acme = self.user("acme --role partner --call sluice-gateway --call orders")
        self.customers = self.signer("customers")
        self.route("who", check=True, allow=["Role:partner", "Issuer:customers", "Issuer:pki", "boss"], cookie="id", origins=[SHOP])

    def signer(self, name, flags=""):
        signer = Signer(f"https://{name}.example")
        (self.scratch / name).write_text(signer.key_set())
        self.local(f"auth issuer add {name} {signer.url} --audience sluice --keys {self.scratch / name} {flags}")
        return signer

    def who(self, target="/who", method="GET", **more):
        answer = self.gateways[-1].ask(method, target, **more)
        return answer.headers["Sluice-Principal"] if answer.status == 204 else answer.refusal

    def own_token(self, *audience):
        return self.ok("auth", "token", *(f"--for={one}" for one in audience), SLUICE_BROKER=self.lines["acme"]).lines()[0]


class Credentials(LoginsTest):
    def test_each_form_passes_and_no_other(self):
        stranger, token, for_gateway = self.user("stranger"), self.customers.token("17"), self.own_token("sluice-gateway")
        self.gateway()
        for shown in (bearer(self.acme), basic("acme", self.acme), basic(self.acme, ""), {"X_Api_Key": self.acme} | bearer("its own"), bearer(for_gateway)):
            self.assertEqual(self.who(**shown), "User:acme", shown)
        for shown in (bearer(token), {"Cookie": f"a=b; id={token}"}):
            self.assertEqual(self.who(**shown), "User:customers:17")
        for shown in ({}, bearer(self.acme[:-1]), basic("boss", self.acme), bearer(self.admin_secret), bearer(self.own_token()), bearer(self.own_token("orders")),
                      bearer(self.customers.token(lifetime_s=-60)), bearer(self.customers.token(aud="other")), bearer(Signer(self.customers.url).token()),
                      {"Cookie": f"id={self.acme}"}, {"Cookie": f"xid={token}"}, {"Sluice_Principal": "User:acme"}):
            self.assertEqual(self.who(**shown), LOGIN, shown)
        self.assertEqual((self.who(f"/who?access_token={token}"), self.who(**bearer(stranger))), (LOGIN, FORBIDDEN))
        self.logged(principal="User:stranger")
        log = json.dumps(self.records("sluice-gateway.access"))
        self.assertEqual(("has expired" in log, self.acme[:-1] in log, token in log), (True, False, False))

    def test_scopes(self):
        self.route("scoped", check=True, allow=["Issuer:customers", "acme"], scopes=["read", "write"])
        self.gateway()
        shown = (self.customers.token(scope="write x read"), self.customers.token(scope="read writer"), self.acme)
        self.assertEqual([self.who("/scoped", **bearer(one)) for one in shown], ["User:customers:anna", FORBIDDEN, FORBIDDEN])

    def test_no_target_gets_a_credential_of_the_broker(self):
        staff = self.signer("staff", "--logins")
        self.service()
        self.route("orders", service="orders")
        front = self.gateway()
        for text in (self.acme, self.admin_secret, self.own_token(), self.own_token("sluice-gateway"), staff.token(), staff.token(nbf=2**32)):
            for shown in (bearer(text), basic("x", text), {"Authorization": f"Token {text}"}, {"X_Api_Key": text}, {"Cookie": f"c={text}"}):
                self.assertFalse({"authorization", "x-api-key", "cookie"} & set(front.get("/orders", **shown).json()["headers"]), shown)
        self.assertNotIn("authorization", front.get("/orders", **basic("boss", "x" * 32)).json()["headers"])
        (self.scratch / "password").write_text("a chosen password")
        self.local(f"auth user add old --password-file {self.scratch / 'password'}")
        wait_until(lambda: "authorization" not in front.get("/orders/old", **basic("old", "a chosen password")).json()["headers"], "it is dropped")
        self.logged(path="/orders/old", detail="the gateway dropped Authorization, because it may be a credential of Sluice")
        for shown in (bearer("its own"), basic("acme", "its own"), basic("boss", "its own"), bearer(self.customers.token()), bearer(self.own_token("orders"))):
            self.assertEqual(front.get("/orders", **shown).json()["headers"]["authorization"], shown["Authorization"])
        seen = front.get("/orders", X_Api_Key=self.acme, Cookie=f"a=1; b={self.acme}; c=2").json()["headers"]
        self.assertEqual((seen["sluice-principal"], seen["cookie"]), ("User:acme", "a=1; c=2"))

    def test_credentials_need_tls_behind_a_proxy(self):
        self.gateway("--trust-proxy", "127.0.0.1")
        found = [self.who(X_Api_Key=self.acme, X_Forwarded_For="192.0.2.1", X_Forwarded_Proto=scheme) for scheme in ("https", "http")]
        self.assertEqual(found, ["User:acme", (403, "tls_required")])

    def test_a_cookie_changes_nothing_for_a_foreign_page(self):
        front, cookie = self.gateway(), {"Cookie": f"id={self.customers.token()}"}
        for call in ({"method": "POST"}, {"Upgrade": "websocket"}, {"X_Forwarded_Method": "DELETE"}):
            found = [self.who(**call, **cookie, **origin) for origin in ({"Origin": SHOP}, {"Origin": SHOP + ".evil.example"}, {})]
            self.assertEqual(found, ["User:customers:anna", (403, "wrong_origin"), (403, "wrong_origin")])
        for origin, granted in ((SHOP, SHOP), ("null", None)):
            preflight = front.ask("OPTIONS", "/who", Origin=origin, Access_Control_Request_Method="PUT", Access_Control_Request_Headers="x-a")
            self.assertEqual((preflight.status, preflight.headers["Access-Control-Allow-Headers"]), (204, "x-a") if granted else (403, None))
            self.assertEqual([one.headers["Access-Control-Allow-Origin"] for one in (preflight, front.get("/who", Origin=origin))], [granted] * 2)

    def test_certificates_count_only_at_their_own_port(self):
        authority, (chain, key) = Authority(self.scratch), make_pair(self.scratch, "front")
        self.local(f"auth issuer add pki --ca {authority.path} --name cn")
        front = self.gateway("--tls-cert", chain, "--tls-key", key, "--client-cert-listen", "127.0.0.1:0")
        for ca, port, wanted in ((authority, "client-cert-listen", "User:pki:billing"), (authority, "listen", LOGIN), (Authority(self.scratch), "client-cert-listen", LOGIN)):
            context = ssl.create_default_context(cafile=chain)
            context.load_cert_chain(*ca.issue())
            self.assertEqual(self.who(tls=context, port=front.ports[port]), wanted)
        self.assertEqual(self.who(method="POST", Origin="null", tls=context, port=front.ports[port]), (403, "wrong_origin"))

    def test_a_new_key_of_an_issuer_is_fetched(self):
        issuer = Issuer()
        self.addCleanup(issuer.close)
        self.local(f"auth issuer add pki {issuer.url} --audience sluice")
        self.route("open", check=True)
        self.gateway()
        for target in ("/who", "/open"):
            wait_until(lambda: self.who(target, **bearer(issuer.token())) == "User:pki:anna", "the token passes")
            issuer.rotate()
        self.assertEqual(self.who(**bearer(Signer(issuer.url).token())), LOGIN)

    def test_the_gateway_ends_when_an_issuer_makes_it_an_administrator(self):
        staff, path = self.signer("staff", "--logins --role groups:root=admin"), self.scratch / "token"
        self.local("auth allow User:staff:anna --gateway sluice-gateway")
        path.write_text(staff.token())
        front = self.gateway("--broker", f"sluice://{self.broker_text()}?token-file={path}")
        path.write_text(staff.token(groups=["root"]))
        self.node.restart()
        self.assertEqual(front.process.wait(LIMIT_S), 2)

    def test_a_cut_off_gateway_stops_trusting(self):
        self.route("open", check=True)
        self.gateway("--trust-stale", "1s")
        wait_until(lambda: self.who(X_Api_Key=self.acme) == "User:acme", "logins work")
        self.node.kill()
        wait_until(lambda: self.who(X_Api_Key=self.acme) == (503, "logins_unavailable"), "logins end")
        self.assertEqual(self.who("/open", X_Api_Key=self.acme), "User:ANONYMOUS")
        self.node.start()
        wait_until(lambda: self.who(X_Api_Key=self.acme) == "User:acme", "logins go on")


class Tunnels(LoginsTest):
    def setUp(self):
        super().setUp()
        self.orders = self.service()
        self.route("orders", service="orders", allow=["Role:partner", "Issuer:customers"], cookie="id", origins=[SHOP])
        self.front = self.gateway()

    def tunnel(self, target, field="A: b", arrives_as=None):
        self.orders.echoes_in_tunnel(arrives_as or target)
        tunnel = self.front.connect(f"GET {target} HTTP/1.1\r\nHost: h\r\nOrigin: {SHOP}\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n{field}\r\n\r\n".encode())
        self.assertIn(b" 101 ", read_until(tunnel, b"\r\n\r\n"))
        return tunnel

    def assert_open(self, *tunnels):
        for tunnel in tunnels:
            tunnel.sendall(b"still\n")
            self.assertEqual(read_until(tunnel, b"\n"), b"still\n")

    def test_a_page_has_its_token_in_the_url(self):
        target = f"/orders?access_token={self.customers.token()}"
        self.assert_open(self.tunnel(target), self.tunnel(f"/orders?access_token={self.own_token('sluice-gateway')}&a=1", arrives_as="/orders?a=1"))
        self.assertEqual(self.front.get(target + "&b", Accept="text/event-stream").json()["headers"]["sluice-principal"], "User:customers:anna")
        self.assertEqual(self.front.get(target).refusal, LOGIN)
        self.assertEqual(self.front.get(f"/orders?access_token={self.acme}", Connection="Upgrade", Upgrade="websocket").refusal, LOGIN)

    def test_it_stays_as_long_as_its_target_and_its_callers_right(self):
        token = self.customers.token()
        partner, page = self.tunnel("/orders", f"X-Api-Key: {self.acme}"), self.tunnel("/orders", f"Cookie: id={token}")
        inner, last = (self.tunnel(path, f"X-Api-Key: {token}") for path in ("/orders/inner", "/orders"))
        self.local("auth role add gold acme")
        self.route("gold", check=True, allow=["Role:gold"])
        wait_until(lambda: self.who("/gold", X_Api_Key=self.acme) == "User:acme", "the gateway knows the role")
        allow = ["Role:gold", "Issuer:customers"]
        self.route("orders", service="orders", allow=allow, cookie="id", origins=[SHOP], quotas=["9/day"], limits=["1/m"], deadline_ms=5000)
        self.assert_open(partner, page, inner, last)
        for tunnel, change in ((partner, lambda: self.local("auth role remove gold acme")),
                               (page, lambda: self.route("orders", service="orders", allow=allow, cookie="id")),
                               (inner, lambda: self.route("inner", path="/orders/inner", service="orders", allow=["acme"])),
                               (last, lambda: self.route("orders", service="stock", allow=allow))):
            self.assert_open(tunnel)
            change()
            self.assertEqual(read_until(tunnel), b"")


class OwnRecords(LoginsTest):
    def setUp(self):
        super().setUp()
        self.local("topic create shop.status")
        self.route("mine", stream="shop.status", key="{sub}", allow=["Issuer:customers"])
        self.route("ours", stream="shop.status", key="{sub}", allow=["Role:partner"])
        self.route("tell", publish="shop.status", key="{claim.org.id}", allow=["Issuer:customers"])

    def test_a_caller_gets_only_its_own_records(self):
        staff = self.signer("staff", "--role groups:x=partner")
        front = self.gateway()
        anna, acme = front.stream(f"/mine?access_token={self.customers.token('anna')}"), front.stream("/ours", X_Api_Key=self.acme)
        for key in ("bob", "anna", "acme"):
            front.post("/tell", f"for {key}", **bearer(self.customers.token(org={"id": key})))
        self.assertEqual(anna.take(1) + acme.take(1), ["for anna", "for acme"])
        for org in (None, {"id": ""}, {"id": ["anna", "bob"]}):
            self.assertEqual(front.post("/tell", **bearer(self.customers.token(org=org))).refusal, (403, "missing_key"))
        for target in ("/mine", "/ours"):
            self.assertEqual(front.stream(target, **bearer(staff.token("acme", groups=["x"]))).status, 403)

    def test_a_revocation_ends_the_streams_of_that_caller_alone(self):
        secrets = {name: self.user(f"{name} --role partner") for name in "abcd"}
        self.service().echoes_in_tunnel("/orders")
        self.route("orders", service="orders", allow=["a"])
        front = self.gateway()
        tunnel = front.connect(b"GET /orders HTTP/1.1\r\nHost: h\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nX-Api-Key: %s\r\n\r\n" % secrets["a"].encode())
        self.assertIn(b" 101 ", read_until(tunnel, b"\r\n\r\n"))
        stays = front.stream("/ours", X_Api_Key=self.acme)
        for target, secret, change in (("/ours", secrets["a"], "user disable a"), ("/ours", secrets["b"], "user remove b --yes"),
                                       ("/ours", secrets["c"], "user rotate c --keep 0"), ("/ours", secrets["d"], "role remove partner d"),
                                       ("/mine", self.customers.token(), "issuer remove customers --yes")):
            stream = front.stream(target, **bearer(secret))
            self.local(f"auth {change}")
            self.assertEqual(stream.take(1), [("login", "revoked")], change)
            self.assertIsNone(stream.block())
            self.assertIn(self.who(**bearer(secret)), (LOGIN, FORBIDDEN))
        self.assertEqual(read_until(tunnel), b"")
        self.local("produce shop.status --key acme", given=b"still")
        self.assertEqual(stays.take(1), ["still"])

    def test_calls_under_way_end_only_for_callers_that_are_shut_out(self):
        secrets, service, go_on = [self.user(name) for name in "abc"], self.service(), threading.Event()
        service.scripts["/orders"] = lambda call: call.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\n") and go_on.wait(LIMIT_S) and call.wfile.write(b"late")
        self.route("orders", service="orders", allow=["a", "b", "c"])
        front = self.gateway()
        downloads = [front.send("GET", "/orders", X_Api_Key=secret).getresponse() for secret in secrets]
        self.local("auth user disable a")
        self.route("orders", service="orders", allow=["a", "c"])
        go_on.set()
        self.assertEqual([one.read(4) for one in downloads], [b"", b"", b"late"])

    def test_a_stream_ends_with_its_token(self):
        front = self.gateway()
        self.assertEqual(front.stream("/mine", **bearer(self.customers.token())).status, 200)
        self.assertEqual(front.stream("/mine", **bearer(self.customers.token(lifetime_s=1))).take(), [("login", "expired")])


class OpenBroker(GatewayTest):
    def test_an_anonymous_caller_never_passes_allow(self):
        self.route("who", check=True, allow=["Role:admin", "local"])
        front = self.gateway()
        for shown in ({}, bearer("x"), basic("ANONYMOUS", ""), basic("", "")):
            self.assertEqual(front.get("/who", **shown).refusal, LOGIN)
