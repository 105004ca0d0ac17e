"""Consul's key/value API and Spring's endpoint, on a real broker."""
import json
import resource
import socket
import urllib.request

from broker import wait_until
from consul import ConfigTest


class KeyValue(ConfigTest):
    def test_a_pair_has_consuls_fields(self):
        consul = self.consul()
        self.assertIs(consul.put("a%2Fb%20c?flags=18446744073709551615", b"\xff\x00"), True)
        self.assertIs(consul.put("a/"), True)
        response = consul.get("/v1/kv/a?recurse")
        self.assertEqual(response.json(), [
            {"LockIndex": 0, "Key": "a/", "Flags": 0, "Value": None, "CreateIndex": 3, "ModifyIndex": 3},
            {"LockIndex": 0, "Key": "a/b c", "Flags": 2**64 - 1, "Value": "/wA=", "CreateIndex": 2, "ModifyIndex": 2}])
        self.assertEqual([response.headers[name] for name in ("Content-Type", "X-Consul-Index", "X-Consul-LastContact", "X-Consul-KnownLeader")],
                         ["application/json", "3", "0", "true"])
        self.assertEqual(consul.get("/v1/kv/a/b%20c").index, 2)

    def test_a_missing_key_has_an_index_and_no_body(self):
        for target in ("/v1/kv/none", "/v1/kv/none?recurse", "/v1/kv/none?keys", "/v1/kv/none?raw"):
            response = self.consul().get(target)
            self.assertEqual((response.status, response.index, response.body), (404, 1, b""), target)

    def test_keys_end_with_the_separator(self):
        consul = self.consul()
        self.assertEqual(consul.get("/v1/kv/?keys").json(), [])
        for key in ("a/b/c", "a/b/d", "a/e", "ab"):
            consul.put(key)
        self.assertEqual(consul.get("/v1/kv/a/?keys&separator=%2F").json(), ["a/b/", "a/e"])
        self.assertEqual(consul.get("/v1/kv/?keys=true&separator=/").json(), ["a/", "ab"])

    def test_a_lost_race_is_false(self):
        consul = self.consul()
        self.assertEqual([consul.put("a?cas=0", b"1"), consul.put("a?cas=0", b"2"), consul.put("a?cas=2", b"3"), consul.put("a?cas=2", b"4")],
                         [True, False, True, False])
        self.assertEqual([consul.ask("DELETE", f"/v1/kv/a?cas={index}").json() for index in (0, 2, 3, 3)], [False, False, True, True])

    def test_a_tree_of_more_keys_than_one_write_takes_is_deleted(self):
        keys = [{"key": f"tree/{nth}", "value": ""} for nth in range(4500)] + [{"key": "tree0", "value": ""}]
        self.ok("config", "import", "-", given=json.dumps(keys).encode())
        self.assertIs(self.consul().ask("DELETE", "/v1/kv/tree/?recurse").json(), True)
        self.assertEqual(self.consul().get("/v1/kv/?keys").json(), ["tree0"])

    def test_the_first_write_wakes_a_query_and_indexes_survive_a_kill(self):
        waiting = self.consul()
        waiting.send("GET", "/v1/kv/config/?recurse&index=1")
        self.ok("config", "set", "a=1")
        self.assertEqual(waiting.receive().index, 2)
        self.ok("config", "unset", "a")
        self.consul().put("other")
        for end in (self.node.kill, self.node.terminate):
            end()
            self.node.start()
            self.assertEqual(self.consul().get("/v1/kv/config/?recurse&index=2").index, 3)

    def test_refusals_say_why(self):
        for method, target, body, status, words in [
                ("PUT", "/v1/kv/", b"", 400, "no key"), ("PUT", "/v1/kv/a?cas=x", b"", 400, "cas"), ("PUT", "/v1/kv/a?acquire=1&cas=1", b"", 400, "acquire"),
                ("PUT", "/v1/query", b"{}", 400, "does not support"), ("GET", "/v1/catalog/services?peer=x", None, 400, "peer"),
                ("PUT", "/v1/kv/.sluice/a", b"", 403, "belong to the broker"), ("POST", "/v1/kv/a", b"", 405, "GET, PUT, DELETE"),
                ("PUT", "/v1/kv/a%0Ab", b"", 400, "control"), ("PUT", "/v1/kv/a", bytes(524289), 413, "524288"),
                ("PUT", "/v1/kv/a", bytes(2**20 + 1), 413, "1048576"), ("GET", "/v1/kv/" + "a" * 17000, None, 431, "16 KiB")]:
            response = self.consul().ask(method, target, body)
            self.assertEqual(response.status, status, target[:50])
            self.assertIn(words, response.body.decode())
        self.assertEqual(self.consul().get("/v1/kv/?keys").json(), [])

    def test_a_client_may_close_its_side_before_the_answer(self):
        host, port = self.node.http_address.split(":")
        with socket.create_connection((host, int(port))) as connection:
            connection.sendall(b"PUT /v1/kv/a HTTP/1.1\r\nContent-Length: 1\r\n\r\n1")
            connection.shutdown(socket.SHUT_WR)
            self.assertTrue(connection.makefile("rb").read().endswith(b"true"))


