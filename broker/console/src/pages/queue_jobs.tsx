// The jobs of a queue in one state, one job with its record, and the dialogs that redrive and purge jobs.
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { save } from "../api";
import { duration, moment, number, visible, visibleLines } from "../format";
import { ChangeDialog, type Closes } from "../parts/change";
import { Menu } from "../parts/menu";
import { Badge, Empty, Failure } from "../parts/page";
import { type Column, Table } from "../parts/table";
import { Preview } from "../parts/value";
import { usePoll } from "../poll";
import { hrefWith, parameter } from "../route";
import type { Job, Queue } from "../types";
import { bytesOf } from "../values/bytes";
import { RecordFacts, TraceOfRecord } from "./record";

/** Each answer may read records from the disk. */
const JOBS_EVERY_MS = 5_000;
const TIME_LABELS: Record<string, string> = { running: "Began", waiting: "Due", dead: "Died" };
const STATE_NOTES: Record<string, string> = {
  blocked: "An earlier job of its key is not finished.",
  unread: "The queue has not come to it yet.",
  finished: "It is done, purged or lost.",
  unknown: "The search has stopped early. The command below searches on.",
};

/** Without `job`, these are all jobs of the state. */
interface Chosen extends Closes {
  name: string;
  state?: string;
  job?: string;
}

const waits = (state?: string): boolean => state === "waiting" || state === "retrying";
const redriveLabel = (state?: string): string => (waits(state) ? "Run now" : "Redrive");

export function Redrive({ name, state, job, onClose }: Chosen) {
  const title = `${waits(state) ? "Run" : "Redrive"} the ${job ? "job " + job : `${state} jobs of ${name}`}`;
  return <ChangeDialog title={title} call="queue/redrive" body={{ name, waiting: state === "waiting", retries: state === "retrying", job }} action={redriveLabel(state)} onClose={onClose} />;
}

export function Purge({ name, state, job, onClose }: Chosen) {
  const dead = state === "dead";
  return <ChangeDialog title={`Purge the ${job ? "job " + job : `${dead ? "dead " : ""}jobs of ${name}`}`} call="queue/purge" body={{ name, dead, job }} action="Purge" name={name} onClose={onClose} />;
}

/** A dialog outlives its row or its button, which the change removes. */
function useJobDialogs(name: string) {
  const [dialog, setDialog] = useState<ComponentChildren>();
  const opener = (Kind: typeof Purge, state: string, job?: string) => () => setDialog(<Kind name={name} state={state} job={job} onClose={() => setDialog(null)} />);
  const actionsOf = ({ id, state, unreadable }: Job) => [
    ...((state === "dead" && !unreadable) || state === "waiting" ? [{ label: redriveLabel(state) + "…", onChoose: opener(Redrive, state, id) }] : []),
    ...(["ready", "waiting", "blocked", "dead"].includes(state) ? [{ label: "Purge…", danger: true, onChoose: opener(Purge, state, id) }] : []),
  ];
  return { dialog, opener, actionsOf };
}

const workerOf = (queue: Queue, job: Job): string => visible(queue.workers.find(({ id }) => id === job.worker)?.name || "not connected", 100);
const timeOf = ({ time_ms: now }: Queue, { state, time_ms }: Job): string =>
  time_ms === null ? "-" : state === "waiting" ? "in " + duration(time_ms - now) : duration(now - time_ms) + " ago";

