// One record, and the dialogs that send one.
import { useEffect, useRef, useState } from "preact/hooks";
import { download } from "../api";
import { moment, number, visible } from "../format";
import { ChangeDialog, type Closes, Opens } from "../parts/change";
import { Field } from "../parts/dialog";
import { Badge, Failure } from "../parts/page";
import { Preview, Value } from "../parts/value";
import { usePoll } from "../poll";
import { hrefWith } from "../route";
import type { StoredRecord } from "../types";
import { bytesOf } from "../values/bytes";

/** The headers in which Spring, Kafka Connect and Quarkus name the topic that a dead letter came from. */
const ORIGIN = /original[-_.]?topic$|^__connect\.errors\.topic$|^dead-letter-topic$/i;

export function SendRecord({ topic, onClose }: Closes & { topic: string }) {
  const [key, setKey] = useState("");
  const [value, setValue] = useState("");
  const [lines, setLines] = useState("");
  const [partition, setPartition] = useState("");
  const headers = lines.split("\n").filter((line) => line.trim()).map((line) => ({ name: line.split("=")[0], value: line.split("=").slice(1).join("=") }));
  return (
    <ChangeDialog title={"Send a record to " + topic} call="records/send" body={{ topic, key: key || null, value, headers, partition: partition || null }} action="Send" onClose={onClose}>
      <Field label="Value" kind="lines" value={value} onChange={setValue} />
      <div class="fields">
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
  return (
    <ChangeDialog title="Send this record again" call="records/copy" body={to ? { topic, partition, offset, to } : undefined} action="Send" onClose={onClose}>
      <p>Key, value and headers stay the same, byte for byte.{origin && ` Its headers say that it came from ${visible(origin, 250)}.`}</p>
      <Field label="To the topic" value={to} onChange={setTo} />
    </ChangeDialog>
  );
}

/** `place` is PARTITION:OFFSET. A link from a group names that group. */
export function RecordDetails({ topic, place, group }: { topic: string; place: string; group?: string }) {
  const [partition, offset] = place.split(":");
  const { data: record, error } = usePoll<StoredRecord>("record", { topic, partition, offset }, { everyMs: 86_400_000 });
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => heading.current?.focus(), []);
  const save = (part: string) => () => download("record", { topic, partition, offset, part }, `${topic}-${partition}-${offset}.${part}`);
  return (
    <section class="record">
      <div class="heading">
        <h2 ref={heading} tabIndex={-1}>
          Partition {visible(partition)}, offset {number(Number(offset))} {group !== undefined && <Badge kind="warning">{visible(group, 100)} is here</Badge>}
        </h2>
        <div class="actions">
          {record && <Opens label="Send again">{(close) => <SendAgain record={record} onClose={close} />}</Opens>}
          <a href={hrefWith({ record: null, group: null })}>Close the record</a>
        </div>
      </div>
      <Failure error={error} />
      {record && (
        <dl class="facts">
          <dt>Time</dt><dd>{moment(record.timestamp_ms, true)}</dd>
          <dt>Key</dt><dd><Value name="key" topic={topic} bytes={bytesOf(record, "key")} size={record.key_bytes ?? 0} onDownload={save("key")} /></dd>
          <dt>Value</dt><dd><Value name="value" topic={topic} bytes={bytesOf(record, "value")} size={record.value_bytes ?? 0} onDownload={save("value")} /></dd>
          <dt>Headers</dt>
          <dd>
            {record.headers?.map((header) => <div><Preview bytes={bytesOf(header, "name")} most={200} />: <Preview bytes={bytesOf(header, "value")} most={2_000} /></div>)}
            <span class="quiet">{!record.has_all_headers ? "Some headers are too large or damaged, and are not shown." : record.headers?.length === 0 && "none"}</span>
          </dd>
        </dl>
      )}
    </section>
  );
}
