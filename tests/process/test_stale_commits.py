"""A member of Kafka's protocol commits after its topic was deleted and created again."""
import contextlib

import clients
from broker import BrokerTest
from kafka_shapes import KafkaClient

METADATA_V7 = (3, 7, False, "[s] ?", "i [i s i s] s i topics:[h s ? parts:[h i i epoch:i I I I]]")
COMMIT_V6 = (8, 6, False, "s i s [s [i q i s]]", "i topics:[name:s parts:[i error:h]]")
JOIN_V0 = (11, 0, False, "s i s s [s y]", "error:h generation:i s s member:s [s y]")
SYNC_V0 = (14, 0, False, "s i s [s y]", "error:h y")
UNKNOWN_TOPIC = 3


class StaleCommits(BrokerTest):
    def test_the_epoch_tells_the_deleted_topic_from_its_successor(self):
        node = self.broker()
        client = self.enterContext(contextlib.closing(KafkaClient(node)))

        def create():
            clients.create_topic(node, "orders")
            return client.ask(METADATA_V7, [("orders",)], False)["topics"][0]["parts"][0]["epoch"]

        def commit(epoch, group, generation=-1, member=""):
            return client.answers(COMMIT_V6, group, generation, member, [("orders", [(0, 5, epoch, "")])])["orders"]

        def join(group):
            joined = client.ask(JOIN_V0, group, 60_000, "", "consumer", [("range", b"")])
            self.assertEqual(client.ask(SYNC_V0, group, joined["generation"], joined["member"], [])["error"], 0)
            return group, joined["generation"], joined["member"]

        old = create()
        client.ask((10, 0, False, "s", "h i s i"), "g")  # FindCoordinator
        member = join("g")
        self.assertEqual(commit(old, *member), 0)
        clients.delete_topic(node, "orders")
        new = create()
        self.assertEqual([commit(epoch, *member) for epoch in (old, new, -1, 0)], [UNKNOWN_TOPIC, 0, 0, 0])
        self.assertEqual([commit(old, "mirrored"), commit(old, *join("mirrored"))], [0, 0])
