// Keeps one trace up to date while its page is open: its rows, and the stories of its records.
import { ApiError, wrongInput } from "../api";
import { MINUTE_MS } from "../times";
import type { StoredRecord, Topic } from "../types";
import { type Inquiry } from "./inquiry";
import { type Place, contextOf, recordId, splitRecordId } from "./names";
import { lookAtRecord } from "./record_search";
import { RecordInquiry, type Stories } from "./record_stories";
import { type FoundTrace, findTrace, findTraceIfAllowed, parseTraceId } from "./trace_search";
import { type Row, traceRows } from "./trace_tree";

const LEAST_PAUSE_MS = 3_000;
/** A round is followed by a pause that is so many times as long. */
const PAUSE_FACTOR = 4;

export interface TraceStory {
  /** It is empty for a record without a trace. */
  trace: string;
  found?: FoundTrace;
  rows: Row[];
  stories?: Stories;
}

async function traceOfRecord(inquiry: Inquiry, place: Place): Promise<string> {
  const record = await inquiry.answer<StoredRecord>("record", { ...place });
  if (!(record instanceof ApiError)) return contextOf(record)?.trace ?? "";
  if (record.status !== 404) throw record;
  const stored = await lookAtRecord(inquiry, await inquiry.get<Topic>("topic", { name: place.topic }), place);
  if (stored instanceof ApiError || stored.state === "missing") throw record;
  return stored.context?.trace ?? "";
}

const statesOf = (stories?: Stories): string => String(stories?.records.map(({ fates }) => fates.map(({ state }) => state)));

/** One of `id` and `record` is enough. Spans come late, so they are read again for a minute after each sign of life. */
export async function followTrace(inquiry: Inquiry, id: string | undefined, record: string | undefined, show: (story: TraceStory) => void): Promise<void> {
  const place = splitRecordId(record ?? "");
  if (record && !place) throw wrongInput(`a record is TOPIC/PARTITION/OFFSET, such as orders.paid/0/17, not '${record}'`);
  const trace = place && !id ? await traceOfRecord(inquiry, place) : parseTraceId(id ?? "");
  const records = new RecordInquiry(inquiry, trace, place && recordId(place));
  let story: TraceStory = { trace, rows: [] };
  let lifeMs = Date.now();
  for (let wantsSpans = true; ; ) {
    const beganMs = Date.now();
    if (trace && wantsSpans) {
      const found = await (place ? findTraceIfAllowed : findTrace)(inquiry, trace, true);
      const isNews = found.spans.length !== story.rows.length || found.lastMs !== story.found?.lastMs;
      if (isNews && found.spans.length > 0) lifeMs = Math.min(found.lastMs, beganMs);
      story = { ...story, found, rows: isNews ? traceRows(trace, found.spans) : story.rows };
      if (!story.stories) show(story);
    }
    const stories = await records.round(story.rows);
    if (story.stories && statesOf(stories) !== statesOf(story.stories)) lifeMs = Date.now();
    show((story = { ...story, stories }));
    wantsSpans = beganMs - lifeMs < MINUTE_MS;
    await inquiry.pause(Math.min(Math.max(LEAST_PAUSE_MS, PAUSE_FACTOR * (Date.now() - beganMs)), MINUTE_MS));
  }
}
