"""Bad states of a queue. `sluice queue describe` explains each one, and no job disappears without being counted."""
import os
import shutil

from broker import wait_until
from job_queue import QueueTest


class BadStates(QueueTest):
    def test_a_poison_job(self):
        self.queue("attempts=3", "backoff=none", jobs=["a", "poison", "b"])
        self.drain("grep -qv poison || { echo cannot parse in attempt $SLUICE_ATTEMPT >&2; exit 1; }")
        self.node.kill()
        self.node.start()
        self.await_counts(done=2, dead=1)
        self.assertRegex(self.ok("queue", "describe", "mailer").out.decode(),
                         r"warning .*mail/0/1 .*3 attempts.*cannot parse in attempt 3.*\n  next: .*sluice queue redrive mailer")
        self.ok("queue", "redrive", "mailer", "--yes")
        self.assertEqual(self.drain("echo $SLUICE_ATTEMPT $(cat)").lines(), ["1 poison"])
        self.assertEqual((self.counts(), self.described()["causes"], len(self.ok("consume", "mail").lines())), ({"done": 3}, [], 3))

    def test_a_worker_that_hangs(self):
        self.queue("lease=2s", "attempts=1", jobs=["echo $$; exec sleep 600", "true"])
        worker = self.worker('eval "$(cat)"')
        program = int(worker.stdout.readline())
        self.assertRegex(self.cause("long_running"), f"mail/0/0 .*{worker.pid}.*sluice queue set mailer timeout=")
        self.ok("queue", "set", "mailer", "timeout=2s")
        self.await_counts(done=1, dead=1)
        self.assertRegex(self.cause("dead"), "mail/0/0 .*time")
        self.assertRaises(ProcessLookupError, os.kill, program, 0)

    def test_a_malformed_due_time(self):
        self.queue()
        for due in ("tomorrow", "", "1.5", "9" * 30, "0"):
            self.ok("produce", "mail", "--header", f"sluice-due={due}", given=f"{due}\n".encode())
        self.assertEqual((self.drain("cat").out, self.counts()), (b"0", {"done": 1, "dead": 4}))
        self.assertRegex(self.cause("dead"), "mail/0/3 .*sluice-due")
        self.ok("queue", "redrive", "mailer", "--job", "mail/0/0", "--yes")
        self.assertEqual(self.drain("cat").out, b"tomorrow")

    def test_a_full_disk(self):
        if shutil.disk_usage(self.scratch).free >= 1 << 40:
            self.skipTest("this disk has more free space than the setting can demand")
        self.queue("paused=true", jobs=["true", "exit 65"])
        self.ok("produce", "mail", "--delay", "1d", given=b"true\n" * 1500)
        self.node.settings["disk.min_free_bytes"] = "1TiB"
        self.node.restart()
        wait_until(lambda: b"disk_full" in self.run_cli("status", "--output", "json").out, "the disk counts as full")
        self.assertIn("is full", self.cause("disk_full"))
        self.ok("queue", "resume", "mailer")
        self.drain('eval "$(cat)"')
        self.assertEqual(self.counts(), {"done": 1, "dead": 1, "waiting": 1500})
        self.ok("queue", "purge", "mailer", "--yes")
        self.assertEqual(self.counts(), {"done": 1, "dead": 1, "purged": 1500})
        self.ok("queue", "delete", "mailer", "--yes")
