"""DNS of a real broker, asked by dig."""
import re
import socket

from broker import wait_until
from consul import ConfigTest


class Dns(ConfigTest):
    def test_the_forms_of_a_name(self):
        self.consul().register("orders", "a", Address="10.0.0.7", Port=8080, Tags=["V1.2", "blue"], Weights={"Passing": 3})
        self.consul().register("orders", "b", Address="fd00::1", Port=8081)
        self.consul().register("orders", "c", Address="10.0.0.9", Check={"TTL": "1h"})
        for name in ("orders.service.sluice", "ORDERS.service.Consul", "orders.service.prod.consul", "v1.2.orders.service.prod.dc.sluice",
                     "_orders._tcp.service.consul", "_orders._blue.service.consul", "0a000007.addr.sluice",
                     "_orders._tcp.consul", "_orders._blue.prod.consul"):
            self.assertEqual(self.short(name), ["10.0.0.7"], name)
        self.assertEqual(self.short("orders.service.sluice", "AAAA", "+tcp"), ["fd00::1"])
        self.assertEqual(self.short("blue.orders.service.consul", "SRV"), ["1 3 8080 0a000007.addr.consul."])
        self.assertRegex(self.dig("orders.service.consul", "SRV"), r"0a000007.addr.consul.\s+0\s+IN\s+A\s+10.0.0.7")

    def test_the_tag_mesh_has_the_mesh_endpoints_and_other_answers_stay(self):
        self.ok(*"service register pay --address 10.0.0.7:80 --endpoint mesh=8443 --tag mesh --tag blue".split())
        self.consul().register("pay", "plain", Address="10.0.0.8", Port=81)
        self.consul().register("old", Address="10.0.0.9", Port=82, Tags=["mesh"])
        self.ok("service", "policy", "pay", "--mesh", "on")
        for name, ports in (("mesh.pay", [8443]), ("_pay._mesh", [8443]), ("pay", [80, 81]), ("blue.pay", [80]), ("mesh.old", [82])):
            self.assertEqual(sorted(int(line.split()[2]) for line in self.short(f"{name}.service.sluice", "SRV")), ports, name)
        self.assertEqual(self.short("mesh.pay.service.sluice"), ["10.0.0.7"])
        found = {one["Service"]["Port"]: one["Service"].get("TaggedAddresses") for one in self.consul().get("/v1/health/service/pay").json()}
        self.assertEqual(found, {80: {"mesh": {"Address": "10.0.0.7", "Port": 8443}}, 81: None})

    def test_a_host_in_the_own_domains_comes_with_its_addresses(self):
        for name, host in (("a", "10.0.0.7"), ("b", "A.service.consul."), ("c", "b.service.sluice"), ("loop", "loop.service.consul")):
            self.consul().register(name, Address=host, Port=80)
        self.assertEqual(self.short("b.service.consul"), ["a.service.consul.", "10.0.0.7"])
        self.assertEqual(self.short("b.service.consul", "AAAA"), ["a.service.consul."])
        self.assertEqual(self.short("c.service.consul"), ["b.service.sluice.", "10.0.0.7"])
        self.assertRegex(self.dig("b.service.consul", "SRV"), r"\na.service.consul.\s+0\s+IN\s+A\s+10.0.0.7")
        self.assertEqual(self.short("loop.service.consul"), ["loop.service.consul."])
        for nth in range(40):
            self.consul().register("a", f"a{nth}", Address=f"10.0.1.{nth}")
        self.assertEqual(len(self.short("b.service.consul", "+noedns", "+ignore")), 1 + 8)

    def test_nothing_may_be_cached_and_other_domains_are_refused(self):
        self.consul().register("orders", "a", Check={"TTL": "1h"})
        for name, code in (("orders.service.sluice", "NOERROR"), ("service.sluice", "NOERROR"), ("none.service.sluice", "NXDOMAIN"),
                           ("orders.service.staging.sluice", "NXDOMAIN"), ("orders.sluice", "NXDOMAIN")):
            self.assertRegex(self.dig(name), rf"(?s)status: {code}.*ANSWER: 0.*sluice\.\s+0\s+IN\s+SOA\s.* 0\n")
        self.assertEqual([self.code("orders.example"), self.code("sluice", "+opcode=update"), self.code("sluice", "+edns=1", "+noednsneg")],
                         ["REFUSED", "NOTIMP", "BADVERS"])

    def test_a_short_unknown_name_is_the_address_that_registered_unless_somebody_else_did(self):
        self.consul("127.0.0.2").register("orders", Address="laptop", Port=1)
        self.ok("service", "register", "db", "--address", "db.example:5432")
        self.assertEqual([self.short("orders.service.sluice"), self.short("db.service.sluice"), self.short("db.service.sluice", "SRV")],
                         [["127.0.0.2"], ["db.example."], ["1 1 5432 db.example."]])

    def test_long_answers_are_cut_and_only_addresses_are_shuffled(self):
        consul = self.consul()
        for nth in range(300):
            consul.register("orders", f"{nth:03}", Address=f"10.0.{nth // 200}.{nth % 200}", Port=1)
        whole = self.short("orders.service.sluice", "SRV", "+tcp")
        self.assertEqual(len(whole), 300)
        for flag, most in (("+noedns", 512), ("+bufsize=1232", 1232), ("+bufsize=16000", 8192)):
            answer = self.dig("orders.service.sluice", "SRV", "+ignore", flag)
            self.assertRegex(answer, r"flags: qr aa tc")
            self.assertIn(int(re.search(r"rcvd: (\d+)", answer)[1]), range(most * 3 // 4, most + 1))
            cut = self.short("orders.service.sluice", "SRV", "+ignore", flag)
            self.assertEqual(cut, whole[:len(cut)])
        self.assertNotEqual(self.short("orders.service.sluice"), self.short("orders.service.sluice"))

    def test_each_change_shows_at_once_and_a_cut_answer_draws_from_all(self):
        consul, seen = self.consul(), set()
        for nth in range(40):
            consul.register("orders", str(nth), Address=f"10.0.0.{nth}", Tags=["x", "X"] if nth == 7 else [], Port=1)
        wait_until(lambda: seen.update(self.short("orders.service.sluice", "+noedns", "+ignore")) or len(seen) == 40, "all are drawn")
        self.assertEqual(len(self.short("x.orders.service.sluice", "SRV")), 1)
        for call, addresses in (("maintenance/7?enable=true", []), ("maintenance/7?enable=false", ["10.0.0.7"]), ("deregister/7", [])):
            consul.ask("PUT", f"/v1/agent/service/{call}")
            self.assertEqual(self.short("x.orders.service.sluice"), addresses)

    def test_garbage_and_idle_connections_harm_nobody(self):
        host, port = self.node.dns_address.split(":")
        with socket.socket(type=socket.SOCK_DGRAM) as raw:
            raw.settimeout(30)
            for message in (b"", b"\x00\x01\x80" + bytes(20), b"\x00\x07" + b"\x00\x00\x00\x01" + bytes(6) + b"\xc0\x0c"):
                raw.sendto(message, (host, int(port)))
            self.assertEqual(raw.recv(512)[:4], b"\x00\x07\x80\x01", "only the last one is a query, and it gets FORMERR")
        for _ in range(100):
            self.addCleanup(socket.create_connection((host, int(port))).close)
        self.assertEqual(self.code("sluice", "SOA", "+tcp"), "NOERROR")
