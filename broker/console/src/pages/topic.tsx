// One topic: its figures, and tabs for its records, its activity, its partitions and its settings.
import { useState } from "preact/hooks";
import { ago, count, decimal, duration, number, size, visible, word } from "../format";
import { ChangeDialog, type Closes, Opens, useTarget } from "../parts/change";
import { Field } from "../parts/dialog";
import { Graphs } from "../parts/graph";
import { Menu } from "../parts/menu";
import { Tabs } from "../parts/navigation";
import { Badge, Empty, Notice, Page, Tile } from "../parts/page";
import { Table } from "../parts/table";
import { usePoll } from "../poll";
import { href, parameter } from "../route";
import type { Client, List, Topic, TopicSetting } from "../types";
import { SendRecord } from "./record";
import { Records, recordsCommand } from "./records";

const TABS = ["Records", "Activity", "Partitions", "Settings"];
const ALWAYS_SHOWN = ["retention.ms", "retention.bytes", "max.message.bytes"];

function Trim({ name, onClose }: Closes & { name: string }) {
  const [fields, target] = useTarget("Delete the records before", false);
  const [partition, setPartition] = useState("");
  return (
    <ChangeDialog title={"Delete old records of " + name} call="topic/trim" body={target && { name, partition: partition || null, ...target }} action="Delete the records" name={name} onClose={onClose}>
      <div class="fields">{fields}<Field label="Partition" kind="number" hint="all" value={partition} onChange={setPartition} /></div>
    </ChangeDialog>
  );
}

function ChangeSetting({ topic, name, setting, onClose }: Closes & { topic: string; name: string; setting: TopicSetting }) {
  const [value, setValue] = useState(setting.value);
  return (
    <ChangeDialog title={`Change ${name} of ${topic}`} call="topic/settings" body={{ name: topic, settings: { [name]: value || null } }} action="Change" withComment onClose={onClose}>
      <p>{setting.help}{name.endsWith(".ms") && " You can write 90s, 12h or 3d."}{name.endsWith(".bytes") && " You can write 512KiB or 1GiB."}</p>
      <Field label="Value" hint={`empty: the default, ${setting.default}`} value={value} onChange={setValue} />
    </ChangeDialog>
  );
}

function inWords(name: string, value: string): string {
  if (value === "-1" || value === "9223372036854775807") return "no limit";
  return !/^\d+$/.test(value) ? "" : name.endsWith(".ms") ? duration(Number(value)) : name.endsWith(".bytes") ? size(Number(value)) : "";
}

function Settings({ topic }: { topic: Topic }) {
  const [showsAll, setShowsAll] = useState(false);
  const [changed, setChanged] = useState<[string, TopicSetting]>();
  const rows = Object.entries(topic.settings ?? {}).filter(([name, setting]) => showsAll || !setting.is_default || ALWAYS_SHOWN.includes(name));
  if (!topic.settings) return <Notice kind="note" label="Hidden">You lack the right to see the settings of this topic.</Notice>;
  const change = (row: [string, TopicSetting]) => !topic.internal && <button class="link" aria-label={"Change " + row[0]} onClick={() => setChanged(row)}>Change…</button>;
  return (
    <section>
      <div class="heading"><h2>{showsAll ? "All settings" : "Main and changed settings"}</h2><button onClick={() => setShowsAll(!showsAll)}>{showsAll ? "Show fewer" : "Show all"}</button></div>
      <Table label="Settings" rows={rows} action={change} keyOf={([name]) => name} columns={[
        { name: "Setting", cell: ([name]) => <span class="whole">{name}</span> },
        { name: "Value", cell: (row) => <>{visible(row[1].value)} <span class="quiet">{[inWords(row[0], row[1].value), row[1].is_default && "default"].filter(Boolean).join(", ")}</span></> },
        { name: "Meaning", cell: ([, setting]) => <span class="quiet">{setting.help}</span> },
      ]} />
      {changed && <ChangeSetting topic={topic.name} name={changed[0]} setting={changed[1]} onClose={() => setChanged(undefined)} />}
    </section>
  );
}

function Clients({ topic }: { topic: string }) {
  const clients = usePoll<List<Client> & { missing: number[] }>("clients", { topic, limit: 500 }).data;
  return (
    <section>
      <h2>Writers and readers</h2>
      {clients && clients.missing.length > 0 && <Notice kind="warning">The clients of node {clients.missing.join(" and ")} are missing, because it does not answer.</Notice>}
      {clients?.total === 0 && clients.missing.length === 0 && <Empty command={`echo hello | sluice produce ${word(topic)}`}>No client has written or read records since the broker started.</Empty>}
      {clients && clients.total > 0 && (
        <Table label="Writers and readers" most={10} rows={clients.items} columns={[
          { name: "Client", cell: (client) => <>{visible(client.client_id || "-", 100)} {!client.connected && <Badge kind="note">gone</Badge>}</> },
          { name: "Does", cell: (client) => client.direction },
          { name: "Principal", cell: (client) => visible(client.principal) },
          { name: "Address", cell: (client) => client.address },
          { name: "Rate", figure: true, cell: (client) => size(client.bytes_per_second) + "/s" },
          { name: "In all", figure: true, cell: (client) => size(client.bytes) },
          { name: "Last", figure: true, cell: (client) => ago(client.last_ms) },
        ]} />
      )}
    </section>
  );
}

