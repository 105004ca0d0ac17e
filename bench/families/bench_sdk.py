"""The library's CPU against librdkafka's: a million messages of 128 B, produced and consumed, in batches of one size.

Both against the same broker, each over its own protocol, on a core of its own.
"""
import json
import os
import subprocess
import sys

import bench_sdk_release
import bench_servers as servers
from bench_figures import Figure, Table

MESSAGES = 1_000_000
BATCH_KIB = 256
LINGER_MS = 5
BY_RECORD = {"records": "a loop over records()", "handler": "on_record", "awaited": "wait() and records()"}


def client(program, broker, port, **options):
    command = [str(servers.BUILD / program), "--port", str(port)]
    for name, value in options.items():
        command += ["--" + name.replace("_", "-"), str(value)]
    done = subprocess.run(command, capture_output=True, text=True,
                          preexec_fn=lambda: os.sched_setaffinity(0, {servers.LOAD_CORE}))
    if done.returncode:
        sys.exit(f"bench: {' '.join(command)} ended with {done.returncode}: {done.stderr}")
    return json.loads(done.stdout)


def run(options):
    produce = Figure("sdk", "produce a million, idempotent, delivery results: CPU", "s", "librdkafka", 0.5, digits=3)
    consume = Figure("sdk", "consume a million, CRC checked: CPU", "s", "librdkafka", 0.5, digits=3)
    by_record = {mode: Figure("sdk", f"a member consumes a million, with {name}: CPU", "s", "by batch", 1.2, digits=3)
                 for mode, name in BY_RECORD.items()}
    batches, version = {}, ""
    for number in range(options.rounds):
        with servers.Scratch() as directory:
            broker = servers.Broker(directory, options.journal_mib)
            sides = [("bench_sdk_rdkafka", broker.port), ("bench_sdk", broker.native_port)]
            results = {}
            for side in sides if number % 2 == 0 else reversed(sides):
                program, port = side
                broker.topic(program)
                for mode in ("produce", "consume"):
                    results[program, mode] = client(program, broker, port, mode=mode, topic=program, messages=MESSAGES,
                                                    batch_kib=BATCH_KIB, linger_ms=LINGER_MS)
                if number == 0:
                    broker.topic("counted-" + program)
                    batches[program] = client(program, broker, port, mode="produce", topic="counted-" + program, messages=MESSAGES,
                                              batch_kib=BATCH_KIB, linger_ms=LINGER_MS, statistics=1)["batches"]
            modes = ["batches", *BY_RECORD]
            member = {mode: client("bench_sdk", broker, broker.native_port, mode=mode, topic="bench_sdk", messages=MESSAGES)["cpu_s"]
                      for mode in (modes if number % 2 == 0 else reversed(modes))}
            for mode, figure in by_record.items():
                figure.add(member["batches"], member[mode])
            broker.stop()
            version = results["bench_sdk_rdkafka", "consume"]["version"]
            for figure, mode in ((produce, "produce"), (consume, "consume")):
                figure.add(results["bench_sdk_rdkafka", mode]["cpu_s"], results["bench_sdk", mode]["cpu_s"])
    return Table("sdk", f"CPU of a client process, {MESSAGES} messages of 128 B", [
        f"librdkafka {version} over Kafka's protocol, libsluice over the native one, each on one core, the broker on another. Batches of up to "
        f"{BATCH_KIB} KiB, linger {LINGER_MS} ms on both sides ({batches['bench_sdk_rdkafka']} batches and {batches['bench_sdk']}); all else default, "
        "but for librdkafka's check.crcs. Sequence verified by both, the same way.",
    ], [produce, consume, *by_record.values(), *([] if options.against else bench_sdk_release.compare(options, client))],
        ["librdkafka looks for work in a loop while as many requests are under way as may be: the slower the broker, the more CPU."])
