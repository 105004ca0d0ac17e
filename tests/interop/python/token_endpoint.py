"""An outside issuer with a token endpoint, on loopback: token_endpoint.py LIFETIME_S. The client's id is the subject.

It prints its URL and its keys. At the end of its input it prints how many tokens each client has got.
"""
import base64
import collections
import json
import pathlib
import sys
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "process" / "harness"))
from issuer import Handler, Issuer, Key


class TokenEndpoint(Handler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        name = base64.b64decode(self.headers["Authorization"].split()[1]).decode().partition(":")[0]
        issued[name] += 1
        token = issuer.token(name, exp=int(time.time()) + int(sys.argv[1]), groups=["platform"])
        self.path = f"/{name}"
        issuer.answers[self.path] = (200, {"Content-Type": "application/json"}, json.dumps({"access_token": token}))
        self.do_GET()


issuer, issued = Issuer(), collections.Counter()
issuer.keys, issuer.server.RequestHandlerClass = [Key("rsa", "RS256")], TokenEndpoint
print(issuer.url, issuer.key_set(), sep="\n", flush=True)
sys.stdin.read()
print(json.dumps(issued))
