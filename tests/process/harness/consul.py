"""A plain client of the broker's HTTP address, and a test case with such a broker."""
import http.client
import json
import re
import subprocess

from broker import wait_until
from cli import LIMIT_S, CliTest


class Response:
    def __init__(self, response):
        self.status, self.headers, self.body = response.status, response.headers, response.read()
        self.index = int(self.headers.get("X-Consul-Index", 0))

    def json(self):
        return json.loads(self.body)


class Consul:
    def __init__(self, broker, source="127.0.0.1", token=""):
        self.login = {"X-Consul-Token": token} if token else {}
        self.connection = http.client.HTTPConnection(broker.http_address, timeout=LIMIT_S, source_address=(source, 0))

    def send(self, method, target, body=None, **headers):
        self.connection.request(method, target, body, self.login | {name.replace("_", "-"): value for name, value in headers.items()})

    def receive(self):
        return Response(self.connection.getresponse())

    def ask(self, method, target, body=None, **headers):
        self.send(method, target, body, **headers)
        return self.receive()

    def get(self, target, **headers):
        return self.ask("GET", target, **headers)

    def put(self, key, value=b""):
        return self.ask("PUT", f"/v1/kv/{key}", value).json()

    def register(self, name, instance=None, **fields):
        response = self.ask("PUT", "/v1/agent/service/register", json.dumps({"Name": name, "ID": instance, **fields}))
        assert response.status == 200, response.body

    def change(self, path, **fields):
        response = self.ask("PUT", f"/v1/{path}", json.dumps(fields))
        assert response.status == 200, response.body

    def passing(self, service, more=""):
        return [entry["Service"]["ID"] for entry in self.get(f"/v1/health/service/{service}?passing{more}").json()]

    def close(self):
        self.connection.close()


class ConfigTest(CliTest):
    BROKER = {"settings": {"http.listen": "127.0.0.1:0", "environment": "prod", "tls.names": "broker.example.org",
                           "metrics.listen": "127.0.0.1:0", "dns.listen": "127.0.0.1:0"}}

    def consul(self, source="127.0.0.1"):
        client = Consul(self.node, source)
        self.addCleanup(client.close)
        return client

    def dig(self, *words):
        host, port = self.node.dns_address.split(":")
        return subprocess.run(["dig", f"@{host}", "-p", port, "+time=30", *words], capture_output=True, text=True, check=True).stdout

    def short(self, *words):
        return self.dig("+short", *words).splitlines()

    def code(self, *words):
        return re.search(r"status: (\w+)", self.dig(*words))[1]

    def states(self, service):
        """The state of each instance, by its id."""
        done = self.run_cli("service", "show", service, "--output", "json")
        return {one["id"]: one["state"] for one in done.json()["instances"]} if done.status == 0 else {}

    def await_states(self, service, wanted):
        wait_until(lambda: self.states(service) == wanted, f"{service} has {wanted}")
