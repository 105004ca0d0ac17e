"""`sluice gateway webhook`: queues, secrets and backups. No gateway runs, so `sluice work` takes the jobs."""
import json
import time

from broker import wait_until
from gateway_verbs import GatewayVerbs
from gateways import GatewayTest

QUEUE = "sluice-gateway.webhook.acme"
ADD = "webhook add acme --topic orders --url https://127.0.0.1/in?token=hidden"


class Webhooks(GatewayVerbs, GatewayTest):
    def produce(self, value, topic="orders"):
        self.local(f"produce {topic} --create", given=value.encode())

    def jobs(self):
        return [job["record"]["value"] for job in self.local(f"queue peek {QUEUE} --output json").json()]

    def test_the_queue_begins_at_the_end_and_holds_back_no_retention(self):
        self.produce("old")
        self.assertRegex(self.verb(ADD).out, rb"\Awhsec_[\w+/]{43}=\n\Z")
        self.produce("new")
        self.fails(ADD, "exists", "webhook secret acme")
        self.assertEqual(self.jobs(), ["new"])
        settings = self.local(f"queue describe {QUEUE} --output json").json()["settings"]
        self.assertEqual([settings[name]["value"] for name in ("backoff", "attempts", "keep", "per_key")], ["5s,5m,30m,2h,5h,10h", "8", "false", "off"])
        self.fails("webhook remove acme", "1 ready", "--yes")
        self.verb("webhook remove acme --yes")
        self.assertEqual((self.told("webhook list"), self.local("queue list --output json").json()), ([], []))

    def test_a_new_receiver_gets_nothing_of_a_queue_that_is_left_over(self):
        secret = self.verb(ADD).out
        self.produce("for the old receiver")
        self.put("webhook/acme", None)
        self.assertEqual(self.problems(), ["queue_without_webhook"])
        self.assertNotEqual(self.verb(ADD).out, secret)
        self.assertEqual(self.jobs(), [])
        self.put("webhook/acme", None)
        self.verb("webhook remove acme --yes")
        self.assertEqual(self.problems(), [])

    def test_set_repairs_the_queue_after_a_deletion(self):
        secret = self.verb(ADD).out
        for deletion in (f"queue delete {QUEUE}", "topic delete orders"):
            self.local(deletion + " --yes")
            self.produce("old")
            self.assertIn("`sluice gateway webhook set acme`", self.verb("webhook list").err)
            self.verb("webhook set acme")
            self.produce("new")
            self.assertEqual((self.jobs(), self.verb("webhook secret acme").out), (["new"], secret))

    def test_only_a_new_topic_drops_the_jobs(self):
        self.verb(ADD + " --key k")
        before = self.stored("webhook/acme")
        self.produce("waits")
        self.produce("old", "refunds")
        self.verb("webhook set acme --url https://127.0.0.1/v2")
        self.fails("webhook set acme --topic refunds", "1 ready", "--yes")
        self.assertEqual((self.stored("webhook/acme"), self.jobs()), (before | {"url": "https://127.0.0.1/v2"}, ["waits"]))
        self.verb("webhook set acme --topic refunds --unset key --yes")
        self.produce("new", "refunds")
        self.assertEqual(self.jobs(), ["new"])
        self.assertNotIn("key", self.stored("webhook/acme"))

    def test_rotate(self):
        first, salt, began = self.told(ADD), self.stored("webhook/acme")["salt"], int(time.time())
        second, stored = self.told("webhook rotate acme"), self.stored("webhook/acme")
        self.assertNotEqual(first, second)
        self.assertEqual((self.told("webhook secret acme"), stored["previous_salt"]), (second, salt))
        self.assertTrue(began - 1 <= stored["previous_until_ms"] / 1000 - 86400 <= time.time(), stored)
        self.assertIn(b"the old secret also signs", self.verb("webhook show acme").out)
        self.fails("webhook rotate acme", "--yes")
        self.verb("webhook rotate acme --keep 0")
        self.assertEqual(set(self.stored("webhook/acme")), {"topic", "url", "salt"})

    def test_lists_show_dead_jobs_and_a_pause_and_hide_the_query(self):
        self.verb(ADD)
        self.produce("poison")
        self.local(f"work orders --queue {QUEUE} --until-empty -- sh -c 'exit 65'")
        self.local(f"queue pause {QUEUE}")
        listed = self.verb("webhook list")
        self.assertRegex(listed.lines()[1], r"acme +orders +- +paused +0 +0 +1 +https://127.0.0.1/in\?\.\.\.$")
        self.assertRegex(listed.err, f"(?s)queue resume {QUEUE}.*queue redrive {QUEUE}")
        self.assertEqual(self.problems(), ["no_gateway", "webhook_paused", "webhook_dead_jobs"])
        for words in ("status", "status --output json", "webhook list --output json"):
            self.assertNotIn(b"hidden", self.attempt(words).out)
        self.assertIn(b"token=hidden", self.verb("webhook show acme").out)

    def test_the_status_names_jobs_that_a_trim_has_deleted(self):
        self.verb(ADD)
        self.produce("unsent")
        self.local("topic trim orders --before end --yes")
        wait_until(lambda: self.problems() == ["no_gateway", "webhook_lost_jobs"], "the status has the loss")
        self.assertIn("has lost 1 job", self.verb("webhook list").err)

    def test_wrong_input(self):
        self.topic("fast", "--set", "storage=memory")
        for words, says in {"add a --topic t": "needs --topic and --url", "add a --topic t --url ftp://127.0.0.1": "--url",
                            "add a --topic _auth --url https://127.0.0.1": "Sluice itself", "rotate a --keep 400d": "366 days",
                            "add a --topic t --url https://127.0.0.1 --key ''": "is empty"}.items():
            self.fails(f"webhook {words}", says, status=2)
        self.fails("webhook add a --topic fast --url https://127.0.0.1", "memory topic")
        for words in ("set a", "show a", "secret a", "rotate a", "remove a --yes"):
            self.fails(f"webhook {words}", "there is no webhook 'a'")
        self.put("webhook/a", json.dumps({"topic": "t", "url": "https://127.0.0.1", "salt": "s", "filter": "x"}))
        for words in ("set a --key k", "rotate a"):
            self.fails(f"webhook {words}", "does not know the field 'filter'")
        self.verb("webhook remove a --yes")

    def test_a_restore_brings_routes_and_webhooks_with_their_jobs(self):
        secret = self.verb(ADD).out
        self.verb("route add a /a --check --public")
        self.produce("old")
        self.local(f"backup {self.scratch}/copy --all")
        self.node = self.broker(**self.BROKER)
        self.assertIn("new secrets", self.local(f"restore {self.scratch}/copy").err)
        self.produce("new")
        self.local(f"restore {self.scratch}/copy --skip-existing")
        self.assertEqual((self.jobs(), self.told("route show a")["path"]), (["old", "new"], "/a"))
        self.assertNotEqual(self.verb("webhook secret acme").out, secret)
