// Reads the commands of peers.py, and calls the function of each verb.
import { createInterface } from "node:readline";

const [servers, user, pass] = process.argv.slice(-3);
export const options = { servers: servers.split(","), noRandomize: true, ...(user && { user, pass }) };
export const limitMs = 5000;

export async function obey(verbs) {
  for await (const line of createInterface({ input: process.stdin })) {
    const [verb, subject, body] = line.split(" ");
    try {
      console.log(`= ${(await verbs[verb](subject, body)) ?? "ok"}`);
    } catch (error) {
      console.log("= failed", error?.message);
    }
  }
  process.exit();
}
