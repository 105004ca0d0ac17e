// One topic: its rate, its clients and groups, its partitions and its settings.
import { useState } from "preact/hooks";
import { ago, count, decimal, duration, number, size, visible, word } from "../format";
import { ChangeDialog, type Closes, Opens, useTarget } from "../parts/change";
import { useChanges } from "../parts/change_list";
import { Field } from "../parts/dialog";
import { Graphs } from "../parts/graph";
import { Badge, Empty, Notice, Page, Tile } from "../parts/page";
import { Table } from "../parts/table";
import { usePoll } from "../poll";
import { href, parameter } from "../route";
import type { Client, List, Topic, TopicSetting } from "../types";
import { SendRecord } from "./record";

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
      <p>{setting.help}</p>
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
  const change = (row: [string, TopicSetting]) => !topic.internal && <button class="link" aria-label={"Change " + row[0]} onClick={() => setChanged(row)}>Change…</button>;
  return (
    <section>
      <div class="heading"><h2>Settings</h2><button onClick={() => setShowsAll(!showsAll)}>{showsAll ? "Show fewer" : "Show all"}</button></div>
      <Table label="Settings" rows={rows} keyOf={([name]) => name} columns={[
        { name: "Setting", cell: ([name]) => <span class="whole">{name}</span> },
        { name: "Value", cell: (row) => <>{visible(row[1].value)} <span class="quiet">{[inWords(row[0], row[1].value), row[1].is_default && "default"].filter(Boolean).join(", ")}</span> {change(row)}</> },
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

function Details({ topic }: { topic: Topic }) {
  const changes = useChanges({}).data?.items;
  return (
    <>
      {topic.partitions.some(({ leader }) => leader === null) && <Notice kind="problem">Some partitions have no leader, so they are not served. <a href="#nodes">Show nodes</a></Notice>}
      <div class="tiles">
        <Tile label="Records" link={href("records", { topic: topic.name })} note={"in " + count(topic.partitions.length, "partition")}>{number(topic.records)}</Tile>
        <Tile label={topic.storage === "memory" ? "Size, in memory" : "Size"} note={size(topic.growth_bytes_per_day) + " more a day"}>{size(topic.bytes)}</Tile>
        <Tile label="In" note={size(topic.bytes_per_second) + "/s"}>{decimal(topic.records_per_second)} records/s</Tile>
        <Tile label="Newest record">{ago(topic.newest_ms, topic.time_ms)}</Tile>
      </div>
      <Clients topic={topic.name} />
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
      <Graphs of={"topic:" + topic.name} timeMs={topic.time_ms} changes={changes} figures={[
        { series: "records_in", title: "Records in, a second", format: decimal, present: topic.records_per_second },
        { series: "bytes_in", title: "Bytes in, a second", format: size, present: topic.bytes_per_second },
      ]} />
      <section>
        <h2>Partitions</h2>
        <Table label="Partitions" most={24} rows={topic.partitions} columns={[
          { name: "Partition", cell: ({ partition }) => <a href={href("records", { topic: topic.name, partition })} aria-label={`Records of partition ${partition}`}>{partition}</a> },
          { name: "Leader", cell: ({ leader }) => (leader === null ? <Badge kind="problem">none</Badge> : "node " + leader) },
          { name: "Start", figure: true, cell: ({ partition, start, end }) => (start === end ? number(start) : <a href={href("records", { topic: topic.name, partition, record: `${partition}:${start}` })}>{number(start)}</a>) },
          { name: "End", figure: true, cell: (partition) => number(partition.end) },
          { name: "Size", figure: true, cell: (partition) => size(partition.bytes) },
          { name: "Newest record", figure: true, cell: (partition) => ago(partition.newest_ms, topic.time_ms) },
        ]} />
      </section>
      {topic.settings && <Settings topic={topic} />}
    </>
  );
}

export function TopicPage() {
  const name = parameter("name") ?? "";
  const { data: topic, error } = usePoll<Topic>("topic", { name });
  const actions = topic && (
    <>
      <a class="button primary" href={href("records", { topic: name })}>Show records</a>
      {!topic.internal && (
        <>
          <Opens label="Send a record">{(close) => <SendRecord topic={name} onClose={close} />}</Opens>
          <Opens label="Delete old records">{(close) => <Trim name={name} onClose={close} />}</Opens>
          <Opens label="Delete the topic">
            {(close) => <ChangeDialog title={"Delete the topic " + name} call="topic/delete" body={{ name }} action="Delete" name={name} then={href("topics")} onClose={close} />}
          </Opens>
        </>
      )}
    </>
  );
  return <Page title={"Topic " + name} command={"sluice topic describe " + word(name)} error={error} actions={actions}>{topic && <Details topic={topic} />}</Page>;
}
