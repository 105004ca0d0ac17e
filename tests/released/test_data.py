"""The data directories of released versions open completely: clients see the same data as before the upgrade."""
import json
import pathlib
import tarfile

import clients
import zstandard
from broker import BrokerTest
from make_data import SETTINGS
from observation import observe

HERE = pathlib.Path(__file__).resolve().parent


def unpack(archive, into):
    with open(archive, "rb") as file, zstandard.ZstdDecompressor(max_window_size=2**27).stream_reader(file) as packed, \
            tarfile.open(fileobj=packed, mode="r|") as entries:
        entries.extractall(into)


class ReleasedData(BrokerTest):
    maxDiff = None

    def check(self, name, how):
        expected = json.loads((HERE / f"{name}.json").read_text())[how]
        broker = self.broker(start=False, settings=SETTINGS)
        unpack(HERE / f"data-{name}-{how}.tar.zst", broker.data)
        broker.start()
        self.assertEqual(observe(broker), expected)
        broker.restart()  # it reads the files that the new version wrote
        self.assertEqual(observe(broker), expected)
        self.assertEqual(clients.produce(broker, "empty", ["first"]), [(0, 0)])

    def test_stopped(self):
        self.check("7c7fb16", "stopped")

    def test_killed(self):
        self.check("7c7fb16", "killed")

    def test_consumer_groups_stopped(self):
        self.check("8552621", "stopped")

    def test_consumer_groups_killed(self):
        self.check("8552621", "killed")

    def test_configuration_stopped(self):
        self.check("70d7f2d", "stopped")

    def test_configuration_killed(self):
        self.check("70d7f2d", "killed")

    def test_discovery_stopped(self):
        self.check("005a7dd", "stopped")

    def test_discovery_killed(self):
        self.check("005a7dd", "killed")
