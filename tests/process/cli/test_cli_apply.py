"""`sluice diff` and `apply`: each kind of change, and each way to lose data."""
import contextlib
import pathlib
import re

from applying import DIFFERS, ApplyTest
from old_broker import old_broker

SHOP = re.search(r"```yaml\n(.*?)```", (pathlib.Path(__file__).parents[3] / "docs/reference/apply-file.md").read_text(), re.DOTALL)[1]
NOTHING = "topics: {}"


class Changes(ApplyTest):
    def test_the_file_of_the_manual_on_an_open_broker(self):
        anonymous = {"SLUICE_BROKER": self.broker_text()}
        self.diff(SHOP, says=["+ topic/shop.orders", "retention.ms: 30d", "14 to add"])
        self.is_refused(SHOP, status=78, says=["--broker"], **anonymous)
        self.assertEqual(self.state(), ("owner: shop\ntopics: {}", {}))
        done = self.apply(SHOP, "--comment", "4f2a91c")
        self.apply("topics: {t: }\nsettings: {s: {a: 1}}", owner="other", **anonymous)
        self.assertEqual(self.sluice("config get db.pool --service billing --profile prod"), "64")
        history = self.ok("config", "history", "--service", "billing", "-o", "json").json()
        self.assertEqual([comment for _, comment in {(one["revision"], one["comment"]) for one in history}], ["4f2a91c"])
        billing, _, partner = (self.sluice(command) for command in re.findall("next: `sluice (.*)`", done.all))
        self.assertRegex(partner, "^whsec_")
        self.sluice("consume shop.orders", SLUICE_BROKER=billing)
        self.refused("produce", "shop.orders", "x", status=78, SLUICE_BROKER=billing)
        changes = self.sluice("changes")
        self.apply(SHOP.replace("30d", "2592000000").replace("[5s, 1m]", "'5000ms,60s'"), says=["no changes"])
        self.assertEqual(self.sluice("changes"), changes)

    def test_rights_settings_and_routes_go_with_their_lines_and_the_rest_is_kept(self):
        self.apply(SHOP)
        for words in ("produce shop.orders x", "topic create streams", "config set other=1 --service billing"):
            self.sluice(words)
        kept = ["topic/shop.orders", "topic/shop.stock", "queue/mailer", "user/billing", "user/desk", "webhook/partner", "bucket/scans"]
        for _ in range(2):
            self.assertEqual(self.apply(NOTHING, "-o", "json").json()["kept"], kept)
        self.assertEqual(self.ok("auth", "list", "-o", "json").json(), [])
        self.assertNotIn("support", self.export())
        self.assertEqual(set(self.keys()), {"apply/shop/list", "config/billing/other", "sluice-gateway/webhook/partner"})
        self.assertEqual(self.sluice("consume shop.orders"), "x")
        self.is_refused(SHOP, "--delete", "topic/shop.orders", says=["shop.yaml:3", "remove it from the file"])
        self.is_refused("queues: {mailer: {topics: shop.orders}}", "--delete", "topic/shop.orders", says=["needs the topic"])
        self.apply(NOTHING, *(f"--delete={one}" for one in [*kept, "topic/streams"]), says=["with 1 record", "streams does nothing"])
        self.assertEqual(re.findall(r"(?m)^  (\S+):", self.export()), ["streams", "billing"])
        self.assertEqual((list(self.keys()), self.sluice("queue list -o json")), (["config/billing/other"], "[]"))

    def test_changes_by_hand_are_undone_except_emergency_stops(self):
        self.apply(SHOP)
        before = self.export()
        for words in ("topic alter shop.orders --set max.message.bytes=5MiB", "queue set mailer lease=9s", "auth allow billing --own '>'",
                      "auth role add admin desk", "config set db.pool=1 --service billing --comment outage",
                      "gateway route set prices --unset limit", "queue delete sluice-gateway.webhook.partner --yes"):
            self.sluice(words)
        self.assertIn("undoes this", self.ok("auth", "limit", "billing", "--partitions", "99").err)
        changes = {one["name"]: one for one in self.apply(SHOP, "-o", "json").json()["changes"]}
        self.assertEqual(changes["billing/db.pool"]["comment"], "outage")
        self.assertEqual([name for name, one in changes.items() if not one["by"]], ["partner"])
        self.assertEqual(self.export(), before)
        self.sluice("queue pause mailer")
        self.sluice("auth user disable billing")
        self.diff(SHOP, status=0)

    def test_no_secret_is_printed_or_changed(self):
        text = "topics: {t: }\nusers: {u: {comment: cN}}\nsettings: {s: {a: hunterN}}\nwebhooks: {w: {topic: t, url: 'https://a.example/hunterN'}}"
        said = self.apply(text.replace("N", "1")).all
        line, secret = self.sluice("auth user rotate u"), self.sluice("gateway webhook secret w")
        for form in ("table", "json"):
            said += self.diff(text, "-o", form).all + self.diff(NOTHING, "-o", form).all
        for value in ("*hunter", "!hunter", "'hunter", "!!binary hunter!"):
            said += self.diff(f"settings:\n  s:\n    a: {value}\n", status=1).all
        said += self.apply(text).all + self.export().replace("hunterN", "")
        self.assertNotRegex(said, "hunter|slu_|whsec_|salt|scram")
        self.assertEqual(self.sluice("gateway webhook secret w"), secret)
        self.assertIn("User:u", self.sluice("auth status", SLUICE_BROKER=line))

    def test_the_broker_checks_all_before_the_first_change(self):
        self.sluice("topic create a.b")
        self.sluice("group reset readers --topic a.b --to start")
        self.is_refused("topics:\n  good:\n  a_b:\n  many: {partitions: 30000}\nqueues: {q: }", says=["shop.yaml:4", "shop.yaml:5"])
        self.is_refused("""topics: {m: {storage: memory}}
queues: {q: {topics: [missing, m]}, readers: }
routes: {a: {path: /a, publish: a.b, public: true}, b: {path: /b, check: true, allow: u}, c: {path: /b, check: true, allow: u}}
""", says=["'missing'", "memory topic", "consumer group", "fill the disk", "same calls"])

    def test_warnings(self):
        text = "topics: {a: {replication: 3}}\nusers: {u: {call: s}}\nroutes: {r: {path: /r, stream: a, allow: nobody}}"
        self.apply(text, says=["has 1 replica", "no user 'nobody'", "is applied"])
        self.diff("topics: {a: {replication: 3}}", says=["has 1 replica", "every user has left", "every route has left"])
        for words in ("allow u --call t", "role add admin u"):
            self.assertIn("the owner 'shop'", self.ok("auth", *words.split()).err)
        self.assertIn("administrators (u)", self.ok("export", "--owner", "shop").err)

    def test_users_on_a_developers_own_broker(self):
        (self.scratch / "data").symlink_to(self.node.data)
        (self.scratch / "below").mkdir()
        anonymous = {"SLUICE_BROKER": f"127.0.0.1:{self.node.native_port}"}
        self.is_refused(SHOP, status=78, says=["need an administrator"], **anonymous)
        with contextlib.chdir(self.scratch / "below"):
            self.ok("sandbox", "--", "sluice", "apply", "-f", self.file(SHOP))
            at_another_broker = self.run_cli("sandbox", "--", "env", "SLUICE_SANDBOX=", "sluice", "apply", "-f", self.file(SHOP))
            self.assertEqual(at_another_broker.status, 78, at_another_broker.err)
            self.apply(SHOP, says=["this run uses", "+ user/"], **anonymous)

    def test_an_old_broker(self):
        self.is_refused(SHOP, says=["upgrade the broker"], SLUICE_BROKER=f"127.0.0.1:{old_broker(self, self.node.native_port)}")


