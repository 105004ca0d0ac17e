"""Logins by hand, written from the RFCs, and a test case with a guarded broker."""
import base64
import hashlib
import hmac
import struct
import urllib.parse

import wire
from consul import ConfigTest
from native_client import NativeClient

SASL_HANDSHAKE, SASL_AUTHENTICATE = 17, 36
HASHES = {"SCRAM-SHA-256": "sha256", "SCRAM-SHA-512": "sha512"}


class LoginFailed(Exception):
    def __init__(self, code, message):
        super().__init__(f"{code}: {message}")
        self.code, self.message = code, message


def sized(data):
    return struct.pack(">i", len(data)) + data


def last_words(client):
    """The kinds and error codes of a native client's frames up to the end of its connection."""
    return [(kind, getattr(message, "code", 0)) for kind, _, message, _ in iter(client.receive, None) if kind != "FLOW"]


class SaslConnection(wire.Connection):
    """With `version` 0, the messages of a login are bare frames."""

    version = 1
    lifetime_ms = None

    def handshake(self, mechanism):
        """Returns the error and the mechanisms."""
        self.send(wire.request(SASL_HANDSHAKE, self.version, wire.string(mechanism)))
        reader = wire.Reader(self.reply()[1])
        return reader.number("h"), [reader.text() for _ in range(reader.count())]

    def exchange(self, message, behind=b""):
        if self.version == 0:
            self.send(sized(message))
            return self.receive(struct.unpack(">i", self.receive(4))[0])
        self.send(wire.request(SASL_AUTHENTICATE, 1, sized(message)) + behind)
        reader = wire.Reader(self.reply()[1])
        code, text, answer, self.lifetime_ms = reader.number("h"), reader.text(), reader.take(reader.count()), reader.number("q")
        if code:
            raise LoginFailed(code, text)
        return answer

    def challenge(self, mechanism, user):
        """Begins SCRAM. Returns the messages so far, and the fields of the challenge."""
        assert self.handshake(mechanism)[0] == 0
        first = f"n={user},r=nonce"
        challenge = self.exchange(f"n,,{first}".encode()).decode()
        return f"{first},{challenge}", dict(field.split("=", 1) for field in challenge.split(","))

    def log_in(self, mechanism, user, secret):
        if mechanism not in HASHES:
            assert self.handshake(mechanism)[0] == 0
            message = f"\0{user}\0{secret}" if mechanism == "PLAIN" else f"n,,\1auth=Bearer {secret}\1\1"
            assert self.exchange(message.encode()) == b""
            return self
        name = HASHES[mechanism]
        said, fields = self.challenge(mechanism, user)
        salted = hashlib.pbkdf2_hmac(name, secret.encode(), base64.b64decode(fields["s"]), int(fields["i"]))
        final, key = f"c=biws,r={fields['r']}", hmac.digest(salted, b"Client Key", name)
        signed = f"{said},{final}".encode()
        proof = bytes(a ^ b for a, b in zip(key, hmac.digest(hashlib.new(name, key).digest(), signed, name)))
        answer = self.exchange(f"{final},p={base64.b64encode(proof).decode()}".encode())
        assert answer == b"v=" + base64.b64encode(hmac.digest(hmac.digest(salted, b"Server Key", name), signed, name))
        return self

    def produce(self, topic="t", **batch):
        """Returns the error of one record."""
        self.send(wire.produce_v3(topic, 0, wire.record_batch([b"x"], **batch)))
        return wire.produced(self.reply()[1])[0]


class LoginTest(ConfigTest):
    """The command line uses the admin socket. The topic `t` exists."""

    BROKER = {"settings": ConfigTest.BROKER["settings"] | {"auth.new_directory": "guarded"}}

    def setUp(self):
        super().setUp()
        self.local("topic create t")

    def local(self, words):
        return self.ok(*words.split(), "--broker", str(self.node.data))

    def add(self, words):
        """Adds a user, and returns its secret."""
        return urllib.parse.urlsplit(self.local(f"auth user add {words}").lines()[0]).password

    def kafka(self, version=1):
        connection = SaslConnection(self.node)
        connection.version = version
        self.addCleanup(connection.close)
        return connection

    def native(self, credential="", **fields):
        client = NativeClient(self.node.native_port, greet=False)
        self.addCleanup(client.close)
        client.welcome = client.ask("HELLO", min_version=1, max_version=1, client_name="test", credential=credential, **fields)[0]
        return client
