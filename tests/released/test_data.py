"""The data directories of released versions open completely: clients see the same data as before the upgrade."""
import json
import pathlib
import time

import clients
from access_data import auth, observe_access, secret_of, signer_of, sluice
from archives import unpack
from broker import BrokerTest
from make_data import SETTINGS
from observation import observe

HERE = pathlib.Path(__file__).resolve().parent
PACKAGED_SETTINGS = HERE.parents[1] / "packaging" / "sluiced.toml"
NO_LOGIN, NO_RIGHT = 77, 78
KEY_SIGNS_S = 28 * 86_400  # at least


class ReleasedData(BrokerTest):
    maxDiff = None

    def check(self, name, how, *flags):
        expected = json.loads((HERE / f"{name}.json").read_text())[how]
        broker = self.broker(*flags, start=False, settings=SETTINGS)
        unpack(HERE / f"data-{name}-{how}.tar.zst", broker.data)
        broker.start()
        self.assertEqual(observe(broker), expected)
        broker.restart()  # it reads the files that the new version wrote
        self.assertEqual(observe(broker), expected)
        self.assertEqual(clients.produce(broker, "empty", ["first"]), [(0, 0)])
        return broker

    def test_stopped(self):
        self.check("7c7fb16", "stopped")

    def test_killed(self):
        self.check("7c7fb16", "killed")

    def test_the_packages_settings_leave_it_open_also_for_older_releases(self):
        broker = self.check("7c7fb16", "killed", "--config", str(PACKAGED_SETTINGS))
        identity = json.loads((broker.data / "node.json").read_text())
        self.assertNotIn("auth", identity.get("needs", []))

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


class ReleasedAccess(BrokerTest):
    maxDiff = None

    def guards(self, broker):
        for user, status in (("anna", 0), ("billing", 0), ("web", NO_RIGHT), ("shop", NO_RIGHT), ("paused", NO_LOGIN), ("gone", NO_LOGIN),
                             ("", NO_LOGIN)):
            done = sluice(broker, "consume", "cut", "--count", "1", user=user)
            self.assertEqual((done.returncode, bool(done.stdout)), (status, status == 0), f"{user}: {done.stderr}")
        for mechanism in ("SCRAM-SHA-256", "SCRAM-SHA-512"):
            login = ["security.protocol=sasl_plaintext", f"sasl.mechanism={mechanism}", "sasl.username=billing", f"sasl.password={secret_of('billing')}"]
            read = clients.kcat(broker, *(f"-X{setting}" for setting in login), "-C", "-t", "cut", "-c", "1")
            self.assertEqual(read, b"snappy 50\n")

    def check(self, name, how):
        expected = json.loads((HERE / f"{name}.json").read_text())
        access = expected[f"access, {how}"]
        broker = self.broker(start=False, settings=SETTINGS)
        unpack(HERE / f"data-{name}-{how}.tar.zst", broker.data)
        for start in (broker.start, broker.restart):
            start()
            self.assertEqual(observe_access(broker), access["seen"])
            self.guards(broker)
            signer = signer_of(broker, "billing")
            if time.time() < access["made_s"] + KEY_SIGNS_S:  # an older key has a successor
                self.assertEqual(signer, access["signer"])
        self.assertIn("auth", json.loads((broker.data / "node.json").read_text())["needs"])
        auth(broker, "open")
        self.assertEqual(observe(broker), expected[how])

    def test_stopped(self):
        self.check("6fc08aa", "stopped")

    def test_killed(self):
        self.check("6fc08aa", "killed")
