"""Single checks, gRPC, nodes, other programs' instances, filters and events in Consul's API."""
import concurrent.futures
import json
import socket
import urllib.parse

import grpc
from broker import wait_until
from certificates import make_pair
from consul import ConfigTest

PASSING = {"TTL": "1h", "Status": "passing"}


class Checks(ConfigTest):
    def test_a_separate_check_outlasts_a_registration_and_its_neighbours(self):
        consul = self.consul()
        consul.register("orders", "a", Check=PASSING)
        consul.change("agent/check/register", ID="own", Name="mine", ServiceID="a", TTL="1h")
        consul.register("orders", "a", Check=PASSING)
        self.assertEqual(consul.passing("orders"), [])
        consul.change("agent/check/pass/own?note=fine")
        consul.change("agent/check/deregister/service:a")
        self.assertEqual([(one["Name"], one["Status"], one["Output"]) for one in consul.get("/v1/agent/checks").json().values()],
                         [("mine", "passing", "fine")])
        consul.register("orders", "b")
        consul.change("agent/check/register", Name="own", ServiceID="b", TTL="100ms", Status="passing")
        self.await_states("orders", {"a": "up", "b": "suspect"})
        for body in ({"TTL": "1s"}, {"Name": "x"}, PASSING | {"Name": "serfHealth"}, PASSING | {"Name": "x", "ServiceID": "none"},
                     {"Name": "x", "TCP": "127.0.0.9:1", "Interval": "1s"}):
            self.assertEqual(consul.ask("PUT", "/v1/agent/check/register", json.dumps(body)).status, 400, body)

    def test_grpc(self):
        answers = {b"": b"\x08\x01", b"shop.Orders": b"\x08\x02"}
        check = grpc.unary_unary_rpc_method_handler(lambda asked, call: answers.get(asked[2:]) or call.abort(grpc.StatusCode.NOT_FOUND, ""))
        server = grpc.server(concurrent.futures.ThreadPoolExecutor(2), [grpc.method_handlers_generic_handler("grpc.health.v1.Health", {"Check": check})])
        certificate, key = (path.read_bytes() for path in make_pair(self.scratch, "grpc", "DNS:localhost"))
        plain = f"127.0.0.1:{server.add_insecure_port('127.0.0.1:0')}"
        secure = f"127.0.0.1:{server.add_secure_port('127.0.0.1:0', grpc.ssl_server_credentials([(key, certificate)]))}"
        server.start()
        self.addCleanup(server.stop, 0)
        consul = self.consul()
        for name, target, more, words in (
                ("all", plain, {}, "gRPC SERVING"), ("one", f"{plain}/shop.Orders", {}, "NOT_SERVING"), ("none", f"{plain}/{'x' * 200}", {}, "status 5"),
                ("tls", secure, {"GRPCUseTLS": True, "TLSSkipVerify": True}, "gRPC SERVING"),
                ("untrusted", secure, {"GRPCUseTLS": True}, "TLSSkipVerify"), ("http", self.node.http_address, {}, "response")):
            consul.register("orders", name, Check={"GRPC": target, "Interval": "300ms", **more})
            wait_until(lambda: words in consul.get("/v1/agent/checks").json()[f"service:{name}"]["Output"], name)
        self.ok("service", "register", "orders", "--id", "cli", "--address", plain, "--check", "grpc/shop.Orders", "--check-every", "0.3")
        wait_until(lambda: consul.passing("orders") == ["all", "tls"], "two pass")
        answers |= {b"": b"\x08\x02", b"shop.Orders": b"\x08\x01"}
        wait_until(lambda: consul.passing("orders") == ["cli", "one"], "the others pass")

    def test_a_database_goes_down_when_it_dies(self):
        with socket.create_server(("127.0.0.9", 0), backlog=1000) as database:
            address = f"127.0.0.9:{database.getsockname()[1]}"
            words = ("service", "register", "db", "--id", "cli", "--address", address, "--check", "tcp", "--check-every", "0.2")
            self.refused(*words, says=["discovery.check_networks"])
            self.node.settings = self.node.settings | {"discovery.check_networks": "127.0.0.9"}
            self.node.restart()
            self.ok(*words)
            self.consul().change("catalog/register", Node="db1", Address="127.0.0.9", Service={"Service": "db"},
                                 Check={"Name": "port", "ServiceID": "db", "Definition": {"TCP": address, "Interval": "200ms"}})
            self.await_states("db", {"cli": "up", "db": "up"})
        self.await_states("db", {"cli": "down", "db": "down"})


