"""The data of a released version grows to three nodes. The two new ones then show all of it without the first."""
import json

from archives import unpack
from make_data import SETTINGS
from nodes import NodesTest
from observation import observe
from test_data import HERE


class ReleasedDataGrows(NodesTest):
    maxDiff = None
    SETTINGS = SETTINGS | {"cluster.hand_back_ms": "86400000"}  # no leader moves while the data is compared

    def check(self, name):
        first = self.machine(start=False)
        unpack(HERE / f"data-{name}-killed.tar.zst", first.data)
        first.start()
        others = [self.join(self.machine(shards=shards)) for shards in (1, 3)]
        self.await_whole(first, *others)
        first.kill()
        for node in others:
            self.await_leaders(node, without=1)
            self.assertEqual(observe(node), json.loads((HERE / f"{name}.json").read_text())["killed"])

    def test_format_1(self):
        self.check("7c7fb16")

    def test_groups_settings_and_instances(self):
        self.check("005a7dd")
