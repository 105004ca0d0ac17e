"""Failing routes and webhooks alert until their repair, whichever gateway of the set meets them."""
from alerts import ALERT_LIMIT_S, AlertSetUp, Hook
from broker import wait_until
from gateways import GatewayTest

ALLOW = ("--webhook-allow", "127.0.0.1")


def status_line(status, *fields):
    return "\r\n".join((f"HTTP/1.1 {status} No", *fields, "Content-Length: 0", "", "")).encode()


class OutcomeTest(AlertSetUp, GatewayTest):
    def setUp(self):
        super().setUp()
        self.hook = Hook(self)

    def watcher(self, *flags):
        return self.alerting(f"json={self.hook.url}", *ALLOW, *flags)

    def ends_once(self, alert):
        end = self.hook.await_alert("resolved", alert["code"], alert["subject"])
        self.assertEqual((self.hook.alerts(), end["started_ms"]), ([alert, end], alert["started_ms"]))

    def restart(self, watcher, code):
        wait_until(lambda: any(one["key"].startswith("alert/") for one in self.records("sluice-gateway.problems")), "the alert is stored")
        watcher.stop()
        successor = self.watcher()
        successor.await_problem(code)
        self.pass_rounds([successor])
        self.assertEqual(len(self.hook.events()), 1, self.hook.alerts())
        return successor


class FailingRoute(OutcomeTest):
    def test_two_failures_at_each_of_three_gateways_alert_until_calls_succeed(self):
        service = self.service()
        service.says("/shop", status_line(500))
        self.route("shop", service="orders")
        watcher, others = self.watcher(), [self.gateway(), self.gateway()]
        wait_until(lambda: len({one["value"] for one in self.records("sluice-gateway.problems")}) == 4, "three judges and the alerts have started")
        self.assertEqual([one.get("/shop").status for one in (watcher, *others) * 2], [500] * 6)
        alert = self.hook.await_alert("firing", "gateway_route_failing", "orders")
        self.assertEqual(alert["text"], "the route 'shop' fails: calls of the service 'orders' get the status 500")
        wait_until(lambda: b"WARNING  the route 'shop' fails" in self.run_cli("status", "--broker", str(self.node.data)).out, "the status has it")
        for one in others:
            one.stop()
        watcher = self.restart(watcher, "route_failing")
        self.assertEqual(watcher.metric('problem{code="route_failing",subject="orders",severity="error"}'), 1)
        service.scripts.clear()
        self.assertEqual({watcher.get("/shop").status for _ in range(10)}, {200})
        self.ends_once(alert)


class MissingInstance(OutcomeTest):
    def test_the_problem_of_a_gateway_without_alerts_comes_too(self):
        self.route("shop", service="orders")
        self.watcher()
        self.assertEqual(self.gateway().get("/shop").status, 503)
        alert, = wait_until(self.hook.alerts, "the alert", ALERT_LIMIT_S)
        self.assertEqual(alert["code"], "gateway_no_instance")
        self.service()
        self.ends_once(alert)


class DeadInstance(OutcomeTest):
    def test_it_alerts_although_each_retry_succeeds(self):
        _, dead = self.service(), self.service()
        dead.close()
        self.route("shop", service="orders")
        watcher = self.watcher()

        def call():
            """The gateway picks at random, so no fixed number of calls surely tries the dead instance three times."""
            self.assertEqual(watcher.get("/shop").status, 200)
            return watcher.metric('problems{code="instance_refuses"}')
        wait_until(call, "the problem")
        alert, = wait_until(self.hook.alerts, "the alert", ALERT_LIMIT_S)
        self.assertIn(f"'orders-{dead.port}' of 'orders' is up, but takes no connection", alert["text"])
        self.platform().ask("PUT", f"/v1/agent/service/deregister/orders-{dead.port}")
        self.ends_once(alert)


class FailingWebhook(OutcomeTest):
    def post_to(self, status, records):
        self.receiver = self.service()
        self.receiver.says("/", status_line(status))
        self.local("topic create out --partitions 1")
        self.local(f"gateway webhook add acme --topic out --url http://127.0.0.1:{self.receiver.port}")
        self.local("produce out", given=b"x\n" * records)
        return self.watcher(), wait_until(self.hook.alerts, "the alert", ALERT_LIMIT_S)[0]

    def test_only_a_post_that_succeeds_ends_the_alert(self):
        watcher, alert = self.post_to(500, records=5)
        self.assertEqual(alert["code"], "gateway_webhook_failing")
        self.local("queue pause sluice-gateway.webhook.acme")
        self.restart(watcher, "webhook_failing")
        self.receiver.scripts.clear()
        self.local("queue resume sluice-gateway.webhook.acme")
        self.local("produce out", given=b"x\n")
        self.ends_once(alert)

    def test_a_lone_failure_right_after_a_success_alerts_at_its_second_attempt(self):
        def answer(call):
            is_good = b"".join(call.pieces()) == b"good"
            if not is_good:  # both posts are under way at once
                wait_until(lambda: watcher.metric('webhook_deliveries_total{webhook="acme"}'), "the success counts first")
            call.wfile.write(status_line(200 if is_good else 500))
        receiver = self.service()
        receiver.scripts["/"] = answer
        self.local("topic create out --partitions 1")
        self.local(f"gateway webhook add acme --topic out --url http://127.0.0.1:{receiver.port}")
        watcher = self.watcher()
        self.local("produce out", given=b"good\nbad\n")
        self.assertEqual(wait_until(self.hook.alerts, "the alert", ALERT_LIMIT_S)[0]["code"], "gateway_webhook_failing")

    def test_a_410_alerts_until_the_queue_is_resumed(self):
        _, alert = self.post_to(410, records=1)
        self.assertEqual(alert["code"], "gateway_webhook_paused")
        self.receiver.scripts.clear()
        self.local("queue resume sluice-gateway.webhook.acme")
        self.ends_once(alert)


class FailingReceiver(OutcomeTest):
    def test_it_gets_no_post_before_retry_after_has_passed(self):
        self.hook.service.says("/hush-hush", status_line(429, "Retry-After: 3600"))
        self.put("route/bad", "{")
        watcher = self.watcher()
        wait_until(lambda: self.hook.service.seen, "the first post", ALERT_LIMIT_S)
        self.pass_rounds([watcher])
        self.assertEqual(len(self.hook.service.seen), 1)

    def test_its_problem_ends_although_nothing_is_left_to_post(self):
        self.MUTED += ("gateway_alerts_failing",)
        self.hook.status = 500
        self.put("route/bad", "{")
        watcher = self.watcher()
        wait_until(lambda: watcher.metric('problems{code="alerts_failing"}'), "a post fails", ALERT_LIMIT_S)
        self.put("route/bad", None)
        wait_until(lambda: not watcher.metric("alerts"), "no alert is open", ALERT_LIMIT_S)
        self.hook.status = 200
        wait_until(lambda: not watcher.metric('problems{code="alerts_failing"}'), "the problem ends", ALERT_LIMIT_S)
