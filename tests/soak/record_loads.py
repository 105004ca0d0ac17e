"""The soak's loads of records: Kafka's clients, the native ones, transactions, jobs, memory topics, keys, and topics that come and go."""
import contextlib
import itertools
import json
import subprocess

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition
from ledger import Received, Register, Sent
from loads import Load, value_of

PARTITIONS = 6


class KafkaRecords(Load):
    """An idempotent producer and a consumer group."""

    pause_s = 0.05

    def __init__(self, clients):
        super().__init__(clients)
        self.site.must("topic", "create", "soak.kafka", "--partitions", PARTITIONS)
        self.sent, self.producer = Sent(), Producer(self.site.kafka_settings() | {"enable.idempotence": True})
        self.reader = self.add_reader(Received("Kafka's group", self.sent, stride=PARTITIONS), "soak.kafka")
        clients.in_background(self.name, self.consume)

    def delivered(self, error, message):
        assert not error, error
        self.sent.acknowledged.add(int(message.value()))

    def step(self):
        if len(self.producer) < 1000:
            for number in self.sent.take(PARTITIONS):
                self.producer.produce("soak.kafka", value_of(number), partition=number % PARTITIONS, on_delivery=self.delivered)
        return self.producer.poll(0) > 0 and len(self.producer) < 500

    def is_idle(self):
        return self.producer.flush(0.1) == 0

    def consume(self):
        consumer = Consumer(self.site.kafka_settings() | {"group.id": "soak.kafka", "auto.offset.reset": "earliest", "session.timeout.ms": 20_000})
        consumer.subscribe(["soak.kafka"])
        while not self.clients.over.is_set():
            for message in consumer.consume(1000, 0.2):
                if not message.error():
                    self.reader.add(int(message.value()), (message.partition(), message.offset()))


class Transactions(Load):
    """Copies Kafka's records exactly once, although it aborts every fifth transaction. After an error it begins anew, like a restarted program."""

    pause_s = 0.5

    def __init__(self, clients):
        super().__init__(clients)
        self.site.must("topic", "create", "soak.copies", "--partitions", PARTITIONS)
        self.reader = self.add_reader(Received("the reader of transactions", clients.loads[KafkaRecords].sent, stride=PARTITIONS), "soak.copies")
        self.follow_topic(self.reader, "soak.copies")
        self.numbers, self.commits, self.seen = itertools.count(), 0, 0
        self.unread = [0] * PARTITIONS  # the first offsets that no consumer has returned
        clients.in_background(self.name, self.keep_copying)

    def step(self):
        seen, self.seen = self.seen, self.commits
        return self.commits > seen

    def keep_copying(self):
        settings = self.site.kafka_settings()
        while not self.clients.over.wait(0.5):
            producer = Producer(settings | {"transactional.id": "soak.copier", "transaction.timeout.ms": 20_000})
            consumer = Consumer(settings | {"group.id": "soak.copier", "auto.offset.reset": "earliest", "enable.auto.commit": False})
            with contextlib.closing(consumer):
                try:
                    producer.init_transactions(20)
                    consumer.assign([TopicPartition("soak.kafka", partition) for partition in range(PARTITIONS)])
                    while not self.clients.over.is_set():
                        self.copy(producer, consumer)
                except KafkaException as error:
                    self.trouble = str(error)

    def copy(self, producer, consumer):
        messages = [message for message in consumer.consume(2000, 1) if not message.error()]
        for message in messages:
            partition, offset = message.partition(), message.offset()
            assert offset <= self.unread[partition], f"the copier's consumer has skipped from {self.unread[partition]} to {offset} in partition {partition}"
            self.unread[partition] = max(self.unread[partition], offset + 1)
        ends = {message.partition(): message.offset() + 1 for message in messages}
        while messages:
            producer.begin_transaction()
            for message in messages:
                producer.produce("soak.copies", message.value(), partition=message.partition())
            producer.send_offsets_to_transaction([TopicPartition("soak.kafka", *end) for end in ends.items()], consumer.consumer_group_metadata(), 20)
            if next(self.numbers) % 5 != 0:
                producer.commit_transaction(20)
                self.commits += 1
                return
            producer.flush(20)
            producer.abort_transaction(20)


