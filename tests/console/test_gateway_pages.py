"""The pages of gateways and of their routes."""
import json
import re
import shlex
import socket
import urllib.parse

import otlp
import test_looks
from broker import wait_until
from browser import NARROW, WIDE
from gateway_verbs import GatewayVerbs
from gateways import GatewayTest
from test_hostile_text import ALL, TAG


class GatewayPages(GatewayVerbs, test_looks.LooksTest, GatewayTest):
    def test_from_the_first_command_to_the_access_log(self):
        self.open("gateways", "There is no gateway", "sluice gateway route create")
        self.check("empty-gateways")
        service = self.service()
        self.verb("route add orders /orders --service orders --public")
        self.verb("route add price /price --request orders.price --allow Role:partner --quota 1000/month --comment 'for partners'")
        self.verb("route add live /live --stream shop.clicks --public")
        self.verb(f"webhook add acme --topic shop.clicks --url http://127.0.0.1:{service.port}/in?token=hidden")
        self.local("queue pause sluice-gateway.webhook.acme")
        self.page.sees("service orders", "No gateway has reported")
        for gateway in (otlp.start(self).gateway, otlp.start(self).gateway):
            otlp.Receiver(gateway).export(otlp.traces("shop", [otlp.span(1, 1), otlp.span(0, 1), otlp.span(0, 2)]))
            self.assertEqual([gateway.get("/orders").status, gateway.get("/price").status, gateway.stream("/live").status], [200, 401, 200])
        self.route("newer", check=True, colour="red")  # a new problem makes both report at once
        self.page.sees("service orders everybody 2 0 0", "Role:partner 2 0 2", "'newer' answers 503", "'acme' is paused", without=["hidden"])
        wait_until(lambda: re.search(r"stream shop.clicks everybody .* 2 ?\n", self.page.text()), "two streams are open")
        self.assertEqual(self.page.text().count("answers 503"), 1)
        self.page.sees("traces 2 0 2 4", "A span has a bad id", without=["NATS"])
        self.check("full-gateways")
        reason = self.logged(route="price")["reason"]
        self.logged(route="orders")
        self.page.click("price")
        self.page.sees(f"{reason} 2", "127.0.0.1 2", "1000/month", "for partners")
        self.check("full-route")
        for link in ("Access log", reason, "127.0.0.1"):
            self.open("route?name=price", "Definition")
            self.page.click(link)
            self.page.sees('"/price"', without=['"/orders"'])
        self.open("gateways?find=shop.clicks")
        self.page.sees("/live", without=["/price"])
        self.page.click("acme")
        self.page.sees("sluice queue describe sluice-gateway.webhook.acme")
        for gateway in self.gateways:
            gateway.kill()
        self.open("gateways", "has fallen silent", "No gateway is known")

    def test_the_connections_of_nats_clients(self):
        self.write_figures("older")
        self.open("gateways")
        self.page.sees("older up", without=["NATS"])
        port = self.gateway("--nats", "127.0.0.1:0").ports["nats"]
        sales, broken = (self.enterContext(socket.create_connection(("127.0.0.1", port))) for _ in range(2))
        sales.sendall(b'CONNECT {"name":"sales","lang":"python3"}\r\nSUB a 1\r\nSUB * 2\r\n' + b"PUB a 0\r\n\r\n" * 3)
        broken.sendall(b"CONNECT {}\r\nHELLO\r\n")
        self.page.sees(f"nats://127.0.0.1:{port} 1 2 3 6 0 - protocol 1", "sales python3")
        self.check("nats-gateways")
        sales.close()
        self.page.sees(f"nats://127.0.0.1:{port} 0 0 3 6", without=["NATS clients"])

    def test_sets_long_values_and_old_figures(self):
        other = "sluice-gateway-partners"
        self.verb(f"route add r299 /long --check --name {other}" + "".join(f" --allow partner{nth}" for nth in range(400)))
        for name, calls, more in (("one", 1, {}), ("one", 7, {}), ("ended", 100, {"state": "stopped"}), ("quiet", 100, {"age_s": 25})):
            self.write_figures(name, of=other, routes={f"r{nth}": {"calls": calls, "failed": 3} for nth in range(300)}, **more)
        self.open("gateways", "There is no gateway")
        self.page.click(other)
        self.page.sees("User:partner0", "characters) 7 3 0", "quiet silent", f"status --name {other}", without=["ended"])
        self.page.click("r299")
        self.page.sees("path /long")

    def test_hostile_text_stays_text(self):
        self.put("route/" + urllib.parse.quote(TAG), json.dumps({"path": ALL, "service": ALL, "allow": [ALL, {}], ALL: {"toString": 1}}))
        self.put("route/__proto__", "null")
        self.put("webhook/w", json.dumps({"url": "javascript:" + ALL, "topic": ALL}))
        self.write_figures(ALL, version=ALL, state=ALL, listen=[ALL], problems=[{"text": ALL, "advice": ALL}], webhooks={"w": {"last_error": ALL}},
                           nats={"listen": [ALL], "received": "x", "drops": {ALL: 1}, "clients": [None, {"name": ALL, "lang": ALL, "principal": ALL}]},
                           routes={TAG: {"refusals": {ALL: 1}, "callers": {"__proto__": 2, ALL: 3}}})
        self.write_figures("odd", listen=3, routes={TAG: {"calls": "x", "refusals": None}, "b": None}, problems=[None, {"text": {}}], webhooks=[])
        for view, text in (("gateways", "unreadable"), ("route?name=" + urllib.parse.quote(TAG), "__proto__ 2")):
            self.open(view)
            self.page.sees(text, TAG, "\\u202etxt.exe", without=["\u202e", "NaN"])
            self.assertEqual(self.page.run("return document.querySelectorAll('img, body script, main a:not([href^=\"#\"])').length"), 0)
            self.page.look(NARROW, "light")
            wait_until(lambda: self.page.run("return document.documentElement.scrollWidth") <= NARROW, "it fits a narrow screen")
            self.page.look(WIDE, "light")

    def test_a_viewer_is_told_which_right_is_missing(self):
        self.verb("route add orders /orders --service orders --public")
        self.guard()
        self.line = self.add_user("front", "--gateway", "sluice-gateway", "--call", "orders")
        gateway = self.gateway()
        self.open("gateways")
        self.page.log_in(self.add_user("intern"))
        self.page.sees("There is no gateway that you may see")
        self.local("auth allow intern --monitor")
        self.page.sees("You lack the right", without=["Denied", "service orders"])
        command = self.page.find("code", "sluice auth allow").text
        self.ok(*shlex.split(command.replace("USER", "intern"))[1:])
        self.page.sees("service orders everybody 0", f"up http://127.0.0.1:{gateway.port}", without=["You lack"])
        self.assertNotIn(b"intern", self.local("auth status").out)

    def test_the_pages_read_what_a_gateway_and_a_service_write(self):
        receiver = otlp.start(self)
        receiver.export(otlp.traces("Shop", [otlp.span(7, 1, "POST /orders", ms=900, error="sold out")]))
        receiver.export(otlp.traces("billing", [otlp.span(8, 1, "poll", links=[(7, 1)])]))
        self.ok("service", "run", "shop", "--logs", "--port", "1", "--cache-dir", "", "--", "echo", f'{{"level": "warn", "msg": "no stock", "trace_id": "{7:032x}"}}')
        self.open("traces?service=shop&errors=true&slower=500ms", "1 trace.", "POST /orders")
        self.open("logs?level=warn&trace=7", "1 line.", "no stock")
        self.page.click("trace 000007")
        self.page.sees("with 1 linked trace", "sold out")
