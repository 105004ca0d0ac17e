"""Kafka's own tools for share groups, and the examples of the manual."""
import collections
import json
import re
import shlex

import access_tools
from broker import wait_until
from builds import HERE, LIGHT_JVM, interpreter
from nodes import Load

from .trial import LIMIT_S, PARTITIONS, QUEUE, TOPIC, QueueTrial

TOOLS = "org.apache.kafka.tools."
GROUPS, CONSOLE = TOOLS + "consumer.group.ShareGroupCommand", TOOLS + "consumer.ConsoleShareConsumer"
CONFIGS = "kafka.admin.ConfigCommand"
MANUAL = HERE.parent.parent / "docs/develop/share-groups.md"


def example(beginning):
    return next(block for block in re.findall(r"```\w+\n(.*?)```", MANUAL.read_text(), re.DOTALL) if block.startswith(beginning)).replace("\\\n", "")


class Tools(QueueTrial):
    def setUp(self):
        super().setUp()
        self.machine()
        self.topic(TOPIC, "--partitions", str(PARTITIONS))

    def command(self, tool, *words):
        return ["java", *LIGHT_JVM, "-Dorg.slf4j.simpleLogger.defaultLogLevel=error", "-cp", access_tools.build(), tool,
                "--bootstrap-server", self.addresses(), *words]

    def says(self, pattern, tool, *words):
        self.assertRegex(self.output(self.command(tool, *words)), pattern)

    def test_tools_of_operators(self):
        group, lines = ("--group", QUEUE), []
        self.says("Completed", CONFIGS, *shlex.split(example("kafka-configs.sh"))[3:])
        self.says("sluice.backoff=5s,1m", CONFIGS, "--describe", *group)
        self.publish(["one", "two", "three"], partitions=1)
        console = self.program(self.command(CONSOLE, *group, "--topic", TOPIC), lines.extend)
        self.await_no_lag()
        self.says(rf"{QUEUE} +Stable", GROUPS, "--list", "--state")
        self.says(rf"{QUEUE} +Share +share", TOOLS + "GroupsCommand", "--list")
        self.says(rf"console-share-consumer .*{TOPIC}:0,1,2,3,4,5", GROUPS, "--describe", "--members", *group)
        self.says("is not EMPTY", GROUPS, "--delete", *group)
        console.terminate()
        console.wait(LIMIT_S)
        self.assertEqual(lines[-3:], ["one\n", "two\n", "three\n"])
        self.says(rf"{TOPIC} +0 +3 +0", GROUPS, "--describe", *group)
        self.says(rf"{TOPIC} +0 +0", GROUPS, "--reset-offsets", "--to-earliest", "--all-topics", "--execute", *group)
        self.says(rf"{TOPIC} +0 +0 +3", GROUPS, "--describe", *group)
        self.says("one\ntwo\nthree\n", CONSOLE, *group, "--topic", TOPIC, "--max-messages", "3", "--reject")
        self.assertIn(b"three", self.ok("queue", "peek", QUEUE, "--dead").out)
        self.says(rf"{TOPIC} +Successful", GROUPS, "--delete-offsets", "--topic", TOPIC, *group)
        self.says("was successful", GROUPS, "--delete", *group)
        self.assertNotIn(QUEUE, self.output(self.command(GROUPS, "--list")))

    def test_tools_verify_the_records_through_kills(self):
        consumed, acknowledged = set(), []

        def read(lines):
            for event in (json.loads(line) for line in lines if line.endswith("}\n")):
                jobs = [(part["partition"], offset) for part in event.get("partitions", []) for offset in part["offsets"]]
                if event["name"] == "records_consumed":
                    consumed.update(jobs)
                elif event.get("success"):
                    acknowledged.extend(jobs)

        def start(mode):
            return self.program(self.command(TOOLS + "VerifiableShareConsumer", "--topic", TOPIC, "--group-id", QUEUE,
                                             "--offset-reset-strategy", "earliest", "--acknowledgement-mode", mode), read)

        def continues():
            sent, seen = load.sent, len(acknowledged)
            wait_until(lambda: any(offset > sent for _, offset in acknowledged[seen:]), "new records are acknowledged", LIMIT_S)
        load = Load(self, self.node, TOPIC, PARTITIONS)
        for mode in ("sync", "async", "auto"):
            consumer = start(mode)
            continues()
            self.node.kill()
            self.node.start()
            continues()
            consumer.kill()
        start("sync")
        written = {(partition, offset) for offset in range(len(load.finish())) for partition in range(PARTITIONS)}
        self.await_no_lag()
        wait_until(lambda: consumed == written, "each record was consumed")
        self.assertEqual([job for job, count in collections.Counter(acknowledged).items() if count > 1], [], "acknowledged twice")

    def test_the_worker_of_the_manual(self):
        self.publish(["hello"])
        self.ok(*example("sluice queue create").split()[1:])
        lines, failing_once = [], "outcomes = [True, False]\ndef send_mail(text): return print(text.decode()) or outcomes.pop()\n"
        self.program([interpreter("python"), "-uc", failing_once + example("from confluent_kafka").replace("127.0.0.1:9092", self.addresses())], lines.extend)
        self.await_no_lag()
        wait_until(lambda: lines == ["hello\n"] * 2, "the job has run twice")
