"""`sluice rollout` without calls: its state, its commands, and the ways in which it ends."""
import json
import pathlib
import shlex
import signal
import subprocess

from broker import wait_until
from cli import binary
from console_api import ConsoleSetUp
from consul import ConfigTest
from nodes import NodesTest, probe
from old_broker import old_broker
from rollouts import QUICK, STAYS, Rollout, RolloutSetUp

BACK, DONE = "1.5.0=0, *=100", "1.5.0=100, *=0"


class RolloutTest(RolloutSetUp, ConfigTest):
    def setUp(self):
        super().setUp()
        self.register("1.4.2", "1.5.0")


class RolloutEnds(RolloutTest):
    def test_the_split_stays_until_the_advised_command_clears_it(self):
        done = Rollout(self, f"{QUICK} --check 'echo checked $SLUICE_ROLLOUT_PERCENT'").ends(0, "checked 25")
        self.assertEqual([line.split()[0] for line in done.lines() if "passed" in line], ["5", "25", "50", "100"])
        Rollout(self, "-- false").ends(0, "nothing to do")
        Rollout(self, "--abort").ends(1, "no rollout under way")
        self.assertEqual(self.split(), DONE)
        Rollout(self, f"{QUICK} -- {binary()} service register orders --address 127.0.0.1:1 --version 1.5.0.1", "1.5.0.1").ends(0)
        self.assertEqual(self.split(), "1.5.0.1=100, 1.5.0=0, *=0")
        self.assertIn("Stop the instances of 1.4.2.", done.lines()[-1])
        self.assertIn("1.4.2, 1.5.0 had the weight 0", self.follow_advice(done).err)
        self.assertEqual(self.split(), "")

    def test_mistakes_change_nothing(self):
        for flag in ("--steps=", "--steps=5,5", "--steps=0", "--steps=5,", "--steps=101", "--each=soon", "--patience=1m", "--min-calls=-1", "--tolerance=nan",
                     "--check="):
            Rollout(self, flag).ends(2, "sluice: " + flag.partition("=")[0])
        for version in ("", "1.*", ">=2", "a b"):
            Rollout(self, version=version).ends(2, "name the version")
        self.refused("rollout", "order", "2", says=["no instance of another version"])
        self.refused("rollout", "orders", "--", "echo", "deploy", status=2, says=["VERSION is missing"])
        Rollout(self).ends(1, "no evidence")
        Rollout(self, QUICK, SLUICE_BROKER=f"127.0.0.1:{old_broker(self, self.node.native_port)}").ends(1, "too old")
        self.assertEqual(self.split(), "")

    def test_commands_that_fail_or_hang(self):
        for flags, status, text in (("-- false", 3, "deployment ended with status 1"), ("-- no-such-program", 3, "could not start"),
                                    ("--check 'test $SLUICE_ROLLOUT_PERCENT != 100'", 3, "100 %  going back: the check"),
                                    ("--patience 1s -- sleep 600", 4, "--patience is over")):
            Rollout(self, f"{QUICK} {flags}").ends(status, text)
            self.assertEqual(self.split(), BACK)

    def test_signals_lead_back_and_end_the_check(self):
        self.addCleanup(signal.signal, signal.SIGHUP, signal.signal(signal.SIGHUP, signal.SIG_DFL))  # the tests may run under nohup
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            rollout = Rollout(self, f"{QUICK} --check 'echo $$ checks; exec sleep 600'").says(" checks")
            rollout.process.send_signal(number)
            check = rollout.ends(130, "interrupted").err.partition(" checks")[0].split()[-1]
            self.assertEqual((self.split(), pathlib.Path("/proc", check).exists()), (BACK, False))

    def test_it_goes_on_without_a_reader(self):
        rollout = Rollout(self, QUICK, stdout=subprocess.PIPE)
        rollout.process.stdout.close()
        rollout.ends(0)
        self.assertEqual(self.split(), DONE)

    def test_instances_that_end(self):
        rollout = Rollout(self, STAYS, "2")
        program = self.start("reply", "orders.price", "--echo", "--register", "--version", "2")
        rollout.says("gets 5 %")
        program.kill()
        rollout.ends(3, "going back: the instance")
        rollout = Rollout(self, STAYS).says("gets 5 %")
        self.ok("service", "remove", "orders", "v1.4.2")
        rollout.ends(1, "No instance with a weight is up")

    def test_the_advice_leads_back_from_a_version_that_has_passed_and_died(self):
        Rollout(self, f"{QUICK} --steps 100").ends(0)
        self.ok("service", "remove", "orders", "v1.5.0")
        deploy = "-- sluice service register orders --address 127.0.0.1:1 --id again --version 1.4.2"
        Rollout(self, deploy, "1.4.2").ends(1, "run: sluice service route orders --split 1.4.2=100")
        self.ok("service", "remove", "orders", "v1.4.2")
        line = Rollout(self, deploy, "1.4.2").ends(1).err.partition("run: ")[2]
        self.assertIn("SLUICE_ROLLOUT_VERSION=1.4.2 ", line)
        for command in line.split("&&"):
            self.ok(*shlex.split(command.partition("sluice ")[2]))
        self.assertEqual((self.split(), self.states("orders")), ("1.4.2=100, *=0", {"again": "up"}))

    def test_a_restart_for_changed_settings_is_no_crash(self):
        rollout = Rollout(self, STAYS, "2")
        program = self.start("service", "run", "orders", "--version", "2", "--on-change", "restart", "--drain", "1", "--", "sh", "-c", "echo $POOL; exec sleep 600")
        rollout.says("gets 5 %")
        self.ok("config", "set", "pool=8", "--service", "orders")
        self.assertEqual([program.stdout.readline() for _ in range(2)], [b"\n", b"8\n"])
        wait_until(lambda: b"sluice-restarts" not in self.ok("service", "show", "orders", "--output", "json").out, "the restart is over")
        self.assertEqual(self.split(), "2=5, *=95")

    def test_a_misspelled_version_gets_no_calls(self):
        Rollout(self, f"{STAYS} -- {binary()} service register orders --address 127.0.0.1:1 --version 2", "v2").ends(3, "the version 2 instead of v2")
        self.assertEqual(self.split(), "v2=0, 2=0, *=100")

    def test_a_running_rollout_tells_of_its_abort(self):
        rollout = Rollout(self, STAYS).says("gets 5 %")
        self.ok("rollout", "orders", "--abort")
        rollout.ends(1, "somebody has aborted it")


