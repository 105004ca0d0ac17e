"""One scenario for the consumer groups of every client.

A member is a program that prints the partition and the offset of each record once it has processed it, and leaves its group at
SIGTERM. Each step counts the records that were processed again. A record that nobody processes within LIMIT_S is a failure.
An exact client commits before it gives up a partition. It may repeat nothing until somebody fails.
"""
import collections
import contextlib
import os
import re
import subprocess
import threading

import confluent_kafka
import kafka

import clients
from broker import wait_until

STEPS = ["members come and go", "all restart", "a member is killed", "the broker is killed", "positions are reset"]
TOPIC, GROUP, PARTITIONS = "orders", "billing", 4
LIMIT_S = 120
NOT_RUN = "not run"


class Inexact(AssertionError):
    """An exact client gave up a partition without a commit of all that it had processed."""


def positions(admin):
    """The committed offset of each partition, or 0 where there is none."""
    found = {key.partition: value.offset for key, value in admin.list_consumer_group_offsets(GROUP).items()}
    return [found.get(partition, 0) for partition in range(PARTITIONS)]


class Member:
    def __init__(self, trial, command):
        self.log = open(trial.node.directory / f"member-{len(trial.members)}", "wb")
        self.process = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=self.log, text=True)
        self.trial, self.count, self.first = trial, 0, {}
        self.thread = threading.Thread(target=self.take)
        self.thread.start()

    def take(self):
        for line in self.process.stdout:
            if not line.endswith("\n"):
                break  # it was killed while it wrote
            partition, offset = map(int, line.split())
            self.first.setdefault(partition, offset)
            self.count += 1
            self.trial.processed(partition, offset)

    def end(self, kill=False):
        (self.process.kill if kill else self.process.terminate)()
        try:
            self.process.wait(LIMIT_S)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()
            raise AssertionError("a member does not end at SIGTERM") from None
        finally:
            self.thread.join()
            self.log.close()


