"""A bucket whose only replica has a damaged chunk."""
from cli import CliTest

MARK = b"the middle of the chunk"


class DamagedChunk(CliTest):
    BROKER = {"shards": 1}

    def test_a_read_names_the_damage_and_the_bucket_goes_on(self) -> None:
        self.ok("object", "put", "b/x", "-", "--create", given=bytes(1000) + MARK + bytes(2 << 20))
        self.node.terminate()
        segment, = (path for folder in self.node.partition_directories() for path in folder.iterdir() if MARK in path.read_bytes())
        segment.write_bytes(segment.read_bytes().replace(MARK, MARK.upper()))
        self.node.start()
        self.refused("object", "get", "b/x")  # this read finds the damage, and stops the partition
        self.refused("object", "get", "b/x", says=["disk error", "sluice status"])
        self.assertGreater(self.ok("bucket", "describe", "b", "-o", "json").json()["used_bytes"], 2 << 20)
        self.ok("object", "remove", "b/x")
        self.assertIn("at least", self.ok("bucket", "list").lines()[1])
        self.ok("object", "collect", "b", "--now")
        self.ok("object", "put", "b/x", "-", given=b"again")
        self.assertEqual(self.ok("object", "get", "b/x").out, b"again")
