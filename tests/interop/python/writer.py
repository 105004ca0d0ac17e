"""`writer.py ADDRESSES TOPIC ID` writes transactions with librdkafka. ../applications/transactions.py describes its input."""
import sys

import confluent_kafka

ADDRESSES, TOPIC, ID = sys.argv[1:]

producer = confluent_kafka.Producer({"bootstrap.servers": ADDRESSES, "transactional.id": ID, "transaction.timeout.ms": 600_000})
producer.init_transactions()
for line in map(str.strip, sys.stdin):
    if line == "commit":
        producer.commit_transaction()
    elif line == "abort":
        producer.abort_transaction()
    else:
        producer.begin_transaction()
        for partition in (0, 1):
            producer.produce(TOPIC, line, ID, partition)
        producer.flush()
    print(line, flush=True)
