"""The files of `sluice apply` as people save them, their mistakes and limits, and `sluice export`."""
import base64
import json
import re

from applying import ApplyTest
from kafka_shapes import KafkaClient
from share_member import ShareMember


class Files(ApplyTest):
    def test_each_form_means_the_same(self):
        text = "owner: shop\nx-all: &all {a: no, b: 0}\nsettings:\n  s:\n    <<: *all\n    b: 1.10\n    c: [~, {d: 😀}]\n"
        self.apply(text)
        self.assertEqual(self.ok("config", "get", "--service", "s", "-o", "json").json(), {"a": "no", "b": "1.10", "c[0]": "~", "c[1].d": "😀"})
        as_json = json.dumps({"owner": "shop", "settings": {"s": {"a": "no", "b": 1.1, "c": ["~", {"d": "😀"}]}}}, indent="\t")
        for form in (text.encode("utf-8-sig"), text.encode("utf-16"), text.replace("\n", "\r\n").encode(),
                     f"---\n{text}---\n".replace("shop\n", "shop\n---\n").encode(), as_json.replace("1.1", "1.10").encode()):
            self.assertEqual(self.sluice("diff -f -", given=form), "shop: no changes")
        folder = self.scratch / "files"
        for name, content in {"a.YML": text[:12], "b/c.yaml": text[12:], ".git/d.yaml": "[", "README.md": "["}.items():
            (folder / name).parent.mkdir(exist_ok=True)
            (folder / name).write_text(content)
        self.sluice(f"diff -f {folder} -f {folder}/b/c.yaml")
        self.diff(text, "-f", str(folder), status=1, says=["c.yaml:5", "shop.yaml:6 has this setting"])
        self.diff("topics: {}", "-f", str(folder), owner="other", status=1, says=["one command for each owner"])

    def test_all_mistakes_are_named_at_once(self):
        text = """owner: shop
topic: {}                                       # topics, queues
topics:
  a: {partition: 3}                             # partitions
  b: {partitions: 0}                            # from 1 to
  c: {retention.ms: 3 moons}                    # 3d
  d: {cleanup.policy: compact,delete}           # needs quotes
  e f: {}                                       # letters
queues:
  q: {topics: ['a.>']}                          # workers
  r: {attempts: many}                           # a number
users:
  u: {consume: 'a.*'}                           # wildcard
  v: {deny: }                                   # indent
  w: {rules: {operation: eat}}                  # describe
  x: {password: p}                              # rotate
  User:y: {}                                    # without `User:`
roles:                                          # write {}
settings:
  s, prod: {a: 1}                               # without spaces
  s: {a.b: 1, a: {b: 2}}                        # keep one
routes:
  r: {path: /r, service: s, public: maybe}      # true or false
  s:
    deadline: soon                              # 30s
  t: {path: a --b, check: true, public: true}   # 'a --b' must begin with '/', and have up to 1,024 bytes. host names
webhooks: [w]                                   # no dash
"""
        said = dict(re.findall(r"shop.yaml:(\d+): (.*)", self.is_refused(text).err))
        cures = {str(nth): line.split("# ")[1] for nth, line in enumerate(text.splitlines(), 1) if "#" in line}
        self.assertEqual(list(said), list(cures))
        for line, cure in cures.items():
            self.assertIn(cure, said[line])

    def test_files_that_are_refused_whole(self):
        bomb = "x-0: &0 [a]\n" + "".join(f"x-{nth + 1}: &{nth + 1} [*{nth}, *{nth}]\n" for nth in range(40))
        for text, says in (("", "empty"), ("# gone\n---\n", "empty"), ("owner: shop", "empty"), ("topics: {}", "owner is missing"),
                           ("topics:\n  a:\n  a:", "input:3: the line repeats"), ("topics:\n\ta:", "input:2"), (bomb, "500,000"),
                           ("owner:\xa0shop\ntopics: {}", "input:1: the line has a no-break"), ("webhooks: {w: }", "needs topic and url"),
                           ("#" * (17 << 20), "16.0 MiB"), ("settings: {s: {a: [%s]}}" % ("1," * 5001), "5,000 things")):
            self.refused("apply", "-f", "-", given=text.encode(), says=[says])

    def test_more_than_fits_into_one_write(self):
        users = "".join(f"  u{nth}: {{role: r, own: [a, b, c]}}\n" for nth in range(200))
        self.apply(f"users:\n{users}settings: {{s: {{{'k' * 900}: [{'1,' * 600}]}}}}")
        self.assertIn("apply/shop/list.2", self.keys())
        self.apply("users: {}")
        self.assertEqual((self.sluice("auth list -o json"), self.sluice("config get --service s -o json")), ("[]", "{}"))


