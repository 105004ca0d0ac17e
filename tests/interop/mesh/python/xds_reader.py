"""Reads the agent's xDS with the published descriptors. An unknown field ends it with an error.

xds_reader.py fields HEADER   compares the numbers of a header with the descriptors, and prints their count
xds_reader.py files FOLDER    reads the JSON files that an agent has written for Envoy
xds_reader.py stream SOCKET   sends each line as a DiscoveryRequest, and prints each response; both are JSON
"""
import importlib
import json
import pathlib
import re
import sys

import grpc
from envoy.config.bootstrap.v3.bootstrap_pb2 import Bootstrap
from envoy.service.discovery.v3.discovery_pb2 import DiscoveryRequest, DiscoveryResponse
from google.protobuf import any_pb2, descriptor_pool, json_format, message, message_factory, unknown_fields

for extension in ["filters.http.rbac.v3.rbac", "filters.http.router.v3.router", "filters.network.http_connection_manager.v3.http_connection_manager",
                  "resource_monitors.downstream_connections.v3.downstream_connections", "retry.host.previous_hosts.v3.previous_hosts",
                  "transport_sockets.tls.v3.tls", "upstreams.http.v3.http_protocol_options"]:
    importlib.import_module(f"envoy.extensions.{extension}_pb2")

descriptor_of = descriptor_pool.Default().FindMessageTypeByName
METHOD = "/envoy.service.discovery.v3.AggregatedDiscoveryService/StreamAggregatedResources"


def check_known(value):
    if isinstance(value, any_pb2.Any):
        check_known(message_factory.GetMessageClass(descriptor_of(value.TypeName())).FromString(value.value))
    elif isinstance(value, message.Message):
        unknown = [field.field_number for field in unknown_fields.UnknownFieldSet(value)]
        assert not unknown, f"{value.DESCRIPTOR.full_name} has the unknown fields {unknown}"
        check_known([inner for field, inner in value.ListFields() if field.message_type])
    else:
        for inner in value.values() if hasattr(value, "values") else value:
            check_known(inner)


def fields(header):
    count = 0
    for section in pathlib.Path(header).read_text().split("// package ")[1:]:
        for name, body in re.findall(r"\{ +// (\S+)\n([^}]*)", section):
            known = list(descriptor_of(f"{section.split()[0]}.{name}").fields)
            known += [value for field in known if field.enum_type for value in field.enum_type.values]
            for constant, number in re.findall(r"\bk(\w+) =\s+(\d+)", body):
                assert (constant.lower(), int(number)) in [(one.name.replace("_", "").lower(), one.number) for one in known], f"{name}: {constant}"
                count += 1
    print(count)


def files(folder):
    paths = list(pathlib.Path(folder).glob("*.json"))
    for path in paths:
        json_format.Parse(path.read_text(), Bootstrap() if path.name == "bootstrap.json" else DiscoveryResponse())
    print(len(paths))


def stream(path):
    channel = grpc.insecure_channel(f"unix:{path}", [("grpc.default_authority", path)])  # as grpc-java does
    call = channel.stream_stream(METHOD, DiscoveryRequest.SerializeToString, DiscoveryResponse.FromString)
    for response in call((json_format.Parse(line, DiscoveryRequest()) for line in sys.stdin), wait_for_ready=True):
        check_known(response)
        print(json.dumps(json_format.MessageToDict(response, preserving_proto_field_name=True)), flush=True)


{"fields": fields, "files": files, "stream": stream}[sys.argv[1]](sys.argv[2])
