"""A queue on a full disk says why new jobs are refused, and loses no job."""
import json
import pathlib
import subprocess

import clients
from broker import wait_until
from small_disk import MIB, SmallDiskTest

JOBS = [str(nth) for nth in range(100)]


class QueueOnAFullDisk(SmallDiskTest):
    def sluice(self, *words):
        command = [pathlib.Path(self.node.program).with_name("sluice"), "--broker", f"127.0.0.1:{self.node.native_port}", *words]
        return subprocess.run(command, capture_output=True, text=True, timeout=120, check=True).stdout

    def is_told_full(self):
        return "is full" in self.sluice("queue", "describe", "mailer")

    def work(self):
        """Each job fails once, and those that end with 7 fail always."""
        script = 'job=$(cat); case $SLUICE_ATTEMPT/$job in 1/* | *7) exit 1;; esac; echo $job'
        return self.sluice("work", "mail", "--queue", "mailer", "--parallel", "4", "--until-empty", "--", "sh", "-c", script).split()

    def run_out_of_space(self, leave_bytes):
        clients.create_topic(self.node, "mail")
        self.sluice("queue", "create", "mailer", "--topic", "mail", "attempts=2", "backoff=0s")
        clients.produce(self.node, "mail", JOBS)
        self.fill(leave_bytes)
        wait_until(self.is_told_full, "the queue names the full disk")
        self.assertCountEqual(self.work(), [job for job in JOBS if not job.endswith("7")])
        self.node.kill()
        self.node.start()
        self.unfill()
        wait_until(lambda: not self.is_told_full(), "the queue has room again")
        [queue] = json.loads(self.sluice("queue", "list", "--output", "json"))
        self.assertEqual([queue[state] for state in ("ready", "running", "waiting", "dead")], [0, 0, 0, 10])

    def test_workers_go_on_below_the_least_free_space(self):
        self.run_out_of_space(16 * MIB)

    def test_workers_go_on_without_a_free_block(self):
        self.run_out_of_space(0)
