"""What the tests of rights share: a model of the rules, a user for each case, and a guarded node that has these users.

The model follows the rules as docs/reference/rights.md states them, and uses no code of the broker.
"""
import base64
import functools
import hashlib
import json
import os
import re
import socket
from typing import Callable, NamedTuple

from broker import BrokerTest, wait_until
from consul import Consul
from kafka_shapes import KafkaClient
from native_client import ROOT, NativeClient
from wire import record_batch

# The number of elements that sends a request to the thread of long requests.
LONG = int(re.search(r"kShortList = (\d+)", (ROOT / "broker/connection/short_list.h").read_text())[1]) + 1
LEFT_OUT, UNAUTHENTICATED, UNAUTHORIZED = "left out", 800, 801
BATCH = record_batch([b"payment"])

CLUSTER = "kafka-cluster"
TOPIC, NEW_TOPIC, OLD_TOPIC = "shop.orders", "shop.new", "shop.old"
GROUP, LIVE_GROUP, OLD_GROUP = "shop.team", "shop.live", "shop.past"
SERVICE, KEY = "billing", "config/billing/pool"
TRANSACTION = "shop.writer"

KAFKA_OPERATIONS = {"read": 3, "write": 4, "create": 5, "delete": 6, "alter": 7, "describe": 8, "cluster_action": 9,
                    "describe_configs": 10, "alter_configs": 11, "idempotent_write": 12}
IMPLIED_BY = {"describe": ("read", "write", "delete", "alter"), "describe_configs": ("alter_configs",)}


class Resource(NamedTuple):
    names: tuple  # that the requests use; the first one is the usual one
    prefix: str  # of all these names
    operations: tuple


RESOURCES = {
    "topic": Resource((TOPIC, NEW_TOPIC, OLD_TOPIC), "shop.", tuple(KAFKA_OPERATIONS)),
    "group": Resource((GROUP, LIVE_GROUP, OLD_GROUP), "shop.", tuple(KAFKA_OPERATIONS)),
    "transactional_id": Resource((TRANSACTION,), "shop.", ("write", "describe", "read", "create")),
    "cluster": Resource((CLUSTER,), CLUSTER, tuple(KAFKA_OPERATIONS)),
    "service": Resource((SERVICE,), "bill", ("serve", "call", "read", "alter", "describe")),
    "config": Resource((KEY, "config/billing,default/size"), "config/billing", ("read", "alter", "write", "describe", "serve")),
}


class Rule(NamedTuple):
    operation: str
    resource: str
    name: str
    prefixed: bool = False
    deny: bool = False

    def covers(self, resource, name):
        return resource == self.resource and (name.startswith(self.name) if self.prefixed else self.name in (name, "*"))

    def row(self, principal):
        """Returns the key and the value of the rule in `_auth`. The key is the FNV-1a hash of the rule."""
        words = (principal, self.name, self.resource, json.dumps(self.prefixed), self.operation, json.dumps(self.deny))
        digest = 0x6c62272e07bb014262b821756295c58d
        for byte in "".join(f"{word}\n" for word in words).encode():
            digest = (digest ^ byte) * (2**88 + 0x13b) % 2**128
        return f"rule/{digest:032x}", {
            "principal": principal, "permission": "deny" if self.deny else "allow", "operation": self.operation,
            "resource": self.resource, "pattern": "prefixed" if self.prefixed else "literal", "name": self.name}


def allow(operation, resource, name):
    """A name that ends in `>` is a prefix."""
    return Rule(operation, resource, name.removesuffix(">"), name.endswith(">"))


def deny(operation, resource, name):
    return allow(operation, resource, name)._replace(deny=True)


class Case(NamedTuple):
    user: str
    resource: str | None  # the case varies the rules of this resource; None: each row gets the case
    rules: list

    def may(self, operation, resource, name=None):
        rules = [rule for rule in self.rules if rule.covers(resource, name or RESOURCES[resource].names[0])]
        if any(rule.deny and rule.operation in (operation, "all") for rule in rules):
            return False
        return any(not rule.deny and rule.operation in (operation, "all", *IMPLIED_BY.get(operation, ())) for rule in rules)


def _cases():
    yield Case("nobody", None, [])
    for resource, (names, prefix, operations) in RESOURCES.items():
        # Some requests need several of these. The case varies one of them, and has all rights on the others.
        together = ("topic", "group", "transactional_id")
        other = [allow("all", one, "shop.>") for one in together if one != resource and resource in together]
        everything = allow("all", resource, CLUSTER if resource == "cluster" else prefix[:2] + ">")
        yield Case(f"{resource}.only", None, [everything])
        if resource != "cluster":
            yield Case(f"{resource}.near-misses", resource, other + [
                allow("all", resource, name) for name in (prefix, names[0] + "x>", names[0][1:] + ">", prefix.upper() + ">")])
        for pattern, chosen in (("literal", names), ("prefixed", [prefix + ">"])):
            for operation in ("all", *operations):
                yield Case(f"{resource}.allow.{operation}.{pattern}", resource,
                           [*other, *(allow(operation, resource, name) for name in chosen)])
                yield Case(f"{resource}.deny.{operation}.{pattern}", resource,
                           [*other, everything, *(deny(operation, resource, name) for name in chosen)])


