"""A worker with confluent-kafka. failover.py says what it does."""
import signal
import sys
import threading

from confluent_kafka import AcknowledgeType, KafkaException, ShareConsumer

address, group, topic = sys.argv[1:]
over = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: over.set())
worker = ShareConsumer({"bootstrap.servers": address, "group.id": group, "share.acknowledgement.mode": "explicit"})
worker.subscribe([topic])
while not over.is_set():
    try:
        jobs = worker.poll(0.2)
    except KafkaException as error:
        print(error, file=sys.stderr)
        continue
    print("polled")
    for job in jobs:
        value, attempt = job.value().decode(), job.delivery_count()
        print("ran", job.partition(), value, attempt)
        fails = value.startswith("flaky") and attempt == 1
        worker.acknowledge(job, AcknowledgeType.REJECT if value.startswith("bad") else AcknowledgeType.RELEASE if fails else AcknowledgeType.ACCEPT)
    for part, failure in worker.commit_sync().items():
        if failure is None:
            print("confirmed", part.partition)
worker.close()
