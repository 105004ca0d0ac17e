"""The teams blog and billing share a gateway, whose user may reach the things of both. docs/internals/deputies.md has the list."""
import base64
import contextlib
import json
import shlex
from concurrent.futures import ThreadPoolExecutor

from broker import wait_until
from console_api import Api
from consul import Consul
from gateway_verbs import GatewayVerbs
from gateways import GatewayTest, GuardedGatewayTest
from issuer import Issuer

DENIED, DIFFERS = 78, 3
ROUTE, HOOK = "sluice-gateway/route/blog.x", "sluice-gateway/webhook/blog.x"
BILLING = "routes: {billing.api: {path: /billing, service: billing, allow: 'Role:finance'}}"


def public(path, **fields):
    return json.dumps({"path": path, "public": True} | fields)


def encoded(value):
    return base64.b64encode(value.encode()).decode()


class Teams(GatewayVerbs, GuardedGatewayTest):
    def setUp(self):
        super().setUp()
        self.secrets = {team: self.user(
            f"{team} --monitor --read-keys '>' --write-keys 'apply/{team}/>' --own '{team}.>' --serve {team} --configure {team} --own 'sluice-gateway.webhook.{team}.>' "
            f"--write-keys 'sluice-gateway/route/{team}.>' --write-keys 'sluice-gateway/webhook/{team}.>'") for team in ("blog", "billing")}
        self.local("auth allow front --call blog --call billing --own 'blog.>' --own 'billing.>'")
        self.run_as("billing", "apply -f -", file=BILLING + "\ntopics: {billing.paid: }")
        self.consul, self.console = Consul(self.node, token=self.secrets["blog"]), Api(self.node, self.secrets["blog"])
        self.addCleanup(self.consul.close)
        self.addCleanup(self.console.close)

    def run_as(self, team, words, status=0, says="", file=""):
        done = self.run_cli(*shlex.split(words), given=f"owner: {team}\n{file}".encode(), SLUICE_BROKER=self.lines[team])
        self.assertEqual(done.status, status, f"{words}: {done.err}")
        self.assertIn(says, done.err)
        return done

    def blog(self, *arguments, **more):
        return self.run_as("blog", *arguments, **more)

    def assert_no_way_stores(self, key, value, http_status, status, says):
        session = self.consul.ask("PUT", "/v1/session/create", "{}").json()["ID"]
        calls = [(f"/v1/kv/{key}{query}", value) for query in ("", "?cas=0", f"?acquire={session}", f"?release={session}")]
        calls += [("/v1/txn", json.dumps([{"KV": {"Verb": verb, "Key": key, "Value": encoded(value), "Session": session}}])) for verb in ("set", "cas", "lock")]
        for target, body in calls:
            answer = self.consul.ask("PUT", target, body)
            self.assertEqual((answer.status, says in answer.body.decode()), (http_status, True), (target, answer.body))
        self.assertEqual(self.console.call("POST", "settings/write", key=key, value=value)[0], http_status)
        (self.scratch / "keys").write_text(json.dumps([{"key": key, "flags": 0, "value": encoded(value)}]))
        self.blog(f"config import {self.scratch / 'keys'} --input-format consul", status, says)
        self.blog(f"lock {key} --value '{value}' -- true", 1, "can't check the target")  # its key is KEY/.lock
        self.assertEqual(self.consul.get(f"/v1/kv/{key}").status, 404)

    def test_each_target_needs_its_right(self):
        self.blog("gateway route add blog.own /blog --check --public")
        for kind, name, right in (("service", "Billing", "--call billing"), ("request", "billing.price", "--call billing"),
                                  ("publish", "billing.paid", "--produce billing.paid"), ("stream", "billing.paid", "--consume billing.paid")):
            self.blog(f"gateway route add blog.x /x --{kind} {name} --allow blog", DENIED, f"allow blog {right}")
            self.blog(f"gateway route set blog.own --{kind} {name}", DENIED, right)
            self.blog("apply -f - --take-over", DENIED, "route/blog.x", file=f"routes: {{blog.x: {{path: /x, {kind}: {name}, allow: blog}}}}")
            self.blog(f"gateway route set blog.own --{kind} {name.lower().replace('billing', 'blog')}")
        self.assert_no_way_stores(ROUTE, public("/x", service="billing"), 403, DENIED, "--call billing")
        self.assert_no_way_stores(ROUTE, public("/x", newer_target="billing"), 400, 1, "newer_target")

    def test_the_user_who_configures_a_service_may_open_it(self):
        self.local("auth allow blog --configure shop --configure application --write-keys config/billing/a")
        self.blog("gateway route add blog.x /x --service shop --public")
        self.blog("gateway route set blog.x --request shop.price")
        self.assertEqual(self.problems(), ["no_gateway"])
        for service in ("billing", "application", "shop.other"):
            self.blog(f"gateway route set blog.x --service {service}", DENIED)
        self.local("auth deny blog --call shop")
        for target in ("--service shop", "--request shop.tax"):
            self.blog(f"gateway route set blog.x {target}", DENIED)

    def test_an_old_value_needs_the_right_again(self):
        revision = self.told("route add blog.x /x --service billing --public")["revision"]
        self.local(f"backup {self.scratch / 'backup'} --all")
        self.blog("gateway route remove blog.x --yes")
        self.blog(f"config rollback --all --to {revision}", DENIED, "--call billing")
        self.blog(f"restore {self.scratch / 'backup'} --skip-existing", 1, "no administrator")

    def test_webhooks(self):
        receiver = self.service("receiver")
        url = f"http://127.0.0.1:{receiver.port}"
        self.run_as("billing", f"gateway webhook add billing.x --topic billing.paid --url {url}/billing")
        self.blog(f"gateway webhook add blog.x --topic billing.paid --url {url}", DENIED, "--consume billing.paid")
        self.assert_no_way_stores(HOOK, json.dumps({"topic": "billing.paid", "url": url, "salt": "a"}), 403, DENIED, "--consume billing.paid")
        for words in ("secret billing.x", "rotate billing.x", f"set billing.x --url {url}"):
            self.blog(f"gateway webhook {words}", DENIED)
        self.blog("queue pause sluice-gateway.webhook.billing.x", DENIED)
        self.blog(f"gateway webhook add blog.x --topic blog.posts --url {url}/blog")
        self.assertTrue(self.consul.put(HOOK, json.dumps(self.stored("webhook/blog.x") | {"salt": self.stored("webhook/billing.x")["salt"]})))
        self.assertNotEqual(self.blog("gateway webhook secret blog.x").out, self.verb("webhook secret billing.x").out)
        # The gateway posts only the topic of the key, whatever else the queue has.
        self.blog("queue set sluice-gateway.webhook.blog.x --topic billing.paid", DENIED)
        self.local("queue set sluice-gateway.webhook.blog.x --topic billing.paid")
        self.gateway("--webhook-allow", "127.0.0.1")
        for count, topic in enumerate(("billing.paid", "blog.posts"), 1):
            self.local(f"produce {topic}", given=b"a\n")
            wait_until(lambda count=count: len(receiver.seen) >= count, "the post")
        self.assertEqual(receiver.seen, [("POST", "/billing"), ("POST", "/blog")])

    def test_the_calls_of_another_team_need_a_take_over(self):
        for place in ("/Billing/invoices", "/billing --method GET", "/ --host shop.example", "/billing/a --host shop.example"):
            self.blog(f"gateway route add blog.x {place} --service blog --public", 1, "'billing.api'")
        below = public("/billing/invoices", service="blog")
        self.assert_no_way_stores(ROUTE, below, 400, 1, "--take-over")
        self.assert_no_way_stores(ROUTE, public("/billing", service="blog"), 400, 1, "already takes")
        self.assertEqual(self.platform().ask("PUT", f"/v1/kv/{ROUTE}", below).status, 400)
        file = f"routes: {{blog.x: {below}}}"
        for verb in ("diff", "apply"):
            self.blog(f"{verb} -f -", 1, "the owner 'billing'", file=file)
        self.blog("apply -f - --take-over", says="closed route 'billing.api'", file=file)
        self.blog("diff -f -", file=file)
        self.run_as("billing", "diff -f -", says="'blog.x' at /billing/invoices", file=BILLING)
        self.assertEqual(self.problems(), ["no_gateway", "route_taken"])
        self.verb("route set blog.x --take-over")
        self.assertEqual(self.problems(), ["no_gateway"])
        self.blog("gateway route set blog.x --meter")
        self.blog("gateway route set blog.x --path /billing/other", 1, "--take-over")
        self.blog("gateway route set blog.x --path /billing/other --take-over")
        self.local("auth deny blog --write-keys 'sluice-gateway/route/billing.>'")
        self.blog("gateway route set blog.x --path /billing/third --take-over", DENIED)
        self.run_as("billing", "apply -f -", file=BILLING[:-1] + ", billing.own: {path: /billing/own, service: billing, public: true}}")

    def test_both_teams_learn_of_a_route_between_them(self):
        file = "topics: {billing.paid: }\nroutes: {billing.live: {path: /pay/live, stream: billing.paid, allow: 'Issuer:typo', key: '{sub}'}}"
        self.run_as("billing", "apply -f -", says="no issuer 'typo'", file=file)
        self.local("auth allow blog --consume billing.paid")
        said = self.blog("apply -f -", says="has the owner 'billing'", file="routes: {blog.x: {path: /pay, stream: billing.paid, public: true}}").err
        self.assertIn("streams the topic of the closed route 'billing.live'", said)
        said = self.run_as("billing", "diff -f -", says="opens the topic 'billing.paid' to everybody", file=file).err
        self.assertIn("gets the paths around 'billing.live'", said)
        self.assertIn("the route 'billing.live' and the route 'blog.x' overlap", str(self.told("status")["problems"]))

    def test_denials_of_apply_are_plain(self):
        said = self.blog("apply -f -", DENIED, file="webhooks: {blog.x: {topic: billing.paid, url: 'https://127.0.0.1/'}}").err
        self.assertEqual(said.count("--consume billing.paid"), 1, said)
        self.user("copier --read-keys 'apply/>' --monitor")
        self.refused("diff", "-f", "-", given=b"owner: billing\ntopics: {blog.posts: }", status=DENIED, says=["check the line `owner`"], SLUICE_BROKER=self.lines["copier"])

    def test_a_list_of_apply_needs_the_rights_on_its_things(self):
        for line in ("route/billing.api", "webhook/billing.x", "setting/billing/db.pool", "policy/billing", "user/billing", "role/finance",
                     "topic/billing.paid\t9\t0", "queue/billing.q\t0\t1", "bucket/scans\t1\t0"):
            self.assertEqual(self.consul.ask("PUT", "/v1/kv/apply/blog/list", line).status, 403, line)
        self.blog("apply -f - --take-over", DENIED, "route/billing.api", file=BILLING)
        self.blog("apply -f -", file="topics: {blog.posts: }\nsettings: {blog: {a: 1}}\nroutes: {blog.x: {path: /x, service: blog, public: true}}")
        self.run_as("billing", "diff -f -", file=BILLING + "\ntopics: {billing.paid: }")

    def test_what_gateways_and_agents_follow(self):
        address = f"127.0.0.1:{self.service('billing').port}"
        self.gateway()
        for words in (f"service register billing --address {address}", "service route billing --split 2=100", "service policy billing --mesh off",
                      "config set a=1 --service billing", "config set a=1", "gateway route set billing.api --limit 1/m",
                      *(f"produce sluice-gateway.{topic} --create" for topic in ("counts", "usage", "figures", "access")),
                      f"service register sluice-gateway --address {address}", "reply sluice-gateway.alerts.a --echo"):
            self.blog(words, DENIED)

    def test_stored_items_keep_working_and_the_status_names_them(self):
        port = self.service("billing").port
        rights = "blog --call billing --consume billing.paid"
        self.local(f"auth allow {rights}")
        self.blog("gateway route add blog.x /x --service billing --public")
        self.blog(f"gateway webhook add blog.x --topic billing.paid --url http://127.0.0.1:{port}")
        self.assertEqual(self.problems(), ["no_gateway"])
        self.local(f"auth forget {rights}")
        self.assertEqual(self.problems(), ["no_gateway", "author_lacks_right", "author_lacks_right"])
        front = self.gateway("--webhook-allow", "127.0.0.1")
        front.await_problem("author_lacks_right")
        self.assertEqual(front.get("/x").status, 200)
        self.assertRegex(self.attempt("status").out.decode(), r"(?s)route 'blog\.x'.*User:blog")
        for kind in ("route", "webhook"):
            self.blog(f"gateway {kind} set blog.x --take-over", DENIED)
            self.verb(f"{kind} set blog.x --take-over")
        wait_until(lambda: not front.metric('problems{code="author_lacks_right"}'), "the problem ends")

    def test_a_route_keeps_its_author_when_the_session_of_its_lock_ends(self):
        def put(target, body=""):
            answer = self.consul.ask("PUT", target, body)
            self.assertEqual(answer.status, 200, answer.body)
            return answer

        self.local("auth allow blog --call billing")
        put("/v1/agent/service/register", json.dumps({"Name": "blog", "Check": {"TTL": "1h", "Status": "passing"}}))
        expiring, ended = (put("/v1/session/create", json.dumps(wanted)).json()["ID"] for wanted in ({"Checks": ["service:blog"]}, {}))
        for name, session in (("x", expiring), ("y", ended)):
            self.assertTrue(put(f"/v1/kv/sluice-gateway/route/blog.{name}?acquire={session}", public(f"/{name}", service="billing")).json())
        put("/v1/agent/check/fail/service:blog")
        with contextlib.closing(Api(self.node, self.user("anna --admin"))) as console:
            console.post("session/end", id=ended)
        wait_until(lambda: not any(key.get("Session") for key in self.consul.get("/v1/kv/sluice-gateway/route/blog.?recurse").json()), "both locks end")
        self.local("auth forget blog --call billing")
        self.assertEqual(self.problems(), ["no_gateway", "author_lacks_right", "author_lacks_right"])

    def test_an_author_from_an_outside_issuer_has_the_rights_of_its_roles(self):
        issuer = Issuer()
        self.addCleanup(issuer.close)
        self.local(f"auth issuer add corp {issuer.url} --audience sluice --logins --role groups:blog=bloggers")
        self.local("auth allow Role:bloggers --write-keys 'sluice-gateway/route/blog.>' --call blog")
        anna = Consul(self.node, token=issuer.token(groups=["blog"]))
        self.addCleanup(anna.close)
        wait_until(lambda: anna.ask("PUT", f"/v1/kv/{ROUTE}", public("/x", service="blog")).status == 200, "the broker has the issuer's keys")
        answer = anna.ask("PUT", f"/v1/kv/{ROUTE}", public("/x", service="billing"))
        self.assertEqual((answer.status, b"--call billing" in answer.body), (403, True), answer.body)
        self.assertEqual(self.problems(), ["no_gateway"])
        self.local("auth forget Role:bloggers --call blog")
        self.assertEqual(self.problems(), ["no_gateway", "author_lacks_right"])
        self.assertIn("User:corp:anna", str(self.told("status")["problems"]))

    def test_an_instance_at_the_address_of_another_team_is_named(self):
        port = self.service("billing").port
        self.blog("gateway route add blog.x /x --service blog --public")
        self.blog(f"service register blog --address localhost:{port}")
        self.assertIn(f"127.0.0.1:{port} is also an address of 'billing'", str(self.told("status")["problems"]))
        front = self.gateway()
        front.await_problem("shared_address")
        self.local("auth allow '*' --call blog --call billing")
        wait_until(lambda: not front.metric('problems{code="shared_address"}'), "the problem ends")
        self.blog(f"service register blog --address 127.0.0.1:{front.port}")
        wait_until(lambda: "an address of 'sluice-gateway'" in str(self.told("status")["problems"]), "the gateway's own port is named")

    def test_a_writer_of_all_keys_is_named_and_obeys_denies(self):
        self.user("ops --write-keys 'sluice-gateway/>'")
        self.run_as("ops", "gateway route add a /a --service billing --public")
        self.assertIn("author_lacks_right", self.problems())
        self.local("auth deny ops --call billing")
        self.run_as("ops", "gateway route add b /b --service billing --public", DENIED)


