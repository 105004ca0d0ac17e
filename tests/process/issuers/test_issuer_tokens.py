"""Tokens of outside issuers: their checks, their rights on all three ports, and the end of their logins."""
import base64
import hmac
import json
import time

from broker import wait_until
from console_api import Api
from issuer import KEY_SET, Key, rsa_key
from issuer_case import IssuerTest
from logins import LoginFailed, last_words
from native_client import NativeError

NOT_ALLOWED, ENDED = 29, [("GOAWAY", 0), ("ERROR", 800)]


def part(content):
    return base64.urlsafe_b64encode(content if isinstance(content, bytes) else json.dumps(content).encode()).decode().rstrip("=")


class Checks(IssuerTest):
    def test_three_algorithms_pass_and_keys_that_do_not_fit_are_skipped(self):
        good = [Key("es"), Key("ps", "PS256"), Key("rs", "RS256"), Key("unnamed", "RS256", alg=None, use=None)]
        self.issuer.keys = [Key("enc", "RS256", use="enc", alg="RSA-OAEP"), Key("enc2", "RS256", use="enc"), Key("small", "RS256", rsa_key(1024)),
                            Key("one", "RS256", e="AQ"), Key("ed", kty="OKP"), Key("wraps", key_ops=["wrapKey"]), Key("384", crv="P-384"), *good]
        self.assertEqual([key["kid"] for key in self.trust()["keys"]], [key.kid for key in good])
        for key, kind in zip(good, ("JWT", "at+jwt", "Bearer", "")):
            token = self.issuer.token(key=key, header={"typ": kind}, aud=["account", "sluice"], typ="Bearer")
            self.assertEqual(self.native(token).welcome.principal, "User:corp:anna")
            head, _, signature = token.split(".")
            forged = ".".join([head, self.issuer.token("root").split(".")[1], signature])
            self.assertIn("signature is wrong", self.verdict(forged)["failure"], key.kid)
        self.assertIn("not that of its key", self.verdict(self.issuer.token(key=good[2], algorithm="PS256"))["failure"])

    def test_each_failed_check_is_named_and_logs_nobody_in(self):
        other = self.provider()
        self.trust(), self.trust(name="other", issuer=other)
        self.auth(f"issuer add second {self.issuer.url} --audience second")
        token, own = self.issuer.token, Key("first")
        claims = token().split(".")[1]
        signed = f"{part({'alg': 'HS256', 'kid': 'first'})}.{claims}"
        for why, wrong in (
                ("no issuer has the URL", token(iss=self.issuer.url + "/")), ("no issuer has the URL", token(iss=None)),
                ('audience "account"', token(aud="account")), ("audience", token(aud=None)), ("both", token(aud=["sluice", "second"])),
                ("ID token", token(typ="ID")), ("claim exp", token(exp=None)), ("expired", token(lifetime_s=-60)),
                ("not valid yet", token(nbf=time.time() + 3000)), ("extension", token(header={"crit": ["x"]})),
                ("signature", token(key=other.keys[0])), ("signature", token(key=own, header={"jwk": own.jwk})),
                ("algorithm", f"{part({'alg': 'none', 'kid': 'first'})}.{claims}."),
                ("algorithm", f"{signed}.{part(hmac.digest(self.issuer.key_set().encode(), signed.encode(), 'sha256'))}"),
                ("claim sub", token(None)), ("claim sub", token(["a", "b"])), ("ASCII", token("a\nadmin")), ("ASCII", token("ü")),
                ("ASCII", token("a" * 256)), ("16 KiB", token(pad="x" * 16_000)), ("three parts", "opaque")):
            self.assertIn(why, self.verdict(wrong)["failure"])
            self.assertRaisesRegex(NativeError, "^800: Authentication failed", self.native, wrong)
        self.assertEqual(self.issuer.asked[KEY_SET], 2, "these tokens cause no fetch")
        self.assertEqual(self.bearer(token("a" * 255, exp=253_402_300_000, header={"kid": None})).produce(), NOT_ALLOWED)

    def test_claims_give_the_name_the_roles_and_more_checks(self):
        self.trust(r"--name kubernetes.io.pod --require verified=true --require scope=read --role realm_access.roles:system:a=one "
                   r"--role 'cognito\:groups:cn=b=two' --role https://x.example/level:7=three --role groups:no=four")
        claims = {"kubernetes.io": {"pod": "web 1"}, "verified": True, "scope": "openid read", "realm_access": {"roles": ["x", "system:a"]},
                  "cognito:groups": "cn=b", "https://x.example/level": 7, "groups": ["nobody", "admin"]}
        verdict = self.verdict(self.issuer.token(**claims))
        self.assertEqual((verdict["principal"], verdict["roles"], verdict["logins"]), ("User:corp:web 1", ["one", "three", "two"], False))
        self.assertIn(r"cognito\:groups:cn=b=two", self.stored()["roles"])
        for change in ({"verified": False}, {"verified": None}, {"scope": "reader"}):
            self.assertIn("--require", self.verdict(self.issuer.token(**claims | change))["failure"])
        self.assertRaises(LoginFailed, self.bearer, self.issuer.token(**claims))
        wait_until(lambda: self.node.log_lines("issuer 'corp'", "no --logins"), "the reason in the log")


