// The names of topics, services, traces and records, by the rules of client/telemetry. Pure.
import type { StoredRecord } from "../types";

export const LOG_TOPICS = "otlp_logs.";
export const SPAN_TOPIC = "otlp_spans";
export const TRACE_DIGITS = 32;
export const SPAN_DIGITS = 16;

export const MOST_NAME_BYTES = 1_024;

/** The label of release 0.3, which has no hash. Stored records may still have it, for several services. */
function formerLabel(name: string): string {
  let label = "";
  for (const character of [...name.slice(0, 126)].slice(0, 63)) {
    const separates = character === "." && label !== "" && !label.endsWith(".");
    label += separates || /[A-Za-z0-9-]/.test(character) ? character.toLowerCase() : "_";
  }
  return label.replace(/\.$/, "_") || "unknown_service";
}

/** The former label under which a reader may find more records, or else the label itself. */
export const withoutHash = (label: string): string => /^(.{63}|.*_.*)-[0-9a-f]{8}$/.exec(label)?.[1] ?? label;

/** `service.name` as a part of a topic's name. A name that has to change gets its FNV-1a hash. */
export function serviceLabel(name: string): string {
  const [stem, lower] = [formerLabel(name), name.replace(/[A-Z]/g, (letter) => letter.toLowerCase())];
  if (!name || stem === lower) return stem;
  if (withoutHash(name) === formerLabel(withoutHash(name))) return name;
  const hash = new TextEncoder().encode(lower).subarray(0, MOST_NAME_BYTES).reduce((sum, byte) => Math.imul(sum ^ byte, 16_777_619), 2_166_136_261);
  return `${stem}-${(hash >>> 0).toString(16).padStart(8, "0")}`;
}

/** Adds the leading zeros, which some tools leave out. A text that is no id gives "". */
export const wholeId = (hex: string, digits: number): string =>
  hex.length <= digits && /^0*[1-9a-f][0-9a-f]*$/i.test(hex) ? hex.toLowerCase().padStart(digits, "0") : "";

export interface Context {
  trace: string;
  span: string;
}

/** Source: W3C Trace Context, level 1. A later version may append parts. */
function parseTraceparent(text: string): Context | undefined {
  const [, version, trace = "", span = "", more] = /^([0-9a-f]{2})-(\w{32})-(\w{16})-[0-9a-f]{2}(-|$)/.exec(text) ?? [];
  const context = { trace: wholeId(trace, TRACE_DIGITS), span: wholeId(span, SPAN_DIGITS) };
  return context.trace && context.span && version !== "ff" && !(more && version === "00") ? context : undefined;
}

/** Reads an id as people paste it: alone, as a UUID, or as a whole `traceparent`. */
export function typedTraceId(text: string): string {
  const id = text.toLowerCase().replace(/\s/g, "");
  return parseTraceparent(id)?.trace ?? wholeId((id.length === 36 ? id.replaceAll("-", "") : id).replace(/^0x/, ""), TRACE_DIGITS);
}

export const headerOf = (record: StoredRecord | undefined, name: string): string => record?.headers?.filter((header) => header.name === name).at(-1)?.value ?? "";
export const contextOf = (record?: StoredRecord): Context | undefined => parseTraceparent(headerOf(record, "traceparent"));

export interface Place {
  topic: string;
  partition: number;
  offset: number;
}

export const recordId = ({ topic, partition, offset }: Place): string => `${topic}/${partition}/${offset}`;

export function splitRecordId(id: string): Place | undefined {
  const [, topic, partition, offset] = /^([^/]{1,249})\/(\d{1,9})\/(\d{1,15})$/.exec(id) ?? [];
  return topic ? { topic, partition: Number(partition), offset: Number(offset) } : undefined;
}

/** The murmur2 of protocol/base/partitioner.h. An id has whole words, so no bytes are left over. */
export function partitionOfTrace(trace: string, partitions: number): number {
  const mix = (value: number): number => Math.imul(value, 0x5bd1e995);
  const key = new DataView(new TextEncoder().encode(trace).buffer);
  let hash = 0x9747b28c ^ TRACE_DIGITS;
  for (let at = 0; at < TRACE_DIGITS; at += 4) {
    const word = mix(key.getInt32(at, true));
    hash = mix(hash) ^ mix(word ^ (word >>> 24));
  }
  hash = mix(hash ^ (hash >>> 13));
  return ((hash ^ (hash >>> 15)) & 0x7fffffff) % partitions;
}

/** Orders as the command line does, whatever the browser's language. */
export const compare = <T extends string | bigint>(one: T, other: T): number => (one < other ? -1 : one > other ? 1 : 0);
