"""The archive of a single node: its points, its errors, and the choices of a restore."""
import json
import os
import pathlib
import shutil
import tarfile
import unittest.mock

import clients
from archive_case import KEY, ArchiveTest, RoundTrip
from broker import run_to_end, wait_until
from native_client import NativeClient
from nodes import copy_data, probe, return_to
from s3_mock import S3Mock
from transactions import Writer, ask, committed, parts


class InFolder(RoundTrip, ArchiveTest):
    def test_a_point_of_level_3_is_restored(self):
        with tarfile.open(pathlib.Path(__file__).with_name("point-of-level-3.tar.gz")) as kept:
            kept.extractall(self.folder)
        self.machine(start=False)
        self.recover("--drill", "--yes")
        self.assertEqual(clients.values(self.node.start(), "orders"), [b"one", b"two"])


class WithOrders(ArchiveTest):
    def setUp(self):
        super().setUp()
        self.machine()
        self.ok("produce", self.topic("orders", "--partitions", "1"), "readable text")
        self.first = self.point()


class Points(WithOrders):
    def test_the_age_is_in_the_status_the_metrics_and_the_console(self):
        self.assertRegex(self.ok("status").out.decode(), r"archive +the newest point is .* old")
        self.assertIn(self.first, self.ok("archive", "status").out.decode())
        self.assertRegex(probe(self.node.metrics_address, "/metrics")[1], r"\nsluice_archive_age_seconds \d")
        self.assertIn("age_ms", json.loads(probe(self.node.http_address, "/api/v1/nodes")[1])["items"][0]["archive"])
        self.assertIn("archive_on_data_disk", self.problems())
        self.assertNotIn(b"archive", self.ok("changes").out)

    def test_a_node_that_comes_back_empty_says_so_and_a_restored_one_does_not(self):
        self.assertNotIn("archive_not_restored", self.problems())
        old = self.ok("archive", "status", "--json").json()["series"]
        self.rebuild(self.node)
        self.node.start()
        self.point()
        self.assertIn(old, self.problems()["archive_not_restored"])
        self.point("--new")
        self.assertNotIn("archive_not_restored", self.problems())
        self.restore("--at", old)
        self.point()
        self.assertNotIn("archive_not_restored", self.problems())

    def test_no_object_is_readable(self):
        content = b"".join((self.folder / name).read_bytes() for name in self.objects())
        self.assertEqual([text for text in (b"readable text", b"orders", (self.node.data / "auth.key").read_bytes()) if text in content], [])

    def test_a_missing_folder_is_a_problem_until_it_is_back(self):
        self.folder.rename(self.scratch / "away")
        self.refused("archive", "now", says=[str(self.folder), "mount"])
        wait_until(lambda: "archive_behind" in self.problems(), "the status knows of the failed wish")
        self.node.settings["archive.every_ms"] = "1000"
        self.node.restart()
        self.assertIn("mount", wait_until(lambda: self.problems().get("archive_behind"), "the problem"))
        self.assertEqual(self.run_cli("archive", "status").status, 3)
        (self.scratch / "away").rename(self.folder)
        wait_until(lambda: "archive_behind" not in self.problems(), "a new point")

    def test_another_key_needs_a_new_series(self):
        self.key.write_text(KEY[::-1])
        before = self.objects()
        self.node.restart()
        self.refused("archive", "now", says=["archive.key_file", "--new"])
        self.recover("--list", status=1, says=["does not have the key"])
        self.assertEqual(self.objects(), before)
        self.recover("--verify", "--at", self.point("--new"))
        for encoding in ("utf-8-sig", "utf-16"):
            self.key.write_text(f" {KEY}\r\n", encoding)
            self.recover("--verify", "--at", self.first)

    def test_an_old_copy_leaves_the_series(self):
        self.node.terminate()
        copy = copy_data(self.node)
        self.node.start()
        self.ok("produce", "orders", "later")
        later = self.point()
        self.node.terminate()
        return_to(self.node, copy)
        self.node.start()
        self.assertNotEqual(self.point()[:12], later[:12])
        self.recover("--yes", status=1, says=["2 series", later])
        self.assertNotIn(later[:12], self.recover("--verify").out.decode())
        self.restore("--at", later)
        self.assertEqual(clients.values(self.node, "orders"), [b"readable text", b"later"])

    def test_wrong_settings_are_refused(self):
        for setting, words in ("archive.key_file=", "needs archive.key_file"), (f"archive.key_file={KEY}", "no file"), ("archive.url=https://x", "s3://"):
            status, _, said = run_to_end(*self.machine(start=False).command()[1:], "--set", setting)
            self.assertEqual((status, words in said, KEY in said), (2, True, False), said)


