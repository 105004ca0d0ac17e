// Lists the newest traces that pass a filter. The broker chooses the records by their headers.
import { wrongInput } from "../api";
import { count } from "../format";
import { MINUTE_MS, type Period, parseDuration, parsePeriod } from "../times";
import type { StoredRecord, Topic } from "../types";
import { type Inquiry } from "./inquiry";
import { SPAN_TOPIC, TRACE_DIGITS, compare, headerOf, serviceLabel, wholeId, withoutHash } from "./names";
import { readItems } from "./otlp";
import { leftOut, orLastHour, parseCount, reachText } from "./period";
import { BackReader, Effort, SPENT, allOf, retentionGap, valueHas } from "./reading";
import { type Span, readSpans } from "./span";
import { readTraces, spanTopic } from "./trace_search";

export const MOST_TRACES = 100;
const USUAL_TRACES = 20;
/** A summary counts the spans that have arrived up to this long before or after the listed matches. */
const SUMMARY_MARGIN_MS = 10 * MINUTE_MS;

export const TRACE_FILTERS = ["service", "version", "errors", "slower", "since", "until", "count"] as const;
export type TraceFilter = Partial<Record<(typeof TRACE_FILTERS)[number], string>>;

export interface Summary {
  /** Its root, or else its earliest span. */
  first: Span;
  startNs: bigint;
  endNs: bigint;
  spans: Set<string>;
  errors: number;
  services: Set<string>;
}

export interface TraceList {
  traces: Summary[];
  hasTopic: boolean;
  reach: string;
  /** A limit has cut the list at this time of arrival. */
  cutMs?: number;
  gaps: string[];
}

function conditionsOf({ service, version, errors, slower }: TraceFilter): string | null {
  const slowerMs = slower ? parseDuration(slower) : 0;
  if (slowerMs === undefined) throw wrongInput(`'Slower than' takes a duration such as 500ms or 2s, not '${slower}'`);
  const label = serviceLabel(service ?? "");
  const ofService = label === withoutHash(label) ? `header.service = "${label}"` : `header.service ~ "^(?:${label}|${withoutHash(label)})$"`;
  return allOf(service && ofService, errors === "true" && "header.error = true", slower && `header.ms > ${slowerMs}`, version && valueHas(version));
}

/** Several services may share a former label in the header. */
function hasOrigin(record: StoredRecord, { service, version }: TraceFilter): boolean {
  const label = service && serviceLabel(service);
  const hasLabel = !label || headerOf(record, "service") === label;
  let has = hasLabel && !version;
  if (!has) readItems(record, (_, origin) => (has ||= (!version || origin.version === version) && (hasLabel || origin.service === label)));
  return has;
}

async function summariesOf(inquiry: Inquiry, topic: Topic, traces: string[], period: Period): Promise<Pick<TraceList, "traces" | "gaps">> {
  const [summaries, effort] = [new Map<string, Summary>(), new Effort()];
  let unreadable = 0;
  const add = (span: Span): void => {
    const summary = summaries.get(span.trace) ?? { first: span, startNs: span.startNs, endNs: span.startNs, spans: new Set(), errors: 0, services: new Set() };
    if (summary.spans.has(span.id)) return;
    summaries.set(span.trace, summary);
    summary.spans.add(span.id);
    summary.services.add(span.service);
    summary.errors += Number(span.failed);
    if (summary.first.parent && (!span.parent || span.startNs < summary.startNs)) summary.first = span;
    if (span.startNs < summary.startNs) summary.startNs = span.startNs;
    if (span.endNs > summary.endNs) summary.endNs = span.endNs;
  };
  await readTraces(inquiry, topic, traces, period, effort, (record) => (unreadable += Number(!readSpans(record, add))));
  const missing = leftOut(traces.length - summaries.size, "trace", ` that a look-up does not find; another writer has chosen their partitions of ${SPAN_TOPIC}`);
  return {
    traces: [...summaries.values()].sort((one, other) => compare(other.startNs, one.startNs)),
    gaps: [...(effort.isSpent ? [SPENT + ", so traces or spans are missing"] : missing), ...leftOut(unreadable, "record", " in an unknown form")],
  };
}

export async function listTraces(inquiry: Inquiry, filter: TraceFilter): Promise<TraceList> {
  const wanted = parseCount(filter.count, USUAL_TRACES, MOST_TRACES);
  const period = orLastHour(parsePeriod(filter.since, filter.until));
  const reader = new BackReader(inquiry, { topic: SPAN_TOPIC, where: conditionsOf(filter), whole: true, limit: 2 * wanted }, period);
  const topic = await spanTopic(inquiry);
  if (!topic) return { traces: [], hasTopic: false, reach: "", gaps: [] };
  const [arrivals, effort] = [new Map<string, number>(), new Effort()];
  let withoutId = 0;
  while (!reader.isDone && !effort.isSpent && [...arrivals.values()].filter((ms) => ms >= reader.reachedMs).length <= wanted)
    for (const record of await reader.step(effort)) {
      const trace = wholeId(record.key ?? "", TRACE_DIGITS);
      if (!trace || trace !== record.key) withoutId++;
      else if (record.value_bytes && hasOrigin(record, filter)) arrivals.set(trace, Math.max(arrivals.get(trace) ?? 0, record.timestamp_ms));
    }
  const newest = [...arrivals].sort((one, other) => other[1] - one[1]).slice(0, wanted);
  const [newestMs, oldestMs] = [newest[0]?.[1] ?? 0, newest.at(-1)?.[1] ?? 0];
  const isFull = arrivals.size > wanted;
  const cutMs = isFull ? oldestMs : reader.isDone ? undefined : Math.min(reader.reachedMs, Date.now());
  const { traces, gaps } = await summariesOf(inquiry, topic, newest.map(([trace]) => trace), { sinceMs: Math.max(oldestMs - SUMMARY_MARGIN_MS, 0), untilMs: newestMs + SUMMARY_MARGIN_MS });
  const sinceMs = cutMs ?? period.sinceMs;
  return {
    traces, cutMs,
    hasTopic: true,
    reach: `${isFull ? `The limit of ${count(wanted, "trace")} has cut the list` : count(traces.length, "trace")}. ${reachText({ ...period, sinceMs })}`,
    gaps: [...(isFull || reader.isDone ? [] : [SPENT]), ...gaps, ...leftOut(withoutId, "record", " without the id of a trace"), ...(await retentionGap(inquiry, topic, sinceMs))],
  };
}
