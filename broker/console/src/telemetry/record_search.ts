// Finds the records of a trace in their topics.
import { ApiError } from "../api";
import type { Job, StoredRecord, Topic } from "../types";
import type { Inquiry } from "./inquiry";
import { type Context, type Place, contextOf, recordId } from "./names";
import { BackReader, Effort } from "./reading";
import { type Span, msOf } from "./span";

const MOST_SEARCHED_BYTES = 64 * 2 ** 20;
/** A record usually has its producer's time. With the broker's time, it can lie far from the span. */
const MARGINS_MS = [2, 500, 30_000];
const MOST_ASKED_QUEUES = 20;

export interface Stored {
  /** A missing record lies beyond the end. */
  state: "stored" | "deleted" | "missing" | "open" | "aborted";
  timeMs: number;
  context?: Context;
}

/** A queue's copy of a job gives the context of a deleted record. */
export async function lookAtRecord(inquiry: Inquiry, topic: Topic, place: Place): Promise<Stored | ApiError> {
  const log = topic.partitions.at(place.partition);
  if (!log) return { state: "missing", timeMs: -1 };
  if (!topic.may_read) return { state: place.offset < (log.start ?? 0) ? "deleted" : "stored", timeMs: -1 };
  const record = await inquiry.attempt<StoredRecord>("record", { ...place });
  if (!(record instanceof ApiError)) return { state: record.transaction ?? "stored", timeMs: record.timestamp_ms, context: contextOf(record) };
  if (record.status !== 404) return record;
  if (place.offset >= (log.end ?? 0)) return { state: "missing", timeMs: -1 };
  for (const { name } of topic.queues.slice(0, MOST_ASKED_QUEUES)) {
    const job = await inquiry.attempt<Job>("job", { queue: name, id: recordId(place) });
    if (!(job instanceof ApiError) && job.record) return { state: "deleted", timeMs: -1, context: contextOf(job.record) };
  }
  return { state: "deleted", timeMs: -1 };
}

/** Searches the topic of a producer's span for the record with its `traceparent`, and returns its id. */
export async function searchRecord(inquiry: Inquiry, { topic, trace, id, startNs, endNs }: Span): Promise<string> {
  const effort = new Effort();
  for (const marginMs of MARGINS_MS) {
    const period = { sinceMs: Math.max(Math.floor(msOf(startNs)) - marginMs, 0), untilMs: Math.floor(Math.max(msOf(startNs), msOf(endNs))) + marginMs };
    const reader = new BackReader(inquiry, { topic, text: `${trace}-${id}`, where: `header.traceparent ~ ${trace}-${id}`, limit: 1 }, period);
    while (!reader.isDone) {
      if (effort.searchedBytes >= MOST_SEARCHED_BYTES) throw new ApiError(400, "limit_reached", "the span names no offset, and the search has ended after 64 MiB");
      const found = (await reader.step(effort)).filter((record) => !record.unreadable).at(-1);
      if (found) return recordId(found);
    }
  }
  throw new ApiError(404, "not_found", "no record of that time has the span's traceparent; it was not stored, or is deleted");
}
