// The bytes of keys and values, and a reader for binary formats.
import type { Bytes } from "../types";

/** A loop is many times as fast as `Uint8Array.from`. */
function fromBase64(packed: string): Uint8Array {
  const text = atob(packed);
  const bytes = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at++) bytes[at] = text.charCodeAt(at);
  return bytes;
}

/** Null is a missing value, which is not an empty one. */
export function bytesOf<Name extends string>(object: Bytes<Name>, name: Name): Uint8Array | null {
  const fields = object as Record<string, string | null | undefined>;
  const packed = fields[name + "_base64"];
  if (packed != null) return fromBase64(packed);
  const text = fields[name];
  return text == null ? null : new TextEncoder().encode(text);
}

const STRICT = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Undefined if the bytes are not UTF-8. */
export function textOf(bytes: Uint8Array): string | undefined {
  try {
    return STRICT.decode(bytes);
  } catch {
    return undefined;
  }
}

export const hexOf = (bytes: Uint8Array, between = " "): string => Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join(between);

export function hexDump(bytes: Uint8Array): string {
  const lines = [];
  for (let at = 0; at < bytes.length; at += 16) {
    const row = bytes.subarray(at, at + 16);
    const letters = String.fromCharCode(...row.map((byte) => (byte >= 32 && byte < 127 ? byte : 46)));
    lines.push(`${at.toString(16).padStart(6, "0")}  ${hexOf(row).padEnd(47)}  ${letters}`);
  }
  return lines.join("\n");
}

/** JSON has no text for these numbers. */
export const floatJson = (value: number): string => (Number.isFinite(value) ? String(value) : `"${value}"`);
/** The shortest text that gives the same 32 bits. */
export const shortFloat = (value: number): number => [6, 7, 8, 9].map((digits) => Number(value.toPrecision(digits))).find((short) => Math.fround(short) === value) ?? value;

/** A time in UTC with all its digits, from a number of units since 1970. A second has 10 ** digits units. */
export function timeText(value: bigint, digits: number): string | undefined {
  const units = 10n ** BigInt(digits);
  const part = ((value % units) + units) % units;
  const time = new Date(Number((value - part) / units) * 1000);
  return isNaN(time.getTime()) ? undefined : time.toISOString().slice(0, -5) + (part ? "." + String(part).padStart(digits, "0") : "");
}

/** Limits the work that a hostile value or schema can cause. All readers of one value share it. */
export class Budget {
  private items = 1_000_000;
  private characters = 20_000_000;

  spend(depth: number, characters = 0): void {
    this.characters -= characters;
    if (--this.items < 0 || this.characters < 0 || depth > 100) throw new Error("it has too many parts, or is nested too deeply");
  }
}

export class Reader {
  private at = 0;

  /** With `isCut`, the bytes are only the beginning of a value. What is missing reads as nothing, or as 0. */
  constructor(private readonly bytes: Uint8Array, readonly isCut = false) {}

  get isAtEnd(): boolean {
    return this.at >= this.bytes.length;
  }

  take(count: number): Uint8Array {
    if (!(count >= 0 && (this.isCut || this.at + count <= this.bytes.length))) throw new Error("it ends too early");
    return this.bytes.subarray(this.at, (this.at += count));
  }

  rest(): Uint8Array {
    return this.take(Math.max(this.bytes.length - this.at, 0));
  }

  view(count: number): DataView {
    const bytes = new Uint8Array(count);
    bytes.set(this.take(count));
    return new DataView(bytes.buffer);
  }

  varint(): bigint {
    let value = 0n;
    for (let shift = 0n; shift < 70n; shift += 7n) {
      const [byte = 0] = this.take(1);
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return BigInt.asUintN(64, value);
    }
    throw new Error("a number is too long");
  }

  zigzag(): bigint {
    const value = this.varint();
    return (value >> 1n) ^ -(value & 1n);
  }
}
