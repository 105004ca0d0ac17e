"""The figures of requests, the list of connections, searches of the command line, and the schemas of topics."""
import contextlib
import json
import re
import urllib.request

import clients
from broker import wait_until
from console_api import ApiTest, ConsoleSetUp
from native_client import NativeClient, NativeError
from nodes import NodesTest

PROTO = 'syntax = "proto3"; message Order { string note = 1; } // Größe'


class Callers:
    def client(self, name="test", node=None):
        client = self.enterContext(NativeClient((node or self.node).native_port, greet=False))
        client.ask("HELLO", min_version=1, max_version=1, client_name=name, client_software="by-hand/1")
        return client

    def server(self, version=None, node=None):
        client = self.client("stock", node)
        if version:
            client.ask("REGISTER", instance={"service": "stock", "id": version, "version": version, "state": "UP"}, token=1)
        client.ask("SERVE", subject="stock.reserve", max_in_flight=1)
        return client

    @staticmethod
    def begin_call(caller, server, **fields):
        caller.send("REQUEST", caller.next_id(), subject="stock.reserve", timeout_ms=20_000, **fields)
        return server.await_frame(server.last_id, "INVOKE")[2].token

    def call(self, caller, server, error=None, **fields):
        server.send("REPLY", server.last_id, token=self.begin_call(caller, server, **fields), error=error)
        caller.await_frame(caller.last_id)

    def fails(self, caller, subject="stock.reserve", timeout_ms=20_000):
        self.assertRaises(NativeError, caller.ask, "REQUEST", subject=subject, timeout_ms=timeout_ms)


def figures(subjects):
    return {(one["subject"], one["version"]): (one["servers"], one["requests"], one["failures"]) for one in subjects}


class Requests(Callers, ApiTest):
    def metrics(self):
        with urllib.request.urlopen(f"http://{self.node.metrics_address}/metrics") as answer:
            return re.findall(r"^sluice_service_request.*", answer.read().decode(), re.M)

    def test_each_version_has_its_figures_in_all_three_places(self):
        old, new = self.server("1.0.0"), self.server("2.0.0")
        for _ in range(4):
            caller = self.client()
            self.call(caller, old, versions="1.*")
            self.call(caller, new, {"code": 7}, versions="2.*")
        for subjects in (self.api.read("subjects", service="Stock")["items"], self.ok("service", "requests", "-o", "json").json()):
            self.assertEqual(figures(subjects), {("stock.reserve", "1.0.0"): (1, 4, {}), ("stock.reserve", "2.0.0"): (1, 4, {"error": 4})})
        self.assertIn('sluice_service_requests_total{subject="stock.reserve",version="2.0.0",outcome="error"} 4', self.metrics())
        self.assertIn('sluice_service_request_seconds_bucket{subject="stock.reserve",version="1.0.0",le="+Inf"} 4', self.metrics())
        self.assertRegex(self.ok("service", "show", "stock").lines()[-1], "^stock.reserve +2.0.0 .* ms +error=4")

    def test_failures_count_under_their_subject_and_junk_shares_one_series(self):
        caller, other = self.client(), self.client()
        for nth in range(1_100):
            self.fails(caller, f"stock.junk{nth}")
        server = self.server()
        self.begin_call(caller, server)
        self.fails(other)
        server.close()
        self.assertRaises(NativeError, caller.await_frame, caller.last_id)
        self.fails(other)
        self.assertEqual(figures(self.api.read("subjects")["items"]), {
            ("(unserved)", ""): (0, 1_100, {"no_responders": 1_100}), ("stock.reserve", ""): (0, 3, {"busy": 1, "responder_gone": 1, "no_responders": 1})})
        self.assertNotIn("junk", str(self.metrics()))

    def test_a_server_without_a_registration_is_listed_and_its_time_outs_count(self):
        self.server()
        self.assertEqual([(one["name"], one["subjects"]) for one in self.ok("service", "list", "-o", "json").json()], [("stock", ["stock.reserve"])])
        self.assertEqual([(one["name"], one["subjects"]) for one in self.api.read("services")["items"]], [("stock", 1)])
        self.fails(self.client(), timeout_ms=500)
        wait_until(lambda: self.api.read("service", name="stock")["errors"], "the server's shard has seen the deadline")
        (subject,) = self.api.read("subjects")["items"]
        self.assertEqual((subject["failures"], subject["p99_us"]), ({"timed_out": 1}, 2**19))


class Connections(Callers, ApiTest):
    def test_connections_of_both_protocols_are_listed_and_one_is_closed(self):
        quiet, busy = self.client("quiet\x1b[2J"), self.client("busy")
        kafka = self.enterContext(contextlib.closing(clients.consumer(self.node, **{"group.id": "g", "client.id": "billing"})))
        kafka.list_topics(timeout=20)
        one = self.ok("client", "list", "BILL", "-o", "json").json()[0]
        self.assertEqual((one["protocol"], one["principal"], "rdkafka" in one["software"]), ("kafka", "User:ANONYMOUS", True))
        self.assertIn(b"quiet\\x1b[2J", self.ok("client", "list").out)
        for _ in range(50):
            busy.ask("PING", payload=b"x" * 60)
        listed = self.api.read("connections", find="by-hand", sort="received", limit=1)
        (top,) = listed["items"]
        self.assertEqual((listed["total"], top["name"], top.keys()), (2, "busy", one.keys()))
        self.assertGreater(top["received_bytes_per_second"], 0)
        self.refused("client", "close", top["id"][:-1], "--yes", says=["sluice client list"])
        self.ok("client", "close", top["id"], "--yes")
        self.assertRaises(ConnectionError, busy.ask, "PING")
        quiet.ask("PING")
        self.assertEqual(self.api.call("POST", "connection/close", id=top["id"])[0], 404)

    def test_pages_have_each_connection_once(self):
        asker, *_ = [self.client() for _ in range(600)]
        ids = [""]
        while page := asker.ask("LIST_CONNECTIONS", after=ids[-1].encode(), limit=250)[0].connections:
            ids += [one.id for one in page]
        self.assertEqual((len(ids), len(set(ids))), (601, 601))


