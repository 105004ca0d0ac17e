"""Drives the programs of the clients. A peer gets `SERVERS USER SECRET` as arguments, and `VERB SUBJECT BODY` on each line of its input.

It answers `= RESULT` or `= failed REASON`. The frameworks have only the first four verbs.

    listen    prints `heard BODY COLOUR` for each message
    publish   sends the body with the colour `red`
    serve     answers `re:BODY` as the service of this name; the body `bad` gets the error 400
    request   gives the reply, the error's code, or `nobody`
    store     gives the acknowledgement's `seq`
    work      prints `job BODY ATTEMPT`. It rejects `bad`, delays `later` by an hour, retries `again` once, and keeps `hold` once
"""
import os
import subprocess
import threading

from cli import LIMIT_S
from nats.programs import CLIENTS, FRAMEWORKS

PEERS = CLIENTS | FRAMEWORKS


class Program:
    """It ends with the test. `results` has its answers to commands, and `lines` the rest of its output."""

    def __init__(self, test, command, **environment):
        self.process = test.enterContext(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                                          text=True, env=os.environ | environment, cwd=test.scratch))
        self.lines, self.results, self.has_ended, self.changed = [], [], False, threading.Condition()
        self.reader = threading.Thread(target=self._read)
        self.reader.start()
        test.addCleanup(self.kill)

    def _read(self):
        while not self.has_ended:
            line = self.process.stdout.readline()
            with self.changed:
                self.has_ended = not line
                (self.results if line.startswith("= ") else self.lines).append(line.removeprefix("= ").rstrip())
                self.changed.notify_all()

    def kill(self):
        self.process.kill()
        self.reader.join()

    def wait(self, condition, what):
        with self.changed:
            self.changed.wait_for(lambda: condition() or self.has_ended, LIMIT_S)
            assert condition(), "\n".join([f"{self.process.args} did not give {what}:", *self.lines[-25:]])

    def await_lines(self, *lines):
        self.wait(lambda: set(lines) <= set(self.lines), lines)

    def said(self, word):
        return [line for line in self.lines if line.startswith(word)]

    def ask(self, verb, subject, body=""):
        print(verb, subject, body, file=self.process.stdin, flush=True)
        self.wait(lambda: self.results, f"an answer to {verb} {subject}")
        return self.results.pop()

    def do(self, *command):
        result = self.ask(*command)
        assert result == "ok", (command, result, self.lines[-25:])


class Pair:
    """Two peers of one client, as different users. Each prefers another port of the site."""

    def __init__(self, site, name):
        def start(user, ports):
            return Program(site, [*PEERS[name](), ",".join(f"nats://127.0.0.1:{port}" for port in ports), *site.logins.get(user, ("", ""))])
        self.name, self.server, self.caller = name, start("server", site.ports), start("caller", site.ports[::-1])
        self.server.do("listen", f"{name}.*.seen")
        self.server.do("serve", f"{name}.call", name)

    def call(self, body):
        return self.caller.ask("request", f"{self.name}.call", body)

    def works(self, word):
        """Sends a live message and a request. Tells whether both kinds have arrived with this word."""
        self.caller.ask("publish", f"{self.name}.{word}.seen", word)
        return self.call(word) == f"re:{word}" and f"heard {word} red" in self.server.lines