CASES = list(_cases())


class Need(NamedTuple):
    """A right, and the answer without it. `unless` is a condition on the case that replaces the right."""
    operation: str
    resource: str
    refusal: object
    unless: Callable | None = None


class Row(NamedTuple):
    """A row of a table of rights."""
    name: str  # of the API, kind or route; a remark may follow after a comma
    needs: list  # the first missing right decides the answer
    ask: Callable  # (client, names) -> the answer for the whole request, or a dictionary with the answer for each name
    over: str | None = None  # the resource whose names the request lists
    target: str | None = None  # the name under test, if it is not the usual one
    passed: object = 0  # the answer with all rights
    passed_long: object = None  # the same for the long request, if it differs
    long: str | None = "others"  # a long request adds "others", on which nobody has rights, or repeats the "same" name
    restore: Callable | None = None  # (test) undoes a request that has passed
    also: tuple = ()  # further resources whose cases matter

    def resources(self):
        return {*self.also, *(need.resource for need in self.needs)}

    def expected(self, case, name):
        for need in self.needs:
            if not case.may(need.operation, need.resource, name if need.resource == self.over else None):
                if not (need.unless and need.unless(case)):
                    return need.refusal
        return self.passed

    def requests(self):
        """Returns the names of the short request, and those of the long one."""
        target = self.target or (RESOURCES[self.over].names[0] if self.over else "x")
        others = [f"other{nth}" if self.long == "others" else target for nth in range(LONG - 1)]
        return [(target,)] + ([(*others[:100], target, *others[100:])] if self.long else [])


def may_write_some_topic(case):
    """An allow counts unless a deny covers all its names."""
    writes = [rule for rule in case.rules if rule.resource == "topic" and rule.operation in ("write", "all")]
    return any(not rule.deny and case.may("write", "topic", rule.name + "?" * rule.prefixed) for rule in writes)


def to_list(prefix, refusal):
    """The needs of a list of settings. It is refused if the user may read no key with the prefix, and else leaves keys out."""
    def may_read_some(case):
        names = [rule.name for rule in case.rules if rule.resource == "config" and rule.name.startswith(prefix)]
        return any(case.may("read", "config", name) for name in (prefix or "?", *names))
    return [Need("read", "config", refusal, unless=may_read_some), Need("read", "config", LEFT_OUT)]


def to_look_up(refusal, or_monitor=False):
    """A user may look up a service that it serves, unless a rule denies it the calls."""
    def serves(case):
        with_call = case._replace(rules=[*case.rules, allow("call", "service", "*")])
        return case.may("serve", "service") and with_call.may("call", "service")
    return Need("call", "service", refusal, unless=lambda case: serves(case) or (or_monitor and case.may("describe", "cluster")))


def may_on_cluster(operation):
    return lambda case: case.may(operation, "cluster")


def secret_of(user):
    return "slu_" + base64.urlsafe_b64encode(hashlib.sha256(user.encode()).digest()).decode().rstrip("=")


def user_rows(user, rules=()):
    digest = base64.b64encode(hashlib.sha256(secret_of(user).encode()).digest()).decode()
    return {f"user/{user}": {"enabled": True}, f"secret/user/{user}/1": {"sha256": digest},
            **dict(rule.row(f"User:{user}") for rule in rules)}


def write_rows(client, table, rows, **fields):
    """A value is bytes, an object for JSON, or None, which removes the row."""
    values = {key: json.dumps(value).encode() if isinstance(value, dict) else value for key, value in rows.items()}
    parts = [{"key": key} if value is None else {"key": key, "value_bytes": len(value)} for key, value in values.items()]
    client.ask("WRITE_ROWS", payload=b"".join(filter(None, values.values())), table=table, parts=parts, **fields)


class OwnerClient(NativeClient):
    """A client of admin.sock."""

    def __init__(self, data):
        self.socket = socket.socket(socket.AF_UNIX)
        self.socket.settimeout(20)
        directory = os.open(data, os.O_PATH)  # the path of a socket has at most 107 bytes
        self.socket.connect(f"/proc/self/fd/{directory}/admin.sock")
        os.close(directory)
        self.stream, self.last_id, self.kept = self.socket.makefile("rb"), 0, []
        self.ask("HELLO", min_version=1, max_version=1)


class UserConsul(Consul):
    def __init__(self, broker, user):
        super().__init__(broker, "127.0.0.2")  # its instances are on another node than the broker
        self.headers = {"Authorization": f"Bearer {secret_of(user)}"} if user else {}

    def send(self, method, target, body=None, **headers):
        super().send(method, target, body, **self.headers | headers)


