"""Logs, spans and metrics keep to a fifth of the smallest disk. The tests count the blocks of real files on small file systems."""
import contextlib
import os
import random
import shutil
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import Producer
from confluent_kafka.admin import ConfigResource

import clients
from broker import wait_until
from cli import LIMIT_S
from console_api import Api
from nodes import NodesTest, probe
from small_disk import MIB, run

NOISE = random.Random(7).randbytes(512 << 10)
SHOP, SPANS = "otlp_logs.shop", "otlp_spans"
AS_A_WRITER = ("--set", "retention.bytes=256MiB", "--set", "segment.bytes=32MiB")


class SpaceTest(NodesTest):
    SETTINGS = {"journal.file_bytes": "4MiB", "journal.capacity_bytes": "32MiB", "memory.spill_bytes": "1MiB",
                "disk.min_free_bytes": "16MiB", "disk.reserve_bytes": "1MiB"}

    def on_disk_of(self, mib, **options):
        point = self.scratch / f"disk-{len(self.brokers)}"
        point.mkdir()
        mounted = run("mount", "-t", "tmpfs", "-o", f"size={mib}m", "tmpfs", str(point))
        if mounted.returncode != 0:
            self.skipTest(f"no small file system can be mounted: {mounted.stderr.strip()}")
        self.addCleanup(wait_until, lambda: run("umount", str(point)).returncode == 0, "unmounting")
        return self.machine(directory=point, **options)

    def resize(self, node, mib):
        self.assertEqual(run("mount", "-o", f"remount,size={mib}m", str(node.directory)).returncode, 0)

    def by_partition(self, node):
        used = {}
        for directory in node.data.glob("group-[1-9]*/*-*/"):
            with contextlib.suppress(FileNotFoundError):  # a file has gone, so the sum is of no single moment
                paths = list(directory.iterdir())
                blocks = sum(os.stat(path).st_blocks for path in paths)
                used[directory.name] = 512 * blocks if all(path.exists() for path in paths) else 0
        return used

    def used(self, node):
        return sum(self.by_partition(node).values())

    def setting(self, topic, name="retention.bytes", node=None):
        return self.at(node or self.node, "topic", "describe", topic, "--output", "json").json()["settings"][name]["value"]

    def await_retention(self, topic, size):
        wait_until(lambda: int(self.setting(topic)) == size, f"{topic} keeps {size} bytes")

    def report(self):
        return self.run_cli("status", "--output", "json").json()

    def problems(self):
        return {problem["code"]: problem["text"] for problem in self.report()["problems"]}

    def race(self, services):
        """Returns the topics that were made, and the errors of the others."""
        names = [f"otlp_logs.service-{nth}" for nth in range(services)]
        with ThreadPoolExecutor(8) as pool:
            done = list(pool.map(lambda name: self.run_cli("topic", "create", name, *AS_A_WRITER), names))
        return [name for name, one in zip(names, done) if one.status == 0], [one.err for one in done if one.status != 0]

    def flood(self, partitions, mib, nodes=()):
        """Returns the most bytes that one of `nodes` has had meanwhile."""
        errors, most = [], 0
        producer = Producer(clients.common(self.node) | {"enable.idempotence": True, "linger.ms": 0})

        def has_at_most(records):
            nonlocal most
            most = max([most, *map(self.used, nodes)])
            producer.poll(0)
            return len(producer) <= records

        for nth in range(2 * mib):
            topic, partition = partitions[nth % len(partitions)]
            producer.produce(topic, NOISE, partition=partition, on_delivery=lambda error, _: errors.append(error))
            if nth % 16 == 0:
                wait_until(lambda: has_at_most(32), "the flood goes on", LIMIT_S)
        wait_until(lambda: has_at_most(0), "the flood is stored", LIMIT_S)
        self.assertEqual(set(errors), {None})
        return most


