"""Registration, the catalogue and health by Consul's API, against a real broker. tests/interop has real clients."""
import collections
import contextlib
import http.server
import json
import os
import socket
import ssl
import threading
import unittest.mock
import urllib.request

import clients
from broker import wait_until
from certificates import make_pair
from consul import ConfigTest

LONG = {"TTL": "1h"}
PASSING = {"TTL": "1h", "Status": "passing"}


class Registration(ConfigTest):
    def test_an_instance_is_critical_until_its_first_pass(self):
        consul = self.consul()
        consul.register("Orders", "orders-1", Port=8080, Tags=["v1"], Meta={"version": "1.4.2", "team": "shop"}, Check=LONG)
        self.assertEqual(consul.passing("orders"), [])
        self.assertEqual(consul.ask("PUT", "/v1/agent/check/pass/service:orders-1?note=fine").status, 200)
        entry, = consul.get("/v1/health/service/ORDERS?passing=true").json()
        self.assertEqual([entry["Service"][name] for name in ("Service", "Address", "Port", "Tags", "Meta")],
                         ["Orders", "127.0.0.1", 8080, ["v1"], {"version": "1.4.2", "team": "shop"}])
        self.assertEqual([(one["CheckID"], one["Status"], one["Output"]) for one in entry["Checks"]],
                         [("service:orders-1", "passing", "fine"), ("serfHealth", "passing", "")])
        self.assertEqual(consul.get("/v1/catalog/service/orders").json()[0]["ID"], entry["Node"]["ID"])
        consul.register("orders", "orders-2")
        self.assertEqual(consul.get("/v1/catalog/services").json(), {"Orders": ["v1"]})
        consul.ask("PUT", "/v1/agent/check/update/service:orders-1", json.dumps({"status": "warning"}))
        self.assertEqual(consul.passing("orders"), ["orders-2"])
        self.assertEqual(self.states("orders"), {"orders-1": "up", "orders-2": "up"})
        self.assertEqual(len(consul.get("/v1/health/service/orders?passing=false").json()), 2)

    def test_equal_ids_of_two_hosts_stay_apart(self):
        first, second = self.consul("127.0.0.2"), self.consul("127.0.0.3")
        for consul in (first, second):
            consul.register("orders", "orders-8080", Port=8080)
        self.assertEqual([one["Address"] for one in first.get("/v1/agent/services").json().values()], ["127.0.0.2"])
        self.assertEqual([one["Node"] for one in first.get("/v1/catalog/nodes").json()], ["127.0.0.1", "127.0.0.2", "127.0.0.3"])
        self.assertEqual(self.consul().ask("PUT", "/v1/agent/service/deregister/orders-8080").status, 404)
        self.refused("service", "remove", "orders", "orders-8080", says=["2 instances", "--node"])
        first.ask("PUT", "/v1/agent/service/deregister/orders-8080")
        self.assertEqual([one["Node"] for one in first.get("/v1/catalog/service/orders").json()], ["127.0.0.3"])

    def test_an_id_names_one_instance_of_its_host(self):
        consul = self.consul()
        consul.register("orders", "one", Port=1)
        consul.register("orders", "one", Port=2)
        wait_until(lambda: self.node.log_lines("port 2 replaces", "port 1;"), "the log names both")
        consul.register("stock", "one")
        self.assertEqual(consul.get("/v1/catalog/services").json(), {"stock": []})

    def test_heartbeats_and_repeated_registrations_wake_nobody(self):
        consul = self.consul()
        consul.register("orders", "a", Tags=["v1"], Check=LONG)
        names = consul.get("/v1/catalog/services").index
        consul.ask("PUT", "/v1/agent/check/pass/service:a")
        index = consul.get("/v1/health/service/orders").index
        consul.ask("PUT", "/v1/agent/check/pass/service:a?note=other")
        consul.register("orders", "a", Tags=["v1"], Check=LONG)
        consul.register("stock", "b")
        self.assertEqual((consul.get("/v1/health/service/orders").index, consul.passing("orders")), (index, ["a"]))
        self.assertEqual(consul.get("/v1/catalog/services").index, names + 2)
        consul.register("orders", "c", Tags=["v1"])
        self.assertEqual(consul.get("/v1/catalog/services").index, names + 2)

    def test_a_blocking_query_ends_with_the_ttl(self):
        consul = self.consul()
        consul.register("orders", "a", Check={"ttl": "1s", "status": "passing", "Interval": None})
        response = consul.get("/v1/health/service/orders?passing")
        if response.json():
            response = consul.get(f"/v1/health/service/orders?passing&index={response.index}")
        self.assertEqual((response.json(), self.states("orders")), ([], {"a": "suspect"}))
        self.assertEqual([one["code"] for one in self.run_cli("status", "--output", "json").json()["problems"] if "service" in one["code"]],
                         ["service_without_instances"])
        with urllib.request.urlopen(f"http://{self.node.metrics_address}/metrics") as metrics:
            self.assertIn('sluice_service_instances{service="orders",state="up"} 0', metrics.read().decode())

    def test_tags_check_ids_and_maintenance(self):
        consul = self.consul()
        consul.register("orders", "a", Tags=["x", "y"], Checks=[PASSING, PASSING | {"CheckID": "own"}])
        consul.register("orders", "b", Tags=["x"], Check={})
        self.assertEqual([consul.passing("orders", tags) for tags in ("&tag=x&tag=y", "&tag=", "&tag=z")], [["a"], ["a", "b"], []])
        self.assertEqual(list(consul.get("/v1/agent/checks").json()), ["service:a:1", "own"])
        for check, status in (("own", 200), ("service:a:1", 200), ("service:a", 404), ("service:a:2", 404)):
            self.assertEqual(consul.ask("PUT", f"/v1/agent/check/pass/{check}").status, status, check)
        consul.ask("PUT", "/v1/agent/service/maintenance/b?enable=true&reason=disk")
        consul.register("orders", "b", Tags=["x"])
        self.assertEqual([(one["CheckID"], one["Notes"]) for one in consul.get("/v1/health/state/critical").json()], [("_service_maintenance:b", "disk")])
        consul.ask("PUT", "/v1/agent/service/maintenance/b?enable=False")
        self.assertEqual(consul.passing("orders"), ["a", "b"])

    def test_a_promoted_replica_changes_its_tags_also_with_tag_override(self):
        for role in ("replica", "primary"):
            self.consul().register("db", "db-1", Tags=[role], EnableTagOverride=True)
            self.assertEqual(self.consul().passing("db", f"&tag={role}"), ["db-1"])

    def test_registering_again_changes_no_status(self):
        consul = self.consul()
        consul.register("orders", "failing", Check=LONG)
        consul.register("orders", "failing", Tags=["x"])
        consul.register("orders", "passing", Check=PASSING)
        consul.register("orders", "passing", Check={"TTL": "2h"})
        self.assertEqual(consul.passing("orders"), ["passing"])
        consul.ask("PUT", "/v1/agent/service/register?replace-existing-checks=true", json.dumps({"Name": "orders", "ID": "failing"}))
        self.assertEqual(consul.passing("orders"), ["failing", "passing"])
        self.assertIsNone(consul.get("/v1/catalog/node/none").json())

    def test_only_programs_change_something_with_get(self):
        consul = self.consul()
        consul.register("orders", "a")
        self.assertEqual(consul.get("/v1/agent/service/deregister/a", Accept_Language="en").status, 405)
        self.assertEqual(consul.passing("orders"), ["a"])
        self.assertEqual(consul.get("/v1/agent/service/deregister/a").status, 200)
        self.assertEqual(consul.passing("orders"), [])

    def test_refusals_say_why(self):
        http_check = {"HTTP": "http://a:1/", "Interval": "1s"}
        for fields, status, words in [
                ({"Name": "a..b"}, 400, "1 to 63"), ({"Name": "Application"}, 400, "all services"), ({"Port": "80"}, 400, "Port"),
                ({"Address": "a:80"}, 400, "without a port"), ({"Tags": "x"}, 400, "array"), ({"Tags": ["x"] * 1025}, 400, "1024 tags"),
                ({"Meta": {"a": "x" * 66000}}, 413, "65536"), ({"Kind": "connect-proxy"}, 400, "mesh"), ({"ID": "a\nb"}, 400, "control"),
                ({"Check": {"TTL": "10"}}, 400, "duration"), ({"Check": {"HTTP": "http://a/"}}, 400, "Interval"),
                ({"Check": {"Args": ["true"], "Interval": "1s"}}, 400, "Args"), ({"Checks": [LONG] * 17}, 400, "16 checks"),
                ({"Check": http_check | {"Header": {"A": ["b\r\nC: d"]}}}, 400, "header"), ({"Check": http_check | {"Method": "GET /"}}, 400, "method")]:
            response = self.consul().ask("PUT", "/v1/agent/service/register", json.dumps({"Name": "orders"} | fields))
            self.assertEqual(response.status, status, fields)
            self.assertIn(words, response.body.decode())
        self.assertEqual(self.consul().ask("PUT", "/v1/agent/service/register", "[" * 60_000).status, 400)
        self.assertEqual([self.consul().get(f"/v1/{path}").json() for path in ("catalog/services", "health/service/none", "agent/services")], [{}, [], {}])
        self.assertNotIn("needs", json.loads((self.node.data / "node.json").read_text()))

    def test_the_list_survives_a_kill_and_the_topic_says_why_it_changed(self):
        consul = self.consul()
        consul.register("orders", "a", Check=PASSING)
        consul.register("orders", "b")
        consul.ask("PUT", "/v1/agent/service/deregister/b")
        before = consul.get("/v1/health/service/orders")
        self.node.kill()
        self.node.start()
        after = self.consul().get("/v1/health/service/orders")
        self.assertEqual((after.index, after.body), (before.index, before.body))
        self.assertEqual(self.consul().ask("PUT", "/v1/agent/check/pass/service:a").status, 200)
        self.assertEqual(json.loads((self.node.data / "node.json").read_text())["needs"], ["platform", "discovery"])
        self.assertEqual(json.loads(clients.values(self.node, "_discovery")[0])["state"], "up")
        self.assertIn("left", self.ok("consume", "_discovery", "--from", "start", "--count", "3", "--format", "json").lines()[2])

    def test_prometheus_gets_all_but_the_draining(self):
        consul = self.consul()
        consul.register("orders", "dead", Address="::1", Port=1, Meta={"a-b": '"'}, Check=LONG)
        consul.register("orders", "draining", Port=2)
        self.ok("service", "drain", "orders", "draining")
        self.ok("service", "register", "db", "--address", "db.example:5432", "--endpoint", "metrics=9187")
        db, dead = consul.get("/prometheus/sd").json()
        self.assertEqual((db["targets"], dead["targets"], dead["labels"]["__meta_sluice_meta_a_b"]), (["db.example:5432"], ["[::1]:1"], '"'))
        self.assertEqual([one["targets"] for one in consul.get("/prometheus/sd?endpoint=metrics").json()], [["db.example:9187"]])


