"""A test case with a guarded broker and an outside issuer."""
import shlex

from broker import wait_until
from issuer import Issuer
from logins import LoginTest


class IssuerTest(LoginTest):
    def setUp(self):
        super().setUp()
        self.issuer = self.provider()

    def provider(self, **options):
        issuer = Issuer(**options)
        self.addCleanup(issuer.close)
        return issuer

    def words(self, text):
        return ["auth", *shlex.split(text), "--broker", str(self.node.data)]

    def auth(self, text, **more):
        return self.ok(*self.words(text), **more)

    def stored(self, name="corp"):
        return next(one for one in self.auth("issuer list --output json").json() if one["name"] == name)

    def trust(self, flags="--logins", name="corp", issuer=None):
        """Adds an issuer, and returns its state after the first fetch."""
        issuer = issuer or self.issuer
        self.auth(f"issuer add {name} {issuer.url} --audience {issuer.audience} {flags}")
        return wait_until(lambda: (one := self.stored(name)) and (one["keys"] or one["failure"]) and one, "the first fetch")

    def verdict(self, credential):
        """What `issuer test` says about a token, or about the file of a certificate."""
        given = credential.encode() if isinstance(credential, str) else credential.read_bytes()
        done = self.run_cli(*self.words("issuer test --output json"), given=given)
        self.assertEqual(done.status, 0 if done.json()["valid"] else 1, done.err)
        return done.json()

    def bearer(self, token, version=1):
        return self.kafka(version).log_in("OAUTHBEARER", "", token)
