"""Sends the same random conversations to nats-server and to a gateway, and compares what each connection gets after each command.

Three things may differ: the order among subscriptions, the chosen member of a queue group, and the headers after a status.
SLUICE_TEST_SEED repeats one conversation.
"""
import contextlib
import json
import os
import random
import socket

from broker import wait_until
from cli import LIMIT_S
from nats import sites
from nats.programs import nats_server

SEEDS, COMMANDS, CONNECTIONS = 60, 150, 3
WORDS = ("a", "a", "b", "b", "A", "a*", '{"c":1}', "é")
BODIES = ("", "x", "\r\n", "PING\r\n", "\0", "y" * 5000)
HEADERS = ("", "A: 1\r\n", "a:1\r\na:  2 \r\n", "Empty:\r\n")


class Speaker:
    """Invents the commands of one connection. The sid of a member of a queue group is GROUP/NUMBER."""

    def __init__(self, chance, nth):
        self.chance, self.inbox, self.sids = chance, f"_INBOX.of.speaker.{nth}", ["unknown"]
        self.options = {name: chance.random() < 0.7 for name in ("verbose", "pedantic", "echo", "headers", "no_responders")}
        self.options["no_responders"] &= self.options["headers"]

    def greeting(self):
        return f"CONNECT {json.dumps(self.options | {'protocol': 1})}\r\nSUB {self.inbox} inbox\r\n"

    def line(self, verb, *words):
        pick = self.chance.choice
        return pick((verb, verb.lower(), verb.title())) + "".join(pick((" ", "  ", "\t")) + str(word) for word in words if word != "") + "\r\n"

    def subject(self, *more):
        return ".".join(self.chance.choices(WORDS + more, k=self.chance.choice((1, 1, 2, 2, 3))))

    def subscribe(self):
        pattern = self.chance.choice((self.subject("*", "*"),) * 6 + (self.subject("*") + ".>",) * 2 + (">",))
        if self.options["no_responders"] and pattern.lstrip("*.") == ">":
            pattern = "a.>"  # nats-server gives a status to any one of the subscriptions that match the inbox
        group = self.chance.choice(("", "", "g", "h")) if self.options["headers"] else ""
        self.sids.append(f"{group}/{len(self.sids)}".lstrip("/"))
        return self.line("SUB", pattern, group, self.sids[-1])

    def subscribe_wrongly(self):
        return self.line("SUB", *self.chance.choice((("a..b", "x"), (".a", "x"), ("a.", "x"), (">.a", "x"), ("a", "inbox"))))

    def unsubscribe(self):
        sid = self.chance.choice(self.sids[-5:])
        return self.line("UNSUB", sid, "" if "/" in sid else self.chance.choice(("", 0, 1, 2, 5)))

    def publish(self):
        body, reply = self.chance.choice(BODIES), self.chance.choice(("", self.inbox))
        if self.options["headers"] and self.chance.random() < 0.5:
            head = f"NATS/1.0\r\n{self.chance.choice(HEADERS)}\r\n"
            return self.line("HPUB", self.subject(), reply, len(head), len(head + body)) + f"{head}{body}\r\n"
        return self.line("PUB", self.subject(), reply, len(body)) + f"{body}\r\n"

    def command(self):
        return self.chance.choices((self.subscribe, self.subscribe_wrongly, self.unsubscribe, self.publish), (5, 1, 5, 14))[0]()


class Side:
    """The connections to one server."""

    def __init__(self, stack, port):
        sockets = [stack.enter_context(socket.create_connection(("127.0.0.1", port), LIMIT_S)) for _ in range(CONNECTIONS)]
        self.files, self.greeted, self.got = [stack.enter_context(one.makefile("rwb")) for one in sockets], set(), []

    def read(self, nth):
        file = self.files[nth]
        file.write(b"PING\r\n")
        file.flush()
        while (words := file.readline().decode().split()) != ["PONG"]:
            assert words, f"connection {nth} has ended after {self.got}"
            if words[0] in ("MSG", "HMSG"):
                body, (sid, in_group, _) = file.read(int(words[-1]) + 2), words[2].partition("/")
                rest = "503" if body.startswith(b"NATS/1.0 503") else f"{words[3:]} {body!r}"
                self.got.append(f"{'group' if in_group else nth} {words[0]} {words[1]} {sid} {rest}")
            elif words[0] == "PING":
                file.write(b"PONG\r\n")
            elif words[0] != "INFO":
                self.got.append(f"{nth} {' '.join(words)}")

    def answers(self):
        for nth in self.greeted:
            self.read(nth)
        return sorted(self.got)

    def say(self, nth, command):
        self.got = []
        self.greeted.add(nth)
        self.files[nth].write(command.encode())
        self.read(nth)


class Conversations(sites.Sluice):
    needs = [nats_server]

    def converse(self, seed, original, ours):
        chance, history = random.Random(seed), []
        speakers = [Speaker(chance, nth) for nth in range(CONNECTIONS)]
        script = [(nth, speaker.greeting()) for nth, speaker in enumerate(speakers)]
        script += [(nth, speakers[nth].command()) for nth in chance.choices(range(CONNECTIONS), k=COMMANDS)]
        for nth, command in script:
            history.append(f"{nth} {command[:130]!r}")
            original.say(nth, command)
            ours.say(nth, command)
            wanted = original.answers()
            with contextlib.suppress(AssertionError):  # the comparison says more
                wait_until(lambda: len(ours.answers()) >= len(wanted), "a 503 comes from the broker, after the PONG", 5, 0.001)
            self.assertEqual(ours.answers(), wanted, "\n".join([f"SLUICE_TEST_SEED={seed}", *history]))
        for side in (original, ours):
            for nth, speaker in enumerate(speakers):
                side.say(nth, "".join(f"UNSUB {sid}\r\n" for sid in speaker.sids))

    def test_both_servers_answer_alike(self):
        ports = sites.start_nats_server(self), self.gateway("--nats", "127.0.0.1:0").ports["nats"]
        for seed in [int(os.environ["SLUICE_TEST_SEED"])] if "SLUICE_TEST_SEED" in os.environ else range(SEEDS):
            with contextlib.ExitStack() as stack:
                self.converse(seed, *(Side(stack, port) for port in ports))
