"""`sluice config` against a real broker."""
import json
import signal
import subprocess

from consul import ConfigTest

ORDERS = ("--service", "orders")


class Settings(ConfigTest):
    def values(self, *flags):
        return self.ok("config", "get", "--format", "json", *flags).json()

    def test_layers_and_their_explanation(self):
        self.ok("config", "set", "db.pool=8", "log.level=info")
        self.ok("config", "set", "db.pool=64", *ORDERS, "--profile", "prod", "--comment", "black friday", USER="ops")
        self.assertEqual(self.ok("config", "get", "db.pool", *ORDERS).out, b"64\n")
        self.assertEqual(self.values(*ORDERS, "--profile", "dev"), {"db.pool": "8", "log.level": "info"})
        layers = self.ok("config", "explain", "db.pool", *ORDERS, "--output", "json").json()
        self.assertEqual([(one["key"], one["wins"], one["comment"]) for one in layers],
                         [("config/orders,prod/db.pool", True, "black friday"), ("config/application/db.pool", False, "")])
        self.assertRegex(layers[0]["by"], "^ops@.")
        self.assertIn("overrides config/application/db.pool = 8", self.ok("config", "explain", *ORDERS).out.decode())
        self.refused("config", "get", "none", says=["'none'", "'prod'"])

    def test_a_shell_gets_every_value_as_text(self):
        value = "it's $(touch gone) `x` \\ \"\n~ *"
        self.ok("config", "set", f"db.user-name={value}", "a b=1")
        done = self.ok("config", "get", "--format", "env")
        self.assertIn("'a b' is left out", done.err)
        shell = subprocess.run(["sh", "-c", done.out.decode() + 'printf %s "$DB_USERNAME"'], capture_output=True, cwd=self.scratch, check=True)
        self.assertEqual(shell.stdout.decode(), value)

    def test_a_name_reaches_the_key_that_consuls_clients_wrote(self):
        self.consul().put("config/orders/db/pool?flags=7", b"1")
        self.ok("config", "set", "db.pool=2", *ORDERS)
        self.assertEqual([(pair["Key"], pair["Flags"]) for pair in self.consul().get("/v1/kv/?recurse").json()], [("config/orders/db/pool", 7)])
        self.assertEqual(self.values(*ORDERS), {"db.pool": "2"})
        self.ok("config", "unset", "db.pool", *ORDERS)
        self.assertEqual(self.values(*ORDERS), {})

    def test_a_missing_argument_has_the_name_of_the_help(self):
        self.refused("config", "set", status=2, says=["NAME=VALUE is required"])

    def test_wrong_words_change_nothing(self):
        for words in (["set", "a"], ["set", "=1"], ["set", "a/=1"], ["set", "a=1", "--service", ""], ["set", "a=1", "--profile", "a,b"], ["rollback"]):
            self.refused("config", *words, status=2)
        self.refused("config", "import", "-", given=b"a=1\nb\n", says=["line 2"])
        self.refused("config", "import", "-", given=json.dumps([{"key": key, "value": ""} for key in [*map(str, range(3000)), "z" * 2000]]).encode(),
                     says=["nothing was changed"])
        self.assertEqual(self.ok("config", "export").json(), [])
        self.assertNotIn("needs", json.loads((self.node.data / "node.json").read_text()))

    def test_history_and_rollback(self):
        self.assertEqual(self.ok("config", "history", "--output", "json").json(), [])
        self.ok("config", "set", "a=1", "b=1", *ORDERS)
        self.ok("config", "set", "a=2", "c=2", *ORDERS, "--comment", "wrong \x1b[2J")
        self.ok("config", "unset", "b", *ORDERS)
        self.ok("config", "set", "a=other", "--service", "stock")
        self.node.kill()
        self.node.start()
        history = self.ok("config", "history", "a", *ORDERS, "--output", "json").json()
        self.assertEqual([(one["revision"], one["before"], one["after"]) for one in history], [(2, None, "1"), (3, "1", "2")])
        self.assertIn(b"wrong \\x1b[2J", self.ok("config", "history").out.lower().replace(b"[2j", b"[2J"))
        self.assertIn("--service", self.ok("config", "rollback", "--to", "2").err)
        self.ok("config", "rollback", *ORDERS, "--to", "2", "--dry-run")
        self.assertEqual(self.values(*ORDERS), {"a": "2", "c": "2"})
        self.assertEqual(self.ok("config", "rollback", *ORDERS, "--to", "2", "--output", "json").json()["revision"], 6)
        self.assertEqual((self.values(*ORDERS), self.values("--service", "stock")), ({"a": "1", "b": "1"}, {"a": "other"}))
        self.refused("config", "rollback", "--to", "99", says=["latest one is 6"])
        self.refused("config", "rollback", "misspelt", *ORDERS, "--to", "2", says=["no such setting"])

    def test_the_history_is_a_topic_that_nobody_writes_or_sees_in_lists(self):
        self.ok("config", "set", "a=1", "--comment", "why")
        read = subprocess.run(["kcat", "-b", self.node.address, "-C", "-e", "-q", "-t", "_config", "-f", "%k %h %s\n"], capture_output=True, check=True)
        self.assertRegex(read.stdout.decode(), r"^config/application/a revision=2,by=.+,comment=why,from=127.0.0.1 1\n$")
        self.refused("produce", "_config", given=b"x\n")
        self.refused("backup", str(self.scratch / "backup"), "_config", says=["config export"])
        self.assertEqual(self.ok("topic", "list", "--output", "json").json(), [])

    def test_an_export_restores_every_key(self):
        self.consul().put("plain/bytes?flags=9", bytes(range(256)))
        self.ok("config", "import", "-", *ORDERS, given=b"\xef\xbb\xbfa = 1\r\n")
        exported = self.ok("config", "export").out
        other = {"SLUICE_BROKER": f"127.0.0.1:{self.broker().native_port}"}
        self.ok("config", "import", "-", given=exported, **other)
        self.assertEqual(self.ok("config", "export", **other).out, exported)
        self.assertEqual(len(json.loads(exported)), 2)
        self.assertIn("sluice config export", self.ok("backup", str(self.scratch / "backup")).err)

    def test_watch_goes_on_over_a_kill(self):
        self.ok("config", "set", "a=1")
        watch = self.start("config", "watch", *ORDERS)
        self.assertEqual(watch.stdout.readline(), b"a=1\n")
        self.node.kill()
        self.node.start()
        self.ok("config", "unset", "a")
        self.assertEqual(watch.stdout.readline(), b"a is unset\n")
        watch.send_signal(signal.SIGINT)
        self.assertEqual(watch.wait(), 0)

    def test_the_directory_names_both_of_its_needs(self):
        self.ok("config", "set", "a=1")
        self.ok("produce", self.topic("t"), given=b"x\n")
        self.ok("consume", "t", "--group", "g", "--count", "1")
        identity = json.loads((self.node.data / "node.json").read_text())
        self.assertEqual((identity["format"], identity["needs"]), (2, ["platform", "groups"]))
        self.node.restart()
        self.assertEqual(self.values(), {"a": "1"})