class NativeRecords(Load):
    """The group's member is a program of the earlier release, and stays so."""

    def __init__(self, clients):
        super().__init__(clients)
        self.site.must("topic", "create", "soak.native", "--partitions", 3)
        self.sent = Sent()
        # A command that has given up may still have its records stored after those of the next one.
        reader = self.add_reader(Received("the native group", self.sent, ordered=False), "soak.native")
        self.follow_topic(reader, "soak.native", "--group", "soak.native", program=self.site.released / "sluice")

    def step(self):
        return self.produce(self.sent, "soak.native", "--compression", "zstd")


class Jobs(Load):
    """A queue keeps the order of each key. Some jobs are delayed, and some fail at their first attempt."""

    def __init__(self, clients):
        super().__init__(clients)
        self.site.must("topic", "create", "soak.jobs", "--partitions", 2)
        self.site.must("queue", "create", "soak.jobs", "--topic", "soak.jobs", "per_key=1", "backoff=1s", "attempts=0", "lease=10s")
        self.sent = Sent()
        reader = self.add_reader(Received("the worker", self.sent, ordered=False))
        script = 'read -r number; [ $((number % 7)) != 0 ] || [ "$SLUICE_ATTEMPT" != 1 ] || exit 1; echo "$number"'
        self.follow(["work", "soak.jobs", "--queue", "soak.jobs", "--parallel", "3", "--", "sh", "-c", script], lambda line: reader.add(int(line)))

    def step(self):
        return self.produce(self.sent, "soak.jobs", *["--delay", "3s"] * (self.sent.count % 5 == 0), count=4)


class MemoryTopic(Load):
    def __init__(self, clients):
        super().__init__(clients)
        self.site.must("topic", "create", "soak.memory", "--set", "storage=memory", "--set", "retention.bytes=1048576")
        self.sent = Sent()
        reader = self.add_reader(Received("the reader of the memory topic", self.sent, lossy=True))
        self.follow(["tail", "soak.memory", "--format", "%v\\n"], lambda line: reader.add(int(line)))

    def step(self):
        return self.produce(self.sent, "soak.memory")


class Keys(Load):
    """Counts with conditional writes in a compacted topic. A revision that is used up must not work again."""

    def __init__(self, clients):
        super().__init__(clients)
        self.site.must("topic", "create", "soak.keys", "--compact")
        self.site.must("kv", "put", "soak.keys", "counter", "0")
        self.register = Register("the key")

    def read(self):
        if (printed := self.call("kv", "get", "soak.keys", "counter", "-o", "json")) is None:
            return None
        self.register.read(int(json.loads(printed)["value"]))
        return json.loads(printed)["revision"]

    def step(self):
        if (revision := self.read()) is None:
            return False
        number = self.register.take()
        if self.call("kv", "put", "soak.keys", "counter", number, "--if-revision", revision) is None:
            return False
        self.register.acknowledge(number)
        assert self.site.call("kv", "put", "soak.keys", "counter", "0", "--if-revision", revision).returncode != 0, "a revision has worked twice"
        return True

    def check_restored(self):
        assert self.read() is not None, self.trouble


class Churn(Load):
    """Topics come and go, and a subscriber reads nothing until it is killed."""

    pause_s = 5

    def __init__(self, clients):
        super().__init__(clients)
        self.numbers, self.left, self.stalled = itertools.count(), [], None

    def step(self):
        if self.stalled:
            self.clients.processes.remove(self.stalled)
            self.stalled.kill()
            self.stalled.communicate()
        self.stalled = self.clients.spawn([self.site.program, "tail", "soak.kafka", "--from", "start"], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        self.left = [topic for topic in self.left if self.call("topic", "delete", topic, "--yes", "--if-exists") is None]
        self.left.append(topic := f"soak.short.{next(self.numbers)}")
        if self.call("topic", "create", topic, "--partitions", 3) is None or self.call("produce", topic, given=b"a\nb\nc\n") is None:
            return False
        read = self.call("consume", topic)
        assert read is None or sorted(read.split()) == [b"a", b"b", b"c"], f"{topic} has {read}"
        return read is not None
