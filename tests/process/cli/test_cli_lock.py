"""`sluice lock` and `sluice session`."""
import os
import shutil
import signal
import subprocess

from cli import LIMIT_S
from consul import ConfigTest
from sessions import create, pair

TAKEN, LOST = 75, 76
FENCE = ("--", "sh", "-c", "echo $SLUICE_LOCK_FENCE")


class Lock(ConfigTest):
    def holder(self, *flags, before=""):
        process = self.start("lock", "job", *flags, "--", "sh", "-c", before + "echo $SLUICE_LOCK_FENCE; read line", stdin=subprocess.PIPE)
        return process, int(process.stdout.readline())

    def test_the_next_program_runs_when_the_first_has_ended(self):
        first, fence = self.holder("--ttl", "1h", "--value", "here")
        second = self.start("lock", "job/", *FENCE, SLUICE_LOCK_FENCE="1")
        self.assertIn(b"waiting for the lock", second.stderr.readline())
        for wait in ("0", "50ms"):
            self.refused("lock", "job", "--wait", wait, *FENCE, status=TAKEN, says=["session list"])
        self.assertEqual([one["locks"] for one in self.ok("session", "list", "--output", "json").json()], [[{"key": "job/.lock", "fence": fence}]])
        self.assertIn("job/.lock", self.ok("session", "list").lines()[1])
        self.assertEqual(self.run_cli("status", "--output", "json").json()["locks"], {"held": 1, "sessions": 1})
        consul = self.consul()
        self.assertEqual((consul.put(f"job/.lock?acquire={create(consul)}"), consul.get("/v1/kv/job/.lock?raw").body), (False, b"here"))
        first.terminate()
        self.assertEqual((first.wait(LIMIT_S), second.wait(LIMIT_S), pair(consul, "job/.lock")), (128 + signal.SIGTERM, 0, None))
        self.assertGreater(int(second.stdout.read()), fence)
        self.assertNotIn(b"job/.lock", self.ok("changes").out)

    def test_the_lock_of_a_killed_holder_ends_with_its_ttl(self):
        first, fence = self.holder("--ttl", "8", "--kill-after", "0")
        first.kill()
        self.assertGreater(int(self.ok("lock", "job", *FENCE).out), fence)

    def test_a_program_that_ignores_the_loss_is_killed_before_another_one_runs(self):
        first, _ = self.holder("--ttl", "1h", "--kill-after", "0.1", before="trap '' TERM; ")
        session = pair(self.consul(), "job/.lock")["Session"]
        self.refused("session", "end", session, says=["--yes"])
        self.ok("session", "end", session, "--yes")
        self.refused("lock", "job", "--wait", "0", *FENCE, status=TAKEN, says=["delay"])
        self.assertEqual((first.wait(LIMIT_S), first.stdout.read()), (LOST, b""))
        self.assertIn(b"ended its session", first.stderr.read())
        self.refused("session", "end", session, "--yes", says=["no session"])

    def test_the_processes_of_a_stopped_holder_end_before_another_one_runs(self):
        first = self.start("lock", "job", "--ttl", "8", "--kill-after", "0.1", "--", "sh", "-c", "trap '' TERM; sleep 600 & echo $!; wait")
        worker = int(first.stdout.readline())
        first.send_signal(signal.SIGSTOP)
        self.ok("lock", "job", *FENCE)
        self.assertRaises(ProcessLookupError, os.kill, worker, 0)
        first.send_signal(signal.SIGCONT)
        self.assertEqual(first.wait(LIMIT_S), LOST)

    def test_a_restore_has_no_keys_of_sessions_and_higher_fencing_numbers(self):
        consul, backup = self.consul(), str(self.scratch / "backup")
        for behavior in ("delete", "release"):
            consul.put(f"{behavior}?acquire={create(consul, Behavior=behavior)}&flags=1")
            self.assertTrue(consul.put(f"{behavior}?flags=2&comment=why", b"plain"))
        session = create(consul, Behavior="delete")
        for how in ("acquire", "release"):
            consul.put(f"freed?{how}={session}")
        _, fence = self.holder()
        self.ok("backup", backup, "--all", "--broker", str(self.node.data))
        self.node = self.broker(**self.BROKER)
        self.ok("restore", backup, "--broker", str(self.node.data))
        self.assertEqual(self.consul().get("/v1/kv/?keys").json(), ["freed", "release"])
        self.assertGreater(int(self.ok("lock", "job", *FENCE).out), fence)

    def test_fencing_numbers_grow_over_a_return_to_an_old_copy(self):
        self.node.terminate()
        shutil.copytree(self.node.data, self.scratch / "copy")
        self.node.start()
        fence = int(self.ok("lock", "job", *FENCE).out)
        self.node.terminate()
        shutil.rmtree(self.node.data)
        shutil.move(self.scratch / "copy", self.node.data)
        self.node.start()
        self.assertGreater(int(self.ok("lock", "job", *FENCE).out), fence)

    def test_a_long_list_has_all_sessions(self):
        consul = self.consul()
        made = sorted(create(consul, Name="x" * 2000) for _ in range(40))
        self.assertEqual([one["id"] for one in self.ok("session", "list", "--output", "json").json()], made)

    def test_refusals(self):
        for flags in (("--ttl", "10ms"), ("--wait", "soon"), ("--kill-after", "60")):
            self.refused("lock", "job", *flags, *FENCE, status=2, says=[flags[0]])
        self.refused("lock", "job", "--", "/none", status=127)
        self.assertEqual(self.run_cli("lock", "job", "--wait", "0", "--", "sh", "-c", "exit 7").status, 7)
        self.consul().put("slots/.lock?flags=1", b"{}")
        self.refused("lock", "slots", *FENCE, says=["semaphore"])
