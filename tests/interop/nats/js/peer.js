// The peer with nats.js. The first argument is the package of version 2 or 3.
import { limitMs, obey, options } from "./commands.js";

const nats = await import(process.argv[2]);
const nc = await nats.connect(options);

function header(name, value) {
  const headers = nats.headers();
  headers.set(name, value);
  return { headers };
}

async function subscribe(subject, handle, queue) {
  nc.subscribe(subject, { queue, callback: (error, message) => (error ? console.error(error) : handle(message, message.string())) });
  await nc.flush();
}

function answer(request, body) {
  if (body === "bad") request.respond("", header("Nats-Service-Error-Code", "400"));
  else request.respond(`re:${body}`);
}

function work(job, body) {
  const attempt = job.headers.get("sluice-attempt");
  console.log("job", body, attempt);
  const first = { bad: ["+TERM no address"], later: ['-NAK {"delay": 3600000000000}'], again: ["-NAK busy"], hold: [] };
  for (const reply of (attempt === "1" && first[body]) || ["+WPI", "+ACK"]) job.respond(reply);
}

await obey({
  listen: (subject) => subscribe(subject, (message, body) => console.log("heard", body, message.headers.get("Colour"))),
  publish: (subject, body) => nc.publish(subject, body, header("Colour", "red")),
  serve: (subject, name) => subscribe(subject, answer, name),
  work: (subject) => subscribe(subject, work),
  async request(subject, body) {
    try {
      const reply = await nc.request(subject, body, { timeout: limitMs });
      return (reply.headers?.get("Nats-Service-Error-Code") ?? "") + reply.string();
    } catch (error) {
      if (error.code === "503" || error.isNoResponders?.()) return "nobody";
      throw error;
    }
  },
  async store(subject, body) {
    const stored = (await nc.request(subject, body, { timeout: limitMs })).json();
    if (stored.error) throw new Error(stored.error.description);
    return stored.seq;
  },
});
