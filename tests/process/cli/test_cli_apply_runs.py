"""Runs of `sluice apply` that are killed, or meet other runs."""
import base64
import itertools
import json
import signal
import time

from applying import ApplyTest, HeldApply
from broker import wait_until
from cli import LIMIT_S
from nodes import NodesTest

BEFORE = """topics: {X.a: {partitions: 1}, X.old: }
queues: {X.q: {topics: X.a}, X.old: }
roles: {X.old: {monitor: true}}
users: {X.u: {produce: X.a}, X.old: {call: s}}
settings: {X: {a: 1, old: 1}}
routes: {X.old: {path: /X, service: s, public: true}}
webhooks: {X.w: &w {topic: X.a, url: 'https://a.example'}, X.old: *w}
"""
AFTER = """topics: {X.a: {partitions: 2, retention.ms: 9d}, X.new: }
queues: {X.q: {topics: X.new, attempts: 2}, X.new: {topics: X.new}}
roles: {X.new: {consume: X.a}}
users: {X.u: {role: X.new}, X.new: {call: s}}
settings: {X: {a: 2, new: 1}}
routes: {X.new: {path: /X, stream: X.new, public: true}}
webhooks: {X.w: &w {topic: X.new, url: 'https://a.example'}, X.new: *w}
"""
FLAGS = "--allow X.a --allow X.q --allow X.w --delete topic/X.old --delete queue/X.old --delete user/X.old --delete webhook/X.old"
FIRST, SECOND = "settings: {s: {a: 1}}", "settings: {s: {a: 2}}"


class Kills(ApplyTest):
    def outcome(self, owner):
        keys = {key: value for key, value in self.keys().items() if owner in key}
        listed = [line.split("\t")[0] for line in base64.b64decode(keys[f"apply/{owner}/list"]).decode().splitlines()]
        queues = [(one["queue"], one["topics"]) for one in self.ok("queue", "list", "-o", "json").json() if owner in one["queue"]]
        return f"{self.export(owner=owner)}\n{list(keys)}\n{listed}\n{queues}".replace(owner, "X")

    def test_the_same_command_completes_a_run_that_is_killed_after_any_write(self):
        outcomes = []
        for writes in itertools.count(1):
            owner = f"team{writes:02}"
            before, after, flags = (text.replace("X", owner) for text in (BEFORE, AFTER, FLAGS))
            self.run_file("apply", before, owner=owner)
            run = HeldApply(self, writes, "-f", self.file(after, owner), *flags.split())
            if not run.held:
                break
            run.kill()
            self.assertNotIn("waits", self.run_file("apply", after, *flags.split(), owner=owner).err)
            outcomes.append(self.outcome(owner))
        self.assertEqual(run.finish()[0], 0)
        self.assertGreaterEqual(writes, 19)
        self.assertNotIn("old", self.outcome(owner))
        self.assertEqual(set(outcomes), {self.outcome(owner)})

    def test_another_file_revokes_what_a_killed_run_has_added(self):
        for writes in (2, 3, 4):
            HeldApply(self, writes, "-f", self.file(FIRST + "\nroles: {r: {monitor: true}}")).kill()
            self.apply("topics: {}")
            self.assertEqual(self.state(), ("owner: shop\ntopics: {}", {}))


