#!/usr/bin/python3
"""Takes orders by HTTP, and publishes each as an event. It uses an ordinary Kafka client.

With --faulty it is a bad release, for the tour's rollout.
"""
import concurrent.futures
import http.server
import json
import os
import sys
import threading
import urllib.parse
import uuid

import confluent_kafka

from spans import PRODUCER, SERVER, Span

MOST_BODY_BYTES = 4096
producer = confluent_kafka.Producer({
    "bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"], "enable.idempotence": True, "message.timeout.ms": 25_000,
    "security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": "SCRAM-SHA-256",
    "sasl.username": os.environ["SLUICE_USER"], "sasl.password": os.environ["SLUICE_SECRET"]})


def publish(order: dict[str, str], parent: Span) -> None:
    """Returns when the order is on disk. The key keeps a customer's orders in their sequence."""
    with Span("shop.orders publish", PRODUCER, parent.traceparent) as span:
        outcome: concurrent.futures.Future[confluent_kafka.Message] = concurrent.futures.Future()
        producer.produce("shop.orders", key=order["customer"], value=json.dumps(order), headers={"traceparent": span.traceparent},
                         on_delivery=lambda _error, record: outcome.set_result(record))
        record = outcome.result()
        if record.error():
            raise RuntimeError(record.error().str())
        span.name_record(record.topic(), record.partition(), record.offset())


def place(form: dict[str, str], span: Span) -> dict[str, str]:
    if "--faulty" in sys.argv:
        raise RuntimeError("this release has a bug")
    order = {"order": str(uuid.uuid4()), "customer": form["customer"], "item": form["item"]}
    publish(order, span)
    span.log("info", f"{order['customer']} has ordered {order['item']}")
    return {"order": order["order"], "trace": span.trace_id}


class Orders(http.server.BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        size = min(int(self.headers.get("Content-Length", 0)), MOST_BODY_BYTES)
        form = dict(urllib.parse.parse_qsl(self.rfile.read(size).decode(errors="replace")))
        if not {"customer", "item"} <= form.keys():
            return self.answer(400, {"error": "send a form such as customer=17@mail.example&item=apples"})
        try:
            with Span("POST /orders", SERVER, self.headers["traceparent"]) as span:
                receipt = place(form, span)
        except RuntimeError as error:
            return self.answer(500, {"error": str(error)})
        self.answer(202, receipt)

    def answer(self, status: int, fields: dict[str, str]) -> None:
        body = json.dumps(fields).encode() + b"\n"
        self.send_response_only(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


if __name__ == "__main__":
    server = http.server.ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Orders)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    while True:
        producer.poll(1)  # runs on_delivery
