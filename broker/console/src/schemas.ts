// The schemas of the topic whose records are shown: those that the topic remembers, and those that the reader tries.
import { signal } from "@preact/signals";
import { useEffect, useMemo } from "preact/hooks";
import { post } from "./api";
import { ownChanges, usePoll } from "./poll";
import type { SchemaFile } from "./values/decode";

const ASK_EVERY_MS = 30_000;

/** Both maps have the keys `TOPIC key` and `TOPIC value`. */
const stored = signal(new Map<string, SchemaFile>());
const tried = signal(new Map<string, SchemaFile | undefined>());
export const mayStore = signal(false);

export const schemaOf = (of: string): SchemaFile | undefined => tried.value.get(of) ?? stored.value.get(of);

export function useStoredSchemas(topic: string): void {
  const { data } = usePoll<{ items: (SchemaFile & { topic: string; part: string })[]; may_change: boolean }>("schemas", { topic }, { everyMs: ASK_EVERY_MS });
  // An equal answer must not decode all rows again.
  const content = useMemo(() => JSON.stringify(data), [data]);
  useEffect(() => {
    stored.value = new Map(data?.items.map((one) => [`${one.topic} ${one.part}`, { ...one, isStored: true }]));
    mayStore.value = data?.may_change ?? false;
  }, [content]);
}

/** Only this page uses the file. Without one, the topic's schema applies again. */
export function trySchema(of: string, file?: SchemaFile): void {
  tried.value = new Map(tried.value).set(of, file && { ...file, isStored: false });
}

export async function storeSchema(topic: string, part: string, file: SchemaFile): Promise<void> {
  const of = `${topic} ${part}`;
  const before = tried.value.get(of);
  await post("topic/schema", { topic, part, name: file.name, message: file.message, texts: file.texts });
  stored.value = new Map(stored.value).set(of, { ...file, isStored: true });
  if (tried.value.get(of) === before) trySchema(of);
  ownChanges.value++;
}
