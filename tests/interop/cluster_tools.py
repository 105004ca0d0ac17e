"""Kafka 4.3.1's tools against three guarded nodes. Each check runs while a node is dead, and asks the other two in turn."""
import itertools
import json
import subprocess

import broker
from access_clients import Login, java_settings, properties
from access_tools import ACLS, CONFIGS, PACKAGE, same, says
from builds import LIGHT_JVM
from cluster_site import LIMIT_S, Site, as_router, output

TOPICS, GROUPS, ELECTION = PACKAGE + "TopicCommand", PACKAGE + "consumer.group.ConsumerGroupCommand", PACKAGE + "LeaderElectionCommand"
PRODUCER, CONSUMER = PACKAGE + "VerifiableProducer", PACKAGE + "VerifiableConsumer"
RECORDS = 2000


class Tools:
    def __init__(self, site, class_path):
        self.site, self.class_path, self.settings = site, class_path, site.directory / "anna.properties"
        self.secret = site.secret("anna", "--admin")
        self.settings.write_text(properties(java_settings(Login("", "SCRAM-SHA-512", "anna", self.secret, str(site.ca)))))
        self.nodes = itertools.cycle(site.hosts)

    def command(self, tool, words, asked=()):
        asked = asked or [next(node for node in self.nodes if node.running)]
        return ["java", *LIGHT_JVM, "-Dorg.slf4j.simpleLogger.defaultLogLevel=error", "-cp", self.class_path, tool,
                "--bootstrap-server", ",".join(f"{node.name}:9092" for node in asked), "--command-config", self.settings, *words.split()]

    def run(self, tool, words):
        return output(self.command(tool, words))


def topics(tools):
    tools.run(TOPICS, "--create --topic t --partitions 2 --replication-factor 3 --config min.insync.replicas=2")
    tools.run(TOPICS, "--alter --topic t --partitions 8")
    says(tools.run(TOPICS, "--describe --topic t"), "PartitionCount: 8", "ReplicationFactor: 3", "min.insync.replicas=2")
    same(tools.run(TOPICS, "--describe --topic t --under-replicated-partitions").count("Partition: "), 8)
    same(tools.run(TOPICS, "--describe --topic t --unavailable-partitions").strip(), "")
    tools.run(TOPICS, "--delete --topic t")
    same("t" in tools.run(TOPICS, "--list").split(), False)


def configs(tools):
    tools.run(TOPICS, "--create --topic c")
    tools.run(CONFIGS, "--alter --topic c --add-config retention.ms=3600000")
    says(tools.run(CONFIGS, "--describe --topic c"), "retention.ms=3600000")
    tools.run(CONFIGS, "--alter --user carl --add-config producer_byte_rate=1048576")
    says(tools.run(CONFIGS, "--describe --user carl"), "producer_byte_rate=1048576")


def live_settings(tools):
    tools.run(TOPICS, "--create --topic d")
    tools.run(CONFIGS, "--alter --broker-defaults --add-config message.max.bytes=2000000")
    says(tools.run(CONFIGS, "--describe --broker-defaults"), "message.max.bytes=2000000")
    says(tools.run(CONFIGS, "--describe --topic d --all"), "max.message.bytes=2000000")
    tools.run(CONFIGS, "--alter --broker-defaults --delete-config message.max.bytes")
    node = next(nth + 1 for nth, node in enumerate(tools.site.nodes) if node.running)
    tools.run(CONFIGS, f"--alter --broker-logger {node} --add-config root=DEBUG")
    says(tools.run(CONFIGS, f"--describe --broker-logger {node}"), "root=DEBUG")
    tools.run(CONFIGS, f"--alter --broker-logger {node} --delete-config root")


def quorum(tools):
    says(tools.run(PACKAGE + "FeatureCommand", "describe"), "group.version", "sluice.level")
    says(tools.run(PACKAGE + "MetadataQuorumCommand", "describe --status"), "LeaderId:", '"id": 3')
    same(tools.run(PACKAGE + "MetadataQuorumCommand", "describe --replication").count("Follower"), 2)


def acls(tools):
    tools.run(ACLS, "--add --allow-principal User:carl --operation Read --topic payments")
    says(tools.run(ACLS, "--list"), "User:carl")
    tools.run(ACLS, "--remove --force --topic payments")
    same("User:carl" in tools.run(ACLS, "--list"), False)


