// A member of a group: `node member.js ADDRESS CLIENT GROUP TOPIC`. It prints the partition and the offset of each record once
// it has processed it, and leaves at SIGTERM.
import "./older_node.js";

const [address, client, groupId, topic] = process.argv.slice(2);
const session = { sessionTimeout: 6000, heartbeatInterval: 500 };
const fetchBytes = Number(process.env.FETCH_BYTES ?? 1 << 20);
const processed = (partition, offset) => console.log(`${partition} ${offset}`);
const terminated = new Promise((resolve) => process.on("SIGTERM", resolve));

async function kafkajs() {
  const { default: library } = await import("kafkajs");
  const kafka = new library.Kafka({ clientId: "js", brokers: [address], logLevel: library.logLevel.ERROR, retry: { retries: 100, maxRetryTime: 500 } });
  const consumer = kafka.consumer({ groupId, ...session, maxBytesPerPartition: fetchBytes });
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  await consumer.run({ eachMessage: async ({ partition, message }) => processed(partition, message.offset) });
  await terminated;
  await consumer.disconnect();
}

async function platformatic() {
  const { Consumer } = await import("@platformatic/kafka");
  const consumer = new Consumer({ clientId: "js", bootstrapBrokers: [address], groupId, ...session, retries: 100, retryDelay: 100 });
  const stream = await consumer.consume({ topics: [topic], mode: "committed", fallbackMode: "earliest", autocommit: 100, maxBytes: fetchBytes });
  terminated.then(() => stream.close());
  for await (const message of stream) processed(message.partition, message.offset);
  await consumer.close(true);
}

async function confluent() {
  const { default: library } = await import("@confluentinc/kafka-javascript");
  const { Kafka, logLevel } = library.KafkaJS;
  const consumer = new Kafka({ kafkaJS: { brokers: [address], logLevel: logLevel.ERROR } }).consumer({
    kafkaJS: { groupId, fromBeginning: true, ...session, autoCommitInterval: 200, maxBytesPerPartition: fetchBytes },
  });
  await consumer.connect();
  await consumer.subscribe({ topics: [topic] });
  await consumer.run({ eachMessage: async ({ partition, message }) => processed(partition, message.offset) });
  await terminated;
  await consumer.disconnect();
}

await { kafkajs, platformatic, confluent }[client]();
process.exit(0);
