"""Runs real gateways against a real broker, and calls them. All of them listen on loopback."""
import contextlib
import http.client
import itertools
import json
import os
import pathlib
import re
import select
import shlex
import signal
import socket
import time
import urllib.parse

from broker import spawn, wait_until
from cli import LIMIT_S
from consul import ConfigTest, Consul
from http_service import HttpService

# `./dev release asan-gateway` names a gateway with sanitizers. Their bookkeeping takes more memory than any limit allows.
SANITIZED = os.environ.get("SLUICE_TEST_SANITIZED_GATEWAY")
# That build is not optimised, and can take a minute to decode 64 MiB of JSON.
ANSWER_LIMIT_S = 5 * LIMIT_S if SANITIZED else LIMIT_S


def gateway_binary():
    return SANITIZED or str(pathlib.Path(os.environ["SLUICED"]).with_name("sluice-gateway"))


def read_until(connection, mark=None):
    """Reads from a socket until the mark has come, or until the end."""
    read = bytearray()
    while not (mark and mark in read) and (more := connection.recv(1 << 16)):
        read += more
    return bytes(read)


class Answer:
    def __init__(self, response):
        self.status, self.headers, self.body = response.status, response.headers, response.read()

    def json(self):
        return json.loads(self.body)

    @property
    def refusal(self):
        """The status, and the reason if the error is the gateway's own."""
        return self.status, self.json()["reason"] if self.headers["Content-Type"] == "application/problem+json" else None


class Events:
    """A stream of server-sent events. `last_id` is as a browser would keep it."""

    def __init__(self, connection):
        self.connection, self.response, self.last_id = connection, connection.getresponse(), None
        self.status, self.headers = self.response.status, self.response.headers
        self.deadline = time.monotonic() + 2 * LIMIT_S

    def block(self):
        """The fields up to the next empty line; None: the stream has ended."""
        assert time.monotonic() < self.deadline, "the stream has only ids"
        fields = {}
        while (line := self.response.readline()) != b"\n":
            if not line:
                return None
            assert b"\r" not in line, line
            name, _, value = line.decode().removesuffix("\n").partition(": ")
            fields[name] = f"{fields[name]}\n{value}" if name in fields else value
        self.last_id = fields.get("id", self.last_id)
        return fields

    def take(self, count=None):
        """The next events, or all: the data of a message, and (name, data) of another one."""
        events = ((one["event"], one["data"]) if "event" in one else one["data"] for one in iter(self.block, None) if "data" in one)
        return list(itertools.islice(events, count))

    def close(self):
        self.response.close()
        self.connection.close()


class Gateway:
    """`ports` has the port of --registry, --nats and of each flag that ends with `listen`. A call's keywords are its headers, with `_` for `-`."""

    def __init__(self, test, flags, log_path, before=()):
        self.test, self.log_path = test, log_path
        with open(log_path, "wb") as log:
            self.process = spawn([*before, gateway_binary(), *flags], log)
        test.addCleanup(self.kill)
        wait_until(lambda: "runs as process" in self.log() or self.process.poll() is not None, "the gateway listens")
        self.ports = {name: int(port) for name, port in re.findall(r"--(\S*listen|registry|nats) is at \S+:(\d+)", self.log())}
        self.port = self.ports.get("listen")

    def await_ready(self):
        assert select.select([self.process.stdout], [], [], LIMIT_S)[0], self.log()
        assert self.process.stdout.readline().startswith(b"sluice-gateway ready listen="), self.log()
        return self

    def log(self):
        return self.log_path.read_text(errors="replace")

    def kill(self):
        """It is an error if the gateway has ended, unless the test has waited for that."""
        died = self.process.returncode is None and self.process.poll() is not None
        self.process.kill()
        self.process.wait()
        self.process.stdout.close()
        assert not died, f"the gateway has ended with {self.process.returncode}: {self.log()[-2000:]}"

    def stop(self):
        self.process.terminate()
        assert self.process.wait(LIMIT_S) == 0, self.log()

    @contextlib.contextmanager
    def paused(self):
        """The calls of the block arrive together."""
        self.process.send_signal(signal.SIGSTOP)
        yield
        self.process.send_signal(signal.SIGCONT)

    def send(self, method, target, body=None, *, port=None, tls=None, source="127.0.0.1", headers=None, **more):
        where = {"host": "127.0.0.1", "port": port or self.port, "timeout": ANSWER_LIMIT_S, "source_address": (source, 0)}
        connection = http.client.HTTPSConnection(**where, context=tls) if tls else http.client.HTTPConnection(**where)
        self.test.addCleanup(connection.close)
        connection.request(method, target, body, {name.replace("_", "-"): value for name, value in more.items()} | (headers or {}))
        return connection

    def ask(self, method, target, body=None, **more):
        connection = self.send(method, target, body, **more)
        answer = Answer(connection.getresponse())
        connection.close()
        return answer

    def get(self, target, **more):
        return self.ask("GET", target, **more)

    def post(self, target, body=b"", **more):
        return self.ask("POST", target, body, **more)

    def stream(self, target, **more):
        return Events(self.send("GET", target, **more))

    def connect(self, sent=b"", source="127.0.0.1"):
        connection = socket.create_connection(("127.0.0.1", self.port), LIMIT_S, (source, 0))
        self.test.addCleanup(connection.close)
        connection.sendall(sent)
        return connection

    def admin(self, path):
        return self.get(path, port=self.ports["admin-listen"])

    def metric(self, name):
        """`name` lacks the prefix, and may have labels."""
        found = re.search(rf"^sluice_gateway_{re.escape(name)} (\S+)$", self.admin("/metrics").body.decode(), re.MULTILINE)
        return float(found[1]) if found else 0

    def await_problem(self, code):
        wait_until(lambda: self.metric(f'problems{{code="{code}"}}'), f"the problem {code}")


