"""The verbs for queues and topics, beside the share consumers and the transactions of Kafka's clients."""
from broker import wait_until
from job_queue import QueueTest
from kafka_shapes import KafkaClient
from share_member import ShareMember
from transactions import Writer


class BesideKafka(QueueTest):
    def setUp(self):
        super().setUp()
        self.topic("mail", "--partitions", "1")

    def test_a_file_gives_the_same_queue_if_a_share_consumer_came_first(self):
        def settings(queue):
            return {name: one["value"] for name, one in self.ok("queue", "describe", queue, "-o", "json").json()["settings"].items()}
        client = KafkaClient(self.node)
        self.addCleanup(client.close)
        member = ShareMember(client, "mailer", "mail")
        file = self.scratch / "sluice.yaml"
        file.write_text("owner: shop\nqueues:\n  mailer: {topics: [mail], attempts: 3}\n  other: {topics: [mail], attempts: 3}\n")
        self.ok("apply", "-f", str(file))
        self.assertEqual(settings("mailer"), settings("other"))
        self.ok("diff", "-f", str(file))
        member.fetch(wait_ms=0)
        self.assertIn("share consumers of 'mailer' are running", self.ok("queue", "delete", "mailer", "--yes").err)

    def test_a_muted_queue_reports_only_losses_also_after_a_deployment(self):
        def problems():
            return [one["code"] for one in self.run_cli("status", "-o", "json").json()["problems"] if one["code"].startswith("queue_")]
        self.queue("attempts=1", jobs=["lost"])
        self.ok("topic", "trim", "mail", "--before", "end", "--yes")
        self.ok("produce", "mail", "dead")
        self.run_cli("work", "mail", "--queue", "mailer", "--until-empty", "--", "false")
        wait_until(lambda: problems() == ["queue_lost", "queue_dead"], "both problems")
        self.ok("queue", "mute", "mailer")
        file = self.scratch / "sluice.yaml"
        file.write_text("owner: shop\nqueues:\n  mailer: {topics: [mail]}\n")
        self.ok("apply", "-f", str(file))
        self.assertEqual(self.described()["settings"]["muted"]["value"], "true")
        wait_until(lambda: problems() == ["queue_lost"], "only the loss")
        self.ok("queue", "unmute", "mailer")
        wait_until(lambda: problems() == ["queue_lost", "queue_dead"], "both problems")

    def test_each_verb_says_that_a_transaction_holds_jobs_back(self):
        self.queue(jobs=["before"])
        self.assertEqual(Writer(self.node, "slow").send(b"open", topic="mail"), 0)
        self.ok("produce", "mail", given=b"a\nb\nc\n")
        self.assertIn("held back by an open transaction", self.drain("true").err)
        held = "4 records held back by an open transaction"
        self.assertIn(held, self.ok("queue", "list").lines()[1])
        self.assertEqual(self.ok("queue", "list", "-o", "json").json()[0]["uncommitted"], 4)
        self.assertIn(held, self.ok("queue", "purge", "mailer", "--yes").err)
        self.assertNotIn("transaction", self.ok("topic", "trim", "mail", "--before", "1", "--yes").err)
        for verb in ("trim", "mail", "--before", "end", "--dry-run"), ("delete", "mail", "--yes"):
            self.assertRegex(self.ok("topic", *verb).err, rf"(?s)transaction \('slow'\) loses records.*queue 'mailer'.*{held}")
