"""Nodes with an archive. The tests of RoundTrip run on a folder, and in tests/interop/archive on real servers."""
import os
import shutil
import subprocess

import clients
from broker import wait_until
from cli import LIMIT_S, Done
from nodes import NodesTest

KEY = "0123456789abcdef" * 4


class ArchiveTest(NodesTest):
    """The archive is `self.folder`, unless a class overrides the next three methods."""

    def open_store(self):
        self.folder.mkdir()
        return {"archive.url": str(self.folder)}

    def objects(self):
        return sorted(os.path.relpath(f"{folder}/{name}", self.folder) for folder, _, names in os.walk(self.folder) for name in names)

    def remove_object(self, name):
        (self.folder / name).unlink()

    def setUp(self):
        super().setUp()
        self.folder, self.key = self.scratch / "archive", self.scratch / "archive.key"
        self.key.write_text(KEY + "\n")
        self.SETTINGS = self.open_store() | {"archive.key_file": str(self.key)} | self.SETTINGS

    def listed_nodes(self, count, **settings):
        """Starts a cluster by cluster.join. Returns its nodes."""
        joining = {"cluster.join": ",".join(map(self.peer_address, range(1, count + 1))), "cluster.key_file": str(self.key),
                   "cluster.calm_ms": "100", "cluster.election_timeout_ms": "1000"}
        nodes = [self.machine(joining | settings, start=False, shards=1) for _ in range(count)]
        self.start_all(nodes)
        self.status(nodes[0], "--wait", "--balanced")
        return nodes

    def start_all(self, nodes):
        for node in nodes:
            node.launch()
        for node in nodes:
            node.await_ready()

    def point(self, *flags):
        return self.at(self.node, "archive", "now", "--json", *flags).json()["exact"]["id"]

    def recover(self, *flags, status=0, says=(), node=None):
        done = subprocess.run([*(node or self.node).command(), "recover", "--archive", *flags], stdin=subprocess.DEVNULL, capture_output=True,
                              timeout=2 * LIMIT_S)
        result = Done(done.returncode, done.stdout, done.stderr)
        self.assertEqual(result.status, status, result.err)
        for words in says:
            self.assertIn(words, result.out.decode() + result.err)
        return result

    def restore(self, *flags):
        self.rebuild(self.node)
        self.recover("--yes", *flags)
        self.node.start()

    def fill(self, topic="orders", mib=3, partition=0):
        values = [os.urandom(64 << 10) for _ in range(16 * mib)]
        clients.produce(self.node, topic, values, partition)
        return values

    def chunks(self):
        return [name for name in self.objects() if name.endswith("-chunk")]

    def problems(self):
        told = self.run_cli("status", "--json", "--broker", str(self.node.data)).json()
        return {problem["code"]: problem["text"] for problem in told["problems"] + told.get("notices", [])}


class RoundTrip:
    def test_a_point_has_everything_up_to_its_round(self):
        self.machine()
        self.topic("orders", "--partitions", "2")
        large = self.fill(mib=20)
        for value in (b"a", b"b"):
            clients.produce(self.node, "orders", [value], 1)
            self.ok("config", "set", f"colour={value.decode()}")
            self.point()
        clients.produce(self.node, "orders", [b"lost"], 1)
        self.recover("--verify", says=["are sound"])
        self.restore()
        clients.produce(self.node, "orders", [b"new"], 1)
        self.assertEqual(clients.values(self.node, "orders", 1), [b"a", b"b", b"new"])
        self.assertTrue(clients.values(self.node, "orders") == large)
        self.assertEqual(self.ok("config", "get", "colour").lines(), ["b"])

    def test_a_removed_chunk_is_named_and_uploaded_again(self):
        self.machine()
        self.topic("orders", "--partitions", "1")
        values = self.fill()
        broken = self.point()
        self.remove_object(self.chunks()[-1])
        self.recover("--verify", status=1, says=["of topic orders lacks the offsets"])
        self.point()
        self.assertIn(broken, wait_until(lambda: self.problems().get("archive_damaged"), "the damage is found"))
        self.restore()
        self.assertTrue(clients.values(self.node, "orders") == values)

    def test_old_points_go_with_their_objects(self):
        self.machine({"archive.every_ms": "100", "archive.hour_ms": "1", "archive.keep_days": "1"}, shards=1)
        self.topic("orders", "--partitions", "1")
        self.fill()
        self.point()
        old = set(self.objects()) - {name for name in self.objects() if "/group-0/" in name or name.endswith("/marker")}
        self.ok("topic", "delete", "orders", "--yes")
        self.ok("produce", self.topic("kept", "--partitions", "1"), "one")
        wait_until(lambda: not old & set(self.objects()), "the first points are deleted", 4 * LIMIT_S, 0.5)
        self.node.terminate()
        shutil.rmtree(self.node.data)
        self.recover("--yes")
        self.assertEqual(clients.values(self.node.start(), "kept"), [b"one"])
