"""The soak's loads of the gateways: records by HTTP with a stream and a webhook, a service in the mesh, telemetry, and images."""
import base64
import contextlib
import http.client
import itertools
import json
import random
import socket
import struct
import sys

import otlp
import web_service
from cluster_site import CLIENTS_IP
from http_service import HttpService
from ledger import Received, Sent
from loads import Load, value_of
from registries import MANIFEST, closing, digest_of, manifest_of


class GatewayLoad(Load):
    def ask(self, port, method, target, body=None, **headers):
        login = "Basic " + base64.b64encode(f"app:{self.site.secret_of_app}".encode()).decode()
        answer = self.any_gateway().ask(port, method, target, body, {"Authorization": login} | {name.replace("_", "-"): one for name, one in headers.items()})
        self.trouble = f"{answer[0]} {answer[1][:300]}"
        return answer

    def add_route(self, name, *flags):
        self.site.must("gateway", "route", "add", name, f"/{name}", "--allow", "app", *flags, user="operator")


class HttpRecords(GatewayLoad):
    """A stream must resume at either gateway without a gap or a repeat."""

    pause_s = 0.3

    def __init__(self, clients):
        super().__init__(clients)
        self.sent, self.receiver = Sent(), HttpService()
        self.site.must("topic", "create", "soak.http", "--partitions", 2)
        self.add_route("publish", "--publish", "soak.http", "--limit", "1000/s", "--meter")
        self.add_route("stream", "--stream", "soak.http")
        self.streamed = self.add_reader(Received("the stream", self.sent, once=True))
        self.posted = self.add_reader(Received("the webhook", self.sent))
        self.follow_topic(self.add_reader(Received("the reader of posts", self.sent, ordered=False), "soak.http"), "soak.http")
        self.receiver.scripts["/hook"] = self.take_post
        self.site.must("gateway", "webhook", "add", "soak", "--topic", "soak.http", "--url", f"http://127.0.0.1:{self.receiver.port}/hook", user="operator")
        clients.in_background(self.name, self.keep_streaming)

    def take_post(self, call):
        try:
            self.posted.add(int(b"".join(call.pieces())))
        except AssertionError as broken:
            self.clients.problems.append(str(broken))
        call.wfile.write(b"HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n")

    def step(self):
        (number,) = self.sent.take()
        status, _, _ = self.ask("listen", "POST", "/publish", value_of(number))
        if status not in (None, 504):
            (self.sent.acknowledged if status == 200 else self.sent.refused).add(number)
        return status == 200

    def keep_streaming(self):
        headers = {"X-Api-Key": self.site.secret_of_app}
        while not self.clients.over.wait(0.2):
            with contextlib.suppress(OSError, http.client.HTTPException), contextlib.closing(self.any_gateway().connect("listen")) as connection:
                connection.request("GET", "/stream?since=30m", headers=headers)
                answer, event = connection.getresponse(), {}
                while answer.status == 200 and (line := answer.readline().decode()).endswith("\n"):
                    if line != "\n":
                        name, _, event[name] = line[:-1].partition(": ")
                        continue
                    assert "event" not in event, f"the stream has {event}"
                    if "data" in event:
                        self.streamed.add(int(event["data"]))
                    if "id" in event:
                        headers["Last-Event-ID"] = event["id"]
                    event = {}


class Service(GatewayLoad):
    """An agent registers a program, renews its certificate and stores its output. The gateways call it by mTLS, and DNS names it."""

    def __init__(self, clients):
        super().__init__(clients)
        self.numbers = itertools.count()
        self.follow(["service", "run", "web", "--host", CLIENTS_IP, "--port", str(web_service.PORT), "--mesh", "files", "--logs", "--",
                     sys.executable, "-B", web_service.__file__], lambda line: None)
        self.add_route("web", "--service", "web")

    def is_in_dns(self):
        question = struct.pack(">6H", 1, 0, 1, 0, 0, 0) + b"\3web\7service\6consul\0" + struct.pack(">2H", 1, 1)
        with socket.socket(type=socket.SOCK_DGRAM) as udp, contextlib.suppress(OSError):
            udp.settimeout(1)
            udp.sendto(question, (random.choice(self.site.nodes).ip, 8600))
            return socket.inet_aton(CLIENTS_IP) in udp.recv(512)
        return False

    def step(self):
        path = f"/web/{next(self.numbers)}"
        status, body, _ = self.ask("listen", "GET", path)
        assert status != 200 or body.decode() == path, f"{path} has got the answer {body}"
        return status == 200 and self.is_in_dns()


class Telemetry(GatewayLoad):
    """The archive keeps no logs, so a reader's offsets begin again after the restore."""

    def __init__(self, clients):
        super().__init__(clients)
        self.sent = Sent()
        reader = self.add_reader(Received("the reader of logs", self.sent))
        clients.until(lambda: not self.step(), "the first log line is stored", 60)
        self.follow(["logs", "soak", "--follow", "--all", "-o", "json"], lambda line: reader.add(int(json.loads(line)["message"])))

    def export(self, request):
        return self.ask("otlp", "POST", f"/v1/{otlp.signal_of(request)}", json.dumps(request), Content_Type="application/json")[0] == 200

    def step(self):
        numbers = self.sent.take(5)
        if not self.export(otlp.logs("soak", [otlp.line(str(number), trace=number + 1) for number in numbers])):
            return False
        self.sent.acknowledged.update(numbers)
        return self.export(otlp.traces("soak", [otlp.span(number + 1, 1) for number in numbers]))


class Images(GatewayLoad):
    """Pushes and pulls, while old images are pruned and their garbage is collected. The newest image must stay whole."""

    pause_s = 4

    def __init__(self, clients):
        super().__init__(clients)
        self.numbers, self.newest = itertools.count(), None

    def registry(self, method, target, body=None, **headers):
        return self.ask("registry", method, target if target.startswith("/") else f"/v2/soak/app/{target}", body, **headers)

    def push(self, tag, layer):
        for blob in (b"{}", layer):
            status, _, headers = self.registry("POST", "blobs/uploads/")
            if status != 202 or self.registry("PUT", closing(headers["Location"], digest_of(blob)), blob)[0] != 201:
                return False
        return self.registry("PUT", f"manifests/{tag}", manifest_of(layer), Content_Type=MANIFEST)[0] == 201

    def pull(self):
        tag, layer = self.newest
        for target, content in ((f"manifests/{tag}", manifest_of(layer)), (f"blobs/{digest_of(layer)}", layer)):
            status, body, _ = self.registry("GET", target)
            assert status != 404 and (status != 200 or body == content), f"{target} of the newest image has got {self.trouble}"
            if status != 200:
                return False
        return True

    def step(self):
        number = next(self.numbers)
        image = f"v{number}", random.randbytes(50_000)
        if not self.push(*image):
            return False
        self.newest = image
        if number % 10 == 0:
            self.call("image", "prune", "soak/app", "--keep", 5, "--yes", user="operator")
            # Without --idle, an upload that a fault has interrupted would protect the repository's garbage for an hour.
            self.call("image", "collect", "--now", "--idle", "1m", user="operator")
        return self.pull()

    def check_restored(self):
        self.clients.until(lambda: not self.pull(), "the newest image is back", 120)
