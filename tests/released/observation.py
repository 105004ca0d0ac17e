"""The state of a broker as clients see it: topics, their
settings, and every record. Two observations are compared with ==.

Owner: the promise of docs/operate/upgrades.md that the data of a released version opens completely.
"""
import contextlib
import hashlib
import http.client
import json

from confluent_kafka.admin import ConfigResource
from kafka import KafkaAdminClient

import clients

MEMORY_RECORDS = 500  # the number of records that make_data.py writes to the memory topic


def settings_of(admin, topic):
    """The explicit settings of the topic."""
    resource = ConfigResource(ConfigResource.Type.TOPIC, topic)
    entries = admin.describe_configs([resource])[resource].result(clients.LIMIT_S)
    return {name: entry.value for name, entry in sorted(entries.items()) if not entry.is_default}


def partition_of(broker, topic, partition):
    """The offsets, and a digest of each record's offset, key, value, headers and time."""
    digest = hashlib.sha256()
    for message in clients.messages(broker, topic, partition):
        # The broker sets the times of a LogAppendTime topic. They differ in each run, so only their type is compared.
        time = message.timestamp()[0] if topic == "settings" else message.timestamp()
        digest.update(repr((message.offset(), message.key(), message.value(), message.headers(), time)).encode())
    start, end = clients.watermarks(broker, topic, partition)
    return {"start": start, "end": end, "records": digest.hexdigest()}


def memory_partition_of(broker, topic, partition):
    """A memory topic is empty after a restart, and continues above every offset that it has used."""
    start, end = clients.watermarks(broker, topic, partition)
    return {"records": end - start, "above": end >= MEMORY_RECORDS}


def groups_of(broker):
    """Returns {group: {"state": ..., "members": ..., "positions": {"TOPIC-PARTITION": offset}}}."""
    admin = KafkaAdminClient(bootstrap_servers=f"127.0.0.1:{broker.port}")
    groups = {}
    for name, _ in sorted(admin.list_consumer_groups()):
        told = admin.describe_consumer_groups([name])[0]
        positions = admin.list_consumer_group_offsets(name)
        groups[name] = {"state": told.state, "members": len(told.members),
                        "positions": {f"{at.topic}-{at.partition}": position.offset for at, position in sorted(positions.items())}}
    admin.close()
    return groups


def configuration_of(broker):
    """Returns the keys as Consul's API shows them, and a digest of their history. Returns None if there are no keys."""
    with contextlib.closing(http.client.HTTPConnection(broker.http_address, timeout=clients.LIMIT_S)) as connection:
        connection.request("GET", "/v1/kv/?recurse")
        pairs = connection.getresponse().read()
    return {"keys": json.loads(pairs), "history": partition_of(broker, "_config", 0)} if pairs else None


def discovery_of(broker):
    """Returns the instances as Consul's API shows them, and a digest of their history. Returns None if there are none."""
    with contextlib.closing(http.client.HTTPConnection(broker.http_address, timeout=clients.LIMIT_S)) as connection:
        connection.request("GET", "/v1/health/service/orders")
        entries = json.loads(connection.getresponse().read())
    for entry in entries:  # this check is not stored, and older releases do not show it
        entry["Checks"] = [check for check in entry["Checks"] if check["CheckID"] != "serfHealth"]
    return {"instances": entries, "history": partition_of(broker, "_discovery", 0)} if entries else None


def observe(broker):
    """Returns {topic: {"settings": ..., "partitions": [...]}}, and the consumer groups, the configuration and the instances if there are some."""
    admin = clients.admin(broker)
    seen = {}
    groups = groups_of(broker)
    if groups:
        seen["consumer groups"] = groups
    configuration = configuration_of(broker)
    if configuration:
        seen["the configuration"] = configuration
    discovery = discovery_of(broker)
    if discovery:
        seen["the instances"] = discovery
    for name, partitions in sorted(clients.describe(broker).items()):
        if name == "__consumer_offsets":
            continue  # its records depend on the moment
        observed = memory_partition_of if name == "memory" else partition_of
        seen[name] = {"settings": settings_of(admin, name),
                      "partitions": [observed(broker, name, index) for index in sorted(partitions)]}
    return seen
