"""Java's HttpClient, Go's client and curl post large bodies, and get refusals before they have sent them.

Each client posts one file to several URLs in turn, and keeps its connection if it can. It prints `BODY|STATUS|VERSION` for each.
"""
import hashlib
import random
import re
import subprocess

from builds import BUILD, HERE, LIGHT_JVM, go_program, once, prepare, tool
from certificates import make_pair
from gateways import GuardedGatewayTest

LARGE_BYTES = {"1": 16 << 20, "2": 2 << 20}  # more than the sockets' buffers hold, or the windows of HTTP/2


@once
def java_client():
    prepare([tool("javac", "a JDK 17"), *(f"-J{flag}" for flag in LIGHT_JVM), "-d", BUILD / "gateway", HERE / "gateway/client/Upload.java"])
    return ["java", *LIGHT_JVM, "-cp", BUILD / "gateway", "Upload"]


def go_client():
    return [go_program("client", "gateway")]


def answer_with_digest(call):
    digest = hashlib.sha256(b"".join(call.pieces())).hexdigest()
    call.wfile.write(b"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 64\r\n\r\n" + digest.encode())


class Uploads:
    def setUp(self):
        super().setUp()
        self.certificate, key = make_pair(self.scratch, "shop")
        self.orders = self.service()
        self.orders.scripts["/orders"] = answer_with_digest
        self.local("topic create shop.clicks")
        self.route("orders", service="orders")
        self.route("closed", service="orders", allow=["Role:partner"])
        self.route("clicks", publish="shop.clicks")
        self.door = self.gateway("--tls-cert", self.certificate, "--tls-key", key)

    def post(self, scheme, version, framing, body, paths):
        file = self.scratch / "body"
        file.write_bytes(body)
        urls = [f"{scheme}://127.0.0.1:{self.door.port}{path}" for path in paths]
        said = ""
        for command in self.commands(version, framing, file, urls):
            done = subprocess.run(command, capture_output=True, text=True, timeout=60)
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr[:1500])
            said += done.stdout
        return re.findall(r"(.*?)\|(\d+)\|(\d)\S*\n", said, re.DOTALL)

    def commands(self, version, framing, file, urls):
        return [[*self.needs[0](), version, framing, self.certificate, file, *urls]]

    def test_large_bodies_arrive_and_early_refusals_are_read(self):
        for scheme, version, framing in self.WAYS:
            body = random.randbytes(LARGE_BYTES[version])
            digest = hashlib.sha256(body).hexdigest()
            steps = [("/orders", "200", digest), ("/closed", "401", '"reason"'), ("/clicks", "413", '"reason"'), ("/orders", "200", digest)]
            with self.subTest(scheme=scheme, version=version, framing=framing):
                answers = self.post(scheme, version, framing, body, [path for path, _, _ in steps])
                self.assertEqual([answer[1:] for answer in answers], [(status, version) for _, status, _ in steps])
                for (text, _, _), (_, _, part) in zip(answers, steps):
                    self.assertIn(part, text)
        self.assertEqual(self.records("shop.clicks"), [])


ALL_WAYS = [(scheme, version, framing) for scheme in ("http", "https") for version in "12" for framing in ("length", "chunks", "expect")]


class Java(Uploads, GuardedGatewayTest):
    needs, WAYS = [java_client], [("http", "1", "length"), ("http", "1", "chunks"), ("https", "2", "length")]

    def test_its_upgrade_to_h2c_is_ignored(self):
        answers = self.post("http", "2", "length", b"order", ["/clicks", "/orders/17", "/closed", "/clicks"])
        self.assertEqual([answer[1:] for answer in answers], [("200", "1"), ("200", "1"), ("401", "1"), ("200", "1")])
        self.assertIn('"body": "order"', answers[1][0])
        self.assertNotRegex(answers[1][0], "h2c|http2-settings")
        self.assertEqual([record["value"] for record in self.records("shop.clicks")], ["order"] * 2)


class Go(Uploads, GuardedGatewayTest):
    needs, WAYS = [go_client], ALL_WAYS


class Curl(Uploads, GuardedGatewayTest):
    needs, WAYS = [], ALL_WAYS

    def commands(self, version, framing, file, urls):
        command = ["curl", "-sS", "--http1.1" if version == "1" else "--http2-prior-knowledge", "--cacert", self.certificate,
                   "-H", "Expect: 100-continue" if framing == "expect" else "Expect:", *(["-H", "Transfer-Encoding: chunked"] if framing == "chunks" else []),
                   "--data-binary", f"@{file}", "-w", "|%{http_code}|%{http_version}\n"]
        if version == "2" and urls[0].startswith("http:"):  # curl 7.88 can't use such a connection twice, with any server
            return [[*command, url] for url in urls]
        return [[*command, *urls]]
