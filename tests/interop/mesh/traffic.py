"""Calls without a break, and the account of them. Each failed call fails the test, unless a step excuses that very call."""
import collections
import contextlib
import dataclasses
import itertools
import math
import threading
import time

from broker import wait_until
from cli import LIMIT_S

HOLD_MS = 150  # A server holds each call so long. So every event meets calls that are under way.
SLOW_CALLS_A_SECOND = 20  # of all pairs together
CALLS_A_CONNECTION = 3


def weight(caller):
    """A call of curl costs two processes. So it is held longer, and counts as several."""
    return 3 if caller == "by-curl" else 1


@dataclasses.dataclass
class Call:
    id: str
    caller: str
    service: str
    began: float
    ended: float
    result: str
    excused: bool = False

    @property
    def instance(self):
        """The instance that has answered; None if the call has failed."""
        return self.result.split()[1] if self.result.startswith("ok ") else None

    @property
    def is_right(self):
        """The wanted service has answered, and knew its caller. It cannot know that without mutual TLS."""
        return self.instance and self.instance.rpartition("-")[0] == self.service and self.result.split()[2].rpartition("/user/")[2] == self.caller


class Traffic:
    """Each pair of a caller and a service has a thread."""

    def __init__(self, test):
        self.calls, self.threads, self.numbers = {}, {}, itertools.count()
        self.reconnects, self.is_slow, self.accepts = False, False, lambda call: call.is_right
        test.addCleanup(self.stop)

    def start(self, caller, service, channel):
        self.calls.setdefault((caller, service), [])
        self.threads[caller, service] = threading.Thread(target=self._call, args=((caller, service), channel), daemon=True)
        self.threads[caller, service].start()

    def stop(self, caller=None):
        for thread in [self.threads.pop(pair) for pair in list(self.threads) if caller in (None, pair[0])]:
            thread.join()

    def _call(self, pair, channel):
        calls, turn = self.calls[pair], list(self.calls).index(pair)
        while pair in self.threads:
            name, began = f"c{next(self.numbers)}", time.monotonic()
            hold_ms = max(HOLD_MS * weight(pair[0]), 1000 * len(self.calls) // SLOW_CALLS_A_SECOND if self.is_slow else 0)
            try:
                result = channel(f"{name} {hold_ms}")
            except Exception as error:
                result = f"failed in the test: {error!r}"
            calls.append(Call(name, *pair, began, time.monotonic(), result))
            if self.reconnects and (len(calls) + turn) % CALLS_A_CONNECTION == 0:
                channel.close()
            if not calls[-1].instance:
                time.sleep(hold_ms / 1000)
        channel.close()

    @contextlib.contextmanager
    def slowly(self, reconnects=False):
        """Long calls leave the CPU to starts and handshakes. With `reconnects`, the pairs take turns to make new channels."""
        self.is_slow, self.reconnects = True, reconnects
        yield
        self.is_slow = self.reconnects = False

    def until(self, holds, what):
        """Waits until each pair's calls from now on satisfy `holds`. Returns all these calls."""
        firsts = {pair: len(self.calls[pair]) + 1 for pair in self.threads}  # one call is under way
        waiting = set(firsts)

        def all_hold():
            waiting.difference_update([pair for pair in waiting if (calls := self.calls[pair][firsts[pair]:]) and holds(calls)])
            return not waiting
        try:
            wait_until(all_hold, what, LIMIT_S)
        except AssertionError as error:
            raise AssertionError("\n".join([str(error), *(f"{pair}: {self.calls[pair][-1:]}" for pair in sorted(waiting))])) from None
        return [call for pair, first in firsts.items() for call in self.calls[pair][first:]]

    def goes_on(self, count=3):
        return self.until(lambda calls: len(calls) * weight(calls[0].caller) >= count, f"each pair makes {count} calls")

    def settles(self, holds, what, count=8):
        """Waits until `count` calls in a row satisfy `holds`, for each pair."""
        def has_settled(calls):
            needed = math.ceil(count / weight(calls[0].caller))
            return len(calls) >= needed and all(map(holds, calls[-needed:]))
        self.until(has_settled, what)

    def failures(self):
        return [call for calls in self.calls.values() for call in list(calls) if not call.excused and not self.accepts(call)]

    def check(self, step, began):
        """Reports each failure once."""
        self.goes_on()
        by_pair = collections.defaultdict(list)
        for call in self.failures():
            call.excused = True
            by_pair[f"{call.caller} to {call.service}"].append(call)
        assert not by_pair, f"calls have failed in the step '{step}':" + "".join(
            f"\n  {pair}: {len(calls)} from {calls[0].began - began:.2f} s to {calls[-1].ended - began:.2f} s: {calls[0].result[:400]}"
            for pair, calls in by_pair.items())