class Data(ApplyTest):
    def needs_allow(self, text, names):
        changes = self.is_refused(text, "--allow", "other", "-o", "json").json()["changes"]
        self.assertEqual({one["name"] for one in changes if not one["allowed"]}, set(names))
        self.diff(text, says=["at stake"])
        self.apply(text, *(f"--allow={name}" for name in names))

    def test_each_setting_that_can_lose_records(self):
        self.sluice("cluster defaults --set retention.ms=2d --yes")
        risky = [("retention.ms: 30d", "retention.ms: 29d"), ("retention.ms: 3d", ""), ("retention.ms: -1", "retention.ms: 900d"),
                 ("", "retention.ms: 1d"), ("", "retention.bytes: 9GiB"), ("storage: memory, retention.bytes: 65MiB", "storage: memory"),
                 ("", "compact: true"), ("compact: true", ""), ("compact: true", "cleanup.policy: [compact, delete]"),
                 ("compact: true, min.compaction.lag.ms: 1d", "compact: true"), ("compact: true", "compact: true, delete.retention.ms: 1h"),
                 ("message.timestamp.type: LogAppendTime", ""), ("partitions: 1", "partitions: 2")]
        safe = [("retention.ms: 1d", ""), ("", "retention.ms: -1"), ("retention.bytes: 1GiB", ""), ("", "cleanup.policy: Delete"),
                ("partitions: 2", ""), ("cleanup.policy: 'delete,compact'", "cleanup.policy: 'compact, delete'"), ("", "segment.ms: 1s")]
        before, after = ("topics:\n  otlp_spans:\n" + "".join(f"  t{nth}: {{{pair[side]}}}\n" for nth, pair in enumerate(risky + safe))
                         for side in (0, 1))
        self.apply(before)
        self.sluice("topic create adopted --set retention.ms=90d")
        self.needs_allow(after + "  adopted:\n", ["adopted", *(f"t{nth}" for nth in range(len(risky)))])

    def test_each_change_that_can_lose_jobs(self):
        text = "topics: {a: , b: }\nqueues: {p: {topics: %s}, q: {keep: %s}}\nwebhooks: {v: {%s, url: &u 'https://a.example'}, w: {%s, url: *u}}"
        self.apply(text % ("[a, b]", "true", "topic: a", "topic: a"))
        self.sluice("produce a job")
        self.needs_allow(text % ("[b]", "no", "topic: b", "topic: a, key: k"), "pqvw")

    def test_nothing_is_deleted_to_be_made_anew(self):
        self.apply("topics: {a: {partitions: 2}, b: }\nqueues: {q: {topics: a}}")
        self.is_refused("topics: {a: {partitions: 1}, b: {storage: memory}}\nqueues: {q: {per_key: 1}}", "--allow=a", "--allow=b", "--allow=q",
                        says=["write `partitions: 2`", "write `storage: log`", "write `per_key: off`"])

    def test_a_deletion_names_the_jobs_of_other_owners(self):
        self.apply("topics: {a: }")
        self.sluice("produce a job")
        self.apply("queues: {q: {topics: a}}", owner="stats", says=["old records become jobs"])
        self.is_refused(NOTHING, "--delete", "topic/a", says=["queue/q of the owner 'stats' loses the topic"])
        self.is_refused(NOTHING, "--delete", "topic/a", says=["may not see"],
                        SLUICE_BROKER=self.sluice("auth user add u --own a --write-keys 'apply/>'"))
        self.apply(NOTHING, "--delete", "topic/a", "--allow", "a")

    def test_a_restored_topic_stays(self):
        self.apply("topics: {a: }")
        self.sluice("produce a record")
        self.sluice(f"backup {self.scratch}/backup --all")
        self.node = self.broker(**self.BROKER)
        self.sluice(f"restore {self.scratch}/backup")
        self.apply(NOTHING, says=["! topic/a"])
        self.assertEqual(self.sluice("consume a"), "record")


