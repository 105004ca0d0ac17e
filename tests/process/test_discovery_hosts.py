"""Which machine a call of discovery means: datacenters, the hosts of checks, host names, and ids."""
import http.server
import json
import socket
import subprocess
import threading

from broker import wait_until
from consul import ConfigTest
from surroundings import has_own_network, unshare


class HostsTest(ConfigTest):
    def restart_with(self, settings):
        self.node.settings |= settings
        self.node.restart()

    def serve(self, host, port=0, redirects=None):
        """A server that answers with status 200, or as `redirects` says for a path. It lists its requests in `seen`."""
        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                server.seen.append((self.command, self.path, self.rfile.read(int(self.headers["Content-Length"] or 0))))
                status, location = (redirects or {}).get(self.path, (200, ""))
                self.send_response(status)
                self.send_header("location", location.format(port=server.server_port))
                self.end_headers()
            do_POST = do_GET

            def log_message(self, *_):
                pass

        server = http.server.HTTPServer((host, port), Handler, bind_and_activate=False)
        server.socket.bind((host, port))  # the server itself would look its name up
        server.socket.listen(64)
        server.seen, server.server_port = [], server.socket.getsockname()[1]
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server

    def await_output(self, service, words):
        consul = self.consul()
        wait_until(lambda: words in consul.get(f"/v1/health/checks/{service}").json()[0]["Output"], f"the check of {service} says '{words}'")

    def assert_refused(self, words, **fields):
        response = self.consul().ask("PUT", "/v1/agent/service/register", json.dumps({"Name": "orders"} | fields))
        self.assertEqual(response.status, 400, fields)
        self.assertIn(words, response.body.decode())


class Datacenters(HostsTest):
    def test_a_call_for_another_one_changes_nothing(self):
        consul = self.consul()
        consul.put("a", b"prod")
        for method, target in (("PUT", "kv/a?dc=staging"), ("DELETE", "kv/?recurse&dc=prod&dc=staging"), ("GET", "kv/a?datacenter=staging"),
                               ("GET", "health/service/a?dc=%ff"), ("PUT", "agent/service/register?dc=staging")):
            response = consul.ask(method, f"/v1/{target}", '{"Name":"a"}')
            self.assertEqual((response.status, b"No path to datacenter" in response.body), (400, True), target)
        self.assertEqual(consul.get("/v1/health/service/a?peer=other").status, 400)
        self.assertEqual({consul.get(f"/v1/kv/a?raw&dc={name}").body for name in ("", "PROD", "dc1")}, {b"prod"})

    def test_the_setting_names_it_and_leaves_the_environment_alone(self):
        self.consul().register("web", Port=80)
        self.assertEqual(self.short("web.service.dc1.consul"), ["127.0.0.1"])
        self.restart_with({"datacenter": "east"})
        consul = self.consul()
        self.assertEqual([(consul.get(f"/v1/catalog/nodes?dc={name}").status, self.code(f"web.service.{name}.consul")) for name in ("east", "dc1", "prod")],
                         [(200, "NOERROR"), (400, "NXDOMAIN"), (400, "NXDOMAIN")])
        for path in ("agent/self", "agent/service/web", "catalog/datacenters", "catalog/nodes", "catalog/node/127.0.0.1", "health/service/web"):
            body = consul.get(f"/v1/{path}").body
            self.assertEqual((b'"east"' in body, b"prod" in body), (True, False), path)
        self.assertEqual(consul.get("/prometheus/sd").json()[0]["labels"]["__meta_sluice_environment"], "prod")


