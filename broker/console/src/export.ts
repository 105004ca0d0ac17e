// Collects all matches of a search for a file. It searches anew, because the page keeps only 1,000 records, and cuts them.
import { type ApiError, get, request } from "./api";
import { type Parameters, withQuery } from "./route";
import { schemaOf } from "./schemas";
import { placeOf } from "./search";
import type { SearchStep, StoredRecord } from "./types";
import { bytesOf, hexOf, textOf } from "./values/bytes";
import { decode } from "./values/decode";

const MOST_RECORDS = 100_000;
const MOST_BYTES = 256 << 20;
const MOST_TRIES = 10;
const PARTS = ["key", "value"] as const;

export type ExportFormat = "jsonl" | "csv";

async function patiently<T>(ask: () => Promise<T>): Promise<T> {
  for (let tries = 1; ; tries++) {
    try {
      return await ask();
    } catch (error) {
      if ((error as ApiError).status !== 503 || tries === MOST_TRIES) throw error;
      await new Promise((resolve) => setTimeout(resolve, 1_000));
    }
  }
}

function base64Of(bytes: Uint8Array): string {
  let text = "";
  for (let at = 0; at < bytes.length; at += 8_192) text += String.fromCharCode(...bytes.subarray(at, at + 8_192));
  return btoa(text);
}

const cutParts = (record: StoredRecord) => PARTS.filter((part) => (bytesOf(record, part)?.length ?? 0) < (record[`${part}_bytes`] ?? 0));

/** Undefined if the record is not committed, can't be read whole, or was deleted meanwhile. */
async function wholeRecord(listed: StoredRecord): Promise<StoredRecord | undefined> {
  const { topic, partition, offset } = listed;
  if (listed.unreadable || listed.transaction) return undefined;
  if (listed.has_all_headers && cutParts(listed).length === 0) return listed;
  try {
    const record = await get<StoredRecord>("record", { topic, partition, offset });
    for (const part of cutParts(record)) {
      const bytes = new Uint8Array(await (await request(withQuery("record", { topic, partition, offset, part }))).arrayBuffer());
      const text = textOf(bytes);
      Object.assign(record, { [part]: text, [part + "_base64"]: text === undefined ? base64Of(bytes) : undefined });
    }
    return record.has_all_headers ? record : undefined;
  } catch (error) {
    if ((error as ApiError).status === 404) return undefined;
    throw error;
  }
}

/** The form of `sluice consume --format json`. */
const jsonLine = (record: StoredRecord): string => JSON.stringify({ ...record, key_bytes: undefined, value_bytes: undefined, has_all_headers: undefined }) + "\n";

/** A spreadsheet would run a text that begins like a formula. */
const csvCell = (text: string): string => `"${/^\s*[=+\-@]/.test(text) && !/^-[\d.]+$/.test(text) ? "'" : ""}${text.replaceAll('"', '""')}"`;

async function csvLine(record: StoredRecord): Promise<string> {
  const shown = async (part: (typeof PARTS)[number]) => {
    const bytes = bytesOf(record, part);
    if (!bytes?.length) return "";
    const { format, text } = await decode(bytes, true, undefined, schemaOf(`${record.topic} ${part}`));
    return format === "hex" ? (textOf(bytes) ?? hexOf(bytes)) : text;
  };
  const texts = [await shown("key"), await shown("value"), record.headers?.length ? JSON.stringify(record.headers) : ""];
  return [new Date(record.timestamp_ms).toJSON() ?? record.timestamp_ms, record.partition, record.offset, ...texts.map(csvCell)].join(",") + "\r\n";
}

export class Export {
  leftOut = 0;
  isStopped = false;
  /** The search has reached the start of the topic. */
  isWhole = false;
  readonly lines: { partition: number; offset: number; text: string }[] = [];
  private readonly seen = new Set<string>();
  private size = 0;

  constructor(private readonly asked: Parameters, readonly format: ExportFormat) {}

  async run(onProgress: () => void): Promise<void> {
    for (let cursor: string | null = null; !this.isWhole && !this.isStopped; onProgress()) {
      const step: SearchStep = await patiently(() => get<SearchStep>("records", { ...this.asked, cursor, limit: 500 }));
      for (const listed of step.items) {
        if (this.seen.has(placeOf(listed))) continue;
        if (this.isStopped || this.seen.size === MOST_RECORDS || this.size >= MOST_BYTES) return;
        this.seen.add(placeOf(listed));
        await this.add(listed);
      }
      cursor = step.cursor;
      this.isWhole = cursor === null;
    }
  }

  /** The records keep the order of their partitions, so that they can be sent again. */
  file(): Blob {
    const lines = this.lines.sort((one, other) => one.partition - other.partition || one.offset - other.offset).map(({ text }) => text);
    return new Blob([this.format === "csv" ? "\ufefftime,partition,offset,key,value,headers\r\n" : "", ...lines], { type: "application/octet-stream" });
  }

  private async add(listed: StoredRecord): Promise<void> {
    const record = await patiently(() => wholeRecord(listed));
    if (!record) return void this.leftOut++;
    const text = this.format === "csv" ? await csvLine(record) : jsonLine(record);
    this.size += text.length;
    this.lines.push({ partition: record.partition, offset: record.offset, text });
  }
}
