// All topics, and what fills the disk.
import { useState } from "preact/hooks";
import { ago, count, decimal, duration, localText, number, size } from "../format";
import { ChangeDialog, type Closes, Opens } from "../parts/change";
import { Field } from "../parts/dialog";
import { Badge, Empty, Page, Tile } from "../parts/page";
import { SystemToggle, hidesSystem } from "../parts/system";
import { Filter, Pager, Table, WholeName, listParameters } from "../parts/table";
import { usePoll } from "../poll";
import { href, parameter } from "../route";
import type { Topics } from "../types";

function CreateTopic({ onClose }: Closes) {
  const [name, setName] = useState("");
  const [partitions, setPartitions] = useState("");
  const [compacted, setCompacted] = useState(false);
  const body = name.trim() ? { name: name.trim(), partitions: partitions || null, ...(compacted && { settings: { "cleanup.policy": "compact" } }) } : undefined;
  return (
    <ChangeDialog title="Create a topic" call="topics/create" body={body} action="Create" then={href("topic", { name: name.trim() })} onClose={onClose}>
      <Field label="Name" value={name} onChange={setName} />
      <Field label="Partitions" kind="number" hint="default" value={partitions} onChange={setPartitions} />
      <label><input type="checkbox" checked={compacted} onChange={(event) => setCompacted(event.currentTarget.checked)} /> Keep only the last record of each key</label>
    </ChangeDialog>
  );
}

function Tiles({ total, disk }: { total: number; disk: NonNullable<Topics["disk"]> }) {
  const { free_bytes, total_bytes, growth_bytes_per_day, watched_ms, full_ms } = disk;
  return (
    <div class="tiles">
      <Tile label={parameter("find") ? "Topics that match" : "Topics"}>{number(total)}</Tile>
      <Tile label="The disk has" unit="free" note={"of " + size(total_bytes)}>{size(free_bytes)}</Tile>
      <Tile label="Growth" unit="a day" note={"measured over " + duration(watched_ms)}>{size(growth_bytes_per_day)}</Tile>
      <Tile label="Full at this rate" note={full_ms === null ? undefined : "on " + localText(full_ms).slice(0, 10)}>{full_ms === null ? "never" : "in " + duration(full_ms - Date.now())}</Tile>
    </div>
  );
}

export function TopicsPage() {
  const sort = parameter("sort") ?? "name";
  const { data: topics, error } = usePoll<Topics>("topics", { ...listParameters(), sort, hide_system: hidesSystem() });
  const command = "sluice topic list" + (["size", "records", "age"].includes(sort) ? " --sort " + sort : "");
  const atLeast = topics?.groups_complete ? "" : "at least ";
  const actions = <><Filter label="Filter by name" /><Opens label="Create a topic">{(close) => <CreateTopic onClose={close} />}</Opens></>;
  return (
    <Page title="Topics" command={command} error={error} actions={actions}>
      {topics && (
        <>
          {topics.disk && <Tiles total={topics.total} disk={topics.disk} />}
          {topics.total === 0 && (parameter("find") ? <Empty>No topic has such a name.</Empty> : <Empty command="sluice topic create orders --partitions 3">{topics.system_total > 0 ? "There are only system topics." : "There are no topics that you may see."}</Empty>)}
          {topics.total > 0 && (
            <Table label="Topics" rows={topics.items} keyOf={(topic) => topic.name} sorted={sort} columns={[
              { name: "Topic", sort: "name", cell: ({ name, damaged, storage }) => <><a href={href("topic", { name })}><WholeName name={name} /></a> {storage === "memory" && <Badge kind="note">memory</Badge>}{damaged && <Badge kind="problem">damaged</Badge>}</> },
              { name: "Records", sort: "records", figure: true, cell: (topic) => (topic.compacted || topic.has_gaps ? "at most " : "") + number(topic.records) },
              { name: "Size", sort: "size", figure: true, cell: (topic) => size(topic.bytes) },
              { name: "Growth a day", sort: "growth", figure: true, cell: (topic) => size(topic.growth_bytes_per_day) },
              { name: "Records/s", sort: "rate", figure: true, cell: (topic) => (topic.has_gaps && topic.records_per_second ? "at most " : "") + decimal(topic.records_per_second) },
              { name: "Newest record", sort: "age", figure: true, cell: (topic) => ago(topic.newest_ms) },
              { name: "Partitions", figure: true, cell: (topic) => number(topic.partitions) },
              { name: "Groups", figure: true, cell: ({ name, groups }) => <a href={href("topic", { name, tab: "activity" })} aria-label={`${atLeast}${count(groups, "group")} and the clients of ${name}`}>{atLeast}{number(groups)}</a> },
              { name: "Queues", figure: true, cell: ({ name, queues }) => <a href={href("topic", { name, tab: "activity" })} aria-label={`${count(queues, "queue")} of ${name}`}>{number(queues)}</a> },
            ]} />
          )}
          <Pager total={topics.total} />
          <SystemToggle total={topics.system_total} thing="topic" purpose="System topics hold buckets, logs, traces and the data of gateways." />
        </>
      )}
    </Page>
  );
}
