"""Buckets and images in the console's API, in `sluice status` and in the metrics, and their space on each replica."""
import os

from broker import wait_until
from console_api import ConsoleSetUp
from nodes import NodesTest, probe
from registries import GuardedRegistryTest, digest_of

MIB = 1 << 20


class Listings(ConsoleSetUp, GuardedRegistryTest):
    def test_the_list_follows_the_index_and_a_bucket_that_is_made_anew(self):
        api = self.api_of(self.node, self.admin_secret)

        def listed(**more):
            answer = wait_until(lambda: (one := api.read("objects", bucket="scans", **more))["complete"] and one, "the index is read")
            return [(one["name"], one["size"], one["digest"]) for one in answer["items"]]
        for name in ("objects.plain.index", "objects.plain.data"):
            self.local(f"topic create {name}")
        self.assertEqual([api.call("GET", "objects", bucket=name)[0] for name in ("scans", "plain", "a.b")], [404, 404, 400])
        self.assertEqual(api.read("images")["items"], [])
        self.local("bucket create scans --max-size 1GiB --ttl 1h")
        self.assertEqual([(one["name"], one["max_bytes"], one["ttl_ms"]) for one in api.read("buckets")["items"]], [("scans", 1 << 30, 3_600_000)])
        self.local("topic alter objects.scans.data --unset retention.ms --yes")
        self.assertIsNone(api.read("buckets")["items"][0]["ttl_ms"], "the default retention is no lifetime")
        self.assertEqual(listed(), [])
        for name in "ab":
            self.local(f"object put scans/{name} -", given=b"old")
        self.assertEqual(listed(find="B"), [("b", 3, digest_of(b"old"))])
        self.local("object put scans/a -", given=b"newer")
        self.local("object remove scans/b")
        self.assertEqual(listed(), [("a", 5, digest_of(b"newer"))])
        self.assertIn("All its objects are lost", str(api.post("topic/delete", name="objects.scans.index", plan=True)))
        self.assertIn("stops working", str(api.post("topic/settings", name="objects.scans.data", settings={"cleanup.policy": "delete"}, plan=True)))
        self.local("bucket delete scans --yes")
        self.local("object put scans/c - --create")
        self.assertEqual(listed(), [("c", 0, digest_of(b""))])

    def test_rights_decide_about_buckets_images_and_instances(self):
        pusher = self.client_of(self.registry(), "ci --push 'shop/>'")
        for tag in "1", "2":
            pusher.push("shop/orders", tag, tag.encode())
        self.local("service register orders --address 127.0.0.1:1 --version 1")
        api = self.api_of(self.node, self.user("viewer --own-images '>'"))
        self.assertEqual(api.read("buckets")["items"], [])
        for (status, answer), cure in ((api.call("GET", "images"), "objects.oci.index"), (api.call("GET", "objects", bucket="scans"), "'objects.scans.>'")):
            self.assertEqual((status, answer["command"]), (403, f"sluice auth allow viewer --consume {cure}"))
        of_gateway = self.api_of(self.node, self.user("edge --gateway sluice-gateway")).call("GET", "images")[1]
        self.assertEqual(of_gateway["command"], "sluice auth allow edge --own 'objects.oci.>'")

        def images():
            answer = api.read("images")
            return [(one["tag"], one["by"], one["running"]) for one in answer["items"]], answer["instances_complete"]
        self.local("auth allow viewer --consume objects.oci.index")
        self.assertEqual([(one["name"], one["used_bytes"]) for one in api.read("buckets")["items"]], [("oci", None)])
        self.assertEqual(images(), ([("2", "ci", 0), ("1", "ci", 0)], False))
        self.local("auth allow viewer --call '>'")
        self.assertEqual(images(), ([("1", "ci", 1), ("2", "ci", 0)], True))


class Space(ConsoleSetUp, NodesTest):
    def problems(self):
        return [(one["code"], one["subject"]) for one in self.run_cli("status", "--output", "json").json()["problems"]]

    def broken_buckets(self):
        return [one for one in self.run_cli("status", "--output", "json").json()["problems"] if one["code"] == "bucket_broken"]

    @staticmethod
    def stored_bytes(node):
        try:
            return sum(file.stat().st_blocks * 512 for folder in node.partition_directories() for file in folder.glob("*.log"))
        except FileNotFoundError:
            return Space.stored_bytes(node)

    def test_a_deleted_or_changed_topic_is_a_problem_until_its_remedy(self):
        self.machine()
        self.ok("topic", "create", "objects.foreign.data", "--set", "cleanup.policy=compact")
        self.ok("produce", "objects.foreign.data", "--key", "k", given=b"v\n")
        self.ok("bucket", "create", "half")
        self.ok("topic", "delete", "objects.half.index", "--yes")
        for change in ("alter objects.scans.data --set cleanup.policy=delete", "delete objects.scans.data", "delete objects.scans.index"):
            self.ok("object", "put", "scans/a", "-", "--create", given=b"a")
            self.ok("topic", *change.split(), "--yes")
            [problem] = wait_until(self.broken_buckets, "the problem")
            self.assertIn(change.split()[1], problem["text"])
            self.assertRegex(self.run_cli("object", "put", "scans/b", "-", "--create", given=b"b").err, "sluice (status|bucket delete)")
            self.ok(*problem["advice"].split("`")[1].split()[1:], "--yes")
            wait_until(lambda: not self.broken_buckets(), "the problem ends")

    def test_a_full_bucket_is_a_problem_until_a_removal_frees_all_replicas(self):
        self.machine()
        nodes, content = self.grow(), os.urandom(11 * MIB)
        self.ok("bucket", "create", "scans", "--max-size", "12MiB")
        self.ok("object", "put", "scans/a", "-", given=content)
        wait_until(lambda: ("bucket_nearly_full", "scans") in self.problems(), "the problem")
        wait_until(lambda: 'sluice_bucket_used_bytes{bucket="scans"} 115' in probe(nodes[1].metrics_address, "/metrics")[1], "the metric")
        for node in nodes:
            self.assertEqual(self.api_of(node).read("objects", bucket="scans")["object_bytes"], len(content))
            wait_until(lambda node=node: self.stored_bytes(node) > 4 * MIB, "the chunks are in segments")
        self.ok("object", "remove", "scans/a")
        self.ok("object", "collect", "scans", "--now")
        wait_until(lambda: all(self.stored_bytes(node) < MIB for node in nodes), "the files are gone")
        wait_until(lambda: ("bucket_nearly_full", "scans") not in self.problems(), "the problem ends")
        self.ok("object", "put", "scans/b", "-", given=content)
