"""The backlog of groups and queues, and `sluice group wait`. test_cluster_spread_services.py asks nodes without replicas."""
import re
import signal

import transactions as tx
from broker import wait_until
from cli import LIMIT_S, CliTest
from console_api import ConsoleSetUp
from gaps import restore, thinned
from job_queue import QueueTest
from native_client import NativeClient
from nodes import NodesTest, probe

SETTINGS = {"http.listen": "127.0.0.1:0", "metrics.listen": "127.0.0.1:0", "groups.initial_delay_ms": "0"}
PATIENT = ("--timeout", "50")


class Backlogs(ConsoleSetUp):
    NAME = "g"
    BROKER = {"settings": SETTINGS}

    def told(self, node=None):
        """The first answer with figures. So a test sees a figure that is out of date."""
        api = self.api_of(node or self.node)

        def known():
            status, answer = api.call("GET", "backlog", name=self.NAME)
            self.assertIn(status, (200, 503), answer)
            return status == 200 and answer
        answer = wait_until(known, "the backlog is known")
        api.close()
        return answer

    def has(self, **figures):
        told = self.told()
        self.assertEqual({name: told[name] for name in figures}, figures)

    def gets(self, **figures):
        wait_until(lambda: figures.items() <= self.told().items(), f"the backlog has {figures}")

    def await_metric(self, kind, value):
        series = rf'sluice_backlog{{kind="{kind}",name="{self.NAME}"}} (\d+)'
        wait_until(lambda: [found for node in self.brokers for found in re.findall(series, probe(node.metrics_address, "/metrics")[1])] == [str(value)],
                   f"one node reports {value}")

    def wait_ends(self, *flags):
        return self.ok("group", "wait", self.NAME, *PATIENT, *flags).err

    def wait_gives_up(self, *texts, flags=()):
        """On a busy machine, the short time may end before the first answer."""
        def says_why():
            said = self.refused("group", "wait", self.NAME, "--timeout", "300ms", *flags).err
            return all(text in said for text in texts)
        wait_until(says_why, f"it says {texts}")


class Groups(Backlogs, CliTest):
    def test_a_wait_outlasts_the_start_of_the_consumer(self):
        self.assertEqual([self.api_of(self.node).call("GET", "backlog", **asked)[0] for asked in ({"name": "g"}, {"name": ""}, {})], [404, 400, 400])
        self.topic("t", "--partitions", "3")
        self.send_lines("t", *"abcde")
        waiting = self.start("group", "wait", "g", *PATIENT)
        self.wait_gives_up("after 0.3 s: no group or queue has this name")
        self.assertIsNone(waiting.poll())
        with open(self.scratch / "read", "wb") as read:
            self.start("consume", "t", "--group", "g", "--follow", stdout=read)
        self.assertEqual((waiting.communicate(timeout=LIMIT_S), waiting.returncode), ((b"", b""), 0))
        self.assertEqual(sorted((self.scratch / "read").read_text().split()), list("abcde"))

    def test_partitions_without_a_position_count_but_deleted_records_and_topics_do_not(self):
        for topic in "tu":
            self.topic(topic, "--partitions", "2")
            for partition in "01":
                self.send_lines(topic, *"abcde", flags=("--partition", partition))
            self.ok("group", "reset", "g", "--topic", f"{topic}:0", "--to", "1")
        self.has(kind="group", backlog=18, partitions=4, partitions_without_position=2)
        self.await_metric("group", 18)
        self.assertEqual(self.ok("group", "describe", "g", "-o", "json").json()["backlog"], 18)
        self.wait_gives_up("18 unprocessed records, 2 partitions without a position", "no member")
        self.ok("topic", "delete", "u", "--yes")
        self.ok("topic", "trim", "t", "--before", "3", "--yes")
        self.has(backlog=4, partitions=2)
        self.ok("topic", "trim", "t", "--before", "end", "--yes")
        self.assertEqual(self.wait_ends(), "")

    def test_markers_and_aborted_records_are_no_backlog_and_an_open_transaction_is_awaited(self):
        self.topic("t", "--partitions", "1")
        self.ok("group", "reset", "g", "--topic", "t", "--to", "start")
        self.ok("queue", "create", "q", "--topic", "t")
        writer = tx.Writer(self.node)
        self.assertEqual(writer.send(b"good"), 0)
        for self.NAME in "gq":
            self.has(backlog=0, uncommitted=1)
            self.wait_gives_up("open transaction")
        self.assertEqual([writer.end(tx.COMMIT), writer.send(b"bad"), writer.end(tx.ABORT)], [0] * 3)
        self.NAME = "g"
        self.has(backlog=1)
        self.set_position("g", "t", 1)
        self.work_off("t", "q")
        for self.NAME in "gq":
            self.wait_ends()
            self.has(backlog=0)

    def test_a_compacted_gap_at_the_end_is_no_backlog(self):
        self.topic("t", "--partitions", "1")
        with NativeClient(self.node.native_port) as client:
            self.assertEqual([restore(client, "t", thinned(*batch)) for batch in ((0, 10, 2, 5), (10, 20))], [0, 0])
        self.ok("topic", "alter", "t", "--set", "cleanup.policy=compact", "--set", "min.compaction.lag.ms=1d")
        for position, backlog in (5, 15), (6, 0), (12, 0):
            self.ok("group", "reset", "g", "--topic", "t", "--to", str(position))
            self.has(backlog=backlog, finished=backlog == 0)


