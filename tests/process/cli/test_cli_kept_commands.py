"""The command of `sluice reply` has a keeper, as those of `sluice rollout` do."""
import os
import signal

from broker import wait_until
from cli import CliTest
from copies import is_gone


class KeptCommands(CliTest):
    def test_a_killed_reply_ends_its_command_but_not_what_a_finished_one_has_left(self):
        pids = self.scratch / "pids"
        server = self.start("reply", "job", "--command", f'sleep 600 >/dev/null 2>&1 & echo $! >> {pids}; test "$(cat)" = leave || wait')
        wait_until(lambda: self.run_cli("request", "job", "leave").status == 0, "it answers")
        self.start("request", "job", "stay", "--timeout", "600")
        wait_until(lambda: len(pids.read_text().split()) == 2, "the second command runs")
        left, running = map(int, pids.read_text().split())
        for pid in (left, running):
            self.addCleanup(lambda pid=pid: is_gone(pid) or os.kill(pid, signal.SIGKILL))
        server.kill()
        wait_until(lambda: is_gone(running), "the command's processes end")
        self.assertFalse(is_gone(left))