class Nodes(ConfigTest):
    def test_maintenance_and_checks_reach_all_instances_of_one_host(self):
        consul, other = self.consul("127.0.0.2"), self.consul("127.0.0.3")
        consul.register("orders", "a")
        other.register("orders", "b")
        other.send("GET", f"/v1/health/service/orders?passing&index={other.get('/v1/health/service/orders').index}")
        consul.change("agent/maintenance?enable=true&reason=disk")
        self.assertEqual(len(other.receive().json()), 1)
        consul.register("orders", "later")
        self.node.restart()
        self.assertIn("catalog", json.loads((self.node.data / "node.json").read_text())["needs"])
        self.assertEqual(self.states("orders"), {"a": "draining", "later": "draining", "b": "up"})
        self.assertEqual(self.short("orders.service.consul"), ["127.0.0.3"])
        consul = self.consul("127.0.0.2")
        for path, status, word in (("check/register", 503, "maintenance"), ("maintenance?enable=false", 503, "critical"),
                                   ("check/warn/disk", 429, "warning"), ("check/deregister/disk", 200, "passing")):
            consul.change(f"agent/{path}", Name="disk", TTL="1h")
            response = consul.get("/v1/agent/health/service/name/orders?format=text")
            self.assertEqual((response.status, response.body.decode()), (status, word))
            self.assertEqual(consul.get("/v1/agent/health/service/id/a").json()["AggregatedStatus"], word)
        self.assertEqual(self.consul().get("/v1/agent/health/service/name/orders").status, 404)

    def test_a_node_may_have_more_instances_than_one_write_takes(self):
        consul, addresses = self.consul(), {"grpc": {"Address": "grpc://127.0.0.1:9000", "Port": 9000}}
        for nth in range(12):
            consul.register("orders", str(nth), Tags=list(map(str, range(200))), Meta={"a": "x" * 60_000}, TaggedAddresses=addresses)
        self.assertEqual(consul.get("/v1/catalog/service/orders").json()[0]["ServiceTaggedAddresses"], addresses)
        consul.change("agent/maintenance?enable=true")
        self.node.restart()
        self.await_states("orders", {str(nth): "draining" for nth in range(12)})
        self.consul().change("catalog/deregister", Node="127.0.0.1")
        self.assertEqual(self.consul().get("/v1/catalog/services").json(), {})

    def test_a_named_node_has_an_address_in_the_catalogue_and_in_dns(self):
        consul = self.consul()
        consul.change("catalog/register", Node="DB1", Address="127.0.0.8", Service={"Service": "db"}, Check={"Name": "state", "ServiceID": "db"})
        self.assertEqual(self.states("db"), {"db": "down"})
        self.assertEqual(self.short("-x", "127.0.0.8"), ["db1.node.prod.consul."])
        consul.change("catalog/register", Node="db1", Address="127.0.0.9", NodeMeta={"rack": "a"},
                      Check={"Name": "state", "ServiceID": "db", "Status": "passing"})
        self.assertEqual([consul.passing("db", f"&node-meta=rack:{rack}") for rack in "ab"], [["db"], []])
        self.assertEqual([self.short(f"{name}.consul") for name in ("db1.node", "db.service", "127.0.0.1.node.dc1", "consul.service")],
                         [["127.0.0.9"]] * 2 + [["127.0.0.1"]] * 2)
        consul.register("web", Address="fd00::7")
        self.assertEqual((self.short("-x", "fd00::7"), self.code("-x", "127.0.0.8")), (["web.service.consul."], "REFUSED"))
        for body in ({"Node": "a/b", "Address": "a"}, {"Node": "a"}, {"Node": "a", "Address": "a b"}, {"Node": "a", "Address": "a", "Datacenter": "x"}):
            self.assertEqual(consul.ask("PUT", "/v1/catalog/register", json.dumps(body)).status, 400, body)
        consul.change("catalog/deregister", Node="db1")
        self.assertEqual((self.states("db"), self.code("db1.node.consul")), ({}, "NXDOMAIN"))


