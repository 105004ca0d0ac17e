"""What all loads of the soak share, and the threads that run them."""
import contextlib
import random
import subprocess
import threading

import broker

PROGRESS_LIMIT_S = 180
DRAIN_LIMIT_S = 420  # a webhook's second retry comes after five minutes
PLACES = "%p %o %v\\n"


def value_of(number):
    return f"{number:<300}".encode()


def place_and_number(line):
    partition, offset, number = map(int, line.split())
    return (partition, offset), number


class Load:
    """One feature's clients. The constructor creates what they need, and starts the readers."""

    pause_s = 2.0  # between two steps

    def __init__(self, clients):
        self.clients, self.site, self.name = clients, clients.site, type(self).__name__
        self.steps, self.readers, self.topics, self.trouble = 0, [], {}, ""

    def step(self):
        """Does one piece of work, and returns whether it has succeeded."""
        raise NotImplementedError

    def is_idle(self):
        """After the last step: whether all writes have their outcome."""
        return True

    def keep_records(self):
        """Turns retention off, because it would delete the oldest records while `check_restored` reads them."""
        for topic in self.topics:
            self.site.must("topic", "set", topic, "retention.ms=-1", "--yes", user="operator")

    def check_restored(self):
        for topic, reader in self.topics.items():
            reader.check_stored(dict(map(place_and_number, self.site.must("consume", topic, "--format", PLACES).splitlines())))

    def add_reader(self, reader, topic=None):
        """With `topic`, the restored records must be those that the reader has had."""
        self.readers.append(reader)
        if topic:
            self.topics[topic] = reader
        return reader

    def call(self, *words, **options):
        """Returns the output of the command line, or None after a failure."""
        done = self.site.call(*words, **options)
        assert done.returncode not in (2, 77, 78) and done.returncode >= 0, f"sluice {words} has ended with {done.returncode}: {done.stderr.decode()}"
        if done.returncode != 0:
            self.trouble = done.stderr.decode()[-500:]
        return done.stdout if done.returncode == 0 else None

    def produce(self, sent, topic, *flags, count=20):
        """Its records have three keys."""
        numbers = sent.take(count)
        given = b"".join(b"%d:%s\n" % (number % 3, value_of(number)) for number in numbers)
        if self.call("produce", topic, "--key-delimiter", ":", *flags, given=given) is None:
            return False
        sent.acknowledged.update(numbers)
        return True

    def follow(self, words, take_line, program=None):
        """Runs the command line for the whole soak, and passes on each line of its output."""
        def read():
            with open(self.site.directory / f"{self.name}.log", "ab") as log:
                process = self.clients.spawn([program or self.site.program, *words], stdout=subprocess.PIPE, stderr=log)
            for line in process.stdout:
                take_line(line)
            assert self.clients.over.is_set(), f"sluice {words} has ended with {process.wait()}: {open(log.name).read()[-1000:]}"
        self.clients.in_background(self.name, read)

    def follow_topic(self, reader, topic, *flags, program=None):
        self.follow(["consume", topic, "--follow", "--format", PLACES, *flags], lambda line: reader.add(*reversed(place_and_number(line))), program)

    def any_gateway(self):
        """A load balancer would choose like this."""
        return random.choice([gateway for gateway in self.site.gateways if gateway.is_ready])


class Clients:
    """Runs each load on a thread of its own, and collects the broken promises."""

    def __init__(self, site):
        self.site, self.loads, self.problems, self.processes = site, {}, [], []
        self.over, self.running, self.stepping = threading.Event(), threading.Event(), set()
        self.running.set()

    def close(self):
        self.over.set()
        for process in self.processes:
            process.kill()

    def spawn(self, command, **streams):
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL, env=self.site.environment(), **streams)
        self.processes.append(process)
        return process

    def in_background(self, name, job):
        def guarded():
            try:
                job()
            except Exception as error:
                self.problems.append(f"{name}: {error!r}")
        threading.Thread(target=guarded, daemon=True).start()

    def add(self, *kinds):
        for kind in kinds:
            load = self.loads[kind] = kind(self)
            self.in_background(load.name, lambda load=load: self.keep_stepping(load))

    def keep_stepping(self, load):
        while not self.over.wait(load.pause_s * random.uniform(0.5, 1.5)):
            self.stepping.add(load)
            if self.running.is_set():
                load.steps += bool(load.step())
            self.stepping.discard(load)

    def until(self, lagging, what, limit_s):
        """Waits until `lagging()` is empty."""
        try:
            broker.wait_until(lambda: self.problems or not lagging(), what, limit_s, 0.2)
        except AssertionError as late:
            raise AssertionError(f"{late}: {lagging()}") from None
        assert not self.problems, self.problems

    def rest(self, seconds):
        self.over.wait(seconds)
        assert not self.problems, self.problems

    def continues(self):
        """Waits until each load has finished a step that began after this call, and each reader has got something new."""
        loads = list(self.loads.values())
        steps = {load: load.steps + (load in self.stepping) for load in loads}
        read = {reader: len(reader.places) for load in loads for reader in load.readers}
        self.until(lambda: [f"{load.name} ({load.trouble})" for load in loads if load.steps <= steps[load]]
                   + [reader.name for reader, count in read.items() if len(reader.places) == count], "all clients make progress", PROGRESS_LIMIT_S)

    @contextlib.contextmanager
    def drained(self):
        """In the block nothing is written, and the readers have all that was acknowledged."""
        self.running.clear()
        loads = list(self.loads.values())
        self.until(lambda: [load.name for load in loads if load in self.stepping or not load.is_idle()], "all writes end", PROGRESS_LIMIT_S)
        self.until(lambda: [f"{reader.name} lacks {len(lost)}, such as {lost[:5]}" for load in loads for reader in load.readers
                            if (lost := reader.missing())], "all that was acknowledged is read", DRAIN_LIMIT_S)
        yield
        self.running.set()

    def summary(self):
        return "\n".join(f"{load.name:20}{load.steps:8} steps" + "".join(f"; {reader.name} has {len(reader.places)}" for reader in load.readers)
                         for load in self.loads.values())
