// `node access.js CLIENT`: a client in the trial of logins and rights.
// ../access_programs.py describes the parameters and the output.
import "./older_node.js";
import { readFileSync } from "node:fs";
import { request } from "node:https";
import net from "node:net";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import tls from "node:tls";

const { ADDRESS: address, TOPIC: topic, GROUP: groupId, ROLES: roles, TOKEN_URL: tokenUrl } = process.env;
const { MECHANISM: mechanism, NAME: username, SECRET: password, CA: caFile } = process.env;
const ca = caFile && readFileSync(caFile);
const RETRY_MS = 500, retries = Math.ceil(process.env.PATIENCE_MS / RETRY_MS);

/** The messages of an error and of its causes, each once. */
function messages(error) {
  const cause = error.errors?.at(-1) ?? error.cause;
  return new Set([error.message, ...(cause instanceof Error ? messages(cause) : [])]);
}
const report = (error) => console.log(`error ${[...messages(error)].join(" / ").replaceAll("\n", " ")}`);
const consumed = (value) => console.log(`consumed ${value}`);

/** The broker may be away. */
async function fetchToken() {
  for (let nth = 0; nth < retries; ++nth) {
    const token = await requestToken().catch(() => sleep(RETRY_MS));
    if (token) return token;
  }
  return requestToken();
}

async function requestToken() {
  const headers = { "content-type": "application/x-www-form-urlencoded" };
  const options = { method: "POST", ca, auth: `${username}:${password}`, headers, agent: false };
  const answer = await new Promise((resolve, reject) =>
    request(tokenUrl, options, resolve).on("error", reject).end("grant_type=client_credentials"));
  if (answer.statusCode !== 200) throw new Error(`the token endpoint answers ${answer.statusCode}`);
  return (await json(answer)).access_token;
}

/** KafkaJS keeps a connection whose requests time out, and asks for new leaders only when the connection fails. */
function socketFactory({ host, port, ssl, onConnect }) {
  const socket = ssl ? tls.connect({ host, port, servername: host, ...ssl }, onConnect) : net.connect({ host, port }, onConnect);
  return socket.setTimeout(15000, () => socket.destroy(new Error("the broker is silent")));
}

async function kafkajs() {
  const { default: { Kafka, logLevel } } = await import("kafkajs");
  // settings of kafkajs
  const oauthBearerProvider = async () => ({ value: await fetchToken() });
  const settings = { brokers: address.split(","), ssl: { ca }, sasl: { mechanism, username, password, oauthBearerProvider } };
  // end settings
  if (!ca) delete settings.ssl;
  if (!mechanism) delete settings.sasl;
  const logCreator = () => ({ log }) => console.error(log.message, log.error ?? "");
  const retry = { retries, maxRetryTime: RETRY_MS };
  const kafka = new Kafka({ ...settings, retry, socketFactory, connectionTimeout: 10000, logLevel: logLevel.ERROR, logCreator });
  return {
    async producer() {
      const producer = kafka.producer();
      await producer.connect();
      // Without a key, each retry takes the next partition. An abandoned attempt can then arrive there behind later records.
      return (value) => producer.send({ topic, messages: [{ key: value, value }] });
    },
    async consume() {
      const consumer = kafka.consumer({ groupId, sessionTimeout: 10000 }); // a join can be silent for so long
      const run = () => consumer.run({ eachMessage: async ({ message }) => consumed(message.value) });
      consumer.on(consumer.events.CRASH, ({ payload: { error, restart } }) => {
        report(error);
        // KafkaJS takes a connection that breaks during a login for a refusal, and does not restart by itself.
        if (!restart) sleep(RETRY_MS).then(run).catch(report);
      });
      await consumer.connect();
      await consumer.subscribe({ topics: [topic], fromBeginning: true });
      await run();
    },
  };
}

const hasGivenUp = (error) => [...messages(error)].some((text) => / failed \d+ times|^Cannot find broker/.test(text));

/**
 * After a change of leader, a consumer can spend all its retries on the old leader, or on the fetch session of another request.
 * It also keeps a coordinator that is gone from the metadata. Only a new consumer gets past all three, so each has few retries.
 */
async function readUntilItGivesUp(consumer) {
  const failure = new Promise((_, reject) => consumer.on("error", reject).on("consumer:heartbeat:error", ({ error }) => reject(error)));
  const read = async () => {
    const stream = await consumer.consume({ topics: [topic], mode: "committed", fallbackMode: "earliest" });
    for await (const message of stream) consumed(message.value);
  };
  await Promise.race([read(), failure]).catch((error) => {
    if (!hasGivenUp(error)) throw error;
  });
  const close = () => consumer.close(true).catch(() => sleep(RETRY_MS).then(close)); // it fails while the coordinator is away
  close();
}

async function platformatic() {
  const { Consumer, Producer } = await import("@platformatic/kafka");
  // settings of platformatic
  const sasl = mechanism === "OAUTHBEARER" ? { mechanism, token: fetchToken } : { mechanism, username, password };
  const settings = { clientId: username, bootstrapBrokers: address.split(","), tls: { ca }, sasl };
  // end settings
  if (!ca) delete settings.tls;
  if (!mechanism) delete settings.sasl;
  Object.assign(settings, { retries, retryDelay: RETRY_MS });
  return {
    async producer() {
      const producer = new Producer(settings);
      return (value) => producer.send({ messages: [{ topic, key: Buffer.from(value), value: Buffer.from(value) }], acks: -1 });
    },
    async consume() {
      // The new consumer gets its partitions when the session of the old one has ended.
      for (;;) await readUntilItGivesUp(new Consumer({ ...settings, groupId, retries: 5, sessionTimeout: 10000 }));
    },
  };
}

async function produce(client) {
  const send = await client.producer();
  for (let nth = 0; ; ++nth) {
    const value = `${groupId}-${nth}`;
    await send(value).then(() => console.log(`acknowledged ${value}`), report);
    await sleep(250);
  }
}

const client = await { kafkajs, platformatic }[process.argv[2]]();
if (roles.includes("produce")) produce(client).catch(report);
if (roles.includes("consume")) client.consume().catch(report);
