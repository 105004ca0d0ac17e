// Shows keys and values: a short form for lists, and a whole one whose format the reader can choose.
import { signal } from "@preact/signals";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { ApiError } from "../api";
import { sentence, size as sizeText, visible, visibleLines } from "../format";
import { hexOf, textOf } from "../values/bytes";
import { type Decoded, FORMATS, type Format, type SchemaFile, decode, formatOfFile, hasLikelyFrame, isGzip, openFiles, plainFormat } from "../values/decode";
import { layOut, withLetters } from "../values/json";
import { ProtoSchema } from "../values/proto_schema";
import { Choice } from "./dialog";
import { Menu } from "./menu";
import { Copy, Failure, Notice } from "./page";

const MOST_COLOURED_TOKENS = 20_000;
const MOST_SHOWN_CHARACTERS = 2 << 20;

/** The files that the reader has opened, by topic and part. */
const files = signal(new Map<string, SchemaFile>());

function useDecoded(bytes: Uint8Array | null, isWhole: boolean, format?: Format, file?: SchemaFile): Decoded | undefined {
  const [decoded, setDecoded] = useState<Decoded>();
  useEffect(() => {
    let isOld = false;
    if (bytes) void decode(bytes, isWhole, format, file).then((result) => isOld || setDecoded(result));
    return () => (isOld = true);
  }, [bytes?.length, format, file]);
  return decoded;
}

/** Null, an empty value and the text 'null' look different. */
const Nothing = ({ bytes }: { bytes: Uint8Array | null }) => <em class="quiet">{bytes ? "(empty)" : "(null)"}</em>;

/** `of` is the topic and the part, for the schema that the reader has opened. `size` is that before the broker has cut it. */
export function Preview({ bytes, most, of = "", size = bytes?.length }: { bytes: Uint8Array | null; most: number; of?: string; size?: number }) {
  const file = files.value.get(of);
  const decoded = useDecoded(bytes && (file || hasLikelyFrame(bytes) || isGzip(bytes)) ? bytes : null, bytes?.length === size, undefined, file);
  if (!bytes?.length) return <Nothing bytes={bytes} />;
  const format = plainFormat(bytes, false);
  const plain = format === "hex" ? undefined : textOf(bytes);
  const text = decoded && decoded.format !== "hex" ? decoded.text : plain && format === "JSON" ? withLetters(plain) : plain;
  if (text !== undefined) return <code>{visible(text.slice(0, most))}{text.length > most && "…"}</code>;
  const shown = Math.min(most / 4, 32);
  return <><span class="quiet">hex</span> <code>{hexOf(bytes.subarray(0, shown))}{bytes.length > shown && "…"}</code></>;
}

function Content({ name, decoded }: { name: string; decoded: Decoded }) {
  const content = useMemo(() => {
    const text = decoded.text.slice(0, MOST_SHOWN_CHARACTERS);
    if (!decoded.isJson) return visibleLines(text);
    const tokens = layOut(text);
    if (tokens.length > MOST_COLOURED_TOKENS) return visibleLines(tokens.map((token) => token.text).join("").slice(0, 2 * MOST_SHOWN_CHARACTERS));
    return tokens.map(({ kind, text }) => (kind === "plain" ? text : <span class={kind}>{visibleLines(text)}</span>));
  }, [decoded]);
  return (
    <>
      <pre tabIndex={0} role="region" aria-label={"The " + name} class={decoded.format}>{content}</pre>
      {decoded.text.length > MOST_SHOWN_CHARACTERS && <p class="quiet">These are the first 2 million characters. Copy has all.</p>}
    </>
  );
}

function messagesOf(file?: SchemaFile): string[] {
  try {
    return file && formatOfFile(file) === "Protobuf" ? [...new ProtoSchema(file.texts).messages.keys()].filter((name) => !/^(google|confluent)\./.test(name)) : [];
  } catch {
    return []; // the value shows the reason
  }
}

interface ValueProps {
  name: string;
  topic: string;
  bytes: Uint8Array | null;
  /** Before the broker has cut it. */
  size: number;
  onDownload: () => Promise<void>;
}

export function Value({ name, topic, bytes, size, onDownload }: ValueProps) {
  const [format, setFormat] = useState<Format>();
  const [error, setError] = useState<ApiError>();
  const picker = useRef<HTMLInputElement>(null);
  const file = files.value.get(`${topic} ${name}`);
  const decoded = useDecoded(bytes, bytes?.length === size, format, file);
  const messages = useMemo(() => messagesOf(file), [file]);
  if (!bytes?.length) return <Nothing bytes={bytes} />;
  const useFile = (chosen: SchemaFile) => {
    files.value = new Map(files.value).set(`${topic} ${name}`, chosen);
    setFormat(undefined);
  };
  const open = async (picked: File[]) => picked.length > 0 && useFile(await openFiles(picked));
  const shownAs = decoded ? decoded.format + (decoded.note ? ` (${visible(decoded.note, 200)})` : "") : "Format";
  return (
    <div>
      <div class="actions formats">
        <Menu label={shownAs} name={`Format of the ${name}: ${shownAs}`} items={[
          ...FORMATS.map((one) => ({ label: one, checked: one === decoded?.format, onChoose: () => setFormat(one) })),
          { label: "Open a schema…", onChoose: () => picker.current?.click() },
        ]} />
        <input ref={picker} hidden type="file" multiple accept=".avsc,.proto,.json" onChange={(event) => open([...(event.currentTarget.files ?? [])])} />
        <span class="quiet">{bytes.length < size ? `first ${sizeText(bytes.length)} of ${sizeText(size)}` : sizeText(size)}</span>
        {decoded && <Copy text={decoded.text} />}
        <button class="link" onClick={() => onDownload().catch(setError)}>Download</button>
      </div>
      {messages.length > 1 && <Choice label="Message" value={file!.message ?? ""} options={[["", "the first"], ...messages.map((one) => [one])]} onChange={(message) => useFile({ ...file!, message })} />}
      <Failure error={error} always />
      {decoded?.error && <Notice kind="warning" label="Not decoded">{sentence(decoded.error)}</Notice>}
      {decoded && <Content name={name} decoded={decoded} />}
    </div>
  );
}
