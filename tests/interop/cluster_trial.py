"""One scenario for the failures of a cluster, for every client. Several clients go through it at once.

Each client is a service with a producer and a group of two, over TLS with a login (access_programs.py). It starts with the
address of one node. Each failure strikes all three nodes in turn, so it meets the leaders and the coordinator. During
each failure the service must get new records acknowledged, and consume all that were acknowledged.
"""
import collections
import contextlib

from access_clients import Login
from access_pages import with_rows
from access_programs import Program
from access_site import LIMIT_S, output
from access_trial import PASSED, step, user_name, wait_until
from cluster_site import NAMES

GROWTH, KILLS, STOPS, CUTS, RECORDS = "one node grows to three", "kill -9", "stop and start", "cut off", "records"
STEPS = (GROWTH, KILLS, STOPS, CUTS)
NOT_RUN = "not run"


class Service:
    def __init__(self, site, client, command):
        self.site, self.title, self.name, self.problem = site, client.title, user_name(client.title), None
        site.sluice("topic", "create", self.name, "--partitions", "2")
        secret = site.secret(self.name, "--produce", self.name, "--consume", self.name)
        self.line = f"sluice://{self.name}:{secret}@{','.join(NAMES)}?ca=file:{site.ca}"
        login = Login(f"{NAMES[0]}:9092", "SCRAM-SHA-512", self.name, secret, str(site.ca))
        if client.title.startswith("Java 2"):  # later versions are idempotent by default
            client = client._replace(settings=lambda login, own=client.settings: own(login) | {"enable.idempotence": "true"})
        self.programs = [Program(site, client, command, login, roles=roles, topic=self.name, group=self.name, patience_s=LIMIT_S)
                         for roles in ("produce consume", "consume")]

    def continues(self):
        acknowledged = self.programs[0].acknowledged
        before = len(acknowledged)
        wait_until(lambda: len(acknowledged) > before + 1, "new records are acknowledged")
        due = set(acknowledged)
        wait_until(lambda: due <= self.programs[0].consumed | self.programs[1].consumed, "all acknowledged records are consumed")

    def stored(self):
        """Describes the topic's records, all of which must be there in their order."""
        acknowledged = set(self.programs[0].acknowledged)
        read = output([*self.site.remote, "env", f"SLUICE_BROKER={self.line}", self.site.program, "consume", self.name, "--format", r"%p %v\n"])
        partitions = collections.defaultdict(list)
        for partition, value in map(str.split, read.splitlines()):
            partitions[partition].append(value)
        values = [value for some in partitions.values() for value in some]
        if not acknowledged <= set(values):
            raise AssertionError(f"acknowledged records are lost: {sorted(acknowledged - set(values))[:5]}")
        for some in partitions.values():
            numbers = [int(value.rsplit("-", 1)[1]) for value in dict.fromkeys(some) if value in acknowledged]
            if numbers != sorted(numbers):
                raise AssertionError("the records of a partition are out of order")
        return "all, once" if len(values) == len(set(values)) else "all, some twice"


def strike_each(title, site, services, fail, mend):
    for nth in range(len(NAMES)):
        fail(nth)
        step(title, services)
        mend(nth)
        site.await_balance()


def run(site, commands):
    """Takes {client: command}. Returns {title: {column: text}}, and {title: problems}."""
    failures = {KILLS: (lambda nth: site.nodes[nth].kill(), lambda nth: site.nodes[nth].start()),
                STOPS: (lambda nth: site.nodes[nth].terminate(), lambda nth: site.nodes[nth].start()),
                CUTS: (site.cut, site.mend)}
    services: list = []
    results = {client.title: dict.fromkeys((*STEPS, RECORDS), NOT_RUN) for client in commands}
    with contextlib.ExitStack() as stack:
        stack.callback(lambda: [program.end() for service in services for program in service.programs])
        services += (Service(site, client, command) for client, command in commands.items())
        for title in STEPS:
            going = [service for service in services if not service.problem]
            if title == GROWTH:
                step(title, services)
                site.join()
                site.sluice("node", "drain", "1")  # a client whose leaders stay learns of new nodes only after minutes
                step(title, services)
                site.sluice("node", "drain", "1", "--end")
                site.await_balance()
            else:
                strike_each(title, site, services, *failures[title])
            for service in going:
                results[service.title][title] = "failed" if service.problem else PASSED
    problems = {}
    for service in services:
        try:
            results[service.title][RECORDS] = service.stored()
        except AssertionError as error:
            results[service.title][RECORDS], service.problem = "failed", (RECORDS, str(error))
        problems[service.title] = [": ".join(service.problem), service.programs[0].said(), site.said()] if service.problem else []
    return results, problems


def with_results(page, results):
    """The page with these results in its table. The rows of other clients stay."""
    return with_rows(page, "cluster", (*STEPS, RECORDS), {title: cells.values() for title, cells in results.items()})
