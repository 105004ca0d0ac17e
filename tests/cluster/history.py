"""What clients see of a cluster while its nodes fail, and the promises that this history must keep.

- An idempotent producer writes rising numbers. Each acknowledged one must be in its partition once, and in order.
- A consumer in a group must read exactly these, and its group must not rebalance without a reason.
- An observer asks each node. A partition has one leader in an epoch. Its epoch and its end never go back.
  No node says that an acknowledged offset is out of range.
- An operator writes settings at any node. All nodes must end with the last one that was acknowledged.
"""
import contextlib
import subprocess
import threading

import broker
from confluent_kafka import Consumer, Producer
from consul import Consul
from kafka_shapes import KafkaClient

TOPIC, PARTITIONS, LATEST, OUT_OF_RANGE = "numbers", 8, -1, 1
LOOKS_A_SECOND = 60  # of all observers together
PATIENCE = {"socket.timeout.ms": 1000, "topic.metadata.refresh.interval.ms": 250, "reconnect.backoff.max.ms": 200, "log_level": 0}


class History:
    def __init__(self, site):
        self.site, self.problems, self.over = site, [], threading.Event()
        self.sent, self.acknowledged, self.read = 0, [0] * PARTITIONS, [0] * PARTITIONS
        self.leaders, self.ends, self.setting, self.writes = {}, [0] * PARTITIONS, 0, True
        site.sluice("topic", "create", TOPIC, "--partitions", str(PARTITIONS))
        self.settings = PATIENCE | {"bootstrap.servers": ",".join(node.address for node in site.nodes)}
        jobs = [self.produce, self.consume, self.configure, *(lambda node=node: self.observe(node) for node in site.hosts)]
        self.threads = [threading.Thread(target=self.guarded, args=(job,), daemon=True) for job in jobs]
        for thread in self.threads:
            thread.start()

    def guarded(self, job):
        try:
            job()
        except Exception as error:
            self.problems.append(repr(error))

    def produce(self):
        def delivered(error, message):
            assert not error, error
            assert message.offset() is None or message.offset() < 0 or message.offset() == int(message.value()), "a record is at a wrong offset"
            self.acknowledged[message.partition()] += 1
        producer = Producer(self.settings | {"enable.idempotence": True, "linger.ms": 1})
        while not self.over.wait(0.01):
            if self.writes and len(producer) < 50 * PARTITIONS:
                for partition in range(PARTITIONS):
                    producer.produce(TOPIC, f"{self.sent:<500}", partition=partition, on_delivery=delivered)
                self.sent += 1
            producer.poll(0)

    def consume(self):
        assignments = []
        consumer = Consumer(self.settings | {"group.id": "g", "auto.offset.reset": "earliest", "auto.commit.interval.ms": 200,
                                             "fetch.wait.max.ms": 100, "fetch.error.backoff.ms": 50})
        consumer.subscribe([TOPIC], on_assign=lambda *_: assignments.append(True))
        while not self.over.is_set():
            for message in consumer.consume(1000, 0.05):
                if not message.error():
                    due = self.read[message.partition()]
                    assert (message.offset(), int(message.value())) == (due, due), f"the group reads {message.offset()} where {due} is due"
                    self.read[message.partition()] += 1
            assert len(assignments) <= 1, "the group has rebalanced"

    def configure(self):
        nth = 0
        while self.writes and not self.over.wait(0.2):
            nth += 1
            nodes = self.site.nodes
            node = nodes[nth % len(nodes)]
            with contextlib.suppress(subprocess.TimeoutExpired):
                command = [self.site.program, "--broker", node.ip, "--timeout", "1", "config", "set", f"number-{nth % 2000}={nth}"]
                if subprocess.run(command, capture_output=True, timeout=5).returncode == 0:
                    self.setting = nth

    def observe(self, node):
        while not self.over.wait(0.05):
            if node not in self.site.nodes:
                continue
            with contextlib.suppress(OSError), contextlib.closing(KafkaClient(node, 1)) as client:
                epochs = {}
                while not self.over.wait(len(self.site.hosts) / LOOKS_A_SECOND):
                    self.look(client, epochs)

    def look(self, client, epochs):
        for part in client.ask("Metadata", [(bytes(16), TOPIC)], False, False)["topics"][0]["parts"]:
            partition, leader, epoch = part[1], part[2], part[3]
            if leader > 0:
                assert self.leaders.setdefault((partition, epoch), leader) == leader, f"partition {partition} has two leaders in epoch {epoch}"
                assert epoch >= epochs.get(partition, 0), f"the epoch of partition {partition} has gone back"
                epochs[partition] = epoch
        behind = [(partition, -1, count, -1, 1) for partition, count in enumerate(self.acknowledged)]
        fetched = client.ask("Fetch", -1, 0, 0, 1, 0, 0, -1, [(TOPIC, behind)], [], "")["topics"][0]["parts"]
        assert all(part["error"] != OUT_OF_RANGE for part in fetched), f"an acknowledged offset is out of range: {behind}, {fetched}"
        ends = list(self.ends)
        for part in client.ask("ListOffsets", -1, [(TOPIC, [(partition, LATEST) for partition in range(PARTITIONS)])])["topics"][0]["parts"]:
            if part["error"] == 0:
                # A deposed leader may answer for one more election timeout.
                is_newest = (part[0], epochs.get(part[0], 0) + 1) not in self.leaders
                assert part["offset"] >= ends[part[0]] or not is_newest, f"the end of partition {part[0]} has gone back"
                self.ends[part[0]] = max(self.ends[part[0]], part["offset"])

    def until(self, condition, what):
        broker.wait_until(lambda: self.problems or condition(), what, 120)
        assert not self.problems, self.problems

    def continues(self):
        sent = self.sent
        self.until(lambda: min(self.acknowledged) > sent + 1, "all partitions acknowledge")

    def stored(self):
        command = self.site.program, "--broker", self.site.nodes[0].ip, "consume", TOPIC, "--format", r"%p %o %v\n"
        return [tuple(map(int, line.split())) for line in subprocess.run(command, capture_output=True, check=True).stdout.splitlines()]

    def finish(self):
        self.writes = False
        self.until(lambda: self.acknowledged == self.read == [self.sent] * PARTITIONS, "all records are acknowledged and read")
        self.over.set()
        for node in self.site.nodes:
            with contextlib.closing(Consul(node, "")) as consul:
                self.until(lambda: consul.get(f"/v1/kv/config/application/number-{self.setting % 2000}?raw").body == b"%d" % self.setting,  # noqa: B023
                           "each node has the last setting")
        assert sorted(self.stored()) == [(partition, nth, nth) for partition in range(PARTITIONS) for nth in range(self.sent)], "the stored records differ"