export function JobDetails({ queue, id }: { queue: Queue; id: string }) {
  const { data: job, error } = usePoll<Job>("job", { queue: queue.name, id }, { everyMs: JOBS_EVERY_MS });
  const { dialog, actionsOf } = useJobDialogs(queue.name);
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => heading.current?.focus(), []);
  const download = async (part: "key" | "value") => save(new Blob([new Uint8Array(bytesOf(job!.record!, part)!)]), `${id.replaceAll("/", "-")}.${part}`);
  return (
    <section class="record">
      <div class="heading">
        <h2 ref={heading} tabIndex={-1}>Job {visible(id, 300)} {job?.shortened && <Badge kind="note">only the beginning of its record</Badge>}</h2>
        <div class="actions">
          <TraceOfRecord record={job?.record} id={job?.id} />
          {job && actionsOf(job).map(({ label, onChoose }) => <button onClick={onChoose}>{label}</button>)}
          <a class="button" href={hrefWith({ job: null })} aria-label="Close the job">Close</a>
        </div>
      </div>
      <Failure error={error} />
      {job && (
        <dl class="facts">
          <dt>State</dt><dd>{job.state} <span class="quiet">{job.unreadable ? "It stands for a batch that can't be read." : STATE_NOTES[job.state]}</span></dd>
          {job.time_ms !== null && <><dt>{TIME_LABELS[job.state]}</dt><dd>{moment(job.time_ms)} <span class="quiet">({timeOf(queue, job)})</span></dd></>}
          {job.worker && <><dt>Worker</dt><dd>{workerOf(queue, job)}</dd></>}
          {job.attempts > 0 && <><dt>Attempts</dt><dd>{number(job.attempts)}</dd></>}
          {job.reason && <><dt>Last reason</dt><dd><pre>{visibleLines(job.reason)}</pre></dd></>}
          {job.record && <RecordFacts record={job.record} onDownload={download} />}
        </dl>
      )}
      {dialog}
    </section>
  );
}

function columnsOf(queue: Queue, state: string, jobs: Job[]): Column<Job>[] {
  const preview = (part: "key" | "value", most: number) => ({ record }: Job) =>
    record ? <Preview bytes={bytesOf(record, part)} most={most} of={`${record.topic} ${part}`} size={record[`${part}_bytes`]} /> : "-";
  const columns: (Column<Job> | false)[] = [
    { name: "Job", cell: ({ id }) => <a href={hrefWith({ job: id })}>{id}</a> },
    jobs.some(({ record }) => record?.key_bytes) && { name: "Key", cell: preview("key", 40) },
    { name: "Value", cell: preview("value", 80) },
    jobs.some(({ reason }) => reason) && { name: "Last reason", cell: ({ reason }) => visible(reason) },
    state === "running" && { name: "Worker", cell: (job) => workerOf(queue, job) },
    { name: "Attempts", figure: true, cell: ({ attempts }) => number(attempts) },
    state in TIME_LABELS && { name: TIME_LABELS[state], figure: true, cell: (job) => timeOf(queue, job) },
  ];
  return columns.filter((column): column is Column<Job> => column !== false);
}

export function Jobs({ queue, state }: { queue: Queue; state: string }) {
  const cursor = parameter("cursor");
  const { data: page, error } = usePoll<{ items: Job[]; cursor: string | null }>("jobs", { queue: queue.name, state, cursor }, { everyMs: JOBS_EVERY_MS });
  const { dialog, opener, actionsOf } = useJobDialogs(queue.name);
  const menuOf = (job: Job) => <Menu name={"Actions for " + job.id} items={actionsOf(job)} />;
  return (
    <section>
      <Failure error={error} />
      {!page && !error && <p class="quiet">Loading…</p>}
      {page?.items.length === 0 && <Empty>No {cursor || page.cursor ? "job on this page" : "job that you may read"} is {state}.</Empty>}
      {page && page.items.length > 0 && (
        <>
          <div class="heading">
            <h2>Jobs that are {state}</h2>
            <div class="actions">
              {state === "waiting" && <button onClick={opener(Redrive, state)}>Run all now…</button>}
              {state === "dead" && <><button onClick={opener(Redrive, state)}>Redrive all…</button><button onClick={opener(Purge, state)}>Purge all…</button></>}
            </div>
          </div>
          <Table label="Jobs" rows={page.items} keyOf={({ id }) => id} action={state === "running" ? undefined : menuOf} columns={columnsOf(queue, state, page.items)} />
        </>
      )}
      {(cursor || page?.cursor) && (
        <p class="actions">
          {cursor && <a class="button" href={hrefWith({ cursor: null })}>First page</a>}
          {page?.cursor && <a class="button" href={hrefWith({ cursor: page.cursor })}>Next</a>}
        </p>
      )}
      {dialog}
    </section>
  );
}
