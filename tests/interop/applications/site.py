"""The brokers of one check, and the programs beside them. All listen on loopback, and end with the Site."""
import contextlib
import itertools
import json
import os
import re
import shutil
import subprocess
import time
import typing

import broker
from cli import binary
from consul_trial import free_port
from nodes import PEER_PORT, probe

from . import manual
from .topics import LIMIT_S, Topics

POLL_S = 0.6
EAGER = ("max.compaction.lag.ms=1000", "min.cleanable.dirty.ratio=0.01")
PASSES = re.compile(r"^sluice_compaction_passes_total\S* (\S+)$", re.MULTILINE)
NETWORKS = itertools.cycle(range(1, 255))  # the sites of one process run side by side


class Shape(typing.NamedTuple):
    name: str
    nodes: int
    guarded: bool = False


ONE, GUARDED, THREE = Shape("one-node", 1), Shape("one-guarded-node", 1, guarded=True), Shape("three-nodes", 3)


def settings_of(text):
    return dict(line.split("=", 1) for line in text.splitlines() if line and not line.startswith("#"))


class Site:
    def __init__(self, shape):
        self.shape, self.nodes, self.programs = shape, [], {}

    def __enter__(self):
        self.directory = broker.scratch_directory()
        self.environment = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
        self.environment["PATH"] = f"{self.directory}:{os.path.dirname(binary())}:{os.environ['PATH']}"
        with contextlib.ExitStack() as ends:
            if not os.environ.get("SLUICE_KEEP_FILES"):
                ends.callback(shutil.rmtree, self.directory, ignore_errors=True)
            self.start_nodes(ends)
            self.topics = Topics(lambda: self.address, self.add_administrator() if self.shape.guarded else {})
            self.ends = ends.pop_all()
        return self

    def __exit__(self, *_):
        self.ends.close()

    def start_nodes(self, ends):
        network = f"127.{next(NETWORKS)}.{os.getpid() % 256}"
        for nth in range(1, self.shape.nodes + 1):
            node = broker.Broker(self.directory / f"node-{nth}", settings={
                "kafka.advertise": "127.0.0.1", "peer.listen": f"{network}.{nth}:{PEER_PORT}", "http.listen": "", "dns.listen": "",
                "metrics.listen": "127.0.0.1:0", "cluster.hand_back_ms": 200, "log.retention_check_ms": 500, "loop.spin_us": 0,
                "auth.new_directory": "guarded" if self.shape.guarded else "open"})
            node.port, node.native_port = free_port(), free_port()
            node.directory.mkdir()
            ends.callback(node.kill)
            self.nodes.append(node.start())
        first = self.nodes[0]
        self.environment["SLUICE_BROKER"] = str(first.data) if self.shape.guarded else f"127.0.0.1:{first.native_port}"
        for node in self.nodes[1:]:
            self.sluice("cluster", "join", "--broker", node.data, given=self.sluice("cluster", "invite", "--broker", first.data))
        self.await_whole()

    def add_administrator(self):
        """Returns the cheapest login, because the checks connect often."""
        secret = json.loads(self.sluice("auth", "user", "add", "tester", "--admin", "--format", "json"))["secret"]
        return {"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "PLAIN", "sasl.username": "tester", "sasl.password": secret}

    @property
    def address(self):
        return ",".join(node.address for node in self.nodes if node.running)

    def await_whole(self):
        for node in self.nodes if len(self.nodes) > 1 else []:
            self.sluice("cluster", "status", "--wait", "--broker", node.data)

    def run(self, *command, given=""):
        done = subprocess.run(command, input=given, capture_output=True, text=True, timeout=2 * LIMIT_S, cwd=self.directory, env=self.environment)
        assert done.returncode == 0, f"{command} ended with {done.returncode}: {done.stdout[-2000:]}{done.stderr[-2000:]}"
        return done.stdout

    def shell(self, script):
        return self.run("bash", "-e", "-o", "pipefail", "-c", script)

    def sluice(self, *words, given=""):
        return self.run("sluice", *words, "--timeout", str(LIMIT_S), given=given)

    def settings(self, heading):
        """The settings that the manual has under this heading. On a guarded node its commands add a user, and print the login."""
        text = "".join(manual.blocks(manual.APPLICATIONS, heading, "properties"))
        if self.shape.guarded:
            text += self.shell(*manual.blocks(manual.APPLICATIONS, heading, "sh"))
        return self.for_this_shape(settings_of(text)) | {"bootstrap.servers": self.address}

    def for_this_shape(self, settings):
        return {name: self.shape.nodes if name.endswith("replication.factor") else value for name, value in settings.items()}

    def write_settings(self, name, settings):
        path = self.directory / f"{name}.properties"
        path.write_text("".join(f"{name}={value}\n" for name, value in settings.items()))
        return path

    def start(self, name, *command):
        """The program must run until kill(). Its output goes to NAME.out, and its errors go to NAME.log."""
        with open(self.directory / f"{name}.out", "ab") as out, open(self.directory / f"{name}.log", "ab") as log:
            self.programs[name] = subprocess.Popen(["setpriv", "--pdeathsig=KILL", *command], stdin=subprocess.PIPE, stdout=out, stderr=log,
                                                   bufsize=0, cwd=self.directory, env=self.environment)
        self.ends.callback(self.kill, name)
        return self.programs[name]

    def output(self, name):
        """The whole lines that the program has printed."""
        return (self.directory / f"{name}.out").read_text().split("\n")[:-1]

    def kill(self, name):
        if process := self.programs.pop(name, None):
            process.kill()
            process.communicate()

    def until(self, condition, what, poll_s=POLL_S):
        """Returns the condition's first true value. It fails at once if a program or a node ends by itself."""
        deadline = time.monotonic() + LIMIT_S
        while not (value := condition()):
            for name, process in (self.programs | {node.directory.name: node.process for node in self.nodes if node.process}).items():
                assert process.poll() is None, f"{name} ended with {process.returncode}, before: {what}"
            assert time.monotonic() < deadline, f"not within {LIMIT_S} s: {what}"
            time.sleep(poll_s)
        return value

    def kill_each_node(self, continues):
        """So each leader and each coordinator dies. In a cluster the work must continue without the node."""
        for node in self.nodes:
            node.kill()
            if len(self.nodes) > 1:
                continues(f"without {node.directory.name}")
            node.start()
            self.await_whole()
        continues("after the kill of each node")

    def hasten_compaction(self, *topics):
        for topic in topics:
            self.sluice("topic", "alter", topic, *(word for setting in EAGER for word in ("--set", setting)))

    def passes(self):
        return [sum(map(float, PASSES.findall(probe(node.metrics_address, "/metrics")[1]))) for node in self.nodes]

    def compact(self, *topics):
        """Returns when each topic has lost a committed record, and each node has counted another pass."""
        def places(topic):
            return {(record.partition, record.offset) for record in self.topics.read(topic)}

        def has_lost(topic):
            present = places(topic)
            seen[topic] |= present
            return seen[topic] != present

        before, seen = self.passes(), {topic: places(topic) for topic in topics}
        self.hasten_compaction(*topics)
        for topic in topics:
            self.until(lambda: has_lost(topic), f"a pass removes records of {topic}")
        self.until(lambda: all(now > then for now, then in zip(self.passes(), before)), "each node counts a pass")

    def check_nodes(self):
        for node in self.nodes:
            # A JVM that starts on a busy machine can be too slow for its first login.
            closed = [line for line in node.log_lines("closing the Kafka connection") if "has not logged in within" not in line]
            assert not closed, closed
        if self.shape.guarded:
            denials = json.loads(self.sluice("auth", "status", "--output", "json"))["denials"]
            assert not denials, f"the manual's rights are not enough: {denials}"

    def said(self):
        """The ends of all logs, without the frames of Java's stacks."""
        logs = [*self.directory.glob("*.log"), *(node.log_path for node in self.nodes)]
        return "\n".join(f"--- {path}\n" + re.sub(r"(?m)^\tat .*\n", "", path.read_text(errors="replace"))[-2500:] for path in logs if path.stat().st_size)
