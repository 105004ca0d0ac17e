"""The soak's loads of the platform: configuration, locks, requests, objects, permissions, and an operator who watches."""
import itertools
import json
import random
import subprocess

from ledger import Register
from loads import Load


class Configuration(Load):
    def __init__(self, clients):
        super().__init__(clients)
        self.register = Register("the setting")
        self.site.must("config", "set", "counter=0", "--service", "soak")

    def read(self):
        printed = self.call("config", "get", "counter", "--service", "soak")
        if printed is not None:
            self.register.read(int(printed))
        return printed is not None

    def step(self):
        number = self.register.take()
        if self.call("config", "set", f"counter={number}", "--service", "soak") is None:
            return False
        self.register.acknowledge(number)
        return self.read()

    def check_restored(self):
        assert self.read(), self.trouble


class Locks(Load):
    """Two programs compete. Each holder's fencing number must be above those of all that have ended before it began."""

    pause_s = 4

    def __init__(self, clients):
        super().__init__(clients)
        self.highest = 0

    def step(self):
        command = [self.site.program, "--timeout", "10", "lock", "soak/lock", "--wait", "20", "--", "printenv", "SLUICE_LOCK_FENCE"]
        holders = [subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, env=self.site.environment()) for _ in range(2)]
        printed, said = zip(*(holder.communicate(timeout=120) for holder in holders))
        fences, self.trouble = [int(one) for one in printed if one], str(said)
        assert len(set(fences)) == len(fences) and all(fence > self.highest for fence in fences), f"the fences {fences} follow {self.highest}"
        self.highest = max([self.highest, *fences])
        return bool(fences)


class Requests(Load):
    def __init__(self, clients):
        super().__init__(clients)
        self.numbers = itertools.count()
        self.follow(["reply", "soak.echo", "--echo", "--register"], lambda line: None)

    def step(self):
        body = f"question {next(self.numbers)}"
        reply = self.call("request", "soak.echo", body)
        assert reply is None or reply.decode().strip() == body, f"'{body}' has got the reply {reply}"
        return reply is not None


class Objects(Load):
    """An object's number decides all its bytes, so a mixture of two versions shows."""

    pause_s = 4

    def __init__(self, clients):
        super().__init__(clients)
        self.register = Register("the object")
        self.site.must("bucket", "create", "soak", "--max-size", "256MiB")

    @staticmethod
    def content(number):
        return b"%10d" % number + random.Random(number).randbytes(100_000)

    def read(self):
        if (content := self.call("object", "get", "soak/file")) is None:
            return False
        assert content == self.content(int(content[:10])), "the object is not whole"
        self.register.read(int(content[:10]))
        return True

    def step(self):
        number = self.register.take()
        if self.call("object", "put", "soak/file", "-", "--quiet", given=self.content(number)) is None:
            return False
        self.register.acknowledge(number)
        if number % 10 == 0:
            self.call("object", "collect", "soak", "--now")
        return self.read()

    def check_restored(self):
        assert self.read(), self.trouble


class Permissions(Load):
    """A user gets a permission and loses it again. A node may serve by its old rules until it has the change, or notices that it is cut off."""

    pause_s = 5

    def __init__(self, clients):
        super().__init__(clients)
        self.site.must("topic", "create", "soak.secret")
        self.site.lines["guest"] = self.site.must("auth", "user", "add", "guest", user="operator").strip()

    def becomes(self, subcommand, status):
        if self.call("auth", subcommand, "guest", "--describe", "soak.secret", "--consume", "soak.secret", user="operator") is None:
            return False
        self.clients.until(lambda: self.site.call("consume", "soak.secret", user="guest").returncode != status, f"`auth {subcommand}` holds", 120)
        return True

    def step(self):
        return self.becomes("allow", 0) and self.becomes("forget", 78)


class Operator(Load):
    """Asks for the views that a person or a monitor would. The status must never report lost or damaged data."""

    pause_s = 3
    VIEWS = ("topic list", "group list", "queue list", "service list", "client list", "transaction list", "gateway status", "auth status",
             "mesh status", "changes --since 1m", "export --owner soak")
    LOSSES = ("lost", "damage", "corrupt", "missed", "skipped")

    def __init__(self, clients):
        super().__init__(clients)
        self.views = itertools.cycle(self.VIEWS)

    def step(self):
        self.call(*next(self.views).split(), user="operator")
        printed = self.site.call("status", "-o", "json", user="operator").stdout
        losses = [problem for problem in json.loads(printed or "{}").get("problems", []) if any(word in problem["code"] for word in self.LOSSES)]
        assert not losses, losses
        return bool(printed)
