"""Calls of an application's REST API."""
import contextlib
import http.client
import json

from .topics import LIMIT_S


def call(site, port, method, path, body=None):
    """Repeats the call until it succeeds, and returns its JSON. rest.log has the refusals."""
    def answer():
        with contextlib.suppress(ConnectionError), contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=LIMIT_S)) as connection:
            connection.request(method, path, body and json.dumps(body), {"Content-Type": "application/json"})
            response = connection.getresponse()
            if response.status < 300:
                return response.read() or "null"
            with open(site.directory / "rest.log", "a") as log:
                print(method, path, response.status, response.read(), file=log)
    return json.loads(site.until(answer, f"{method} {path} succeeds"))
