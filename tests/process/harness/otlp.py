"""Builds export requests of OTLP, and sends them to a gateway. A request is a dictionary in OTLP's form of JSON.

    receiver = otlp.start(self)    # in a GatewayTest
    receiver.export(otlp.traces("shop", [otlp.span(trace=1, span=2, name="POST /orders", ms=41)], version="1.2"))
    receiver.export(otlp.logs("shop", [otlp.line("paid", otlp.WARN, trace=1)]), "json")

An id is a number, or a text of hex.
"""
import base64
import functools
import json
import re
import subprocess
import tempfile
import time

from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory

from broker import wait_until
from cli import LIMIT_S

TRACE, DEBUG, INFO, WARN, ERROR, FATAL = 1, 5, 9, 13, 17, 21
INTERNAL, SERVER, CLIENT, PRODUCER, CONSUMER = range(1, 6)
TYPES = {"protobuf": "application/x-protobuf", "json": "application/json"}
PACKAGES = {"traces": "trace", "logs": "logs", "metrics": "metrics"}


def trace_id(given):
    return f"{given:032x}" if isinstance(given, int) else given


def span_id(given):
    return f"{given:016x}" if isinstance(given, int) else given


def value(given):
    if isinstance(given, dict):
        return {"kvlistValue": {"values": pairs(given)}}
    if isinstance(given, list):
        return {"arrayValue": {"values": [value(one) for one in given]}}
    if isinstance(given, bytes):
        return {"bytesValue": base64.b64encode(given).decode()}
    return {"intValue": str(given)} if type(given) is int else {{str: "stringValue", bool: "boolValue", float: "doubleValue"}[type(given)]: given}


def pairs(attributes):
    return [{"key": key, "value": value(one)} for key, one in (attributes or {}).items() if one is not None]


def given_only(**fields):
    return {name: one for name, one in fields.items() if one}


def span(trace, span, name="work", *, parent=None, start_ns=None, ms=1, kind=INTERNAL, error=None, attributes=None, links=(), **more):
    """`error` is the message of a failure. `links` has pairs of a trace's id and a span's id."""
    start_ns = time.time_ns() if start_ns is None else start_ns
    return given_only(traceId=trace_id(trace), spanId=span_id(span), parentSpanId=span_id(parent), name=name, kind=kind,
                      startTimeUnixNano=str(start_ns), endTimeUnixNano=str(start_ns + round(ms * 1e6)), attributes=pairs(attributes),
                      status=error and {"code": 2, "message": error},
                      links=[{"traceId": trace_id(one), "spanId": span_id(other)} for one, other in links], **more)


def line(body, severity=INFO, *, time_ns=None, trace=None, span=None, attributes=None, **more):
    return given_only(timeUnixNano=str(time.time_ns() if time_ns is None else time_ns), severityNumber=severity, body=value(body),
                      traceId=trace_id(trace), spanId=span_id(span), attributes=pairs(attributes), **more)


def request_of(kind, field, service, items, *, version=None, instance=None, resource=None):
    attributes = {"service.name": service, "service.version": version, "service.instance.id": instance} | (resource or {})
    return {f"resource{kind}": [{"resource": {"attributes": pairs(attributes)}, f"scope{kind}": [{"scope": {"name": "test"}, field: list(items)}]}]}


traces = functools.partial(request_of, "Spans", "spans")
logs = functools.partial(request_of, "Logs", "logRecords")
metrics = functools.partial(request_of, "Metrics", "metrics")


def joined(*requests):
    """One request with the resources of all."""
    (key,) = requests[0]
    return {key: [resource for request in requests for resource in request[key]]}


def signal_of(request):
    return "traces" if "resourceSpans" in request else "logs" if "resourceLogs" in request else "metrics"


