// Finds the spans of traces. The key of a record is its trace's id, so a trace lies in one partition of `otlp_spans`, unless
// the topic has grown.
import { ApiError, wrongInput } from "../api";
import { number } from "../format";
import { MINUTE_MS, type Period } from "../times";
import type { SearchStep, StoredRecord, Topic } from "../types";
import { type Inquiry } from "./inquiry";
import { SPAN_TOPIC, TRACE_DIGITS, compare, headerOf, partitionOfTrace, typedTraceId, wholeId } from "./names";
import { leftOut } from "./period";
import { BackReader, Effort, SPENT, retentionGap } from "./reading";
import { MOST_LINKS, type Span, msOf, readSpans, tookMs } from "./span";
import { grouped } from "./trace_tree";

const MOST_SPANS = 10_000;
const USUAL_PARTITIONS = 16;
const SAMPLED_RECORDS = 64;
const KEYS_AT_ONCE = 20;
const MOST_LINKED_TRACES = 20;

export function parseTraceId(text: string): string {
  const trace = typedTraceId(text);
  if (!trace) throw wrongInput(`'${text}' is no id of a trace, which has up to 32 hexadecimal digits and is not 0`);
  return trace;
}

/** Returns undefined if no span has arrived yet. */
export async function spanTopic(inquiry: Inquiry): Promise<Topic | undefined> {
  const topic = await inquiry.answer<Topic>("topic", { name: SPAN_TOPIC });
  if (!(topic instanceof ApiError)) return topic;
  // The refusal of a search names the right that a reader needs.
  if (topic.status === 403) await inquiry.get("records", { topic: SPAN_TOPIC, limit: 1 });
  if (topic.status !== 404) throw topic;
  return undefined;
}

/** Whether the oldest records of the first partition belong elsewhere, or are too few to tell. */
async function mayHaveGrown(inquiry: Inquiry, { name, partitions }: Topic): Promise<boolean> {
  const { partition, start, end } = partitions[0];
  if (start === null || end === null || end - start < SAMPLED_RECORDS) return true;
  const last = await inquiry.attempt<StoredRecord>("record", { topic: name, partition, offset: start + SAMPLED_RECORDS - 1, instead: "next" });
  if (last instanceof ApiError) return true;
  const sample = await inquiry.attempt<SearchStep>("records", { topic: name, partition, to: last.timestamp_ms + 1, limit: SAMPLED_RECORDS });
  if (sample instanceof ApiError || sample.items.length === 0) return true;
  return sample.items.some(({ key }) => key?.length === TRACE_DIGITS && partitionOfTrace(key, partitions.length) !== partition);
}

/** Records up to this time may lie where fewer partitions have put them. The rule is that of client/cli/traces/trace_search.cc. */
async function latestGrowthMs(inquiry: Inquiry, topic: Topic): Promise<number> {
  const { name, partitions } = topic;
  const { partition, start, end } = partitions[partitions.length - 1];
  if (start === end) return Infinity;
  const oldest = await inquiry.attempt<StoredRecord>("record", { topic: name, partition, offset: start, instead: "next" });
  if (oldest instanceof ApiError) return Infinity;
  return oldest.timestamp_ms + (partitions.length !== USUAL_PARTITIONS || (await mayHaveGrown(inquiry, topic)) ? 5 * MINUTE_MS : 0);
}

/** Passes the records of these traces to `take`, until the effort is spent. */
export async function readTraces(inquiry: Inquiry, topic: Topic, traces: string[], period: Period, effort: Effort, take: (record: StoredRecord) => void): Promise<void> {
  const read = async (keys: string[], partition: number | null, within: Period, wants: (record: StoredRecord) => boolean): Promise<void> => {
    const where = keys.length === 1 ? `key = "${keys[0]}"` : `key ~ "^(?:${keys.join("|")})$"`;
    const reader = new BackReader(inquiry, { topic: topic.name, partition, where, whole: true, limit: 500 }, within);
    while (!reader.isDone && !effort.isSpent) (await reader.step(effort)).filter(wants).forEach(take);
  };
  const partitionOf = (trace: string): number => partitionOfTrace(trace, topic.partitions.length);
  for (const [partition, own] of grouped(traces, partitionOf)) await read(own, partition, period, () => true);
  if (traces.length === 0) return;
  const untilMs = Math.min(period.untilMs ?? Infinity, await latestGrowthMs(inquiry, topic));
  if (untilMs < (period.sinceMs ?? 0)) return;
  const before = { ...period, untilMs: isFinite(untilMs) ? untilMs : undefined };
  for (let at = 0; at < traces.length; at += KEYS_AT_ONCE) await read(traces.slice(at, at + KEYS_AT_ONCE), null, before, (record) => record.partition !== partitionOf(record.key ?? ""));
}

