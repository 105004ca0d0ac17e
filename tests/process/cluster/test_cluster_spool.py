"""Waiting and dead jobs whose records only the spools have. New nodes copy the spools, and operators ask any node."""
from broker import wait_until
from job_queue import QueueTest
from nodes import NodesTest

PARTITIONS = 3
LARGE_BYTES = 3 << 20
SMALL = 1000  # so many waiting jobs begin a move


class Spools(NodesTest, QueueTest):
    def change(self, verb, *flags):
        return self.ok("queue", verb, "mailer", *flags, "--yes", "--output", "json").json()["purged" if verb == "purge" else "redriven"]

    def test_copies_serve_large_jobs_after_the_loss_of_the_first_node(self):
        self.machine()
        self.topic("mail", "--partitions", str(PARTITIONS), "--set", f"max.message.bytes={2 * LARGE_BYTES}")
        self.queue()
        large = b"x" * LARGE_BYTES + b"\n"
        for index in range(PARTITIONS):  # offset 0 is large and dead, and offset 1 is large and waits
            dead, waiting = (("produce", "mail", "--partition", str(index), *how) for how in (("--header", "sluice-due=never"), ("--delay", "1d")))
            for words, given in ((dead, large), (waiting, large), (dead, b"d\n" * SMALL), (waiting, b"w\n" * SMALL)):
                self.ok(*words, given=given)
        each = PARTITIONS * (SMALL + 1)
        self.await_counts(dead=each, waiting=each)
        wait_until(lambda: all(part["spool_bytes"] > 2 * LARGE_BYTES for part in self.described()["partitions"]), "the moves")
        self.ok("topic", "trim", "mail", "--before", "2", "--yes")
        self.node.restart()
        first, second, third = nodes = self.grow()
        self.assertTrue(second.log_lines("has copied checkpoint") and third.log_lines("has copied checkpoint"))

        for index, self.node in enumerate(nodes):
            self.assertEqual(len({job["id"] for job in self.jobs("--dead", "--count", str(2 * each))}), each)
            self.assertEqual(self.change("purge", "--job", f"mail/0/{10 + index}"), 1)
            each -= 1
        first.kill()
        for index in range(PARTITIONS):  # the first requests meet the election
            self.assertEqual([self.change("redrive", "--job", f"mail/{index}/0"), self.change("redrive", "--waiting", "--job", f"mail/{index}/1")], [1, 1])
        self.assertEqual(self.drain("wc -c").lines(), [str(LARGE_BYTES)] * 2 * PARTITIONS)
        self.assertEqual(self.change("redrive"), each - PARTITIONS)
        self.change("purge")
        self.await_counts(done=2 * PARTITIONS, purged=2 * PARTITIONS * SMALL)
        wait_until(lambda: not any(part["spool_bytes"] for part in self.described()["partitions"]), "the spools shrink")
