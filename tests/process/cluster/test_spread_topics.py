"""Kafka's ways to create a topic, in a cluster whose Raft groups lie on different nodes."""
import clients
from broker import wait_until
from confluent_kafka.admin import NewTopic
from spread import SpreadTest


class Assignments(SpreadTest):
    def test_an_assignment_names_the_members_of_some_group(self):
        self.spread("abca")
        self.topic("t", "--partitions", "6", "--set", "min.insync.replicas=2")
        admin = clients.admin(self.node)

        def refusal(*assignment):
            topic = NewTopic("assigned", len(assignment), replica_assignment=list(assignment))
            return admin.create_topics([topic], validate_only=True)["assigned"].exception()
        wait_until(lambda: refusal([1, 2, 3], [4, 3, 2]) is None, "both sets of nodes are taken")
        wait_until(lambda: "members of a Raft group" in str(refusal([1, 2, 4])), "two nodes of a zone are refused")
