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
import type { Cause, Group, Position } from "../types";
import { MemberHistory, Members, nameOf } from "./group_members";
import { isNormal, kindOf, lagText } from "./groups";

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
      {skipped && (
        <Notice kind="warning" label="Check">
          The bad record is at {number(skipped.offset)} or behind it, so this may skip a good one. If the member's log names the bad record, enter the offset that follows it.
        </Notice>
      )}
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
      { name: "Partition", cell: (row) => <><a href={href("topic", { name: row.topic })}>{visible(row.topic, 250)}</a> {row.partition} {row.stuck && <Badge kind="warning">stuck</Badge>} {lost(row)} {row.beyond_end && <Badge kind="note">beyond the end</Badge>}</> },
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
  const isKnown = group.hidden_partitions === 0 && group.lag !== null;
  // Only these causes part the backlog from the lag.
  const differs = ["stuck", "crash_loop", "no_position"].includes(cause?.code ?? "");
  const scaled = usePoll<{ backlog: number }>("backlog", { name: group.group }, { when: differs }).data;
  const oldestMs = group.partitions.reduce((most, position) => Math.max(most, position.behind_ms ?? 0), 0);
  return (
    <>
      <div class="tiles">
        <Tile label="State" note={count(group.members.length, "member")}>{group.state}</Tile>
        <Tile label="Lag" note={differs && scaled ? "scalers see a backlog of " + number(scaled.backlog) : ""}>{lagText(group, (lag) => count(lag, "record"))}</Tile>
        <Tile label="The oldest record waits for">{group.known_lag ? duration(oldestMs) : "-"}</Tile>
      </div>
      {cause && !isNormal(cause) ? (
        <Notice kind={kindOf(cause)} label={cause.code.replace("_", " ")}>
          <p>
            {visible(cause.text)}{" "}
            {cause.transaction && <a href={href("transaction", { id: cause.transaction })}>Show the transaction</a>}
            {cause.offset !== null && <a href={recordLink(group.group, cause.topic!, cause.partition!, cause.offset)}>Show the record at {number(cause.offset)}</a>}
          </p>
          <p class="quiet">{cause.advice}</p>
        </Notice>
      ) : (cause || isKnown) && <p><Healthy>{cause ? `${visible(cause.text)} ${cause.advice}` : "The group is not behind."}</Healthy></p>}
      {group.missing_topics.length > 0 && cause?.code !== "missing_topic" && (
        <Notice kind="note" label="missing topic">Members wait for topics that do not exist: {visible(group.missing_topics.join(", "))}.</Notice>
      )}
      {group.muted && <Notice kind="note" label="Muted">The overview, <code>sluice status</code> and the metrics report only the losses of this group.</Notice>}
      {group.hidden_partitions > 0 && (
        <Notice kind="warning" label="Hidden">The lag leaves out {count(group.hidden_partitions, "partition")}. You lack the right to describe their topics.</Notice>
      )}
      {group.partitions.length > 0 && <section><h2>Positions</h2><Positions group={group} /></section>}
      {(group.lag !== null || group.known_lag > 0) && <Graphs of={"group:" + group.group} timeMs={group.time_ms} related={related} figures={[{ series: "lag", title: "Lag, records", format: decimal, present: group.known_lag }]} />}
      {group.members.length > 0 && <Members group={group} />}
      {group.history.length > 0 && <MemberHistory group={group} />}
      {changes.length > 0 && <section><h2>Latest changes to the cluster</h2><ChangeList changes={changes} /></section>}
    </>
  );
}

export function GroupPage() {
  const id = parameter("id") ?? "";
  const { data: group, error } = usePoll<Group>("group", { id });
  const muting = group?.muted ? "Unmute" : "Mute";
  const actions = group && (
    <>
      <Opens label="Move position">{(close) => <MovePosition group={group} onClose={close} />}</Opens>
      <Menu label="Actions" items={[
        group.cause?.offset != null && { label: "Skip one record", dialog: (close) => <MovePosition group={group} skipped={group.cause!} onClose={close} /> },
        { label: muting + " the group", dialog: (close) => <ChangeDialog title={`${muting} the group ${id}`} call="group/mute" body={{ id, end: group.muted }} action={muting} onClose={close} /> },
        { label: "Delete the group", danger: true, dialog: (close) => <ChangeDialog title={"Delete the group " + id} call="group/delete" body={{ id }} action="Delete" name={id} then={href("groups")} onClose={close} /> },
      ]} />
    </>
  );
  return <Page title={"Group " + id} command={"sluice group describe " + word(id)} error={error} actions={actions}>{group && <Details group={group} />}</Page>;
}
