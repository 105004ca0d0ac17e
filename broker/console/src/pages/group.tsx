// One consumer group: why it is behind, its positions and its members.
import { useState } from "preact/hooks";
import { count, decimal, duration, number, visible, word } from "../format";
import { ChangeDialog, type Closes, Opens, useTarget } from "../parts/change";
import { ChangeList, useChanges } from "../parts/change_list";
import { Choice, Field } from "../parts/dialog";
import { Graphs } from "../parts/graph";
import { Menu } from "../parts/menu";
import { Badge, Healthy, Notice, Page, Tile } from "../parts/page";
import { Table } from "../parts/table";
import { usePoll } from "../poll";
import { href, parameter } from "../route";
import type { Cause, Group, Member, Position } from "../types";
import { isNormal, kindOf } from "./groups";

const nameOf = (member?: Member): string => (member ? visible(member.instance ?? (member.client || member.id), 100) : "-");
const recordLink = (group: string, topic: string, partition: number, offset: number): string =>
  href("records", { topic, partition, record: `${partition}:${offset}`, group });

/** With `skipped`, the dialog begins behind that record. */
function MovePosition({ group, skipped, onClose }: Closes & { group: Group; skipped?: Cause }) {
  const [fields, target] = useTarget("Move to", true, skipped && skipped.offset! + 1);
  const topics = [...new Set(group.partitions.map((position) => position.topic))];
  const [topic, setTopic] = useState(skipped?.topic ?? (topics.length === 1 ? topics[0] : ""));
  const [partition, setPartition] = useState(String(skipped?.partition ?? ""));
  const body = target && { id: group.group, topic: topic || null, partition: (topic && partition) || null, ...target };
  return (
    <ChangeDialog title={"Move the position of " + group.group} call="group/reset" body={body} action="Move" name={group.group} onClose={onClose}>
      <div class="fields">
        {fields}
        <Choice label="Topic" value={topic} options={[["", "all"], ...topics.map((name) => [name])]} onChange={setTopic} />
        {topic && <Field label="Partition" kind="number" hint="all" value={partition} onChange={setPartition} />}
      </div>
    </ChangeDialog>
  );
}

function Positions({ group }: { group: Group }) {
  const members = new Map(group.members.map((member) => [member.id as string | null, member]));
  const position = ({ topic, partition, position, start, lag }: Position) =>
    position === null ? "none" : lag ? <a href={recordLink(group.group, topic, partition, Math.max(position, start ?? 0))}>{number(position)}</a> : number(position);
  const lost = ({ position, start }: Position) =>
    position !== null && start !== null && start > position && <Badge kind="warning">{number(start - position)} deleted unread</Badge>;
  const rows = [...group.partitions].sort((one, other) => Number(other.stuck) - Number(one.stuck));
  return (
    <Table label="Positions" most={24} rows={rows} keyOf={(row) => `${row.topic} ${row.partition}`} columns={[
      { name: "Partition", cell: (row) => <><a href={href("topic", { name: row.topic })}>{visible(row.topic, 250)}</a> {row.partition} {row.stuck && <Badge kind="problem">stuck</Badge>} {lost(row)}</> },
      { name: "Position", figure: true, cell: position },
      { name: "End", figure: true, cell: (row) => number(row.end) },
      { name: "Lag", figure: true, cell: (row) => number(row.lag) },
      { name: "Waits for", figure: true, cell: (row) => (row.lag && row.behind_ms !== null ? duration(row.behind_ms) : "-") },
      { name: "Member", cell: (row) => nameOf(members.get(row.member)) },
      { name: "Host", cell: (row) => visible(members.get(row.member)?.host ?? "-") },
    ]} />
  );
}

function Details({ group }: { group: Group }) {
  const { cause } = group;
  const changes = useChanges({ limit: 5 }).data?.items ?? [];
  const related = { topics: group.partitions.map(({ topic }) => topic), clients: [group.group, ...group.members.map(({ client }) => client)] };
  const isKnown = group.hidden_partitions === 0 && group.partitions.every(({ lag, start, end }) => lag !== null || (end !== null && start === end));
  const oldestMs = group.partitions.reduce((most, position) => Math.max(most, position.behind_ms ?? 0), 0);
  return (
    <>
      <div class="tiles">
        <Tile label="State" note={count(group.members.length, "member")}>{group.state}</Tile>
        <Tile label="Lag">{isKnown ? count(group.lag, "record") : group.lag ? "at least " + number(group.lag) : "unknown"}</Tile>
        <Tile label="The oldest record waits for">{group.lag ? duration(oldestMs) : "-"}</Tile>
      </div>
      {cause && !isNormal(cause) ? (
        <Notice kind={kindOf(cause)} label={cause.code.replace("_", " ")}>
          <p>
            {visible(cause.text)}{" "}
            {cause.offset !== null && <a href={recordLink(group.group, cause.topic, cause.partition, cause.offset)}>Show the record at {number(cause.offset)}</a>}
          </p>
          <p class="quiet">{cause.advice}</p>
        </Notice>
      ) : (cause || isKnown) && <p><Healthy>{cause ? `${visible(cause.text)} ${cause.advice}` : "The group is not behind."}</Healthy></p>}
      {group.hidden_partitions > 0 && (
        <Notice kind="warning" label="Hidden">The lag leaves out {count(group.hidden_partitions, "partition")}. You lack the right to describe their topics.</Notice>
      )}
      <section><h2>Positions</h2><Positions group={group} /></section>
      <Graphs of={"group:" + group.group} timeMs={group.time_ms} related={related} figures={[{ series: "lag", title: "Lag, records", format: decimal, present: group.lag }]} />
      {group.members.length > 0 && (
        <section>
          <h2>Members</h2>
          <Table label="Members" most={24} rows={group.members} keyOf={(member) => member.id} columns={[
            { name: "Member", cell: (member) => <>{nameOf(member)} {member.awaited && <Badge kind="warning">the rebalance waits for it</Badge>}</> },
            { name: "Host", cell: (member) => visible(member.host) },
            { name: "Id", cell: (member) => <span class="quiet">{visible(member.id, 100)}</span> },
            { name: "Partitions", figure: true, cell: (member) => group.partitions.filter((position) => position.member === member.id).length },
          ]} />
        </section>
      )}
      {changes.length > 0 && <section><h2>Latest changes to the cluster</h2><ChangeList changes={changes} /></section>}
    </>
  );
}

export function GroupPage() {
  const id = parameter("id") ?? "";
  const { data: group, error } = usePoll<Group>("group", { id });
  const actions = group && (
    <>
      <Opens label="Move position">{(close) => <MovePosition group={group} onClose={close} />}</Opens>
      <Menu label="Actions" items={[
        group.cause?.offset != null && { label: "Skip one record", dialog: (close) => <MovePosition group={group} skipped={group.cause!} onClose={close} /> },
        { label: "Delete the group", danger: true, dialog: (close) => <ChangeDialog title={"Delete the group " + id} call="group/delete" body={{ id }} action="Delete" name={id} then={href("groups")} onClose={close} /> },
      ]} />
    </>
  );
  return <Page title={"Group " + id} command={"sluice group describe " + word(id)} error={error} actions={actions}>{group && <Details group={group} />}</Page>;
}