class OneNode(SpaceTest):
    def check_flood(self, disk_mib, logs):
        self.ok("topic", "create", SPANS, "orders")
        partitions = [(name, 0) for name in logs] + [(SPANS, nth) for nth in range(16)]
        with ThreadPoolExecutor(1) as pool:
            flood = pool.submit(self.flood, partitions, 300, [self.node])
            while not flood.done():
                clients.produce(self.node, "orders", [b"order"], retries=0)
        self.assertLessEqual(flood.result(), disk_mib * MIB // 5)
        self.assertGreater(flood.result(), disk_mib * MIB // 20)
        self.assertEqual(clients.values(self.node, logs[0])[-1], NOISE)

    def test_a_hundred_services_flood_a_gigabyte(self):
        self.on_disk_of(1024)
        logs, errors = self.race(100)
        self.assertEqual(errors, [])
        self.check_flood(1024, logs)

    def test_a_small_disk_refuses_the_services_that_get_no_share(self):
        self.on_disk_of(256)
        logs, errors = self.race(40)
        self.assertEqual(len(logs), 31)
        self.assertIn("telemetry.disk_percent", errors[0])
        self.assertIn("telemetry_budget_used_up", self.problems())
        self.check_flood(256, logs)
        self.refused("topic", "alter", SPANS, "--partitions", "32", says=["no share left"])
        clients.delete_topic(self.node, logs[0])
        self.topic(SHOP)

    def test_the_shares_follow_topics_partitions_and_the_disk(self):
        self.on_disk_of(1024)
        self.flood([(self.topic(SHOP), 0)], 80)
        self.assertEqual(clients.watermarks(self.node, SHOP), (0, 160))
        self.resize(self.node, 256)
        wait_until(lambda: self.used(self.node) <= 256 * MIB // 5, "the old files go")
        self.await_retention(SHOP, 32 * MIB)
        self.topic(SPANS)
        self.await_retention(SHOP, 6 * MIB)
        self.await_retention(SPANS, 6 * MIB // 4)
        self.node.kill()
        self.node.start()
        self.ok("topic", "alter", SPANS, "--partitions", "28")
        self.await_retention(SHOP, 4 * MIB)
        self.await_retention(SPANS, MIB)
        clients.delete_topic(self.node, SPANS)
        self.await_retention(SHOP, 32 * MIB)

    def test_a_kafka_client_makes_the_right_topic_and_all_see_the_budget(self):
        self.on_disk_of(1000, settings={"telemetry.disk_percent": "10"})
        self.assertNotIn("telemetry", self.report())
        clients.produce(self.node, SPANS, [NOISE])
        self.assertEqual(len(clients.describe(self.node)[SPANS]), 16)
        admin = clients.admin(self.node)
        [told] = [one.result(LIMIT_S) for one in admin.describe_configs([ConfigResource("topic", SPANS)]).values()]
        self.assertEqual([told[name].value for name in ("retention.bytes", "segment.bytes", "retention.ms", "message.timestamp.type")],
                         [str(4 * MIB), str(MIB // 2), "259200000", "LogAppendTime"])
        with contextlib.closing(Api(self.node)) as api:
            for figures in self.report(), api.read("nodes")["items"][0]:
                self.assertEqual(figures["telemetry"]["budget_bytes"], 100 * MIB)
                self.assertAlmostEqual(figures["telemetry"]["used_bytes"], len(NOISE), delta=30_000)
        self.assertRegex(self.run_cli("status").out.decode(), r"telemetry +5\d\d.* KiB of 100.* MiB used")
        self.assertIn(f'sluice_telemetry_bytes{{kind="budget"}} {100 * MIB}', probe(self.node.metrics_address, "/metrics")[1])

    def test_an_own_size_wins(self):
        self.on_disk_of(256, settings={"telemetry.disk_percent": "1"})
        self.ok("topic", "alter", self.topic(SHOP), "--set", "retention.bytes=64MiB")
        self.flood([(SHOP, 0)], 8)
        self.assertEqual((clients.watermarks(self.node, SHOP), self.setting(SHOP, "segment.bytes")), ((0, 16), str(8 * MIB)))
        self.ok("topic", "alter", SHOP, "--set", "retention.bytes=share")
        wait_until(lambda: self.used(self.node) <= 256 * MIB // 100, "the old files go")
        self.refused("topic", "create", "orders", "--set", "retention.bytes=share", says=["only for otlp_logs"])

    def test_a_topic_takes_neither_many_shares_nor_a_segment_that_fills_its_share(self):
        self.on_disk_of(256)
        self.refused("topic", "create", SHOP, "--partitions", "20", says=["at most 4 partitions"])
        self.topic(SHOP, "--set", "segment.bytes=1GiB")
        self.assertEqual(int(self.setting(SHOP, "segment.bytes")), int(self.setting(SHOP)) // 8)

    def test_a_restore_keeps_the_bound_and_the_records_of_an_older_topic(self):
        self.on_disk_of(1024)
        self.topic(SPANS, "--partitions", "1", "--set", "retention.bytes=-1")
        self.ok("topic", "alter", SPANS, "--unset", "retention.bytes")  # this leaves the same row as an older release
        self.flood([(self.topic(SHOP), 0), (SPANS, 0)], 16)
        self.assertIn(SPANS, self.problems()["telemetry_without_size"])
        self.ok("backup", str(self.scratch / "backup"))
        small = self.on_disk_of(256, settings={"telemetry.disk_percent": "1"})
        self.node = small
        self.ok("restore", str(self.scratch / "backup"), SHOP)
        self.assertLessEqual(self.used(small), 256 * MIB // 100)
        self.assertEqual(clients.records(small, SHOP)[-1], (15, NOISE))
        self.ok("restore", str(self.scratch / "backup"), SPANS)
        self.assertEqual((self.setting(SPANS), clients.watermarks(small, SPANS)), ("-1", (0, 16)))
        self.ok("topic", "alter", SPANS, "--set", "retention.bytes=share", "--set", "cleanup.policy=delete")
        wait_until(lambda: self.used(small) <= 256 * MIB // 100, "the old files go")
        self.assertNotIn("telemetry_without_size", self.problems())

    def test_a_restore_counts_the_shares_of_all_topics_first(self):
        self.on_disk_of(256)
        names = [self.topic(f"otlp_logs.{name}") for name in "abc"]
        self.ok("backup", str(self.scratch / "backup"))
        self.node = self.on_disk_of(256, settings={"telemetry.disk_percent": "1"})
        for flags in (["--dry-run"], []):
            self.refused("restore", str(self.scratch / "backup"), *flags, says=["no share left for 1 of them"])
        self.ok("restore", str(self.scratch / "backup"), *names[:2])

    def test_a_restore_compares_its_compressed_size_with_the_disk(self):
        self.on_disk_of(1024)
        self.flood([(self.topic("noise"), 0)], 48)
        self.ok("produce", self.topic("zeros"), given=(b"0" * 10_000 + b"\n") * 5_000)
        self.ok("backup", str(self.scratch / "backup"))
        self.node = self.on_disk_of(256)
        self.resize(self.node, shutil.disk_usage(self.node.directory).used // MIB + 96)
        restore = ("restore", str(self.scratch / "backup"))
        wait_until(lambda: self.run_cli(*restore, "--dry-run").status == 1, "the broker sees its smaller disk")
        self.refused(*restore, says=["the records need about", "nothing was changed"])
        self.ok(*restore, "zeros", "--dry-run")

    def test_the_right_to_produce_is_enough(self):
        self.on_disk_of(256)
        login = self.at(self.node, "auth", "user", "add", "shop", "--produce", SHOP).lines()[0]
        self.at(self.node, "auth", "require", "login", "--yes")
        self.ok("topic", "create", SHOP, *AS_A_WRITER, SLUICE_BROKER=login)
        self.assertEqual(self.setting(SHOP), str(32 * MIB))


class ThreeNodes(SpaceTest):
    def test_the_smallest_node_decides_also_while_it_is_down(self):
        budget = 256 * MIB // 5
        first = self.on_disk_of(1024)
        self.flood([(self.topic(SHOP), 0)], 80)
        second, small = self.join(self.on_disk_of(1024)), self.join(self.on_disk_of(256))
        nodes = [first, second, small]
        self.await_whole(*nodes)
        wait_until(lambda: all(node["leads"] for node in self.status(first)["nodes"]), "all nodes lead")
        wait_until(lambda: max(map(self.used, nodes)) <= budget, "the old files go")
        self.assertLessEqual(self.flood([(SHOP, 0)], 80, nodes), budget)

        small.kill()
        self.await_leaders(first, without=3)
        self.topic(SPANS)
        self.await_retention(SPANS, 6 * MIB // 4)
        self.assertLessEqual(self.flood([(SHOP, 0)] + [(SPANS, nth) for nth in range(16)], 80, nodes[:2]), budget)
        small.start()
        self.await_whole(*nodes)
        wait_until(lambda: self.used(small) <= budget, "the files from before the copy go")
        self.resize(small, 512)
        self.await_retention(SHOP, 12 * MIB)
