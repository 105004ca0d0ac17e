"""Two workers of one client go through all outcomes, and through the death of each of three nodes.

A worker gets the addresses, the queue and the topic. It rejects a job whose value begins with `bad`, and releases `flaky` at its
first attempt. If it can, it renews `long` once. It accepts the rest, and closes at SIGTERM. It prints these lines:

    polled                          a poll has returned
    ran PARTITION VALUE ATTEMPT
    confirmed PARTITION             the broker has confirmed this poll's acknowledgements there
"""
import collections
import time

from broker import wait_until
from builds import BUILD, HERE, LIGHT_JVM, go_program, interpreter, jars, newest_librdkafka, prepare, tool
from nodes import Load

from .trial import LIMIT_S, PARTITIONS, QUEUE, TOPIC, QueueTrial

DELAYED = 2500  # enough to move into the spool


def java_worker(mode):
    classes = BUILD / "java" / "share-worker"
    prepare([tool("javac", "a JDK 17"), *(f"-J{flag}" for flag in LIGHT_JVM), "-d", classes, "-cp", jars("4.3.1"), HERE / "queues" / "Worker.java"])
    return ["java", *LIGHT_JVM, "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", f"-Dmode={mode}", "-cp", f"{classes}:{jars('4.3.1')}", "Worker"]


def c_worker():
    library, program = newest_librdkafka(), BUILD / "share-worker"
    prepare([tool("cc", "a C compiler"), "-Wall", "-Wextra", "-Werror", HERE / "queues" / "worker.c", library, f"-Wl,-rpath,{library.parent}", "-o", program])
    return [program]


class Failover(QueueTrial):
    def read(self, lines):
        polled = collections.defaultdict(list)
        for event, *words in (line.split() for line in lines if line.endswith("\n")):
            if event == "polled":
                polled.clear()
            elif event == "ran":
                partition, value, attempt = words
                self.ran.add((int(partition), value))
                polled[partition].append((int(partition), value, int(attempt)))
            else:
                self.confirmed.extend(polled.pop(words[0], []))

    def outcomes(self):
        """The delayed jobs are due against the order of their offsets. Java's client skips records that come in that order."""
        values = ["long", *(f"{kind}-{nth}" for nth in range(20) for kind in ("good", "flaky", "bad", "fine", "well"))]
        delayed, due_ms = [f"later-{nth}" for nth in range(DELAYED)], int(time.time() * 1000) + 4000
        self.publish(delayed, lambda nth: {"sluice-due": str(due_ms - nth // 5)}, partitions=1)
        self.publish(values)
        expected = [(value, 1) for value in values + delayed] + [(value, 2) for value in values if value.startswith("flaky")]
        try:
            wait_until(lambda: len(self.confirmed) >= len(expected), "all outcomes are confirmed", LIMIT_S)
        except AssertionError as error:
            missing, ran = sorted(set(expected) - {job[1:] for job in self.confirmed}), {value for _, value in self.ran}
            self.fail(f"{error}. {len(missing)} are missing, such as {missing[:5]}; {sum(value in ran for value, _ in missing)} of them have run")
        self.assertCountEqual([job[1:] for job in self.confirmed], expected)
        self.confirmed.clear()

    def continues(self, load, what):
        load.continues()
        sent, seen = load.sent, len(self.confirmed)
        wait_until(lambda: len({partition for partition, value, _ in self.confirmed[seen:] if int(value) > sent}) == PARTITIONS,
                   f"new jobs of all partitions are confirmed {what}", LIMIT_S)

    def scenario(self, command):
        self.ran, self.confirmed = set(), []
        self.machine()
        nodes = self.grow()
        # outcomes() expects each acknowledgement to be confirmed, but one that meets a change of leader fails.
        wait_until(lambda: len({node["leads"] for node in self.status(self.node)["nodes"]}) == 1, "each node leads its share", LIMIT_S)
        self.topic(TOPIC, "--partitions", str(PARTITIONS))
        self.ok("queue", "create", QUEUE, "--topic", TOPIC)
        first, second = (self.program([*command, self.addresses(), QUEUE, TOPIC], self.read) for _ in range(2))
        self.outcomes()
        load = Load(self, self.node, TOPIC, PARTITIONS)
        self.continues(load, "at first")
        for node, end in [*((node, node.kill) for node in nodes), (nodes[0], nodes[0].terminate)]:
            end()
            self.continues(load, f"without {node.directory.name}")
            node.start()
            self.await_whole(*nodes)
        first.kill()
        self.continues(load, "after the death of a worker")
        written = {(partition, value.decode()) for value in load.finish() for partition in range(PARTITIONS)}
        self.await_no_lag()
        second.terminate()
        self.assertIn(second.wait(LIMIT_S), (0, 143))  # a JVM reports the signal
        wait_until(lambda: written <= self.ran, "each job has run")
        self.assertEqual([job for job, count in collections.Counter(job[:2] for job in self.confirmed).items() if count > 1], [], "confirmed twice")
        self.assertEqual([queue["dead"] for queue in self.ok("queue", "list", "--output", "json").json()], [20])

    def test_java(self):
        self.scenario(java_worker("batch_optimized"))

    def test_java_with_a_strict_limit(self):
        self.scenario(java_worker("record_limit"))

    def test_librdkafka(self):
        self.scenario(c_worker())

    def test_confluent_kafka(self):
        self.scenario([interpreter("python"), "-u", HERE / "queues" / "worker.py"])

    def test_franz_go(self):
        self.scenario([go_program("share_worker")])
