"""The node, the cluster of four and the backup of release 0.3.0 open with all features, and work on. make_feature_data.py made them."""
import json
import os
import pathlib

from archives import unpack
from broker import BrokerTest
from feature_site import ALONE, ARCHIVE, EXPECTED, FRESH, MADE, MEMBERS, FeatureSite
from feature_views import seen, seen_in_backups, through_gateway, used
from guarded_site import known_part, take_turn


class FeatureSetUp:
    maxDiff = None
    cores = 1

    def open_features(self):
        """The programs' clock begins an hour after the data was made."""
        self.enterContext(take_turn("features"))
        self.sluiced = pathlib.Path(os.environ["SLUICED"])
        unpack(ARCHIVE, self.scratch)
        return self.enterContext(FeatureSite(self.scratch, self.sluiced.parent, MADE + 3600))

    def is_as_it_was(self, name, found):
        expected = json.loads(EXPECTED.read_text())[name]
        self.assertEqual(known_part(json.loads(json.dumps(found)), expected), expected)


class ReleasedFeatures(FeatureSetUp, BrokerTest):
    def test_a_node(self):
        site = self.open_features()
        for _ in range(2):  # the second start reads what the first one wrote
            site.end(list(site.running))
            site.start(self.sluiced, [ALONE])
            self.is_as_it_was("node", seen(site))
        self.is_as_it_was("node in use", used(site))

    def test_a_cluster(self):
        site = self.open_features()
        site.start(self.sluiced, MEMBERS)
        site.admin("cluster status --wait")
        self.is_as_it_was("cluster", seen(site))
        self.is_as_it_was("cluster in use", used(site))

    def test_a_backup(self):
        site = self.open_features()
        site.start(self.sluiced, [FRESH])
        site.admin("restore backup")
        site.start_gateway()
        self.is_as_it_was("backup", seen_in_backups(site) | through_gateway(site))
