// One record, and the dialogs that send one.
import { useEffect, useRef, useState } from "preact/hooks";
import { download } from "../api";
import { moment, number, visible } from "../format";
import { ChangeDialog, type Closes, Opens } from "../parts/change";
import { Choice, Field } from "../parts/dialog";
import { Badge, Failure } from "../parts/page";
import { Preview, Value } from "../parts/value";
import { usePoll } from "../poll";
import { href, hrefWith } from "../route";
import { contextOf, recordId } from "../telemetry/names";
import type { Group, StoredRecord } from "../types";
import { Reader, bytesOf, textOf } from "../values/bytes";

/** The headers in which Spring, Kafka Connect and Quarkus name the topic that a dead letter came from. */
const ORIGIN = /original[-_.]?topic$|^__connect\.errors\.topic$|^dead-letter-topic$/i;
const ORIGIN_PARTITION = /original[-_.]?partition$|^__connect\.errors\.partition$|^dead-letter-partition$/i;

/** Spring writes four bytes, and the others write digits. */
function originalPartition({ headers = [] }: StoredRecord): string {
  const bytes = headers.filter((header) => ORIGIN_PARTITION.test(header.name ?? "")).map((header) => bytesOf(header, "value")).at(-1);
  return !bytes ? "" : bytes.length === 4 && bytes[0] === 0 ? String(new Reader(bytes).view(4).getInt32(0)) : /^\d+$/.exec(textOf(bytes) ?? "")?.[0] ?? "";
}

export function SendRecord({ topic, onClose }: Closes & { topic: string }) {
  const [key, setKey] = useState("");
  const [value, setValue] = useState("");
  const [empty, setEmpty] = useState("empty");
  const [lines, setLines] = useState("");
  const [partition, setPartition] = useState("");
  const headers = lines.split("\n").filter((line) => line.trim()).map((line) => /^(.*?)(?:(?:=|: )(.*))?$/s.exec(line)!).map(([, name, value = null]) => ({ name, value }));
  return (
    <ChangeDialog title={"Send a record to " + topic} call="records/send" body={{ topic, key: key || null, value: value || (empty === "null" ? null : ""), headers, partition: partition || null }} action="Send" onClose={onClose}>
      <Field label="Value" kind="lines" value={value} onChange={setValue} />
      <div class="fields">
        {!value && <Choice label="An empty value is" value={empty} options={[["empty", "0 bytes"], ["null", "null, a tombstone"]]} onChange={setEmpty} />}
        <Field label="Key" hint="none" value={key} onChange={setKey} />
        <Field label="Partition" kind="number" hint="by key" value={partition} onChange={setPartition} />
      </div>
      <Field label="Headers" kind="lines" hint="NAME=VALUE, one a line" value={lines} onChange={setLines} />
    </ChangeDialog>
  );
}

function SendAgain({ record, onClose }: Closes & { record: StoredRecord }) {
  const { topic, partition, offset } = record;
  const origin = record.headers?.filter((header) => ORIGIN.test(header.name ?? "")).at(-1)?.value;
  const [to, setTo] = useState(origin || topic);
  const [toPartition, setToPartition] = useState(origin ? originalPartition(record) : String(partition));
  return (
    <ChangeDialog title="Send this record again" call="records/copy" body={to ? { topic, partition, offset, to, to_partition: toPartition || null } : undefined} action="Send" onClose={onClose}>
      <p>Key, value and headers stay the same, byte for byte.{origin && ` Its headers say that it came from ${visible(origin, 250)}.`}</p>
      <div class="fields">
        <Field label="To the topic" value={to} onChange={(name) => (setTo(name), setToPartition(""))} />
        <Field label="Partition" kind="number" hint="by key" value={toPartition} onChange={setToPartition} />
      </div>
      {!toPartition && <p class="quiet">A key goes to the partition that Java's client chooses. librdkafka's default chooses another one.</p>}
    </ChangeDialog>
  );
}

export const Uncommitted = ({ record }: { record?: StoredRecord }) =>
  record?.transaction ? <><Badge kind="warning">{record.transaction === "open" ? "open transaction" : "aborted"}</Badge>{" "}</> : null;

/** A button for a record or a job with a valid `traceparent`. */
export function TraceOfRecord({ record, id }: { record?: StoredRecord; id?: string }) {
  const context = contextOf(record);
  return record && context ? <a class="button" href={href("trace", { id: context.trace, record: id ?? recordId(record) })}>Show its trace</a> : null;
}

/** The rows of a `<dl class="facts">`. */
export function RecordFacts({ record, onDownload }: { record: StoredRecord; onDownload: (part: "key" | "value") => Promise<void> }) {
  return (
    <>
      <dt>Time</dt><dd>{moment(record.timestamp_ms, true)}</dd>
      <dt>Key</dt><dd><Value name="key" topic={record.topic} bytes={bytesOf(record, "key")} size={record.key_bytes ?? 0} onDownload={() => onDownload("key")} /></dd>
      <dt>Value</dt><dd><Value name="value" topic={record.topic} bytes={bytesOf(record, "value")} size={record.value_bytes ?? 0} onDownload={() => onDownload("value")} /></dd>
      <dt>Headers</dt>
      <dd>
        {record.headers?.map((header) => <div><Preview bytes={bytesOf(header, "name")} most={200} />: <Preview bytes={bytesOf(header, "value")} most={2_000} /></div>)}
        <span class="quiet">{!record.has_all_headers ? "Some headers are too large or damaged, and are not shown." : record.headers?.length === 0 && "none"}</span>
      </dd>
    </>
  );
}

/** `place` is PARTITION:OFFSET. The next record stands in for a missing one, unless `:previous` follows. A link from a group names that group. */
export function RecordDetails({ topic, place, group }: { topic: string; place: string; group?: string }) {
  const [partition, asked, instead = "next"] = place.split(":");
  const { data: record, error } = usePoll<StoredRecord>("record", { topic, partition, offset: asked, instead }, { everyMs: 86_400_000 });
  const offset = record?.offset ?? asked;
  const positions = usePoll<Group>("group", { id: group }, { everyMs: 10_000, when: group !== undefined }).data?.partitions;
  const isHere = group !== undefined && positions?.some((one) => one.topic === topic && `${one.partition}:${Math.max(one.position ?? 0, one.start ?? 0)}` === place);
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => heading.current?.focus(), []);
  const save = (part: string) => download("record", { topic, partition, offset, part }, `${topic}-${partition}-${offset}.${part}`);
  return (
    <section class="record">
      <div class="heading">
        <h2 ref={heading} tabIndex={-1}>
          Partition {visible(partition)}, offset {number(Number(offset))} <Uncommitted record={record} />{isHere && <Badge kind="warning">{visible(group!, 100)} is here</Badge>}
        </h2>
        <div class="actions">
          <TraceOfRecord record={record} />
          {record && <Opens label="Send again">{(close) => <SendAgain record={record} onClose={close} />}</Opens>}
          {Number(offset) > 0 && <a class="button" href={hrefWith({ record: `${partition}:${Number(offset) - 1}:previous`, group: null })}>Previous</a>}
          <a class="button" href={hrefWith({ record: `${partition}:${Number(offset) + 1}`, group: null })}>Next</a>
          <a class="button" href={hrefWith({ record: null, group: null })} aria-label="Close the record">Close</a>
        </div>
      </div>
      <Failure error={error} />
      {record && <dl class="facts"><RecordFacts record={record} onDownload={save} /></dl>}
    </section>
  );
}
