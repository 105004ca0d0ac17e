"""The shop's service `orders` with a fault: faulty_orders.py FILE. The file names the fault, and may change at any time.

    (empty)    none                              crash   it ends, also at each start
    500, 404   each order gets this status       deaf    it does not begin to listen
    hang       no order gets an answer           share   each fifth order gets 500

GET /health succeeds despite the fault, and sends a span even if its caller is not sampled.
"""
import http.server
import itertools
import os
import pathlib
import sys
import threading
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "client/examples/shop"))
import orders  # noqa: E402
from spans import SERVER, Span  # noqa: E402

fault, numbers = pathlib.Path(sys.argv[1]).read_text, itertools.count(1)


def outlast(name):
    while fault() == name:
        time.sleep(0.2)


class FaultyOrders(orders.Orders):
    def do_GET(self):
        with Span("GET /health", SERVER, self.headers["traceparent"]):
            self.answer(200, {})

    def do_POST(self):
        outlast("hang")
        status = "500" if fault() == "share" and next(numbers) % 5 == 0 else fault()
        if not status.isdigit():
            return super().do_POST()
        self.rfile.read(int(self.headers["Content-Length"]))
        self.answer(int(status), {"error": "this is a drill"})


outlast("deaf")
if fault() != "crash":
    server = http.server.ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), FaultyOrders)
    threading.Thread(target=server.serve_forever, daemon=True).start()
while fault() != "crash":
    orders.producer.poll(0.2)
os._exit(1)
