"""`sluice image`, with images that were pushed through a gateway."""
import pathlib
import re
import shutil

from broker import wait_until
from cli import OnTerminal
from registries import GuardedRegistryTest, RegistryTest, descriptor, digest_of, expect, index_of

USAGE, MISSING, CONFLICT, UNAUTHORIZED = 2, 3, 4, 78
ORDERS = "shop/orders"


class ImageVerbs:
    def listed(self, *flags):
        return self.local(" ".join(("image list -o json", ORDERS, *flags))).json()

    def tags(self):
        return [image["tag"] for image in self.listed()]

    def runs(self, version):
        self.local(f"service register orders --address 127.0.0.1:8080 --version {version}")


class Images(ImageVerbs, RegistryTest):
    def setUp(self):
        super().setUp()
        self.front = self.registry()

    def push(self, *tags):
        return [self.front.push(ORDERS, tag, b"base", tag.encode()) for tag in tags]

    def test_lists_and_descriptions(self):
        self.assertEqual(self.ok("image", "list", "-o", "json").json(), [])
        old, new = self.push("1.4.2", "1.5.0")
        note = self.front.push(ORDERS, None, b"sbom", subject=descriptor(new))
        self.runs("1.4.2")
        heading, *rows = (line.split() for line in self.ok("image", "list", ORDERS).lines())
        self.assertEqual(heading, "TAG DIGEST SIZE PUSHED BY RUNNING".split())
        self.assertEqual([(row[0], row[1], row[-1]) for row in rows], [("1.5.0", digest_of(new)[:19], "-"), ("1.4.2", digest_of(old)[:19], "1")])
        self.assertEqual(len(self.listed("--all")), 3)
        told = self.ok("image", "describe", f"{ORDERS}@{rows[0][1]}", "-o", "json").json()
        self.assertEqual((told["tags"], told["referrers"], told["size"]), (["1.5.0"], [digest_of(note)], len(new + b"{}base1.5.0")))
        self.assertRegex(self.ok("image", "describe", f"{ORDERS}:1.4.2").out.decode(), "running +1 instance")
        self.assertEqual(self.ok("object", "get", "oci/" + told["digest"]).out, new)
        self.assertEqual(self.ok("image", "list").lines()[1].split()[:3], [ORDERS, "2", "3"])

    def test_platforms_and_the_garbage_of_removed_images(self):
        arm = self.front.push(ORDERS, "arm", bytes(50_000), config=b'{"os":"linux","architecture":"arm64","variant":"v8"}')
        children = [descriptor(arm) | {"platform": one} for one in ({"os": "linux", "architecture": "arm64"}, {"os": "unknown"}, 7)]
        expect(self.front.put_manifest(ORDERS, "all", index_of(manifests=children)), 201)
        self.assertRegex(self.local(f"image describe {ORDERS}:arm").out.decode(), "platform +linux/arm64/v8")
        self.assertEqual(self.local(f"image describe {ORDERS}:all -o json").json()["platforms"], ["linux/arm64"])
        self.assertEqual(self.local("bucket describe oci -o json").json()["garbage_bytes"], 0)
        self.local(f"image prune {ORDERS} --keep 0 --yes")
        self.assertGreater(self.local("bucket describe oci -o json").json()["garbage_bytes"], 50_000)

    def test_the_commands_of_the_manual(self):
        self.push("1.4.0", "1.5.0")
        additions = {"delete": " --yes", "collect": " --watch 0"}
        for words in re.findall(r"(?m)^sluice ([^#\n]*)", (pathlib.Path(__file__).parents[3] / "docs/develop/images.md").read_text()):
            self.local(words + additions.get(words.split()[1], ""))
        self.assertEqual((self.tags(), self.local("bucket describe oci -o json").json()["objects"]), (["1.5.0"], 4))

    def test_mistakes_remove_nothing(self):
        self.push("1")
        for words, status in (("list shop", MISSING), ("describe shop/orders:2", MISSING), (f"remove shop/orders@sha256:{'0' * 12} -y", MISSING),
                              ("remove shop/orders -y", USAGE), ("remove shop/orders@sha256: -y", USAGE), ("list 127.0.0.1:5000/shop/orders", USAGE),
                              ("prune shop/orders -y", USAGE), ("prune shop/orders --older-than 30 -y", USAGE), ("prune shop/orders --keep -1 -y", USAGE),
                              ("prune shop/orders --keep 0 -o json", 1), ("push shop/orders:1", USAGE)):
            with self.subTest(words):
                self.refused("image", *words.split(), status=status)
        self.runs("v1")
        self.assertIn("'v1', which is no tag", self.local(f"image prune {ORDERS} --keep 0 --yes --dry-run").err)
        self.assertEqual(self.tags(), ["1"])

    def test_prune_spares_new_running_and_listed_images(self):
        gone, _, child, _ = self.push("1", "2", "3", "4")
        note = self.front.push(ORDERS, None, b"signature", subject=descriptor(gone))
        expect(self.front.put_manifest(ORDERS, "5", index_of(child)), 201)
        self.runs("2")
        self.assertIn("nothing to remove", self.local(f"image prune {ORDERS} --keep 2 --older-than 30d").err)
        plan = self.local(f"image prune {ORDERS} --keep 2 --yes -o json").json()
        self.assertEqual((plan["manifests"], len(plan["spared"])), ([digest_of(gone), digest_of(note)], 2))
        self.assertEqual(self.local("image collect -o json").json()["removed_links"], 0)
        self.assertEqual(self.local("image collect --now --watch 0 -o json").json()["removed_links"], 2)
        self.refused("object", "get", "oci/" + digest_of(b"1"), status=MISSING)
        self.assertEqual([self.front.pull(ORDERS, tag)[1] for tag in self.tags()], [b"3", b"4", b"3", b"2"])

    def test_a_full_disk_lets_images_and_objects_be_removed_and_collected(self):
        # The disk counts as full with this setting, and more than half of the minimum is still free.
        least_free = shutil.disk_usage(self.node.data).free * 4 // 3
        if least_free > 1 << 40:
            self.skipTest("this disk has more free space than the setting can demand")
        self.front.push(ORDERS, "1", bytes(2 << 20))
        self.local("object put b/file - --create", given=bytes(2 << 20))
        self.node.settings["disk.min_free_bytes"] = str(least_free)
        self.node.restart()
        self.assertIn("disk is full", self.run_cli("config", "set", "x=1", "--service", "shop").err)
        for words in ("object remove b/file", "object collect b --now", f"image remove {ORDERS}:1 --yes", "image collect --now --watch 0"):
            self.local(words)
        wait_until(lambda: all(one["used_bytes"] < 1 << 20 for one in self.local("bucket list -o json").json()), "the chunks are gone")

    def test_prune_of_untagged_images_in_several_repositories(self):
        for repository in (ORDERS, "shop/mail", "shopping"):
            _, old, _ = (self.front.push(repository, tag, layer) for tag, layer in (("1", b"a"), ("latest", b"b"), ("latest", b"c")))
        plans = self.local("image prune 'shop/>' --untagged --keep 0 --yes -o json").json()
        self.assertEqual([(plan["repository"], plan["manifests"]) for plan in plans], [(name, [digest_of(old)]) for name in ("shop/mail", ORDERS)])
        self.assertEqual([one["size"] for one in self.local("image list -o json").json()], [count * (len(old) + 1) + 2 for count in (2, 2, 3)])
        self.refused("image", "prune", ">", "--untagged", status=USAGE, says=["--untagged --older-than"])
        self.refused("image", "prune", "shop.>", "--keep", "0", status=MISSING, says=["no repository matches"])

    def test_remove_takes_one_tag_and_refuses_a_running_image(self):
        expect(self.front.put_manifest(ORDERS, "latest", *self.push("1")), 201)
        self.runs("1")
        self.assertRegex(self.local(f"image remove {ORDERS}:latest --yes").lines()[1], "^latest .* only the tag")
        self.refused("image", "remove", f"{ORDERS}:1", "--yes", says=["runs version 1", "--even-running"])
        self.local(f"image remove {ORDERS}:1 --yes --even-running")
        self.assertEqual(self.ok("image", "list", "-o", "json").json(), [])

    def test_a_change_during_the_question_keeps_the_image(self):
        first, _ = self.push("1", "2")
        for tag, change in (("1", lambda: self.front.put_manifest(ORDERS, "stable", first)), ("2", lambda: self.runs("2"))):
            removal = OnTerminal(self, "image", "remove", f"{ORDERS}:{tag}")
            removal.expect(r"Remove 1 tag and 1 manifest")
            change()
            removal.type("y\n")
            self.assertEqual(removal.end(), CONFLICT, removal.screen)
        self.assertEqual(self.tags(), ["stable", "2", "1"])


class GuardedImages(ImageVerbs, GuardedRegistryTest):
    def test_hidden_instances_do_not_count_as_none(self):
        self.client_of(self.registry(), "ci --push 'shop/>'").push(ORDERS, "1", b"layer")
        self.runs("1")
        for words in ("viewer --consume objects.oci.index", "blind --own 'objects.oci.>'", "janitor --own 'objects.oci.>' --call orders"):
            self.user(words)
        image, = self.ok("image", "list", ORDERS, "-o", "json", SLUICE_BROKER=self.lines["viewer"]).json()
        self.assertEqual((image["by"], image["running"]), ("ci", None))
        prune = ("image", "prune", ORDERS, "--keep", "0", "--yes")
        self.refused(*prune, status=UNAUTHORIZED, says=["--even-running"], SLUICE_BROKER=self.lines["blind"])
        self.refused(*prune, status=UNAUTHORIZED, says=["crane delete"], SLUICE_BROKER=self.lines["ci"])
        self.assertIn("runs version 1", self.ok(*prune, SLUICE_BROKER=self.lines["janitor"]).out.decode())
        self.assertEqual(self.tags(), ["1"])
