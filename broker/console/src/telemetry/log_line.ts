// A line of a log, the filter that it has to pass, and the order of lines. Pure.
import type { StoredRecord } from "../types";
import { LOG_TOPICS, SPAN_DIGITS, TRACE_DIGITS, compare, withoutHash } from "./names";
import { type Attribute, Message, type Origin, readItems, unlessMalformed } from "./otlp";

const LINE = { time: 1, severity: 2, severityText: 3, body: 5, attributes: 6, trace: 9, span: 10, observedTime: 11, event: 12 };
const SORTED_WITHIN_MS = 10_000;

export const LEVELS = ["trace", "debug", "info", "warn", "error", "fatal"];
/** As in client/telemetry/severity.cc. */
export const SEVERITIES = new Map(Object.entries({
  trace: 1, debug: 5, dbg: 5, info: 9, inf: 9, information: 9, notice: 10, warn: 13, warning: 13, wrn: 13,
  error: 17, err: 17, severe: 17, fatal: 21, panic: 21, critical: 21, crit: 21, emerg: 21,
  erro: 17, debu: 5, dbug: 5, fata: 21, ftl: 21, dpanic: 21,
}));

/** Thousands of lines can arrive in one millisecond, so a page ends at a place and not at a time. */
export interface LinePlace {
  arrivalMs: number;
  service: string;
  offset: number;
  /** In its record. */
  nth: number;
}

export const placeText = ({ arrivalMs, service, offset, nth }: LinePlace): string => [arrivalMs, service, offset, nth].join("/");

export function parsePlace(text = ""): LinePlace {
  const [arrivalMs, service = "", offset, nth] = text.split("/");
  return { arrivalMs: parseInt(arrivalMs), service, offset: Number(offset), nth: Number(nth) };
}

export const byArrival = (one: LinePlace, other: LinePlace): number =>
  one.arrivalMs - other.arrivalMs || compare(one.service, other.service) || one.offset - other.offset || one.nth - other.nth;

export interface Line extends Origin, LinePlace {
  key: string;
  timeNs: bigint;
  level: string;
  text: string;
  trace: string;
  span: string;
  encoded: Message;
}

export interface LineFilter {
  /** Labels; empty: any. */
  services: string[];
  severity?: number;
  grep?: string;
  ignoreCase: boolean;
  version?: string;
  instance?: string;
  trace?: string;
  /** The lines of these traces count as those of `trace`. */
  linked?: string[];
  span?: string;
  before?: LinePlace;
}

export const attributesOf = (line: Line): Attribute[] => unlessMalformed(() => line.encoded.attributes(LINE.attributes)) ?? [];

function severityOf(item: Message): number {
  const given = Number(item.number(LINE.severity));
  return given >= 1 && given <= 24 ? given : SEVERITIES.get(item.text(LINE.severityText, 16).toLowerCase()) ?? 9;
}

function messageOf(item: Message): string {
  return item.part(LINE.body).valueText() || item.text(LINE.event);
}

/** As `sluice logs` shows an instance: the usual id NAME-PORT becomes HOST:PORT, and a UUID its first part. */
function shortLabel({ service, instance, host }: Origin): string {
  const [, name, port] = /^(.*)-(\d{1,5})$/.exec(instance) ?? [];
  if (host && name?.toLowerCase() === service) return `${host}:${port}`;
  return instance.slice(0, /^[0-9a-f-]{36}$/.test(instance) ? 8 : 64);
}

function passes(item: Message, origin: Origin, { severity, grep, ignoreCase, version, instance, trace, linked = [], span }: LineFilter): boolean {
  if ((version && origin.version !== version) || (instance && ![origin.instance, origin.host, shortLabel(origin)].includes(instance)) || (severity && severityOf(item) < severity)) return false;
  if ((trace && ![trace, ...linked].includes(item.id(LINE.trace, TRACE_DIGITS))) || (span && item.id(LINE.span, SPAN_DIGITS) !== span)) return false;
  if (!grep || (grep.length === TRACE_DIGITS && item.id(LINE.trace, TRACE_DIGITS) === grep)) return true;
  const has = (text: string): boolean => (ignoreCase ? text.toLowerCase().includes(grep.toLowerCase()) : text.includes(grep));
  return has(messageOf(item)) || item.attributes(LINE.attributes).some(([key, text]) => has(`${key}=${text}`));
}

/** Returns the last matches of a record, or undefined if it is malformed. The topic names the service, because rights guard it. */
export function linesOf(record: StoredRecord, filter: LineFilter, most: number): Line[] | undefined {
  const matches: [Message, Origin, LinePlace][] = [];
  const ofTopic = record.topic.slice(LOG_TOPICS.length);
  const wantsTopic = filter.services.length === 0 || filter.services.includes(ofTopic);
  let nth = 0;
  const take = (item: Message, origin: Origin): void => {
    // Several services may share the topic of a former label.
    const service = withoutHash(origin.service) === ofTopic ? origin.service : ofTopic;
    const place = { arrivalMs: record.timestamp_ms, service, offset: record.offset, nth: nth++ };
    if (!wantsTopic && !filter.services.includes(service)) return;
    if ((!filter.before || byArrival(place, filter.before) < 0) && passes(item, origin, filter)) matches.push([item, origin, place]);
  };
  if (!readItems(record, take)) return undefined;
  return unlessMalformed(() => matches.slice(-most).map(([item, origin, place]) => ({
    ...origin, ...place,
    key: `${placeText(place)} ${ofTopic} ${record.partition}`,
    timeNs: item.time(LINE.time) || item.time(LINE.observedTime) || BigInt(record.timestamp_ms) * 1_000_000n,
    level: LEVELS[(severityOf(item) - 1) >> 2],
    text: messageOf(item),
    trace: item.id(LINE.trace, TRACE_DIGITS),
    span: item.id(LINE.span, SPAN_DIGITS),
    // A copy lets the rest of the record go.
    encoded: new Message(item.bytes.slice()),
  })));
}

/** Takes lines by arrival, and sorts them by their own time among those that arrived within 10 s. So a wrong clock hides no line. */
export function newestFirst(lines: Line[]): Line[] {
  const ordered: Line[] = [];
  for (const line of lines) {
    let at = ordered.length;
    while (at > 0 && ordered[at - 1].timeNs > line.timeNs && line.arrivalMs - ordered[at - 1].arrivalMs <= SORTED_WITHIN_MS) at--;
    ordered.splice(at, 0, line);
  }
  return ordered.reverse();
}
