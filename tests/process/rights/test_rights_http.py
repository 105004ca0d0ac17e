"""The rights of the HTTP routes. Each row meets each case of rights.py."""
import json
import re

from native_client import ROOT
from rights import KEY, LEFT_OUT, SERVICE, Need, RightsTest, Row, allow, deny, secret_of, to_list, to_look_up, write_rows

FORBIDDEN = 403
REGISTRATION = json.dumps({"Name": SERVICE, "ID": "first", "Port": 80, "Check": {"TTL": "1h", "Status": "passing"}})
ENTRY = json.dumps({"Node": "db1", "Address": "127.0.0.9", "Service": {"Service": SERVICE}, "ServiceID": SERVICE})
READ, ALTER = Need("read", "config", FORBIDDEN), Need("alter", "config", FORBIDDEN)
SERVE, CALL, LISTED = Need("serve", "service", FORBIDDEN), Need("call", "service", FORBIDDEN), to_look_up(LEFT_OUT)
PUBLIC = {"GET /.well-known/openid-configuration", "GET /oauth2/jwks.json", "POST /oauth2/token"}
OF_HEALTH_PAGES = {"GET /v1/status/leader", "GET /v1/catalog/services"}
OF_NODES = {"PUT /v1/agent/maintenance"}  # no case has the right to serve all services


def row(route, rest, needs, body=None, shows="", hidden=(), **more):
    """A request for the route's path with `rest` behind it. The reply must contain `shows`, or else it is left out.
    A status in `hidden` also counts as left out."""
    method, path = route.split(",")[0].split()

    def ask(client, _):
        response = client.ask(method, path + rest, body)
        if response.status == 200:
            return 200 if shows.encode() in response.body else LEFT_OUT
        return LEFT_OUT if response.status in hidden else response.status
    return Row(route, needs, ask, passed=200, long=None, **more)


def or_serve(need):
    """A program also sees the instances that it may register."""
    return need._replace(unless=lambda case: case.may("serve", "service"))


def register(test):
    test.assertEqual(test.root_http.ask("PUT", "/v1/agent/service/register", REGISTRATION).status, 200)


def register_elsewhere(test):
    test.assertEqual(test.root_http.ask("PUT", "/v1/catalog/register", ENTRY).status, 200)


def store(test):
    write_rows(test.owner, "_config", {KEY: b"large"})