class Meetings(ApplyTest):
    def value(self):
        return self.sluice("config get a --service s")

    def test_a_second_run_waits(self):
        first = HeldApply(self, 1, "-f", self.file(FIRST))
        path = self.file(SECOND)
        second, third = (self.start("apply", "-f", path) for _ in range(2))
        for run in (second, third):
            self.assertIn(b"holds apply/shop/lock", run.stderr.readline())
        third.send_signal(signal.SIGTERM)
        self.assertEqual((third.wait(LIMIT_S), first.finish()[0], second.wait(LIMIT_S), self.value()), (130, 0, 0, "2"))

    def test_a_cancelled_run_gives_the_lock_back(self):
        run = HeldApply(self, 1, "-f", self.file(FIRST))
        run.process.send_signal(signal.SIGTERM)
        self.assertEqual((run.finish()[0], list(self.keys())), (130, ["apply/shop/list"]))

    def test_a_run_that_has_lost_its_lock_stops_and_leaves_it(self):
        run = HeldApply(self, 1, "-f", self.file(FIRST))
        renewal = time.monotonic() + 5
        self.ok("config", "import", "-", given=json.dumps([{"key": "apply/shop/lock", "flags": 0, "value": "LSAxIDA="}]).encode())
        wait_until(lambda: time.monotonic() > renewal, "the lock's renewal is due")
        status, said = run.finish()
        self.assertIn("another run has taken apply/shop/lock", said)
        self.assertEqual((status, list(self.keys())), (1, ["apply/shop/list", "apply/shop/lock"]))

    def test_the_lock_is_no_change(self):
        self.apply(FIRST)
        wait_until(lambda: "s/a" in self.sluice("changes"), "the setting is listed")
        self.assertNotIn("apply/shop/lock", self.sluice("changes"))

    def test_one_of_two_racing_owners_wins(self):
        late = HeldApply(self, 1, "-f", self.file(FIRST, "a"))
        self.apply(SECOND, owner="b")
        status, said = late.finish()
        self.assertIn("the owner 'b'", said)
        self.assertEqual((status, self.value(), list(self.keys())), (1, "2", ["apply/b/list", "config/s/a"]))

    def test_a_take_over(self):
        self.apply(FIRST + "\ntopics: {t: }", owner="a")
        self.is_refused(SECOND, "--delete", "topic/t", owner="b", says=["b.yaml:2", "--take-over", "out of --delete"])
        line = self.sluice("auth user add b --read-keys 'apply/>' --write-keys 'apply/b/>' --configure s")
        self.apply(SECOND, "--take-over", owner="b", SLUICE_BROKER=line)
        self.is_refused(FIRST, owner="a", says=["the owner 'b'"])
        self.apply("topics: {t: }", owner="a")
        self.assertEqual(self.value(), "2")
        self.apply(FIRST, "--take-over", owner="a")
        self.assertNotIn("apply/b/list", self.keys())


class Cluster(NodesTest):
    def test_each_node_takes_an_apply(self):
        self.node = self.machine()
        nodes = self.grow()

        def succeeds(node, text, *words):
            done = self.run_cli(*words, "-f", "-", "--broker", str(node.data), given=b"owner: shop\n" + text.encode())
            print(done.err, end="")
            return done.status == 0

        # Leaders still move in a new cluster, which can end a run.
        wait_until(lambda: succeeds(nodes[1], BEFORE, "apply"), "the first file is applied", 60)
        wait_until(lambda: succeeds(nodes[2], AFTER, "apply", *FLAGS.split()), "the second file is applied", 60)
        wait_until(lambda: succeeds(nodes[0], AFTER, "diff"), "no difference is left")
        wait_until(lambda: self.run_cli("group", "reset", "readers", "--topic", "X.a", "--to", "start").status == 0, "the group exists")
        for node in nodes:
            wait_until(lambda: "a consumer group has this name" in self.run_cli(
                "diff", "-f", "-", "--broker", str(node.data), given=b"owner: other\nqueues: {readers: }").err, "the clash is found before a write")

    def test_a_node_without_a_majority_does_not_say_that_all_is_applied(self):
        self.node = self.machine()
        text = b"owner: shop\nsettings: {billing: {db.pool: 8}}"
        self.ok("apply", "-f", "-", given=text)
        nodes = self.grow()
        for node in nodes[1:]:
            node.kill()
        flags = ("--broker", str(nodes[0].data), "--timeout", "2")
        wait_until(lambda: "majority" in self.run_cli("group", "wait", "g", *flags).err, "the node knows that it is alone", 60)
        for words in ("diff -f -", "apply -f -", "export --owner shop --only settings"):
            done = self.run_cli(*words.split(), *flags, given=text)
            self.assertEqual((done.status, done.out), (1, b""), done.err)