class Stuck(Backlogs, CliTest):
    BROKER = {"settings": SETTINGS | {"groups.stuck_ms": "1000"}}

    def test_a_stuck_partition_counts_as_one_record_with_and_without_a_position(self):
        self.topic("t", "--partitions", "2")
        for partition in "01":
            self.send_lines("t", *"x" * 100, flags=("--partition", partition))
        self.ok("group", "reset", "g", "--topic", "t:0", "--to", "10")
        end = self.idle_member("g", "t")
        self.gets(backlog=2, lag=190, stuck_partitions=2)
        self.await_metric("group", 2)
        self.assertIn("backlog  2 records", self.ok("group", "describe", "g").lines())
        self.wait_gives_up("2 stuck partitions", "has to commit")
        end()
        self.gets(backlog=190)


class Queues(Backlogs, QueueTest):
    NAME = "mailer"

    def test_new_and_due_jobs_count_without_a_worker(self):
        self.queue("backoff=1s", "attempts=100")
        self.has(kind="queue", backlog=0, finished=True)
        self.ok("produce", "mail", "later", "--delay", "1d")
        self.gets(backlog=0, waiting=1)
        self.assertIn("1 waiting job", self.wait_ends())
        self.wait_gives_up("1 waiting job", flags=["--strict"])
        self.ok("produce", "mail", "now")
        self.has(backlog=1)
        self.drain("exit 1")
        self.ok("produce", "mail", "soon", "--delay", "1s")
        self.gets(backlog=2, waiting=1, workers=0)
        self.await_metric("queue", 2)

    def test_a_running_job_counts_in_a_pause_and_after_the_end_of_its_lease(self):
        self.queue("backoff=none", "attempts=100", "lease=2s", jobs="abc")
        worker = self.hanging_worker("mail", "mailer")
        self.gets(backlog=3, running=1)
        worker.send_signal(signal.SIGSTOP)
        self.gets(backlog=3, running=0)
        worker.kill()
        self.ok("queue", "set", "mailer", "lease=1h")
        self.hanging_worker("mail", "mailer")
        self.gets(running=1, workers=1)
        self.ok("queue", "pause", "mailer")
        self.assertEqual(self.described()["backlog"], 1)
        self.wait_gives_up("2 ready jobs, 1 running job", "sluice queue resume mailer")

    def test_a_wait_includes_retries_and_tells_of_dead_jobs(self):
        self.queue("backoff=1s", "attempts=2", jobs=["good", "bad"])
        self.worker("grep -q good")
        self.assertIn("no backlog, but it has 1 dead job", self.wait_ends())
        self.assertEqual(self.counts(), {"done": 1, "dead": 1})
        self.refused("queue", "wait", "mailer", "--strict", says=["1 dead job", "sluice queue peek mailer --dead"])


class ThreeNodes(Backlogs, NodesTest):
    def test_each_node_has_the_newest_record_and_none_answers_without_a_majority(self):
        self.machine()
        self.topic("t", "--partitions", "3")
        self.ok("group", "reset", "g", "--topic", "t", "--to", "start")
        self.ok("queue", "create", "q", "--topic", "t")
        nodes = self.grow()
        for nth in range(9):
            self.send_lines("t", "x", flags=("--partition", str(nth // 3)))
            for self.NAME in "gq":
                self.assertEqual(self.told(nodes[nth % 3])["backlog"], nth + 1)
        for self.NAME, kind in ("g", "group"), ("q", "queue"):
            self.await_metric(kind, 9)
        for node in nodes[1:]:
            node.kill()
        api = self.api_of(nodes[0])
        for name in "g", "q", "unknown":
            wait_until(lambda name=name: api.call("GET", "backlog", name=name)[0] == 503, f"the backlog of {name} is unknown")
