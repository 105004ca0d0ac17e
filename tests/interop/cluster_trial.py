"""One scenario for the failures of a cluster, for every client. Several clients go through it at once.

Each client is a service with a producer and a group of two, over TLS with a login (access_programs.py). It starts with the
address of one node. Each failure strikes all three nodes in turn, so it meets the leaders and the coordinator. During
each failure the service must get new records acknowledged in every partition, and consume all that were acknowledged.
cluster_platform.py has other services for the same scenario.
"""
import collections
import contextlib
import itertools

from access_clients import Login
from access_pages import with_block
from access_programs import Program
from access_trial import PASSED, step, user_name, wait_until
from cluster_site import LIMIT_S, NAMES, Site, as_router, output

GROWTH, KILLS, STOPS, CUTS, UPGRADE = STEPS = "one node grows to three", "kill -9", "stop and start", "cut off", "upgrade"
RECORDS = "records"
GUARDED = {"auth.new_directory": "guarded", "groups.session_timeout_ms": "10000"}
NOBODY_AWAY = None, None  # site.away has the step, and the node that fails in it
NOT_RUN = "not run"


def number_of(value):
    return int(value.rsplit("-", 1)[1])


class Service:
    def __init__(self, site, client, command, partitions=2):
        self.site, self.title, self.name, self.problem = site, client.title, user_name(client.title), None
        # This client fails if one member's partitions get different leaders (see the manual), so each member gets several.
        self.partitions = max(partitions, 4) if client.title.startswith("@platformatic") else partitions
        site.sluice("topic", "create", self.name, "--partitions", str(self.partitions))
        secret = site.secret(self.name, "--produce", self.name, "--consume", self.name)
        self.line = f"sluice://{self.name}:{secret}@{','.join(site.names)}?ca=file:{site.ca}"
        login = Login(f"{NAMES[0]}:9092", "SCRAM-SHA-512", self.name, secret, str(site.ca))
        if client.title.startswith(("KafkaJS", "kafka-go", "@platformatic")):  # they depend on their first addresses (see the manual)
            login = login._replace(address=",".join(f"{name}:9092" for name in NAMES))
        if client.title.startswith("Java 2"):  # later versions are idempotent by default
            client = client._replace(settings=lambda login, own=client.settings: own(login) | {"enable.idempotence": "true"})
        self.programs = [Program(site, client, command, login, roles=roles, topic=self.name, group=self.name, patience_s=LIMIT_S)
                         for roles in ("produce consume", "consume")]

    def continues(self):
        acknowledged = self.programs[0].acknowledged
        before = len(acknowledged) + 1  # one record may be from before the failure
        wait_until(lambda: len(acknowledged) >= before + self.partitions, "new records are acknowledged")
        wait_until(lambda: self.are_in_every_partition(set(acknowledged[before:])), "every partition has a new acknowledged record")
        due = set(acknowledged)
        wait_until(lambda: due <= self.consumed(), "all acknowledged records are consumed")

    def consumed(self):
        return self.programs[0].consumed | self.programs[1].consumed

    def are_in_every_partition(self, values):
        with contextlib.suppress(AssertionError):  # the command can fail while a node is away, or has not joined
            return sum(not values.isdisjoint(some) for some in self.read().values()) == self.partitions

    def read(self):
        """Returns the values of each partition that has any."""
        read = output(["env", f"SLUICE_BROKER={self.line}", self.site.program, "consume", self.name, "--format", r"%p %v\n"])
        partitions = collections.defaultdict(list)
        for partition, value in map(str.split, read.splitlines()):
            partitions[partition].append(value)
        return partitions

    def said(self):
        lacking = sorted(set(self.programs[0].acknowledged) - self.consumed(), key=number_of)
        return "\n".join([f"--- not consumed: {len(lacking)}, first {lacking[:5]}", *(program.said() for program in self.programs)])

    def end(self):
        for program in self.programs:
            program.end()

    def stored(self):
        """Describes the topic's records, all of which must be there in their order."""
        acknowledged = set(self.programs[0].acknowledged)
        partitions = self.read()
        values = [value for some in partitions.values() for value in some]
        if not acknowledged <= set(values):
            raise AssertionError(f"acknowledged records are lost: {sorted(acknowledged - set(values))[:5]}")
        for partition, some in partitions.items():
            firsts = [value for value in dict.fromkeys(some) if value in acknowledged]
            for before, value in itertools.pairwise(firsts):
                if number_of(value) < number_of(before):
                    holders = sorted(name for name, held in partitions.items() if value in held)
                    raise AssertionError(f"partition {partition} has {value} behind {before}; the partitions {holders} have {value}")
        return "all, once" if len(values) == len(set(values)) else "all, some twice"


def grow(site, services):
    step(GROWTH, services)
    site.join()
    with site.drained(site.nodes[0]):  # a client whose leaders stay learns of new nodes only after minutes
        step(GROWTH, services)
    site.await_balance()


def step_during_fault(title, services):
    """A service that fails keeps the end of its log, because the later faults would push those lines out of the report."""
    going = [service for service in services if not service.problem]
    step(title, services)
    for service in going:
        if service.problem:
            service.problem = title, f"{service.problem[1]}\n{service.said()}\n--- at the end of the trial:"


def go_through(site, services, steps, victims):
    faults = {KILLS: site.killed, STOPS: site.stopped, CUTS: site.cut_off, UPGRADE: site.upgraded}
    results = {service.title: dict.fromkeys((*STEPS, RECORDS), NOT_RUN) for service in services}
    for title in steps:
        going = [service for service in services if not service.problem]
        if title == GROWTH:
            grow(site, services)
        for node in site.nodes[:victims] if title != GROWTH else []:
            with faults[title](node):
                site.away = title, node
                step_during_fault(title, services)
            site.away = NOBODY_AWAY
            site.await_balance()
        if title == UPGRADE:
            site.sluice("cluster", "upgrade", "--finish")
        step(title, services)
        for service in going:
            results[service.title][title] = "failed" if service.problem else PASSED
    return results


def run(makers, settings, steps=STEPS, victims=len(NAMES)):
    """Each of `makers` takes the site and returns a service. Returns {title: {column: text}}, and {title: problems}."""
    def trial():
        with Site(**settings) as site, contextlib.ExitStack() as stack:
            services, problems, site.away = [], {}, NOBODY_AWAY
            for make in makers:
                services.append(make(site))
                stack.callback(services[-1].end)
            results = go_through(site, services, steps, victims)
            for service in services:
                try:
                    results[service.title][RECORDS] = service.stored()
                except AssertionError as error:
                    results[service.title][RECORDS], service.problem = "failed", (RECORDS, str(error))
                problems[service.title] = [": ".join(service.problem), service.said(), site.said()] if service.problem else []
            return results, problems
    return as_router(trial)


def with_results(page, results):
    """The page with these results in its table. The rows of other clients stay."""
    def table(old):
        lines = {line.split("|")[1].strip(): line for line in old.splitlines()[2:]}
        lines |= {title: f"| {title} | {' | '.join(cells.values())} |" for title, cells in results.items()}
        return "\n".join([f"| client | {' | '.join(STEPS)} | {RECORDS} |", "|---" * (len(STEPS) + 2) + "|", *lines.values()]) + "\n"
    return with_block(page, "cluster", table)
