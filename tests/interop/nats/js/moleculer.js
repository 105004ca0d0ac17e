// The peer with Moleculer. Its nodes find each other on the subjects MOL.>.
import moleculer from "moleculer";
import { limitMs, obey, options } from "./commands.js";

const broker = new moleculer.ServiceBroker({ transporter: { type: "NATS", options }, requestTimeout: limitMs, logLevel: "error" });
await broker.start();

async function start(service) {
  broker.createService(service);
  await broker.waitForServices(service.name, limitMs, 20);
}

await obey({
  listen: (subject) => start({ name: "listener", events: { [subject]: (ctx) => console.log("heard", ctx.params.body, ctx.meta.colour) } }),
  serve: (_, name) => start({ name, actions: { call: (ctx) => `re:${ctx.params.body}` } }),
  publish: async (subject, body) => void (await broker.emit(subject, { body }, { meta: { colour: "red" } })),
  request: (subject, body) => broker.call(subject, { body }),
});
