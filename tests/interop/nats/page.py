"""Runs the commands and the four programs of docs/develop/languages.md as they stand there."""
import shlex
import urllib.parse

from broker import wait_until
from gateways import Gateway, GuardedGatewayTest
from nats import sites
from nats.peers import Program
from nats.programs import FIRST, blocks


class Steps:
    needs = list(FIRST.values())

    def follow(self, lines):
        for line in lines:
            program, _, words = line.partition(" ")
            if program == "sluice":
                words, _, file = words.partition(" > ")
                (self.scratch / (file or "output")).write_bytes(self.local(words).out)
            else:
                before = ["env", "-C", self.scratch, f"SLUICE_BROKER={self.line}"]
                self.gateways.append(Gateway(self, shlex.split(words), self.scratch / "gateway.log", before))
                self.assertIn(b"sluice-gateway ready", self.gateways[-1].process.stdout.readline())

    def run_programs(self, line, **environment):
        command, reply = blocks("text")[0].splitlines()
        for seq, first in enumerate(FIRST.values(), 1):
            program = Program(self, first(), **environment)
            program.await_lines("live: orders.17.seen", f"stored: {seq}", "job: hello")
            self.assertEqual(self.ok(*command.split()[2:], SLUICE_BROKER=line).lines(), [reply])
            self.await_counts("mailer", done=seq)
            program.kill()
            wait_until(lambda: self.run_cli(*command.split()[2:], SLUICE_BROKER=line).status == 3, "nobody serves the subject")


class QuickOpen(Steps, sites.Sluice):
    def test_first_programs(self):
        self.follow(blocks("sh")[0].splitlines())
        self.run_programs(self.line)


class QuickGuarded(Steps, sites.Sluice):
    BROKER = GuardedGatewayTest.BROKER

    def test_logins_and_rights(self):
        first, logins = map(str.splitlines, blocks("sh"))
        self.follow(first[:-1] + logins)
        line = (self.scratch / "shop.line").read_text().strip()
        self.run_programs(line, NATS_TOKEN=urllib.parse.urlsplit(line).password)
