// The first page: is anything wrong?
import { count, decimal, number, size, visible } from "../format";
import { ChangeList, useChanges } from "../parts/change_list";
import { Graphs } from "../parts/graph";
import { Empty, Notice, Page, Tile } from "../parts/page";
import { usePoll } from "../poll";
import { href } from "../route";
import type { Problem, Status, Totals } from "../types";

function linkOf({ page, subject }: Problem): [address: string, label: string] {
  if (page === "group") return [href(page, { id: subject }), "Why?"];
  if (page === "topics") return [href(page, { sort: "size" }), "Topics by size"];
  return [href(page, { who: subject || null }), "Show " + page];
}

/** The texts of problems begin in lower case, and have no full stop. */
const sentence = (text: string): string => visible(text.charAt(0).toUpperCase() + text.slice(1)) + ".";

function ProblemNotice({ problem }: { problem: Problem }) {
  const [address, label] = linkOf(problem);
  return (
    <Notice kind={problem.severity === "error" ? "problem" : "warning"}>
      <p>{sentence(problem.text)} <a href={address}>{label}</a></p>
      <p class="quiet">{sentence(problem.advice).split("`").map((part, nth) => (nth % 2 ? <code>{part}</code> : part))}</p>
    </Notice>
  );
}

function Tiles({ totals }: { totals: Totals }) {
  const { disk } = totals;
  return (
    <div class="tiles">
      <Tile label="In" link={href("topics", { sort: "rate" })} note={size(totals.bytes_in_per_second) + "/s"}>{decimal(totals.records_in_per_second)} records/s</Tile>
      <Tile label="Out">{size(totals.bytes_out_per_second)}/s</Tile>
      <Tile label="Lag" link={href("groups", { sort: "lag" })} note={totals.lag === null ? "groups are not served" : count(totals.groups, "group")}>{totals.lag === null ? "unknown" : count(totals.lag, "record")}</Tile>
      <Tile label="Durable write, p99">{totals.write_p99_ms === null ? "no writes" : decimal(totals.write_p99_ms) + " ms"}</Tile>
      <Tile label="Disk" link={href("topics", { sort: "size" })} note={disk ? size(disk.free_bytes) + " free" : undefined}>
        {disk ? number(100 - (100 * disk.free_bytes) / disk.total_bytes) + " % used" : "?"}
      </Tile>
      <Tile label="Nodes" link={href("nodes")}>{totals.nodes - totals.missing.length} of {totals.nodes} up</Tile>
    </div>
  );
}

export function OverviewPage() {
  const { data: status, error } = usePoll<Status>("status");
  const changes = useChanges({ limit: 8 }).data?.items ?? [];
  return (
    <Page title="Overview" command="sluice status" error={error}>
      {status && (
        <>
          <section aria-label="Problems">
            {status.problems.map((problem, nth) => <ProblemNotice key={problem.code + (problem.subject || nth)} problem={problem} />)}
            {status.problems.length === 0 && (
              <Notice kind="good" label="OK">{status.complete ? "All is well." : "The groups and topics that you may see have no problems. The state of the cluster needs the right to describe it."}</Notice>
            )}
          </section>
          {status.complete && <Tiles totals={status} />}
          {status.complete && status.topics === 0 && <Empty command="echo hello | sluice produce greetings --create">There are no topics yet. This makes the first one:</Empty>}
          {status.complete && (
            <Graphs of="cluster" timeMs={status.time_ms} changes={changes} figures={[
              { series: "records_in", title: "Records in, a second", format: decimal, present: status.records_in_per_second },
              { series: "lag", title: "Lag of all groups, records", format: decimal, present: status.lag },
            ]} />
          )}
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
