"""A well-behaved client that records how it is served while others misbehave: `witness.py PORT TOPIC PARTITION`. With
`witness.py --disk DIRECTORY` it measures the disk alone at the same time.

It runs in its own process, so that the work of the test costs it only the machine's time. On one connection, it writes
a record of 1 KiB with acks=all, reads it back, and repeats that. A wrong reply, an error or a lost connection ends it.
For the disk, it overwrites a block durably and past the page cache, as the journal does, and does not use the broker.
`phase NAME` on stdin begins a phase. At the end of stdin it prints the results as JSON on stdout:
{"error": text or null, "phases": {NAME: {"produce_us": [...], "fetch_us": [...]}}, "offsets": [first, last]},
or {"disk_us": [...]} in a phase. Each line `served N` means that N rounds have been answered so far.
"""
import json
import mmap
import os
import pathlib
import select
import subprocess
import sys
import time

import wire
from wire import Connection

RECORD_BYTES = 1024
REPORT_EVERY_S = 0.05
DISK_PAUSE_S = 0.002  # a pause between two writes, so that they cause no load themselves
DISK_BLOCK, DISK_BLOCKS = 4096, 256


class Witness:
    """The witness process, as a test uses it. Owner: the test; call end() before the broker ends."""

    def __init__(self, *arguments):
        """The arguments are (port, topic, partition) or ("--disk", directory)."""
        self.process = subprocess.Popen([sys.executable, __file__, *map(str, arguments)],
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        env=os.environ | {"PYTHONDONTWRITEBYTECODE": "1"})
        self.buffer, self.served, self.told = b"", 0, None

    def phase(self, name):
        try:
            self.process.stdin.write(f"phase {name}\n".encode())
            self.process.stdin.flush()
        except BrokenPipeError:
            while self.read(60):  # the process has ended, and printed the reason
                pass
            raise

    def read(self, limit_s):
        """Reads the process's output for up to `limit_s`. Returns False if there was none."""
        readable, _, _ = select.select([self.process.stdout], [], [], limit_s)
        if not readable:
            return False
        more = os.read(self.process.stdout.fileno(), 1 << 16)
        *lines, self.buffer = (self.buffer + more).split(b"\n")
        for line in lines:
            if line.startswith(b"served "):
                self.served = int(line[7:])
            elif line:
                self.told = json.loads(line)
        if not more or self.told:
            error = self.told["error"] if self.told else f"it ended with {self.process.wait()}"
            if error:
                raise AssertionError(f"the client that behaves: {error}")
        return bool(more)

    def serves(self, rounds, what, limit_s=60):
        """Waits until `rounds` more rounds were answered. This shows progress, whatever the speed of the machine."""
        while self.read(0):
            pass
        goal, deadline = self.served + rounds, time.monotonic() + limit_s
        while self.served < goal:
            if time.monotonic() > deadline:
                raise AssertionError(f"{what}: {rounds - (goal - self.served)} of {rounds} rounds answered in {limit_s} s")
            self.read(0.2)

    def end(self):
        """Ends the process and returns its results."""
        if self.process.poll() is None:
            self.process.stdin.close()
            deadline = time.monotonic() + 60
            while self.told is None and time.monotonic() < deadline:
                self.read(1)
        self.process.kill()
        self.process.wait()
        self.process.stdout.close()
        if self.told is None:
            raise AssertionError("the client that behaves gave no account")
        return self.told

    def end_after_kill(self):
        """Returns the results after the broker was killed."""
        while self.told is None:
            try:
                self.read(1)
            except AssertionError:
                if self.told is None:
                    raise
        return self.end()

    def kill(self):
        if self.process.poll() is None:
            self.process.kill()
        self.process.wait()


def percentile(values, share):
    return sorted(values)[min(len(values) - 1, int(len(values) * share))] if values else 0


