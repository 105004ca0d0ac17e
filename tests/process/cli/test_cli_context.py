"""`sluice context` selects the broker. Its file is never half written."""
import json
import subprocess

from cli import CliTest, OnTerminal, binary


class Contexts(CliTest):
    def file(self):
        return self.config / "sluice" / "contexts.json"

    def listed(self, **environment):
        return {one["name"]: (one["broker"], one["in_use"]) for one in self.ok("context", "list", "--output", "json", **environment).json()}

    def test_an_empty_name_of_a_broker_does_not_lead_to_another_one(self):
        self.topic("orders")
        for flag in ("--broker", "--context"):
            self.refused("topic", "delete", "orders", "--yes", flag, "", says=(f"{flag} is empty",))
        self.assertEqual(len(self.ok("topic", "list", "--output", "json").json()), 1)

    def test_add_use_list_remove(self):
        self.assertEqual((self.listed(), self.ok("context", "list").out), ({}, b""))
        self.ok("context", "add", "here", self.broker_text())
        self.ok("context", "add", "there", "127.0.0.1:1,[::1]:5,host")
        self.assertEqual(self.listed(), {"here": (self.broker_text(), True), "there": ("127.0.0.1:1,[::1]:5,host", False)})
        self.assertEqual([line.split() for line in self.ok("context", "list").lines()],
                         [["NAME", "BROKER"], ["*", "here", self.broker_text()], ["there", "127.0.0.1:1,[::1]:5,host"]])
        self.ok("topic", "list", SLUICE_BROKER="")
        self.ok("context", "use", "there")
        self.refused("topic", "list", SLUICE_BROKER="", says=("127.0.0.1:1", "context 'there'"))
        self.ok("topic", "list")  # SLUICE_BROKER takes precedence
        self.ok("topic", "list", "--context", "here", SLUICE_BROKER="127.0.0.1:1")
        self.ok("topic", "list", "--context", "there", "--broker", self.broker_text(), SLUICE_BROKER="")
        self.refused("context", "remove", "there", says=("--yes",))
        self.ok("context", "remove", "there", "--yes")
        self.assertEqual(self.listed(), {"here": (self.broker_text(), False)})
        self.ok("context", "add", "new", "127.0.0.1:2", "--use")
        self.assertTrue(self.listed()["new"][1])

    def test_what_is_refused(self):
        self.refused("context", "use", "nothing", says=("nothing", "context list"))
        self.refused("context", "remove", "nothing", "--yes", says=("nothing",))
        self.refused("topic", "list", "--context", "nothing", says=("nothing",))
        for name, broker in (("a b", "h"), ("", "h"), ("a/b", "h"), ("a", ""), ("a", "h:x"), ("a", "h:70000"), ("a", ":5"), ("a", "http://h:1"),
                             ("a", b"h\xff"), ("a", "h\x7f")):
            self.refused("context", "add", name, broker, status=2)
        self.assertFalse(self.file().exists())
        self.ok("context", "add", "a", "h")
        for damaged in ("", "{", "[]", '{"contexts":{"a":{}}}'):
            self.file().write_text(damaged)
            for words in (["context", "list"], ["context", "add", "b", "h"], ["topic", "list"]):
                self.refused(*words, says=(str(self.file()),), SLUICE_BROKER="")
            self.assertEqual(self.file().read_text(), damaged)

    def test_without_xdg_it_is_below_home(self):
        self.ok("context", "add", "a", "h", XDG_CONFIG_HOME="")
        self.assertTrue((self.scratch / ".config" / "sluice" / "contexts.json").exists())
        self.ok("context", "add", "a", "h", XDG_CONFIG_HOME="relative")
        self.refused("context", "add", "a", "h", XDG_CONFIG_HOME="/proc/nowhere", says=("/proc/nowhere",))

    def test_many_at_once_lose_nothing(self):
        running = [subprocess.Popen([binary(), "context", "add", f"c{n}", f"host{n}"], env=self.environment(), stderr=subprocess.PIPE) for n in range(30)]
        while any(process.poll() is None for process in running):
            if self.file().exists():
                json.loads(self.file().read_text())  # the file is complete at any time
        for process in running:
            process.stderr.close()
            self.assertEqual(process.returncode, 0)
        self.assertEqual(set(self.listed()), {f"c{n}" for n in range(30)})
        self.assertEqual(sorted(path.name for path in self.file().parent.iterdir()), ["contexts.json", "contexts.json.lock"])

    def test_who_is_overruled_by_the_variable_is_told(self):
        for words in (["add", "a", "h"], ["use", "a"]):
            terminal = OnTerminal(self, "context", *words)
            self.assertEqual(terminal.end(), 0)
            self.assertIn("SLUICE_BROKER is set to", terminal.screen)

    def test_removing_asks_on_a_terminal(self):
        self.ok("context", "add", "a", "h")
        terminal = OnTerminal(self, "context", "remove", "a")
        terminal.expect(r"Remove the context 'a' \(h\)\? \[y/N\]")
        terminal.type("yes\n")
        self.assertEqual(terminal.end(), 0)
        self.assertEqual(self.listed(), {})
