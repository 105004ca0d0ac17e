"""The histories of the soak's clients, and the promises that they must keep. A broken promise raises AssertionError.

A writer sends rising numbers, and enters each outcome into its `Sent`. A number without an outcome may be stored or not.
Each reader of these numbers has a `Received`. Threads may share the objects.
"""
import threading


class Sent:
    def __init__(self):
        self.count, self.acknowledged, self.refused = 0, set(), set()

    def take(self, count=1):
        """Returns the next numbers."""
        self.count += count
        return range(self.count - count, self.count)


class Received:
    """A record's place is its partition and offset. A reader may get a record again, but never a number in two places.

    With `once` it may not get anything again, and with `lossy` it may miss records.
    With `stride` the numbers of a partition rise by that much, so a gap shows at once, while the nodes still have its records.
    """

    def __init__(self, name, sent, once=False, lossy=False, ordered=True, stride=None):
        self.name, self.sent, self.once, self.lossy, self.ordered, self.stride = name, sent, once, lossy, ordered, stride
        self.places, self.numbers, self.newest, self.confirmed = {}, {}, {}, set()
        self.lock = threading.Lock()

    def add(self, number, place=None):
        with self.lock:
            assert 0 <= number < self.sent.count, f"{self.name} has got {number}, which nobody has sent"
            assert number not in self.confirmed, f"{self.name} has got {number} again, although it was confirmed as done"
            if number in self.places:
                assert self.places[number] == place, f"{self.name} has {number} twice, at {self.places[number]} and {place}"
                assert not self.once, f"{self.name} has got {number} twice"
                return
            self.places[number] = place
            if place is None:
                return
            assert self.numbers.setdefault(place, number) == number, f"{self.name} has both {self.numbers[place]} and {number} at {place}"
            partition, offset = place
            last = self.newest.get(partition, (-1, -1))
            assert not self.ordered or (offset > last[0] and number > last[1]), f"{self.name} has {number} at {place}, after {last[1]} at {last[0]}"
            assert not self.stride or number <= last[1] + self.stride, f"{self.name} has a gap between {last[1]} at {last[0]} and {number} at {place}"
            self.newest[partition] = offset, number

    def missing(self):
        with self.lock:
            doubted = self.sent.refused & self.places.keys()
            assert not doubted, f"{self.name} has got {sorted(doubted)[:10]}, although they were refused"
            return [] if self.lossy else sorted(self.sent.acknowledged - self.places.keys())

    def check_stored(self, stored):
        """`stored` has the numbers of a restored topic by their places. Retention may have removed the start of each partition."""
        first = {}
        for partition, offset in stored:
            first[partition] = min(offset, first.get(partition, offset))
        assert first.keys() >= self.newest.keys(), f"{self.name} has read partitions that are now empty"
        with self.lock:
            read = {place: number for place, number in self.numbers.items() if place[1] >= first[place[0]]}
        differences = sorted(set(read.items()) ^ set(stored.items()))
        assert not differences, f"{self.name} has read other records than are stored: {differences[:10]}"


class Register:
    """One writer stores rising numbers under one name. A read must return the last acknowledged one, or a later one."""

    def __init__(self, name):
        self.name, self.sent, self.certain = name, 0, 0

    def take(self):
        self.sent += 1
        return self.sent

    def acknowledge(self, number):
        self.certain = number

    def read(self, number):
        assert self.certain <= number <= self.sent, f"{self.name} has the value {number}, after {self.certain} was certain and {self.sent} was sent"
        self.certain = number
