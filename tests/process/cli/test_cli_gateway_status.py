"""`sluice gateway status` and `usage`, and the gateways' line in `sluice status`."""
import datetime
from concurrent.futures import ThreadPoolExecutor

from broker import wait_until
from cluster_site import preload_faults, write_faults
from gateway_verbs import GatewayVerbs
from gateways import GatewayTest, GuardedGatewayTest


class Status(GatewayVerbs, GatewayTest):
    def test_bad_routes_show_without_a_gateway(self):
        self.assertIn(b"No gateway runs", self.verb("status").out)
        self.assertNotIn(b"gateway", self.run_cli("status").out)
        self.put("route/junk", "{")
        self.route("a", check=True)
        self.route("twin", path="/a", check=True)
        self.assertEqual(self.problems(), ["no_gateway", "bad_route", "bad_route", "bad_route"])
        self.verb("status", status=4)
        self.assertIn(b"no gateway is known", self.run_cli("status").out)
        self.node.kill()
        self.fails("status", line=self.broker_text())

    def test_it_waits_for_a_topic_that_is_being_created(self):
        with ThreadPoolExecutor() as pool:
            for nth in range(20):
                created = pool.submit(self.local, f"topic create sluice-gateway-{nth}.figures")
                self.assertIn(b"No gateway runs", self.verb(f"status --name sluice-gateway-{nth}").out)
                created.result()

    def test_it_sums_the_last_figures_of_gateways_that_are_heard(self):
        self.route("a", check=True)
        problem = {"code": "odd", "text": "\x1b[2J", "advice": " ", "is_error": False}
        for name, calls, more in (("one", 1, {}), ("one", 10, {}), ("two\x1b", 20, {}), ("ended", 100, {"state": "stopped"}),
                                  ("quiet", 100, {"age_s": 21}), ("forgotten", 100, {"age_s": 600})):
            self.write_figures(name, routes={"a": {"calls": calls, "p99_ms": calls, "refusals": {"\x1b": 1}}}, problems=[problem], **more)
        self.write_records("sluice-gateway.figures", [("junk", [])])
        told = self.told("status")
        self.assertEqual({one["gateway"]: one["state"] for one in told["gateways"]}, {"one": "up", "two\x1b": "up", "quiet": "silent"})
        self.assertEqual([told["routes"][0][name] for name in ("calls", "p99_ms", "refusals")], [30, 20, {"\x1b": 2}])
        self.assertEqual({one["code"]: one["gateways"] for one in told["problems"]}, {"odd": ["one", "two\x1b"], "gateway_silent": []})
        self.assertNotIn(b"\x1b", self.verb("status", status=3).out)

    def test_an_old_gateway_is_not_silent_while_the_topic_of_its_figures_is_empty(self):
        command, preload = self.node.command, preload_faults(self.scratch)
        self.node.command = lambda: preload + command()
        self.node.restart()
        self.local("service register sluice-gateway --id old --address 127.0.0.1:8000")
        write_faults(self.scratch, clock_ahead_s=60)
        self.assertEqual([one["state"] for one in self.told("status")["gateways"]], ["up"])
        self.write_figures("old")
        self.assertEqual([one["state"] for one in self.told("status")["gateways"]], ["silent"])


