"""A service whose name has dots: in the catalogue, DNS, the configuration, requests and rights."""
import re

from broker import wait_until
from cli import CliTest
from console_api import ConsoleSetUp
from consul import ConfigTest

NAME = "Company.Orders.Api"


class Dots(ConfigTest):
    def test_dns_takes_the_longest_ending_that_is_a_service(self):
        consul = self.consul()
        consul.register(NAME, Address="127.0.0.7", Port=80, Tags=["v1.2"])
        self.assertEqual(consul.passing(NAME.lower()), [NAME])
        self.assertEqual([self.code(f"{name}.service.consul") for name in ("api", "orders.api._tcp", "company")], ["NOERROR", "NOERROR", "NXDOMAIN"])
        consul.register("api", Address="127.0.0.8", Tags=["company.orders"])
        for name in (f"{NAME}.service", f"v1.2.{NAME}.service.prod", f"_{NAME}._tcp.service", f"_{NAME}._tcp"):
            self.assertEqual(self.short(f"{name}.consul"), ["127.0.0.7"], name)
        self.ok("service", "remove", NAME, NAME)
        self.assertEqual(self.short(f"{NAME}.service.consul"), ["127.0.0.8"])

    def test_its_settings_reach_spring_and_programs(self):
        self.ok("config", "set", "db.pool=8", "--service", NAME)
        self.assertEqual(self.consul().get(f"/spring/{NAME}/default").json()["propertySources"][0]["source"], {"db.pool": "8"})
        self.assertEqual(self.ok("service", "run", NAME, "--", "printenv", "DB_POOL").lines(), ["8"])
        for name in ("a.", ".a", "a..b", "a/b", "a,b", "a." * 64 + "a"):
            self.assertNotEqual(self.run_cli("config", "set", "a=1", "--service", name).status, 0, name)

    def test_requests_follow_the_route_with_the_longest_name(self):
        for version in "12":
            self.start("reply", f"{NAME}.get", "--command", f"printf {version}", "--service", NAME, "--version", version)
        wait_until(lambda: list(self.states(NAME).values()) == ["up", "up"], "both are up")
        for service, version in (("company", "1"), (NAME, "2")):
            self.ok("service", "route", service, "--split", f"{version}=100")
            self.assertEqual({self.ok("request", f"{NAME}.get", "").out.decode().strip() for _ in range(4)}, {version})


class Rights(CliTest):
    BROKER = {"settings": {"auth.new_directory": "guarded"}}

    def test_a_right_covers_the_subjects_below_its_name(self):
        def auth(*words):
            return self.ok("auth", *words, SLUICE_BROKER=str(self.node.data)).out.decode().strip()
        server, caller = auth("user", "add", "api", "--serve", NAME), auth("user", "add", "web", "--call", "company")
        self.start("reply", f"{NAME}.get", "--echo", "--service", NAME, SLUICE_BROKER=server)
        wait_until(lambda: self.run_cli("request", f"{NAME}.get", "", SLUICE_BROKER=caller).status == 0, "an answer")
        for subject in ("Company.Orders", f"{NAME}x.get"):
            self.refused("reply", subject, "--echo", status=78, SLUICE_BROKER=server)
        auth("deny", "web", "--call", "company.orders")
        self.refused("request", f"{NAME}.get", "", status=78, SLUICE_BROKER=caller)


class Figures(ConsoleSetUp, CliTest):
    BROKER = {"settings": {"auth.new_directory": "guarded", "http.listen": "127.0.0.1:0"}}

    def test_requests_count_for_the_service_with_the_longest_name(self):
        def user(*words):
            return self.ok("auth", "user", "add", *words, SLUICE_BROKER=str(self.node.data)).out.decode().strip()
        root, orders, cart = user("root", "--admin"), user("orders", "--serve", "shop.orders"), user("cart", "--serve", "shop.cart")
        caller = user("web", "--call", "shop.orders")
        for name, line in (("shop", root), ("shop.orders", orders), ("shop.cart", cart)):
            self.start("reply", f"{name}.get", "--echo", "--service", name, SLUICE_BROKER=line)

        def listed(line):
            return {one["name"]: (one["up"], one.get("subjects")) for one in self.ok("service", "list", "-o", "json", SLUICE_BROKER=line).json()}
        wait_until(lambda: listed(root) == {name: (1, [f"{name}.get"]) for name in ("shop", "shop.orders", "shop.cart")}, "each has its subject")
        for _ in range(3):
            self.ok("request", "shop.orders.get", "", SLUICE_BROKER=caller)
        for subject in ("shop.get", "shop.cart.get"):
            self.refused("request", subject, "", status=78, SLUICE_BROKER=caller)
        for line, wanted in ((root, {"shop": 0, "shop.cart": 0, "shop.orders": 3}), (orders, {"shop.orders": 3}), (caller, {"shop.orders": 3}), (cart, {"shop.cart": 0})):
            api = self.api_of(self.node, re.fullmatch(r"sluice://[^:]+:(.+)@.*", line)[1])
            self.assertEqual(listed(line), {name: (1, [f"{name}.get"]) for name in wanted})
            self.assertEqual({one["name"]: one["subjects"] for one in api.read("services")["items"]}, dict.fromkeys(wanted, 1))
            for name in wanted:
                below = {f"{other}.get": count for other, count in wanted.items() if other.startswith(name)}
                self.assertEqual(len(api.read("service", name=name)["instances"]), 1)
                for subjects in (api.read("subjects", service=name)["items"], self.ok("service", "show", name, "-o", "json", SLUICE_BROKER=line).json()["subjects"]):
                    self.assertEqual({one["subject"]: one["total_requests"] for one in subjects}, below)
        self.assertEqual(api.call("GET", "service", name="shop.orders")[0], 403)
