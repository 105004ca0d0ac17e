"""A client of NATS' protocol that hides nothing, and gateways with that port."""
import collections
import json
import socket
import uuid

from cli import LIMIT_S

Msg = collections.namedtuple("Msg", "subject sid reply headers body")


def pub(subject, body=b"", reply="", **headers):
    """A header's name has `_` for `-`."""
    block = "".join(f"{name.replace('_', '-')}: {value}\r\n" for name, value in headers.items())
    block = f"NATS/1.0\r\n{block}\r\n".encode() if headers else b""
    line = f"HPUB {subject} {reply} {len(block)}" if headers else f"PUB {subject} {reply}"
    return f"{line} {len(block) + len(body)}\r\n".encode() + block + body + b"\r\n"


class NatsClient:
    """Its events are a Msg, a line as text, or None at the connection's end. Its inbox has the sid `inbox`."""

    def __init__(self, test, gateway, greet=True, tls=None, **options):
        self.socket = socket.create_connection(("127.0.0.1", gateway.ports["nats"]), LIMIT_S)
        self.inbox, self.input = f"_INBOX.{uuid.uuid4().hex}", self.socket.makefile("rb")
        test.addCleanup(self.close)
        self.info = json.loads(self.input.readline()[5:] or "null")
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_hostname="localhost")
            self.input = self.socket.makefile("rb")
        if greet:
            usual = {"verbose": False, "pedantic": False, "protocol": 1, "headers": True, "no_responders": options.get("headers", True)}
            self.greeting = self.say(f"CONNECT {json.dumps(usual | options)}", f"SUB {self.inbox} inbox")

    def close(self):
        self.input.close()
        self.socket.close()

    def send(self, *commands):
        self.socket.sendall(b"".join(one if isinstance(one, bytes) else f"{one}\r\n".encode() for one in commands))

    def next(self):
        try:
            line = self.input.readline().decode().removesuffix("\r\n")
        except ConnectionResetError:
            return None
        if line == "PING":
            self.send("PONG")
            return self.next()
        if not line.startswith(("MSG", "HMSG")):
            return line or None
        verb, subject, sid, *rest = line.split()
        payload = self.input.read(int(rest.pop()) + 2)[:-2]
        split = int(rest.pop()) if verb == "HMSG" else 0
        status, *lines = payload[:split].decode().split("\r\n")
        headers = dict(one.split(": ", 1) for one in lines if one) | ({"status": status[9:]} if status[9:] else {})
        return Msg(subject, sid, "".join(rest), headers, payload[split:])

    def say(self, *commands):
        """Returns the events up to the answer to a PING, or up to the end."""
        self.send(*commands, "PING")
        events = []
        while None not in events[-1:] and (event := self.next()) != "PONG":
            events.append(event)
        return events

    def ask(self, subject, body=b"", **headers):
        self.send(pub(subject, body, self.inbox, **headers))
        return self.next()


class WithNats:
    """For a GatewayTest."""

    def port(self, *flags, **more):
        return self.gateway("--nats", "127.0.0.1:0", *flags, **more)

    def client(self, *commands, at=0, **options):
        client = NatsClient(self, self.gateways[at], **options)
        if commands:
            self.assertEqual(client.say(*commands), [])
        return client

    def assert_refused(self, client, command, *words):
        client.send(command)
        error = client.next()
        for word in ("-ERR 'Permissions Violation for ", *words):
            self.assertIn(word, error)
        self.assertEqual(client.say(), [])
