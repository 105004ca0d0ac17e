"""The queue `mailer` on the topic `mail`, through the command line."""
from broker import wait_until
from cli import CliTest

WORK = ("work", "mail", "--queue", "mailer")
STATES = ("ready", "running", "waiting", "blocked", "dead")


class QueueTest(CliTest):
    def queue(self, *settings, jobs=()):
        self.ok("produce", "mail", "--create", given="".join(f"{job}\n" for job in jobs).encode())
        self.ok("queue", "create", "mailer", "--topic", "mail", *settings)

    def drain(self, script, *flags):
        """Runs the shell's script for each job, until no job is ready."""
        return self.ok(*WORK, "--until-empty", *flags, "--", "sh", "-c", script)

    def worker(self, script, *flags):
        return self.start(*WORK, *flags, "--", "sh", "-c", script)

    def described(self):
        return self.ok("queue", "describe", "mailer", "--output", "json").json()

    def counts(self):
        """Returns the counts that are not 0. Each job is in exactly one of them."""
        told = self.described()
        return {name: told[name] for name in (*STATES, "done", "purged", "expired", "lost") if told[name]}

    def await_counts(self, **counts):
        wait_until(lambda: self.counts() == counts, f"the jobs are {counts}")

    def jobs(self, *flags):
        return self.ok("queue", "peek", "mailer", *flags, "--output", "json").json()

    def cause(self, code):
        """Waits until `queue describe` has this cause, and returns its text and advice."""
        found = wait_until(lambda: [one for one in self.described()["causes"] if one["code"] == code], f"the cause {code}")[0]
        return f"{found['text']} {found['advice']}"