class RealGateways(GatewayVerbs, GuardedGatewayTest):
    def broker_status(self, line=None):
        return self.run_cli("status", "--output", "json", SLUICE_BROKER=line or str(self.node.data))

    def test_gateways_that_run_stop_and_die(self):
        usual = self.broker_status().status
        first, second = self.gateway(), self.gateway()
        wait_until(lambda: self.broker_status().json().get("gateways") == [{"name": "sluice-gateway", "up": 2, "registered": 2}], "both are up")
        self.assertIn(b"All is well", self.verb("status").out)
        self.route("bad", colour="red")
        wait_until(lambda: [len(one["gateways"]) for one in self.told("status")["problems"]] == [2], "one problem names both gateways")
        wait_until(lambda: b"gateway_problems" in self.broker_status().out, "`sluice status` has a notice")
        self.assertEqual(self.broker_status().status, usual)
        self.assertEqual(self.broker_status(self.local("auth user add watcher --monitor").lines()[0]).status, usual)
        self.assertNotIn(b"watcher", self.local("auth status").out)
        self.verb("route remove bad --yes")
        first.stop()
        wait_until(lambda: self.problems() == [], "a stop is no problem")
        second.kill()
        wait_until(lambda: self.problems() == ["no_gateway", "gateway_silent"], "a death is one")
        third = self.gateway(port=second.port)
        wait_until(lambda: self.problems() == [], "a successor ends it")
        self.node.kill()
        third.kill()
        self.node.start()
        self.gateway(port=second.port)
        wait_until(lambda: self.told("status")["gateways"][1:] == [] and self.problems() == [], "also if the broker has missed the death", 90)

    def test_the_broker_status_misses_the_last_gateway(self):
        only = self.gateway()
        self.route("a", check=True)
        wait_until(lambda: self.broker_status().json().get("gateways"), "it is registered")
        only.stop()
        self.assertIn(b"no gateway is known", self.broker_status().out)

    def test_a_receiver_that_keeps_failing_is_a_problem(self):
        receiver = self.service()
        receiver.says("/", b"HTTP/1.1 500 No\r\n\r\n")
        self.verb(f"webhook add acme --topic shop.out --url http://127.0.0.1:{receiver.port}")
        self.local("produce shop.out", given=b"x\n" * 20)
        self.gateway("--webhook-allow", "127.0.0.1")
        wait_until(lambda: self.problems() == ["webhook_failing"], "five posts have failed")
        receiver.scripts.clear()
        wait_until(lambda: self.problems() == [], "one has arrived")

    def test_the_usage_of_two_runs_outlasts_a_restart_and_a_restore(self):
        secret = self.user("acme")
        self.verb("route add in /in --publish shop.in --allow acme --meter")
        for _ in range(2):
            gateway = self.gateway()
            self.assertEqual([gateway.post("/in", b"12345", X_Api_Key=key).status for key in (secret, "wrong")], [200, 401])
            gateway.stop()
        self.node.kill()
        self.node.start()
        self.assertEqual(self.problems(), ["no_gateway"])
        self.local(f"backup {self.scratch}/copy --all")
        self.node = self.broker(**self.BROKER)
        self.local(f"restore {self.scratch}/copy")
        self.assertRegex(self.verb("usage").out, rb"CALLER +ROUTE +CALLS +FAILED +IN +OUT\nUser:acme +in +2 +0 +10 B +\d+ B\n$")


class Usage(GatewayVerbs, GatewayTest):
    def calls(self, flags, **more):
        return [tuple(row.values())[:-3] for row in self.told(f"usage {flags}", **more)]

    def test_each_key_counts_once_with_its_last_value(self):
        self.assertEqual(self.told("usage"), [])
        old, first, second = (str(datetime.date.today() - datetime.timedelta(days)) for days in (40, 3, 2))
        totals = [(f"{old}/r1/a/User:acme", 1000), (f"{first}/r1/a/User:acme", 1), (f"{first}/r1/a/User:acme", 5), (f"{first}/r1/a/User:acme", 5),
                  (f"{first}/r2/a/User:acme", 2), (f"{second}/r2/a/User:acme", 10), (f"{second}/r2/b/User:corp:x/\x1b", 3), ("junk", 1)]
        self.write_records("sluice-gateway.usage", [(key, {"calls": calls, "failed": 1, "bytes_in": 2, "bytes_out": 3}) for key, calls in totals])
        self.assertEqual(self.told("usage --caller acme"), [{"caller": "User:acme", "route": "a", "calls": 17, "failed": 3, "bytes_in": 6, "bytes_out": 9}])
        self.assertEqual(self.calls("--since 50d"), [("User:acme", "a", 1017), ("User:corp:x/\x1b", "b", 3)])
        self.assertEqual(self.calls("--route a --by-day"), [(first, "User:acme", "a", 7), (second, "User:acme", "a", 10)])
        self.assertEqual(self.calls(f"--since {first} --to {first}", TZ="JST-9"), [("User:acme", "a", 7)])
        shown = self.verb("usage --by-day")
        self.assertIn("1 malformed record", shown.err)
        self.assertNotIn(b"\x1b", shown.out)
        for flags in ("--since soon", "--since 2026-02-30", f"--since {second} --to {first}", "--caller ''", "--caller Role:gold"):
            self.fails(f"usage {flags}", status=2)