function Figures({ topic }: { topic: Topic }) {
  return (
    <>
      <div class="tiles">
        <Tile label={topic.compacted || topic.has_gaps ? "Records, at most" : "Records"} note={"in " + count(topic.partitions.length, "partition")}>{number(topic.records)}</Tile>
        <Tile label={topic.storage === "memory" ? "Size, in memory" : "Size"} note={size(topic.growth_bytes_per_day) + " more a day"}>{size(topic.bytes)}</Tile>
        <Tile label={topic.has_gaps ? "In, at most" : "In"} note={size(topic.bytes_per_second) + "/s"} unit="records/s">{decimal(topic.records_per_second)}</Tile>
        <Tile label="Newest record">{ago(topic.newest_ms, topic.time_ms)}</Tile>
      </div>
      {topic.partitions.some(({ leader }) => leader === null) && <Notice kind="problem">Some partitions have no leader, so they are not served. <a href="#nodes">Show nodes</a></Notice>}
    </>
  );
}

function Activity({ topic }: { topic: Topic }) {
  return (
    <>
      <Graphs of={"topic:" + topic.name} timeMs={topic.time_ms} related={{ topics: [topic.name] }} figures={[
        { series: "records_in", title: "Records in, a second" + (topic.has_gaps ? ", at most" : ""), format: decimal, present: topic.records_per_second },
        { series: "bytes_in", title: "Bytes in, a second", format: size, present: topic.bytes_per_second },
      ]} />
      <Clients topic={topic.name} />
      {!topic.groups_complete && <Notice kind="warning">Groups may be missing, because a coordinator does not answer.</Notice>}
      {topic.groups.length > 0 && (
        <section>
          <h2>Groups</h2>
          <Table label="Groups" most={10} rows={topic.groups} keyOf={({ group }) => group} columns={[
            { name: "Group", cell: ({ group }) => <a href={href("group", { id: group })}>{visible(group || '""', 200)}</a> },
            { name: "State", cell: (group) => group.state },
            { name: "Members", figure: true, cell: (group) => number(group.members) },
            { name: "Lag here", figure: true, cell: (group) => number(group.lag) },
          ]} />
        </section>
      )}
      {topic.queues.length > 0 && (
        <section>
          <h2>Queues</h2>
          <Table label="Queues" most={10} rows={topic.queues} keyOf={({ name }) => name} columns={[
            { name: "Queue", cell: ({ name }) => <a href={href("queue", { name })}>{visible(name, 200)}</a> },
            { name: "Workers", figure: true, cell: (queue) => number(queue.worker_count) },
            { name: "Ready here", figure: true, cell: (queue) => number(queue.ready) },
            { name: "Dead here", figure: true, cell: (queue) => number(queue.dead) },
          ]} />
        </section>
      )}
    </>
  );
}

function Partitions({ topic }: { topic: Topic }) {
  return (
    <Table label="Partitions" rows={topic.partitions} columns={[
      { name: "Partition", cell: ({ partition }) => <a href={href("records", { topic: topic.name, partition })} aria-label={`Records of partition ${partition}`}>{partition}</a> },
      { name: "Leader", cell: ({ leader }) => (leader === null ? <Badge kind="problem">none</Badge> : "node " + leader) },
      { name: "Start", figure: true, cell: ({ partition, start, end }) => (start === end ? number(start) : <a href={href("records", { topic: topic.name, partition, record: `${partition}:${start}` })}>{number(start)}</a>) },
      { name: "End", figure: true, cell: (partition) => number(partition.end) },
      { name: "Size", figure: true, cell: (partition) => size(partition.bytes) },
      { name: "Newest record", figure: true, cell: (partition) => ago(partition.newest_ms, topic.time_ms) },
    ]} />
  );
}

/** It serves both `#topic?name=` and `#records?topic=`. A link with a span of time means the graphs. */
export function TopicPage() {
  const name = parameter("name") ?? parameter("topic") ?? "";
  const tab = TABS.find((one) => one.toLowerCase() === parameter("tab")) ?? (parameter("span") ? "Activity" : "Records");
  const { data: topic, error } = usePoll<Topic>("topic", { name });
  const actions = topic && !topic.internal && (
    <>
      <Opens label="Send a record">{(close) => <SendRecord topic={name} onClose={close} />}</Opens>
      <Menu label="Actions" items={[
        { label: "Delete old records", danger: true, dialog: (close) => <Trim name={name} onClose={close} /> },
        { label: "Delete the topic", danger: true, dialog: (close) => <ChangeDialog title={"Delete the topic " + name} call="topic/delete" body={{ name }} action="Delete" name={name} then={href("topics")} onClose={close} /> },
      ]} />
    </>
  );
  // The records report a missing topic or right themselves.
  const showsRecords = tab === "Records";
  return (
    <Page title={"Topic " + name} command={showsRecords ? recordsCommand(name) : "sluice topic describe " + word(name)} error={showsRecords ? undefined : error} actions={actions}>
      {(topic || error) && (
        <>
          {topic && <Figures topic={topic} />}
          <Tabs label="Views of the topic" current={tab} tabs={TABS.map((one) => [one, href("topic", { name, tab: one === "Records" ? null : one.toLowerCase() })])} />
          {showsRecords && (topic?.may_read === false ? <Notice kind="note" label="Hidden">You lack the right to read the records of this topic.</Notice> : <Records topic={name} />)}
          {topic && tab === "Activity" && <Activity topic={topic} />}
          {topic && tab === "Partitions" && <Partitions topic={topic} />}
          {topic && tab === "Settings" && <Settings topic={topic} />}
        </>
      )}
    </Page>
  );
}
