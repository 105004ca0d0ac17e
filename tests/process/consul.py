"""A plain client of the broker's HTTP address, and a test case with such a broker."""
import http.client
import json

from cli import LIMIT_S, CliTest


class Response:
    def __init__(self, response):
        self.status, self.headers, self.body = response.status, response.headers, response.read()
        self.index = int(self.headers.get("X-Consul-Index", 0))

    def json(self):
        return json.loads(self.body)


class Consul:
    def __init__(self, broker):
        self.connection = http.client.HTTPConnection(broker.http_address, timeout=LIMIT_S)

    def send(self, method, target, body=None, **headers):
        self.connection.request(method, target, body, {name.replace("_", "-"): value for name, value in headers.items()})

    def receive(self):
        return Response(self.connection.getresponse())

    def ask(self, method, target, body=None, **headers):
        self.send(method, target, body, **headers)
        return self.receive()

    def get(self, target, **headers):
        return self.ask("GET", target, **headers)

    def put(self, key, value=b""):
        return self.ask("PUT", f"/v1/kv/{key}", value).json()

    def close(self):
        self.connection.close()


class ConfigTest(CliTest):
    BROKER = {"settings": {"http.listen": "127.0.0.1:0", "environment": "prod", "tls.names": "broker.example.org",
                           "metrics.listen": "127.0.0.1:0"}}

    def consul(self):
        client = Consul(self.node)
        self.addCleanup(client.close)
        return client
