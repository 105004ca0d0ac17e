"""A client of /api/v1/ that checks every answer against the OpenAPI file, and test cases with such a broker."""
import contextlib
import functools
import json
import threading
import urllib.parse

import jsonschema
from confluent_kafka import Producer, TopicPartition

import clients
from broker import wait_until
from consul import ConfigTest, Consul
from native_client import ROOT, NativeClient, NativeError

NOT_LEADER = 400
OPENAPI = json.loads((ROOT / "broker/http/api/openapi.json").read_text())


def closed(schema):
    """The same schema, but a field that it lacks is an error."""
    if not isinstance(schema, dict):
        return schema
    if "$ref" in schema:
        return closed(functools.reduce(dict.get, schema["$ref"].split("/")[1:], OPENAPI))
    is_object = "type" in schema and "properties" in schema
    return {name: closed(value) for name, value in schema.items()} | ({"additionalProperties": False} if is_object else {})


@functools.cache
def validator(method, call, status):
    answers = OPENAPI["paths"]["/" + call][method.lower()]["responses"]
    return jsonschema.Draft202012Validator(closed(answers.get(str(status), answers["default"]))["content"]["application/json"]["schema"])


class Api(Consul):
    def __init__(self, broker, credential=None):
        super().__init__(broker)
        self.headers = {"Authorization": f"Bearer {credential}"} if credential else {}

    def call(self, method, call, /, **arguments):
        """Returns the status and the answer."""
        if method == "GET":
            response = self.ask(method, f"/api/v1/{call}?{urllib.parse.urlencode(arguments)}", **self.headers)
        else:
            response = self.ask(method, f"/api/v1/{call}", json.dumps(arguments), **self.headers)
        validator(method, call, response.status).validate(response.json())
        if response.status == 200:
            operation = closed(OPENAPI["paths"]["/" + call][method.lower()])
            known = [closed(one)["name"] for one in operation.get("parameters", [])] if method == "GET" else \
                operation.get("requestBody", {}).get("content", {}).get("application/json", {}).get("schema", {}).get("properties", {})
            assert set(arguments) <= set(known), f"openapi.json lacks one of {set(arguments)} for {call}"
        return response.status, response.json()

    def answer(self, method, call, /, **arguments):
        status, answer = self.call(method, call, **arguments)
        assert status == 200, (call, status, answer)
        return answer

    read = functools.partialmethod(answer, "GET")
    post = functools.partialmethod(answer, "POST")

    def steps(self, **arguments):
        step = self.read("records", **arguments)
        yield step
        while step["cursor"]:
            step = self.read("records", cursor=step["cursor"], **arguments)
            yield step

    def search(self, **arguments):
        return [record for step in self.steps(**arguments) for record in step["items"]]


class ConsoleSetUp:
    """What the tests of the API and of the pages do to a broker."""

    def api_of(self, node, credential=None):
        api = Api(node, credential)
        self.addCleanup(api.close)
        return api

    def send_lines(self, topic, *lines, flags=()):
        self.ok("produce", topic, "--create", *flags, given="".join(line + "\n" for line in lines).encode())

    def send_records(self, topic, *records, flags=()):
        self.send_lines(topic, *map(json.dumps, records), flags=("--format", "json", *flags))

    def set_position(self, group, topic, offset, partition=0):
        """Returns the group's coordinator, which may be any node."""
        def coordinator():
            for node in (node for node in self.brokers if node.running):
                with NativeClient(node.native_port) as client:
                    try:
                        parts = client.ask("GROUP_COMMIT", group=group, parts=[{"topic": topic, "partition": partition, "offset": offset}])[0].parts
                    except NativeError as refused:
                        if refused.error.code == NOT_LEADER:
                            continue
                        raise
                self.assertEqual([part.error.code for part in parts], [0])
                return node
            return None
        return wait_until(coordinator, f"a node coordinates the group {group}")

    def open_transaction(self, name, topic, records=3):
        """Returns a producer whose open transaction has records in partition 0."""
        writer = Producer(clients.common(self.node) | {"transactional.id": name, "transaction.timeout.ms": 900_000})
        writer.list_topics(topic, 20)
        writer.init_transactions(20)
        writer.begin_transaction()
        for _ in range(records):
            writer.produce(topic, b"open", partition=0)
        self.assertEqual(writer.flush(20), 0)
        return writer

    def work_off(self, topic, queue, status=0, reason=""):
        """Ends each ready job with this exit status. Returns when no job is left."""
        self.ok("work", topic, "--queue", queue, "--until-empty", "--", "sh", "-c", f'printf %s "$0" >&2; exit {status}', reason)

    def hanging_worker(self, topic, queue):
        """Its one job runs until the worker ends."""
        return self.start("work", topic, "--queue", queue, "--parallel", "1", "--", "sh", "-c", "exec tail --pid=$PPID -f /dev/null")

    def idle_member(self, group, topic, client="billing-7f"):
        """A member that commits its first positions again and again. Returns the function that ends it."""
        member = clients.consumer(self.node, **{"group.id": group, "client.id": client, "auto.offset.reset": "earliest"})
        ending = threading.Event()

        def live():
            while not ending.is_set():
                member.poll(0.2)
                with contextlib.suppress(Exception):  # it has no partitions yet, or the broker is gone
                    member.commit(offsets=[TopicPartition(one.topic, one.partition, one.offset)
                                           for one in member.committed(member.assignment(), 1) if one.offset >= 0])
            member.close()

        def end():
            ending.set()
            thread.join()
        member.subscribe([topic])
        thread = threading.Thread(target=live)
        thread.start()
        self.addCleanup(end)
        wait_until(member.assignment, "the member has its partitions")
        return end


class ApiTest(ConsoleSetUp, ConfigTest):
    BROKER = {"settings": ConfigTest.BROKER["settings"] | {"groups.stuck_ms": "1000", "groups.initial_delay_ms": "0"}}
    maxDiff = None

    def setUp(self):
        super().setUp()
        self.api = self.api_of(self.node)
