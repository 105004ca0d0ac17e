"""A full disk: producing is refused, reading and deleting
continue, no acknowledged record is lost, and service resumes.
"""
import random
import shutil
import subprocess

from confluent_kafka import KafkaError, Producer, TopicPartition

import clients
from applying import ApplyTest
from broker import wait_until
from cli import binary
from native_client import NativeClient
from small_disk import DISK_BYTES, MIB, SmallDiskTest


class ApplyOnAFullDisk(ApplyTest):
    def test_it_shortens_a_retention(self):
        if shutil.disk_usage(self.scratch).free >= 1 << 40:
            self.skipTest("this disk has more free space than the setting can demand")
        self.apply("topics:\n  clicks: {retention.ms: 30d}\n")
        self.node.settings["disk.min_free_bytes"] = "1TiB"
        self.node.restart()
        self.assertIn("disk is full", self.run_cli("config", "set", "x=1", "--service", "shop").err)
        self.apply("topics:\n  clicks: {retention.ms: 1h}\n", "--allow", "clicks")


class FullDisk(SmallDiskTest):
    def setUp(self):
        super().setUp()
        self.noise = random.Random(7).randbytes(2 * MIB)
        self.kept = {}

    def value(self, topic, nth):
        at = hash((topic, nth)) % MIB
        return b"%s %d " % (topic.encode(), nth) + self.noise[at:at + 100_000]

    def produce_until_refused(self, topic, most):
        """Produces up to `most` records of 100 kB without retries. Returns the code of the first refusal, or None."""
        codes = []
        producer = Producer(clients.common(self.node) | {"retries": 0, "linger.ms": 0, "acks": "all"})

        def delivered(nth):
            def told(error, message):
                if error is not None:
                    codes.append(error.code())
                else:
                    self.kept[topic, message.offset()] = nth
            return told

        for nth in range(most):
            producer.produce(topic, self.value(topic, nth), partition=0, on_delivery=delivered(nth))
            while len(producer) > 8 and not codes:
                producer.poll(0.2)
            if codes:
                break
        self.assertEqual(producer.flush(clients.LIMIT_S), 0)
        return codes[0] if codes else None

    def read_all(self, topic):
        got = dict(clients.records(self.node, topic))
        for (name, offset), nth in self.kept.items():
            if name == topic:
                self.assertEqual(got.get(offset), self.value(topic, nth), f"{topic} at {offset}")
        return len(got)

    def serves_again(self, topic):
        def served():
            try:
                clients.produce(self.node, topic, ["room"], retries=0)
                return True
            except clients.KafkaException as error:
                self.assertEqual(error.args[0].code(), KafkaError.KAFKA_STORAGE_ERROR)
                return False

        wait_until(served, "producing goes on", 60)

    def test_until_refused_then_a_topic_is_deleted(self):
        for topic in ["kept", "victim", "load"]:
            clients.create_topic(self.node, topic)
        self.assertIsNone(self.produce_until_refused("kept", 50))
        self.assertIsNone(self.produce_until_refused("victim", 400))
        self.fill(leave_bytes=100 * MIB)

        def is_told_as_full():
            """The broker can find a little room right after its first refusal."""
            self.assertEqual(self.produce_until_refused("load", 2000), KafkaError.KAFKA_STORAGE_ERROR)
            with NativeClient(self.node.native_port) as client:
                return [problem.code for problem in client.ask("STATUS")[0].problems][:1] == ["disk_full"]

        wait_until(is_told_as_full, "the first problem is disk_full", 60)
        wait_until(lambda: self.node.log_lines("is full", "producing is refused"), "a line in the log")
        # Reading and administration still work.
        for topic in ["kept", "victim", "load"]:
            self.read_all(topic)
        clients.create_topic(self.node, "made-when-full")
        clients.delete_topic(self.node, "victim")
        self.assertNotIn("victim", clients.describe(self.node))
        # The space of the deleted topic is free again, and it is enough.
        self.serves_again("load")
        wait_until(lambda: self.node.log_lines("has room again"), "a line in the log")
        self.read_all("load")
        self.node.kill()
        self.node.start()
        self.read_all("kept")
        self.read_all("load")
        self.assertEqual(clients.produce(self.node, "made-when-full", ["x"]), [(0, 0)])

    def test_a_trim_within_a_segment_frees_space(self):
        clients.create_topic(self.node, "load")
        self.assertIsNone(self.produce_until_refused("load", 800))
        self.node.restart()
        self.fill(leave_bytes=8 * MIB)
        wait_until(lambda: self.node.log_lines("is full", "producing is refused"), "a line in the log")
        subprocess.run([binary(), "--broker", str(self.node.data), "topic", "trim", "load", "--before", "790", "--yes"],
                       check=True, capture_output=True, timeout=clients.LIMIT_S)
        wait_until(lambda: self.free_bytes() > 70 * MIB, "the trimmed records leave the disk")
        self.serves_again("load")
        self.node.kill()
        self.node.start()
        self.kept = {(topic, offset): nth for (topic, offset), nth in self.kept.items() if offset >= 790}
        self.assertEqual(self.read_all("load"), 11)

    def patient_load(self, count, fill_at, leave_bytes):
        """An idempotent producer that is willing to wait, while the test fills the disk."""
        producer = Producer(clients.common(self.node) | {"enable.idempotence": True, "linger.ms": 0, "retry.backoff.ms": 50,
                                                         "delivery.timeout.ms": 600_000, "batch.size": 200_000})
        reports = []
        for nth in range(count):
            producer.produce("idempotent", self.value("idempotent", nth), partition=0,
                             on_delivery=lambda error, message: reports.append((error, message.offset())))
            if nth == fill_at:
                self.fill(leave_bytes)
            producer.poll(0)
        return producer, reports

    def verify_patient_load(self, producer, reports, count):
        self.assertEqual(producer.flush(60), 0)
        self.assertEqual([report for report in reports if report[0]], [])
        self.assertEqual(len(reports), count)
        # A retry whose batch is older than the last five learns that the batch is kept, but not its offset (error 46).
        told = [offset for _, offset in reports if offset is not None and offset >= 0]
        self.assertEqual(len(told), len(set(told)))
        self.assertLessEqual(set(told), set(range(count)))
        got = clients.records(self.node, "idempotent")
        self.assertEqual([offset for offset, _ in got], list(range(count)))
        self.assertTrue(all(value == self.value("idempotent", nth) for nth, (_, value) in enumerate(got)))

    def test_somebody_else_fills_it(self):
        for topic in ["kept", "victim", "idempotent"]:
            clients.create_topic(self.node, topic)
        self.assertIsNone(self.produce_until_refused("kept", 100))
        self.assertIsNone(self.produce_until_refused("victim", 100))
        producer, reports = self.patient_load(300, fill_at=50, leave_bytes=20 * MIB)
        wait_until(lambda: producer.poll(0.05) is not None and self.node.log_lines("is full"), "the broker notices")
        self.read_all("kept")
        before = self.free_bytes()  # the broker has taken some of the free space
        clients.delete_topic(self.node, "victim")
        wait_until(lambda: self.free_bytes() > before + 5 * MIB, "the topic's space is free")
        self.fill(leave_bytes=20 * MIB)
        # The broker also starts on a full disk, and keeps its data.
        self.node.kill()
        self.node.start()
        self.read_all("kept")
        self.assertNotIn("victim", clients.describe(self.node))
        self.unfill()
        self.serves_again("kept")
        self.verify_patient_load(producer, reports, 300)

    def test_not_a_byte_left(self):
        """The journal itself may run out of space. Records that wait
        for it are not acknowledged until there is space again."""
        for topic in ["kept", "idempotent"]:
            clients.create_topic(self.node, topic)
        self.assertIsNone(self.produce_until_refused("kept", 100))
        producer, reports = self.patient_load(300, fill_at=50, leave_bytes=0)
        wait_until(lambda: producer.poll(0.05) is not None and self.node.log_lines("is full"), "the broker notices")
        self.read_all("kept")
        self.unfill()
        self.serves_again("kept")
        self.read_all("kept")
        self.verify_patient_load(producer, reports, 300)

    def test_another_program_takes_each_free_block(self):
        for topic in ["kept", "victim"]:
            clients.create_topic(self.node, topic)
        self.assertIsNone(self.produce_until_refused("victim", 600))
        wait_until(lambda: self.fill(leave_bytes=0) or len(self.node.log_lines("is full")) >= 2, "both shards notice")
        self.fill(leave_bytes=0)
        member = clients.consumer(self.node, **{"group.id": "billing"})
        self.addCleanup(member.close)
        for offset in range(100):
            member.commit(offsets=[TopicPartition("victim", 0, offset)], asynchronous=False)
            self.fill(leave_bytes=0)
        clients.delete_topic(self.node, "victim")
        self.serves_again("kept")

    def test_bounded_topics_are_written_forever(self):
        """With the default size of the journal, which is larger than the disk."""
        self.node.terminate()
        for name in ["journal.file_bytes", "journal.capacity_bytes", "memory.spill_bytes"]:
            del self.node.settings[name]
        self.node.settings["log.retention_check_ms"] = "500"
        self.node.start()
        topics = [f"bounded-{nth}" for nth in range(4)]
        for topic in topics:
            clients.create_topic(self.node, topic, **{"retention.bytes": str(8 * MIB), "segment.bytes": str(4 * MIB)})
        producer = Producer(clients.common(self.node) | {"message.timeout.ms": 60_000, "linger.ms": 0})
        errors = []
        value = random.Random(1).randbytes(500_000)
        for nth in range(2 * DISK_BYTES // len(value)):
            producer.produce(topics[nth % len(topics)], value, partition=0,
                             on_delivery=lambda error, _: error is not None and errors.append(error))
            while len(producer) > 4:
                producer.poll(0.1)
            self.assertEqual(errors, [], f"after {nth} records")
        self.assertEqual(producer.flush(60), 0)
        self.assertEqual(errors, [])
        wait_until(lambda: self.free_bytes() > DISK_BYTES // 3, "files that nobody needs go")

    def files_for_starts(self):
        return [path for path in self.node.data.glob("shard-*/journal/*.wal") if path.stat().st_size == 64 << 10]

    def test_a_start_without_room_ends_in_order(self):
        """The shards use up their journal files for starts one by
        one, so one shard may start while another has no space."""
        clients.create_topic(self.node, "kept")
        self.assertIsNone(self.produce_until_refused("kept", 50))
        wait_until(lambda: len(self.files_for_starts()) == 8, "each shard's journal has files for starts")
        refusals = []
        for _ in range(40):
            self.fill(leave_bytes=0)
            self.node.kill()
            try:
                self.fill(leave_bytes=0)
                self.node.start()
            except AssertionError as error:
                refusals.append(str(error))
            if len(refusals) == 4:
                break
        self.assertEqual(len(refusals), 4)
        for refusal in refusals:  # none is a crash
            self.assertIn("sluiced ended with 1 ", refusal)
            self.assertIn("make room on this disk and start again", refusal)
        self.node.kill()
        self.unfill()
        self.node.start()
        self.read_all("kept")

    def test_stops_and_starts_without_a_free_block(self):
        clients.create_topic(self.node, "kept")
        self.assertIsNone(self.produce_until_refused("kept", 50))
        wait_until(lambda: len(self.files_for_starts()) == 8, "each shard's journal has files for starts")
        for end in [self.node.kill, self.node.terminate, self.node.kill]:
            self.fill(leave_bytes=0)
            end()
            self.fill(leave_bytes=0)
            self.node.start()
            self.read_all("kept")
        full = self.node.log_lines("is full")
        self.assertLess(len(full), 20, "a line for each shard and life")
        self.unfill()
        self.serves_again("kept")
        self.read_all("kept")