class Reads(ConfigTest):
    def test_filters(self):
        consul = self.consul()
        consul.register("orders", "a", Port=1, Tags=["v1"], Meta={"a-b": 'x"y', "version": "1.5"})
        consul.register("orders", "b", Port=2, Tags=["v10"], Check=PASSING)
        for text, ids in (("v1 in Service.Tags", "a"), ('Service.Tags not contains "v1"', "b"), ("Service.Port!=1", "b"),
                          (r'Service.Meta["a-b"] == "x\"y"', "a"), ("Service.Meta is empty", "b"), ("Service.Meta.version == 1.5", "a"),
                          ("version not in Service.Meta", "b"), ("Checks.Type == ttl", "b"), ("Service.ID matches `^[b-z]`", "b"),
                          ("Service.ID == a or Service.ID == b and Service.Port == 3", "a"), ("not (Service.ID == a or Service.ID == b)", "")):
            self.assertEqual(consul.passing("orders", "&filter=" + urllib.parse.quote(text)), list(ids), text)
        self.assertEqual(consul.get("/v1/catalog/services?filter=ServicePort==2").json(), {"orders": ["v10"]})
        for text in ("Tag == a", "ID = a", 'ID == "a', "ID == a b", "ID matches `(`", "(" * 1000, "ID ==", "Meta["):
            response = consul.get("/v1/agent/services?filter=" + urllib.parse.quote(text))
            self.assertEqual((response.status, b"at character" in response.body), (400, True), text)

    def test_a_filter_takes_each_spelling_of_a_node_and_a_datacenter(self):
        consul = self.consul()
        consul.change("catalog/register", Node="Db1", Address="127.0.0.9", NodeMeta={"Node": "A"}, Service={"Service": "db"})
        for text, count in (("Node.Node == Db1", 1), ("Node.Node != Db1", 0), ("Checks.Node matches `^Db`", 1), ("Db in Node.Node", 1),
                            ("Node.Meta.Node == A", 1), ("Node.Datacenter == dc1", 1), ("Node.Datacenter == dc2", 0)):
            self.assertEqual(len(consul.passing("db", "&filter=" + urllib.parse.quote(text))), count, text)
        self.assertEqual(len(consul.get("/v1/catalog/service/db?filter=Node==Db1").json()), 1)

    def test_regular_expressions_have_a_budget(self):
        consul, quote = self.consul(), urllib.parse.quote
        for nth in range(20):
            consul.register("web", str(nth), Tags=[f"{'ab' * 60}-{nth}-{tag}" for tag in range(30)])
        for path in ("services", "service/web"):
            self.assertEqual([consul.get(f"/v1/catalog/{path}?filter=" + quote(f"ServiceTags matches `{text}`")).status
                              for text in ("(.?){100}[xz]", "^a.*-29$")], [400, 200])
        self.assertEqual(consul.ask("PUT", "/v1/event/fire/costly?service=w&tag=" + quote("(.?){100}[xz]")).status, 400)
        consul.change("event/fire/deploy?service=web&tag=-9-9")
        consul.change("event/fire/costly?service=web&tag=" + quote("(.?){20}-9-9"))
        self.assertEqual([one["Name"] for one in consul.get("/v1/event/list").json()], ["deploy"])

    def test_events_reach_the_hosts_that_they_name(self):
        consul, web = self.consul(), self.consul("127.0.0.2")
        web.register("web", Tags=["blue"])
        web.send("GET", f"/v1/event/list?name=deploy&index={web.get('/v1/event/list').index}")
        consul.change("event/fire/deploy?service=web&tag=green")
        fired = consul.ask("PUT", "/v1/event/fire/deploy?service=w.b&tag=blue", b"1.5").json()
        response, digits = web.receive(), fired["ID"].replace("-", "")
        self.assertEqual((response.json(), response.index), ([fired], int(digits[:16], 16) ^ int(digits[16:], 16)))
        self.assertEqual((fired["Payload"], consul.get("/v1/event/list").json()), ("MS41", []))
        for _ in range(256):
            consul.change("event/fire/tick")
        self.assertEqual([one["LTime"] for one in web.get("/v1/event/list").json()], list(range(3, 259)))
        self.assertIn("catalog", json.loads((self.node.data / "node.json").read_text())["needs"])
