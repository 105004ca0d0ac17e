// `node writer.js ADDRESSES TOPIC ID` writes transactions with KafkaJS. ../applications/transactions.py describes its input.
import library from "kafkajs";
import { createInterface } from "node:readline";

const [addresses, topic, id] = process.argv.slice(2);
const retry = { retries: 200, maxRetryTime: 500 };
const kafka = new library.Kafka({ brokers: addresses.split(","), logLevel: library.logLevel.NOTHING, retry });
const producer = kafka.producer({ transactionalId: id, transactionTimeout: 600_000, idempotent: true, maxInFlightRequests: 1, retry });
await producer.connect();

/** KafkaJS leaves it to its caller to repeat the end of a transaction. */
async function repeating(end) {
  for (;;) {
    try {
      return await end();
    } catch (error) {
      if (!error.retriable) throw error;
      console.error(error.message);
      await new Promise((resolve) => setTimeout(resolve, retry.maxRetryTime));
    }
  }
}

let transaction;
for await (const line of createInterface({ input: process.stdin })) {
  if (line === "commit" || line === "abort") {
    await repeating(transaction[line]);
  } else {
    transaction = await producer.transaction();
    await transaction.send({ topic, messages: [0, 1].map((partition) => ({ partition, key: id, value: line })) });
  }
  console.log(line);
}
