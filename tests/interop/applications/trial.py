"""The scenario of all applications that process records.

The input has the values 1, 2, 3 and so on for each key. The value 0 deletes the key's state, and 1 follows. An application
copies its input, or counts the records of each key. So its output must equal its input in both cases.

An application without transactions may see a record again. It counts only the value that follows its count, so a lost record
or a lost state stops that count for ever.
"""
import collections
import shutil
import threading
import time

from .topics import LIMIT_S

INPUT, OUTPUT, LATEST = "orders", "totals", "latest"
BUSY_KEYS = ("apple", "pear", "plum", "fig")
ROUND_S = 0.25


def by_key(records):
    values = collections.defaultdict(list)
    for record in records:
        values[record.key].append(int(record.value or 0))
    return values


def last_values(values):
    return {key: each[-1] for key, each in values.items()}


def producing(topics, *names):
    """A writer for a Feed. Its records have one time, so they fall into one window."""
    producer, now_ms = topics.producer({"message.timeout.ms": 10 * LIMIT_S * 1000}), int(time.time() * 1000)

    def write(key, value):
        for name in names:
            producer.produce(name, str(value), key, timestamp=now_ms)
        producer.poll(0)
    return write


class Feed:
    """Writes the input until finish(). Two keys come only at its start and its end: compaction must keep one, and not bring the other back."""

    def __init__(self, site, write):
        self.write, self.sent, self.round, self.ending = write, collections.defaultdict(list), 0, threading.Event()
        self.send("quiet", 1, 2, 3)
        self.send("deleted", 1, 2, 0)
        self.thread = threading.Thread(target=self.run)
        self.thread.start()
        site.ends.callback(self.stop)

    def send(self, key, *values):
        for value in values:
            self.write(key, value)
            self.sent[key].append(value)

    def run(self):
        while not self.ending.wait(ROUND_S):
            self.round += 1
            for key in BUSY_KEYS:
                self.send(key, self.round)

    def stop(self):
        self.ending.set()
        self.thread.join()

    def finish(self):
        self.stop()
        self.send("quiet", 4)
        self.send("deleted", 1)
        for key in BUSY_KEYS:
            self.send(key, self.round + 1)


class Trial:
    def __init__(self, site, command, write, output=OUTPUT):
        """`command()` gives the words that start the application. Its local state is in the site's folder `state`."""
        self.site, self.command, self.output = site, command, output
        self.feed = Feed(site, write)
        self.start()

    def start(self):
        self.site.start("application", *self.command())

    def values(self, topic):
        return by_key(self.site.topics.read(topic))

    def continues(self, when):
        """Waits for the results of input that is written after this call."""
        def has_passed():
            values = self.values(self.output)
            return all(max(values[key], default=0) > present for key in BUSY_KEYS)
        present = self.feed.round
        self.site.until(has_passed, f"the application works {when}")

    def survive(self, busy, quiet=()):
        """Takes the compacted topics. Passes over the busy ones also run during the kills."""
        self.continues("after its start")
        self.site.hasten_compaction(*busy)
        self.continues("before its kill")
        self.site.kill("application")
        self.start()
        self.continues("after its kill")
        self.site.kill_each_node(self.continues)
        self.site.compact(*busy, *quiet)
        self.site.kill("application")
        shutil.rmtree(self.site.directory / "state", ignore_errors=True)
        self.start()
        self.continues("without its local state")
        self.feed.finish()

    def check(self, topic, view):
        """The view of the topic's values must become that of the input."""
        expected = view(self.feed.sent)
        try:
            self.site.until(lambda: view(self.values(topic)) == expected, f"{topic} has the right results")
        except AssertionError as error:
            wrong = {key: (got, expected.get(key)) for key, got in view(self.values(topic)).items() if got != expected.get(key)}
            raise AssertionError(f"{error}; (got, expected) by key: {str(wrong)[:4000]}") from error

    def check_last_values(self, topic):
        self.check(topic, last_values)

    def check_output(self, topic, exact):
        """Without transactions, values may come again. None may be missing."""
        self.check(topic, dict if exact else lambda values: {key: (set(each), each[-1]) for key, each in values.items()})