class Node(ConfigTest):
    def test_the_calls_that_clients_make_first(self):
        consul = self.consul()
        self.assertEqual([consul.get("/v1/agent/self").json()["Config"][name] for name in ("Datacenter", "NodeName")], ["prod", "127.0.0.1"])
        self.assertEqual([consul.get(f"/v1/{path}").json() for path in ("status/leader", "status/peers", "catalog/datacenters", "catalog/services")],
                         [self.node.address, [self.node.address], ["prod"], {}])
        self.assertEqual(self.run_cli("status", "--output", "json").json()["http"], self.node.http_address)
        with urllib.request.urlopen(f"http://{self.node.metrics_address}/metrics") as metrics:
            self.assertIn('sluice_http_requests_total{api="status",code="200"} 2', metrics.read().decode())

    def test_web_pages_neither_write_nor_read_by_a_foreign_name(self):
        consul = self.consul()
        self.assertEqual(consul.ask("PUT", "/v1/kv/a", b"1", Origin="http://127.0.0.1").status, 403)
        consul.put("a", b"<script>")
        for headers, status in [({"Host": "page.example.com:8500", "Accept_Language": ""}, 421), ({"Host": "page.example.com"}, 200),
                                ({"Host": "page.example.com", "Accept_Language": "*", "Sec_Fetch_Mode": "cors"}, 200),
                                *[({"Host": host, "Accept_Language": "en"}, 200) for host in ("Broker.Example.org:1", "[::1]:1", "pc", "a.internal")]]:
            self.assertEqual(consul.get("/v1/kv/a", **headers).status, status, headers)
        raw = consul.get("/v1/kv/a?raw")
        self.assertEqual([raw.body, *(raw.headers[name] for name in ("Content-Type", "X-Content-Type-Options", "Content-Security-Policy"))],
                         [b"<script>", "text/plain", "nosniff", "sandbox"])

    def test_spring_gets_the_strongest_source_first(self):
        self.ok("config", "set", "log.level=info")
        self.ok("config", "set", "db/pool=64", "--service", "orders", "--profile", "prod")
        self.assertEqual(self.consul().get("/spring/orders/prod").json(), {
            "name": "orders", "profiles": ["prod"], "label": None, "version": "3", "propertySources": [
                {"name": "config/orders,prod", "source": {"db.pool": "64"}}, {"name": "config/application", "source": {"log.level": "info"}}]})
        sources = self.consul().get("/spring/orders/default/main", Accept="application/vnd.spring-cloud.config-server.v2+json").json()["propertySources"]
        self.assertEqual(sources[0]["source"], {"db.pool": {"value": "64", "origin": "config/orders,prod/db/pool"}})
        self.assertEqual(len(self.consul().get("/spring/unknown/dev").json()["propertySources"]), 1)
        self.assertEqual(self.consul().get("/spring/orders,stock/prod").json()["propertySources"][0]["name"], "config/orders,prod")
        self.assertEqual(self.consul().get("/spring/orders/prod/main/logback-prod.yml").status, 404)

    def test_a_leading_slash_is_no_part_of_a_key(self):
        self.consul().put("/a/b", b"1")
        self.assertEqual(self.consul().get("/v1/kv//?keys&seperator=/").json(), ["a/"])

    def test_the_usual_port_is_given_up_and_a_named_one_is_not(self):
        first, second = self.broker(), self.broker()
        self.assertNotIn("http=", first.ready_line)
        addresses = {self.run_cli("status", "--output", "json", SLUICE_BROKER=f"127.0.0.1:{one.native_port}").json()["http"] for one in (first, second)}
        self.assertEqual(len(addresses), 2)
        for one in (first, second):
            self.assertLessEqual(len(one.log_lines("http.listen", "is taken instead")), 1)
        with self.assertRaisesRegex(AssertionError, "--http-listen"):
            self.broker(settings={"http.listen": self.node.http_address})

    def test_ten_thousand_queries_whose_clients_never_read_harm_nobody(self):
        count, (_, hard) = 10_000, resource.getrlimit(resource.RLIMIT_NOFILE)
        if hard < 18_000:
            self.skipTest(f"only {hard} open files are allowed")
        resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
        host, port = self.node.http_address.split(":")
        before = self.node.rss_bytes()
        for _ in range(count):
            deaf = socket.socket()
            self.addCleanup(deaf.close)
            deaf.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 2048)
            deaf.connect((host, int(port)))
            deaf.sendall(b"GET /v1/kv/a?index=1 HTTP/1.1\r\n\r\n")
        consul = self.consul()
        self.assertIs(consul.put("a", bytes(20_000)), True)
        self.assertEqual(len(consul.get("/v1/kv/a?raw").body), 20_000)
        wait_until(lambda: deaf.recv(12, socket.MSG_PEEK) == b"HTTP/1.1 200", "the last query is answered")
        self.assertLess(self.node.rss_bytes() - before, 128 << 20, "they share one response")
