// Reads Protobuf's encoding into JSON text, with a schema or with field numbers. Libraries generate code for that, which
// the pages' policy forbids. Source: the Protocol Buffers documentation, "Encoding".
import type { Field } from "protocol-buffers-schema";
import { Budget, Reader, floatJson, hexOf, shortFloat, textOf, timeText } from "./bytes";
import type { ProtoSchema } from "./proto_schema";

const VARINT = 0;
const FIXED_64 = 1;
const LENGTH = 2;
const FIXED_32 = 5;
const GOOGLES = "google.protobuf.";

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

const plainField = (name: string, tag: number, type: string): Field => ({ name, tag, type, repeated: false, map: null, oneof: null });

class ProtoReader {
  private readonly budget = new Budget();
  /** The types of fields that no file has. */
  readonly missing = new Set<string>();

  constructor(private readonly isCut: boolean, private readonly schema?: ProtoSchema) {}

  /** The values of each field, in the order of their first appearance. Those that no field of the schema can have get the negative number. */
  private fields(bytes: Uint8Array, known: Field[], scope: string, depth: number): Map<number, string[]> {
    const values = new Map<number, string[]>();
    for (const input = new Reader(bytes, this.isCut); !input.isAtEnd; ) {
      const key = Number(input.varint());
      const tag = Math.floor(key / 8);
      if (tag === 0 || tag >= 2 ** 29) throw new Error("it has a field without a number");
      const field = known.find((one) => one.tag === tag && this.fits(one, key % 8, scope));
      const place = field ? tag : -tag;
      if (!values.has(place)) values.set(place, []);
      this.read(input, key % 8, field, scope, depth, values.get(place)!);
    }
    return values;
  }

  /** A type that the schema lacks may be an enum or a message, so any wire type fits it. */
  private fits(field: Field, wire: number, scope: string): boolean {
    const type = this.schema?.resolve(field.type, scope) ?? "";
    const scalar = SCALARS.get(this.schema?.enums.has(type) ? "int32" : field.type);
    if (scalar) return wire === scalar[0] || (wire === LENGTH && field.repeated);
    return wire === LENGTH || !(field.map || /^(string|bytes)$/.test(field.type) || this.schema?.messages.has(type));
  }

  private read(input: Reader, wire: number, field: Field | undefined, scope: string, depth: number, into: string[]): void {
    this.budget.spend(depth);
    const type = field && this.schema ? this.schema.resolve(field.type, scope) : "";
    const words = this.schema?.enums.get(type);
    const scalar = SCALARS.get(words ? "int32" : field?.type ?? "");
    const named = (value: string) => (words?.has(value) ? this.quoted(words.get(value)!) : value);
    if (field && !scalar && !field.map && !/^(string|bytes)$/.test(field.type) && !this.schema?.messages.has(type)) this.missing.add(type);
    if (scalar?.[0] === wire) return void into.push(named(scalar[1](input)));
    if (wire !== LENGTH) {
      const unknown = SCALARS.get(UNKNOWN_AS.get(wire) ?? "");
      if (!unknown) throw new Error(`it has the wire type ${wire}`);
      return void into.push(unknown[1](input));
    }
    const bytes = input.take(Number(input.varint()));
    if (!scalar) return void into.push(this.delimited(bytes, field, type, scope, depth + 1));
    for (const packed = new Reader(bytes, this.isCut); !packed.isAtEnd; this.budget.spend(depth)) into.push(named(scalar[1](packed)));
  }

