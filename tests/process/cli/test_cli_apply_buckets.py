"""The section `buckets` of `sluice apply`."""
from applying import ApplyTest
from cli import binary

SCANS = "buckets: {scans: {max-size: 50GiB, ttl: 7d}}"
AS_TOPICS = "topics: {objects.scans.index: {compact: true, partitions: 1}, objects.scans.data: {compact: true}}"


class Buckets(ApplyTest):
    def test_a_bucket_is_added_changed_kept_and_deleted(self):
        self.apply(SCANS, says=["+ bucket/scans", "max-size: 50GiB"])
        self.sluice("object put scans/x -", given=b"x" * (2 << 20))
        self.diff(SCANS.replace("7d", "168h").replace("50GiB", str(50 << 30)), status=0)
        self.assertIn("the owner 'shop'", self.ok("bucket", "set", "scans", "--max-size", "60GiB").err)
        self.apply(SCANS, says=["60GiB -> 50GiB", "last changed by"])
        for risky in (SCANS.replace("7d", "1d"), SCANS.replace("50GiB", "1MiB")):
            self.is_refused(risky, says=["--allow scans"])
        self.apply("buckets: {scans: }", says=["50GiB -> 10GiB", "7d -> none"])
        self.is_refused(SCANS, says=["--allow scans"])
        self.apply(SCANS, "--allow", "scans")
        self.apply("buckets: {}", says=["--delete bucket/scans"])
        self.assertEqual(self.sluice("object list scans -o name"), "scans/x")
        self.apply("buckets: {}", "--delete", "bucket/scans", says=["2.0 MiB"])
        self.assertEqual(self.state(), ("owner: shop\ntopics: {}", {}))

    def test_the_export_has_buckets_in_the_place_of_their_topics(self):
        self.sluice("bucket create scans --max-size 100MB --ttl 36h")
        self.topic("objects.mine.data")
        text = self.export()
        self.assertRegex(text, r"(?s)objects.mine.data.*buckets:\s+scans:.*100000000.*36h")
        self.assertNotIn("objects.scans", text)
        self.assertEqual(self.sluice(f"sandbox -f {self.file(text)} -- {binary()} export --owner shop"), text)
        self.apply(text, says=["= bucket/scans", "no changes"])

    def test_a_half_made_bucket_is_completed(self):
        self.sluice("bucket create scans")
        for part in ("index", "data"):
            self.sluice(f"topic delete objects.scans.{part} --yes")
            self.apply(SCANS, says=["+ bucket/scans"])

    def test_topics_of_an_earlier_file_stay_topics(self):
        self.apply(AS_TOPICS)
        self.diff(self.export(), status=0, says=["shop: no changes\n"])
        self.is_refused(SCANS, owner="other", says=["section `topics`"])

    def test_mistakes(self):
        self.topic("objects.mine.data")
        for text, says in (("a.b: ", "letters"), ("a: {size: 1GiB}", "max-size, ttl"), ("a: {ttl: 7}", "unit"), ("a: {max-size: 5G}", "50GiB"),
                           ("oci: {ttl: 1d}", "prune"), ("mine: ", "objects.mine.data")):
            self.diff(f"buckets: {{{text}}}", status=1, says=["shop.yaml:2", says])
        self.is_refused(f"{SCANS}\n{AS_TOPICS}", says=["only one of the two"])
        self.apply(SCANS)
        self.is_refused(AS_TOPICS, owner="other", says=["a bucket of the owner 'shop'"])

    def test_a_diff_needs_no_right_to_the_files(self):
        self.apply(SCANS)
        review = self.sluice("auth user add review --monitor --read-keys 'apply/>'")
        self.diff(SCANS.replace("7d", "8d"), says=["7d -> 8d"], SLUICE_BROKER=review)
