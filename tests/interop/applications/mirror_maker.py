"""The move of docs/operate/from-kafka.md, from a real Kafka, with the page's settings and commands.

The group `billing` has no lag at the switch, and must continue exactly. The group `audit` lags, and must skip nothing.
"""
import re
import shlex

import access_tools
from builds import jars
from confluent_kafka import OFFSET_STORED
from consul_trial import free_port

from . import jvm, manual
from .connect import QUICK_WORKER
from .site import settings_of
from .topics import LIMIT_S, PARTITIONS, Topics
from .trial import BUSY_KEYS, INPUT, LATEST, Trial, by_key, producing

COPYING, SWITCH = "Copying with MirrorMaker", "The day of the switch"
OFFSETS, SYNCS, STATUS, CONFIGS = (f"mm2-{name}.kafka.internal" for name in ("offsets", "offset-syncs", "status", "configs"))
CHECKPOINTS = "kafka.checkpoints.internal"


def start_kafka(site):
    class_path = jars("4.3.1", "kafka_2.13")
    address, controller = (f"127.0.0.1:{free_port()}" for _ in range(2))
    file = site.write_settings("kafka", {
        "process.roles": "broker,controller", "node.id": 1, "log.dirs": site.directory / "kafka", "log.cleaner.dedupe.buffer.size": 2 << 20,
        "listeners": f"PLAINTEXT://{address},CONTROLLER://{controller}", "controller.listener.names": "CONTROLLER",
        "controller.quorum.bootstrap.servers": controller, "offsets.topic.replication.factor": 1, "offsets.topic.num.partitions": 1})
    site.run(*jvm.java(class_path, "kafka.tools.StorageTool"), "format", "--standalone", "--cluster-id=the-old-kafka", "-c", file)
    site.start("kafka", *jvm.java(class_path, "kafka.Kafka"), file)
    return Topics(lambda: address, {})


def install_scripts(site):
    """Maven has the classes of Kafka's tools, but not their scripts."""
    for name, class_path, main in (("connect-mirror-maker.sh", jvm.libraries("connect"), "connect.mirror.MirrorMaker"),
                                   ("kafka-consumer-groups.sh", access_tools.build(), "tools.consumer.group.ConsumerGroupCommand")):
        (site.directory / name).write_text(f'#!/bin/sh\nexec {shlex.join(jvm.java(class_path, f"org.apache.kafka.{main}"))} "$@"\n')
        (site.directory / name).chmod(0o755)


class Move:
    def __init__(self, site, exact):
        install_scripts(site)
        self.site, self.exact, self.kafka = site, exact, start_kafka(site)
        self.kafka.create(INPUT)
        self.kafka.create(LATEST, policy="compact")
        add_user, start = self.blocks(COPYING, "sh")
        self.write_settings()
        if site.shape.guarded:
            site.shell(add_user)
        self.trial = Trial(site, lambda: shlex.split(start), producing(self.kafka, INPUT, LATEST), INPUT)

    def blocks(self, heading, language):
        return [block.replace("KAFKA:9092", self.kafka.address()).replace("SLUICE:9092", self.site.address)
                for block in manual.blocks(manual.MOVE, heading, language)]

    def write_settings(self):
        plain, exactly_once = self.blocks(COPYING, "properties")
        settings = settings_of(plain + (exactly_once.replace(":8083", f":{free_port()}") if self.exact else ""))
        settings |= {prefix + name: value for name, value in QUICK_WORKER.items() for prefix in ("", "sluice.")}
        self.site.write_settings("mirror", self.site.for_this_shape(settings))

    def consume_in_kafka(self, group):
        records = self.kafka.read(INPUT)
        self.kafka.commit(group, INPUT, records)
        return by_key(records)

    def unread_in_sluice(self, group):
        return by_key(self.site.topics.read(INPUT, {"group.id": group, "auto.offset.reset": "earliest"}, OFFSET_STORED))

    def move_audit(self):
        self.audited = self.consume_in_kafka("audit")
        return len(self.site.topics.read(CHECKPOINTS)) >= 4 * PARTITIONS

    def copy(self):
        self.site.until(lambda: self.kafka.read(INPUT), "Kafka has records")
        for group in ("billing", "audit"):
            self.consume_in_kafka(group)
        self.trial.continues("at first")
        self.site.until(self.move_audit, "MirrorMaker translates several positions of each partition")
        self.trial.survive([OFFSETS, SYNCS], [STATUS, CHECKPOINTS])
        for topic in (OFFSETS, SYNCS, STATUS, CONFIGS, CHECKPOINTS, LATEST):
            assert self.site.topics.policy(topic) == "compact", topic
        self.site.sluice("topic", "alter", LATEST, "--set", "min.compaction.lag.ms=5")
        self.site.until(lambda: self.site.topics.setting(LATEST, "min.compaction.lag.ms") == "0", "MirrorMaker resets the settings of its copy")

    def switch(self):
        """It waits only for what the page's commands show."""
        site, (old_group, copied, new_group) = self.site, self.blocks(SWITCH, "sh")
        site.until(lambda: self.consume_in_kafka("billing") == self.trial.feed.sent, "the producers have stopped")
        ends = re.findall(rf"(?m)^billing +{INPUT} +(\d+) +\d+ +(\d+) +0 ", site.shell(old_group))
        assert len(ends) == PARTITIONS, ends
        for topic in (INPUT, LATEST):
            for partition, end in ends:
                line = rf'"partition":{partition},"topic":"{topic}".*"offset":{int(end) - 1}\}}'
                site.until(lambda: re.search(line, site.shell(copied)), f"MirrorMaker has copied {topic}/{partition}")
        site.until(lambda: re.search(r"(?m)^lag +0 records", site.shell(f"{new_group.strip()} || true")), "the group has no lag in Sluice")
        site.kill("application")
        site.kill("kafka")

    def check(self):
        self.trial.check_output(INPUT, self.exact)
        self.trial.check_last_values(LATEST)
        unread = self.unread_in_sluice("audit")
        for key in BUSY_KEYS:
            assert {*self.audited[key], *unread[key]} == set(self.trial.feed.sent[key]), f"audit skips records of {key}"
        assert unread != self.trial.values(INPUT), "audit has no positions"
        producer = self.site.topics.producer()
        for key in BUSY_KEYS:
            producer.produce(INPUT, "-1", key)
        assert producer.flush(LIMIT_S) == 0
        unread = self.unread_in_sluice("billing")
        assert unread == dict.fromkeys(BUSY_KEYS, [-1]), f"billing continues with {unread}"


def run(site, exact):
    move = Move(site, exact)
    move.copy()
    move.switch()
    move.check()