def rows(node):
    """`node` is the name of the node at which the instance is registered."""
    return [
        row("GET /v1/kv/", f"{KEY}?raw", [READ], shows="large"),
        row("GET /v1/kv/, of a folder", f"config/{SERVICE}/?recurse", to_list(f"config/{SERVICE}/", FORBIDDEN), shows=KEY, hidden=(404,)),
        row("GET /v1/kv/, of all values", "?recurse", to_list("", FORBIDDEN), shows=KEY, hidden=(404,)),
        row("GET /v1/kv/, of all keys", "?keys", to_list("", FORBIDDEN), shows=KEY, hidden=(404,)),
        row("GET /spring/", f"{SERVICE}/default", to_list(f"config/{SERVICE},default/", FORBIDDEN), shows="large"),
        row("PUT /v1/kv/", KEY, [ALTER], "large", "true"),
        row("DELETE /v1/kv/", KEY, [ALTER], restore=store),
        row("PUT /v1/kv/, to release", f"{KEY}?release=none", [ALTER], shows="false"),
        row("PUT /v1/txn, to read", "", [READ], json.dumps([{"KV": {"Verb": "get", "Key": KEY}}]), KEY),
        row("PUT /v1/txn, to read all", "", to_list("", FORBIDDEN), '[{"KV": {"Verb": "get-tree"}}]', KEY),
        row("PUT /v1/txn, to write", "", [ALTER], json.dumps([{"KV": {"Verb": "delete", "Key": KEY}}]), restore=store),
        *(row(f"GET {path}", "", []) for path in ("/v1/agent/self", "/v1/status/leader", "/v1/status/peers",
                                                  "/v1/catalog/datacenters")),
        *(row(f"GET {path}", SERVICE, [to_look_up(FORBIDDEN)], shows="first")
          for path in ("/v1/catalog/service/", "/v1/health/service/", "/v1/health/checks/")),
        *(row(f"GET {path}", "", [LISTED], shows=SERVICE) for path in ("/v1/catalog/services", "/prometheus/sd")),
        *(row(f"GET {path}", "", [or_serve(LISTED)], shows=SERVICE) for path in ("/v1/agent/services", "/v1/agent/checks")),
        row("GET /v1/agent/service/", "first", [or_serve(CALL)], shows=SERVICE),
        row("GET /v1/catalog/nodes", "", [LISTED], shows=f'"{node}"'),
        row("GET /v1/catalog/node/", node, [LISTED], shows=SERVICE),
        row("GET /v1/health/node/", node, [LISTED], shows=SERVICE),
        row("GET /v1/health/state/", "any", [LISTED], shows=SERVICE),
        *(row(f"GET /v1/{path}", "", []) for path in ("agent/members", "operator/raft/configuration", "operator/autopilot/health",
                                                      "coordinate/nodes", "coordinate/datacenters")),
        *(row(f"GET /v1/{api}/connect/", SERVICE, [to_look_up(FORBIDDEN)]) for api in ("catalog", "health")),
        row("GET /v1/catalog/node-services/", node, [LISTED], shows=SERVICE),
        row("GET /v1/agent/health/service/name/", SERVICE, [or_serve(CALL)], shows="first"),
        row("GET /v1/agent/health/service/id/", "first", [or_serve(CALL)], shows=SERVICE),
        row("PUT /v1/event/fire/", SERVICE, [SERVE]),
        row("GET /v1/event/list", "", [LISTED], shows=SERVICE),
        row("PUT /v1/catalog/register", "", [SERVE], ENTRY),
        row("PUT /v1/catalog/deregister", "", [SERVE], ENTRY, restore=register_elsewhere),
        row("PUT /v1/agent/check/register", "", [SERVE], '{"Name":"more","ServiceID":"first","TTL":"1h"}'),
        *(row(f"{method} /v1/agent/check/deregister/", "service:first", [SERVE], restore=register) for method in ("PUT", "GET")),
        row("PUT /v1/agent/service/register", "", [SERVE], REGISTRATION),
        row("PUT /v1/agent/service/maintenance/", "first?enable=false", [SERVE]),
        row("PUT /v1/agent/check/update/", "service:first", [SERVE], '{"Status":"passing"}'),
        *(row(f"{method} /v1/agent/check/{status}/", "service:first", [SERVE])
          for method in ("PUT", "GET") for status in ("pass", "warn", "fail")),
        *(row(f"{method} /v1/agent/service/deregister/", "first", [SERVE], restore=register) for method in ("PUT", "GET")),
    ]


def routes():
    source = (ROOT / "broker/http/platform/platform_server.cc").read_text()
    return {f"{method} {path}" for method, path in re.findall(r'Route\{\s*"(\w+)",\s*"([^"]+)"', source)}


