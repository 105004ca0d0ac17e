"""A shop whose gateways post alerts with their default settings."""
import contextlib
import itertools
import os
import threading
import time
import urllib.parse
import urllib.request

from drill import EXAMPLE, Drill  # it puts the harness on the path

from alerts import OF_THE_MACHINE, Hook
from broker import wait_until
from http_service import HttpService
from nodes import NodesTest

ROUTE_GOAL_S = 90
STAY_S = 100  # an alert without a problem ends after 75 s
MINUTES = 60


class AlertDrill(Drill, NodesTest):
    def setUp(self):
        NodesTest.setUp(self)
        self.hook = Hook(self)
        # The drills share one machine, whose disk may really be slow or full.
        self.flags = f"--alert json={self.hook.url} --alert-except {','.join(OF_THE_MACHINE)} --webhook-allow 127.0.0.1"

    def open(self, *services, per_second=0.5, environment=None):
        self.shop = self.open_shop(self.flags, ("orders", *services), environment)
        self.shop.wait_for("the first order", lambda: self.shop.try_order() == 202)
        if per_second:
            self.shop.keep_ordering(per_second)
        return self.shop

    def three_nodes(self):
        """Returns the variables that a sandbox would have."""
        for _ in range(3):
            node = self.machine(shards=1, start=False)
            del node.settings["cluster.hand_back_ms"]
            node.start()
            if node is not self.node:
                self.join(node)
        self.await_whole(*self.brokers)
        self.at(self.node, "apply", "-f", str(EXAMPLE / "shop.yaml"))
        line = self.scratch / "boss.line"  # an admin socket reaches only one node
        line.write_bytes(self.at(self.node, "auth", "user", "add", "boss", "--role", "admin").out)
        return os.environ | {"SLUICE_SANDBOX": str(self.scratch), "XDG_CACHE_HOME": str(self.scratch), "XDG_CONFIG_HOME": str(self.scratch),
                             "SLUICE_ADMIN_BROKER": f"file:{line}", "KAFKA_BOOTSTRAP_SERVERS": ",".join(node.address for node in self.brokers)}

    def gateway_ports(self):
        """Those of the gateway that has started last, and gets the orders."""
        return [urllib.parse.urlsplit(url).port for url in (self.shop.gateway, self.shop.otlp)]

    def stop(self, process):
        process.terminate()
        process.wait(2 * MINUTES)

    def restart_gateway(self):
        self.stop(self.shop.front)
        self.shop.front = self.shop.start_gateway(self.flags, *self.gateway_ports())

    def add_webhook(self):
        receiver = HttpService()
        self.addCleanup(receiver.close)
        self.shop.sluice("auth", "allow", "front", "--consume", "shop.orders")
        self.shop.sluice("gateway", "webhook", "add", "partner", "--topic", "shop.orders", "--url", f"http://127.0.0.1:{receiver.port}/")
        self.shop.wait_for("the first post", lambda: self.shop.try_order() and receiver.seen)
        return receiver

    def keep_scanning(self):
        def run():
            for path in itertools.cycle(("/.env", "/orders/admin.php", "/price/../etc", "/orders/%00", "/price/wp-login")):
                if self.shop.closed.wait(0.5):
                    return
                with contextlib.suppress(OSError):
                    urllib.request.urlopen(self.shop.gateway + path, b"x", timeout=5).close()
        threading.Thread(target=run, daemon=True).start()

    def assert_events_stay(self, events, seconds):
        end = time.monotonic() + seconds
        wait_until(lambda: self.hook.events() != events or time.monotonic() > end, "the time passes", seconds + MINUTES, pause_s=0.5)
        self.assertEqual(self.hook.events(), events, self.hook.alerts())

    def one_alert(self, codes, culprit, repair, within_s=ROUTE_GOAL_S, meanwhile=lambda: None):
        """Call this right after the breakage. `codes` is a pattern."""
        began = time.monotonic()
        alert = wait_until(self.hook.alerts, "an alert", within_s, pause_s=0.5)[0]
        print(f"  {alert['code']} after {time.monotonic() - began:.0f} s: {alert['text']}")
        self.assertRegex(alert["code"], f"^({codes})$")
        self.assertIn(culprit, alert["text"])
        firing, resolved = ((status, alert["code"], alert["subject"]) for status in ("firing", "resolved"))
        meanwhile()
        self.assert_events_stay([firing], STAY_S)
        repair()
        began = time.monotonic()
        wait_until(lambda: len(self.hook.events()) > 1, "the end", 5 * MINUTES, pause_s=0.5)
        print(f"  ended {time.monotonic() - began:.0f} s after the repair")
        self.assert_events_stay([firing, resolved], 20)
        self.assertEqual(self.hook.alerts()[1]["started_ms"], alert["started_ms"])
