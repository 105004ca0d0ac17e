"""The times that a rollout promises, with default flags. The unit tests of rollouts and of problems have them in virtual time."""
import time
import unittest

from alerts import REAL_TIMES, AlertSetUp
from broker import wait_until
from gateways import GatewayTest
from nodes import probe
from rollouts import FAILURE, QUICK, STAYS, Rollout, RolloutSetUp

with_real_times = unittest.skipUnless(REAL_TIMES, "it depends on real time: `./dev release alerts` runs it")


@with_real_times
class AbandonedRollout(AlertSetUp, RolloutSetUp, GatewayTest):
    def abandoned(self):
        return [one["subject"] for one in self.run_cli("status", "--output", "json").json()["problems"] if one["code"] == "rollout_abandoned"]

    def test_only_the_killed_rollout_alerts_after_three_minutes(self):
        hook, _ = self.watch(1)
        self.register("1.4.2", "1.5.0")
        self.ok("service", "register", "stock", "--address", "127.0.0.1:1")
        living = self.start("rollout", "stock", "2", "--min-calls", "0")
        began = time.monotonic()
        Rollout(self, STAYS).says("gets 5 %").kill()
        wait_until(hook.events, "an alert", 360)
        self.assertGreater(time.monotonic() - began, 180)
        hook.await_alert("firing", "rollout_abandoned", "orders")
        self.assertEqual((self.abandoned(), living.poll()), (["orders"], None))
        self.assertIn('code="rollout_abandoned"', probe(self.node.metrics_address, "/metrics")[1])
        Rollout(self, QUICK).ends(0)
        wait_until(lambda: not self.abandoned(), "the problem ends")


@with_real_times
class TimeToGoBack(RolloutSetUp, GatewayTest):
    def test_a_version_that_fails_all_of_100_calls_a_second_is_back_within_15_s(self):
        self.serve_calls()
        self.ok("service", "route", "orders", "--split", "1.4.2=100")
        faults = {"status 500": lambda: self.new.says("/orders", FAILURE), "hanging": lambda: self.new.hangs("/orders"), "refusing": self.refuse_connections}
        for name, cause in faults.items():
            cause()
            began = time.monotonic()
            Rollout(self).ends(3, " 5 %  going back")
            took_s = time.monotonic() - began
            print(f"{name}: back after {took_s:.1f} s")
            self.assertLess(took_s, 15, name)