class Rights(ApplyTest):
    BROKER = {"shards": 1, "settings": {"auth.new_directory": "guarded"}}

    def user(self, words):
        return {"SLUICE_BROKER": self.sluice("auth user add " + words)}

    def test_the_rights_of_the_manual_suffice(self):
        page = (pathlib.Path(__file__).parents[3] / "docs/develop/apply.md").read_text().replace("\\\n", "")
        review, deploy = map(self.user, re.findall("(?m)^sluice auth user create (.*)", page))
        team = re.sub("(?s)roles:.*settings:", "settings:", SHOP)
        self.diff(SHOP, **review)
        self.is_refused(team, status=78, **review)
        self.is_refused(SHOP, status=78, **deploy)
        self.apply(team, **deploy)
        self.assertEqual(self.export(**deploy), self.export())
        self.apply(team.replace("30d", "40d").replace("attempts: 5", "attempts: 6"), **deploy)
        self.diff(team, **review)
        self.apply(team.replace("30d", "40d").replace("application:", "hidden:"))
        self.assertNotIn("--serve", self.diff(team, status=78, says=["allow review --read-keys 'config/hidden/>'`"], **review).err)
        self.assertIn("such as setting/hidden/log.level", self.ok("export", "--owner", "shop", **review).err)
        self.assertNotIn("users:", self.export("--owned"))
        self.is_refused("queues: {q: {topics: shop.orders}}", owner="q", status=78, says=["on by default"],
                        **self.user("q --consume shop.orders --write-keys 'apply/>'"))
        self.diff(team, status=78, **self.user("blind --read-keys '>'"))
        self.is_refused(team.replace("application:", "other:"), status=78, says=["shop.yaml:10: setting/other/log.level"], **self.user(
            "narrow --read-keys '>' --own '>' --write-keys 'apply/>' --configure application"))

    def test_the_caller_stays_an_administrator(self):
        text = "roles: {ops: {rules: [{operation: alter, resource: cluster}]}}\nusers: {a: {admin: true}, b: {role: ops, write-keys: '>'}}"
        a, b = self.user("a --admin"), self.user("b")
        self.apply(text, **a)
        for caller, old, new in ((a, "admin: true", ""), (a, "a: {admin: true},", ""), (a, "true", "true, enabled: false"),
                                 (b, "alter", "describe"), (b, "role: ops,", "")):
            self.is_refused(text.replace(old, new), says=["that is you"], **caller)
        self.diff(text.replace("admin: true", ""), status=DIFFERS, **b)

    def test_a_user_gains_nothing_by_leaving_the_file(self):
        self.apply("topics: {t: }\nusers: {'*': {produce: t}, u: {deny: {produce: t}}}")
        self.apply("users: {'*': {produce: t}}")
        self.refused("produce", "t", "x", status=78, SLUICE_BROKER=self.sluice("auth user rotate u"))
