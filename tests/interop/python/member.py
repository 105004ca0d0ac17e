"""A member of a group: `member.py ADDRESS CLIENT GROUP TOPIC`.

It prints the partition and the offset of each record once it has processed it, and leaves at SIGTERM.
"""
import asyncio
import os
import signal
import sys

import aiokafka
import confluent_kafka
import kafka
from aiokafka.abc import ConsumerRebalanceListener

ADDRESS, CLIENT, GROUP, TOPIC = sys.argv[1:5]
FETCH_BYTES = int(os.environ.get("FETCH_BYTES", 1 << 20))
running = True


def processed(partition, offset):
    print(partition, offset, flush=True)


def confluent(**protocol):
    consumer = confluent_kafka.Consumer({"bootstrap.servers": ADDRESS, "group.id": GROUP, "auto.offset.reset": "earliest",
                                         "enable.auto.commit": False, "reconnect.backoff.max.ms": 200, "max.partition.fetch.bytes": FETCH_BYTES} | protocol)

    def commit(*_):
        """A commit during a rebalance fails, and is made again before the partitions are given up."""
        try:
            consumer.commit(asynchronous=False)
        except confluent_kafka.KafkaException as error:
            print(error, file=sys.stderr)

    consumer.subscribe([TOPIC], on_revoke=commit)
    while running:
        messages = [message for message in consumer.consume(500, 0.2) if message.error() is None]
        for message in messages:
            processed(message.partition(), message.offset())
        if messages:
            commit()
    consumer.close()


def python():
    consumer = kafka.KafkaConsumer(bootstrap_servers=ADDRESS, group_id=GROUP, auto_offset_reset="earliest", enable_auto_commit=False,
                                   session_timeout_ms=6000, heartbeat_interval_ms=500, max_partition_fetch_bytes=FETCH_BYTES)

    def commit():
        try:
            consumer.commit()
        except kafka.errors.KafkaError as error:
            print(repr(error), file=sys.stderr)

    consumer.subscribe([TOPIC])  # a listener of this client can't commit
    while running:
        batches = consumer.poll(timeout_ms=200)
        for records in batches.values():
            for record in records:
                processed(record.partition, record.offset)
        if batches:
            commit()
    consumer.close()


async def aio():
    consumer = aiokafka.AIOKafkaConsumer(bootstrap_servers=ADDRESS, group_id=GROUP, auto_offset_reset="earliest", enable_auto_commit=False,
                                         session_timeout_ms=6000, heartbeat_interval_ms=500, max_partition_fetch_bytes=FETCH_BYTES)

    async def commit():
        try:
            await consumer.commit()
        except aiokafka.errors.KafkaError as error:
            print(repr(error), file=sys.stderr)

    class Listener(ConsumerRebalanceListener):
        async def on_partitions_revoked(self, revoked):
            await commit()

        def on_partitions_assigned(self, assigned):
            pass

    consumer.subscribe([TOPIC], listener=Listener())
    await consumer.start()
    while running:
        batches = await consumer.getmany(timeout_ms=200)
        for records in batches.values():
            for record in records:
                processed(record.partition, record.offset)
        if batches:
            await commit()
    await consumer.stop()


def over(*_):
    global running
    running = False


signal.signal(signal.SIGTERM, over)
if CLIENT == "confluent":
    confluent(**{"session.timeout.ms": 6000, "heartbeat.interval.ms": 500})
elif CLIENT == "confluent-new":
    confluent(**{"group.protocol": "consumer"})
elif CLIENT == "python":
    python()
else:
    asyncio.run(aio())
