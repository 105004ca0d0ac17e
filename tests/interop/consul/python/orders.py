"""A service on py-consul or python-consul (see ../../consul_trial.py): orders.py ADDRESS PORT."""
import http.server
import json
import random
import sys
import threading
import time
import urllib.request

import consul
import requests

HOST, CONSUL_PORT = sys.argv[1].split(":")
PORT = int(sys.argv[2])
ID = f"orders-{PORT}"
known = {"ports": [], "setting": ""}


def repeat(step):
    """Runs `step(client, index)` for ever. It returns the next index."""
    def run():
        client, index = consul.Consul(HOST, int(CONSUL_PORT)), None
        client.http.session.headers["X-Consul-Token"] = client.token  # python3-consul leaves it out of heartbeats
        while True:
            try:
                index = step(client, index)
            except requests.ConnectionError:
                time.sleep(0.2)
    threading.Thread(target=run, daemon=True).start()


def beat(client, _):
    assert client.agent.check.ttl_pass(f"service:{ID}")
    time.sleep(1)


def follow_instances(client, index):
    index, entries = client.health.service("orders", index=index, passing=True)
    known["ports"] = [entry["Service"]["Port"] for entry in entries]
    return index


def follow_setting(client, index):
    index, pair = client.kv.get("config/orders/greeting", index=index)
    known["setting"] = pair["Value"].decode()
    return index


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        if self.path == "/call":
            with urllib.request.urlopen(f"http://127.0.0.1:{random.choice(known['ports'])}/port") as answer:
                body = answer.read()
        else:
            body = json.dumps(known if self.path == "/known" else PORT).encode()
        self.send_response(200)
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


server = http.server.ThreadingHTTPServer(("127.0.0.1", PORT), Handler)
consul.Consul(HOST, int(CONSUL_PORT)).agent.service.register("orders", ID, port=PORT, check=consul.Check.ttl("5s"))
for one in (beat, follow_instances, follow_setting):
    repeat(one)
server.serve_forever()