class HttpRights(RightsTest):
    def test_each_route_has_a_row(self):
        of_sessions = {route for route in routes() if "/v1/session/" in route}  # test_rights_sessions.py has these
        self.assertEqual(routes() - of_sessions, {one.name.split(",")[0] for one in rows("")} | PUBLIC | OF_NODES)

    def test_each_route_needs_a_login_unless_it_is_public(self):
        client = self.http(None)
        for route in sorted(routes()):
            with self.subTest(route):
                response = client.ask(*route.split())
                if route in PUBLIC | OF_HEALTH_PAGES:
                    self.assertEqual(response.status, 200 if route.startswith("GET") else 400)
                else:
                    self.assertEqual((response.status, "WWW-Authenticate" in response.headers), (401, True))

    def test_a_health_page_without_a_token_learns_of_no_service(self):
        self.root_http, client = self.http("root"), self.http(None)
        before = client.get("/v1/catalog/services")
        register(self)
        after = client.get(f"/v1/catalog/services?index={before.index}&wait=10ms", X_Consul_Token="")
        self.assertEqual((after.status, after.json(), after.index), (200, {}, before.index))
        self.assertEqual(client.get("/v1/status/leader").json(), self.root_http.get("/v1/status/leader").json())
        self.assertEqual(client.get("/v1/catalog/services", X_Consul_Token="wrong").status, 401)

    def test_settings_and_services(self):
        self.root_http = self.http("root")
        store(self)
        register(self)
        node = self.root_http.get(f"/v1/catalog/service/{SERVICE}").json()[0]["Node"]
        self.check_table(rows(node), self.http)

    def test_a_change_of_a_node_needs_the_right_to_serve_all_services(self):
        self.root_http = self.http("root")
        register(self)
        node = {"Node": self.root_http.get("/v1/agent/self").json()["Config"]["NodeName"], "Address": "127.0.0.9"}
        every = allow("serve", "service", "*")
        self.users(one=[allow("serve", "service", SERVICE)], most=[every, deny("serve", "service", SERVICE)], each=[every])
        for path, body in (("agent/maintenance?enable=true", {}), ("agent/check/register", {"Name": "disk", "TTL": "1h"}),
                           ("agent/check/fail/disk", {}), ("agent/check/deregister/disk", {}), ("catalog/register", node), ("catalog/deregister", node)):
            self.assertEqual([self.http(user).ask("PUT", f"/v1/{path}", json.dumps(body)).status for user in ("one", "most", "each")],
                             [FORBIDDEN, FORBIDDEN, 200], path)

    def test_a_user_does_not_redirect_the_node_of_another(self):
        def enter(user, address, own="", **more):
            body = {"Node": "db1", "Address": address, "Service": {"Service": user, "Address": own}, **more}
            return self.http(user).ask("PUT", "/v1/catalog/register", json.dumps(body)).status
        self.users(**{name: [allow("serve", "service", name)] for name in ("aaa", "db")})
        self.assertEqual([enter("db", "127.0.0.5"), enter("aaa", "127.0.0.66"), enter("aaa", "127.0.0.5", "127.0.0.66")], [200, FORBIDDEN, 200])
        get = self.http("root").get
        for address in ("127.0.0.5", ""):
            self.assertEqual(enter("db", address, SkipNodeUpdate=True), 200)
            self.assertEqual(get("/v1/catalog/service/db").json()[0]["ServiceAddress"], "127.0.0.5")
        self.assertEqual(get("/v1/catalog/node/db1").json()["Node"]["Address"], "127.0.0.5")

    def test_a_native_reader_gets_only_the_events_that_it_may_list(self):
        self.users(most=[allow("call", "service", "*"), deny("call", "service", "secret")])
        for name in ("Secret", "deploy"):
            self.http("root").change(f"event/fire/{name}")
        self.assertEqual([one["Name"] for one in self.http("most").get("/v1/event/list").json()], ["deploy"])
        for prefix in ("", "event/"):
            rows = self.native("most").ask("READ_ROWS", table="_discovery", prefixes=[prefix])[0].rows
            self.assertEqual([json.loads(one.value)["Name"] for one in rows], ["deploy"])

    def test_tokens(self):
        def asking(more):
            return lambda user, _: client.ask(
                "POST", "/oauth2/token", f"grant_type=client_credentials&client_id={user}&client_secret={secret_of(user)}{more}",
                Content_Type="application/x-www-form-urlencoded").status
        client = self.http(None)
        self.check_table([Row("a token", [], asking(""), passed=200, long=None),
                          Row("a token for a service", [CALL._replace(refusal=400)], asking(f"&audience={SERVICE}"),
                              passed=200, long=None)], str)
