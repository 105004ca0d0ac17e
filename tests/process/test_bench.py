"""The programs of bench/ must work as the benchmarks assume: they count bytes, and stop at an error."""
import json
import os
import pathlib
import subprocess

from broker import BrokerTest, spawn, wait_until
from clients import create_topic, describe, produce, watermarks

LIMIT_S = 60


def program(name):
    return str(pathlib.Path(os.environ["SLUICED"]).with_name(name))


class BenchPrograms(BrokerTest):
    def peer(self, name, *arguments):
        process = spawn([program(name), *map(str, arguments)], None)
        self.addCleanup(process.stdout.close)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process.stdout.readline().decode().partition("port=")[2].strip()

    def load(self, name, port, **options):
        flags = [word for key, value in options.items() for word in ("--" + key.replace("_", "-"), str(value))]
        done = subprocess.run([program(name), "--port", str(port), *flags], capture_output=True, text=True, timeout=LIMIT_S)
        return done.returncode, done.stdout

    def told(self, *arguments, **options):
        status, out = self.load(*arguments, **options)
        self.assertEqual(status, 0, out)
        return json.loads(out)

    def test_messages_are_counted_where_they_arrive(self):
        broker = self.broker(shards=1)
        def told(**options):
            return self.told("bench_messaging", broker.native_port, server=broker.process.pid, seconds_tenths=1, **options)
        self.assertGreater(told(mode="full", topic="one", subscribers=2)["messages"], 0)
        self.assertEqual(told(mode="paced", topic="two", rate=1000)["messages"], 100)
        self.assertEqual(told(mode="paced", topic="three", durable=1, rate=100, size=1024, stamp="sent")["messages"], 10)
        self.assertGreater(told(mode="durable", topic="four", publishers=3)["messages"], 0)
        self.assertGreater(told(mode="durable", topic="shared", publishers=3, connections=2)["messages"], 0)
        for in_flight in (1, 8):
            self.assertGreater(told(mode="requests", topic="five", in_flight=in_flight)["messages"], 0)

    def test_messages_of_somebody_else_void_the_run(self):
        broker = self.broker(shards=1)
        load = subprocess.Popen([program("bench_messaging"), "--port", str(broker.native_port), "--server",
                                 str(broker.process.pid), "--mode", "paced", "--topic", "mixed", "--durable", "1", "--seconds-tenths",
                                 "600"], stderr=subprocess.PIPE, text=True)
        self.addCleanup(load.wait)
        self.addCleanup(load.kill)
        self.addCleanup(load.stderr.close)
        wait_until(lambda: "mixed" in describe(broker) and watermarks(broker, "mixed")[1] == 1, "the load has begun")
        produce(broker, "mixed", ["not one of its messages"])
        self.assertEqual(load.wait(LIMIT_S), 1)
        self.assertIn("a message came damaged", load.stderr.read())

    def test_requests_and_fetches_span_partitions(self):
        broker = self.broker()
        create_topic(broker, "bench", 6)
        sent = self.told("bench_produce", broker.port, records=16, batches=4, partitions=6, mib=4, reader=1)
        ends = [watermarks(broker, "bench", p)[1] for p in range(6)]
        self.assertEqual(sum(ends), sent["requests"] * 4 * 16)
        self.assertLessEqual(max(ends) - min(ends), 16, "round robin")
        self.assertEqual(self.told("bench_fetch", broker.port, partitions=6, reply_kib=8192, mib=3)["bytes"], sent["bytes"])
        self.assertEqual(self.load("bench_produce", broker.port, batches=7, partitions=7)[0], 1, "the last partition of a request is missing")

    def test_what_is_produced_can_be_fetched(self):
        broker = self.broker()
        create_topic(broker, "bench", 2)
        sent = self.told("bench_produce", broker.port, records=64, in_flight=48, partitions=2, mib=4)
        ends = [watermarks(broker, "bench", p)[1] for p in (0, 1)]
        self.assertLessEqual(abs(ends[0] - ends[1]), 64, "round robin")
        batch_bytes = sent["bytes"] * 64 // sum(ends)
        read = self.told("bench_fetch", broker.port, partition=1, mib=1)
        self.assertGreaterEqual(read["bytes"], 1 << 20)
        self.assertEqual(read["bytes"] % batch_bytes, 0)

    def test_an_error_ends_the_load_with_one(self):
        broker = self.broker(settings={"topics.auto_create": "false"})
        self.assertNotEqual(self.load("bench_produce", broker.port, topic="nothing")[0], 0)
        self.assertNotEqual(self.load("bench_fetch", broker.port, topic="nothing")[0], 0)

    def test_the_floor_acknowledges_every_frame(self):
        port = self.peer("bench_floor", self.scratch / "floor", 4)
        # 6 MiB are more than the length of the file, so the program starts at its beginning again.
        for in_flight, records, record_bytes, mib in ((48, 64, 1024, 6), (1, 1, 16384, 1)):
            told = self.told("bench_produce", port, records=records, record_bytes=record_bytes, in_flight=in_flight, mib=mib)
            self.assertEqual(told["errors"], 0)

    def test_the_sender_sends_what_is_asked_for(self):
        port = self.peer("bench_sender", 2)
        self.assertEqual(self.told("bench_fetch", port, sender=1, mib=5)["bytes"], 5 << 20)
