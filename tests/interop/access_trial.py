"""One scenario for TLS, logins and rights, for every client. Several clients go through it at once, with one broker.

Each mechanism of each client is a service with a user, a topic and a running program (access_programs.py). After each
step the program must get a new record acknowledged, and must consume all that were acknowledged. A service that fails
leaves the trial, and the others continue. Meanwhile each client makes the mistakes of MISTAKES, and must report them.
"""
import contextlib
import dataclasses
import json
import re
import time
import typing
from concurrent.futures import ThreadPoolExecutor

from access_clients import Login
from access_programs import Program
from access_site import ADDRESS, LIMIT_S, TOKEN_LIFETIME_S

SHORT_PATIENCE_S, LONG_PATIENCE_S = 5, 60
PASSED, EXAMPLE = "yes", "billing"


class Mistake(typing.NamedTuple):
    """The user may write and read its topic, and read in its group, except for what `lacks` names."""
    title: str
    cause: str  # a report names the cause if it matches
    roles: str = "produce"
    login: dict = {}
    lacks: str = ""


UNAUTHORIZED = r"authoriz(ed|ation)|lacks the right"
MISTAKES = [
    Mistake("no login", r"sasl|authenticat|disconnect|closed|EOF|reset", login={"mechanism": ""}),
    Mistake("wrong secret", r"SASL authentication failed|the secret or the token is wrong|<authenticating>",
            login={"secret": "slu_" + "x" * 43}),
    Mistake("no TLS", r"TLS|mechanism|authenticat|disconnect|closed|EOF|reset", login={"ca": ""}),
    Mistake("unknown CA", r"certificate|SSL handshake"),
    Mistake("no right to write", UNAUTHORIZED, lacks="write"),
    Mistake("no right to read", UNAUTHORIZED, roles="consume", lacks="read"),
    Mistake("no right on the group", UNAUTHORIZED, roles="consume", lacks="group"),
]


@dataclasses.dataclass
class Result:
    logins: dict = dataclasses.field(default_factory=dict)  # mechanism: PASSED, or the step that failed
    reports: dict = dataclasses.field(default_factory=dict)  # mistake: (the error, a line of the log), or None
    problems: list = dataclasses.field(default_factory=list)


def wait_until(condition, what):
    """It polls less often than broker.wait_until, because dozens of threads call it."""
    deadline = time.monotonic() + LIMIT_S
    while not (value := condition()):
        if time.monotonic() > deadline:
            raise AssertionError(f"not within {LIMIT_S} s: {what}")
        time.sleep(0.25)
    return value


def user_name(*parts):
    return re.sub(r"[^a-z0-9]+", "-", " ".join(parts).lower()).strip("-")


class Service:
    def __init__(self, site, client, command, mechanism):
        self.site, self.client, self.command, self.mechanism = site, client, command, mechanism
        self.name, self.programs, self.problem = user_name(client.title, mechanism), [], None
        site.sluice("topic", "create", self.name)
        self.secret = site.secret("add", self.name, "--produce", self.name, "--consume", self.name)

    def start(self, group):
        login = Login(ADDRESS, self.mechanism, self.name, self.secret, str(self.site.ca))
        self.programs.append(Program(self.site, self.client, self.command, login, roles="produce consume",
                                     topic=self.name, group=group, patience_s=LONG_PATIENCE_S))

    def continues(self):
        program = self.programs[-1]
        before = len(program.acknowledged)
        wait_until(lambda: len(program.acknowledged) > before + 1, "new records are acknowledged")
        acknowledged = {value for one in self.programs for value in list(one.acknowledged)}
        wait_until(lambda: acknowledged <= program.consumed, "all acknowledged records are consumed")

    def has_committed(self):
        def positions():
            group = json.loads(self.site.sluice("group", "describe", self.name, "--output", "json"))
            return [partition["position"] for partition in group["partitions"]]
        wait_until(lambda: any(positions()), "the group has a position")

    def rotate(self):
        self.secret = self.site.secret("rotate", self.name, "--keep", "1h")

    def redeploy(self):
        """A second program takes over with the new secret. Its group is new, so it reads all records once more."""
        self.programs[0].end()
        self.site.auth("allow", self.name, "--consume", self.name, "--group", f"{self.name}-next")
        self.start(f"{self.name}-next")


