// All topics, and what fills the disk.
import { useState } from "preact/hooks";
import { ago, decimal, duration, localText, number, size } from "../format";
import { ChangeDialog, type Closes, Opens } from "../parts/change";
import { Field } from "../parts/dialog";
import { Badge, Empty, Page } from "../parts/page";
import { Filter, Pager, Table, listParameters } from "../parts/table";
import { usePoll } from "../poll";
import { href, parameter } from "../route";
import type { Topics } from "../types";

function CreateTopic({ onClose }: Closes) {
  const [name, setName] = useState("");
  const [partitions, setPartitions] = useState("");
  const body = name.trim() ? { name: name.trim(), partitions: partitions || null } : undefined;
  return (
    <ChangeDialog title="Create a topic" call="topics/create" body={body} action="Create" then={href("topic", { name: name.trim() })} onClose={onClose}>
      <Field label="Name" value={name} onChange={setName} />
      <Field label="Partitions" kind="number" hint="default" value={partitions} onChange={setPartitions} />
    </ChangeDialog>
  );
}

function forecast({ free_bytes, total_bytes, growth_bytes_per_day, watched_ms, full_ms }: NonNullable<Topics["disk"]>): string {
  const room = `The disk has ${size(free_bytes)} of ${size(total_bytes)} free.`;
  if (full_ms === null) return `${room} The topics don't grow enough to fill it.`;
  return `${room} The topics grow by ${size(growth_bytes_per_day)} a day, measured over ${duration(watched_ms)}. ` +
    `At this rate it is full on ${localText(full_ms).slice(0, 10)}, in ${duration(full_ms - Date.now())}.`;
}

export function TopicsPage() {
  const sort = parameter("sort") ?? "name";
  const { data: topics, error } = usePoll<Topics>("topics", { ...listParameters(), sort });
  const command = "sluice topic list" + (["size", "records", "age"].includes(sort) ? " --sort " + sort : "");
  const actions = <><Filter label="Filter by name" /><Opens label="Create a topic">{(close) => <CreateTopic onClose={close} />}</Opens></>;
  return (
    <Page title="Topics" command={command} error={error} actions={actions}>
      {topics && (
        <>
          {topics.disk && <p>{forecast(topics.disk)}</p>}
          {topics.total === 0 && (parameter("find") ? <Empty>No topic has such a name.</Empty> : <Empty command="sluice topic create orders --partitions 3">There are no topics that you may see.</Empty>)}
          {topics.total > 0 && (
            <Table label="Topics" rows={topics.items} keyOf={(topic) => topic.name} sorted={sort} columns={[
              { name: "Topic", sort: "name", cell: ({ name, storage }) => <><a href={href("topic", { name })}>{name}</a> {storage === "memory" && <Badge kind="note">memory</Badge>}</> },
              { name: "Records", sort: "records", figure: true, cell: ({ name, records }) => <a href={href("records", { topic: name })} aria-label={`${number(records)} records of ${name}`}>{number(records)}</a> },
              { name: "Size", sort: "size", figure: true, cell: (topic) => size(topic.bytes) },
              { name: "Growth a day", sort: "growth", figure: true, cell: (topic) => size(topic.growth_bytes_per_day) },
              { name: "Records/s", sort: "rate", figure: true, cell: (topic) => decimal(topic.records_per_second) },
              { name: "Newest record", sort: "age", figure: true, cell: (topic) => ago(topic.newest_ms) },
              { name: "Partitions", figure: true, cell: (topic) => number(topic.partitions) },
              { name: "Groups", figure: true, cell: (topic) => number(topic.groups) },
            ]} />
          )}
          <Pager total={topics.total} />
        </>
      )}
    </Page>
  );
}
