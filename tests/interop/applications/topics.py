"""The checks' own client of a broker, which is Sluice or Kafka."""
import contextlib
import time
import typing

from confluent_kafka import OFFSET_BEGINNING, Consumer, KafkaError, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, ConfigResource, NewTopic

LIMIT_S = 240
PARTITIONS = 2


class Record(typing.NamedTuple):
    partition: int
    offset: int
    key: str
    value: str | None


def text(data):
    return None if data is None else data.decode(errors="backslashreplace")


class Topics:
    def __init__(self, address, login):
        """`address()` names the nodes that run."""
        self.address, self.login = address, login

    def settings(self):
        return self.login | {"bootstrap.servers": self.address(), "reconnect.backoff.ms": 50, "reconnect.backoff.max.ms": 500,
                             "topic.metadata.refresh.interval.ms": 1000, "log_level": 0, "error_cb": lambda error: None}

    def create(self, *names, policy="delete", partitions=PARTITIONS):
        admin = AdminClient(self.settings())
        wanted = [NewTopic(name, partitions, 1, config={"cleanup.policy": policy}) for name in names]
        for made in admin.create_topics(wanted, request_timeout=LIMIT_S, operation_timeout=LIMIT_S).values():
            made.result()

    def policy(self, topic):
        return self.setting(topic, "cleanup.policy")

    def setting(self, topic, name):
        admin = AdminClient(self.settings())
        [described] = admin.describe_configs([ConfigResource("topic", topic)], request_timeout=LIMIT_S).values()
        return described.result()[name].value

    def producer(self, settings=None):
        return Producer(self.settings() | {"enable.idempotence": True, "partitioner": "murmur2"} | (settings or {}))

    def consumer(self, settings=None):
        own = {"group.id": "unused", "enable.auto.commit": False, "enable.partition.eof": True, "check.crcs": True, "fetch.wait.max.ms": 10}
        return contextlib.closing(Consumer(self.settings() | own | (settings or {})))

    def read(self, topic, settings=None, start=OFFSET_BEGINNING):
        """The committed records, up to the stable offset of each partition. A missing topic has none."""
        with self.consumer(settings) as reader:
            described = reader.list_topics(timeout=LIMIT_S).topics.get(topic)
            left, records, deadline = set(described.partitions if described else ()), [], time.monotonic() + LIMIT_S
            reader.assign([TopicPartition(topic, partition, start) for partition in left])
            while left:
                assert time.monotonic() < deadline, f"the partitions {left} of {topic} have no end"
                if (message := reader.poll(1)) is None:
                    continue
                if not message.error():
                    records.append(Record(message.partition(), message.offset(), text(message.key()), text(message.value())))
                elif message.error().code() == KafkaError._PARTITION_EOF:
                    left.discard(message.partition())
                else:
                    raise KafkaException(message.error())
            return sorted(records)

    def commit(self, group, topic, records):
        """Puts the group's positions behind these records."""
        ends = {record.partition: record.offset + 1 for record in records}
        with self.consumer({"group.id": group}) as member:
            member.commit(offsets=[TopicPartition(topic, *end) for end in ends.items()], asynchronous=False)