class Searches(ApiTest):
    def test_the_console_and_the_command_line_find_the_same(self):
        self.send_records("t", {"key": "17", "value": json.dumps({"name": "MÜLLER", "total": 5})}, {"value": '{"total": -1}'},
                          {"value": "plain", "headers": [{"name": "by", "value": "müller"}]})
        for asked, offsets in (({"where": "key = 17 or value.total < 0"}, [0, 1]), ({"text": "müller"}, [2]), ({"text": "müller", "ignore_case": "true"}, [0, 2]),
                               ({"where": "value.name = Müller or (header.by ~ ^M and value = PLAIN)", "ignore_case": "true"}, [0, 2])):
            flags = ["-i" if name == "ignore_case" else f"--{name}={value}" for name, value in asked.items()]
            self.assertEqual([one["offset"] for one in self.ok("consume", "t", "--format", "json", *flags).json_lines()], offsets)
            self.assertEqual(sorted(one["offset"] for one in self.api.search(topic="t", **asked)), offsets)
        in_group = self.ok("consume", "t", "--group", "g", "--where", "value.total < 0 or value.total > 9")
        self.assertEqual((len(in_group.lines()), "1 record without JSON" in in_group.err), (1, True))
        self.refused("consume", "t", "--where", "(key = 1", status=2, says=["bracket"])


class Schemas(ApiTest):
    def texts(self, topic="t"):
        return {one["part"]: one["texts"] for one in self.api_of(self.node).read("schemas", topic=topic)["items"]}

    def test_a_schema_outlives_a_crash_goes_with_its_topic_and_returns_with_a_backup(self):
        (self.scratch / "order.proto").write_text(PROTO, encoding="utf-16")
        self.ok("topic", "schema", self.topic("t"), str(self.scratch / "order.proto"), "--message", "Order")
        self.api.post("topic/schema", topic="t", part="key", texts=['"long"'])
        self.assertIn(b"created schema t/value (order.proto", self.ok("changes").out)
        self.node.kill()
        self.node.start()
        self.assertEqual(self.texts(), {"key": ['"long"'], "value": [PROTO]})
        self.ok("topic", "schema", "t", "--key", "--remove")
        self.ok("backup", str(self.scratch / "backup"))
        self.ok("topic", "delete", "t", "--yes")
        self.assertIn(b"removed schema t/value", self.ok("changes").out)
        self.assertEqual(self.texts(self.topic("t")), {})
        self.ok("topic", "delete", "t", "--yes")
        self.ok("restore", str(self.scratch / "backup"))
        self.assertEqual(self.ok("topic", "schema", "t", "-o", "json").json(),
                         [{"topic": "t", "part": "value", "name": "order.proto", "message": "Order", "texts": [PROTO]}])

    def test_limits_and_wrong_input(self):
        client, largest = self.enterContext(NativeClient(self.node.native_port)), "x" * (240 << 10)
        self.topic("t")
        for wrong, status in (({"texts": [largest, "x"]}, 413), ({"texts": ["\0"]}, 400), ({"texts": "x"}, 400), ({"name": "a\n"}, 400),
                              ({"topic": "none"}, 404), ({"topic": "_cluster"}, 400)):
            self.assertEqual(self.api.call("POST", "topic/schema", **{"topic": "t", "texts": [PROTO]} | wrong)[0], status, list(wrong))
        self.refused("topic", "schema", "t", str(self.scratch), says=["cannot read"])
        with self.assertRaisesRegex(NativeError, "16.* MiB"):
            for nth in range(70):
                client.ask("CREATE_TOPIC", name=f"t{nth}", partitions=1)
                client.ask("SET_SCHEMA", schema={"topic": f"t{nth}".encode(), "texts": [largest.encode()]})
        self.api.post("topic/schema", topic="t1", texts=[largest.upper()])
        self.assertEqual((len(self.ok("topic", "schema", "-o", "json").json()), self.texts()), (68, {}))


class InCluster(Callers, ConsoleSetUp, NodesTest):
    def test_any_node_answers_for_all(self):
        self.machine()
        nodes = self.grow()
        apis = [self.api_of(node) for node in nodes]
        callers = [self.client("caller", node) for node in nodes]
        for node, caller in zip(nodes, callers):
            self.call(caller, self.server(node=node))
        apis[1].post("topics/create", name="t")
        apis[2].post("topic/schema", topic="t", texts=[PROTO])
        for api in apis:
            self.assertEqual(api.read("schemas", topic="t")["items"][0]["texts"], [PROTO])
            self.assertEqual(figures(api.read("subjects")["items"]), {("stock.reserve", ""): (1, 3, {})})
        listed = self.ok("client", "list", "caller", "-o", "json").json()
        self.assertEqual([one["node"] for one in listed], [1, 2, 3])
        apis[1].post("connection/close", id=listed[2]["id"])
        self.assertRaises(ConnectionError, callers[2].ask, "PING")
        nodes[0].kill()
        self.await_leaders(nodes[1], without=1)
        self.assertEqual([apis[1].read(call)["missing"] for call in ("subjects", "connections")], [[1], [1]])
        self.assertEqual(apis[1].read("schemas", topic="t")["items"][0]["texts"], [PROTO])
