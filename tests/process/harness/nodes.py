"""A test case with several real nodes, and a producer that writes while they come and go."""
import http.client
import os
import random
import shutil
import signal
import threading

import clients
from broker import BrokerTest, wait_until
from cli import LIMIT_S, CliTest
from confluent_kafka import Producer

PEER_PORT = 4152
NOT_WHOLE, NOT_SERVED = 3, 4


def probe(address, path):
    """Returns the status and the text of a GET, or None if nothing listens."""
    connection = http.client.HTTPConnection(address, timeout=LIMIT_S)
    try:
        connection.request("GET", path)
        response = connection.getresponse()
        return response.status, response.read().decode()
    except ConnectionError:
        return None
    finally:
        connection.close()


def copy_data(node):
    """Copies the data directory of a stopped node, and returns the copy."""
    return shutil.copytree(node.data, node.directory / "copy", ignore=shutil.ignore_patterns("*.sock"))


def return_to(node, copy):
    shutil.rmtree(node.data, ignore_errors=True)
    shutil.copytree(copy, node.data)


class NodesTest(CliTest):
    """`self.node` is the node at which commands are given, unless they name another one."""

    SETTINGS = {}
    cores = 1

    def setUp(self):
        BrokerTest.setUp(self)
        self.config = self.scratch / "config"
        self.network = f"127.{random.SystemRandom().randrange(1, 255)}.{os.getpid() % 256}"  # tests run side by side

    def peer_address(self, nth):
        return f"{self.network}.{nth}:{PEER_PORT}"

    def machine(self, settings=None, start=True, **options):
        own = {"kafka.advertise": "127.0.0.1", "peer.listen": self.peer_address(len(self.brokers) + 1), "http.listen": "127.0.0.1:0",
               "dns.listen": "127.0.0.1:0", "metrics.listen": "127.0.0.1:0", "cluster.hand_back_ms": "200"}
        node = self.broker(start=start, settings=own | self.SETTINGS | (settings or {}), **options)
        self.node = self.brokers[0]
        return node

    def at(self, node, *words, **more):
        """Runs a command through a node's admin socket."""
        return self.ok(*words, "--broker", str(node.data), **more)

    def join(self, node, inviter=None):
        self.at(node, "cluster", "join", given=self.at(inviter or self.node, "cluster", "invite").out)
        return node

    def status(self, node, *flags):
        return self.run_cli("cluster", "status", "--output", "json", "--broker", str(node.data), *flags).json()

    def await_whole(self, *nodes):
        for node in nodes:
            status = self.status(node, "--wait")
        return status

    def grow(self):
        """Lets two nodes join the first one, and returns the three when each of them leads something."""
        nodes = [self.node, self.join(self.machine(shards=1)), self.join(self.machine(shards=3))]
        self.await_whole(*nodes)
        wait_until(lambda: all(node["leads"] for node in self.status(self.node)["nodes"]), "all nodes lead")
        return nodes

    def await_leaders(self, node, without):
        """Waits until `node` knows that another node is down, and that all groups have leaders."""
        def settled():
            status = self.status(node)
            return status["groups_without_leader"] == 0 and [each["id"] for each in status["nodes"] if each["state"] == "down"] == [without]
        wait_until(settled, f"leaders without node {without}")

    def freeze(self, node):
        node.process.send_signal(signal.SIGSTOP)

    def thaw(self, node):
        node.process.send_signal(signal.SIGCONT)

    def rebuild(self, node):
        node.kill()
        shutil.rmtree(node.data)


class Load:
    """An idempotent producer that writes rising numbers to all partitions of a topic, until finish()."""

    def __init__(self, test, node, topic, partitions, **settings):
        self.test, self.topic, self.partitions = test, topic, partitions
        self.producer = Producer(clients.common(node) | {"enable.idempotence": True, "linger.ms": 1, "socket.timeout.ms": 2000,
                                                         "topic.metadata.refresh.interval.ms": 500} | settings)
        self.sent, self.acknowledged, self.errors = 0, [0] * partitions, []
        self.ending = threading.Event()
        self.thread = threading.Thread(target=self._write)
        self.thread.start()
        # An open producer would reach a later node on the same port, and create its topic there.
        test.addCleanup(delattr, self, "producer")
        test.addCleanup(self._end)

    def _delivered(self, error, message):
        if error:
            self.errors.append(error)
        self.acknowledged[message.partition()] += 1

    def _write(self):
        while not self.ending.is_set():
            if len(self.producer) < 20 * self.partitions:
                for partition in range(self.partitions):
                    self.producer.produce(self.topic, str(self.sent), partition=partition, on_delivery=self._delivered)
                self.sent += 1
            self.producer.poll(0.005)

    def _end(self):
        self.ending.set()
        self.thread.join()

    def continues(self):
        """Waits until every partition has acknowledged a record that was sent after this call."""
        sent = self.sent
        wait_until(lambda: min(self.acknowledged) > sent + 1, "all partitions acknowledge")

    def finish(self):
        """Returns the values that each partition must have."""
        self._end()
        self.test.assertEqual((self.producer.flush(LIMIT_S), self.errors), (0, []))
        return [str(number).encode() for number in range(self.sent)]

    def check(self, node):
        expected = self.finish()
        for partition in range(self.partitions):
            self.test.assertEqual(clients.values(node, self.topic, partition), expected, f"partition {partition}")
