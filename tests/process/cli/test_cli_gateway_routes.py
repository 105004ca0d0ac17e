"""`sluice gateway route`: what it stores, what it refuses, and its notes."""
import base64
import json

from broker import wait_until
from cli import OnTerminal
from gateway_verbs import GatewayVerbs
from gateways import GatewayTest, GuardedGatewayTest


class Routes(GatewayVerbs, GatewayTest):
    def size_limit(self, topic):
        return self.local(f"topic describe {topic} --output json").json()["settings"]["retention.bytes"]["value"]

    def test_each_flag_reaches_its_field(self):
        added = self.told("route add price /price/ --request orders.price --host API.example --method get --method POST --strip --sticky --deadline 2s"
                          " --header X-Shop --max-body 64KiB --allow acme --allow Role:gold --scope read --cookie sid --origin https://shop.example"
                          " --limit 5/s --limit all=9/m --quota 7/day --meter --comment 'for acme'")
        fields = {"path": "/price", "request": "orders.price", "host": "api.example", "methods": ["GET", "POST"], "strip": True, "sticky": True,
                  "deadline_ms": 2000, "headers": ["x-shop"], "max_body_bytes": 65536, "allow": ["User:acme", "Role:gold"], "scopes": ["read"],
                  "cookie": "sid", "origins": ["https://shop.example"], "limits": ["5/s", "all=9/m"], "quotas": ["7/day"], "meter": True}
        self.assertEqual(self.stored("route/price"), fields)
        listed, = self.told("route list")
        self.assertEqual(listed, listed | fields | added | {"comment": "for acme"})
        self.assertEqual(self.told("route show price"), listed)
        self.assertIn("deadline  2 seconds", self.verb("route show price").lines())
        self.assertRegex(self.verb("route list").lines()[1], "price +GET,POST api.example/price +request orders.price +User:acme,Role:gold +5/s,all=9/m +7/day")
        self.verb("route add live /live --stream scores --key '{query.game}' --replay 5m --public")
        self.assertEqual(self.stored("route/live"), {"path": "/live", "stream": "scores", "key": "{query.game}", "replay_ms": 300000, "public": True})

    def test_set_changes_only_the_given_flags(self):
        self.verb("route add a /a --service orders --public --strip --limit 1/s --limit all=2/s")
        self.verb("route set a --allow acme --limit 3/s")
        self.assertEqual(self.stored("route/a"), {"path": "/a", "service": "orders", "strip": True, "allow": ["User:acme"], "limits": ["3/s"]})
        for flags, says in {"": "no change", "--check": "--unset FLAG", "--limit 1/s --unset limit": "contradict", "--unset allow": "is one of",
                            "--public --allow acme": "either", "--host ''": "is empty"}.items():
            self.fails(f"route set a {flags}", says, status=2)
        self.verb("route set a --check --public --path /b --unset strip --unset limit")
        self.assertEqual(self.stored("route/a"), {"path": "/b", "check": True, "public": True})

    def test_wrong_flags_store_nothing(self):
        for words, says in {"a /a --check": "--public", "a /a --public": "exactly one", "a/b /a --check --public": "can't name a route",
                            "a a --check --public": "begin with '/'", "a /a --stream t --public --key ''": "--key is empty",
                            "a /a --stream t --public --key {sub}": "one issuer", "a /a --publish sluice-gateway.usage --public": "Sluice itself",
                            "a /a --service s --public --deadline 0s": "above 0", "a /a --publish t --public --max-body 1x": "64KiB",
                            "a /a --check --public --name config": "set of gateways",
                            "a /a --check" + "".join(f" --allow u{nth}" for nth in range(1001)): "1,000"}.items():
            self.fails(f"route add {words}", says, status=2)
        for words in ("set a --meter", "show a", "remove a --yes"):
            self.fails(f"route {words}", "there is no route 'a'")
        self.assertEqual((self.told("route list"), self.local("topic list --output json").json()), ([], []))

    def test_colliding_routes_are_refused(self):
        self.verb("route add in /x --publish t --public")
        self.verb("route add out /x --stream t --public")
        self.verb("route add other /x --stream t --public --host b.example")
        self.fails("route add in /y --check --public", "exists", "route set in")
        self.fails("route add twin /X/ --publish u --public", "the route 'in' already takes")
        self.fails("route set other --unset host", "the route 'out' already takes")

    def test_a_field_of_a_newer_release_is_never_dropped(self):
        self.route("new", check=True, countries=["\x1b[2J"])
        self.fails("route set new --meter", "does not know the field 'countries'")
        self.fails("route add beside /new --method PUT --check --public", "the route 'new'")
        self.assertIn("countries", self.stored("route/new"))
        self.assertIn("answers 503", self.verb("route list").err)
        self.fails("route remove new", "--yes")
        self.verb("route remove new --yes")
        self.assertEqual(self.told("route list"), [])

    def test_a_write_does_not_undo_a_later_change(self):
        self.verb("route add a /a --check --public")
        asking = OnTerminal(self, "gateway", "route", "remove", "a")
        asking.expect("Remove the route")
        self.verb("route set a --meter")
        asking.type("y\n")
        self.assertEqual(asking.end(), 1)
        self.assertIn("somebody else", asking.screen)

    def test_a_public_route_needs_a_topic_of_limited_size(self):
        self.assertIn("is created", self.verb("route add a /a --publish bounded --public").err)
        self.verb("route add b /b --publish endless --allow acme")
        self.assertEqual((self.size_limit("bounded"), self.size_limit("endless")), (str(1 << 30), "-1"))
        self.topic("table", "--set", "cleanup.policy=compact", "--set", "retention.bytes=1GiB")
        for words in ("add c /c --publish endless --public", "set a --publish endless", "set b --public"):
            advice = self.fails(f"route {words}", "fill the disk").err.split("`sluice ")[1].split("`")[0]
        self.fails("route set a --publish table", "compact,delete")
        self.local(advice)
        self.verb("route set b --public")

    def test_topics_that_need_care(self):
        self.topic("fast", "--set", "storage=memory", "--partitions", "64")
        self.topic("wide", "--set", "storage=memory", "--partitions", "65")
        self.topic("table", "--set", "cleanup.policy=compact")
        self.assertIn("202", self.verb("route add a /a --publish fast --public").err)
        self.assertIn("without a key", self.verb("route add b /b --publish table --allow acme").err)
        self.verb("route add c /c --stream fast --public")
        self.fails("route set c --stream wide", "65 partitions")

    def test_the_most_routes_and_webhooks(self):
        values = {f"route/r{nth}": {"path": f"/{nth}", "check": True, "public": True} for nth in range(4999)} | {f"webhook/w{nth}": {} for nth in range(999)}
        writes = [{"KV": {"Verb": "set", "Key": f"sluice-gateway/{key}", "Value": base64.b64encode(json.dumps(value).encode()).decode()}}
                  for key, value in values.items()]
        platform = self.platform()
        for first in range(0, len(writes), 64):
            self.assertEqual(platform.ask("PUT", "/v1/txn", json.dumps(writes[first:first + 64])).status, 200)
        self.verb("route add last /last --check --public")
        self.fails("route add more /more --check --public", "5,000 routes")
        self.verb("route set last --meter")
        self.verb("webhook add last --topic t --url https://127.0.0.1/")
        self.fails("webhook add more --topic t --url https://127.0.0.1/", "1,000 webhooks")

    def test_each_set_has_its_own_routes_and_completions(self):
        self.verb("route add one /a --check --public")
        self.assertIn("`sluice-gateway --name sluice-gateway-b`", self.verb("route add two /a --check --public --name sluice-gateway-b").err)
        self.put("route/o$(x)", "{}")
        self.put("webhook/hook", "{}")
        for words, offered in {"route set": "one\troute", "route rm --name sluice-gateway-b": "two\troute", "webhook secret": "hook\twebhook"}.items():
            self.assertEqual(wait_until(lambda: self.ok("__complete", "gateway", *words.split(), "").lines(), "a name"), [offered])


