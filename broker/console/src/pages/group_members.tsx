// The members of a consumer group, and the history of their joins and leaves.
import { count, moment, visible } from "../format";
import { ChangeDialog } from "../parts/change";
import { Menu } from "../parts/menu";
import { Badge } from "../parts/page";
import { Table } from "../parts/table";
import type { Group, Member } from "../types";

const CONNECTIONS = { silent: "no heartbeats", ended: "has ended", closed: "closed, keeps its place" };

export const nameOf = (member?: Member): string => (member ? visible(member.instance ?? (member.client || member.id), 100) : "-");

export function Members({ group }: { group: Group }) {
  const connection = ({ connection }: Member) =>
    connection === "open" || connection === "unknown" ? <span class="quiet">{connection}</span> : <Badge kind="warning">{CONNECTIONS[connection]}</Badge>;
  const actions = (member: Member) => (
    <Menu name={"Actions for " + nameOf(member)} items={[{
      label: "Remove the member",
      danger: true,
      dialog: (close) => <ChangeDialog title={"Remove the member " + nameOf(member)} call="group/remove-member" body={{ id: group.group, member: member.id }} action="Remove" onClose={close} />,
    }]} />
  );
  return (
    <section>
      <h2>Members</h2>
      <Table label="Members" most={24} rows={group.members} keyOf={(member) => member.id} columns={[
        { name: "Member", cell: (member) => <>{nameOf(member)} {member.awaited && <Badge kind="warning">the rebalance waits for it</Badge>}</> },
        { name: "Connection", cell: connection },
        { name: "Host", cell: (member) => visible(member.host) },
        { name: "Id", cell: (member) => <span class="quiet">{visible(member.id, 100)}</span> },
        { name: "Partitions", figure: true, cell: (member) => group.partitions.filter((position) => position.member === member.id).length },
        { name: "Actions", cell: actions },
      ]} />
    </section>
  );
}

export function MemberHistory({ group }: { group: Group }) {
  const rows = group.history.map((event, nth) => ({ ...event, key: String(nth) }));
  return (
    <section>
      <h2>Joins and leaves</h2>
      <p class="quiet">Members joined {count(group.joins, "time")} and left {count(group.leaves, "time")} within 15 min.</p>
      <Table label="Joins and leaves" most={8} rows={rows} keyOf={({ key }) => key} columns={[
        { name: "When", cell: (event) => <span class="whole">{moment(event.time_ms)}</span> },
        { name: "Member", cell: (event) => visible(event.member, 100) },
        { name: "Host", cell: (event) => visible(event.host) },
        { name: "Event", cell: (event) => event.text },
      ]} />
    </section>
  );
}
