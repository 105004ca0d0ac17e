// All work queues, and the parts that the page of one queue shares with them.
import { decimal, duration, number, visible } from "../format";
import { Graphs } from "../parts/graph";
import { Badge, Empty, Notice, Page, Tile } from "../parts/page";
import { Filter, Pager, Table, listParameters } from "../parts/table";
import { usePoll } from "../poll";
import type { Related } from "../related";
import { href, parameter } from "../route";
import type { JobSums, List, QueueCause, QueueSums } from "../types";

export const labelOf = ({ code }: QueueCause): string => (code === "dead" || code === "lost" ? code + " jobs" : code.replace("_", " "));

/** With a name, each tile leads to the jobs of its state. */
export function JobTiles({ jobs, name, workers }: { jobs: JobSums; name?: string; workers?: string }) {
  const link = (tab: string) => name && href("queue", { name, tab });
  return (
    <div class="tiles">
      <Tile label={jobs.has_gaps ? "Ready, at most" : "Ready"} link={link("ready")} note={jobs.oldest_ready_ms === null ? "" : "the oldest for " + duration(jobs.oldest_ready_ms)}>{number(jobs.ready)}</Tile>
      <Tile label="Running" link={link("running")} note={workers}>{number(jobs.running)}</Tile>
      <Tile label="Waiting" link={link("waiting")} note={jobs.next_due_in_ms === null ? "" : "the next in " + duration(jobs.next_due_in_ms)}>{number(jobs.waiting)}</Tile>
      {jobs.blocked > 0 && <Tile label="Blocked" link={link("blocked")} note="by their keys">{number(jobs.blocked)}</Tile>}
      <Tile label="Dead" link={link("dead")}>{number(jobs.dead)}</Tile>
      <Tile label="Done" note={(["purged", "expired", "lost"] as const).filter((end) => jobs[end]).map((end) => `${number(jobs[end])} ${end}`).join(", ")}>{number(jobs.done)}</Tile>
    </div>
  );
}

export function JobGraphs({ of, jobs, timeMs, related }: { of: string; jobs: JobSums; timeMs: number; related?: Related }) {
  const known = (value: number) => (jobs.complete ? value : null);
  return (
    <Graphs of={of} timeMs={timeMs} related={related} figures={[
      { series: "ready", title: "Ready jobs" + (jobs.has_gaps ? ", at most" : ""), format: decimal, present: known(jobs.ready) },
      { series: "done", title: "Done, a second", format: decimal, present: known(jobs.done_per_second) },
      { series: "failed", title: "Failures, a second", format: decimal, present: known(jobs.failed_per_second) },
    ]} />
  );
}

const badgesOf = ({ causes }: QueueSums) =>
  causes.filter(({ severity }) => severity === "warning").map((cause) => <span title={visible(cause.text)}><Badge kind="warning">{labelOf(cause)}</Badge> </span>);

export function QueuesPage() {
  const sort = parameter("sort") ?? "name";
  const { data: list, error } = usePoll<List<QueueSums> & { time_ms: number; jobs: JobSums }>("queues", { ...listParameters(), sort });
  return (
    <Page title="Queues" command="sluice queue list" error={error} actions={<Filter label="Filter by name" />}>
      {list && (list.total === 0 && !parameter("find") ? <Empty command="sluice work mail --queue mailer -- ./send-mail">There are no work queues that you may see.</Empty> : (
        <>
          <JobTiles jobs={list.jobs} />
          {!list.jobs.complete && <Notice kind="warning">Some jobs are not counted, because the leader of their partition does not answer.</Notice>}
          {list.total === 0 ? <Empty>No queue has such a name.</Empty> : (
            <Table label="Queues" rows={list.items} keyOf={({ name }) => name} sorted={sort} columns={[
              { name: "Queue", sort: "name", cell: (queue) => <><a href={href("queue", { name: queue.name })}>{visible(queue.name, 200)}</a> {badgesOf(queue)}</> },
              { name: "Ready", sort: "ready", figure: true, cell: ({ jobs }) => (jobs.has_gaps ? "at most " : "") + number(jobs.ready) },
              { name: "Running", figure: true, cell: ({ jobs }) => number(jobs.running) },
              { name: "Waiting", figure: true, cell: ({ jobs }) => number(jobs.waiting) },
              ...(list.jobs.blocked > 0 ? [{ name: "Blocked", figure: true, cell: ({ jobs }: QueueSums) => number(jobs.blocked) }] : []),
              { name: "Dead", sort: "dead", figure: true, cell: ({ name, jobs }) => (jobs.dead ? <a href={href("queue", { name, tab: "dead" })} aria-label={`${number(jobs.dead)} dead in ${visible(name, 100)}`}>{number(jobs.dead)}</a> : "0") },
              { name: "Oldest", figure: true, cell: ({ jobs }) => (jobs.oldest_ready_ms === null ? "-" : duration(jobs.oldest_ready_ms)) },
              { name: "Workers", figure: true, cell: (queue) => number(queue.worker_count) },
            ]} />
          )}
          <Pager total={list.total} />
          <JobGraphs of="queues" jobs={list.jobs} timeMs={list.time_ms} />
        </>
      ))}
    </Page>
  );
}