def one_round(connection, topic, partition, number):
    """Writes record `number` and reads it back. Returns (offset, µs to write, µs to read)."""
    value = b"%d " % number
    value += b"." * (RECORD_BYTES - len(value))
    batch = wire.record_batch([value])
    began = time.monotonic_ns()
    connection.send(wire.produce_v3(topic, partition, batch))
    error, offset = wire.produced(connection.reply()[1])
    written = time.monotonic_ns()
    if error:
        raise AssertionError(f"produce of record {number}: error {error}")
    connection.send(wire.fetch(0, -1, [(topic, partition, offset)], wait_ms=1000))
    got = wire.fetched(connection.reply()[1], 11).partitions[topic, partition]
    read = time.monotonic_ns()
    if got.error or value not in got.records:
        raise AssertionError(f"fetch of record {number} at {offset}: error {got.error}, {len(got.records)} bytes")
    return offset, (written - began) // 1000, (read - written) // 1000


class Rounds:
    """The measurements by phase, as stdin names them, and the number of finished rounds."""

    def __init__(self):
        self.phases, self.phase, self.count, self.next_report, self.waiting = {}, "warm", 0, 0.0, b""

    def go_on(self):
        """Returns False when stdin has ended."""
        if time.monotonic() >= self.next_report:
            self.next_report = time.monotonic() + REPORT_EVERY_S
            print(f"served {self.count}", flush=True)
        if not select.select([sys.stdin], [], [], 0)[0]:
            return True
        more = os.read(sys.stdin.fileno(), 4096)
        *lines, self.waiting = (self.waiting + more).split(b"\n")
        for line in lines:
            self.phase = line.decode().removeprefix("phase ")
        return bool(more)

    def add(self, **took_us):
        self.count += 1
        into = self.phases.setdefault(self.phase, {what: [] for what in took_us})
        for what, took in took_us.items():
            into[what].append(took)


def ask_broker(rounds, port, topic, partition):
    """Runs until stdin ends. Returns the (first, last) offset, and the error if it stopped earlier, otherwise None."""
    first = last = None
    try:
        connection = Connection(type("Address", (), {"port": port}), limit_s=120)
        while rounds.go_on():
            offset, produce_us, fetch_us = one_round(connection, topic, partition, rounds.count)
            if last is not None and offset != last + 1:
                raise AssertionError(f"record {rounds.count} was written at {offset}, the one before at {last}")
            first, last = offset if first is None else first, offset
            rounds.add(produce_us=produce_us, fetch_us=fetch_us)
    except (OSError, AssertionError, KeyError) as raised:
        return (first, last), f"{type(raised).__name__}: {raised} (phase {rounds.phase}, record {rounds.count})"
    return (first, last), None


def ask_disk(rounds, directory):
    """Runs until stdin ends."""
    block = mmap.mmap(-1, DISK_BLOCK)  # aligned for direct writes
    path = pathlib.Path(directory) / "floor"
    try:
        file = os.open(path, os.O_CREAT | os.O_RDWR | os.O_DIRECT, 0o600)
    except OSError:
        file = os.open(path, os.O_CREAT | os.O_RDWR, 0o600)  # the file system has no direct writes
    for nth in range(DISK_BLOCKS):
        os.pwritev(file, [block], nth * DISK_BLOCK)
    os.fsync(file)
    while rounds.go_on():
        began = time.monotonic_ns()
        os.pwritev(file, [block], rounds.count % DISK_BLOCKS * DISK_BLOCK, os.RWF_DSYNC)
        rounds.add(disk_us=(time.monotonic_ns() - began) // 1000)
        time.sleep(DISK_PAUSE_S)


def main():
    rounds, offsets, error = Rounds(), (None, None), None
    if sys.argv[1] == "--disk":
        ask_disk(rounds, sys.argv[2])
    else:
        offsets, error = ask_broker(rounds, int(sys.argv[1]), sys.argv[2], int(sys.argv[3]))
    print(json.dumps({"error": error, "phases": rounds.phases, "offsets": offsets}), flush=True)


if __name__ == "__main__":
    sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent))
    main()