class RolloutState(ConsoleSetUp, RolloutTest):
    def test_it_is_shown_refuses_a_second_one_and_yields_to_a_person(self):
        rollout = Rollout(self, f"{STAYS} --steps 25").says("gets 25 %")
        Rollout(self, QUICK).ends(1, "under way")
        Rollout(self, QUICK, "1.6").ends(1, "`sluice rollout orders 1.5.0` continues it")
        Rollout(self, "--abort", "1.6").ends(1, "has the version 1.5.0")
        self.assertIn("rollout: 1.5.0 at 25 %", self.ok("service", "show", "orders").lines())
        status = self.run_cli("status", "--output", "json").json()
        self.assertEqual(status["rollouts"], [{"service": "orders", "version": "1.5.0", "percent": 25}])
        self.assertNotIn("orders", [one["subject"] for one in status["problems"]])
        for shown in (self.ok("service", "list", "--output", "json").json()[0], self.api_of(self.node).read("service", name="orders")):
            self.assertEqual(shown["rollout"], {"version": "1.5.0", "percent": 25})
        wait_until(lambda: 'sluice_rollout_share{service="orders",version="1.5.0"} 0.25' in probe(self.node.metrics_address, "/metrics")[1], "the metric")
        self.ok("service", "route", "orders", "--split", "1.5.0=7", "--comment", "by hand")
        rollout.ends(1, "somebody else has changed the split")
        self.assertEqual(self.split(), "1.5.0=7, *=93")
        wait_until(lambda: b"by hand" in self.ok("changes").out, "the last change is listed")
        self.assertEqual(self.ok("changes").out.count(b"route of orders"), 3, "the signs of life are no changes")
        wait_until(lambda: "sluice_rollout_share{" not in probe(self.node.metrics_address, "/metrics")[1], "the metric ends")

    def test_an_abort_and_a_backup_have_the_earlier_proportions(self):
        self.register("")
        self.ok("service", "register", "orders", "--address", "127.0.0.1:1", "--version", "1.5.0")
        self.ok("service", "route", "orders", "--split", "1.*=70")
        Rollout(self, f"{STAYS} --steps 100").says("gets 100 %").kill()
        self.node.kill()
        self.node.start()
        self.assertEqual(self.split(), "1.5.0=100, 1.*=0, *=0")
        self.ok("backup", str(self.scratch / "copy"), "--all", "--broker", str(self.node.data))
        self.assertEqual([part["weight"] for part in json.loads((self.scratch / "copy/platform.json").read_text())["routes"]["orders"]], [0, 70, 30])
        self.assertEqual(self.ok("rollout", "orders", "--abort", "--output", "json").json()["event"], "aborted")
        self.assertEqual(self.split(), "1.5.0=0, 1.*=70, *=30")
        Rollout(self, "--abort").ends(0, "nothing to do")

    def test_the_same_command_continues_a_killed_rollout(self):
        gate = self.scratch / "gate"
        flags = f"{QUICK} --check 'until test $SLUICE_ROLLOUT_PERCENT = 5 -o -e {gate} || ! kill -0 $PPID; do sleep 0.1; done' -- mkdir {self.scratch}/once"
        Rollout(self, flags).says("gets 25 %").kill()
        gate.touch()
        self.assertRegex(Rollout(self, flags).ends(0).lines()[0], "^25 %  passed")
        self.assertEqual(self.split(), DONE)


