"""Thirteen breakages of the shop each raise one alert, which lasts until the repair. A healthy shop raises none."""
import json
import os
import time

from alerting_shop import MINUTES, AlertDrill
from drill import WORKERS

QUEUE_OF_PARTNER = "sluice-gateway.webhook.partner"


class Breakages(AlertDrill):
    def break_orders(self, fault, codes="gateway_route_failing", **more):
        self.shop.set_fault("1.0.0", fault)
        self.one_alert(codes, "'orders'", lambda: self.shop.set_fault("1.0.0", ""), **more)

    def test_500s_then_silence_and_a_restart_of_the_gateway(self):
        shop = self.open(per_second=0.1)

        def fall_silent():
            shop.closed.set()
            self.restart_gateway()

        def repair():
            shop.set_fault("1.0.0", "")
            self.assertEqual(shop.try_order(), 202)
        shop.set_fault("1.0.0", "500")
        self.one_alert("gateway_route_failing", "'orders'", repair, meanwhile=fall_silent)

    def test_404s_beside_a_scanner(self):
        shop = self.open("billing", "mailer")
        shop.wait_for("billing", lambda: shop.post("/price", "apples"))
        self.keep_scanning()
        self.break_orders("404")

    def test_hangs_at_the_younger_of_two_gateways(self):
        self.open().start_gateway(self.flags)
        self.break_orders("hang")

    def test_a_crash_loop(self):
        self.open()
        self.break_orders("crash", "service_crash_loop|service_without_instances")

    def test_a_dead_receiver_of_a_webhook(self):
        shop = self.open(per_second=0)
        receiver = self.add_webhook()
        receiver.says("/", b"")
        shop.try_order()

        def repair():
            receiver.scripts.clear()
            shop.sluice("queue", "redrive", QUEUE_OF_PARTNER, "--retries", "--yes")
        self.one_alert("gateway_webhook_failing", "'partner'", repair, meanwhile=self.restart_gateway)

    def test_a_receiver_that_answers_410(self):
        shop = self.open()
        receiver = self.add_webhook()
        receiver.says("/", b"HTTP/1.1 410 Gone\r\n\r\n")
        self.one_alert("gateway_webhook_paused", "'partner'", lambda: shop.sluice("queue", "resume", QUEUE_OF_PARTNER), meanwhile=receiver.scripts.clear)

    def test_a_stuck_queue(self):
        shop = self.open("billing", per_second=0)
        self.one_alert("queue_no_workers", "'mailer'", lambda: shop.run_service("mailer", WORKERS["mailer"]), within_s=6.5 * MINUTES)

    def test_a_worker_that_hangs_after_quick_jobs(self):
        shop, jam = self.open("billing", per_second=0), self.scratch / "jam"
        shop.run_service("mailer", f"-- sluice work shop.invoices --queue mailer -- sh -c 'while [ -e {jam} ]; do sleep 1; done'")
        shop.wait_for("a done job", lambda: json.loads(shop.sluice("queue", "describe", "mailer", "--output", "json"))["done"])
        jam.touch()
        shop.keep_ordering(0.2)
        self.one_alert("queue_stuck", "'mailer'", jam.unlink, within_s=7.5 * MINUTES)

    def test_a_dead_job(self):
        shop = self.open("billing", "mailer", per_second=0)
        shop.order("13@full.example", "pears")
        self.one_alert("queue_dead", "'mailer'", lambda: shop.sluice("queue", "purge", "mailer", "--dead", "--yes"))

    def test_a_dead_consumer(self):
        shop = self.open("billing", "mailer", per_second=0.1)
        shop.wait_for("an invoice", lambda: shop.sluice("consume", "shop.invoices"))
        self.stop(shop.services["billing"])
        self.one_alert("group_without_members", "'billing'", lambda: shop.run_service("billing", WORKERS["billing"]))

    def test_a_revoked_right(self):
        shop = self.open()
        shop.sluice("auth", "require", "login", "--yes")
        shop.sluice("auth", "forget", "front", "--call", "orders")
        self.one_alert("gateway_missing_right", "orders", lambda: shop.sluice("auth", "allow", "front", "--call", "orders"))

    def test_a_dead_gateway(self):
        shop = self.open()
        ports = self.gateway_ports()
        name, = (one["gateway"] for one in json.loads(shop.sluice("gateway", "status", "--output", "json"))["gateways"])
        shop.start_gateway(self.flags)
        shop.front.kill()
        self.one_alert("gateway_silent", name, lambda: shop.start_gateway(self.flags, *ports))

    def test_a_dead_node(self):
        self.open(environment=self.three_nodes())
        self.brokers[2].kill()
        self.one_alert("nodes_down", "node 3", self.brokers[2].start)


class AHealthyShop(AlertDrill):
    """Its name lets it start first. SLUICE_DRILL_MINUTES shortens it."""

    def test_restarts_a_rollout_and_a_scanner_raise_no_alert(self):
        seconds = float(os.environ.get("SLUICE_DRILL_MINUTES", 30)) * MINUTES
        shop = self.open("billing", "mailer", per_second=1, environment=self.three_nodes())
        began = time.monotonic()
        gateways = [(shop.front, self.gateway_ports()), (shop.start_gateway(self.flags), self.gateway_ports())]
        self.add_webhook()
        self.keep_scanning()
        self.assert_events_stay([], seconds / 10)
        for node in self.brokers:
            node.restart()
            self.await_whole(*self.brokers)
        for process, ports in gateways:
            self.stop(process)
            shop.start_gateway(self.flags, *ports)
        for name, words in WORKERS.items():
            self.stop(shop.services[name])
            shop.run_service(name, words)
        old = shop.run_orders("1.0.0")
        shop.wait_for("the successor", lambda: [one["state"] for one in json.loads(
            shop.sluice("service", "show", "orders", "--output", "json"))["instances"]] == ["up", "up"])
        self.stop(shop.services["orders"])
        self.assert_events_stay([], seconds / 10)
        shop.sluice("service", "route", "orders", "--split", "1.1.0=0")
        shop.run_orders("1.1.0")
        rollout = shop.command("rollout", "orders", "1.1.0", "--steps", "50,100")
        self.assertEqual(rollout.returncode, 0, rollout.stdout + rollout.stderr)
        self.stop(old)
        self.assert_events_stay([], max(began + seconds - time.monotonic(), MINUTES))
        print(f"  0 alerts in {(time.monotonic() - began) / MINUTES:.0f} min; {shop.statuses.count(202)} of {len(shop.statuses)} orders were taken")
        self.assertEqual(set(shop.statuses), {202}, shop.sluice("consume", "sluice-gateway.access", "--where", "value.status >= 500"))
