"""Each client reads a compacted topic, with its default fetch size and with a size of 1 byte.

The log begins with removed batches, and has more in its middle. Other batches have lost their first, middle or last records.
"""
import contextlib
import itertools
import re

import kafka
import members

from .topics import LIMIT_S

TOPIC, SIZES = "prices", (None, 1)
# Each letter is the key of a record. A capital one has no value.
BATCHES = ["xxx", "xx", "xab", "cxd", "efx", "x", "xxx", "gxx", "A", "xx", "hix", "x", "z"]


def prepare_log(site, codec="gzip"):
    """Returns the offsets that stay. Each third batch is a transaction, whose marker goes, too."""
    site.topics.create(TOPIC, policy="compact", partitions=1)
    plain, packed, atomic = (site.topics.producer({"linger.ms": 200} | own) for own in ({}, {"compression.type": codec}, {"transactional.id": TOPIC}))
    atomic.init_transactions(LIMIT_S)
    for keys, producer in zip(BATCHES, itertools.cycle((plain, packed, atomic))):
        if producer is atomic:
            atomic.begin_transaction()
        for key in keys:
            producer.produce(TOPIC, key * 100 if key.islower() else None, key.lower())
        assert producer.flush(LIMIT_S) == 0
        if producer is atomic:
            atomic.commit_transaction(LIMIT_S)
    site.until(lambda: len(site.topics.read(TOPIC)) == sum(map(len, BATCHES)), "all records are committed")
    last = sorted({record.key: record for record in site.topics.read(TOPIC)}.values())
    site.compact(TOPIC)
    site.until(lambda: site.topics.read(TOPIC) == last, "only the last record of each key stays")
    return [record.offset for record in last]


def read_as_member(site, name, command, size, last):
    site.start(name, "env", *([f"FETCH_BYTES={size}"] if size else []), *command(site.address, name, TOPIC))
    site.until(lambda: f"0 {last}" in site.output(name), f"{name} reads to the end")
    site.kill(name)
    return [int(line.split()[1]) for line in site.output(name)]


def read_with_debians_clients(site, size, count):
    limit = {"max.partition.fetch.bytes": size} if size else {}
    yield "confluent-kafka", [record.offset for record in site.topics.read(TOPIC, limit)]
    printed = site.run("kcat", "-C", "-b", site.address, "-t", TOPIC, "-e", "-f", "%o ", *(f"-X{name}={size}" for name in limit))
    yield "kcat", list(map(int, printed.split()))
    with contextlib.closing(kafka.KafkaConsumer(TOPIC, bootstrap_servers=site.address, auto_offset_reset="earliest", consumer_timeout_ms=LIMIT_S * 1000,
                                                **{name.replace(".", "_"): size for name in limit})) as reader:
        yield "kafka-python", [record.offset for record in itertools.islice(reader, count)]


def debian(site):
    expected = prepare_log(site)
    for size in SIZES:
        for title, got in read_with_debians_clients(site, size, len(expected)):
            assert got == expected, f"{title} with the fetch size {size} got {got}, and not {expected}"


def of_language(site, language):
    commands = {client.title: client.build() for client in members.CLIENTS if client.language == language}
    expected = prepare_log(site, "lz4" if language == "rust" else "gzip")  # the Rust member is built without zlib
    for (title, command), size in itertools.product(commands.items(), SIZES):
        got = read_as_member(site, re.sub(r"\W+", "-", f"{title} {size}"), command, size, expected[-1])
        assert got == expected, f"{title} with the fetch size {size} got {got}, and not {expected}"