class RejectedVersions(ConfigTest):
    def problems(self):
        return [one["text"] for one in self.run_cli("status", "--output", "json").json()["problems"] if one["code"] == "split_without_instances"]

    def test_they_come_last_in_dns_and_for_requests_and_the_status_says_so(self):
        for version in "123":
            self.ok("service", "register", "orders", "--address", f"127.0.0.{version}:1", "--id", version, "--version", version)
        self.assertEqual(len(self.short("orders.service.sluice")), 3)
        servers = {version: self.start("reply", "stock.get", "--command", f"printf {version}", "--service", "stock", "--version", version) for version in "123"}
        wait_until(lambda: len({one["version"] for one in self.ok("service", "requests", "--output", "json").json()} & set("123")) == 3, "all serve")
        for service in ("orders", "stock"):
            self.ok("service", "route", service, "--split", "3=0", "--split", "2=100")
        for version in "213":
            wait_until(lambda: [f"'{version}'" in text for text in self.problems()] == ([] if version == "2" else [True, True]), "the problems fit")
            self.assertEqual(self.short("orders.service.sluice"), [f"127.0.0.{version}"])
            self.assertEqual({self.ok("request", "stock.get", "").out.decode().strip() for _ in range(4)}, {version})
            self.ok("service", "remove", "orders", version)
            servers[version].terminate()
            servers[version].wait()

    def test_a_program_under_an_agent_serves_requests_as_its_version(self):
        for version in "12":
            self.start("service", "run", "stock", "--version", version, "--", str(binary()), "reply", "stock.get", "--command", f"printf {version}")
        wait_until(lambda: sum(one["servers"] for one in self.ok("service", "requests", "--output", "json").json()) == 2, "both serve")
        self.ok("service", "route", "stock", "--split", "2=0")
        self.assertEqual({self.ok("request", "stock.get", "").out.decode().strip() for _ in range(6)}, {"1"})


class RolloutWithoutBroker(RolloutTest):
    def test_it_goes_back_when_the_broker_returns(self):
        rollout = Rollout(self, f"{QUICK} --timeout 10 --check 'echo checking; exec sleep 600'").says("checking")
        self.node.kill()
        rollout.says("the broker is away")
        self.node.start()
        rollout.ends(3, " 5 %  going back: the check has not ended")
        self.assertEqual(self.split(), BACK)


class RolloutInACluster(RolloutSetUp, NodesTest):
    def test_it_outlives_its_node(self):
        self.machine()
        nodes = self.grow()
        for version in ("1.4.2", "1.5.0"):
            wait_until(lambda: self.run_cli("service", "register", "orders", "--address", "127.0.0.1:1", "--id", version, "--version", version).status == 0, "it is stored")
        gate = self.scratch / "gate"
        rollout = Rollout(self, f"{QUICK} --timeout 200 --check 'until test -e {gate} || ! kill -0 $PPID; do sleep 0.1; done'").says("gets 5 %")
        nodes[0].kill()
        gate.touch()
        rollout.ends(0)
        self.node = nodes[1]
        wait_until(lambda: self.run_cli("service", "route", "orders").lines() == [DONE], "the other nodes have the split")