class Checks(HostsTest):
    def test_another_host_is_checked_only_in_an_allowed_network(self):
        own = self.serve("127.0.0.1")
        port = own.server_port
        check = {"HTTP": f"http://127.0.0.3:{port}/", "Interval": "100ms"}
        self.assert_refused("discovery.check_networks", Address="127.0.0.3", Check=check)
        self.assert_refused("discovery.check_networks", Check={"TCP": f"127.0.0.3:{port}", "Interval": "1s"})
        done = self.run_cli("service", "run", "web", "--host", "127.0.0.3", "--port", str(port), "--check", "/", "--", "sleep", "600")
        self.assertIn("discovery.check_networks", done.err)
        self.restart_with({"discovery.check_networks": "127.0.0.2/31"})
        self.assert_refused("127.0.0.4", Check=check | {"HTTP": f"http://127.0.0.4:{port}/"})
        self.consul().register("orders", Address="127.0.0.3", Check=check)
        self.await_output("orders", "refused")
        self.serve("127.0.0.3", port)
        self.await_states("orders", {"orders": "up"})
        self.assertEqual(own.seen, [])

    def test_the_admin_socket_counts_as_loopback(self):
        port = self.serve("127.0.0.1").server_port
        self.start("--broker", str(self.node.data), "service", "run", "web", "--port", str(port), "--check", "/", "--", "cat", stdin=subprocess.PIPE)
        self.await_states("web", {f"web-{port}": "up"})
        self.assertEqual((self.ok("service", "resolve", "web").lines(), self.short("web.service.consul")), ([f"127.0.0.1:{port}"], ["127.0.0.1"]))

    def test_redirects_are_followed_on_the_same_server(self):
        other = self.serve("127.0.0.1")
        server = self.serve("127.0.0.1", redirects={
            "/slash": (301, "/slash/"), "/chain": (308, "HTTP://localhost:{port}/a/b/c"), "/a/b/c": (307, "../d e?f#g"), "/sick": (302, "?now"),
            "/sick?now": (503, ""), "/loop": (303, "loop"), "/host": (302, "//127.0.0.3:{port}/"), "/empty": (301, ""), "/off": (301, "/"),
            "/port": (302, f"http://localhost:{other.server_port}/"), "/scheme": (301, "https://localhost:{port}/")})
        for name, words in {"slash": "HTTP 200", "chain": "HTTP 200", "sick": "HTTP 503", "loop": "10 redirects", "host": "another",
                            "port": "another", "scheme": "another", "empty": "no Location", "off": "HTTP 301"}.items():
            self.consul().register(name, Check={"HTTP": f"http://localhost:{server.server_port}/{name}", "Interval": "1h", "Method": "POST",
                                                "Body": "x", "DisableRedirects": name == "off"})
            self.await_output(name, words)
        self.assertLessEqual({("GET", "/slash/", b""), ("POST", "/a/d%20e?f", b"x")}, set(server.seen))
        self.assertEqual(other.seen, [])