class RightsTest(BrokerTest):
    """Has a guarded node with two shards, the administrator `root`, and the topic TOPIC with one record."""
    maxDiff = None

    def setUp(self):
        super().setUp()
        self.node = self.broker(settings={"http.listen": "127.0.0.1:0", "dns.listen": "127.0.0.1:0"})
        self.owner = self.closing(OwnerClient(self.node.data))
        self.changes = 0
        self.change({"policy": {"login": True, "tls": False}, "role/admin/root": {}, **user_rows("root")})
        self.root = self.kafka("root")
        self.topic_id = self.create_topic(TOPIC)

    def closing(self, client):
        self.addCleanup(client.close)
        return client

    def change(self, rows):
        """Writes rows of `_auth`, and waits until each thread has them. A new user in the same write shows that."""
        self.changes += 1
        witness = f"witness{self.changes}"
        write_rows(self.owner, "_auth", rows | user_rows(witness, [allow("describe", "topic", "witness")]))
        for _ in range(6 * self.node.shards):  # the kernel chooses the shard of each connection
            client = self.kafka(witness)
        wait_until(lambda: client.answers("ListOffsets", -1, [("witness", [(0, -1)] * LONG)])["witness"] != 29,
                   "the thread of long requests knows the new rows")
        http = UserConsul(self.node, witness)
        wait_until(lambda: http.get("/v1/status/leader").status == 200, "the thread of HTTP knows the new rows")
        http.close()

    def users(self, **rules):
        self.change({key: value for user in rules for key, value in user_rows(user, rules[user]).items()})

    def grant(self, user, *rules):
        self.change(dict(rule.row(f"User:{user}") for rule in rules))

    def revoke(self, user, *rules):
        self.change({rule.row(f"User:{user}")[0]: None for rule in rules})

    def kafka(self, user):
        return wait_until(lambda: self.closing(KafkaClient(self.node)).logged_in(user, secret_of(user)), f"{user} logs in")

    def native(self, user):
        client = self.closing(NativeClient(self.node.native_port, greet=False))
        client.ask("HELLO", min_version=1, max_version=1, credential=secret_of(user))
        return client

    def http(self, user):
        return self.closing(UserConsul(self.node, user))

    def create_topic(self, name):
        """Creates a topic with one record, and returns its id."""
        created = self.owner.ask("CREATE_TOPIC", name=name, partitions=1)[0]
        self.publish(name)
        return created.topic.topic_id

    def publish(self, topic, value=b"payment"):
        wait_until(lambda: not self.owner.publish(topic, record_batch([value])).HasField("error"), f"{topic} takes a record")

    def commit(self, group, *topics):
        parts = [{"topic": topic, "offset": 1} for topic in topics or [TOPIC]]
        self.assertEqual({part.error.code for part in self.owner.ask("GROUP_COMMIT", group=group, parts=parts)[0].parts}, {0})

    def await_coordinator(self):
        wait_until(lambda: self.root.answers("FindCoordinator v0", GROUP) == {}, "the groups have a coordinator")

    def begin_transaction(self):
        """Opens a transaction of the id TRANSACTION in TOPIC and GROUP. Returns the id, its producer id and its epoch."""
        self.await_coordinator()
        wait_until(lambda: self.root.answers("FindCoordinator", 1, [TRANSACTION]) == {TRANSACTION: 0}, "the id has a coordinator")
        told = wait_until(lambda: (one := self.root.ask("InitProducerId", TRANSACTION, 900_000))["error"] == 0 and one, "a producer id")
        writer = (TRANSACTION, *list(told.values())[2:])
        self.assertEqual(self.root.answers("AddPartitionsToTxn", *writer, [(TOPIC, [0])]), {TOPIC: 0})
        self.assertEqual(self.root.answers("AddOffsetsToTxn", *writer, GROUP), {})
        return writer

    def check_table(self, rows, connect):
        """Sends the requests of each row as the user of each case, and compares the answers with the row."""
        used = {None}.union(*(row.resources() for row in rows))
        self.users(**{case.user: case.rules for case in CASES if case.resource in used})
        connect = functools.cache(connect)
        wrong = []
        for row in rows:
            resources = {None, *row.resources()}
            for names in row.requests():
                if len(names) > 1 and row.passed_long is not None:
                    row = row._replace(passed=row.passed_long)
                target, faults, seen = names[100 % len(names)], [], set()
                for case in (case for case in CASES if case.resource in resources):
                    answer = row.ask(connect(case.user), names)
                    of_target, of_others = row.expected(case, target), row.expected(case, names[0])
                    seen.add(of_target)
                    if isinstance(answer, dict):
                        got = (answer.get(target, LEFT_OUT), {answer.get(name, LEFT_OUT) for name in names[:100] + names[101:]})
                    else:
                        got = (answer, {answer})
                    if got != (of_target, {of_others}):
                        faults.append(f"{case.user} gets {got}, not {(of_target, {of_others})}")
                    if row.restore and got[0] == row.passed:
                        row.restore(self)
                self.assertEqual(seen, {row.passed, *(need.refusal for need in row.needs)}, f"the cases of {row.name}")
                if faults:
                    wrong.append(f"{row.name} with {len(names)} names, {len(faults)} cases: {'; '.join(faults[:3])}")
        if wrong:
            self.fail("\n".join(["some answers differ from their rows", *wrong]))


def names_of(rows):
    return {row.name.split(",")[0] for row in rows}
