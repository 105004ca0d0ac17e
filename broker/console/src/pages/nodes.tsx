// The nodes, and whether each of them may stop.
import { useState } from "preact/hooks";
import { duration, number, sentence, size, visible } from "../format";
import { Balance, Failover } from "../parts/balance";
import { ChangeDialog, Opens } from "../parts/change";
import { Badge, Empty, Healthy, Notice, Page } from "../parts/page";
import { usePoll } from "../poll";
import type { ClusterNode, ClusterNodes } from "../types";

function NodeCard({ node, mayDrain }: { node: ClusterNode; mayDrain: boolean }) {
  const { id, disk, memory, connections } = node;
  const verb = node.drained ? "End the drain" : "Drain";
  const state = node.state === "up" && !node.answers ? "silent" : node.state;
  return (
    <section class="record" aria-label={"Node " + id}>
      <div class="heading">
        <h2>Node {id} <span class="quiet">{visible(node.host)}</span> {state === "up" ? <Healthy>up</Healthy> : <Badge kind="problem">{state}</Badge>} {node.drained && <Badge kind="warning">drained</Badge>}{node.replaced && <Badge kind="note">replaced</Badge>}</h2>
        {mayDrain && (
          <Opens label={verb} about={"node " + id}>
            {(close) => <Drain id={id} ends={node.drained} onClose={close} />}
          </Opens>
        )}
      </div>
      <dl class="facts">
        <dt>Raft groups</dt><dd>leads {node.leads}, in sync in {node.in_sync} of {node.replicas}</dd>
        {node.zone && <><dt>Zone</dt><dd>{visible(node.zone)}</dd></>}
        {node.replica_bytes !== undefined && <><dt>Replicas</dt><dd>{size(node.replica_bytes)}</dd><dt>Load</dt><dd>{size(node.load_bytes_per_second)}/s</dd></>}
        <dt>Address</dt><dd>{visible(node.address)}</dd>
        {node.answers && <><dt>Version</dt><dd>{visible(node.version ?? "?")}, up for {duration(node.uptime_ms ?? 0)}</dd></>}
        {disk && <><dt>Disk</dt><dd>{size(disk.free_bytes)} of {size(disk.total_bytes)} free</dd></>}
        {node.telemetry && <><dt>Telemetry</dt><dd>{size(node.telemetry.used_bytes)} of {size(node.telemetry.budget_bytes)} used</dd></>}
        {node.archive && <><dt>Archive</dt><dd>{node.archive.age_ms === undefined ? "no exact point yet" : `the newest point is ${duration(node.archive.age_ms)} old`}</dd></>}
        {memory && <><dt>Memory</dt><dd>{size(memory.used_bytes)}</dd></>}
        {connections && <><dt>Connections</dt><dd>{number(connections.kafka)} Kafka, {number(connections.native)} native</dd></>}
      </dl>
      <Notice kind={node.may_stop ? "good" : mayDrain ? "warning" : "note"} label={node.may_stop ? "May stop: yes" : "May stop: no"}>{node.reason.replaceAll("`", "")}</Notice>
      {node.problems?.map((text) => <p><Badge kind="warning">reports</Badge> {sentence(text)}</p>)}
    </section>
  );
}

/** It keeps what it was opened for, although the node's state changes meanwhile. */
function Drain({ id, ends, onClose }: { id: number; ends: boolean; onClose: () => void }) {
  const [end] = useState(ends);
  return <ChangeDialog title={`${end ? "End the drain of" : "Drain"} node ${id}`} call="node/drain" body={{ node: id, end }} action={end ? "End the drain" : "Drain"} onClose={onClose} />;
}

export function NodesPage() {
  const { data: nodes, error } = usePoll<ClusterNodes>("nodes", { limit: 500 });
  const isSpread = nodes && (nodes.total > 3 || nodes.zones_text !== "");
  return (
    <Page title="Nodes" command="sluice cluster status" error={error}>
      {nodes && (
        <>
          {isSpread && <Failover nodes={nodes} />}
          {nodes.balances && (isSpread || nodes.paused) && <Balance nodes={nodes} />}
          <div class="cards">{nodes.items.map((node) => <NodeCard key={node.id} node={node} mayDrain={nodes.total >= 3} />)}</div>
          {nodes.total < 3 && <Empty command="sudo sluice cluster invite | ssh m2 sudo sluice cluster join">With three nodes, any one of them may stop. This adds a machine:</Empty>}
        </>
      )}
    </Page>
  );
}