class Rights(GatewayVerbs, GuardedGatewayTest):
    def test_notes_name_missing_callers_and_rights(self):
        notes = self.verb("route add a /a --service Billing --allow acme --allow Role:gold --allow Issuer:corp --allow User:pki:x --allow boss").err
        for note in ("no user 'acme'", "role 'gold'", "no issuer 'corp'", "no issuer 'pki'", "'boss' is an administrator",
                     "`sluice auth allow front --call billing`"):
            self.assertIn(note, notes)
        self.user("acme --role gold")
        for target in ("--request orders.price", "--publish shop.a", "--stream shop.a", "--check"):
            self.assertNotIn("warning", self.verb(f"route set a {target} --allow acme --allow Role:gold").err)
        self.assertIn("--call orders.price`", self.verb("route set a --service orders.price").err)
        self.local("auth deny front --consume shop.b")
        self.assertIn("a rule denies --consume shop.b", self.verb("route set a --stream shop.b").err)

    def test_the_gateways_user_reads_and_changes_nothing(self):
        self.fails("route add a /a --publish shop.new --public", status=78, line=self.line)
        self.fails("webhook add a --topic shop.new --url https://127.0.0.1/", status=78, line=self.line)
        self.assertEqual(self.local("topic list --output json").json(), [])
        self.verb("status", line=self.line)

    def test_a_writer_of_the_keys_needs_few_other_rights(self):
        line = self.local("auth user add team --write-keys 'sluice-gateway/>'").lines()[0]
        self.verb("route add a /a --service orders --public", line=line)
        self.assertEqual(self.local("auth status --output json").json()["denials"], [])
        self.assertIn("neither checked", self.verb("route set a --stream shop.a", line=line).err)
        self.fails("route set a --publish shop.a", status=78, line=line)
        for words in ("usage", "status"):
            self.fails(words, status=78, line=line)
        self.local("topic create shop.a")
        self.local("auth allow team --consume shop.a --own 'sluice-gateway.webhook.>'")
        for words in ("add a --topic shop.a --url https://127.0.0.1/", "set a --key k", "rotate a", "remove a --yes"):
            self.verb(f"webhook {words}", line=line)


