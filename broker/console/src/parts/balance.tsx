// Whether a node or a zone may die, and the replicas that move.
import { useState } from "preact/hooks";
import { size, visible } from "../format";
import type { ClusterNodes } from "../types";
import { ChangeDialog, type Closes, Opens } from "./change";
import { Advice, Badge, Notice } from "./page";
import { Table } from "./table";

const pauseLabel = (paused: boolean): string => (paused ? "Resume balancing" : "Pause balancing");
const nodeName = (id: number | null): string => (id ? "node " + id : "-");

/** It keeps what it was opened for, although the state changes meanwhile. */
function Pause({ paused, onClose }: Closes & { paused: boolean }) {
  const [end] = useState(paused);
  return <ChangeDialog title={pauseLabel(end)} call="balance/pause" body={{ end }} action={end ? "Resume" : "Pause"} onClose={onClose} />;
}

export function Failover({ nodes }: { nodes: ClusterNodes }) {
  const { groups, groups_without_leader: leaderless, groups_without_failover: unsafe } = nodes;
  if (leaderless) return <Notice kind="problem" label="Not served">This node knows no leader for {leaderless} of {groups} groups.</Notice>;
  if (unsafe) return <Notice kind="warning" label="No failover">{unsafe} of {groups} groups would stop if one more node died.</Notice>;
  return <Notice kind="good" label="Failover">Any one node may die. {visible(nodes.zones_text)}</Notice>;
}

export function Balance({ nodes: { balance, paused } }: { nodes: ClusterNodes }) {
  return (
    <section aria-label="Balance">
      <div class="heading">
        <p>{balance?.text ?? "Loads and moves are unknown: the controller has not answered."}</p>
        <Opens label={pauseLabel(paused)}>{(close) => <Pause paused={paused} onClose={close} />}</Opens>
      </div>
      {balance?.notes.map((note) => <Advice text={visible(note)} />)}
      {balance && balance.moves.length > 0 && (
        <Table label="Moves" rows={balance.moves} most={5} columns={[
          { name: "Raft group", cell: (move) => move.group },
          { name: "From", cell: (move) => nodeName(move.from) },
          { name: "To", cell: (move) => nodeName(move.to) },
          { name: "Reason", cell: (move) => move.reason.replace("_", " ") },
          { name: "State", cell: ({ state }) => (state === "stuck" || state === "blocked" ? <Badge kind="warning">{state}</Badge> : state) },
          { name: "Copied", figure: true, cell: (move) => `${size(move.copied_bytes)} of ${size(move.bytes)}` },
          { name: "Blocked by", cell: (move) => visible(move.blocked_by.replaceAll("`", "") || "-") },
        ]} />
      )}
    </section>
  );
}
