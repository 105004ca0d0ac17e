// Finds the schemas of a registry by an ordinary search in its topic. The registry itself is never asked.
import { ApiError, get } from "../api";
import type { SearchStep, StoredRecord } from "../types";

const TOPIC = "_schemas";
const MOST_STEPS = 40;
const MOST_FILES = 50;
const MOST_KEPT = 200;
const ASK_AGAIN_MS = 5_000;

interface Stored {
  schema: string;
  schemaType?: "AVRO" | "PROTOBUF" | "JSON";
  references?: { subject: string; version: number }[];
}

export interface RegisteredSchema {
  type: "AVRO" | "PROTOBUF" | "JSON";
  /** The schema, and then those that it refers to. */
  texts: string[];
}

async function findStored(where: string, what: string): Promise<Stored> {
  let cursor: string | null = null;
  for (let steps = 0; steps < MOST_STEPS; steps++) {
    const step: SearchStep = await get("records", { topic: TOPIC, where, cursor, limit: 1 });
    const [found] = step.items;
    if (found) return JSON.parse((await get<StoredRecord>("record", { topic: TOPIC, partition: found.partition, offset: found.offset })).value ?? "");
    if ((cursor = step.cursor) === null) break;
  }
  throw new Error(`the topic ${TOPIC} lacks ${what}`);
}

async function findSchema(id: number): Promise<RegisteredSchema> {
  const all = [await findStored(`value.id = ${id} and value.schema != ""`, "it")];
  const seen = new Set<string>();
  for (const stored of all)
    for (const { subject, version } of stored.references ?? []) {
      const where = `value.subject = "${subject.replaceAll('"', '\\"')}" and value.version = ${Number(version)} and value.schema != ""`;
      if (!seen.has(where) && seen.add(where).size <= MOST_FILES) all.push(await findStored(where, `${subject}, to which it refers`));
    }
  return { type: all[0].schemaType ?? "AVRO", texts: all.map((stored) => stored.schema) };
}

const asked = new Map<number, Promise<RegisteredSchema>>();
/** One search at a time, because random bytes can look like many different frames. */
let last: Promise<unknown> = Promise.resolve();

export function schemaWithId(id: number): Promise<RegisteredSchema> {
  if (asked.has(id)) return asked.get(id)!;
  if (asked.size >= MOST_KEPT) return Promise.reject(new Error("the page has looked for too many schemas; reload it"));
  const found = last.then(() => findSchema(id)).catch((error: Error) => {
    setTimeout(() => asked.delete(id), ASK_AGAIN_MS);
    throw new Error(`schema ${id} is missing: ${error instanceof ApiError && error.status === 403 ? `you may not read ${TOPIC}` : error.message}`);
  });
  last = found.catch(() => undefined);
  asked.set(id, found);
  return found;
}