  private delimited(bytes: Uint8Array, field: Field | undefined, type: string, scope: string, depth: number): string {
    if (field?.map) {
      const entry = this.fields(bytes, [plainField("key", 1, field.map.from), plainField("value", 2, field.map.to)], scope, depth);
      const key = entry.get(1)?.at(-1) ?? this.defaultOf(field.map.from, scope) ?? "";
      return `${key.startsWith('"') ? key : JSON.stringify(key)}:${entry.get(2)?.at(-1) ?? this.defaultOf(field.map.to, scope) ?? "null"}`;
    }
    if (this.schema?.messages.has(type)) return this.message(bytes, type, depth);
    const text = field?.type === "bytes" ? undefined : textOf(bytes);
    if (text !== undefined && (field?.type === "string" || !/[\u0000-\u0008\u000e-\u001f]/.test(text))) return this.quoted(text);
    try {
      if (field?.type !== "bytes" && field?.type !== "string") return this.message(bytes, "", depth);
    } catch {
      // Without a schema, only a try shows whether bytes are a message.
    }
    return this.quoted(hexOf(bytes));
  }

  private quoted(text: string): string {
    this.budget.spend(0, text.length);
    return JSON.stringify(text);
  }

  private defaultOf(type: string, scope: string): string | undefined {
    const word = this.schema?.enums.get(this.schema.resolve(type, scope))?.get("0");
    return word ? this.quoted(word) : type === "bool" ? "false" : SCALARS.has(type) ? "0" : /^(string|bytes)$/.test(type) ? '""' : undefined;
  }

  /** Google's types look as in Protobuf's own mapping to JSON. `values` has the JSON of each field. */
  private wellKnown(name: string, values: Map<string, string>, depth: number): string | undefined {
    if (name === "Timestamp") return JSON.stringify(timeText(BigInt(values.get("seconds") ?? 0) * 10n ** 9n + BigInt(values.get("nanos") ?? 0), 9)?.concat("Z"));
    if (name === "Value") return values.has("1") ? "null" : [...values.values()][0];
    if (name === "Struct" || name.endsWith("Value")) return [...values.values()][0];
    const type = name === "Any" ? (JSON.parse(values.get("type_url") ?? '""') as string).split("/").at(-1) : undefined;
    if (!type) return undefined;
    if (!this.schema?.messages.has(type)) return void this.missing.add(type);
    const bytes = Uint8Array.from(values.get("value")?.match(/\w\w/g) ?? [], (pair) => parseInt(pair, 16));
    return `{${this.quoted(type)}:${this.message(bytes, type, depth + 1)}}`;
  }

  message(bytes: Uint8Array, name: string, depth: number): string {
    const known = this.schema?.messages.get(name)?.fields ?? [];
    const members = new Map<string, string>();
    const read = this.fields(bytes, known, name, depth);
    for (const field of this.schema?.withDefaults.has(name) && !this.isCut ? known : []) {
      const value = field.repeated ? "[]" : field.map ? "{}" : field.oneof ? undefined : this.defaultOf(field.type, name);
      if (value !== undefined) members.set(field.name, value);
    }
    for (const [tag, values] of read) {
      const field = known.find((one) => one.tag === tag);
      const isList = field ? field.repeated : values.length > 1;
      members.set(field?.name ?? String(-tag), field?.map ? `{${values}}` : isList ? `[${values}]` : values.at(-1) ?? "null");
    }
    const special = name.startsWith(GOOGLES) ? this.wellKnown(name.slice(GOOGLES.length), members, depth) : undefined;
    return special ?? `{${[...members].map(([key, value]) => `${this.quoted(key)}:${value}`)}}`;
  }
}

/** Returns the JSON, and the types that the schema lacks. */
export function readProtobuf(input: Reader, schema?: ProtoSchema, message = ""): [string, string[]] {
  const reader = new ProtoReader(input.isCut, schema);
  return [reader.message(input.rest(), message, 0), [...reader.missing]];
}

/** The list behind a registry's frame. An empty list stands for the first message. */
export function readMessagePlaces(input: Reader): number[] {
  const count = Number(input.zigzag());
  if (count < 0 || count > 32) throw new Error("its frame names no message");
  return count === 0 ? [0] : Array.from({ length: count }, () => Number(input.zigzag()));
}
