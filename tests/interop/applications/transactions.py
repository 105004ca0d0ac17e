"""Clients of both versions of the protocol write transactions side by side, and Kafka's tool looks at transactions.

A writer takes an address, a topic and its transactional id. It reads lines, and prints each one when it has done it. A number
begins a transaction, and writes that number to both partitions with the id as its key. `commit` and `abort` end it.
"""
import access_tools
from builds import HERE, go_program, interpreter, java_program, node_folder
from confluent_kafka import KafkaError, KafkaException

from . import jvm
from .topics import LIMIT_S, PARTITIONS
from .trial import by_key

TOPIC, ROUNDS = "ledger", 9
WITH_V2 = {"java-4", "franz"}


def table(site, *words):
    """Runs kafka-transactions.sh, and returns its rows."""
    printed = site.run(*jvm.java(access_tools.build(), "org.apache.kafka.tools.TransactionsCommand"), "--bootstrap-server", site.address, *words)
    lines = [[cell.strip() for cell in line.split("\t")] for line in printed.splitlines()]
    return [dict(zip(lines[0], line)) for line in lines[1:]]


def producers(site):
    return {row["ProducerId"]: row for row in table(site, "describe-producers", "--topic", TOPIC, "--partition", "0")}


class Writers:
    def __init__(self, site):
        self.site, self.rounds = site, 0
        address = site.address
        commands = {"librdkafka": [interpreter("python"), "-B", HERE / "python/writer.py", address],
                    "java-3": [*java_program("3.9.2", "error"), address, "writer"], "java-4": [*java_program("4.3.1", "error"), address, "writer"],
                    "franz": [go_program(), address, "writer"], "sarama": [go_program(), address, "writer"],
                    "kafkajs": ["node", node_folder("js-kafkajs", only="kafkajs") / "writer.js", address]}
        self.processes = {name: site.start(name, *command, TOPIC, name) for name, command in commands.items()}
        self.committed = {name: [] for name in commands}

    def tell(self, lines):
        for name, line in lines.items():
            self.processes[name].stdin.write(f"{line}\n".encode())
        for name, line in lines.items():
            self.site.until(lambda: self.site.output(name)[-1:] == [line], f"{name} has done '{line}' in round {self.rounds}", poll_s=0.05)

    def begin(self):
        self.rounds += 1
        self.tell(dict.fromkeys(self.processes, str(self.rounds)))
        assert all(record.value != str(self.rounds) for record in self.site.topics.read(TOPIC)), "an open transaction is visible"

    def end(self):
        """Each writer aborts each third transaction, while its neighbours commit."""
        ends = {name: "commit" if (self.rounds + nth) % 3 else "abort" for nth, name in enumerate(self.processes)}
        self.tell(ends)
        for name, end in ends.items():
            self.committed[name] += [self.rounds] if end == "commit" else []

    def next_round(self, _when=""):
        self.end()
        self.begin()


def writers(site):
    site.topics.create(TOPIC)
    everybody = Writers(site)
    everybody.begin()
    for _ in range(ROUNDS):
        everybody.next_round()
    site.kill_each_node(everybody.next_round)  # each writer has an open transaction at each kill
    everybody.end()
    expected = {name: numbers * PARTITIONS for name, numbers in everybody.committed.items()}
    site.until(lambda: by_key(site.topics.read(TOPIC)) == expected, f"the committed records are {expected}")
    known = producers(site)
    epochs = {row["TransactionalId"]: int(known[row["ProducerId"]]["ProducerEpoch"]) for row in table(site, "list")}
    assert {name for name, epoch in epochs.items() if epoch >= ROUNDS} == WITH_V2, f"only v2 raises the epoch at each end: {epochs}"


def begin(site, name):
    producer = site.topics.producer({"transactional.id": name, "transaction.timeout.ms": 900_000})
    producer.init_transactions(LIMIT_S)
    producer.begin_transaction()
    producer.produce(TOPIC, "1", name, partition=0)
    assert producer.flush(LIMIT_S) == 0
    return producer


def tool(site):
    site.topics.create(TOPIC)
    stuck = begin(site, "stuck")
    begin(site, "done").commit_transaction(LIMIT_S)
    site.kill_each_node(lambda when: None)
    assert site.topics.read(TOPIC) == []

    states = {"stuck": "Ongoing", "done": "CompleteCommit"}
    site.until(lambda: {row["TransactionalId"]: row["TransactionState"] for row in table(site, "list")} == states, f"the list has {states}")
    assert [row["TransactionalId"] for row in table(site, "list", "--transactional-id-pattern", "st.*", "--duration-filter", "1")] == ["stuck"]
    [row] = table(site, "describe", "--transactional-id", "stuck")
    assert (row["TransactionState"], row["TransactionTimeoutMs"], row["TopicPartitions"]) == ("Ongoing", "900000", f"{TOPIC}-0"), row
    starts = {number == row["ProducerId"]: each["CurrentTransactionStartOffset"] for number, each in producers(site).items()}
    assert starts == {True: "0", False: "None"}, starts
    # With this timeout the tool suspects each open transaction, and asks its coordinator.
    assert table(site, "find-hanging", "--topic", TOPIC, "--max-transaction-timeout", "0") == []

    table(site, "forceTerminateTransaction", "--transactionalId", "stuck")
    site.until(lambda: by_key(site.topics.read(TOPIC)) == {"done": [1]}, "readers pass the aborted transaction")
    try:
        stuck.commit_transaction(LIMIT_S)
    except KafkaException as error:
        assert error.args[0].code() == KafkaError._FENCED, error
    else:
        raise AssertionError("the owner has committed a terminated transaction")
