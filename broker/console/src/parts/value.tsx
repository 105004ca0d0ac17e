// Shows keys and values: a short form for lists, and a whole one whose format the reader can choose.
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { ApiError } from "../api";
import { sentence, size as sizeText, visible, visibleLines } from "../format";
import { mayStore, schemaOf, storeSchema, trySchema } from "../schemas";
import { hexOf, textOf } from "../values/bytes";
import { type Decoded, FORMATS, type Format, type SchemaFile, decode, formatOfFile, hasLikelyFrame, isGzip, openFiles, plainFormat } from "../values/decode";
import { layOut, withLetters } from "../values/json";
import { ProtoSchema } from "../values/proto_schema";
import { ChangeDialog } from "./change";
import { Choice } from "./dialog";
import { Menu } from "./menu";
import { Copy, Failure, Notice } from "./page";

const MOST_COLOURED_TOKENS = 20_000;
const MOST_SHOWN_CHARACTERS = 2 << 20;
/** A browser needs many seconds to lay out some hundred thousand lines. */
const MOST_SHOWN_LINES = 20_000;

function useDecoded(bytes: Uint8Array | null, isWhole: boolean, format?: Format, file?: SchemaFile): Decoded | undefined {
  const [decoded, setDecoded] = useState<Decoded>();
  useEffect(() => {
    let isOld = false;
    if (bytes) void decode(bytes, isWhole, format, file).then((result) => isOld || setDecoded(result));
    return () => (isOld = true);
  }, [bytes?.length, format, file]);
  return bytes ? decoded : undefined;
}

/** Null, an empty value and the text 'null' look different. */
const Nothing = ({ bytes }: { bytes: Uint8Array | null }) => <em class="quiet">{bytes ? "(empty)" : "(null)"}</em>;

/** `of` is the topic and the part, for the schema. `size` is that before the broker has cut it. */
export function Preview({ bytes, most, of = "", size = bytes?.length }: { bytes: Uint8Array | null; most: number; of?: string; size?: number }) {
  const file = schemaOf(of);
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
  const text = useMemo(() => decoded.text.slice(0, MOST_SHOWN_CHARACTERS).split("\n", MOST_SHOWN_LINES).join("\n"), [decoded]);
  const content = useMemo(() => {
    if (!decoded.isJson) return visibleLines(text);
    const tokens = layOut(text);
    if (tokens.length > MOST_COLOURED_TOKENS) return visibleLines(tokens.map((token) => token.text).join("").slice(0, 2 * MOST_SHOWN_CHARACTERS));
    return tokens.map(({ kind, text }) => (kind === "plain" ? text : <span class={kind}>{visibleLines(text)}</span>));
  }, [decoded]);
  return (
    <>
      <pre tabIndex={0} role="region" aria-label={"The " + name} class={decoded.format}>{content}</pre>
      {decoded.text.length > text.length && <p class="quiet">This is only the beginning. Copy has all.</p>}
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
  const of = `${topic} ${name}`;
  const file = schemaOf(of);
  const decoded = useDecoded(bytes, bytes?.length === size, format, file);
  const messages = useMemo(() => messagesOf(file), [file]);
  if (!bytes?.length) return <Nothing bytes={bytes} />;
  const store = (chosen: SchemaFile) => storeSchema(topic, name, chosen).catch(setError);
  // A file that does not fit this value must not replace the schema of all readers.
  const useFile = async (chosen: SchemaFile) => {
    trySchema(of, chosen);
    setFormat(undefined);
    setError(undefined);
    if (mayStore.value && !(await decode(bytes, bytes.length === size, formatOfFile(chosen), chosen)).error) await store(chosen);
  };
  const open = async (picked: File[]) => {
    picker.current!.value = ""; // the same file can be opened again
    if (picked.length > 0) await useFile(await openFiles(picked));
  };
  const removal = (close: () => void) => <ChangeDialog title="Remove the topic's schema" call="topic/schema" body={{ topic, part: name, texts: [] }} action="Remove" onClose={close} />;
  const shownAs = decoded ? decoded.format + (decoded.note ? ` (${visible(decoded.note, 200)})` : "") : "Format";
  return (
    <div>
      <div class="actions formats">
        <Menu label={shownAs} name={`Format of the ${name}: ${shownAs}`} items={[
          ...FORMATS.map((one) => ({ label: one, checked: one === decoded?.format, onChoose: () => setFormat(one) })),
          { label: "Open a schema…", onChoose: () => picker.current?.click() },
          file && !file.isStored && mayStore.value && { label: "Keep the schema for all readers", onChoose: () => store(file) },
          file && !file.isStored && { label: "Close the schema", onChoose: () => trySchema(of) },
          file?.isStored && mayStore.value && { label: "Remove the topic's schema", danger: true, dialog: removal },
        ]} />
        <input ref={picker} hidden type="file" multiple accept=".avsc,.proto,.json" onChange={(event) => open([...(event.currentTarget.files ?? [])])} />
        <span class="quiet">{bytes.length < size ? `first ${sizeText(bytes.length)} of ${sizeText(size)}` : sizeText(size)}</span>
        {decoded && <Copy text={decoded.text} />}
        <button class="link" onClick={() => onDownload().catch(setError)}>Download</button>
        {file && <span class="quiet">{file.isStored ? "The topic remembers this schema." : "Only this page has this schema." + (mayStore.value ? "" : " Keeping it needs AlterConfigs on the topic.")}</span>}
      </div>
      {messages.length > 1 && <Choice label="Message" value={file!.message ?? ""} options={[["", "the first"], ...messages.map((one) => [one])]} onChange={(message) => useFile({ ...file!, message })} />}
      <Failure error={error} always />
      {decoded?.error && <Notice kind="warning" label="Not decoded">{sentence(decoded.error)}</Notice>}
      {decoded && <Content name={name} decoded={decoded} />}
    </div>
  );
}