class Trial:
    """`command(address, group, topic)` starts a member."""

    def __init__(self, node, command, exact):
        self.node, self.command, self.members = node, command, []
        self.lock, self.seen = threading.Lock(), [collections.Counter() for _ in range(PARTITIONS)]
        self.done, self.ends = [0] * PARTITIONS, [0] * PARTITIONS
        self.repeated, self.over, self.exact, self.error = 0, False, exact, None
        self.missed_session = False  # the broker has removed a member, before the trial has killed any

    def processed(self, partition, offset):
        with self.lock:
            seen = self.seen[partition]
            seen[offset] += 1
            self.repeated += seen[offset] > 1
            while seen[self.done[partition]]:
                self.done[partition] += 1

    def produce(self):
        """A few hundred records a second, also while the broker is away."""
        producer = confluent_kafka.Producer(clients.common(self.node) | {"linger.ms": 1, "enable.idempotence": True})

        def delivered(error, message):
            if error is None:
                self.ends[message.partition()] = message.offset() + 1

        nth = 0
        while not self.over:
            producer.produce(TOPIC, b"%d" % nth, partition=nth % PARTITIONS, on_delivery=delivered)
            producer.poll(0.004)
            nth += 1
        producer.flush(LIMIT_S)

    def start(self):
        self.members.append(Member(self, self.command(self.node.address, GROUP, TOPIC)))
        return self.members[-1]

    def reading(self, *members):
        """Waits until each of them has processed something new, and until each partition is processed beyond its present end."""
        ends, counts = [max(pair) + 1 for pair in zip(self.ends, self.done)], [member.count for member in members]

        def all_read():
            gone = [member for member in members if member.process.poll() is not None]
            if gone:
                raise AssertionError(f"a member ended with status {gone[0].process.returncode}")
            return (all(done >= end for done, end in zip(self.done, ends)) and
                    all(member.count > count for member, count in zip(members, counts)))
        wait_until(all_read, f"all records up to {ends} are processed, and not only those up to {self.done}", LIMIT_S)

    def ask(self, question, what):
        """Waits until `question(admin client)` is true, and returns its value."""
        def connect():
            # The client gives its handshake only 2 s, which a busy machine can miss.
            with contextlib.suppress(kafka.errors.KafkaError):
                return kafka.KafkaAdminClient(bootstrap_servers=self.node.address)

        def answer():
            with contextlib.suppress(kafka.errors.GroupLoadInProgressError, kafka.errors.GroupCoordinatorNotAvailableError):
                return question(admin)
        with contextlib.closing(wait_until(connect, "an admin client connects", LIMIT_S)) as admin:
            return wait_until(answer, what, LIMIT_S)

    def await_empty(self):
        """A member may end without leaving. It then stays in the group until its session is over."""
        self.ask(lambda admin: admin.describe_consumer_groups([GROUP])[0].state == "Empty", "the group is empty")

    def check_repeats(self):
        if self.repeated and self.exact:
            raise Inexact(f"{self.repeated} records were repeated, although nobody failed")

    def check_lag(self, done, exact):
        """The lag of the empty group must cover the records from `done` on. If `exact`, it may cover no others."""
        wait_until(lambda: all(end > at for end, at in zip(self.ends, done)), "records wait in each partition", LIMIT_S)
        committed = self.ask(positions, "the group has positions")
        for partition in range(PARTITIONS):
            _, end = clients.watermarks(self.node, TOPIC, partition)
            lag, waiting = end - committed[partition], end - done[partition]
            problem = f"partition {partition} has a lag of {lag}, and {waiting} records wait"
            if not 0 < waiting <= lag:
                raise AssertionError(problem)
            if exact and lag != waiting:
                raise Inexact(problem)

    def steps(self):
        """Goes from one step to the next; each `yield` ends one."""
        first = self.start()
        self.reading(first)
        for _ in range(2):
            second = self.start()
            self.reading(first, second)
            second.end()
            self.reading(first)
        self.check_repeats()
        yield
        first.end()
        self.await_empty()
        self.check_lag(self.done, self.exact)
        first = self.start()
        self.reading(first)
        self.check_repeats()
        yield
        second = self.start()
        self.reading(first, second)
        second.end(kill=True)
        self.reading(first)
        yield
        self.node.kill()
        self.node.start()
        self.reading(first)
        done = list(self.done)
        self.ask(lambda admin: all(at >= least for at, least in zip(positions(admin), done)), "the member commits again")
        yield
        first.end()
        self.await_empty()
        tool = os.path.join(os.path.dirname(os.environ["SLUICED"]), "sluice")
        subprocess.run([tool, "--server", f"127.0.0.1:{self.node.native_port}", "group", "reset", GROUP, "--to", "start"], check=True,
                       stdout=subprocess.DEVNULL)
        self.check_lag([0] * PARTITIONS, exact=True)
        first = self.start()
        wait_until(lambda: len(first.first) == PARTITIONS, "a member reads every partition again", LIMIT_S)
        if set(first.first.values()) != {0}:
            raise AssertionError(f"after a reset to the start, a member begins at {first.first}")
        first.end(kill=True)
        self.repeated = 0  # the reset asked for these
        yield

    def run(self):
        """{step: the number of repeated records, or a reason}"""
        clients.create_topic(self.node, TOPIC, PARTITIONS)
        producer = threading.Thread(target=self.produce)
        producer.start()
        results: dict = dict.fromkeys(STEPS, NOT_RUN)
        steps = self.steps()
        try:
            for step in STEPS:
                self.repeated = 0
                try:
                    next(steps)
                    results[step] = self.repeated
                except (AssertionError, subprocess.CalledProcessError, kafka.errors.KafkaError, confluent_kafka.KafkaException) as error:
                    results[step], self.error = f"failed: {error}", error
                    self.missed_session = step in STEPS[:2] and bool(self.node.log_lines("members did not answer in time"))
                    break
        finally:
            self.over = True
            producer.join()
            for member in self.members:
                if member.process.poll() is None:
                    member.end(kill=True)
        return results


def table(results):
    """A row for each client: {title: results}."""
    lines = ["| client | " + " | ".join(STEPS) + " |", "|---|" + "---:|" * len(STEPS)]
    for title, steps in results.items():
        cells = [str(steps[step]).split(":")[0] for step in STEPS]  # a failure's reason is printed, and has no room here
        lines.append(f"| {title} | " + " | ".join(cells) + " |")
    return "\n".join(lines)


def with_results(page, results):
    """The page with these results in its table. The rows of other clients stay."""
    before, old, after = re.fullmatch(r"(.*<!-- members -->\n)(.*)(<!-- end members -->.*)", page, re.DOTALL).groups()
    rows = [[cell.strip() for cell in line.strip("|").split("|")] for line in old.splitlines()]
    kept = {title: dict.fromkeys(STEPS, NOT_RUN) | dict(zip(rows[0][1:], cells)) for title, *cells in rows[2:]}
    return before + table(dict(sorted((kept | results).items(), key=lambda row: row[0].casefold()))) + "\n" + after


def said_by(trial):
    """The end of what the members wrote to stderr."""
    texts = [(trial.node.directory / f"member-{nth}").read_text(errors="replace") for nth in range(len(trial.members))]
    return "\n".join(text[-1000:] for text in texts if text)
