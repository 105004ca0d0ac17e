// Reads Protobuf's encoding into JSON text, with a schema or with field numbers. Libraries generate code for that, which
// the pages' policy forbids. Source: the Protocol Buffers documentation, "Encoding".
import { type Field, type Message, type Scope, parse } from "protocol-buffers-schema";
import { Budget, Reader, floatJson, hexOf, shortFloat, textOf } from "./bytes";

const VARINT = 0;
const FIXED_64 = 1;
const LENGTH = 2;
const FIXED_32 = 5;

const signed = (bits: number) => (input: Reader) => String(BigInt.asIntN(bits, input.varint()));

/** The wire type of each scalar, and its reader. */
const SCALARS = new Map<string, [number, (input: Reader) => string]>([
  ["int32", [VARINT, signed(32)]],
  ["int64", [VARINT, signed(64)]],
  ["uint32", [VARINT, (input) => String(input.varint())]],
  ["uint64", [VARINT, (input) => String(input.varint())]],
  ["sint32", [VARINT, (input) => String(input.zigzag())]],
  ["sint64", [VARINT, (input) => String(input.zigzag())]],
  ["bool", [VARINT, (input) => String(input.varint() !== 0n)]],
  ["fixed32", [FIXED_32, (input) => String(input.view(4).getUint32(0, true))]],
  ["sfixed32", [FIXED_32, (input) => String(input.view(4).getInt32(0, true))]],
  ["float", [FIXED_32, (input) => floatJson(shortFloat(input.view(4).getFloat32(0, true)))]],
  ["fixed64", [FIXED_64, (input) => String(input.view(8).getBigUint64(0, true))]],
  ["sfixed64", [FIXED_64, (input) => String(input.view(8).getBigInt64(0, true))]],
  ["double", [FIXED_64, (input) => floatJson(input.view(8).getFloat64(0, true))]],
]);
const UNKNOWN_AS = new Map([[VARINT, "int64"], [FIXED_64, "fixed64"], [FIXED_32, "fixed32"]]);

/** A registry does not store Google's own files. Events often use this one. */
const WELL_KNOWN = 'syntax = "proto3"; package google.protobuf; message Timestamp { int64 seconds = 1; int32 nanos = 2; }';

const plainField = (name: string, tag: number, type: string): Field => ({ name, tag, type, repeated: false, map: null });

export class ProtoSchema {
  readonly messages = new Map<string, Message>();
  readonly enums = new Map<string, Map<string, string>>();
  private readonly root: ReturnType<typeof parse>;

  /** `files` are the texts of the value's file, and then of those that it imports. */
  constructor(files: string[]) {
    const parsed = [...files, WELL_KNOWN].map((text) => parse(text.replace(/^\ufeff/, "")));
    for (const file of parsed) this.declare(file, file.package ? file.package + "." : "");
    this.root = parsed[0];
  }

  private declare(scope: Scope, prefix: string): void {
    for (const { name, values } of scope.enums) this.enums.set(prefix + name, new Map(Object.entries(values).map(([word, { value }]) => [String(value), word])));
    for (const message of scope.messages) {
      this.messages.set(prefix + message.name, message);
      this.declare(message, prefix + message.name + ".");
    }
  }

  /** The full name of a type, as the message `from` names it. */
  resolve(type: string, from: string): string {
    if (type.startsWith(".")) return type.slice(1);
    for (const scope = from.split("."); scope.length > 0; scope.pop()) {
      const name = `${scope.join(".")}.${type}`;
      if (this.messages.has(name) || this.enums.has(name)) return name;
    }
    return type;
  }

  /** A registry's frame names its message by the places of it and its parents in the file. */
  messageAt(places: number[]): string {
    let scope: Scope = this.root;
    const names = places.map((place) => {
      const message = scope.messages[place];
      if (!message) throw new Error("the schema lacks its message");
      return (scope = message).name;
    });
    return [this.root.package, ...names].filter(Boolean).join(".");
  }
}

