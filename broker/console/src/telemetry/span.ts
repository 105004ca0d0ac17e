// A span, and the record that its attributes name. client/cli/traces/span.cc has the same rules. Pure.
import type { StoredRecord } from "../types";
import { type Context, SPAN_DIGITS, TRACE_DIGITS, recordId, splitRecordId } from "./names";
import { type Attribute, type Message, type Origin, readItems, resourceAttributes, unlessMalformed } from "./otlp";

const SPAN = { trace: 1, id: 2, parent: 4, name: 5, kind: 6, start: 7, end: 8, attributes: 9, events: 11, links: 13, status: 15 };
const EVENT = { time: 1, name: 2, attributes: 3 };
const STATUS = { message: 2, code: 3 };
const STATUS_ERROR = 2n;
const KINDS = ["unspecified", "internal", "server", "client", "producer", "consumer"];
const MOST_NAME_BYTES = 2_000;
export const MOST_LINKS = 128;

export interface Span extends Origin {
  trace: string;
  id: string;
  parent: string;
  name: string;
  kind: string;
  startNs: bigint;
  endNs: bigint;
  failed: boolean;
  failure: string;
  links: Context[];
  linksLeftOut: number;
  /** These three are empty if the attributes don't name them. */
  topic: string;
  record: string;
  group: string;
  encoded: Message;
  resource: Message;
}

export const msOf = (ns: bigint): number => Number(ns) / 1e6;
export const tookMs = (span: Span): number => Math.max(msOf(span.endNs - span.startNs), 0);

/** OpenTelemetry has renamed these attributes several times, and its instrumentations use all versions. */
function messagingOf(item: Message): Pick<Span, "topic" | "record" | "group"> {
  const known = new Map(item.attributes(SPAN.attributes, "messaging."));
  const first = (...names: string[]): string => names.map((name) => known.get("messaging." + name)).find((text) => text !== undefined)?.slice(0, MOST_NAME_BYTES) ?? "";
  if (known.size === 0) return { topic: "", record: "", group: "" };
  const topic = ["", "kafka", "sluice"].includes(first("system")) ? first("destination.name", "destination", "source.name") : "";
  const partition = first("destination.partition.id", "kafka.destination.partition", "kafka.source.partition", "kafka.partition");
  // Python's consumers have the offset only in the message's id, which is TOPIC.PARTITION.OFFSET.
  const [message, start] = [first("message.id", "message_id"), `${topic}.${partition}.`];
  const offset = first("kafka.message.offset", "kafka.offset") || (message.startsWith(start) ? message.slice(start.length) : "");
  const place = splitRecordId(`${topic}/${partition}/${offset}`);
  return { topic, record: place ? recordId(place) : "", group: first("consumer.group.name", "kafka.consumer.group", "kafka.consumer_group") };
}

function failureOf(item: Message): Pick<Span, "failed" | "failure"> {
  const status = item.part(SPAN.status);
  if (status.number(STATUS.code) !== STATUS_ERROR) return { failed: false, failure: "" };
  let failure = status.text(STATUS.message);
  item.each(SPAN.events, (event) => (failure ||= event.attributes(EVENT.attributes, "exception.message")[0]?.[1] ?? ""));
  return { failed: true, failure };
}

/** Passes on the spans of the trace that the record's key names. Returns false if the record is malformed. */
export const readSpans = (record: StoredRecord, take: (span: Span) => void): boolean =>
  readItems(record, (item, origin, resource) => {
    const [trace, id] = [item.id(SPAN.trace, TRACE_DIGITS), item.id(SPAN.id, SPAN_DIGITS)];
    if (trace !== record.key || !id) return;
    const links: Context[] = [];
    let linksLeftOut = 0;
    item.each(SPAN.links, (link) => {
      if (links.length === MOST_LINKS) return void linksLeftOut++;
      const to = { trace: link.id(SPAN.trace, TRACE_DIGITS), span: link.id(SPAN.id, SPAN_DIGITS) };
      if (to.trace) links.push(to);
    });
    take({
      trace, id, links, linksLeftOut, resource,
      encoded: item,
      parent: item.id(SPAN.parent, SPAN_DIGITS),
      name: item.text(SPAN.name, MOST_NAME_BYTES),
      kind: KINDS[Number(item.number(SPAN.kind))] ?? KINDS[0],
      startNs: item.time(SPAN.start),
      endNs: item.time(SPAN.end),
      ...origin, ...messagingOf(item), ...failureOf(item),
    });
  });

export interface SpanContent {
  attributes: Attribute[];
  resource: Attribute[];
  events: { timeNs: bigint; name: string; attributes: Attribute[] }[];
}

/** Only the chosen span needs these. */
export const contentOf = ({ encoded, resource }: Span): SpanContent | undefined =>
  unlessMalformed(() => ({
    attributes: encoded.attributes(SPAN.attributes),
    resource: resourceAttributes(resource),
    events: encoded.map(SPAN.events, (event) => ({ timeNs: event.time(EVENT.time), name: event.text(EVENT.name), attributes: event.attributes(EVENT.attributes) })),
  }));
