// Chooses the format of a key or value, and decodes it. This happens in the browser, so a hostile value can't harm the broker.
import { readAvro } from "./avro";
import { Reader, hexDump, hexOf, shortFloat, textOf } from "./bytes";
import { isJson } from "./json";
import { ProtoSchema } from "./proto_schema";
import { readMessagePlaces, readProtobuf } from "./protobuf";
import { schemaWithId } from "./registry";

const FRAME_BYTES = 5;
const MOST_UNPACKED_BYTES = 10 << 20;
const MOST_HEX_BYTES = 1 << 20;

export const FORMATS = ["JSON", "text", "hex", "number", "gzip", "Protobuf", "Avro"] as const;
export type Format = (typeof FORMATS)[number];

/** The .avsc or .proto files that somebody has opened. */
export interface SchemaFile {
  name: string;
  /** The value's schema, and then those that it needs. */
  texts: string[];
  /** Of a .proto file. */
  message?: string;
  /** The topic remembers it. */
  isStored?: boolean;
}

export interface Decoded {
  format: Format;
  /** How the format is known, or what else the reader should know. */
  note: string;
  text: string;
  isJson: boolean;
  error?: string;
}

/** A registry's frame is a 0 byte and the id of a schema. */
export const hasFrame = (bytes: Uint8Array): boolean => bytes.length >= FRAME_BYTES && bytes[0] === 0;
/** Larger ids are rather the first bytes of a number. */
export const hasLikelyFrame = (bytes: Uint8Array): boolean => hasFrame(bytes) && bytes[1] === 0 && (bytes[2] | bytes[3] | bytes[4]) !== 0;
export const formatOfFile = (file: SchemaFile): Format => (/^\s*["{[]/.test(file.texts[0]) ? "Avro" : "Protobuf");
export const isGzip = (bytes: Uint8Array): boolean => bytes[0] === 0x1f && bytes[1] === 0x8b;

const savedText = (bytes: Uint8Array): string => new TextDecoder(bytes[0] === 0xff ? "utf-16le" : bytes[0] === 0xfe ? "utf-16be" : "utf-8").decode(bytes);

/** The value's schema is in the file that no other one names. */
export async function openFiles(picked: File[]): Promise<SchemaFile> {
  const all = await Promise.all(picked.map(async (file) => ({ name: file.name, text: savedText(new Uint8Array(await file.arrayBuffer())) })));
  const isNamed = (one: (typeof all)[0]) => {
    const name = /^\s*{/.test(one.text) ? /"name"\s*:\s*"([^"]+")/.exec(one.text)?.[1] : one.name + '"';
    return all.some((other) => other !== one && other.text.includes(name ?? "\0"));
  };
  const sorted = [...all.filter((one) => !isNamed(one)), ...all.filter(isNamed)];
  return { name: sorted[0].name, texts: sorted.map((one) => one.text) };
}

const json = (format: Format, note: string, text: string): Decoded => ({ format, note, text, isJson: true });
const lenient = (bytes: Uint8Array): string => new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes);

async function gunzip(input: Reader): Promise<[plain: Uint8Array, isWhole: boolean]> {
  const reader = new Blob([input.rest() as BlobPart]).stream().pipeThrough(new DecompressionStream("gzip")).getReader();
  const pieces: BlobPart[] = [];
  let size = 0;
  try {
    for (let piece; size <= MOST_UNPACKED_BYTES && !(piece = await reader.read()).done; size += piece.value.length) pieces.push(piece.value);
    void reader.cancel();
  } catch (error) {
    if (!input.isCut) throw error;
  }
  return [new Uint8Array(await new Blob(pieces).slice(0, MOST_UNPACKED_BYTES).arrayBuffer()), size <= MOST_UNPACKED_BYTES];
}

function protobuf(note: string, input: Reader, schema?: ProtoSchema, message?: string): Decoded {
  const [text, missing] = readProtobuf(input, schema, message);
  const error = missing.length ? `the schema lacks ${missing.join(", ")}, so these fields have only raw numbers. Open all its files together` : undefined;
  return { ...json("Protobuf", [note, message].filter(Boolean).join(", "), text), error };
}

async function byRegistry(input: Reader): Promise<Decoded> {
  const id = input.view(FRAME_BYTES).getUint32(1);
  const { type, texts } = await schemaWithId(id);
  const note = "schema " + id;
  if (type === "JSON") return json("JSON", note, lenient(input.rest()));
  if (type === "AVRO") return json("Avro", note, readAvro(input, texts));
  const schema = new ProtoSchema(texts);
  return protobuf(note, input, schema, schema.messageAt(readMessagePlaces(input)));
}

function asProtobuf(bytes: Uint8Array, isWhole: boolean, file?: SchemaFile): Decoded {
  const input = new Reader(bytes, !isWhole);
  // No message begins with a 0 byte.
  const places = hasFrame(bytes) ? (input.take(FRAME_BYTES), readMessagePlaces(input)) : [0];
  if (!file) return protobuf("field numbers", input);
  const schema = new ProtoSchema(file.texts);
  const named = file.message && (schema.messages.has(file.message) ? file.message : [...schema.messages.keys()].find((name) => name.endsWith("." + file.message)));
  if (file.message && !named) throw new Error(`${file.name} has no message ${file.message}`);
  return protobuf(file.name, input, schema, named || schema.messageAt(places));
}

function asAvro(bytes: Uint8Array, isWhole: boolean, file?: SchemaFile): Decoded {
  if (!file) throw new Error("Avro needs its schema; open an .avsc file");
  const read = (from: number) => json("Avro", file.name, readAvro(new Reader(bytes.subarray(from), !isWhole), file.texts));
  try {
    return read(hasFrame(bytes) ? FRAME_BYTES : 0);
  } catch {
    return read(0);
  }
}

/** Kafka's serializers write numbers with the highest byte first. */
function asNumber(bytes: Uint8Array): Decoded {
  if (![1, 2, 4, 8].includes(bytes.length)) throw new Error("a number has 1, 2, 4 or 8 bytes");
  const view = new Reader(bytes).view(bytes.length);
  const real = bytes.length === 8 ? `\ndouble  ${view.getFloat64(0)}` : bytes.length === 4 ? `\nfloat   ${shortFloat(view.getFloat32(0))}` : "";
  return { format: "number", note: "big-endian", text: `integer ${BigInt.asIntN(bytes.length * 8, BigInt("0x" + hexOf(bytes, "")))}${real}`, isJson: false };
}

async function asFormat(bytes: Uint8Array, isWhole: boolean, format: Format, file?: SchemaFile): Promise<Decoded> {
  const own = file && formatOfFile(file) === format ? file : undefined;
  if (format === "Protobuf") return asProtobuf(bytes, isWhole, own);
  if (format === "Avro") return asAvro(bytes, isWhole, own);
  if (format === "number") return asNumber(bytes);
  if (format === "JSON") return json(format, "", lenient(bytes.subarray(hasFrame(bytes) ? FRAME_BYTES : 0)));
  if (format === "text") return { format, note: "", text: lenient(bytes), isJson: false };
  if (format === "hex") return { format, note: "", text: hexDump(bytes.subarray(0, MOST_HEX_BYTES)), isJson: false };
  const [plain, isAll] = await gunzip(new Reader(bytes, !isWhole));
  const inner = await asFormat(plain, isWhole && isAll, plainFormat(plain, isWhole && isAll));
  return { ...inner, format, note: inner.format + (isAll ? " inside" : " inside, the first 10 MiB") };
}

/** Text has few control characters. */
export function plainFormat(bytes: Uint8Array, isWhole: boolean): Format {
  const text = textOf(bytes);
  if (text === undefined || (text.match(/[\u0000-\u0008\u000e-\u001a]/g)?.length ?? 0) * 10 > text.length) return "hex";
  return /^\s*[{[]/.test(text) && (!isWhole || isJson(text)) ? "JSON" : "text";
}

/** Without a format it guesses one. A value that can't be read is shown in hex, with the reason. */
export async function decode(bytes: Uint8Array, isWhole: boolean, format?: Format, file?: SchemaFile): Promise<Decoded> {
  // A topic may have values of several kinds. Its schema must not hide those that describe themselves.
  if (file?.isStored && format === undefined && (hasLikelyFrame(bytes) || isGzip(bytes) || (bytes[0] === 0x7b && plainFormat(bytes, isWhole) === "JSON"))) {
    const own = await decode(bytes, isWhole);
    if (!own.error) return own;
  }
  try {
    const isRegistered = format === undefined ? !file : format === "Avro" && !file;
    if (isRegistered && hasLikelyFrame(bytes)) return await byRegistry(new Reader(bytes, !isWhole));
    if (format ?? file) return await asFormat(bytes, isWhole, format ?? formatOfFile(file!), file);
    const guessed = await asFormat(bytes, isWhole, isGzip(bytes) ? "gzip" : plainFormat(bytes, isWhole));
    return guessed.format === "hex" ? guessed : { ...guessed, note: ["guessed", guessed.note].filter(Boolean).join(", ") };
  } catch (error) {
    return { ...(await asFormat(bytes, isWhole, "hex")), error: (error as Error).message || "it is damaged" };
  }
}