def step(title, services, action=lambda service: None):
    going = [service for service in services if not service.problem]

    def check(service):
        try:
            service.continues()
        except AssertionError as error:
            service.problem = title, str(error)
    for service in going:
        try:
            action(service)
        except AssertionError as error:
            service.problem = title, str(error)
    with ThreadPoolExecutor(len(services)) as pool:
        list(pool.map(check, [service for service in going if not service.problem]))


def first_match(pattern, lines):
    return next((line for line in lines if re.search(pattern, line, re.IGNORECASE)), "")


def make(mistake, site, client, command):
    """Returns what the client reports: the error that the program gets, and a line of the log if that says more."""
    name = user_name(client.title, mistake.title)
    rights = {"write": ["--consume", name], "read": ["--produce", name, "--consume", "other"],
              "group": ["--consume", name, "--group", "other"], "": ["--produce", name]}[mistake.lacks]
    site.sluice("topic", "create", name)
    site.sluice("produce", name, given="not for this client\n")
    ca = site.other_ca if mistake.title == "unknown CA" else site.ca
    login = Login(ADDRESS, "SCRAM-SHA-512", name, site.secret("add", name, *rights), str(ca))._replace(**mistake.login)
    program = Program(site, client, command, login, roles=mistake.roles, topic=name, group=name,
                      patience_s=LONG_PATIENCE_S if mistake.lacks else SHORT_PATIENCE_S)

    def report():
        if program.acknowledged or program.consumed:
            raise AssertionError("the client is served")
        errors = [error.replace(name, EXAMPLE) for error in program.errors]  # the name itself would match
        if error := first_match(mistake.cause, errors):
            return error, ""
        logged = first_match(mistake.cause, program.log().replace(name, EXAMPLE).splitlines())
        return (errors[0], logged) if errors and logged else None
    try:
        return wait_until(report, "the client reports an error and its cause")
    except AssertionError as error:
        raise AssertionError(f"{mistake.title}: {error}\n{program.said()}") from None
    finally:
        program.end()


def make_mistakes(site, client, command, result):
    def one(mistake):
        try:
            return make(mistake, site, client, command)
        except AssertionError as error:
            result.problems.append(str(error))
    with ThreadPoolExecutor(3) as pool:
        result.reports = dict(zip((mistake.title for mistake in MISTAKES), pool.map(one, MISTAKES)))


def run(site, commands):
    """Takes {client: command}, and returns {title: Result}."""
    results = {client.title: Result() for client in commands}
    services = [Service(site, client, command, mechanism)
                for client, command in commands.items() for mechanism in client.mechanisms]
    with contextlib.ExitStack() as stack:
        stack.callback(lambda: [program.end() for service in services for program in service.programs])
        step("log in", services, lambda service: service.start(service.name))
        first_tokens_end = time.monotonic() + TOKEN_LIFETIME_S  # the broker then closes connections that have them
        with ThreadPoolExecutor(len(commands)) as pool:
            list(pool.map(lambda one: make_mistakes(site, one, commands[one], results[one.title]), commands))
        step("commit", services, Service.has_committed)
        step("new secret", services, Service.rotate)
        time.sleep(max(0.0, first_tokens_end - time.monotonic()))
        step("new token", services)
        site.restart_with_operators_certificate()  # each program logs in again, with its old secret or a new token
        step("restart", services)
        site.replace_certificate()
        step("new certificate", services)
        step("redeploy", services, Service.redeploy)
    for service in services:
        result = results[service.client.title]
        result.logins[service.mechanism] = f"failed: {service.problem[0]}" if service.problem else PASSED
        if service.problem:
            result.problems += [f"{service.mechanism}: {': '.join(service.problem)}", service.programs[-1].said()]
    for result in results.values():
        if result.problems:
            result.problems.append(f"--- the broker said:\n{site.node.log()[-2000:]}")
    return results
