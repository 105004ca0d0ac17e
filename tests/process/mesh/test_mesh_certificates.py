"""The mesh's CA, its certificates and its callers, by hand-made frames. tests/sim/client/identity_test.cc has the library and clusters."""
import contextlib
import datetime
import subprocess

from broker import wait_until
from cryptography import x509
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed25519
from issuer_case import IssuerTest
from native_client import NativeError
from nodes import probe
from rights import OwnerClient, write_rows

KEY = ec.generate_private_key(ec.SECP256R1())


def public(key=KEY):
    return key.public_key().public_bytes(serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo)


def certify(client, *services, key=public()):
    return client.ask("CERTIFY", public_key=key, services=services)[0]


def follow(client, *services):
    """Returns a function that waits for the next news."""
    id_ = client.next_id()
    client.send("FOLLOW_MESH", id_, services=services)
    return lambda: client.await_frame(id_)[2].mesh


class CaTest(IssuerTest):
    def setUp(self):
        super().setUp()
        self.secret = self.add("pay --serve pay")
        self.pay = self.native(self.secret)

    def file(self, name, content):
        (self.scratch / name).write_bytes(content)
        return self.scratch / name

    def bundle(self):
        return self.file("ca.pem", self.local("mesh ca show --pem").out)

    def cas(self, verb="show"):
        return self.local(f"mesh ca {verb} --output json").json()["authorities"]


