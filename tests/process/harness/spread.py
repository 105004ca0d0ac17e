"""A test case with more than three real nodes, so that each of them lacks some replicas.

    nodes = self.spread("abcabc")
    self.topic("t", "--partitions", "8")
    self.through(self.lacking("t", 0), "topic", "describe", "t")
"""
import collections
import contextlib
import os
from typing import NamedTuple

from broker import wait_until
from kafka_shapes import KafkaClient
from nodes import NodesTest

BALANCE_LIMIT_S = 120


class Place(NamedTuple):
    """A partition's nodes, by their ids. The preferred leader is the first replica."""
    leader: int
    replicas: list
    in_sync: list


def places(node, topic):
    """Returns {partition: Place} from a node's Metadata. It is empty while the node knows no majority or no such topic."""
    with contextlib.suppress(ConnectionError), contextlib.closing(KafkaClient(node)) as client:
        parts = client.ask("Metadata", [(bytes(16), topic)], False, False)["topics"][0]["parts"]
        return {part[1]: Place(part[2], part["replicas"], part[5]) for part in parts}
    return {}


def groups_on_disk(node):
    """The Raft groups of which a node has a replica."""
    names = (path.name.removeprefix("group-") for path in node.data.glob("group-*"))
    return {int(name) for name in names if name.isdecimal()}


@contextlib.contextmanager
def no_new_replicas(nodes):
    """Fails if a node gets a replica of a group that exists already, or makes one anew. Nodes may lose replicas."""
    def replicas():
        return {node.data / f"group-{group}" for node in nodes for group in groups_on_disk(node)}
    with contextlib.ExitStack() as stack:
        held = {path: os.open(path, os.O_PATH) for path in replicas()}  # so that no new directory gets the same inode
        for descriptor in held.values():
            stack.callback(os.close, descriptor)
        yield
        groups = {path.name for path in held}
        made = [path for path in replicas() if path.name in groups and not (path in held and os.path.samestat(os.fstat(held[path]), path.stat()))]
        assert not made, f"these replicas are new: {made}"


def has_three_replicas(nodes):
    """Whether the nodes have three directories of each group but the controller's, or all of them if they are fewer."""
    counts = collections.Counter(group for node in nodes for group in groups_on_disk(node) - {0})
    return set(counts.values()) == {min(3, len(nodes))}


class SpreadTest(NodesTest):
    """`self.nodes[N - 1]` is the node with the id N."""

    BALANCER = {"cluster.calm_ms": "500"}

    def setUp(self):
        super().setUp()
        self.nodes = []

    def add(self, zone="", settings=None, shards=1, **options):
        """Starts the first node, or lets a further one join."""
        node = self.machine(self.BALANCER | self.SETTINGS | {"cluster.zone": zone} | (settings or {}), shards=shards, **options)
        self.nodes.append(self.join(node, self.living()[0]) if self.nodes else node)
        return node

    def spread(self, zones, pause=True, **options):
        """Adds a node for each letter of `zones`, or so many nodes without a zone. Returns all nodes when they are balanced.

        With `pause`, the load of the test then moves no replica and no leader. Repairs and removals go on.
        """
        for zone in [""] * zones if isinstance(zones, int) else zones:
            self.add(zone, **options)
        self.await_balanced()
        if pause:
            self.insist(self.living()[0], "cluster", "balance", "--pause")
        return self.nodes

    def living(self):
        return [node for node in self.nodes if node.running]

    def id_of(self, node):
        return self.nodes.index(node) + 1

    def through(self, node, *words, **more):
        """Runs a command through a node's native port. Unlike the admin socket, that leads to all nodes."""
        return self.ok(*words, "--broker", f"127.0.0.1:{node.native_port}", **more)

    def insist(self, node, *words):
        """Repeats a command at a node's admin socket until it succeeds, because it may meet an election."""
        def attempt():
            done = self.run_cli(*words, "--broker", str(node.data))
            return done if done.status == 0 else None
        return wait_until(attempt, f"`sluice {' '.join(words)}` succeeds")

    def moves(self, node):
        return self.insist(node, "cluster", "moves", "--output", "json").json()

    def await_balanced(self):
        """Waits until all moves are over, and the nodes have deleted their old replicas. Returns the status."""
        living = self.living()

        def settled():
            self.at(living[0], "cluster", "status", "--wait", "--balanced", limit_s=BALANCE_LIMIT_S)
            return has_three_replicas(living)
        wait_until(settled, "each group has three directories", BALANCE_LIMIT_S)
        return self.await_whole(*living)

    def place(self, topic, partition=0):
        """Waits until a partition has a living leader and three replicas."""
        def known():
            place = places(self.living()[0], topic).get(partition)
            return place if place and place.leader > 0 and self.nodes[place.leader - 1].running and len(place.replicas) == 3 else None
        return wait_until(known, f"{topic}/{partition} has a leader and three replicas")

    def leader(self, topic, partition=0):
        return self.nodes[self.place(topic, partition).leader - 1]

    def holders(self, topic, partition=0):
        return [self.nodes[number - 1] for number in self.place(topic, partition).replicas]

    def lacking(self, topic, partition=0):
        """A living node that has no replica of a partition."""
        holders = self.holders(topic, partition)
        return next(node for node in self.living() if node not in holders)

    def lacked_by(self, node, topic):
        """The partitions of a topic of which a node has no replica."""
        known = wait_until(lambda: places(node, topic), f"the node knows {topic}")
        return [partition for partition in sorted(known) if node not in self.holders(topic, partition)]
