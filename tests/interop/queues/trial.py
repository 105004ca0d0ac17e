"""What the checks of queues share: programs beside real nodes, and the topic with the jobs."""
import subprocess
import threading
import traceback

import clients
from broker import spawn, wait_until
from builds import Missing
from confluent_kafka import Producer
from kafka_shapes import KafkaClient
from nodes import NodesTest

TOPIC, QUEUE, PARTITIONS, LIMIT_S = "mail", "mailer", 6, 120


class QueueTrial(NodesTest):
    def problems(self):
        """Runs the check. A missing tool raises Missing."""
        self.setUp()
        try:
            getattr(self, self._testMethodName)()
            return [line for node in self.brokers for line in node.log_lines("warning", "closing the Kafka connection")]
        except Missing:
            raise
        except Exception:
            return [traceback.format_exc(), *(f"--- {log}:\n{log.read_text()[-3000:]}" for log in sorted(self.scratch.rglob("stderr")))]
        finally:
            self.doCleanups()

    def addresses(self):
        return ",".join(node.address for node in self.brokers if node.running)

    def program(self, command, read):
        """Starts a program. A thread gives its lines to `read`."""
        with open(self.scratch / "stderr", "ab") as log:
            process = spawn(command, log)
        reader = threading.Thread(target=read, args=(map(bytes.decode, process.stdout),))
        reader.start()
        for step in (process.stdout.close, reader.join, process.wait, process.kill):
            self.addCleanup(step)
        return process

    def output(self, command):
        return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=LIMIT_S).stdout

    def publish(self, values, headers=lambda nth: {}, partitions=PARTITIONS):
        producer = Producer(clients.common(self.node) | {"enable.idempotence": True, "compression.type": "lz4"})
        for nth, value in enumerate(values):
            producer.produce(TOPIC, value, partition=nth % partitions, headers=headers(nth))
        self.assertEqual(producer.flush(LIMIT_S), 0)

    def kafka(self, node=None):
        client = KafkaClient(node or self.node)
        self.addCleanup(client.close)
        return client

    def await_no_lag(self):
        client = self.kafka()

        def lags():
            return [part["lag"] for topic in client.ask("DescribeShareGroupOffsets", [(QUEUE, None)])["groups"][0]["topics"] for part in topic["parts"]]
        wait_until(lambda: lags() == [0] * PARTITIONS, "all jobs are finished", LIMIT_S)
