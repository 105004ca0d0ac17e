"""Leaders hand their groups over while librdkafka reads, and its Metadata replies come late."""
import concurrent.futures
import contextlib
import struct

import clients
from broker import wait_until
from confluent_kafka import TopicPartition
from gate import Gate
from kafka_shapes import KafkaClient
from nodes import Load, NodesTest
from wire import METADATA

PARTITIONS, DELAY_S = 6, 0.02
METADATA_V7 = (METADATA, 7, False, "[s] ?", "i [i s i s] s i topics:[h s ? parts:[h index:i leader:i epoch:i I I I]]")


class LateMetadata(Gate):
    """Forwards Kafka's frames, and delays each Metadata reply. Newer replies of other nodes overtake it."""

    def __init__(self):
        self.late = set()  # the client's socket, and a correlation id
        super().__init__("PING")

    def _forward(self, source, target, held):
        with contextlib.suppress(OSError, struct.error), source.makefile("rb") as stream:
            while size := stream.read(4):
                frame = stream.read(*struct.unpack(">i", size))
                if held and struct.unpack_from(">h", frame) == (METADATA,):
                    self.late.add((source, frame[4:8]))
                if (target, frame[:4]) in self.late:
                    self.open.wait(DELAY_S)
                target.sendall(size + frame)
        self._end(target)


class HandOvers(NodesTest):
    def machine(self, **options):
        proxy = self.enterContext(contextlib.closing(LateMetadata()))
        node = super().machine({"kafka.advertise": f"127.0.0.1:{proxy.port}"}, **options)
        self.proxies[node] = proxy
        return node

    def test_epochs_never_go_back_and_a_reader_skips_nothing(self):
        self.proxies = {}
        self.machine()
        nodes = self.grow()
        for node in nodes:
            self.proxies[node].broker_port = node.port
        self.ok("topic", "create", "numbers", "--partitions", str(PARTITIONS))
        load = Load(self, self.node, "numbers", PARTITIONS)
        reader = self.enterContext(contextlib.closing(clients.consumer(self.node, **{
            "isolation.level": "read_committed", "fetch.min.bytes": 20_000, "fetch.error.backoff.ms": 10,
            "topic.metadata.refresh.interval.ms": 50, "topic.metadata.refresh.fast.interval.ms": 10})))
        reader.assign([TopicPartition("numbers", index, 0) for index in range(PARTITIONS)])
        askers = {node: self.enterContext(contextlib.closing(KafkaClient(node))) for node in nodes}
        commands = self.enterContext(concurrent.futures.ThreadPoolExecutor(1))
        values, epochs, leaders = [[] for _ in range(PARTITIONS)], {}, set()

        def read(most):
            for message in reader.consume(most, 0.01):
                self.assertIsNone(message.error())
                values[message.partition()].append(message.value())
            return values

        def hand_over_from_each_node():
            for number, node in enumerate(nodes, 1):
                load.continues()
                read(5)  # the rest waits in the client, where a seek would drop it
                drained = commands.submit(self.ok, "node", "drain", str(number))
                while not drained.done():
                    for part in askers[node].ask(METADATA_V7, [("numbers",)], False)["topics"][0]["parts"]:
                        self.assertGreaterEqual(part["epoch"], epochs.get((node, part["index"]), 0), part)
                        epochs[node, part["index"]] = part["epoch"]
                        leaders.add(part["leader"])
                drained.result()
                self.ok("node", "drain", str(number), "--end")
            return -1 in leaders

        wait_until(hand_over_from_each_node, "a reply falls into a hand-over")
        expected = load.finish()
        wait_until(lambda: all(got[-1:] == expected[-1:] for got in read(10_000)), "the reader is at the end")
        self.assertEqual(values, [expected] * PARTITIONS)
