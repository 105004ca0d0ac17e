"""`sluice backup` and `restore` bring back whole objects and images, whatever happens between the index and the data."""
import json
import os
import shlex
import types

from broker import wait_until
from gate import Gate
from registries import RegistryTest, closing, digest_of, expect, index_of

DATA, INDEX = "objects.scans.data", "objects.scans.index"


class BucketBackup(RegistryTest):
    def setUp(self):
        super().setUp()
        self.backup = self.scratch / "backup"

    def store(self, name, content=None):
        content = os.urandom(1_200_000) if content is None else content
        self.local(f"object put scans/{name} - --create", given=content)
        return content

    def data_bytes(self):
        return sum(one["bytes"] for one in self.local(f"topic describe {DATA} --output json").json()["partitions"])

    def chunk_keys(self):
        return [one["key"] for one in self.records(DATA) if "/" in one["key"]]

    def delete_records(self, keys):
        lines = [json.dumps({"key": one["key"], "value": None, "partition": one["partition"]}) for one in self.records(DATA) if one["key"] in keys]
        for line in lines:
            self.local(f"produce {DATA} --format json --partition {json.loads(line)['partition']}", given=line.encode())

    def restore(self, words=""):
        self.node = self.broker()
        return self.local(f"restore {self.backup} {words}")

    def assert_objects(self, **wanted):
        self.assertEqual([one["name"] for one in self.local("object list scans --output json").json()], sorted(wanted))
        for name, content in wanted.items():
            self.assertTrue(self.local(f"object get scans/{name}").out == content, name)

    def gated_node(self):
        gate = Gate("OFFSETS")
        self.addCleanup(gate.close)
        self.node = self.broker("--set", f"native.advertise=127.0.0.1:{gate.port}")
        gate.broker_port = self.node.native_port
        return gate

    def back_up_around(self, gate, action):
        """The action runs when the backup has copied the index, and asks for the ends of the data."""
        actions = [action]

        def wait():
            if actions and (self.backup / f"{INDEX}-0").exists():
                actions.pop()()
        gate.open = types.SimpleNamespace(wait=wait, set=lambda: None)
        done = self.ok(*shlex.split(f"backup {self.backup} --timeout 60s --broker 127.0.0.1:{gate.port}"))
        self.assertEqual(actions, [])
        return done

    def test_one_topic_chooses_the_bucket_and_its_limits_stay(self):
        self.local("bucket create scans --max-size 1GiB --ttl 7d")
        self.local("bucket create other")
        self.store("a")
        wanted = {"a": self.store("a", bytes(1_200_000)), "empty": self.store("empty", b""), "small": self.store("small", b"x")}
        settings = [one["settings"] for one in self.local("topic list 'objects.scans.>' --output json").json()]
        self.assertEqual([one["name"] for one in self.local(f"backup {self.backup} {INDEX} --output json").json()["topics"]], [DATA, INDEX])
        self.restore(f"{DATA} --set retention.ms=-1 --set cleanup.policy=delete")
        self.assert_objects(**wanted)
        self.assertEqual([one["settings"] for one in self.local("topic list 'objects.scans.>' --output json").json()], settings)
        self.assertAlmostEqual(self.data_bytes(), 1_200_000, delta=5_000, msg="no compression, and no garbage")
        self.refused("backup", f"{self.backup}-named", "scans", says=["is a bucket", "'objects.scans.>'"])
        self.refused("restore", str(self.backup), says=["sluice bucket delete scans"])
        self.local(f"topic delete {INDEX} --yes")
        self.refused("restore", str(self.backup), "--skip-existing", says=["only one of the two topics", f"topic delete {DATA}"])
        self.assertIn("can't bring back the bucket", self.local(f"backup {self.backup}-half").err)

    def test_garbage_is_not_copied(self):
        self.store("a")
        self.local("object remove scans/a")
        self.local(f"backup {self.backup}-empty")
        self.store("a", b"small")
        self.local(f"backup {self.backup}")
        self.assertLess(sum(file.stat().st_size for file in self.scratch.glob("backup*/*/*")), 100_000)
        self.restore()
        self.assert_objects(a=b"small")

    def test_an_object_that_is_compacted_away_meanwhile_takes_another_round(self):
        gate = self.gated_node()
        self.store("a")
        wanted = {"b": self.store("b")}

        def replace():
            wanted["a"] = self.store("a")
            self.local("object collect scans --now")
            wait_until(lambda: self.data_bytes() < 2_500_000, "the old chunks are gone")
        self.assertNotIn("warning", self.back_up_around(gate, replace).err)
        self.restore()
        self.assert_objects(**wanted)

    def test_tombstones_and_uploads_behind_the_index_are_not_restored(self):
        gate = self.gated_node()
        content, keys = self.store("a"), self.chunk_keys()

        def replace():
            self.store("a")
            self.delete_records(keys)
        self.back_up_around(gate, replace)
        self.restore()
        self.assert_objects(a=content)
        self.assertEqual(self.chunk_keys(), keys)

    def test_a_bucket_that_loses_a_topic_meanwhile_is_left_out(self):
        gate = self.gated_node()
        self.store("a")
        self.assertIn("deleted meanwhile", self.back_up_around(gate, lambda: self.local(f"topic delete {DATA} --yes")).err)
        self.assertEqual(os.listdir(self.backup), ["manifest.json"])

    def test_an_object_that_is_broken_at_the_broker_is_named(self):
        self.store("broken", bytes(600_000) + b"a bit flips" + bytes(600_000))
        sound = self.store("sound")
        self.node.terminate()
        [segment] = [file for folder in self.node.partition_directories() for file in folder.glob("*.log") if b"a bit flips" in file.read_bytes()]
        segment.write_bytes(segment.read_bytes().replace(b"a bit flips", b"a bit flops"))
        self.node.start()
        self.start("object", "get", "scans/broken", str(self.scratch / "file"))
        wait_until(lambda: b"LOST OFFSETS" in self.run_cli("topic", "trim", DATA, "--damaged", "--dry-run").out, "the damage is found")
        self.local(f"topic trim {DATA} --damaged --yes")
        self.assertEqual(self.local("object list scans --damaged -o name").lines(), ["scans/broken"])
        for done in self.local(f"backup {self.backup}"), self.local(f"backup {self.backup} --verify"), self.restore():
            self.assertRegex(done.err, "lost chunks of 1 object in the bucket 'scans'.*'broken'")
        self.assert_objects(sound=sound, broken=self.store("broken"))

    def test_images_come_back(self):
        registry, layers = self.registry(), [os.urandom(700_000), b"arm"]
        registry.put_manifest("shop/orders", "1.5.0", index_of(*[registry.push("shop/orders", None, layer) for layer in layers]))
        upload = registry.begin_upload("shop/orders")
        expect(registry.ask("PATCH", upload, b"begun"), 202)
        self.local(f"backup {self.backup} 'objects.oci.>'")
        self.restore()
        self.line = self.broker_text()
        registry = self.registry()
        self.assertTrue(registry.pull("shop/orders", "1.5.0") == layers)
        expect(registry.ask("PUT", closing(upload, digest_of(b"begun, ended")), b", ended"), 201)
        registry.push("shop/orders", "1.6.0", layers[0], b"new")
        self.assertIn("no image is restored", self.local(f"restore {self.backup} --skip-existing").err)
