"""`sluice backup --all`, and its restore into a new installation."""
import contextlib

from consul import ConfigTest
from logins import SaslConnection
from native_client import NativeClient
from rights import CLUSTER, OwnerClient, allow, secret_of, user_rows, write_rows


class BackupOfAll(ConfigTest):
    def setUp(self):
        super().setUp()
        self.directory = self.scratch / "backup"
        self.ok("produce", "orders", "--create", given=b"one\n")
        self.write("_config", {"binary": bytes(range(256)), "empty": b""})

    def local(self, words):
        return self.ok(*words.split(), "--broker", str(self.node.data))

    def write(self, table, rows):
        with contextlib.closing(OwnerClient(self.node.data)) as owner:
            write_rows(owner, table, rows)

    def line(self, user, secret):
        return f"sluice://{user}:{secret}@{self.broker_text()}"

    def secret(self, words):
        return self.local(f"auth user {words}").lines()[0].split(":")[2].split("@")[0]

    def state(self):
        with contextlib.closing(OwnerClient(self.node.data)) as owner:
            rows = [(row.key, row.value, row.flags) for table, prefixes in (("_discovery", [""]), ("_auth", ["role/", "limit/", "secret/user/shop"]))
                    for row in owner.ask("READ_ROWS", table=table, prefixes=prefixes)[0].rows]
        keys = [(one["Key"], one["Value"], one["Flags"]) for one in self.consul().get("/v1/kv/?recurse").json()]
        return rows, keys, self.local("auth list").out

    def test_a_new_installation_gets_everything_and_old_secrets_log_in(self):
        secrets = [self.secret("add shop --consume orders"), self.secret("rotate shop --keep 1h")]
        for words in ("role add team shop", "deny Role:team --consume pay", "limit shop --fetch 1MiB"):
            self.local(f"auth {words}")
        self.ok("auth", "token", SLUICE_BROKER=self.line("shop", secrets[0]))
        self.write("_discovery", {"route/cart": b'{"split":[{"versions":"2.*","weight":300},{"versions":"*","weight":1}]}'})
        self.write("_auth", {key: value for nth in range(600) for key, value in user_rows(f"u{nth}", [allow("read", "topic", "t")]).items()})
        for nth in range(3):
            self.consul().put(f"large{nth}?flags={2**64 - 1}", b"x" * (512 << 10))
        before = self.state()
        self.local("auth require login --yes")
        counts = self.local(f"backup {self.directory} --all --output json").json()["platform"]
        self.assertEqual(counts, {"keys": 5, "users": 601, "rules": 603, "routes": 1})
        self.assertEqual({path.stat().st_mode & 0o077 for path in (self.directory, *self.directory.rglob("*"))}, {0})
        self.assertNotIn("secret/key/", (self.directory / "platform.json").read_text())

        self.node = self.broker(**self.BROKER)
        self.refused("restore", str(self.directory), says=["without a login", "nothing was changed"])
        self.assertIn("`sluice auth require login`", self.local(f"restore {self.directory} --dry-run").err)
        done = self.local(f"restore {self.directory} --output json")
        self.assertEqual(done.json()["platform"], counts)
        self.assertIn("`sluice auth ca`", done.err)
        self.assertTrue(self.state() == before)
        for secret in secrets:
            self.assertEqual(self.ok("consume", "orders", "--from", "start", "--to", "end", SLUICE_BROKER=self.line("shop", secret)).lines(), ["one"])
            with contextlib.closing(SaslConnection(self.node)) as kafka:
                kafka.version = 1
                kafka.log_in("SCRAM-SHA-512", "shop", secret)
        self.assertEqual(set(self.local(f"restore {self.directory} --skip-existing --output json").json()["platform"].values()), {0})

    def test_defaults_registered_programs_and_the_texts_of_positions_come_back(self):
        def instances():
            with contextlib.closing(OwnerClient(self.node.data)) as owner:
                found = [row.instance for row in owner.ask("READ_ROWS", table="_discovery", prefixes=["instance/"])[0].rows]
            for one in found:
                one.ClearField("state")
                for check in one.checks:
                    check.ClearField("status")
            return found
        self.local("cluster defaults --set max.message.bytes=5MiB --yes")
        for name, flags in ("db", "--tag main --meta a=b --weight 3"), ("cache", "--check tcp --check-every 7"), ("web", "--check /health"):
            self.local(f"service register {name} --address {self.node.address} {flags}")
        with NativeClient(self.node.native_port) as client:
            client.ask("GROUP_COMMIT", group="g", parts=[{"topic": "orders", "offset": 1, "metadata": b"a \xff text"}])
        before = self.local("cluster defaults").out, instances()
        self.ok("backup", self.directory, "--all")
        self.node = self.broker(**self.BROKER)
        self.ok("restore", self.directory)
        with NativeClient(self.node.native_port) as client:
            text = client.ask("DESCRIBE_GROUP", name="g")[0].partitions[0].metadata
        self.assertEqual((self.local("cluster defaults").out, instances(), text), (*before, b"a \xff text"))

    def test_no_restored_default_changes_a_topic_that_exists(self):
        self.local("cluster defaults --set retention.ms=1h --yes")
        self.ok("backup", self.directory, "--all")
        self.node = self.broker(**self.BROKER)
        self.topic("other")
        before = self.local("cluster defaults").out
        self.assertIn("`sluice cluster defaults --set retention.ms=3600000`", self.ok("restore", self.directory).err)
        self.assertEqual(self.local("cluster defaults").out, before)

    def test_a_restore_replaces_nothing(self):
        self.ok("backup", str(self.directory), "--all", SLUICE_BROKER=self.line("anna", self.secret("add anna --admin")))
        self.node = self.broker(**self.BROKER)
        namesake = self.line("anna", self.secret("add anna --consume orders"))
        self.write("_config", {"binary": b"newer"})
        self.refused("restore", str(self.directory), says=["'binary'", "nothing was changed", "--skip-existing"])
        self.local(f"restore {self.directory} orders")
        self.assertEqual(self.consul().get("/v1/kv/empty").status, 404)
        self.assertIn("'anna'", self.local(f"restore {self.directory} --skip-existing").err)
        self.assertEqual(self.state()[1], [("binary", "bmV3ZXI=", 0), ("empty", None, 0)])
        self.assertEqual(self.ok("auth", "status", "--output", "json", SLUICE_BROKER=namesake).json()["roles"], [])

    def test_only_an_administrator_copies_users(self):
        self.write("_auth", user_rows("strong", [allow("all", "cluster", CLUSTER)]))
        for broker in (self.broker_text(), self.line("strong", secret_of("strong"))):
            done = self.run_cli("backup", str(self.directory), "--all", SLUICE_BROKER=broker)
            self.assertEqual((done.status != 0, "administrator" in done.err, self.directory.exists()), (True, True, False), done.err)
        self.refused("backup", str(self.directory), "--all", "orders", status=2)

    def test_a_damaged_file_is_refused(self):
        self.ok("backup", str(self.directory), "--all")
        self.ok("backup", str(self.directory), "--verify")
        file = self.directory / "platform.json"
        file.write_text(file.read_text().replace("empty", "empta"))
        self.refused("backup", str(self.directory), "--verify", says=["platform.json is damaged"])
        file.unlink()
        self.refused("restore", str(self.directory), says=["platform.json"])