class Export(ApplyTest):
    def facts(self):
        return ({key.replace("db/pool", "db.pool"): value for key, value in self.keys().items() if "config/" in key or "/route/" in key},
                [self.sluice(f"auth {verb} -o json") for verb in ("list", "limit", "role list")])

    def test_an_export_changes_nothing_and_makes_an_equal_broker(self):
        odd = ["no", "1.10", "~", "*", "<<", "null", "-", "---", "010", "a: b #c", " a ", "'\"\\", "é😀\u2028\ufeff", "r[/a]", ".a.", '"' * 1000]
        values = {name: name.encode() for name in odd} | {"db/pool": b"", "bytes": bytes(range(256)), "lines": "a\r\n\tb\0\x85\n\n".encode()}
        self.sluice("config import -", given=json.dumps(
            [{"key": f"config/no,1/{name}", "flags": 0, "value": base64.b64encode(value).decode()} for name, value in values.items()]).encode())
        for words in ("topic create no 1.10 --partitions 2 --set retention.ms=1234567 --set retention.bytes=3GiB --set storage=log",
                      "topic create null --set storage=memory --set leader.replication.throttled.replicas=",
                      "queue create '~ é/: *' --topic no --topic 1.10 per_key=2 backoff=1s,90s from=2h share.x=no",
                      "auth user add no --admin --role r --comment '# é: *'", "auth user disable no", "auth limit '*' --fetch 1234567",
                      "auth limit '*' --connections 900 --partitions 2048 --storage 20GiB",
                      "auth allow no --consume a --serve S --monitor --gateway sluice-gateway --configure c --transactions 't>' --own o",
                      "auth forget no --group no --read-keys 'config/application/>'", "auth deny no --consume b", "auth deny no --group g",
                      "auth allow '*' --consume '>'", "auth allow ghost --call c", "auth allow User:idp:a@b --write-keys 'k/>'",
                      "auth allow Role:r --consume a --group g",
                      "gateway route add no /a --publish no --allow Role:r --key '{sub}' --max-body 1025 --quota 5/day --name sluice-gateway-b",
                      "gateway route add no /b --service s --public --deadline 1500ms --method get --strip",
                      "gateway webhook add 1.10 --topic 1.10 --key '~' --url 'https://a.example/?a=b'"):
            self.sluice(words)
        client = KafkaClient(self.node)
        self.addCleanup(client.close)
        ShareMember(client, "kafkas", "no")
        text, facts = self.export(), self.facts()
        self.assertIn("isolation: read_uncommitted", text)
        self.assertIn("may be passwords", self.ok("export", "--owner", "shop").err)
        self.assertEqual(re.findall(r"(?m)^\w+", self.export("--topics '1.>' --only topics --only queues --only webhooks")),
                         ["owner", "topics", "webhooks"])
        self.diff(text, status=0)
        self.apply(text, says=["no changes"])
        self.assertEqual((self.export(), self.facts(), self.export(owner="other")), (text, facts, "owner: other\ntopics: {}"))
        self.node = self.broker(**self.BROKER)
        self.apply(text)
        self.assertEqual((self.export(), self.facts()), (text, facts))
