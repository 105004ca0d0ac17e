"""Walks the table of verbs, and checks the words, flags and JSON fields that they share.

A new verb that creates, deletes, lists or describes fails here until it obeys the rules. It may need a row in a table below.
"""
import datetime
import functools
import json
import pathlib
import subprocess
import sys
from typing import Any, Iterator, NamedTuple

from broker import wait_until
from cli import CliTest, Done, binary
from issuer import Authority
from registries import RegistryTest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[3] / "scripts"))
import reference  # noqa: E402

SYNONYMS = {"create": ["add"], "describe": ["show"], "list": ["ls"], "set": ["alter"], "delete": ["remove", "rm"]}
# These change who belongs to a role or to the cluster, so their first names are the other ones.
MEMBERSHIPS = {"auth role add": ["create"], "auth role remove": ["delete", "rm"], "node remove": ["delete", "rm"]}
# The arguments of each verb that needs more than the name x. CA stands for a certificate's file.
ARGUMENTS = {
    "queue create": "q --topic x", "queue describe": "q", "queue delete": "q", "context create": "x 127.0.0.1:1",
    "gateway route create": "x /x --check --public", "gateway webhook create": "x --topic x --url https://127.0.0.1:1/",
    "auth issuer create": "x --ca CA --name cn", "auth role add": "r x", "auth role remove": "r x", "group remove-member": "x m",
    "kv list": "keys", "kv delete": "keys k", "object list": "files", "object describe": "files/x", "object delete": "files/x",
    "image describe": "x:1", "image delete": "x:1", "service delete": "x x-1", "node remove": "9",
}
# These succeed without the flag, too.
REPEATABLE = {"auth role add", "context create", "kv delete", "config unset"}
NAMELESS = {"auth list", "mesh ca describe"}  # rules, and the only CA
MISSING = {"not_found", "unknown_topic", "unknown_group", "unknown_queue", "unknown_transaction"}


class Verb(NamedTuple):
    path: str
    required: list[str]
    flags: list[str]

    @property
    def name(self) -> str:
        return self.path.split()[-1]


@functools.cache
def all_verbs() -> list[Verb]:
    found = []
    for usage, _, flags in reference.verbs(pathlib.Path(binary())):
        words = usage.strip("`").split()
        found.append(Verb(" ".join(filter(str.islower, words)), [word for word in words if word[0].isupper()], flags.replace("`", "").split()))
    assert len(found) > 130, "the help has a heading that scripts/reference.py does not know"
    return found


def objects_in(value: Any) -> Iterator[dict[str, Any]]:
    if isinstance(value, dict):
        yield value
    for inner in value.values() if isinstance(value, dict) else value if isinstance(value, list) else ():
        yield from objects_in(inner)


def error_of(done: Done) -> dict[str, str]:
    assert done.status != 0, "the command has succeeded"
    return [json.loads(line) for line in done.err.splitlines()][-1]["error"]


class Words(CliTest):
    def accepts(self, verb: Verb, *flags: str) -> Done:
        """The wrong timeout stops the command after all its words are parsed."""
        arguments = [word for name in verb.required for word in (["--", "1"] if name.startswith("COMMAND") else ["1"])]
        done = self.run_cli(*verb.path.split(), "--timeout", "0", *flags, *arguments)
        self.assertIn("--timeout is above 0", done.err, (verb.path, flags))
        return done

    def test_every_verb_takes_json(self) -> None:
        for verb in all_verbs():
            self.assertEqual(error_of(self.accepts(verb, "--json"))["code"], "usage")
            self.accepts(verb, "-o", "json")
            self.accepts(verb, "--output", "json")
        for words in ("prodcue --json", "--json topic describe", "consume t --count x --json", "topic list --json -o table", "lock x ls --json"):
            self.assertEqual(error_of(self.run_cli(*words.split()))["code"], "usage", words)

    def test_flags_that_belong_together(self) -> None:
        for verb in all_verbs():
            if {"--since", "--until"} & set(verb.flags) or {"--from", "--to"} <= set(verb.flags):
                self.assertLessEqual({"--since", "--until"}, set(verb.flags), verb.path)
                self.accepts(verb, "--from", "@-2h", "--to", "@-1h")
            for flag, short in (("--file", ["-f", "x"]), ("--yes", ["-y"]), ("--follow", ["-f", "--verbose"])):
                if flag in verb.flags:
                    self.accepts(verb, *short)
            if verb.name in ("create", "add"):
                self.assertIn("--if-missing", verb.flags, verb.path)
            if verb.name in ("delete", "remove"):
                self.assertIn("--if-exists", verb.flags, verb.path)

    def test_each_action_has_one_name_and_all_its_synonyms(self) -> None:
        for verb in all_verbs():
            if verb.path not in MEMBERSHIPS:
                self.assertNotIn(verb.name, sum(SYNONYMS.values(), []), verb.path)
            for other in MEMBERSHIPS.get(verb.path) or SYNONYMS.get(verb.name, []):
                self.assertIn(f"sluice {verb.path}:", self.ok(*verb.path.split()[:-1], other, "--help").lines()[0])

    def test_the_help_has_the_headings_of_the_console(self) -> None:
        self.assertRegex(self.ok("--help").out.decode(), r"\nMessaging\n  produce .*\n  consume .*\n  topic (?s:.*)\nPlatform\n(?s:.*)\nCluster\n")


