// Reads the records of logs and spans with the broker's search, the newest first, and counts what that costs.
import { ApiError } from "../api";
import { moment } from "../format";
import { type Parameters, withQuery } from "../route";
import { placeOf } from "../search";
import type { Period } from "../times";
import type { SearchStep, StoredRecord, Topic } from "../types";
import type { Inquiry } from "./inquiry";

const MOST_FETCHED_BYTES = 64 * 2 ** 20;
const MOST_SEARCHED_BYTES = 32 * 2 ** 30;
const RECORD_FRAME_BYTES = 256;
export const SPENT = "the search has ended at its limit of 64 MiB of matches or 32 GiB of records";

/** All readers of one question share it. */
export class Effort {
  fetchedBytes = 0;
  searchedBytes = 0;

  get isSpent(): boolean {
    return this.fetchedBytes >= MOST_FETCHED_BYTES || this.searchedBytes >= MOST_SEARCHED_BYTES;
  }
}

export class BackReader {
  isDone = false;
  /** It has given all matches that arrived at this time or later. */
  reachedMs = Infinity;
  private cursor: string | null = null;
  private readonly seen = new Set<string>();

  /** `asked` has the arguments of the search. `hex` stands for bytes that a record must have, in the place of `text`. */
  constructor(private readonly inquiry: Inquiry, private readonly asked: Parameters, private readonly period: Period, private readonly hex?: string) {}

  async step(effort: Effort): Promise<StoredRecord[]> {
    const { sinceMs, untilMs } = this.period;
    const call = withQuery("records", { ...this.asked, from: sinceMs, to: untilMs === undefined ? null : untilMs + 1, cursor: this.cursor });
    const step = await this.inquiry.get<SearchStep>(this.hex ? `${call}&text=${this.hex.replace(/../g, "%$&")}` : call);
    this.cursor = step.cursor;
    this.isDone = step.cursor === null;
    this.reachedMs = step.searched_from_ms ?? Infinity;
    effort.searchedBytes += step.searched_bytes;
    for (const record of step.items) effort.fetchedBytes += RECORD_FRAME_BYTES + (this.asked.whole ? (record.value_bytes ?? 0) + (record.key_bytes ?? 0) : 0);
    return step.items.filter((record) => !this.seen.has(placeOf(record)) && this.seen.add(placeOf(record)));
  }
}

/** A condition for records whose value has this text. */
export const valueHas = (text: string): string => `value ~ "${text.replace(/[^\w]/gu, (character) => `\\x{${character.codePointAt(0)!.toString(16)}}`)}"`;
export const allOf = (...conditions: (string | false | undefined)[]): string | null => conditions.filter(Boolean).join(" and ") || null;

/** Returns a sentence if retention has deleted records that may have arrived since that time. */
export async function retentionGap(inquiry: Inquiry, { name, partitions }: Topic, sinceMs = 0, only?: number): Promise<string[]> {
  let wholeSinceMs = -1;
  for (const { partition, start } of partitions.filter((one) => one.start && one.partition === (only ?? one.partition)).slice(0, 64)) {
    const oldest = await inquiry.attempt<StoredRecord>("record", { topic: name, partition, offset: start, instead: "next" });
    wholeSinceMs = Math.max(wholeSinceMs, oldest instanceof ApiError ? Infinity : oldest.timestamp_ms);
  }
  return wholeSinceMs > sinceMs ? [`retention has deleted records of ${name}${isFinite(wholeSinceMs) ? " from before " + moment(wholeSinceMs) : ""}`] : [];
}
