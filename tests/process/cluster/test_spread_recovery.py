"""`sluiced recover` in a cluster of more than three nodes, where no directory has all Raft groups."""
import hashlib
import json
import re
import shutil

import clients
from broker import run_to_end
from cli import LIMIT_S
from spread import SpreadTest, groups_on_disk

PARTITIONS = range(10)


def recover(node, *flags):
    return run_to_end("recover", "--yes", *flags, *node.command()[1:], limit_s=LIMIT_S)


def sources(nodes):
    return [word for node in nodes for word in ("--from", str(node.data))]


def digests(node):
    files = [node.data / "node.json", *node.data.glob("shard-*/journal/*.wal"), *node.data.glob("group-*/*/*.log")]
    return {path: hashlib.sha1(path.read_bytes()).digest() for path in files}


class SeveralSurvivors(SpreadTest):
    def write(self, node, value):
        for partition in PARTITIONS:
            clients.produce(node, "t", [value], partition, **{"enable.idempotence": True})

    def read(self, node):
        found = {partition: [] for partition in PARTITIONS}
        for line in self.through(node, "consume", "t", "--format", r"%p %v\n").lines():
            found[int(line.split()[0])].append(line.split()[1])
        return found

    def fill_and_kill(self):
        """The records stay in the journals. Returns the nodes of each partition."""
        self.topic("t", "--partitions", str(len(PARTITIONS)))
        self.write(self.node, "old")
        self.write(self.node, "last")
        holders = {partition: self.holders("t", partition) for partition in PARTITIONS}
        self.await_whole(*self.nodes)
        for node in self.nodes:
            node.kill()
        return holders

    def test_three_disks_of_five_have_all_groups_and_the_cluster_grows_again(self):
        self.add(shards=2)
        self.spread(4)
        dead = self.fill_and_kill()[0][:2]
        *others, survivor = [node for node in self.nodes if node not in dead]
        groups = set().union(*map(groups_on_disk, self.nodes))
        before = [digests(node) for node in (survivor, *others)]

        status, _, err = recover(survivor)
        self.assertEqual(status, 1)
        self.assertIn("--from DIR", err)
        self.assertEqual({int(group) for group in re.findall(r"group (\d+) belongs on nodes \d, \d, \d", err)}, groups - groups_on_disk(survivor))
        stranger = self.machine()
        self.assertIn("in use", recover(survivor, *sources([stranger]))[2])
        stranger.kill()
        self.assertIn("no member of cluster", recover(survivor, *sources([stranger]))[2])
        self.assertIn("no data directory", recover(survivor, "--from", str(self.scratch))[2])
        self.assertEqual(digests(survivor), before[0])

        self.assertEqual(recover(survivor, *sources(others))[::2], (0, ""))
        self.assertEqual([digests(node) for node in others], before[1:])
        identity = json.loads((survivor.data / "node.json").read_text())
        self.assertEqual((identity["groups"], identity.get("replicas")), (len(groups), None))
        self.assertFalse((survivor.data / "gathering").exists())
        self.write(survivor.start(), "new")
        survivor.kill()
        self.node, self.nodes = survivor.start(), [survivor]
        for node in others:
            shutil.rmtree(node.data)
            self.nodes.append(self.join(node.start(), survivor))
        self.assertFalse(self.await_balanced()["paused"])
        survivor.kill()
        self.await_leaders(others[0], without=1)
        for values in self.read(others[0]).values():
            self.assertIn(values, (["old", "last", "new"], ["old", "new"]), "only the dead may have had the last write")

    def test_groups_that_no_disk_has_begin_empty(self):
        survivor = self.spread(5)[0]
        holders = self.fill_and_kill()
        lost = re.search(r"--accept-lost (\S+)", recover(survivor)[2])[1]
        status, out, err = recover(survivor, "--accept-lost", lost)
        self.assertEqual((status, err), (0, ""))
        self.assertIn("is lost, with all records in its partitions of t", out)
        self.write(survivor.start(), "new")
        survivor.kill()
        for partition, values in self.read(survivor.start()).items():
            self.assertEqual((values[0], values[-1]), ("old" if survivor in holders[partition] else "new", "new"))
