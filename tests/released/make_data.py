#!/usr/bin/python3
"""Keeps the data of a release, so that tests open it with later versions:

    tests/released/make_data.py NAME PATH/TO/sluiced

writes data-NAME-stopped.tar.zst, data-NAME-killed.tar.zst and NAME.json beside this file. Run it once for each new data
format, with the binary of the commit that introduced the format; NAME is that commit.
"""
import hashlib
import json
import os
import pathlib
import struct
import subprocess
import sys
import tempfile
import time

from confluent_kafka import Producer, TopicPartition

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "process" / "harness"))
sys.dont_write_bytecode = True
import clients  # noqa: E402
import wire  # noqa: E402
from access_data import fill_access, observe_access  # noqa: E402
from archives import pack  # noqa: E402
from broker import Broker  # noqa: E402
from consul import Consul  # noqa: E402
from observation import MEMORY_RECORDS, observe  # noqa: E402

SETTINGS = {"journal.capacity_bytes": "32MiB", "journal.file_bytes": "4MiB", "log.run_bytes": "128KiB",
            "memory.budget_bytes": "128MiB", "disk.reserve_bytes": "1MiB", "topics.auto_create": "false",
            "http.listen": "127.0.0.1:0",
            "groups.offsets_retention_ms": str(3650 * 86_400_000)}  # the stored positions must not expire
CODECS = ["none", "gzip", "snappy", "lz4", "zstd"]
FOREVER = {"retention.ms": "-1"}
DELETE_RECORDS = 21


def delete_records(broker, topic, offset):
    """DeleteRecords v0 of partition 0, which Debian's clients lack."""
    body = struct.pack(">i", 1) + wire.string(topic) + struct.pack(">iiqi", 1, 0, offset, 10_000)
    connection = wire.Connection(broker)
    connection.send(wire.request(DELETE_RECORDS, 0, body))
    answer = connection.reply()[1]
    if answer[-2:] != b"\0\0":
        sys.exit(f"DeleteRecords was refused: {answer!r}")


def fill(broker):
    """Creates topics of every kind, with all codecs, headers, nulls
    and times. Deletes one topic, and the first records of another."""
    for name, partitions, settings in [("plain", 3, FOREVER), ("large", 1, FOREVER | {"segment.bytes": "1048576"}),
                                       ("cut", 1, FOREVER), ("gone", 2, {}), ("empty", 1, {}), ("memory", 1, {"storage": "memory"}),
                                       ("settings", 1, FOREVER | {"max.message.bytes": "2000000", "message.timestamp.type": "LogAppendTime"})]:
        clients.create_topic(broker, name, partitions, **settings)
    for codec in CODECS:
        producer = Producer(clients.common(broker) | {"enable.idempotence": True, "compression.type": codec, "linger.ms": 5,
                                                      "message.max.bytes": 2_000_000})
        for i in range(400):
            producer.produce("plain", key=f"k{i % 50}", value=None if i % 97 == 0 else f"{codec} {i} " + "x" * (i % 300), partition=i % 3,
                             headers=[("codec", codec.encode()), ("empty", b"")], timestamp=1_700_000_000_000 + i)
        for i in range(MEMORY_RECORDS // len(CODECS)):
            producer.produce("cut", value=f"{codec} {i}", partition=0)
            producer.produce("gone", value="x", partition=i % 2)
            producer.produce("memory", value=f"{i}", partition=0)
            producer.produce("settings", value=f"{codec} {i}", partition=0)
        if codec in ("none", "lz4"):
            for i in range(60):
                producer.produce("large", value=hashlib.sha256(f"{codec}{i}".encode()).hexdigest() * 900, partition=0)
        if producer.flush(clients.LIMIT_S):
            sys.exit("the broker did not take all records")
    delete_records(broker, "cut", 250)
    clients.delete_topic(broker, "gone")


def fill_groups(broker):
    """Makes a group that keeps a static member, one that only has positions, and one of the new protocol."""
    held = clients.consumer(broker, **{"group.id": "held", "group.instance.id": "pod-1", "session.timeout.ms": 1_800_000,
                                       "max.poll.interval.ms": 1_800_000})
    held.subscribe(["plain"])
    while len(held.assignment()) < 3:
        held.poll(0.1)
    held.commit(offsets=[TopicPartition("plain", partition, 10 + partition) for partition in range(3)], asynchronous=False)
    left = clients.consumer(broker, **{"group.id": "left"})
    left.commit(offsets=[TopicPartition("cut", 0, 300)], asynchronous=False)
    left.close()
    sluice = pathlib.Path(os.environ["SLUICED"]).with_name("sluice")
    subprocess.run([sluice, "--broker", f"127.0.0.1:{broker.native_port}", "consume", "large", "--group", "newer", "--count", "7"],
                   check=True, stdout=subprocess.DEVNULL)
    return held  # its process ends with this one, and does not leave


def fill_configuration(broker):
    """Makes keys in two layers, with a comment, a changed key and a removed one."""
    sluice = pathlib.Path(os.environ["SLUICED"]).with_name("sluice")
    for words in (["set", "db.pool=8", "log.level=info", "gone=1"], ["unset", "gone"], ["set", "db.pool=16"],
                  ["set", "db.pool=64", "--service", "orders", "--comment", "black friday"]):
        subprocess.run([sluice, "--broker", f"127.0.0.1:{broker.native_port}", "config", *words], check=True,
                       env=os.environ | {"USER": "ops"})


def fill_discovery(broker):
    """Makes an instance with a TTL, one that is draining, one that was removed, and a split."""
    consul = Consul(broker)
    consul.register("orders", "ttl", Port=8080, Tags=["v1"], Meta={"version": "1.4.2"}, Check={"TTL": "24h", "Status": "passing"})
    consul.register("orders", "gone")
    consul.close()
    sluice = pathlib.Path(os.environ["SLUICED"]).with_name("sluice")
    for words in (["register", "orders", "--address", "10.0.0.9:8080"], ["drain", "orders", "orders-8080", "--comment", "an upgrade"],
                  ["remove", "orders", "gone"], ["route", "orders", "--split", "1.5.*=10"]):
        subprocess.run([sluice, "--broker", f"127.0.0.1:{broker.native_port}", "service", *words], check=True,
                       env=os.environ | {"USER": "ops"})


def main():
    if len(sys.argv) != 3 or sys.argv[1].startswith("-"):
        sys.exit(__doc__)
    name, os.environ["SLUICED"] = sys.argv[1:]
    expected, members = {}, []
    for how in ("stopped", "killed"):
        with tempfile.TemporaryDirectory() as directory:
            broker = Broker(directory, shards=2, settings=SETTINGS).start()
            fill(broker)
            members.append(fill_groups(broker))
            fill_configuration(broker)
            fill_discovery(broker)
            expected[how] = observe(broker)
            expected[how]["memory"]["partitions"] = [{"records": 0, "above": True}]
            signer = fill_access(broker)
            expected[f"access, {how}"] = {"made_s": int(time.time()), "signer": signer, "seen": observe_access(broker)}
            broker.kill() if how == "killed" else broker.terminate()
            pack(HERE / f"data-{name}-{how}.tar.zst", {".": broker.data})
    (HERE / f"{name}.json").write_text(json.dumps(expected, indent=1) + "\n")


if __name__ == "__main__":
    main()