class Doubts(GatewayVerbs, GatewayTest):
    def test_a_likely_mistake_gets_a_warning(self):
        self.assertNotIn("--key", self.verb("route add mine /mine --stream t --allow Issuer:a --key {sub}").err)
        for nth, (flags, words) in enumerate((("--publish t --allow Issuer:a --key sub", "--key '{sub}'"), ("--stream t --allow Issuer:a", "the same records"),
                                              ("--stream t --allow Issuer:b --key {sub}", "'mine' has the same keys"), ("--check --public --method gte", "GTE"),
                                              ("--check --public --quota Role:partnr=1/day", "role 'partnr'"), ("--check --public --limit acmee=1/s", "user 'acmee'"),
                                              ("--service catalog --public", "'catalog' has no instance"))):
            self.assertIn(words, self.verb(f"route add r{nth} /{nth} {flags}").err)

    def test_a_topic_must_hold_the_largest_body(self):
        self.verb("route add usual /usual --publish usual --public")
        self.verb("route add large /large --publish large --public --max-body 8MiB")
        front = self.gateway()
        self.assertEqual([front.post(path, bytes(size), ce_id="x" * 30_000).status for path, size in (("/usual", 1 << 20), ("/large", 8 << 20))], [200, 200])
        self.assertIn("--set max.message.bytes=", self.verb("route set usual --max-body 2MiB").err)
