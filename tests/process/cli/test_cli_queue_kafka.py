"""The verbs for queues and topics, beside the share consumers and the transactions of Kafka's clients."""
from job_queue import QueueTest
from kafka_shapes import KafkaClient
from share_member import ShareMember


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