@functools.cache
def schema():
    files = [f"opentelemetry/proto/collector/{name}/v1/{name}_service.proto" for name in PACKAGES.values()]
    pool = descriptor_pool.DescriptorPool()
    with tempfile.NamedTemporaryFile() as made:
        subprocess.run(["protoc", "-I/usr/include", "--include_imports", f"--descriptor_set_out={made.name}", *files], check=True)
        for file in descriptor_pb2.FileDescriptorSet.FromString(made.read()).file:
            pool.Add(file)
    return pool


@functools.cache
def message_class(signal, part="Request"):
    name = PACKAGES[signal]
    found = schema().FindMessageTypeByName(f"opentelemetry.proto.collector.{name}.v1.Export{name.title()}Service{part}")
    return message_factory.MessageFactory(schema()).GetPrototype(found)


def with_ids(given, change):
    if isinstance(given, dict):
        return {key: change(one) if key in ("traceId", "spanId", "parentSpanId") else with_ids(one, change) for key, one in given.items()}
    return [with_ids(one, change) for one in given] if isinstance(given, list) else given


def to_protobuf(request):
    usual = with_ids(request, lambda text: base64.b64encode(bytes.fromhex(text)).decode())
    return json_format.ParseDict(usual, message_class(signal_of(request))()).SerializeToString()


def from_protobuf(signal, data, part="Request"):
    usual = json_format.MessageToDict(message_class(signal, part).FromString(data), use_integers_for_enums=True)
    return with_ids(usual, lambda text: base64.b64decode(text).hex())


def grpc_method(signal):
    return f"/opentelemetry.proto.collector.{PACKAGES[signal]}.v1.{PACKAGES[signal].title()}Service/Export"


class Receiver:
    """The port of --otlp of a gateways.Gateway. `url` is a value for OTEL_EXPORTER_OTLP_ENDPOINT."""

    def __init__(self, gateway):
        self.gateway = gateway
        self.port = int(re.search(r"--otlp is at \S+:(\d+)", gateway.log())[1])
        self.url = f"http://127.0.0.1:{self.port}"

    def post(self, signal, body, encoding="protobuf", **more):
        """Sends any bytes once, and returns the gateways.Answer."""
        return self.gateway.post(f"/v1/{signal}", body, **{"port": self.port, "Content_Type": TYPES[encoding]} | more)

    def post_patiently(self, *arguments, **more):
        """Tries again after a 503, as exporters do."""
        return wait_until(lambda: (answer := self.post(*arguments, **more)).status != 503 and answer, "the gateway takes the request")

    def call(self, signal, body, trust=None, **more):
        """Sends any bytes over gRPC, and returns those of the answer. `trust` has the certificate for TLS. Raises grpc.RpcError."""
        import grpc  # it takes long to load
        address, options = f"127.0.0.1:{self.port}", [("grpc.enable_http_proxy", 0)]
        with grpc.secure_channel(address, grpc.ssl_channel_credentials(trust), options) if trust else grpc.insecure_channel(address, options) as channel:
            return channel.unary_unary(grpc_method(signal))(body, timeout=LIMIT_S, **more)

    def export(self, request, encoding="protobuf", secret=None):
        """Demands a success, and returns the partial success, which is empty if all is stored. `encoding` may also be `grpc`."""
        signal, login = signal_of(request), {"authorization": f"Bearer {secret}"} if secret else {}
        body = json.dumps(request).encode() if encoding == "json" else to_protobuf(request)
        if encoding == "grpc":
            said = self.call(signal, body, metadata=list(login.items()))
        else:
            answer = self.post_patiently(signal, body, encoding, **login)
            assert (answer.status, answer.headers["Content-Type"]) == (200, TYPES[encoding]), (answer.status, answer.body)
            said = answer.body
        return (json.loads(said) if encoding == "json" else from_protobuf(signal, said, "Response")).get("partialSuccess", {})


def start(test, *flags, **more):
    """Starts a gateway of a gateways.GatewayTest, with OTLP on a free port."""
    return Receiver(test.gateway("--otlp", "127.0.0.1:0", *flags, **more))
