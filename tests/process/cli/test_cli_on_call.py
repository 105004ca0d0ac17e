"""A user with few rights looks into a trouble, and learns at once which rights are missing."""
import re

from broker import wait_until
from cli import CliTest


class OnCall(CliTest):
    BROKER = {"settings": {"auth.new_directory": "guarded"}}

    def as_owner(self, *words):
        return self.ok(*words, SLUICE_BROKER=str(self.node.data))

    def user(self, *words):
        return {"SLUICE_BROKER": self.as_owner("auth", "user", "add", *words).out.decode().strip()}

    def test_a_monitor_sees_the_figures_of_requests_and_others_learn_the_right(self):
        monitor, other = self.user("oncall", "--monitor"), self.user("web", "--call", "stock")
        self.start("reply", "billing.get", "--echo", "--register", **self.user("billing", "--serve", "billing"))
        wait_until(lambda: b"billing.get" in self.ok("service", "requests", "billing", **monitor).out, "the subject is listed")
        self.assertEqual(self.ok("service", "list", "-o", "json", **monitor).json(), [])
        for name in ("billing", "absent"):
            self.refused("service", "requests", name, status=78, says=[f"--call {name}"], **other)
        self.assertIn("--monitor", self.ok("service", "requests", **other).err)
        self.assertIn("no subject is served", self.ok("service", "requests", "stock", **other).err)

    def test_a_reset_and_its_dry_run_name_all_missing_rights(self):
        oncall, reset = self.user("oncall", "--monitor"), ("group", "reset", "billing", "--to", "start")
        self.as_owner("topic", "create", "orders", "refunds")
        self.as_owner(*reset, "--topic", "orders", "--topic", "refunds")
        missing = ["--group billing", "--consume orders", "--consume refunds"]
        self.assertEqual(re.findall("`sluice auth allow oncall (.*?)`", self.ok(*reset, "--dry-run", **oncall).err), missing)
        self.refused(*reset, status=78, says=missing, **oncall)
        self.refused(*reset, "--topic", "orders", status=78, says=missing[:2], **self.user("web", "--call", "stock"))
        self.as_owner("auth", "allow", "oncall", "--monitor", *" ".join(missing).split())
        self.assertNotIn("refused", self.ok(*reset, "--dry-run", **oncall).err)
        self.ok(*reset, **oncall)