class Checks(ConfigTest):
    def serve(self, pair=None):
        """A server on 127.0.0.2 that answers with `self.status`, and keeps the last request in `self.seen`."""
        test, test.status = self, 200

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                test.seen = (self.path, self.headers["Host"], self.headers["X-Token"], self.headers["Authorization"],
                             self.rfile.read(int(self.headers["Content-Length"])))
                self.send_response(test.status)
                self.end_headers()

            def log_message(self, *_):
                pass

        server = http.server.HTTPServer(("127.0.0.2", 0), Handler)
        if pair:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(*pair)
            server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server.server_port

    def test_the_node_asks_the_address_that_registered_if_nobody_knows_the_name(self):
        host = f"orders.invalid:{self.serve()}"
        consul = self.consul("127.0.0.2")
        consul.register("orders", "a", Check={"HTTP": f"http://u:p@{host}/a b?full", "Interval": "100ms", "Method": "POST", "Body": "x",
                                              "Header": {"X-Token": ["t"]}})
        for self.status, status in ((204, "passing"), (429, "warning"), (503, "critical"), (200, "passing")):
            wait_until(lambda: [(one["Status"], one["Output"]) for one in consul.get("/v1/health/checks/orders").json()]
                       == [(status, f"HTTP {self.status}")], status)
        self.assertEqual(self.seen, ("/a%20b?full", host, "t", "Basic dTpw", b"x"))
        self.assertEqual(consul.ask("PUT", "/v1/agent/check/pass/service:a").status, 400)

    def test_an_https_check_makes_its_request_and_checks_the_certificate(self):
        known = make_pair(self.scratch, "known", "DNS:orders.invalid")
        good, unknown = self.serve(known), self.serve(make_pair(self.scratch, "unknown", "DNS:orders.invalid"))
        consul = self.consul("127.0.0.2")
        checks = {"good": (f"orders.invalid:{good}", {}, "HTTP 200"),
                  "wrong-name": (f"other.invalid:{good}", {}, "does not name 'other.invalid'"),
                  "server-name": (f"other.invalid:{good}", {"TLSServerName": "orders.invalid"}, "HTTP 200"),
                  "unknown-ca": (f"orders.invalid:{unknown}", {"TLSSkipVerify": False}, "TLSSkipVerify"),
                  "skipped": (f"other.invalid:{unknown}", {"TLSSkipVerify": True}, "HTTP 200"),
                  "plaintext": (f"orders.invalid:{self.serve()}", {"TLSSkipVerify": True}, "")}
        for name, (host, more, _) in checks.items():
            consul.register("orders", name, Check={"HTTP": f"https://u:p@{host}/health", "Interval": "500ms", "Method": "POST", "Body": "x", **more})
        with unittest.mock.patch.dict(os.environ, SSL_CERT_FILE=str(known[0])):
            self.node.restart()  # the checks come from their rows, and the system's store has one more CA
        consul = self.consul()

        def as_expected():
            found = {one["ServiceID"]: one for one in consul.get("/v1/health/checks/orders").json()}
            return all(words in found[name]["Output"] and (found[name]["Status"] == "passing") == (words == "HTTP 200")
                       for name, (_, _, words) in checks.items())
        wait_until(as_expected, "each check has its result")
        self.assertEqual((self.seen[0], *self.seen[3:]), ("/health", "Basic dTpw", b"x"))
        self.status = 503
        wait_until(lambda: not consul.passing("orders"), "the status counts")

    def test_silence_is_suspect_and_a_closed_port_is_down(self):
        with socket.create_server(("127.0.0.1", 0)) as silent:
            where = f"127.0.0.1:{silent.getsockname()[1]}"
            self.consul().register("orders", "tcp", Check={"TCP": where, "Interval": "1s"})
            self.consul().register("orders", "https", Check={"HTTP": f"https://{where}/", "Interval": "1s", "Timeout": "100ms", "Status": "passing"})
            self.consul().register("orders", "http", Check={"HTTP": f"http://{where}/", "Interval": "1s", "Timeout": "100ms", "Status": "passing"})
            self.await_states("orders", {"tcp": "up", "https": "suspect", "http": "suspect"})
        self.await_states("orders", {"tcp": "down", "https": "down", "http": "down"})


