"""Rollouts in the example shop: each bad version is taken back, and a good one passes although it starts slowly."""
import re

from drill import Drill

BACK, UNDECIDED = 3, 4


class Rollouts(Drill):
    def roll_out(self, fault, flags="--each 10s --min-calls 30", per_second=5, **more):
        self.shop = self.open_shop()
        if per_second:
            self.shop.keep_ordering(per_second)
            self.shop.wait_for("the access log", lambda: self.shop.sluice("consume", "sluice-gateway.access"))
        else:
            self.assertEqual(self.shop.try_order(), 202)
        self.output = self.shop.start(f"sluice rollout orders 1.1.0 --steps 50,100 {flags}", {})
        self.shop.wait_for("the rollout's start", lambda: "1.1.0=0" in self.shop.sluice("service", "route", "orders"))
        self.shop.run_orders("1.1.0", fault, **more)

    def says(self, pattern):
        self.shop.wait_for(pattern, lambda: re.search(pattern, self.output.read_text()))

    def ends(self, status, pattern):
        self.assertEqual(self.shop.programs[self.output].wait(300), status, self.output.read_text())
        self.assertRegex(self.output.read_text(), pattern)
        self.assertEqual(self.shop.sluice("service", "route", "orders").strip(), "1.1.0=0, *=100" if status else "1.1.0=100, *=0")
        self.assertEqual({self.shop.try_order() for _ in range(20)}, {202})

    def test_500(self):
        self.roll_out("500")
        self.ends(BACK, "50 %  going back: .* calls failed")

    def test_404(self):
        self.roll_out("404")
        self.ends(BACK, "50 %  going back: .*4xx")

    def test_401(self):
        self.roll_out("401")
        self.ends(BACK, "50 %  going back: .*4xx")

    def test_calls_that_hang(self):
        self.roll_out("hang")
        self.ends(BACK, "50 %  going back: .* calls hang")

    def test_a_share_of_the_calls_fails(self):
        self.roll_out("share")
        self.ends(BACK, "50 %  going back: .* calls failed")

    def test_failures_begin_in_the_last_step(self):
        self.roll_out("")
        self.says("gets 100 %")
        self.shop.set_fault("1.1.0", "500")
        self.ends(BACK, "100 %  going back: .* calls failed")

    def test_a_crash_loop(self):
        self.roll_out("crash", check="")
        self.ends(BACK, " 0 %  going back: the instance")
        self.assertEqual(set(self.shop.statuses), {202})

    def test_a_version_that_never_listens(self):
        self.roll_out("deaf", "--each 10s --patience 40s", check="")
        self.ends(UNDECIDED, " 0 %  going back: .*nothing listens")
        self.assertEqual(set(self.shop.statuses), {202})

    def test_a_broken_version_that_only_health_checks_call(self):
        self.roll_out("500", "--each 3s --min-calls 3 --patience 30s", per_second=0)
        self.ends(UNDECIDED, "50 %  going back: .*no calls")

    def test_a_good_version_that_starts_slowly_passes(self):
        self.roll_out("deaf", check="")
        self.shop.wait_for("half a minute of orders", lambda: len(self.shop.statuses) >= 150)
        self.shop.set_fault("1.1.0", "")
        self.ends(0, "100 %  passed")
        self.assertEqual(set(self.shop.statuses), {202})