class Certificates(CaTest):
    def test_strict_verifiers_accept_them(self):
        client = self.native(self.add("Team_A.pay --serve pay.eu --serve old_pay"))
        pem = certify(client, "Pay.EU", "old_pay").certificate_pem.encode()
        leaf, ca = x509.load_pem_x509_certificate(pem), x509.load_pem_x509_certificate(self.bundle().read_bytes())
        domain = self.local("mesh ca show --output json").json()["domain"]
        self.assertRegex(domain, "^[0-9a-f]{32}$")
        names = [[name.value for name in one.extensions.get_extension_for_class(x509.SubjectAlternativeName).value] for one in (leaf, ca)]
        self.assertEqual(names, [[f"spiffe://{domain}/user/Team_A.pay", "pay.eu.service.sluice", "old_pay.service.sluice"], [f"spiffe://{domain}"]])
        self.assertEqual(public(leaf), public())
        self.assertAlmostEqual(leaf.not_valid_after - leaf.not_valid_before, datetime.timedelta(hours=24, minutes=5), delta=datetime.timedelta(seconds=1))
        self.assertEqual((ca.not_valid_after - ca.not_valid_before).days, 3652)
        for purpose in ("sslserver", "sslclient"):
            self.assertTrue(self.passes(pem, "-purpose", purpose, "-verify_hostname", "old_pay.service.sluice"))

    def passes(self, pem, *flags):
        return subprocess.run(["openssl", "verify", "-x509_strict", "-CAfile", self.bundle(), *flags], input=pem, capture_output=True).returncode == 0

    def test_the_name_of_a_user_is_no_name_of_a_server(self):
        pem = certify(self.native(self.add("pay.service.sluice"))).certificate_pem.encode()
        self.assertTrue(self.passes(pem))
        self.assertFalse(self.passes(pem, "-verify_hostname", "pay.service.sluice"))

    def test_bad_keys_and_names_are_refused(self):
        others = [public(key) for key in (ec.generate_private_key(ec.SECP384R1()), ec.generate_private_key(ec.SECP256K1()), ed25519.Ed25519PrivateKey.generate())]
        for key in (b"", public()[:-1], public() + b"\0", public()[:-64] + bytes(64), public()[:-1] + bytes([public()[-1] ^ 1]), *others):
            self.assertRaisesRegex(NativeError, "P-256", certify, self.pay, key=key)
        admin = self.native(self.add("anna --admin"))
        for services in ([""], ["*"], ["a,DNS:b"], ["a:b"], ["a#b"], ["a..b"], ["a"] * 65):
            self.assertRaisesRegex(NativeError, "service", certify, admin, *services)
            self.assertRaisesRegex(NativeError, "service", follow(admin, *services))
        self.assertRaisesRegex(NativeError, "sluice auth allow pay --serve stock", certify, self.pay, "pay", "stock")

    def test_only_users_get_one(self):
        self.trust()
        token = self.issuer.token()
        self.local("auth open")
        for credential, advice in (("", "auth user add"), (self.pay.ask("TOKEN")[0].token, "the user's secret"), (token, "auth user link"),
                                   (self.add("a@b"), "SPIFFE"), (self.add(".."), "SPIFFE")):
            self.assertRaisesRegex(NativeError, advice, certify, self.native(credential))
            self.assertRaisesRegex(NativeError, advice, follow(self.native(credential), "pay"))
        for client in (self.native(), self.pay):
            self.assertRaisesRegex(NativeError, "^801", client.ask, "ROTATE_MESH_CA")
        self.assertEqual(self.cas(), [])
        self.auth(f"user link pay corp {self.verdict(token)['subject']}")
        self.assertEqual(certify(self.native(token), "pay").user, "pay")

    def test_they_never_log_in(self):
        key = KEY.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
        both = self.file("both.pem", key + certify(self.pay).certificate_pem.encode())
        self.auth(f"issuer add mesh --ca {self.bundle()} --name uri --logins")
        self.assertFalse(self.verdict(both)["logins"])
        line = f"sluice://{self.broker_text()}?ca=file:{self.file('broker.pem', self.auth('ca').out)}&cert={both}"
        self.refused("auth", "status", status=77, SLUICE_BROKER=line)

    def test_callers_are_pushed_and_only_their_service_sees_them(self):
        news = follow(self.pay, "Pay", "stock")
        self.assertEqual([(list(one.users), "--serve stock" in one.refusal) for one in news().callers], [([], False), ([], True)])
        for change, wanted in (("user add shop --call pay", ["shop"]), ("user add Anna --admin", ["Anna", "shop"]), ("user add cart --role team", None),
                               ("allow Role:team --call p>", ["Anna", "cart", "shop"]), ("open", None), ("user disable shop", ["Anna", "cart"]),
                               ("allow User:* --call pay", ["Anna", "cart", "pay"]), ("deny cart --call pay", ["Anna", "pay"]), ("user remove Anna --yes", ["pay"])):
            self.auth(change)
            if wanted is not None:
                self.assertEqual([list(one.users) for one in news().callers], [wanted, []], change)
        many = ["pay", *(f"s{nth}" for nth in range(300))]
        for client, count in ((self.pay, 1), (self.native(self.add("eve --call pay")), 0), (self.native(self.add("max --monitor")), 301)):
            self.assertEqual(len(client.ask("DESCRIBE_MESH", services=many)[0].callers), count)

    def test_the_key_is_never_shown_or_written_by_a_client(self):
        self.refused("mesh", "ca", "show", "--pem", "--broker", str(self.node.data), says=["no CA yet"])
        ca = certify(self.pay).authority_id
        with contextlib.closing(OwnerClient(self.node.data)) as owner:
            rows = owner.ask("READ_ROWS", table="_auth", prefixes=["secret/key/"], with_verifiers=True, with_hashes=True)[0].rows
            self.assertEqual({row.key: row.value for row in rows}, {f"secret/key/mesh-ca-{ca}": b""})
            self.assertRaisesRegex(NativeError, "only the node", write_rows, owner, "_auth", {"key/mesh-ca": {}})
        self.assertNotIn(b"sealed", self.local("consume _auth --from start --to end").out)
        self.assertIn(f"{ca} signing".encode(), self.local("changes").out)
        self.local(f"backup {self.scratch}/saved --all")
        self.assertEqual([path for path in (self.scratch / "saved").rglob("*") if path.is_file() and b"mesh-ca" in path.read_bytes()], [])
        self.assertIn('sluice_mesh_certificates_total{outcome="signed"} 1', probe(self.node.metrics_address, "/metrics")[1])

    def test_a_planned_rotation_waits_a_day_and_is_begun_once(self):
        first = certify(self.pay).authority_id
        old, new = self.cas("rotate")
        self.assertEqual((old["stage"], new["stage"], new["until_ms"] - new["created_ms"]), ("signing", "next", 86_400_000))
        self.assertEqual(self.cas("rotate"), [old, new])
        self.assertIn(f"{first} signing -> {first} signing, {new['id']} next", self.local("changes").out.decode())
        self.assertEqual(certify(self.pay).authority_id, first)
        self.assertRegex(self.local("mesh ca show").out.decode(), f"{first} +signing .*\n{new['id']} +next ")


class Hurries(CaTest):
    BROKER = {"settings": CaTest.BROKER["settings"] | {"mesh.certificate_lifetime_ms": 2000}}

    def test_now_returns_when_the_old_ca_is_gone(self):
        first = certify(self.pay).authority_id
        (new,) = self.cas("rotate --now")
        self.assertEqual(certify(self.pay).authority_id, new["id"])
        self.assertNotEqual(new["id"], first)

    def test_a_new_auth_key_replaces_the_ca_in_steps(self):
        first = certify(self.pay).authority_id
        self.node.kill()
        (self.node.data / "auth.key").unlink()
        self.node.start()
        wait_until(lambda: self.cas()[0]["id"] != first, "the old CA is gone")
        second = certify(self.native(self.secret)).authority_id
        for step in (f"{first} is signing, {second} is next", f"{first} is retired, {second} is signing"):
            self.assertTrue(self.node.log_lines(step), step)