class Rights(IssuerTest):
    def test_a_subject_has_its_own_rules_and_roles_but_not_those_of_all_users(self):
        self.trust("--logins --role groups:platform=ops")
        self.add("anna --admin")
        self.auth("allow '*' --produce t --read-keys '>'")
        self.auth("allow Role:ops --produce t --read-keys a")
        plain, operator = self.issuer.token(), self.issuer.token(groups=["platform"])
        for version in (0, 1):
            self.assertEqual([self.bearer(token, version).produce() for token in (plain, operator)], [NOT_ALLOWED, 0])
        self.assertEqual([self.consul().get("/v1/kv/a", Authorization=f"Bearer {token}").status for token in (operator, plain)], [404, 403])
        self.assertEqual(self.native(operator).ask("AUTH_STATUS")[0].roles, ["ops"])
        command = "sluice auth allow User:corp:anna --produce t"
        self.assertIn(command, [one["command"] for one in self.auth("status --output json").json()["denials"]])
        connected = self.bearer(plain)
        self.assertEqual(self.auth(command.removeprefix("sluice auth")).err, "")
        self.assertEqual((connected.produce(), self.bearer(self.issuer.token("ben")).produce()), (0, NOT_ALLOWED))
        self.assertEqual([one["principal"] for one in self.auth("list User:corp:anna --output json").json()], ["User:corp:anna"])

    def test_only_a_linked_subject_gets_tokens_and_the_console(self):
        self.trust("--logins --role sub:anna=admin")
        self.add("billing --produce t --monitor")
        token = self.issuer.token()
        api, unlinked = Api(self.node, token), self.native(token)
        self.addCleanup(api.close)
        for audience in ("", "orders"):
            self.assertRaisesRegex(NativeError, "user link", unlinked.ask, "TOKEN", audience=audience)
        self.assertEqual((api.call("POST", "login")[0], api.call("GET", "me")[0]), (403, 403))

        self.auth("user link billing corp anna")
        self.assertEqual(last_words(unlinked), ENDED)
        linked = self.native(token)
        self.assertEqual((linked.welcome.principal, linked.ask("AUTH_STATUS")[0].administrator), ("User:billing", False))
        own = [linked.ask("TOKEN")[0].token, api.post("login")["token"]]
        self.assertEqual([self.bearer(one).produce() for one in own], [0, 0])
        shown = api.read("access")
        self.assertEqual((shown["items"][0]["links"], shown["issuers"][0]["keys"]), ([{"issuer": "corp", "subject": "anna"}], 1))
        self.assertEqual(api.read("access", who="corp:ben")["subject_rules"], [])

        self.auth("user unlink billing corp anna")
        self.assertEqual(last_words(linked), ENDED)
        for one in own:
            self.assertRaises(NativeError, self.native, one)

    def test_a_link_to_a_disabled_user_stops_one_subject(self):
        self.trust()
        self.add("blocked")
        self.auth("user disable blocked"), self.auth("user link blocked corp anna")
        self.assertRaises(LoginFailed, self.bearer, self.issuer.token())
        self.assertIn("disabled", self.verdict(self.issuer.token())["failure"])
        self.bearer(self.issuer.token("ben"))
        self.auth("user remove blocked --yes")
        self.assertEqual(self.stored()["links"], [])

    def test_a_login_ends_when_its_issuer_takes_something_away(self):
        self.trust("--logins --role sub:anna=ops")
        self.auth("allow User:corp:anna --produce t"), self.auth("allow User:corporate:anna --produce t")
        self.add("billing"), self.auth("user link billing corp pod")
        token = self.issuer.token()
        kafka, own = self.bearer(token), self.native(self.issuer.token("pod")).ask("TOKEN")[0].token
        self.auth("issuer set corp --audience sluice --audience more --role sub:anna=ops --role sub:ben=ops")
        self.assertEqual(kafka.produce(), 0)
        for change in ("set corp --unset role", "set corp --audience sluice", "set corp --require sub=anna", "remove corp --yes"):
            kafka, native = self.bearer(token), self.native(token)
            self.auth(f"issuer {change}")
            self.assertEqual((kafka.is_closed(), last_words(native)), (True, ENDED), change)
        self.assertRaises(NativeError, self.native, own)
        self.assertEqual(self.trust()["links"], [])
        self.assertEqual([one["principal"] for one in self.auth("list --output json").json()], ["User:corporate:anna"])

    def test_an_open_broker_without_users_takes_a_login(self):
        self.auth("open"), self.trust()
        self.assertEqual(self.bearer(self.issuer.token()).produce(), NOT_ALLOWED)
        self.assertEqual(self.consul().get("/v1/kv/a", X_Consul_Token=self.issuer.token()).status, 403)