class Restores(WithOrders):
    def test_a_refused_restore_changes_nothing(self):
        self.recover("--yes", status=3)
        self.node.terminate()
        self.recover("--yes", status=1, says=["has the data of a node"])
        shutil.rmtree(self.node.data)
        self.recover(status=1, says=[self.first, "--yes"])
        self.recover("--yes", "--at", "-1d", status=1, says=["oldest point"])
        self.recover("--yes", "--at", "yesterday", status=1, says=["no point"])
        self.recover("--yes", "--topics", "orders", status=2, says=["--drill"])
        self.recover("--yes", "--drill", "--topics", "order", status=1, says=["has no topic"])
        self.recover("--yes", "--set", f"disk.min_free_bytes={shutil.disk_usage(self.scratch).total}", status=1, says=["larger disk"])
        self.assertEqual([path.name for path in self.node.data.iterdir() if path.is_dir() or path.suffix == ".json"], [])

    def test_a_lost_abort_marker_shows_no_aborted_record(self):
        self.ok("produce", self.topic("t", "--partitions", "1"), "before")
        writer = Writer(self.node)
        self.assertEqual(writer.send(b"aborted"), 0)
        self.point()
        known = set(self.objects())
        self.assertEqual(writer.end(False), 0)
        self.point()
        packs = [name for name in set(self.objects()) - known if name.endswith("-pack") and "/group-0/" not in name]
        self.ok("produce", "t", "after")
        self.point()
        for name in packs:
            (self.folder / name).write_bytes((self.folder / name).read_bytes()[:-4] + b"flip")
        self.rebuild(self.node)
        groups = self.recover("--yes", status=1, says=["topic t lacks the offsets 2 to 2"]).err.split()[-1]
        self.assertIn("has not finished", run_to_end(*self.node.command()[1:])[2])
        self.recover("--yes", "--at", self.first, status=1, says=["unfinished restore"])
        self.recover("--yes", "--accept-lost", groups)
        self.assertEqual(committed(self.node.start()), [b"before", b"after"])

    def test_a_queue_goes_on_without_the_lost_jobs_of_its_spool(self):
        def spool(value, offset):
            self.ok("produce", "mail", value, "--delay", "30d")
            self.ok("topic", "trim", "mail", "--before", str(offset + 1), "--yes")
            self.point()
        self.ok("queue", "create", "mailer", "--topic", self.topic("mail", "--partitions", "1"))
        known = set(self.objects())
        spool("lost", 0)
        packs = [name for name in set(self.objects()) - known if name.endswith("-pack") and "/group-0/" not in name]
        spool("kept", 1)
        for name in packs:
            self.remove_object(name)
        self.rebuild(self.node)
        self.recover("--yes", "--accept-lost", self.recover("--yes", status=1, says=["spool"]).err.split()[-1])
        self.node.start()
        self.ok("queue", "redrive", "mailer", "--waiting", "--yes")
        self.assertEqual(self.ok("work", "mail", "--queue", "mailer", "--until-empty", "--", "cat").lines(), ["kept"])
        self.assertIn("1 job", self.problems()["queue_lost"])

    def test_an_interrupted_drill_keeps_its_point_although_a_newer_one_has_come(self):
        [name] = [name for name in self.objects() if name.endswith("-pack") and "/group-0/" not in name]
        content, drill = (self.folder / name).read_bytes(), self.machine(start=False)
        (self.folder / name).write_bytes(content[:-4] + b"flip")
        self.recover("--yes", "--drill", node=drill, status=1, says=["lacks the offsets"])
        (self.folder / name).write_bytes(content)
        self.point()
        self.recover("--yes", "--drill", node=drill, says=[self.first, "unfinished restore"])
        self.assertEqual(clients.values(drill.start(), "orders"), [b"readable text"])

    def test_a_topic_comes_back_from_a_drill_with_a_later_epoch_and_no_warning(self):
        with NativeClient(self.node.native_port) as client:
            epoch = client.ask("LAYOUT", names=["orders"])[0].topics[0].partitions[0].leader_epoch
        self.ok("topic", "delete", "orders", "--yes")
        drill = self.machine(start=False)
        self.recover("--yes", "--drill", node=drill)
        self.at(drill.start(), "backup", self.scratch / "copy", "orders")
        self.assertNotIn("epochs", self.ok("restore", self.scratch / "copy").err)
        # A Kafka consumer goes back to the end of the epoch that it has read.
        [part] = parts(ask(self.node, "OffsetForLeaderEpoch", [("orders", [(0, -1, epoch)])]))
        self.assertEqual((part["error"], part["end"]), (0, 0))

    def test_a_drill_has_the_named_topics_and_stays_alone(self):
        self.ok("produce", self.topic("other", "--partitions", "1"), "left out")
        self.point()
        self.restore("--drill", "--topics", "orders")
        self.assertEqual((clients.values(self.node, "orders"), clients.watermarks(self.node, "other")), ([b"readable text"], (1, 1)))
        self.refused("archive", "now", says=["drill"])
        self.assertIn("drill", self.problems())
        self.refused("cluster", "invite", "--broker", str(self.node.data), says=["drill"])


class InMockOfS3(ArchiveTest):
    def open_store(self):
        self.mock = S3Mock(self, self.scratch)
        return self.mock.settings

    def test_credentials_expire_during_an_upload(self):
        settings, environment = self.mock.source("web_identity")
        self.enterContext(unittest.mock.patch.dict(os.environ, environment))
        self.mock.uses = 6
        self.machine(settings)
        values = self.fill(self.topic("orders", "--partitions", "1"))
        self.point()
        self.assertGreater(len(self.mock.objects), 3 * 6)
        self.mock.uses = 1000
        self.restore()
        self.assertTrue(clients.values(self.node, "orders") == values)

    def test_a_missing_bucket_is_named(self):
        self.machine({"archive.url": "s3://other"})
        self.refused("archive", "now", says=["bucket", "other"])
        self.recover("--list", status=2, says=["bucket", "other"])

    def test_an_archive_that_hangs_stops_neither_producers_nor_the_end(self):
        self.machine({"archive.every_ms": "100"})
        self.topic("orders", "--partitions", "1")
        self.point()
        self.mock.fault = "hang"
        wait_until(lambda: "archive_behind" in self.problems(), "the problem")
        self.fill(mib=80)  # more than the journal holds
        self.assertEqual(self.node.terminate()[0], 0)