class Limits(ConfigTest):
    def register_many(self, bodies):
        """Sends the registrations over 100 connections at once. Returns the number of responses with each status."""
        host, port = self.node.http_address.split(":")
        statuses = collections.Counter()
        with contextlib.ExitStack() as stack:
            connections = [stack.enter_context(socket.create_connection((host, int(port)), 60)) for _ in range(100)]
            for first in range(0, len(bodies), len(connections)):
                some = [json.dumps(body).encode() for body in bodies[first:first + len(connections)]]
                for connection, body in zip(connections, some):
                    connection.sendall(b"PUT /v1/agent/service/register HTTP/1.1\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))
                statuses.update(int(connection.recv(4096)[9:12]) for connection in connections[:len(some)])
        return statuses

    def test_checks_instances_of_a_service_and_all_instances(self):
        with socket.create_server(("127.0.0.1", 0)) as server:
            probe = {"TCP": f"127.0.0.1:{server.getsockname()[1]}", "Interval": "1h", "Status": "passing", "FailuresBeforeCritical": 2}
            self.assertEqual(self.register_many([{"Name": "s0", "ID": f"p{nth}", "Checks": [probe] * 10} for nth in range(501)]), {200: 500, 429: 1})
        self.assertEqual(self.register_many([{"Name": "s0", "ID": f"a{nth}"} for nth in range(9_501)]), {200: 9_500, 429: 1})
        self.assertEqual(self.register_many([{"Name": f"s{1 + nth % 10}", "ID": f"b{nth}"} for nth in range(90_001)]), {200: 90_000, 429: 1})
        self.consul().register("s0", "a1", Port=1)
        self.node.kill()
        self.node.start()
        self.assertEqual(len(self.consul().get("/v1/catalog/service/s0").json()), 10_000)