def groups(tools):
    tools.run(TOPICS, "--create --topic g --partitions 8")
    tools.run(PRODUCER, "--topic g --max-messages 16 --repeating-keys 16")
    for group in ("one", "two", "three"):
        tools.run(GROUPS, f"--group {group} --reset-offsets --topic g --to-latest --execute")
    same({"one", "two", "three"} - set(tools.run(GROUPS, "--list").split()), set())
    rows = [line.split() for line in tools.run(GROUPS, "--describe --group two").splitlines() if line.startswith("two ")]
    same((sum(int(row[3]) for row in rows), {row[5] for row in rows}), (16, {"0"}))
    says(tools.run(GROUPS, "--delete-offsets --group one --topic g"), "Successful")
    says(tools.run(GROUPS, "--delete --group two --group three"), "successful")


def leader_election(tools):
    """Nodes get nothing back by themselves here."""
    site = tools.site
    tools.run(TOPICS, "--create --topic e --partitions 8")
    said = subprocess.run(tools.command(ELECTION, "--election-type preferred --all-topic-partitions"), capture_output=True, text=True, timeout=LIMIT_S)
    says(said.stdout + said.stderr, "is down, behind")
    dead = next(node for node in site.nodes if not node.running)
    dead.start()
    site.await_whole()
    says(tools.run(ELECTION, "--election-type preferred --all-topic-partitions"), "Successfully completed")

    def preferred_leaders():
        lines = [line.split() for line in tools.run(TOPICS, "--describe --topic e").splitlines() if "Leader: " in line]
        return sum(line[line.index("Leader:") + 1] == line[line.index("Replicas:") + 1][0] for line in lines)
    broker.wait_until(lambda: preferred_leaders() == 8, "the hand-overs that the election has begun are complete")
    dead.kill()


def verifiable(tools):
    """A second node dies in mid stream, after the first one is back. The producer repeats no record that has failed."""
    site = tools.site
    tools.run(TOPICS, "--create --topic v --partitions 8")
    dead = next(node for node in site.nodes if not node.running)
    other = next(node for node in site.nodes if node.running)
    # The second node can die before the consumer has its first metadata, so the consumer needs further addresses.
    commands = (tools.command(PRODUCER, f"--topic v --max-messages {RECORDS} --throughput 200 --repeating-keys 64"),
                tools.command(CONSUMER, "--topic v --group-id v --verbose", asked=site.nodes))
    with open(site.directory / "consumed", "w") as consumed, open(site.directory / "verifiable.log", "w") as log:
        producer = broker.spawn(list(map(str, commands[0])), log)
        consumer = subprocess.Popen(["setpriv", "--pdeathsig=KILL", *commands[1]], stdout=consumed, stderr=log)
    acknowledged = set()
    for event in map(json.loads, producer.stdout):
        if event["name"] == "producer_send_success":
            acknowledged.add(event["value"])
            if len(acknowledged) == RECORDS // 10:
                dead.start()
                site.await_whole()
                other.kill()

    def read():
        lines = (site.directory / "consumed").read_text().split("\n")[:-1]
        return [event["value"] for event in map(json.loads, lines) if event["name"] == "record_data"]
    same((producer.wait(LIMIT_S), len(acknowledged) > RECORDS // 2), (0, True))
    broker.wait_until(lambda: acknowledged <= set(read()), "all acknowledged records are consumed")
    consumer.kill()
    same(len(read()), len(set(read())))
    other.start()
    site.await_whole()
    dead.kill()


CHECKS = [topics, configs, acls, groups, leader_election, verifiable, live_settings, quorum]


def run(class_path, checks):
    """Returns {name of a check: problems}."""
    def trial():
        problems = {}
        with Site(**{"auth.new_directory": "guarded", "cluster.hand_back_ms": "86400000"}) as site:
            site.join()
            tools = Tools(site, class_path)
            for check, (nth, node) in zip(checks, itertools.cycle(enumerate(site.nodes))):
                with site.killed(node):
                    broker.wait_until(lambda: '"down"' in status_at(site, nth - 1), "the node is down")  # noqa: B023
                    try:
                        check(tools)
                        problems[check.__name__] = []
                    except AssertionError as error:
                        if node.running:  # some checks start it for a while
                            node.kill()
                        return problems | {check.__name__: [str(error), site.said()]}
                site.await_whole()
        return problems
    return as_router(trial)


def status_at(site, nth):
    """The status, once it has no group without a leader."""
    done = subprocess.run([site.program, "--broker", site.nodes[nth].data, "cluster", "status", "-o", "json"], capture_output=True, text=True)
    return done.stdout if done.returncode == 3 else ""
