// Reads Avro's binary encoding into JSON text. Libraries generate code for that, which the pages' policy forbids.
// Source: the Apache Avro specification, "Binary Encoding" and "Logical Types".
import { Budget, Reader, floatJson, hexOf, shortFloat, timeText } from "./bytes";

type Schema = string | Schema[] | Complex;

interface Complex {
  type: Schema;
  name?: string;
  namespace?: string;
  fields?: { name: string; type: Schema }[];
  symbols?: string[];
  items?: Schema;
  values?: Schema;
  size?: number;
  logicalType?: string;
  scale?: number;
}

const DIGITS: Record<string, number> = { millis: 3, micros: 6, nanos: 9 };

const fullName = (name: string, space: string): string => (name.includes(".") || !space ? name : `${space}.${name}`);
const spaceOf = (name: string): string => name.slice(0, Math.max(name.lastIndexOf("."), 0));

function decimalJson(bytes: Uint8Array, scale: number): string {
  if (bytes.length > 64 || !(scale >= 0 && scale < 200)) return JSON.stringify(hexOf(bytes));
  const value = BigInt.asIntN(bytes.length * 8, BigInt("0x0" + hexOf(bytes, "")));
  const digits = (value < 0n ? -value : value).toString().padStart(scale + 1, "0");
  return (value < 0n ? "-" : "") + (scale ? `${digits.slice(0, -scale)}.${digits.slice(-scale)}` : digits);
}

function logicalJson(value: bigint, logicalType: string): string {
  const [, kind, unit] = /^(timestamp|local-timestamp|time)-(millis|micros|nanos)$/.exec(logicalType) ?? [];
  const text = logicalType === "date" ? timeText(value * 86_400n, 0)?.split("T")[0] : kind && timeText(value, DIGITS[unit]);
  if (!text) return String(value);
  return JSON.stringify(kind === "time" ? text.split("T")[1] : kind === "timestamp" ? text + "Z" : text);
}

class AvroReader {
  private readonly named = new Map<string, Complex>();
  private readonly budget = new Budget();

  constructor(private readonly input: Reader) {}

  declare(schema: Schema | undefined, space: string): void {
    if (schema === undefined || typeof schema === "string") return;
    if (Array.isArray(schema)) return schema.forEach((branch) => this.declare(branch, space));
    const name = schema.name === undefined ? undefined : fullName(schema.name, schema.namespace ?? space);
    if (name !== undefined) this.named.set(name, Object.assign(schema, { name }));
    for (const part of [schema.type, schema.items, schema.values, ...(schema.fields ?? []).map((field) => field.type)])
      this.declare(part, name === undefined ? space : spaceOf(name));
  }

  read(schema: Schema | undefined, space: string, depth: number): string {
    this.budget.spend(depth);
    if (schema === undefined) throw new Error("it names a branch that the schema lacks");
    if (this.input.isCut && this.input.isAtEnd) return "…";
    if (Array.isArray(schema)) return this.union(schema, space, depth);
    if (typeof schema === "string") return this.primitive(schema) ?? this.read(this.lookUp(schema, space), space, depth + 1);
    const { type, logicalType = "" } = schema;
    if (type === "record" || type === "error") return `{${(schema.fields ?? []).map((field) => this.member(field.name, field.type, spaceOf(schema.name ?? ""), depth))}}`;
    if (type === "enum") return this.quoted(schema.symbols?.[this.count()] ?? "?");
    if (type === "array") return `[${this.blocks(() => this.read(schema.items, space, depth + 1))}]`;
    if (type === "map") return `{${this.blocks(() => this.member(this.text(), schema.values, space, depth))}}`;
    if (type === "fixed" || type === "bytes") {
      const bytes = this.input.take(type === "fixed" ? Number(schema.size) : this.count());
      if (logicalType === "uuid") return this.quoted(hexOf(bytes, "").replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-"));
      return logicalType === "decimal" ? decimalJson(bytes, schema.scale ?? 0) : this.quoted(hexOf(bytes));
    }
    if (type === "long" || type === "int") return logicalJson(this.input.zigzag(), logicalType);
    return this.read(type, space, depth + 1);
  }

  /** Records with the same fields can mean different things, so a choice among named types shows the name. */
  private union(branches: Schema[], space: string, depth: number): string {
    const nameOf = (branch: Schema) => (typeof branch === "string" ? this.named.get(fullName(branch, space))?.name : (branch as Complex).name);
    const branch = branches[this.count()];
    const name = branch && branches.filter(nameOf).length > 1 && nameOf(branch);
    return name ? `{${this.member(name, branch, space, depth)}}` : this.read(branch, space, depth + 1);
  }

  private count(): number {
    return Number(this.input.zigzag());
  }

  private text(): string {
    return new TextDecoder().decode(this.input.take(this.count()));
  }

  private quoted(text: string): string {
    this.budget.spend(0, text.length);
    return JSON.stringify(text);
  }

  private member(name: string, schema: Schema | undefined, space: string, depth: number): string {
    return `${this.quoted(name)}:${this.read(schema, space, depth + 1)}`;
  }

  private lookUp(name: string, space: string): Complex {
    const schema = this.named.get(fullName(name, space)) ?? this.named.get(name);
    if (!schema) throw new Error(`the schema lacks the type ${name}; open all its files together`);
    return schema;
  }

  private primitive(type: string): string | undefined {
    switch (type) {
      case "null": return "null";
      case "boolean": return String(this.input.take(1)[0] !== 0);
      case "int":
      case "long": return String(this.input.zigzag());
      case "float": return floatJson(shortFloat(this.input.view(4).getFloat32(0, true)));
      case "double": return floatJson(this.input.view(8).getFloat64(0, true));
      case "bytes": return this.quoted(hexOf(this.input.take(this.count())));
      case "string": return this.quoted(this.text());
    }
  }

  /** A negative count is followed by the size of its block. */
  private blocks(item: () => string): string[] {
    const items = [];
    for (let count; (count = this.count()) !== 0; ) {
      if (count < 0) this.count();
      for (count = Math.abs(count); count > 0; count--) items.push(item());
    }
    return items;
  }
}

/** `schemas` are the texts of the value's schema, and then of those that it refers to. */
export function readAvro(input: Reader, schemas: string[]): string {
  const parsed = schemas.map((text): Schema => JSON.parse(text));
  const reader = new AvroReader(input);
  for (const schema of parsed) reader.declare(schema, "");
  const json = reader.read(parsed[0], "", 0);
  if (!input.isAtEnd) throw new Error("bytes are left behind the value");
  return json;
}
