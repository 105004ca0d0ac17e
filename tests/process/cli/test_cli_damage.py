"""`sluice topic trim --damaged` on a single node. test_cluster_faults.py has the repairs of a cluster."""
import json

import clients
from broker import wait_until
from job_queue import QueueTest


class Damage(QueueTest):
    def problems(self):
        return {one["code"]: one for one in self.run_cli("status", "--output", "json").json()["problems"]}

    def needs(self):
        return json.loads((self.node.data / "node.json").read_text()).get("needs", [])

    def damage(self, spared=()):
        """Changes a letter of the sound record. Returns the problem."""
        self.node.terminate()
        [segment] = [path for path in self.node.data.glob("group-*/*/*.log") if b"a sound" in path.read_bytes() and path.parent not in spared]
        segment.write_bytes(segment.read_bytes().replace(b"a sound", b"a round"))
        self.node.settings["disk.scrub_days"] = "0.00001"
        self.node.start()
        return wait_until(lambda: self.problems().get("partitions_stopped"), "the scrubber finds the damage")

    def test_a_trimmed_history_is_shown_but_no_rollback_crosses_its_gap(self):
        for value in "red", "a sound colour", "green", "blue":
            self.ok("config", "set", f"colour={value}")
        self.damage()
        self.ok("topic", "trim", "_config", "--damaged", "--yes")
        red, green, _ = self.ok("config", "history", "--output", "json").json()
        self.assertNotIn("before", green)
        for revision in red["revision"], red["revision"] + 1:
            self.assertEqual(self.run_cli("config", "rollback", "--to", str(revision)).status, 1)
        self.ok("config", "rollback", "--to", str(green["revision"]))
        self.assertEqual(self.ok("config", "get", "colour").lines(), ["green"])

    def test_queues_count_the_jobs_of_a_damaged_batch_as_lost(self):
        self.topic("mail", "--partitions", "1")
        self.ok("queue", "create", "mailer", "--topic", "mail", "paused=true")
        for value in "first", "a sound job", "last":
            self.ok("produce", "mail", value)
        self.ok("queue", "create", "unread", "--topic", "mail", "paused=true")
        self.ok("queue", "create", "open", "--topic", "mail")
        self.damage()
        self.assertIn("the queue 'mailer'", self.ok("topic", "trim", "mail", "--damaged", "--yes").err)
        for queue in "mailer", "unread", "open":
            self.ok("queue", "resume", queue)
            self.ok("work", "mail", "--queue", queue, "--until-empty", "--", "true")
            told = self.ok("queue", "describe", queue, "--output", "json").json()
            self.assertEqual((told["done"], told["lost"]), (2, 1), queue)

    def test_a_trim_saves_delayed_jobs_and_damage_in_the_spool_costs_only_its_batch(self):
        self.topic("mail", "--partitions", "1")
        self.ok("queue", "create", "mailer", "--topic", "mail")
        self.ok("produce", "mail", "--delay", "1d", given=b"".join(job.ljust(20_000) + b"\n" for job in (b"first", b"a sound job", b"last")))
        self.await_counts(waiting=3)
        self.node.restart()
        topics = list(self.node.data.glob("group-*/*"))
        self.ok("topic", "trim", "mail", "--before", "end", "--yes")
        self.assertEqual(self.counts(), {"waiting": 3})
        self.damage(spared=topics)
        wait_until(lambda: self.problems()["partitions_stopped"]["text"].endswith("the topic 'mail'"), "the problem names the topic")
        self.assertEqual(self.ok("topic", "trim", "mail", "--damaged", "--dry-run", "--output", "json").json()["spooled_jobs"], 1)
        self.assertIn("gives up 1 job in the spools", self.ok("topic", "trim", "mail", "--damaged", "--yes").err)
        self.assertEqual(self.counts(), {"waiting": 2, "lost": 1})
        self.ok("queue", "redrive", "mailer", "--waiting", "--yes")
        self.assertEqual(sorted(self.drain("cat").out.split()), [b"first", b"last"])

    def test_the_scrubber_reports_a_flipped_bit_and_a_trim_gives_up_its_batch(self):
        self.topic("t", "--partitions", "1")
        for value in b"first\n", b"a sound record\n", b"last\n":
            self.ok("produce", "t", given=value)
        trim = ("topic", "trim", "t", "--damaged")
        self.assertEqual(self.ok(*trim, "--output", "json").json()["lost"], [])
        self.refused(*trim, "--partition", "1", says=["no partition 1"])
        self.refused(*trim, "--before", "1", status=2, says=["--partition"])
        problem = self.damage()
        self.assertIn("--damaged", problem["advice"])
        wait_until(lambda: self.problems()["partitions_stopped"]["text"].endswith("the topic 't'"), "the problem names the topic")
        self.assertEqual(self.ok(*trim, "--dry-run").lines()[1].split(), ["0", "1", "1", "1"])
        self.refused(*trim, says=["--yes"])
        self.assertNotIn("transactions", self.needs())
        self.assertEqual(self.ok(*trim, "--yes", "--output", "json").json(),
                         {"topic": "t", "deleted": True, "offsets": 1, "lost": [{"partition": 0, "first": 1, "last": 1}]})
        self.assertIn("transactions", self.needs())
        wait_until(lambda: "partitions_stopped" not in self.problems(), "the problem ends")
        self.assertEqual(self.ok("consume", "t").lines(), ["first", "last"])
        self.assertEqual(clients.values(self.node, "t"), [b"first", b"last"])
        self.ok(*trim, "--partition", "0", "--before", "1", "--yes")
        self.node.restart()
        self.assertIn(b"at most 2", self.ok("topic", "list").out)
        self.assertEqual(self.ok("consume", "t").lines(), ["last"])