export interface FoundTrace {
  /** The earliest 10,000, so that parents stay. */
  spans: Span[];
  services: Set<string>;
  /** The trace has lasted so long, by the broker's clock or by its own. */
  firstMs: number;
  lastMs: number;
  gaps: string[];
  hasTopic: boolean;
}

/** `withLinked` adds the spans of the traces that link to this one. */
export async function findTrace(inquiry: Inquiry, trace: string, withLinked: boolean): Promise<FoundTrace> {
  const topic = await spanTopic(inquiry);
  const found: FoundTrace = { spans: [], services: new Set(), firstMs: Infinity, lastMs: 0, gaps: [], hasTopic: topic !== undefined };
  if (!topic) return found;
  const [effort, seen, linked] = [new Effort(), new Set<string>(), new Set<string>()];
  let unreadable = 0;
  const trim = (): void => void found.spans.sort((one, other) => Number(one.trace !== trace) - Number(other.trace !== trace) || compare(one.startNs, other.startNs)).splice(MOST_SPANS);
  const add = (span: Span, arrivalMs: number): void => {
    if (seen.size === seen.add(span.trace + span.id).size) return;
    if (found.services.size < MOST_SPANS) found.services.add(span.service);
    found.firstMs = Math.floor(Math.min(found.firstMs, msOf(span.startNs), arrivalMs - tookMs(span)));
    found.lastMs = Math.max(found.lastMs, arrivalMs);
    if (found.spans.push(span) >= 2 * MOST_SPANS) trim();
  };
  const take = (record: StoredRecord): void => {
    const from = wholeId(headerOf(record, "linked-from"), TRACE_DIGITS);
    if (withLinked && from && from !== trace && record.key === trace) linked.add(from);
    if (!readSpans(record, (span) => add(span, record.timestamp_ms))) unreadable++;
  };
  await readTraces(inquiry, topic, [trace], {}, effort, take);
  await readTraces(inquiry, topic, [...linked].slice(-MOST_LINKED_TRACES), {}, effort, take);
  trim();
  const hasRoot = found.spans.some((span) => span.trace === trace && !span.parent);
  found.gaps = [
    ...(effort.isSpent ? [SPENT] : []),
    ...(await retentionGap(inquiry, topic, hasRoot ? Math.max(found.firstMs, 0) : 0, partitionOfTrace(trace, topic.partitions.length))),
    ...leftOut(unreadable, "record", " in an unknown form"),
    ...leftOut(seen.size - found.spans.length, "span", `, beyond the limit of ${number(MOST_SPANS)}`),
    ...leftOut(linked.size - MOST_LINKED_TRACES, "linked trace", `, beyond the limit of ${MOST_LINKED_TRACES}`),
    ...leftOut(found.spans.reduce((sum, span) => sum + span.linksLeftOut, 0), "link", `, beyond the limit of ${MOST_LINKS} for a span`),
  ];
  return found;
}

/** For a page that has something to show without spans. A missing right is only a gap then. */
export const findTraceIfAllowed = (inquiry: Inquiry, trace: string, withLinked: boolean): Promise<FoundTrace> =>
  findTrace(inquiry, trace, withLinked).catch((error: ApiError) => {
    if (error.status !== 403) throw error;
    return { spans: [], services: new Set<string>(), firstMs: Infinity, lastMs: 0, hasTopic: true, gaps: [`the spans are left out, because you may not read ${SPAN_TOPIC}`] };
  });