class GatewayTest(ConfigTest):
    """Has an open broker. The command line uses its admin socket. `line` is the gateways' way to the broker."""

    def setUp(self):
        super().setUp()
        self.gateways, self.numbers = [], itertools.count()
        self.line, self.admin_secret = self.broker_text(), ""

    def local(self, words, **more):
        return self.ok(*shlex.split(words), "--broker", str(self.node.data), **more)

    def platform(self):
        client = Consul(self.node, token=self.admin_secret)
        self.addCleanup(client.close)
        return client

    def gateway(self, *flags, ready=True, port=0, before=()):
        usual = ["--broker", self.line, "--listen", f"127.0.0.1:{port}", "--admin-listen", "127.0.0.1:0", "--cache-dir", str(self.scratch / "cache"),
                 "--stop-delay", "0"]
        self.gateways.append(Gateway(self, [*usual, *map(str, flags)], self.scratch / f"gateway-{next(self.numbers)}.log", before))
        return self.gateways[-1].await_ready() if ready else self.gateways[-1]

    def put(self, key, value):
        """Writes a key of the gateways without the command line's checks, and waits until all of them have it."""
        platform, mark = self.platform(), f"/mark-{next(self.numbers)}"
        self.assertEqual(platform.ask("DELETE" if value is None else "PUT", f"/v1/kv/sluice-gateway/{key}", value).status, 200)
        running = [one for one in self.gateways if one.process.returncode is None]
        if running:
            platform.put("sluice-gateway/route/mark", json.dumps({"path": mark, "host": "mark", "check": True, "public": True}))
            wait_until(lambda: all(one.get(mark, Host="mark").status == 204 for one in running), "the gateways have the change")

    def route(self, name, **fields):
        """The route has the path /NAME, and is public, unless the fields say otherwise."""
        self.put(f"route/{name}", json.dumps({"path": f"/{name}", "public": "allow" not in fields} | fields))

    def service(self, name="orders", **registration):
        """Starts an HttpService, and registers it."""
        service = HttpService()
        self.addCleanup(service.close)
        self.platform().register(name, f"{name}-{service.port}", Address="127.0.0.1", Port=service.port, **registration)
        return service

    def records(self, topic):
        """The topic's records, with their headers as a dictionary. A missing topic has none."""
        read = self.run_cli("consume", topic, "--format", "json", "--broker", str(self.node.data)).json_lines()
        return [one | {"headers": {header["name"]: header["value"] for header in one["headers"]}} for one in read]

    def logged(self, **wanted):
        """Waits for a record of the access log with these fields."""
        def find():
            return next((one for record in self.records("sluice-gateway.access") if wanted.items() <= (one := json.loads(record["value"])).items()), None)
        return wait_until(find, f"the access log has {wanted}")


class GuardedGatewayTest(GatewayTest):
    """The gateways' user `front` may call `orders`, and may write and read the topics `shop.>`."""

    BROKER = {"settings": ConfigTest.BROKER["settings"] | {"auth.new_directory": "guarded"}}

    def setUp(self):
        super().setUp()
        self.lines = {}
        self.admin_secret = self.user("boss --role admin")
        self.line = self.local("auth user add front --gateway sluice-gateway --call orders --produce 'shop.>' --consume 'shop.>'").lines()[0]

    def user(self, words):
        """Adds a user, and returns its secret. `lines` has its connection line."""
        line = self.lines[words.split()[0]] = self.local(f"auth user add {words}").lines()[0]
        return urllib.parse.urlsplit(line).password
