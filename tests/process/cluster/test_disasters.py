"""Clusters lose topics, nodes and all disks. The commands are those of the manual's page on backups."""
import json
import os
import pathlib
import re
import shlex
import shutil
import signal
import subprocess
import time

import clients
from archive_case import ArchiveTest
from broker import run_to_end, wait_until
from cli import LIMIT_S, binary
from confluent_kafka import KafkaException, Producer
from nodes import NOT_SERVED
from s3_mock import S3Mock
from small_disk import MIB, mount_small
from transactions import committed

PAGE = pathlib.Path(__file__).resolve().parents[3] / "docs/operate/backup.md"


def id_of(node):
    return json.loads((node.data / "node.json").read_text())["node_id"]


def holders_of_a_group(nodes):
    return wait_until(lambda: len(found := [node for node in nodes if (node.data / "group-1").exists()]) == 3 and found, "three replicas")


class Manual(ArchiveTest):
    def type_block(self, block, **changes):
        settings = self.scratch / "sluiced.toml"
        settings.write_text("".join(f'{name} = "{value}"\n' for name, value in (self.node.settings | {"data_dir": self.node.data, "shards": 1}).items()))
        for line in block.splitlines():
            line = line.removeprefix("sudo -u sluice ").replace("/etc/sluice/sluiced.toml", str(settings))
            words = [changes.get(word, word) for word in shlex.split(line.replace("sudo sluice", f"sluice --broker {self.node.data}").rstrip("&"))]
            program = subprocess.Popen([pathlib.Path(binary()).with_name(words[0]), *words[1:], *["--yes"] * ("recover" in words)], cwd=self.scratch,
                                       env=self.environment(SLUICE_BROKER=self.admin), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
            self.addCleanup(self._end_process, program)
            if not line.endswith("&"):
                said, _ = program.communicate(timeout=2 * LIMIT_S)
                self.assertEqual(program.returncode, 0, f"{line}\n{said}")

    def test_each_disaster_with_the_settings_of_the_checklist(self):
        first, deleted, several, restore, wait = re.findall(r"(?ms)^```sh\n(.*?)^```", PAGE.read_text())
        nodes = self.listed_nodes(5, **{"auth.new_directory": "guarded", "topics.auto_create": "false"})
        self.at(self.node, "topic", "create", "orders", "--partitions", "12")
        line = self.at(self.node, "auth", "user", "add", "shop", "--produce", "orders", "--consume", "orders", "--format", "json").json()["line"]
        self.admin = self.at(self.node, "auth", "user", "add", "operator", "--admin", "--format", "json").json()["line"]
        orders = sorted(map(str, range(100)))
        self.ok("produce", "orders", "--key-delimiter", ":", given="".join(f"{one}:{one}\n" for one in orders).encode(), SLUICE_BROKER=line)
        keys = [(self.node.data / name).read_bytes() for name in ("auth.key", "tls/ca.key")]

        def check():
            self.assertEqual(sorted(self.ok("consume", "orders", SLUICE_BROKER=line).lines()), orders)
        self.type_block(first)
        before = str(int(time.time() * 1000))
        self.at(self.node, "topic", "delete", "orders", "--yes")
        self.type_block(deleted, **{"-1h": before})
        check()

        self.point()
        lost = [node for node in holders_of_a_group(nodes) if node is not self.node][:2]
        ids = ",".join(str(id_of(node)) for node in lost)
        for node in lost:
            node.kill()
        self.type_block(several, **{"4,5": ids})
        check()

        self.point()
        for node in nodes:
            self.rebuild(node)
        self.type_block(restore)
        self.start_all(nodes)
        self.type_block(wait)
        check()
        for node in nodes:
            self.assertEqual([(node.data / name).read_bytes() for name in ("auth.key", "tls/ca.key")], keys)


class RunningConsumers(ArchiveTest):
    """A restore loses what they have made of their last records, so they must read those again."""

    def check(self, nodes, *flags):
        self.topic("orders", "--partitions", "1")
        clients.produce(self.node, "orders", [b"first"])
        printed = self.scratch / "printed"
        with printed.open("wb") as file:
            native = self.start("consume", "orders", "--group", "native", "--from", "start", "--follow", stdout=file)
        kafka = clients.consumer(self.node, **{"group.id": "kafka", "auto.offset.reset": "earliest", "heartbeat.interval.ms": 100})
        self.addCleanup(kafka.close)
        kafka.subscribe(["orders"])
        polled = []

        def both_have(value, times):
            while (message := kafka.poll(0)) is not None:
                polled.append(message.value())
            return min(polled.count(value), printed.read_bytes().count(value)) >= times
        wait_until(lambda: both_have(b"first", 1), "both are members", LIMIT_S)
        native.send_signal(signal.SIGSTOP)
        clients.produce(self.node, "orders", [b"second"])
        self.point()
        native.send_signal(signal.SIGCONT)
        wait_until(lambda: both_have(b"second", 1), "both have read behind the point", LIMIT_S)
        for node in nodes:
            self.rebuild(node)
        self.recover("--yes", *flags)
        self.start_all(nodes)
        wait_until(lambda: both_have(b"second", 2), "both read it again", LIMIT_S)

    def test_a_single_node_takes_them_back_to_the_point(self):
        self.check([self.machine()])

    def test_a_cluster_takes_them_back_to_the_point(self):
        self.check(self.listed_nodes(3), "--nodes", "3")

    def test_librdkafka_follows_its_coordinators_id_to_another_machine(self):
        lost, new = self.machine(), self.machine({"archive.url": ""})
        self.rebuild(new)
        self.topic("orders", "--partitions", "1")
        clients.produce(lost, "orders", [b"first"])
        kafka = clients.consumer(lost, **{"bootstrap.servers": f"{lost.address},{new.address}", "group.id": "kafka", "auto.offset.reset": "earliest",
                                          "heartbeat.interval.ms": 100, "log_level": 0})
        self.addCleanup(kafka.close)
        kafka.subscribe(["orders"])

        def reads_first():
            return (message := kafka.poll(0)) is not None and message.value() == b"first"
        wait_until(reads_first, "it is a member", LIMIT_S)
        self.point()
        self.rebuild(lost)
        new.settings["archive.url"] = lost.settings["archive.url"]
        self.recover("--yes", node=new)
        new.start()
        wait_until(reads_first, "it has joined again", LIMIT_S)


class LostNodes(ArchiveTest):
    def test_two_of_five_are_lost_while_the_third_lags(self):
        nodes = self.listed_nodes(5, **{"archive.url": ""})
        lagging, *lost = holders_of_a_group(nodes)
        self.node = next(node for node in nodes if node not in (lagging, *lost))
        ids, partitions = ",".join(map(str, sorted(map(id_of, lost)))), range(14)
        self.topic("t", "--partitions", "14")
        self.refused("cluster", "recover", "--lost", ids, "--yes", says=["still answers"])
        writer = Producer(clients.common(self.node) | {"transactional.id": "w", "transaction.timeout.ms": 600_000, "log_level": 0})
        writer.init_transactions(LIMIT_S)
        lagging.terminate()
        writer.begin_transaction()
        for partition in partitions:
            writer.produce("t", b"half", partition=partition)
        self.assertEqual(writer.flush(LIMIT_S), 0)
        for node in lost:
            node.kill()
        lagging.start()
        wait_until(lambda: f"cluster recover --lost {ids}`" in " ".join(self.run_cli("cluster", "status").out.decode().split()), "the advice")
        self.refused("cluster", "recover", "--lost", str(id_of(lagging)), says=["These are down", lost[0].settings["peer.listen"]])
        self.refused("cluster", "recover", "--lost", ids[0], "--yes", says=["does not answer"])
        self.assertIn(f"Group 1 begins again from its replica on node {id_of(lagging)}", self.ok("cluster", "recover", "--lost", ids, "--yes").out.decode())
        with self.assertRaises(KafkaException):
            writer.commit_transaction(LIMIT_S)
        for partition in partitions:
            clients.produce(self.node, "t", [b"new"], partition)
        wait_until(lambda: committed(self.node, partitions=partitions) == [b"new"] * 14, "no half of the transaction", LIMIT_S, 0.5)
        self.assertEqual(len(self.await_whole(self.node)["nodes"]), 3)

    def test_a_part_with_damaged_objects_does_not_replace_a_lagging_replica(self):
        nodes = self.listed_nodes(5)
        lagging, *lost = holders_of_a_group(nodes)
        self.node = next(node for node in nodes if node not in (lagging, *lost))
        self.topic("t", "--partitions", "14")
        for partition in range(14):
            clients.produce(self.node, "t", [b"replicated"], partition)
        self.await_whole(self.node)
        lagging.terminate()
        for partition in range(14):
            clients.produce(self.node, "t", [b"archived"], partition)
        self.point()
        for node in lost:
            node.kill()
        lagging.start()
        command = ("cluster", "recover", "--lost", ",".join(str(id_of(node)) for node in lost))
        wait_until(lambda: b"Group 1 begins again from the archive" in self.run_cli(*command, "--dry-run").out, "the part is newer", LIMIT_S)
        packs = [self.folder / name for name in self.objects() if name.endswith("-pack") and "/group-1/" in name]
        for pack in packs:
            pack.write_bytes(pack.read_bytes()[:-4] + b"flip")
        waiting = self.run_cli(*command, "--yes")
        self.assertIn("--accept-lost 1", waiting.err)
        self.assertIn("older replica", waiting.err)
        told = self.ok("cluster", "recover", "--accept-lost", "1", "--yes").out.decode()
        self.assertIn(f"Group 1 begins again from its replica on node {id_of(lagging)}", told)
        self.await_whole(self.node)
        self.assertEqual({clients.values(self.node, "t", partition)[0] for partition in range(14)}, {b"replicated"})

    def test_three_nodes_do_not_become_two(self):
        nodes = self.listed_nodes(3, **{"archive.url": ""})
        nodes[2].kill()
        self.refused("cluster", "recover", "--lost", str(id_of(nodes[2])), "--yes", says=["fewer than three nodes", "node remove"])

    def test_a_restore_on_several_nodes_needs_no_marker(self):
        nodes = self.listed_nodes(3)
        self.topic("orders", "--partitions", "1")
        self.topic("live", "--partitions", "1", "--set", "storage=memory")
        values = self.fill()
        self.point()
        for node in nodes:
            self.rebuild(node)
        for name in self.objects():
            if name.endswith("/marker"):
                self.remove_object(name)
        self.recover("--nodes", "3", "--yes")
        self.start_all(nodes)
        self.await_whole(self.node)
        self.assertTrue(clients.values(self.node, "orders") == values)
        self.assertGreater(clients.produce(self.node, "live", [b"new"])[0][1], 2 ** 50, "a memory topic skips the offsets that may be lost")

    def test_two_survivors_take_the_missing_groups_from_the_archive(self):
        nodes = self.listed_nodes(5)
        self.topic("t", "--partitions", "14")
        for value in (b"archived", b"later"):
            self.point()
            for partition in range(14):
                clients.produce(self.node, "t", [value], partition)
        first, second = (node for node in nodes if node not in holders_of_a_group(nodes))
        for node in nodes:
            node.kill()
        del first.settings["cluster.join"]
        status, said, error = run_to_end(*first.command()[1:], "recover", "--from", second.data, "--yes", limit_s=2 * LIMIT_S)
        self.assertEqual((status, "No directory has group 1," in said), (0, True), error)
        first.start()
        self.assertEqual({tuple(clients.values(first, "t", partition)) for partition in range(14)}, {(b"archived",), (b"archived", b"later")})

    def test_seven_nodes_restore_and_lose_one_halfway(self):
        nodes = self.listed_nodes(7)
        self.topic("orders", "--partitions", "10")
        values = [self.fill(mib=2, partition=partition) for partition in range(10)]
        self.point()
        for node in nodes:
            self.rebuild(node)
        hidden = {self.folder / name: (self.folder / name).read_bytes() for name in self.chunks()}
        for path in hidden:
            path.unlink()
        self.recover("--nodes", "7", "--yes")
        self.start_all(nodes)
        waiting = self.run_cli("cluster", "status", "--wait")
        self.assertEqual((waiting.status, b"--accept-lost" in waiting.out, "topic orders lacks" in waiting.err), (NOT_SERVED, True, True), waiting.err)
        victim = next(node for node in nodes[1:] if list(node.data.glob("group-*.new")))
        victim.kill()
        for path, content in hidden.items():
            path.write_bytes(content)
        self.ok("cluster", "recover", "--lost", str(id_of(victim)), "--yes")
        status = self.await_whole(self.node)
        self.assertTrue([clients.values(self.node, "orders", partition) for partition in range(10)] == values)
        self.assertLess(max(node["replicas"] for node in status["nodes"]), status["groups"], "no disk has all data")
        self.assertEqual(status.get("recovery", {}).get("results", []), [])


class SmallDisks(ArchiveTest):
    def test_a_part_needs_its_room_beside_the_least_free_space(self):
        self.machine()
        self.topic("orders", "--partitions", "1")
        values = self.fill(mib=64)
        self.point()
        self.node.kill()
        disk = self.scratch / "disk"
        disk.mkdir()
        if why_not := mount_small(self.scratch / "image", disk):
            self.skipTest(f"no small file system can be mounted: {why_not}")
        self.addCleanup(lambda: wait_until(lambda: subprocess.run(["umount", disk], capture_output=True).returncode == 0, "unmounting"))
        settings = {"cluster.join": f"{self.peer_address(2)},{self.peer_address(3)}", "cluster.key_file": str(self.key),
                    "disk.min_free_bytes": "96MiB", "disk.reserve_bytes": "1MiB"}
        nodes = []
        for name in ("first", "second"):
            (disk / name).mkdir()
            nodes.append(self.machine(settings, start=False, shards=1, directory=disk / name))
        self.node = nodes[0]
        self.recover("--nodes", "2", "--yes")
        # The free space would hold the part, but the node would find its disk full on the way.
        with (disk / "filler").open("wb") as filler:
            os.posix_fallocate(filler.fileno(), 0, shutil.disk_usage(disk).free - 150 * MIB)
        self.start_all(nodes)
        waiting = self.run_cli("cluster", "status", "--wait")
        self.assertEqual((waiting.status, b"No node has room" in waiting.out), (NOT_SERVED, True), waiting.out)
        (disk / "filler").unlink()
        wait_until(lambda: self.run_cli("cluster", "status").status != NOT_SERVED, "the restore ends", LIMIT_S)
        self.assertTrue(clients.values(self.node, "orders") == values)


class SecondDisaster(ArchiveTest):
    def open_store(self):
        self.mock = S3Mock(self, self.scratch)
        return self.mock.settings

    def test_a_group_is_restored_again_while_the_new_series_has_no_point(self):
        nodes = self.listed_nodes(7)
        self.topic("t", "--partitions", "14")
        for partition in range(14):
            clients.produce(self.node, "t", [b"archived"], partition)
        self.point()
        for node in nodes:
            self.rebuild(node)
        self.mock.is_read_only = True
        self.recover("--nodes", "7", "--yes")
        self.start_all(nodes)
        votes = {one["id"]: one["votes"] for one in self.status(self.node, "--wait", "--balanced")["nodes"]}
        groups = {node: {path.name for path in node.data.glob("group-*")} - {"group-0"} for node in nodes}
        # Two nodes do not vote for the controller, so it outlasts the loss of three if one of these is among them.
        standby = next(node for node in nodes if votes[id_of(node)] == len(groups[node]))
        lost = [node for node in nodes if min(groups[standby]) in groups[node]]
        self.node = next(node for node in nodes if node not in lost)
        for node in lost:
            node.kill()
        self.assertIn(b"begins again from the archive", self.ok("cluster", "recover", "--lost", ",".join(str(id_of(node)) for node in lost), "--yes").out)
        self.await_whole(self.node)
        self.assertEqual([clients.values(self.node, "t", partition) for partition in range(14)], [[b"archived"]] * 14)
