"""`sluice auth issuer` and `user link`: the manual's commands, wrong input, the history, and backups."""
import json
import os
import re
import subprocess

from cli import LIMIT_S, binary
from issuer import Authority, Signer
from issuer_case import IssuerTest
from native_client import ROOT
from surroundings import has_own_network
from wire import crc32c

POD = "system:serviceaccount:shop:billing"


class Verbs(IssuerTest):
    def setUp(self):
        super().setUp()
        self.k8s, self.keys, self.ca = Signer("https://kubernetes.default.svc.cluster.local"), self.scratch / "jwks.json", Authority(self.scratch)
        self.keys.write_bytes(b"\xef\xbb\xbf" + self.k8s.key_set().encode() + b"\r\n")
        self.add("billing --produce t")

    def test_the_first_commands_of_the_manual(self):
        commands = re.search(r"```sh\n(.*?)```", (ROOT / "docs/operate/issuers.md").read_text(), re.DOTALL)[1]
        if not has_own_network():
            commands = commands.replace("https://id.example/realms/corp", self.issuer.origin + "/missing")
        (self.scratch / "token").write_text(self.k8s.token(POD) + "\n")
        self.ca.path.rename(self.scratch / "ca.pem")
        environment = self.environment(SLUICE_BROKER=str(self.node.data), PATH=os.path.dirname(binary()))
        done = subprocess.run(["/bin/sh", "-ec", commands], cwd=self.scratch, env=environment, capture_output=True, text=True, timeout=LIMIT_S)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("its keys were not fetched", done.stderr)
        self.assertIn("principal  User:billing\n", done.stdout)
        self.assertRegex(self.auth("issuer list").out.decode(), rf"(?s)corp .*groups:platform=ops.*1, given.*CN=Corp CA.*k8s +{POD} +billing")
        self.assertIn(f"link     k8s {POD}", self.auth("user show billing").lines())
        history = self.local("changes").out.decode()
        for text in ("created issuer pki (certificates; logins; name cn", "created keys of k8s (1 key", f"created link of k8s:{POD} (user billing)"):
            self.assertIn(text, history)

    def test_wrong_input_is_refused_with_the_reason(self):
        self.trust()
        self.auth(f"issuer add pki --ca {self.ca.path} --name cn")
        self.add("other"), self.auth("user link other corp taken")
        before, add, (leaf, key) = self.auth("issuer list").out, f"issuer add x {self.issuer.url}", self.ca.issue()
        for status, why, words in (
                (2, "mapper of the type Audience", f"{add} --audience account"), (1, "mapper", "issuer set corp --audience account"),
                (2, "needs --audience", add), (2, "needs a URL", "issuer add x"), (2, "name of an issuer", "issuer add a:b"),
                *((2, "https://", f"issuer add x {url} --audience a --dry-run")
                  for url in ("http://id.example", "http://127.0.0.1.id.example", "http://localhost:1@id.example", "id.example", "https://")),
                (2, "CLAIM:VALUE=ROLE", f"{add} --role ops"), (2, "CLAIM=VALUE", f"{add} --require a"),
                (2, "name of a role", f"{add} --audience a --role a:b="), (2, "--ca-file", f"{add} --ca {self.ca.path}"),
                (2, "--name cn", f"issuer add x --ca {self.ca.path}"), (2, "no change", "issuer set corp"),
                (1, "no key set", f"{add} --keys {leaf}"), (1, "no certificate", f"issuer add x --ca {key}"), (1, "missing", "issuer add x --ca missing"),
                (1, "no CA's", f"issuer add x --ca {leaf} --name cn"), (1, "same CA", f"issuer add x --ca {self.ca.path} --name dn"),
                (1, "same URL and audience", f"{add} --audience sluice"), (1, "it exists", f"issuer add corp {self.issuer.url} --audience a"),
                (1, "no issuer", "issuer set x --logins"), (1, "no issuer", "issuer remove x --yes"), (1, "--yes", "issuer remove corp"),
                (1, "no user", "user link nobody corp a"), (1, "no issuer", "user link billing x a"), (2, "ASCII", "user link billing corp ü"),
                (1, "logs in as 'other'", "user link billing corp taken"), (1, "no link", "user unlink other corp take"), (1, "empty", "issuer test")):
            with self.subTest(words):
                self.refused(*self.words(words), status=status, says=[why])
        for words in (f"{add} --audience a", "issuer set corp --unset logins", "issuer remove corp", "user unlink other corp taken"):
            self.assertIn(b"dry run", self.auth(f"{words} --dry-run").out)
        watcher = f"sluice://watcher:{self.add('watcher --monitor')}@{self.broker_text()}"
        self.refused("auth", "user", "link", "billing", "corp", "a", status=78, SLUICE_BROKER=watcher)
        self.assertEqual(self.ok("auth", "issuer", "list", SLUICE_BROKER=watcher).out, before)

    def test_given_keys_are_replaced_and_keep_no_private_part(self):
        self.auth(f"issuer add k8s {self.k8s.url} --keys {self.keys} --audience sluice")
        old = self.k8s.token()
        self.k8s.rotate()
        self.k8s.keys[0].jwk["d"] = "cHJpdmF0ZQ"
        self.auth("issuer set k8s --keys -", given=self.k8s.key_set().encode())
        self.assertIn('no key "first"', self.verdict(old)["failure"])
        for form in (json.dumps({"access_token": self.k8s.token()}), f"Bearer {self.k8s.token()}\r\n"):
            self.assertTrue(self.verdict(form)["valid"])
        self.assertNotIn(b"cHJpdmF0ZQ", self.local("consume _auth --from start --to end").out)

    def test_a_backup_has_issuers_links_and_rules_and_gives_them_to_no_namesake(self):
        self.trust()
        self.auth(f"issuer add k8s {self.k8s.url} --keys {self.keys} --audience sluice --logins")
        self.auth(f"user link billing k8s {POD}"), self.auth("allow User:corp:anna --produce t"), self.auth("allow User:k8s:web --produce t")
        backup = self.scratch / "backup"
        self.local(f"backup {backup} --all")
        self.node = self.broker(**self.BROKER)
        self.local(f"restore {backup}")
        self.assertEqual([self.bearer(token).produce() for token in (self.k8s.token(POD), self.issuer.token())], [0, 0])

        self.node = self.broker(**self.BROKER)
        self.trust()
        self.auth(f"issuer add k8s another --keys {self.keys} --audience sluice")
        refusal = self.refused("restore", str(backup), "--broker", str(self.node.data), says=["issuer/k8s"])
        self.assertNotIn("corp", refusal.err)
        self.local(f"restore {backup} --skip-existing")
        self.assertEqual(self.stored("k8s")["links"], [])
        self.assertEqual([one["principal"] for one in self.auth("list --output json").json()], ["User:billing", "User:corp:anna"])

        platform = json.loads(saved := (backup / "platform.json").read_bytes())
        platform["auth"] = [row for row in platform["auth"] if not row["key"].endswith("/k8s")]
        (backup / "platform.json").write_bytes(changed := json.dumps(platform).encode())
        manifest = backup / "manifest.json"
        manifest.write_text(manifest.read_text().replace(f"{crc32c(saved):08x}", f"{crc32c(changed):08x}"))
        self.node = self.broker(**self.BROKER)
        self.refused("restore", str(backup), "--dry-run", "--broker", str(self.node.data), says=["link/k8s"])
