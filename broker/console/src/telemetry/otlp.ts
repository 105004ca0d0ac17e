// Reads OTLP's export requests in Protobuf (OpenTelemetry Protocol 1.5). Any producer may have written them.
// A field is decoded only when it is asked for, and the work is linear in a record's size. Pure.
import type { StoredRecord } from "../types";
import { Reader, bytesOf, floatJson, hexOf } from "../values/bytes";
import { MOST_NAME_BYTES, serviceLabel, wholeId } from "./names";

const WIRE = { varint: 0, fixed64: 1, length: 2, fixed32: 5 };
const FRAME = { resources: 1, resource: 1, attributes: 1, scopes: 2, items: 2 };
const PAIR = { key: 1, value: 2 };
const VALUE = { string: 1, bool: 2, int: 3, double: 4, array: 5, map: 6, bytes: 7 };
const ELEMENTS = 1;

const MOST_DEPTH = 32;
const MOST_ORIGIN_BYTES = 256;
/** A real record of 512 KiB has fewer resources, lines and spans. */
const MOST_PARTS = 65_536;
const LATEST_NS = 2n ** 62n - 1n;
const NO_BYTES = new Uint8Array();
const LENIENT = new TextDecoder("utf-8", { ignoreBOM: true });

export type Attribute = [key: string, text: string];

/** The methods throw on malformed bytes. They give the first occurrence of a field, or its default. */
export class Message {
  constructor(readonly bytes: Uint8Array = NO_BYTES) {}

  /** Returns the first occurrence that `isLast` accepts. */
  private find(field: number, wire: number, isLast?: (content: Uint8Array) => boolean): Uint8Array | undefined {
    const { bytes } = this;
    let at = 0;
    const varint = (): number => {
      for (let value = 0, scale = 1; at < bytes.length && scale < 2 ** 70; scale *= 128) {
        value += (bytes[at] & 0x7f) * scale;
        if (bytes[at++] < 0x80) return value;
      }
      throw new Error("a number does not end");
    };
    while (at < bytes.length) {
      const tag = varint();
      const kind = tag % 8;
      const size = kind === WIRE.length ? varint() : kind === WIRE.fixed64 ? 8 : kind === WIRE.fixed32 ? 4 : Infinity;
      const from = at;
      kind === WIRE.varint ? varint() : (at += size);
      if (tag < 8 || at > bytes.length) throw new Error("a field is malformed");
      if (tag !== field * 8 + wire) continue;
      const content = bytes.subarray(from, at);
      if (!isLast || isLast(content)) return content;
    }
    return undefined;
  }

  each(field: number, take: (one: Message) => void): void {
    this.find(field, WIRE.length, (content) => (take(new Message(content)), false));
  }

  map<T>(field: number, convert: (one: Message) => T): T[] {
    const all: T[] = [];
    this.each(field, (one) => all.push(convert(one)));
    return all;
  }

  part(field: number): Message {
    return new Message(this.find(field, WIRE.length));
  }

  text(field: number, mostBytes?: number): string {
    const content = this.find(field, WIRE.length);
    return content?.length ? LENIENT.decode(content.subarray(0, mostBytes)) : "";
  }

  id(field: number, digits: number): string {
    const content = this.find(field, WIRE.length);
    return content && 2 * content.length <= digits ? wholeId(hexOf(content, ""), digits) : "";
  }

  number(field: number): bigint {
    const content = this.find(field, WIRE.varint);
    return content ? new Reader(content).varint() : 0n;
  }

  private fixed(field: number): DataView | undefined {
    const content = this.find(field, WIRE.fixed64);
    return content && new DataView(content.buffer, content.byteOffset, 8);
  }

  /** Nanoseconds since 1970. */
  time(field: number): bigint {
    const time = this.fixed(field)?.getBigUint64(0, true) ?? 0n;
    return time < LATEST_NS ? time : LATEST_NS;
  }

  /** For an AnyValue: a string as it is, and the other kinds as JSON. */
  valueText(): string {
    return this.bytes.length === 0 || this.bytes[0] >> 3 === VALUE.string ? this.text(VALUE.string) : this.json(0);
  }

  private json(depth: number): string {
    const kind = depth < MOST_DEPTH ? this.bytes[0] >> 3 : 0;
    switch (kind) {
      case VALUE.string: return JSON.stringify(this.text(kind));
      case VALUE.bool: return String(this.number(kind) !== 0n);
      case VALUE.int: return String(BigInt.asIntN(64, this.number(kind)));
      case VALUE.double: return floatJson(this.fixed(kind)?.getFloat64(0, true) ?? 0);
      case VALUE.bytes: return `"${btoa(Array.from(this.part(kind).bytes, (byte) => String.fromCharCode(byte)).join(""))}"`;
      case VALUE.array: return `[${this.part(kind).map(ELEMENTS, (one) => one.json(depth + 1))}]`;
      case VALUE.map: return `{${this.part(kind).map(ELEMENTS, (one) => `${JSON.stringify(one.text(PAIR.key))}:${one.part(PAIR.value).json(depth + 1)}`)}}`;
      default: return "null";
    }
  }

  /** The attributes in a field, as far as their keys begin with the prefix. */
  attributes(field: number, prefix = ""): Attribute[] {
    const all: Attribute[] = [];
    this.each(field, (pair) => {
      const key = pair.text(PAIR.key);
      if (key && key.startsWith(prefix)) all.push([key, pair.part(PAIR.value).valueText()]);
    });
    return all;
  }
}

/** The program that has sent a line or a span. */
export interface Origin {
  service: string;
  version: string;
  instance: string;
  host: string;
}

function originOf(resource: Message): Origin {
  const texts = new Map(resource.map(FRAME.attributes, (pair) => [pair.text(PAIR.key), pair.part(PAIR.value)]));
  const text = (key: string, most = MOST_ORIGIN_BYTES): string => texts.get(key)?.text(VALUE.string, most) ?? "";
  return { service: serviceLabel(text("service.name", MOST_NAME_BYTES)), version: text("service.version"), instance: text("service.instance.id"), host: text("host.name") };
}

export const resourceAttributes = (resource: Message): Attribute[] => resource.attributes(FRAME.attributes);

/** Returns undefined if the bytes that `read` looks at are malformed. */
export function unlessMalformed<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/** Calls `take` with each line or span. Returns false if the record is damaged, cut or malformed. */
export function readItems(record: StoredRecord, take: (item: Message, origin: Origin, resource: Message) => void): boolean {
  const request = new Message(bytesOf(record, "value") ?? NO_BYTES);
  let parts = 0;
  const spend = (): void => {
    if (++parts > MOST_PARTS) throw new Error("it has too many parts");
  };
  return unlessMalformed(() => {
    request.each(FRAME.resources, (ofResource) => {
      spend();
      const resource = ofResource.part(FRAME.resource);
      const origin = originOf(resource);
      ofResource.each(FRAME.scopes, (scope) => scope.each(FRAME.items, (item) => (spend(), take(item, origin, resource))));
    });
    return request.bytes.length === record.value_bytes;
  }) ?? false;
}
