// The messages and enums of some .proto files.
import { type Message, type Scope, parse } from "protocol-buffers-schema";

const WRAPPED = { Double: "double", Float: "float", Int64: "int64", UInt64: "uint64", Int32: "int32", UInt32: "uint32", Bool: "bool", String: "string", Bytes: "bytes" };
/** A registry does not store the files that come with Protobuf or with itself. */
const WELL_KNOWN = [
  `package google.protobuf; message Empty {} message FieldMask { repeated string paths = 1; } message Any { string type_url = 1; bytes value = 2; }
   message Timestamp { int64 seconds = 1; int32 nanos = 2; } message Duration { int64 seconds = 1; int32 nanos = 2; }
   message Struct { map<string, Value> fields = 1; } message ListValue { repeated Value values = 1; }
   message Value { oneof kind { double number = 2; string text = 3; bool flag = 4; Struct object = 5; ListValue list = 6; } }
   ${Object.entries(WRAPPED).map(([name, type]) => `message ${name}Value { ${type} value = 1; }`).join(" ")}`,
  `package google.type; message Date { int32 year = 1; int32 month = 2; int32 day = 3; } message Decimal { string value = 1; }
   message TimeOfDay { int32 hours = 1; int32 minutes = 2; int32 seconds = 3; int32 nanos = 4; }
   message Money { string currency_code = 1; int64 units = 2; int32 nanos = 3; } message LatLng { double latitude = 1; double longitude = 2; }`,
  "package confluent.type; message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }",
].map((text) => 'syntax = "proto3"; ' + text);

/** The parser knows neither editions nor nested options, and forgets `optional`. No option changes what a value means here. */
function simplified(text: string): string {
  let depth = 0;
  const bare = text
    .replace(/"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|\/\/.*|\/\*[^]*?\*\//g, (found) => (found[0] === "/" ? " " : /^.proto3.$/.test(found) ? found : '"proto2"'))
    .replace(/[[\]]|[^[\]]+/g, (part) => (part === "[" ? (depth++, "") : part === "]" ? (depth--, "") : depth > 0 ? "" : part));
  return bare
    .replace(/(?<=^|[;{}])\s*(option[\s(]|import\s|reserved\s)[^;]*;/g, "")
    .replace(/\bedition(?=\s*=\s*")/, "syntax")
    .replace(/\boptional\s+([\w.]+\s+(\w+)\s*=\s*\w+\s*;)/g, "oneof _$2 { $1 }");
}

export class ProtoSchema {
  readonly messages = new Map<string, Message>();
  readonly enums = new Map<string, Map<string, string>>();
  /** In these messages, a missing scalar has its default. */
  readonly withDefaults = new Set<string>();
  private readonly root: ReturnType<typeof parse>;

  /** `files` are the texts of the value's file, and then of those that it imports. */
  constructor(files: string[]) {
    const texts = [...files, ...WELL_KNOWN];
    const parsed = texts.map((text) => parse(simplified(text)));
    for (const [nth, file] of parsed.entries()) this.declare(file, file.package ? file.package + "." : "", file.syntax === 3 && /proto3/.test(texts[nth]));
    this.root = parsed[0];
  }

  private declare(scope: Scope, prefix: string, isProto3: boolean): void {
    for (const { name, values } of scope.enums) this.enums.set(prefix + name, new Map(Object.entries(values).map(([word, { value }]) => [String(value), word])));
    for (const message of scope.messages) {
      this.messages.set(prefix + message.name, message);
      this.declare(message, prefix + message.name + ".", isProto3);
      if (isProto3) this.withDefaults.add(prefix + message.name);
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
