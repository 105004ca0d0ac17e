"""Guarded nodes and a gateway with every feature of release 0.3.0. Their programs get a shifted clock.

The stored cluster names the addresses of its nodes, so these are fixed. The secrets and keys protect nothing.
"""
import base64
import hashlib
import http.client
import http.server
import json
import os
import pathlib
import select
import shlex
import shutil
import signal
import subprocess
import threading
import time

from broker import wait_until

HERE = pathlib.Path(__file__).resolve().parent
ARCHIVE, EXPECTED = HERE / "features-eaffbbfe.tar.zst", HERE / "features-eaffbbfe.json"
LIMIT_S = 90
SECRET = "the-secret-of-a-test-user-0123456789-"  # and the user's name
DAY_MS, MADE = 86400000, 1781524800  # the programs' clock showed 2026-06-15 when they made the data
SETTINGS = ["journal.capacity_bytes=32MiB", "journal.file_bytes=4MiB", "memory.budget_bytes=256MiB", "disk.reserve_bytes=1MiB", "loop.spin_us=0",
            "auth.new_directory=guarded", "dns.listen=", "log.run_bytes=128KiB", f"log.checkpoint_idle_ms={DAY_MS}", "cluster.hand_back_ms=1000",
            f"transactions.max_timeout_ms={DAY_MS}", "topics.auto_create=false"]
ALONE, FRESH, MEMBERS, HALVES = 9, 8, (1, 2, 3, 4), (0, 1)
KAFKA, NATIVE, PEER, HTTP = 19192, 14250, 14252, 18500
FRONT, REGISTRY, RECEIVER = ("127.0.78.20", 18000), ("127.0.78.20", 15000), ("127.0.78.21", 18001)
MANIFEST = "application/vnd.oci.image.manifest.v1+json"


def until(reached, what):
    return wait_until(reached, what, LIMIT_S, 0.2)


def host(n):
    return f"127.0.78.{n}"


def digest(items):
    return f"{len(items)}, {hashlib.sha256(repr(items).encode()).hexdigest()[:24]}"


def content(name, kib):
    """Each KiB differs from the others, and all compress well."""
    return "".join(f"{name} {i} ".ljust(1024, ".") for i in range(kib))


def call(address, method, path, body=None, token=None, **headers):
    connection = http.client.HTTPConnection(*address, timeout=60)
    connection.request(method, path, body, {**headers, **({"Authorization": token} if token else {})})
    answer = connection.getresponse()
    return answer.status, answer.read().decode(), answer.headers


def basic(user):
    return "Basic " + base64.b64encode(f"{user}:{SECRET}{user}".encode()).decode()


class FeatureSite:
    """Node N has the directory data/N and the address 127.0.78.N. Clients talk to node `at`, and come from the folder `clients`."""

    def __init__(self, folder, clients, now):
        self.folder, self.clients, self.running, self.at, self.pins = folder, clients, {}, None, {}
        self.shift = int(now - time.time())
        subprocess.run(["clang-19", "-shared", "-fPIC", f"-DSHIFT={self.shift}LL", HERE / "shifted_clock.c", "-o", folder / "clock.so"], check=True)
        self.env = {"PATH": os.environ["PATH"], "HOME": str(folder), "TZ": "UTC", "LD_PRELOAD": str(folder / "clock.so")}

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.end(list(self.running), signal.SIGKILL)

    def launch(self, name, words):
        with open(self.folder / f"{name}.log", "w") as log:
            self.running[name] = subprocess.Popen(words, cwd=self.folder, env=self.env, text=True, stdin=subprocess.DEVNULL,
                                                  stdout=subprocess.PIPE, stderr=log)

    def await_ready(self, name):
        output = self.running[name].stdout
        if not select.select([output], [], [], 120)[0] or " ready" not in output.readline():
            raise AssertionError(f'{name} has no ready line: {(self.folder / f"{name}.log").read_text()[-400:]}')

    def start(self, binary, numbers):
        for n in numbers:
            own = [f"{kind}.listen={host(n)}:{port}" for kind, port in (("kafka", KAFKA), ("native", NATIVE), ("peer", PEER), ("http", HTTP))]
            own.append(f"shards={2 if n == ALONE else 1}")
            self.launch(n, [binary, "--data-dir", f"data/{n}", *[word for setting in SETTINGS + own for word in ("--set", setting)]])
        for n in numbers:
            self.await_ready(n)
        self.at = numbers[-1]

    def start_gateway(self):
        shutil.rmtree(self.folder / "cache", ignore_errors=True)
        self.launch("gateway", [self.clients / "sluice-gateway", "--broker", self.line("front"), "--listen", "%s:%d" % FRONT, "--registry", "%s:%d" % REGISTRY,
                                "--webhook-allow", RECEIVER[0], "--cache-dir", "cache"])
        self.await_ready("gateway")

    def end(self, names, how=signal.SIGTERM):
        for name in names:
            self.running[name].send_signal(how)
        for name in names:
            self.running.pop(name).communicate(timeout=LIMIT_S)

    def run(self, broker, line, text="", status=False):
        done = subprocess.run([self.clients / "sluice", *shlex.split(line)], input=text, capture_output=True, text=True, timeout=180, cwd=self.folder,
                              env={**self.env, "SLUICE_BROKER": broker})
        if done.returncode and not status:
            raise AssertionError(f"sluice {line}: status {done.returncode}: {(done.stderr or done.stdout).strip()[-400:]}")
        return done.returncode if status else done.stdout

    def admin(self, line, text="", n=None):
        return self.run(f"./data/{n or self.at}/admin.sock", line, text)

    def line(self, user):
        if self.at not in self.pins:
            self.pins[self.at] = json.loads(self.admin("auth ca --output json"))["pin"]
        return f"sluice://{user}:{SECRET}{user}@{host(self.at)}:{NATIVE}?ca={self.pins[self.at]}"

    def __call__(self, line, text="", user="root", status=False):
        return self.run(self.line(user), line, text, status)

    def shown(self, line, fields="", text=""):
        """The JSON of a verb. `fields` chooses among those of an object, or of each object of a list."""
        def chosen(one):
            return {name: one.get(name) for name in fields.split()} if fields else one
        found = json.loads(self(f"{line} --output json", text))
        return [chosen(one) for one in found] if isinstance(found, list) else chosen(found)

    def consul(self, method, path, body=None):
        status, text, _ = call((host(self.at), HTTP), method, f"/v1/{path}", body, basic("root"))
        if status != 200:
            raise AssertionError(f"{method} {path}: {status} {text}")
        return json.loads(text or "null")

    def kafka(self):
        return {"bootstrap.servers": f"{host(self.at)}:{KAFKA}", "security.protocol": "SASL_PLAINTEXT", "sasl.mechanisms": "SCRAM-SHA-512",
                "sasl.username": "root", "sasl.password": SECRET + "root", "log_level": 0}


class Receiver(http.server.ThreadingHTTPServer):
    """It takes the posts of webhooks."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            self.server.posts[self.rfile.read(int(self.headers["content-length"])).decode()] = (self.path, self.headers)
            self.send_response_only(204)
            self.end_headers()

    def __init__(self):
        super().__init__(RECEIVER, self.Handler)
        self.posts = {}
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def server_bind(self):  # the usual one looks up the address's name
        http.server.socketserver.TCPServer.server_bind(self)

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()
