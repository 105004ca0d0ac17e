"""Copies one record, and knows nothing of tracing: relay.py GROUP FROM TO"""
import logging
import sys

import confluent_kafka

group, source, target = sys.argv[1:]
broker = {"bootstrap.servers": "127.0.0.1:9092"}
consumer = confluent_kafka.Consumer(broker | {"group.id": group, "auto.offset.reset": "earliest"})
producer = confluent_kafka.Producer(broker)
consumer.subscribe([source])
record = consumer.poll(120)
producer.produce(target, record.value())
producer.flush()
logging.getLogger(group).warning("copied %s", record.value().decode())
consumer.commit(asynchronous=False)
consumer.close()
