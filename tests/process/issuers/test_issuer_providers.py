"""The ways in which real identity providers differ: algorithms, the place of their keys, and their claims."""
import base64
import json
import os
from unittest import mock

from broker import wait_until
from certificates import make_pair
from cryptography.hazmat.primitives.asymmetric import ec
from forward_proxy import FAR_HOST, ForwardProxy
from issuer import DISCOVERY, KEY_SET, Key
from issuer_case import IssuerTest
from native_client import NativeError


class Providers(IssuerTest):
    def failure(self, **token):
        return self.verdict(self.issuer.token(**token))["failure"]

    def test_nine_algorithms_pass_in_a_set_of_large_keys(self):
        with_rsa = [kind + bits for kind in ("RS", "PS") for bits in ("256", "384", "512")]
        good = [Key(name, name) for name in with_rsa] + [Key("any", name, alg=None) for name in with_rsa]
        for name, curve in (("ES256", ec.SECP256R1), ("ES384", ec.SECP384R1), ("ES512", ec.SECP521R1)):
            good += [Key(f"{name}-{alg}", name, ec.generate_private_key(curve()), alg=alg) for alg in (name, None)]
        self.issuer.keys = good + [Key(str(nth), "RS256", n=base64.urlsafe_b64encode(b"\xff" * 1024).decode()) for nth in range(19)]
        self.assertEqual(len(self.trust()["keys"]), 32)
        self.assertIn("wide-issuers", (self.node.data / "node.json").read_text())
        self.node.restart()
        for key in good:
            head, claims, signature = self.issuer.token(key=key).split(".")
            self.assertEqual(self.native(f"{head}.{claims}.{signature}").welcome.principal, "User:corp:anna")
            self.assertIn("signature is wrong", self.verdict(f"{head}.{self.issuer.token('root').split('.')[1]}.{signature}")["failure"])
        for key, kid in ((good[-1], "any"), (good[-1], "ES256-None"), (good[0], "RS512")):
            self.assertIn("not that of its key", self.failure(key=key, header={"kid": kid}))

    def test_cognitos_audience_and_zitadels_roles(self):
        self.trust(r"--logins --role 'urn\:roles:a.b=one' --role 'urn\:roles:off=two' --role 'urn\:roles:17=three'")
        roles = {"a.b": {"17": "corp.example"}, "off": False}
        for claim in (roles, [roles]):
            self.assertEqual(self.verdict(self.issuer.token(**{"urn:roles": claim}))["roles"], ["one"])
        for audience in (None, {"sluice": True}):
            self.assertIn("--audience-claim", self.failure(aud=audience, client_id="sluice"))
        self.assertNotIn("wide-issuers", (self.node.data / "node.json").read_text())
        self.auth("issuer set corp --audience-claim client_id")
        self.bearer(self.issuer.token(aud=None, client_id="sluice"))
        self.assertRaises(NativeError, self.native, self.issuer.token(client_id="other"))
        self.assertIn(b"client_id=sluice", self.auth("issuer list").out)
        self.auth("issuer set corp --unset audience-claim")
        self.assertIsNone(self.failure())

    def test_keys_come_from_another_url_through_a_proxy(self):
        proxy, pair = ForwardProxy(self), make_pair(self.scratch, "provider", f"DNS:{FAR_HOST}")
        with mock.patch.dict(os.environ, HTTPS_PROXY=proxy.url):
            self.node.restart()
        self.issuer = self.provider(pair=pair)
        self.issuer.url, url = "urn:corp", self.issuer.origin.replace("127.0.0.1", FAR_HOST) + KEY_SET
        self.issuer.answers[f"{KEY_SET}?appid=1"] = (200, {}, self.issuer.key_set())
        self.assertEqual(self.trust(f"--logins --keys-url {url}?appid=1 --ca-file {pair[0]}")["keys_url"], f"{url}?appid=1")
        self.assertIsNone(self.failure())
        self.issuer.rotate()
        self.auth(f"issuer set corp --keys-url {url}")
        wait_until(lambda: not self.failure(), "the new key")
        self.auth(f"issuer set corp --keys-url {url}/missing")
        self.assertEqual(self.stored()["keys"], [])
        self.assertEqual(self.issuer.asked[DISCOVERY], 0)
        self.assertIn("must begin with https", self.run_cli(*self.words(f"issuer set corp --keys-url {url.replace('https', 'http')}")).err)

    def test_each_tenant_of_entra_has_its_own_subjects(self):
        origin = self.issuer.origin
        self.issuer.url = origin + "/{tenantid}/v2.0"
        self.issuer.answers["/common/v2.0/.well-known/openid-configuration"] = (200, {}, json.dumps({"issuer": self.issuer.url, "jwks_uri": origin + KEY_SET}))
        self.trust()
        self.assertIn("anybody can create a tenant", self.auth("issuer set corp --role roles:boss=admin --dry-run").err)
        token = self.issuer.token(iss=f"{origin}/a/v2.0", tid="a")
        self.assertEqual(self.verdict(token)["principal"], "User:corp:a/anna")
        for named, tenant in (("a", "b"), ("", None), ("a/b", "a/b")):
            self.assertIn("no issuer", self.failure(iss=f"{origin}/{named}/v2.0", tid=tenant))
        self.issuer.url = f"{origin}/a/v2.0"
        self.trust(f"--keys-url {origin}{KEY_SET}", name="own")
        self.assertEqual(self.verdict(token)["principal"], "User:own:anna")
