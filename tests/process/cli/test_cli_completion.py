"""Completion in real shells, and the manual pages that are built with the program."""
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import time
import unittest

from cli import CliTest, OnTerminal, binary


def beside(*parts):
    return pathlib.Path(binary()).parent.joinpath("cli", *parts)


class Completion(CliTest):
    def environment(self, **more):
        return super().environment(SLUICE_TEST_PATIENCE="50", **more)  # a person waits only 400 ms for the broker

    def setUp(self):
        super().setUp()
        for name in ("orders.new", "orders.paid", "prices"):
            self.topic(name)
        # The shells call the program by its name.
        self.bin = self.scratch / "bin"
        self.bin.mkdir()
        (self.bin / "sluice").symlink_to(binary())

    def shell(self, *command, **more):
        path = f"{self.bin}:{os.environ['PATH']}"
        return subprocess.run(command, capture_output=True, text=True, timeout=60, env=self.environment(PATH=path, **more), cwd=self.scratch)

    def bash(self, line):
        """COMPREPLY for this line, whose last word is incomplete. The line is split into words as bash does it."""
        words = re.findall(r"[:=@]+|[^\s:=@]+", line) + [""] * line.endswith(" ")
        quoted = " ".join(map(shlex.quote, words))
        done = self.shell("bash", "--norc", "-c", f"source <(sluice completion bash); compopt() {{ echo files; }}; COMP_WORDS=({quoted}); "
                          f"COMP_CWORD={len(words) - 1}; COMP_LINE={shlex.quote(line)}; COMP_POINT={len(line)}; _sluice; "
                          "printf '%s\\n' \"${COMPREPLY[@]}\"")
        self.assertEqual(done.stderr, "")
        return done.stdout.split()

    def test_bash(self):
        self.assertEqual(self.bash("sluice topic de"), ["describe", "delete"])
        self.assertEqual(self.bash("sluice consume ord"), ["orders.new", "orders.paid"])
        self.assertEqual(self.bash("sluice consume 'ord"), ["orders.new", "orders.paid"])
        self.assertEqual(self.bash("sluice produce prices --acks=l"), ["leader"])
        self.assertEqual(self.bash("sluice produce prices --acks="), ["all", "leader", "none"])
        self.assertEqual(self.bash("sluice produce --file "), ["files"])
        self.assertIn("context", self.bash("sluice "))
        self.assertEqual(self.bash("sluice topic delete prices --y"), ["--yes"])
        self.assertEqual(self.bash("sluice consume prices --from @-5m --fol"), ["--follow"])

    def test_an_object_is_completed_part_by_part(self):
        for name in ("2026/17.pdf", "2026/1 $(date)"):
            self.ok("object", "put", "scans/" + name, "-", "--create")
        shell = OnTerminal(self, "--norc", "-i", program=shutil.which("bash"), PATH=f"{self.bin}:{os.environ['PATH']}", PS1="ready> ")
        shell.expect("ready> ")
        shell.type("source <(sluice completion bash); echo beg''un\n")
        shell.expect("(?s)begun.*ready> ")
        shell.type("sluice object get s\t2\t1\t")
        shell.expect("scans/2026/17.pdf ")
        self.assertEqual(self.bash("sluice bucket set s"), ["scans"])

    def test_bash_on_a_terminal_where_a_broker_is_named(self):
        shell = OnTerminal(self, "--norc", "-i", program=shutil.which("bash"), PATH=f"{self.bin}:{os.environ['PATH']}", PS1="ready> ",
                           SLUICE_BROKER="127.0.0.1:1")
        shell.expect("ready> ")
        shell.type("source <(sluice completion bash); echo beg''un\n")
        shell.expect("begun")
        for begun in (f"--broker {self.broker_text()} consume ", f"--broker={self.broker_text()} consume --from @-5m "):
            shell.screen = ""
            shell.type(f"sluice {begun}pri\t")
            shell.expect(f"{begun}prices ")
            shell.type("\x15")
        shell.type("exit\n")
        shell.end()

    @unittest.skipUnless(shutil.which("fish"), "fish is not installed")
    def test_fish(self):
        script = self.scratch / "sluice.fish"
        script.write_bytes(self.ok("completion", "fish").out)
        (self.scratch / "afile").touch()

        def offered(line):
            done = self.shell("fish", "--no-config", "-c", f"source {script}; complete -C '{line}'")
            self.assertEqual(done.stderr, "")
            return [one.split("\t")[0] for one in done.stdout.splitlines()]
        self.assertEqual(sorted(offered("sluice topic de")), ["delete", "describe"])
        self.assertEqual(offered("sluice consume ord"), ["orders.new", "orders.paid"])
        self.assertEqual(sorted(offered("sluice consume ")), ["orders.new", "orders.paid", "prices"])
        self.assertEqual(offered("sluice produce prices --acks=l"), ["--acks=leader"])
        self.assertIn("afile", offered("sluice produce --file a"))

    @unittest.skipUnless(shutil.which("zsh"), "zsh is not installed")
    def test_zsh(self):
        (self.scratch / ".zshrc").write_text(f"PROMPT='ready> '; autoload -Uz compinit; compinit -u -d {self.scratch}/dump; "
                                             f"source <(sluice completion zsh)\n")
        shell = OnTerminal(self, "-i", program=shutil.which("zsh"), PATH=f"{self.bin}:{os.environ['PATH']}", ZDOTDIR=str(self.scratch))
        shell.expect("ready> ")
        shell.type("echo begun; sluice consume pri\t")
        shell.expect("sluice consume prices")
        shell.type("\x15sluice topic desc\t")
        shell.expect("sluice topic describe")
        shell.type("\x15exit\n")
        shell.end()

    def test_it_is_silent_and_quick_without_a_broker(self):
        self.node.kill()
        began = time.monotonic()
        done = self.ok("__complete", "consume", "")
        self.assertEqual((done.out, done.err), (b"", ""))
        done = self.ok("__complete", "consume", "--broker", "not an address", "")
        self.assertEqual((done.out, done.err), (b"", ""))
        self.assertLess(time.monotonic() - began, 30)
        self.assertIn("describe", self.ok("__complete", "topic", "").out.decode())

    def test_there_are_three_shells(self):
        self.refused("completion", "csh", status=2, says=("csh", "fish"))
        self.assertEqual(beside("bash", "sluice").read_bytes(), self.ok("completion", "bash").out)
        self.assertEqual(beside("zsh", "_sluice").read_bytes(), self.ok("completion", "zsh").out)
        self.assertEqual(beside("fish", "sluice.fish").read_bytes(), self.ok("completion", "fish").out)


class Manual(unittest.TestCase):
    def test_every_page_is_sound_troff(self):
        pages = sorted(beside("man1").glob("*.1"))
        self.assertIn("sluice-produce.1", [page.name for page in pages])
        if not shutil.which("groff"):
            self.skipTest("groff is not installed")
        for page in pages:
            done = subprocess.run(["groff", "-man", "-ww", "-Tutf8", str(page)], capture_output=True, timeout=60)
            self.assertEqual((done.returncode, done.stderr), (0, b""), page)
            self.assertIn("sluice", done.stdout.decode())

    def test_only_flags_that_take_a_value_show_one(self):
        page = pathlib.Path(os.environ["SLUICED"]).with_name("sluiced.8").read_text()
        for flag, follows in (("help", "\n"), ("version", "\n"), ("config", r" \fIVALUE\fR"), ("set", r" \fIVALUE\fR")):
            self.assertIn(rf"\fB\-\-{flag}\fR{follows}", page)