class OneOwner(GatewayVerbs, GatewayTest):
    def run_file(self, verb, text, status):
        done = self.run_cli(verb, "-f", "-", given=f"owner: shop\n{text}".encode(), SLUICE_BROKER=str(self.node.data))
        self.assertEqual(done.status, status, done.err)
        return done.err

    def test_a_host_opens_no_closed_path_silently(self):
        site = public("/", service="shop", host="shop.example")
        for verb in ("diff", "apply"):
            self.assertIn("closed route 'b'", self.run_file(verb, f"routes: {{a: {site}, b: {{path: /b, service: shop, allow: u}}}}", 1))
        self.verb("route add site / --service shop --public")
        self.assertNotIn("closed", self.verb("route add office /admin --service shop --allow Role:ops").err)
        self.fails("route set site --host shop.example", "closed route 'office'", "--take-over")
        self.assertEqual(self.platform().ask("PUT", "/v1/kv/sluice-gateway/route/site", site).status, 400)
        self.verb("route set site --host shop.example --allow Role:ops")
        for flags in ("--public", "--allow Role:ops --allow guest"):
            self.fails(f"route set site {flags}", "closed route 'office'")
        self.assertIn("closed route 'office'", self.verb("route set site --public --take-over").err)
        self.assertIn("hidden_route", self.problems())
        self.verb("route add there /admin --service shop --allow Role:ops --host shop.example")
        self.assertNotIn("hidden_route", self.problems())
        for nth, place in enumerate(("/ --host docs.example", "/admin/health", "/admin --method GET")):
            self.assertIn("closed route 'office'", self.verb(f"route add r{nth} {place} --service docs --public").err)
        self.assertIn("'site' takes calls", self.verb("route add later /later --service shop --allow Role:ops").err)
        self.gateway().await_problem("hidden_route")

    def test_other_ways_past_a_closed_route_are_named(self):
        site = f"routes:\n  site: {public('/', service='shop')}\n"
        self.run_file("apply", site + "  office: {path: /admin, service: shop, allow: u}", 0)
        self.assertIn("leaves /admin to the route 'site'", self.run_file("diff", site, DIFFERS))
        self.assertIn("with --strip", self.verb("route add x /x --service shop --public --strip --take-over").err)
        for words in ("set office --host shop.example", "remove office --yes"):
            self.assertIn("/admin to the route 'site'", self.verb(f"route {words}").err)
        self.verb("route add mine /mine --stream t --allow Role:buyer --key {sub} --take-over")
        self.fails("route add all /mine --stream t --allow Role:buyer --host shop.example", "closed route 'mine'")

    def test_one_of_simultaneous_routes_gets_the_path(self):
        def add(nth):
            return self.platform().ask("PUT", f"/v1/kv/sluice-gateway/route/a{nth}?cas=0", public("/a", check=True)).status
        with ThreadPoolExecutor(6) as pool:
            self.assertEqual(sorted(pool.map(add, range(6))), [200] + [400] * 5)
            self.assertEqual(sorted(pool.map(lambda nth: self.attempt(f"route add b{nth} /b --check --public").status, range(6))), [0] + [1] * 5)

    def test_diff_warns_of_unknown_callers(self):
        said = self.run_file("diff", "users: {new: {role: gold}}\nroutes: {a: {path: /a, check: true, allow: [new, 'Role:gold', nobody]}}", DIFFERS)
        self.assertEqual([name in said for name in ("no user 'nobody'", "no user 'new'", "nobody has the role")], [True, False, False])

    def test_a_restore_in_several_writes_brings_overlapping_routes_back(self):
        self.route("z", path="/", host="shop.example", service="shop")
        self.route("y", path="/admin/y", service="shop")
        self.run_file("apply", "routes: {a: {path: /admin, service: shop, allow: u}}", 0)
        for name in ("m", "n"):
            self.put(f"route/{name}", public(f"/{name}", check=True).ljust(512 << 10))
        self.local(f"backup {self.scratch / 'backup'} --all")
        self.platform().ask("DELETE", "/v1/kv/?recurse")
        self.local(f"restore {self.scratch / 'backup'}")
        self.assertEqual(len(self.told("route list")), 5)