class ProtoReader {
  private readonly budget = new Budget();

  constructor(private readonly schema?: ProtoSchema) {}

  /** The values of each field, in the order of their first appearance. */
  private fields(bytes: Uint8Array, known: Field[], scope: string, depth: number): Map<number, string[]> {
    const values = new Map<number, string[]>();
    for (const input = new Reader(bytes); !input.isAtEnd; ) {
      const key = Number(input.varint());
      const tag = Math.floor(key / 8);
      if (tag === 0 || tag >= 2 ** 29) throw new Error("it has a field without a number");
      if (!values.has(tag)) values.set(tag, []);
      this.read(input, key % 8, known.find((field) => field.tag === tag), scope, depth, values.get(tag)!);
    }
    return values;
  }

  private read(input: Reader, wire: number, field: Field | undefined, scope: string, depth: number, into: string[]): void {
    this.budget.spend(depth);
    const type = field && this.schema ? this.schema.resolve(field.type, scope) : "";
    const words = this.schema?.enums.get(type);
    const scalar = SCALARS.get(words ? "int32" : field?.type ?? "");
    const named = (value: string) => (words?.has(value) ? this.quoted(words.get(value)!) : value);
    if (scalar?.[0] === wire) return void into.push(named(scalar[1](input)));
    if (wire !== LENGTH) {
      const unknown = SCALARS.get(UNKNOWN_AS.get(wire) ?? "");
      if (!unknown) throw new Error(`it has the wire type ${wire}`);
      return void into.push(unknown[1](input));
    }
    const bytes = input.take(Number(input.varint()));
    if (!scalar) return void into.push(this.delimited(bytes, field, type, scope, depth + 1));
    for (const packed = new Reader(bytes); !packed.isAtEnd; this.budget.spend(depth)) into.push(named(scalar[1](packed)));
  }

  private delimited(bytes: Uint8Array, field: Field | undefined, type: string, scope: string, depth: number): string {
    if (field?.map) {
      const entry = this.fields(bytes, [plainField("key", 1, field.map.from), plainField("value", 2, field.map.to)], scope, depth);
      const key = entry.get(1)?.at(-1) ?? '""';
      return `${key.startsWith('"') ? key : JSON.stringify(key)}:${entry.get(2)?.at(-1) ?? "null"}`;
    }
    if (this.schema?.messages.has(type)) return this.message(bytes, type, depth);
    const text = field?.type === "bytes" ? undefined : textOf(bytes);
    if (text !== undefined && (field?.type === "string" || !/[\u0000-\u0008\u000e-\u001f]/.test(text))) return this.quoted(text);
    try {
      if (field?.type !== "bytes") return this.message(bytes, "", depth);
    } catch {
      // Without a schema, only a try shows whether bytes are a message.
    }
    return this.quoted(hexOf(bytes));
  }

  private quoted(text: string): string {
    this.budget.spend(0, text.length);
    return JSON.stringify(text);
  }

  message(bytes: Uint8Array, name: string, depth: number): string {
    const known = this.schema?.messages.get(name)?.fields ?? [];
    const members = [...this.fields(bytes, known, name, depth)].map(([tag, values]) => {
      const field = known.find((one) => one.tag === tag);
      const isList = field ? field.repeated : values.length > 1;
      return `${this.quoted(field?.name ?? String(tag))}:${field?.map ? `{${values}}` : isList ? `[${values}]` : values.at(-1) ?? "null"}`;
    });
    return `{${members}}`;
  }
}

export const readProtobuf = (bytes: Uint8Array, schema?: ProtoSchema, message = ""): string => new ProtoReader(schema).message(bytes, message, 0);

/** The list behind a registry's frame. An empty list stands for the first message. */
export function readMessagePlaces(input: Reader): number[] {
  const count = Number(input.zigzag());
  if (count < 0 || count > 32) throw new Error("its frame names no message");
  return count === 0 ? [0] : Array.from({ length: count }, () => Number(input.zigzag()));
}