class Things(RegistryTest):
    def setUp(self) -> None:
        super().setUp()
        self.ca = Authority(self.scratch)
        self.local("topic create keys --compact")
        self.local("bucket create files")

    def run_verb(self, verb: Verb, *flags: str, broker: str = "") -> Done:
        words = ARGUMENTS.get(verb.path, "x" if verb.required else "").replace("CA", str(self.ca.path)).split()
        return self.run_cli(*verb.path.split(), *words, *flags, *({"--yes"} & set(verb.flags)), "--json", SLUICE_BROKER=broker or str(self.node.data))

    def result(self, verb: Verb, *flags: str) -> Any:
        done = self.run_verb(verb, *flags)
        self.assertEqual(done.status, 0, (verb.path, done.err))
        return done.json()

    def create_all(self) -> list[Verb]:
        verbs = [verb for verb in all_verbs() if "--if-missing" in verb.flags]
        for verb in verbs:
            self.assertNotIn("skipped", self.result(verb, "--if-missing"), verb.path)
        return verbs

    def test_creating_twice_and_deleting(self) -> None:
        verbs = self.create_all()
        for verb in verbs:
            again = self.result(verb, "--if-missing")
            if verb.path not in REPEATABLE:
                self.assertEqual(len(again["skipped"]), 1, verb.path)
                self.assertIn(error_of(self.run_verb(verb))["code"], ("topic_exists", "queue_exists", "name_taken"), verb.path)
        for verb in reversed(verbs):
            undo = next(one for one in all_verbs() if one.path == verb.path.replace("create", "delete").replace("add", "remove"))
            self.assertEqual(["skipped" in self.result(undo, "--if-exists") for _ in range(2)], [False, True], undo.path)

    def test_a_missing_thing_differs_from_an_outage(self) -> None:
        for verb in all_verbs():
            deletes = "--if-exists" in verb.flags
            if deletes:
                self.result(verb, "--if-exists")
            if (deletes or verb.name == "describe") and verb.path not in REPEATABLE | NAMELESS:
                self.assertIn(error_of(self.run_verb(verb))["code"], MISSING, verb.path)
        address = self.broker_text()
        self.node.kill()
        for verb in all_verbs():
            for flag in {"--if-exists", "--if-missing"} & set(verb.flags):
                if not verb.path.startswith("context"):
                    self.assertEqual(error_of(self.run_verb(verb, flag, broker=address))["code"], "not_connected", verb.path)

    def test_things_have_a_name_and_times_are_numbers(self) -> None:
        self.registry().push("x", "1", b"layer")
        for words in ("produce t v --create", "consume t --group x", "kv put keys k v", "object put files/x -", "config set a=1",
                      "service register x --address 127.0.0.1:1"):
            self.local(words)
        self.create_all()
        self.start("lock", "x", "--", "cat", stdin=subprocess.PIPE)
        writer = self.start("produce", "t", "--transaction", "x", stdin=subprocess.PIPE)
        writer.stdin.write(b"open\n")
        writer.stdin.flush()
        wait_until(lambda: all(self.local(f"{family} list -o json").json() for family in ("session", "transaction")), "a lock and a transaction")
        for verb in all_verbs():
            if verb.name not in ("list", "describe", "history", "explain", "changes") or verb.path in NAMELESS:
                continue
            told = self.result(verb)
            self.assertTrue(told, verb.path)
            for thing in {"list": told, "describe": [told]}.get(verb.name, []):
                self.assertIsInstance(thing.get("name"), str, verb.path)
            for one in objects_in(told):
                for field in {"time", "changed"} & set(one):
                    self.assertEqual(one.get("time_ms"), round(datetime.datetime.fromisoformat(one[field]).timestamp() * 1000), verb.path)
