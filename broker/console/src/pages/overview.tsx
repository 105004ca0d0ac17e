// The first page: is anything wrong?
import { count, decimal, number, size } from "../format";
import { ChangeList, useChanges } from "../parts/change_list";
import { Graphs } from "../parts/graph";
import { Empty, Healthy, Notice, Page, Tile } from "../parts/page";
import { Problems } from "../parts/problems";
import { usePoll } from "../poll";
import { href } from "../route";
import type { Status, Totals } from "../types";

function Tiles({ totals }: { totals: Totals }) {
  const { disk } = totals;
  return (
    <div class="tiles">
      <Tile label={totals.has_gaps ? "In, at most" : "In"} link={href("topics", { sort: "rate", system: true })} note={size(totals.bytes_in_per_second) + "/s" + (totals.topics_with_unknown_rate ? `, ${count(totals.topics_with_unknown_rate, "topic")} unknown` : "")} unit="records/s">{decimal(totals.records_in_per_second)}</Tile>
      <Tile label="Out">{size(totals.bytes_out_per_second)}/s</Tile>
      <Tile label="Lag" link={href("groups", { sort: "lag" })} note={totals.lag === null ? "groups are not served" : count(totals.groups, "group") + (totals.groups_with_unknown_lag ? `, ${number(totals.groups_with_unknown_lag)} with unknown lag` : "")} unit={totals.lag === null ? undefined : totals.lag === 1 ? "record" : "records"}>
        {totals.lag === null ? "unknown" : number(totals.lag)}
      </Tile>
      <Tile label="Durable write, p99">{totals.write_p99_ms === null ? "no writes" : decimal(totals.write_p99_ms) + " ms"}</Tile>
      <Tile label="Disk" link={href("topics", { sort: "size", system: true })} note={disk ? size(disk.free_bytes) + " free" : undefined} unit={disk ? "used" : undefined}>
        {disk ? number(100 - (100 * disk.free_bytes) / disk.total_bytes) + " %" : "?"}
      </Tile>
      <Tile label="Nodes" link={href("nodes")} unit="up">{totals.nodes - totals.missing.length} of {totals.nodes}</Tile>
    </div>
  );
}

export function OverviewPage() {
  const { data: status, error } = usePoll<Status>("status");
  const changes = useChanges({ limit: 8 }).data?.items ?? [];
  return (
    <Page title="Overview" command="sluice status" error={error} actions={status?.complete && status.problems.length === 0 && <Healthy>All is well.</Healthy>}>
      {status && (
        <>
          {!status.complete && status.problems.length === 0 && (
            <Notice kind="good" label="OK">The groups and topics that you may see have no problems. The state of the cluster needs the right to describe it.</Notice>
          )}
          {status.complete && <Tiles totals={status} />}
          {status.complete && status.topics === 0 && <Empty command="echo hello | sluice produce greetings --create">There are no topics yet. This makes the first one:</Empty>}
          <div class="halves">
            {status.problems.length > 0 && <Problems problems={status.problems} />}
            {status.complete && (
              <Graphs of="cluster" timeMs={status.time_ms} related={{ cluster: true }} figures={[
                { series: "records_in", title: "Records in, a second" + (status.has_gaps ? ", at most" : ""), format: decimal, present: status.topics_with_unknown_rate ? null : status.records_in_per_second },
                { series: "lag", title: "Lag of all groups, records", format: decimal, present: status.lag },
              ]} />
            )}
          </div>
          {changes.length > 0 && (
            <section>
              <div class="heading"><h2>Latest changes</h2><a href={href("changes")}>All changes</a></div>
              <ChangeList changes={changes} />
            </section>
          )}
        </>
      )}
    </Page>
  );
}
