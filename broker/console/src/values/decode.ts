// Chooses the format of a key or value, and decodes it. This happens in the browser, so a hostile value can't harm the broker.
import { readAvro } from "./avro";
import { Reader, hexDump, textOf } from "./bytes";
import { isJson } from "./json";
import { ProtoSchema, readMessagePlaces, readProtobuf } from "./protobuf";
import { schemaWithId } from "./registry";

const FRAME_BYTES = 5;
const MOST_UNPACKED_BYTES = 10 << 20;
const MOST_HEX_BYTES = 1 << 20;

export const FORMATS = ["JSON", "text", "hex", "gzip", "Protobuf", "Avro"] as const;
export type Format = (typeof FORMATS)[number];

/** An .avsc or .proto file that the reader has opened. It stays in the browser. */
export interface SchemaFile {
  name: string;
  text: string;
  /** Of a .proto file. */
  message?: string;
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
export const formatOfFile = (file: SchemaFile): Format => (/^\ufeff?\s*["{[]/.test(file.text) ? "Avro" : "Protobuf");

const json = (format: Format, note: string, text: string): Decoded => ({ format, note, text, isJson: true });
const lenient = (bytes: Uint8Array): string => new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes);

async function gunzip(bytes: Uint8Array): Promise<[plain: Uint8Array, isWhole: boolean]> {
  const reader = new Blob([bytes as BlobPart]).stream().pipeThrough(new DecompressionStream("gzip")).getReader();
  const pieces: BlobPart[] = [];
  let size = 0;
  for (let piece; size <= MOST_UNPACKED_BYTES && !(piece = await reader.read()).done; size += piece.value.length) pieces.push(piece.value);
  void reader.cancel();
  return [new Uint8Array(await new Blob(pieces).slice(0, MOST_UNPACKED_BYTES).arrayBuffer()), size <= MOST_UNPACKED_BYTES];
}

async function byRegistry(bytes: Uint8Array): Promise<Decoded> {
  const input = new Reader(bytes);
  const id = input.view(FRAME_BYTES).getUint32(1);
  const { type, texts } = await schemaWithId(id);
  const note = "schema " + id;
  if (type === "JSON") return json("JSON", note, lenient(input.rest()));
  if (type === "AVRO") return json("Avro", note, readAvro(input.rest(), texts));
  const schema = new ProtoSchema(texts);
  const message = schema.messageAt(readMessagePlaces(input));
  return json("Protobuf", `${note}, ${message}`, readProtobuf(input.rest(), schema, message));
}

function asProtobuf(bytes: Uint8Array, file?: SchemaFile): Decoded {
  const input = new Reader(bytes);
  // No message begins with a 0 byte.
  const places = hasFrame(bytes) ? (input.take(FRAME_BYTES), readMessagePlaces(input)) : [0];
  if (!file) return json("Protobuf", "field numbers", readProtobuf(input.rest()));
  const schema = new ProtoSchema([file.text]);
  const message = file.message || schema.messageAt(places);
  return json("Protobuf", `${file.name}, ${message}`, readProtobuf(input.rest(), schema, message));
}

function asAvro(bytes: Uint8Array, file?: SchemaFile): Decoded {
  if (!file) throw new Error("Avro needs its schema; open an .avsc file");
  const read = (from: number) => json("Avro", file.name, readAvro(bytes.subarray(from), [file.text.replace(/^\ufeff/, "")]));
  try {
    return read(hasFrame(bytes) ? FRAME_BYTES : 0);
  } catch {
    return read(0);
  }
}

async function asFormat(bytes: Uint8Array, format: Format, file?: SchemaFile): Promise<Decoded> {
  const own = file && formatOfFile(file) === format ? file : undefined;
  if (format === "Protobuf") return asProtobuf(bytes, own);
  if (format === "Avro") return asAvro(bytes, own);
  if (format === "JSON") return json(format, "", lenient(bytes.subarray(hasFrame(bytes) ? FRAME_BYTES : 0)));
  if (format === "text") return { format, note: "", text: lenient(bytes), isJson: false };
  if (format === "hex") return { format, note: "", text: hexDump(bytes.subarray(0, MOST_HEX_BYTES)), isJson: false };
  const [plain, isWhole] = await gunzip(bytes);
  const inner = await asFormat(plain, plainFormat(plain, isWhole));
  return { ...inner, format, note: inner.format + (isWhole ? " inside" : " inside, the first 10 MiB") };
}

/** Text has few control characters. */
export function plainFormat(bytes: Uint8Array, isWhole: boolean): Format {
  const text = textOf(bytes);
  if (text === undefined || (text.match(/[\u0000-\u0008\u000e-\u001a]/g)?.length ?? 0) * 10 > text.length) return "hex";
  return /^\s*[{[]/.test(text) && (!isWhole || isJson(text)) ? "JSON" : "text";
}

/** Without a format it guesses one. A value that can't be read is shown in hex, with the reason. */
export async function decode(bytes: Uint8Array, isWhole: boolean, format?: Format, file?: SchemaFile): Promise<Decoded> {
  try {
    const isRegistered = format === undefined ? !file : format === "Avro" && !file;
    if (isRegistered && hasLikelyFrame(bytes)) return await byRegistry(bytes);
    if (format ?? file) return await asFormat(bytes, format ?? formatOfFile(file!), file);
    const guessed = await asFormat(bytes, bytes[0] === 0x1f && bytes[1] === 0x8b ? "gzip" : plainFormat(bytes, isWhole));
    return guessed.format === "hex" ? guessed : { ...guessed, note: ["guessed", guessed.note].filter(Boolean).join(", ") };
  } catch (error) {
    return { ...(await asFormat(bytes, "hex")), error: (error as Error).message || "it is damaged" };
  }
}
