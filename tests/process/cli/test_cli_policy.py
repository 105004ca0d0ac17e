"""`sluice service policy`, and policies in apply, backups and rollouts. Nobody calls the instances of these tests."""
import json

from applying import ApplyTest, HeldApply
from cli import LIMIT_S
from rollouts import QUICK, Rollout


class PolicyTest(ApplyTest):
    def policy(self, flags="", service="payments"):
        found = json.loads(self.sluice(f"service policy {service} {flags} --output json"))
        return found["mesh"], found["deadline_ms"], found["retry"]


class ServicePolicy(PolicyTest):
    def test_a_flag_changes_only_its_field(self):
        self.assertEqual(self.policy(), ("unset", None, False))
        self.assertEqual(self.sluice("service policy payments --deadline 2s --retry"), "mesh unset, deadline 2s, retry on")
        self.assertEqual(self.policy("--mesh on --comment audit", "PAYMENTS"), ("on", 2000, True))
        self.assertEqual(self.policy("--deadline none"), ("on", None, True))
        self.assertEqual(self.policy("--no-retry --deadline 1500ms"), ("on", 1500, False))
        for verb in ("list", "describe payments"):
            self.assertIn("mesh on, deadline 1500ms, retry off", self.sluice(f"service {verb}"))
        self.assertRegex(self.sluice("changes"), "policy of payments: mesh unset -> mesh on.*audit")
        self.assertEqual(self.policy("--clear"), ("on", None, False))
        self.refused("service", "policy", "payments", "--mesh", "unset", says=["--mesh off"])
        self.node.restart()
        self.assertIn("ends the encryption", self.ok("service", "policy", "payments", "--mesh", "off").err)
        self.policy("--clear")
        self.assertEqual(self.sluice("service list"), "")

    def test_writers_at_the_same_time_keep_each_others_fields(self):
        names = [f"s{nth}" for nth in range(4)]
        writers = [self.start("service", "policy", name, flag) for name in names for flag in ("--mesh=on", "--retry", "--deadline=1s")]
        for writer in writers:
            said = writer.communicate(timeout=LIMIT_S)
            self.assertEqual(writer.returncode, 0, said)
        self.assertEqual({self.policy(service=name) for name in names}, {("on", 1000, True)})

    def test_wrong_flags_change_nothing(self):
        for flags in (["--mesh", "envoy"], ["--mesh", ""], ["--deadline", "2"], ["--deadline", ""], ["--deadline", "25h"], ["--deadline=-1s"], ["--no-retry"]):
            self.assertEqual(self.run_cli("service", "policy", "payments", "--retry", *flags).status, 2, flags)
        self.refused("service", "policy", "a/b", "--retry", says=["the name of a service"])
        self.assertEqual(self.sluice("service list"), "")

    def test_a_restore_fills_in_fields_and_never_ends_on(self):
        self.policy("--mesh on --deadline 2s --retry")
        self.policy("--mesh on", "stock")
        self.policy("--mesh off", "ledger")
        backup = str(self.scratch / "backup")
        self.assertEqual(self.ok("backup", backup, "--all", "--output", "json").json()["platform"]["policies"], 3)
        self.node = self.broker(**self.BROKER)
        self.policy("--mesh on")
        self.policy("--mesh on", "ledger")
        self.refused("restore", backup, says=["for 'policy/ledger'"])
        self.ok("restore", backup, "--skip-existing", "--dry-run")
        self.assertEqual(self.policy(service="stock"), ("unset", None, False))
        self.ok("restore", backup, "--skip-existing")
        self.assertEqual([self.policy(service=name) for name in ("payments", "stock", "ledger")], [("on", 2000, True)] + [("on", None, False)] * 2)

    def test_a_rollout_keeps_the_policy_and_rejects_a_version_outside_the_mesh(self):
        for port, flags in enumerate(("1.4.2 --endpoint mesh=11", "1.5.0 --endpoint mesh=12", "1.6.0"), 1):
            self.sluice(f"service register orders --address 127.0.0.1:{port} --version {flags}")
        self.sluice("service register orders --address 127.0.0.1:4 --version 1.4.2")  # it gets no calls, so it needs no successor
        self.sluice("service route orders --split 1.4.2=100")
        self.policy("--mesh on --retry", "orders")
        Rollout(self, QUICK).ends(0)
        Rollout(self, QUICK, "1.6.0").ends(3, "orders-3 can get no calls")
        self.assertEqual(self.policy(service="orders"), ("on", None, True))


class AppliedPolicies(PolicyTest):
    FILE = "policies:\n  Payments: {deadline: 2000ms, retry: true}\n"

    def test_only_mesh_off_in_the_file_ends_on(self):
        self.apply(self.FILE, says=["+ policy/payments", "deadline: 2s"])
        self.policy("--mesh on")
        self.diff(self.FILE, status=0)
        self.diff(self.export(), status=0)
        self.assertRegex(self.export(), r"(?s)payments:.*mesh: \W?on.*deadline: 2s.*retry: true")
        self.assertIn("owner 'shop'", self.ok("service", "policy", "payments", "--deadline", "1m").err)
        self.apply(self.FILE, says=["deadline: 1m -> 2s"])
        self.apply("policies: {}", says=["- policy/payments", "its mesh stays on"])
        self.assertEqual(self.policy(), ("on", None, False))
        self.apply("policies: {payments: {mesh: off}, stock: {}}", says=["mesh: on -> off", "ends the encryption"])
        self.apply("policies: {}")
        self.assertEqual(self.sluice("service list"), "")

    def test_an_on_between_the_plan_and_its_write_stays(self):
        held = HeldApply(self, 2, "-f", self.file(self.FILE))  # the lock and the owner's list come first
        self.assertEqual((held.held, self.policy("--mesh on")), (True, ("on", None, False)))
        self.assertEqual(held.finish()[0], 0)
        self.assertEqual(self.policy(), ("on", 2000, True))

    def test_mistakes_name_their_lines(self):
        self.is_refused("policies:\n  a: {mesh: envoy}\n  b: {deadline: 2}\n  c: {retries: 2}\n  d/e: {}\n  A: {}\n  f: on\n",
                        says=[f"shop.yaml:{line}: " for line in range(3, 9)])