class Names(HostsTest):
    """The broker has its own files in /etc."""

    def setUp(self):
        super().setUp()
        if not has_own_network() or subprocess.run([*unshare("--mount"), "true"], capture_output=True).returncode:
            self.skipTest("this user may not make namespaces")
        files = {"hosts": f"127.0.0.1 localhost {socket.gethostname()}\n127.0.0.2 web.example\n127.0.0.3 db.example db\nfd00::3 six.example\n",
                 "resolv.conf": "nameserver 127.0.0.53\noptions timeout:30 attempts:5\n", "nsswitch.conf": "hosts: files dns\n"}
        for name, text in files.items():
            (self.scratch / name).write_text(text)
        mounts = "".join(f'mount --bind "$0/{name}" /etc/{name} && ' for name in files)
        command = self.node.command
        self.node.command = lambda: [*unshare("--mount"), "sh", "-c", f'{mounts} exec "$@"', self.scratch, *command()]
        self.node.restart()

    def test_the_name_of_another_machine_is_a_cname_with_its_addresses(self):
        for host, answer in (("web.example", ["127.0.0.2"]), ("DB.example.", ["db.example.", "127.0.0.3"]), ("db", ["db.", "127.0.0.3"]),
                             ("unknown.example", ["unknown.example."]), ("six.example", ["six.example."])):
            self.consul("127.0.0.2").register("a", Address=host, Port=1)
            self.assertEqual(self.short("a.service.consul"), answer)
        self.ok("service", "register", "rds", "--address", "db.example:5432")
        self.node.restart()
        self.assertEqual(self.short("a.service.consul", "AAAA", "+tcp"), ["six.example.", "fd00::3"])
        self.assertEqual(self.short("rds.service.consul"), ["db.example.", "127.0.0.3"])
        self.assertEqual(self.short("rds.service.consul", "CNAME"), ["db.example."])
        self.assertRegex(self.dig("rds.service.consul", "SRV"), r"\ndb.example.\s+0\s+IN\s+A\s+127.0.0.3")

    def test_a_check_follows_its_name_within_the_allowed_networks(self):
        check = {"TCP": f"db.example:{self.serve('127.0.0.3').server_port}", "Interval": "100ms"}
        self.assert_refused("add 127.0.0.3", Address="db.example", Check=check)
        self.assert_refused("no address", Address="unknown.example", Check=check | {"TCP": "unknown.example:1"})
        self.restart_with({"discovery.check_networks": "127.0.0.3"})
        self.consul().register("db", Address="db.example", Check=check)
        self.await_states("db", {"db": "up"})
        (self.scratch / "hosts").write_text("127.0.0.4 db.example\n")
        self.await_output("db", "add 127.0.0.4")
        self.await_states("db", {"db": "down"})

    def test_a_silent_name_server_stops_nothing(self):
        with socket.socket(type=socket.SOCK_DGRAM) as silent:
            silent.bind(("127.0.0.53", 53))
            self.consul().register("a", Address="slow.example")
            self.assertEqual(self.short("a.service.consul"), ["slow.example."])
            self.assertIn(b"slow", silent.recv(512))
            self.assertEqual(self.node.terminate()[0], 0)


class UniqueIds(HostsTest):
    BROKER = {"settings": ConfigTest.BROKER["settings"] | {"discovery.unique_ids": "true"}}

    def test_an_id_is_the_same_instance_from_every_address(self):
        old, new, other = (self.consul(f"127.0.0.{nth}") for nth in (2, 3, 4))
        checks = [{"TTL": "1h"}, {"TTL": "1h", "CheckID": "own"}]
        self.ok("service", "register", "db", "--address", "127.0.0.9:1", "--id", "a")
        old.register("orders", "a", Checks=checks)
        self.assertEqual([new.ask("PUT", f"/v1/agent/check/pass/{check}").status for check in ("service:a:1", "own", "ow")], [200, 200, 404])
        new.register("orders", "a", Checks=checks)
        self.assertEqual(self.short("orders.service.consul"), ["127.0.0.3"])
        self.assertEqual(other.get("/v1/agent/services").json(), {"a": other.get("/v1/agent/service/a").json()})
        self.assertEqual(list(other.get("/v1/agent/checks").json()), ["service:a:1", "own"])
        other.ask("PUT", "/v1/agent/service/maintenance/a?enable=true")
        old.register("orders", "a")
        self.assertEqual(self.states("orders"), {"a": "draining"})
        self.assertEqual([other.ask("PUT", "/v1/agent/service/deregister/a").status for _ in range(2)], [200, 404])
        self.assertEqual(other.get("/v1/catalog/services").json(), {"db": []})

    def test_registrations_at_once_leave_one_instance(self):
        clients = [self.consul(f"127.0.0.{nth}") for nth in range(1, 30)]
        for client in clients:
            client.send("PUT", "/v1/agent/service/register", '{"Name":"a"}')
        self.assertEqual({client.receive().status for client in clients}, {200})
        self.assertEqual(clients[0].passing("a"), ["a"])

    def test_a_check_moves_with_its_instance(self):
        self.consul("127.0.0.2").register("a", Check={"TCP": f":{self.serve('127.0.0.2').server_port}", "Interval": "1h"})
        self.await_states("a", {"a": "up"})
        self.consul("127.0.0.3").register("a")
        self.assertEqual(self.states("a"), {"a": "starting"})
        self.await_output("a", "127.0.0.3")
