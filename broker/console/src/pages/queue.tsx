// One work queue: why its jobs don't move, and tabs for its workers, its jobs, its partitions and its settings.
import { useState } from "preact/hooks";
import { count, number, size, visible, word } from "../format";
import { ChangeDialog } from "../parts/change";
import { Menu } from "../parts/menu";
import { Tabs } from "../parts/navigation";
import { Advice, Badge, Empty, Healthy, Notice, Page } from "../parts/page";
import { Table } from "../parts/table";
import { usePoll } from "../poll";
import { href, parameter } from "../route";
import type { Queue, QueueCause } from "../types";
import { JobDetails, Jobs, Purge, Redrive } from "./queue_jobs";
import { JobGraphs, JobTiles, labelOf } from "./queues";

const STATES = ["Ready", "Running", "Waiting", "Blocked", "Dead"] as const;
const TABS = ["Activity", ...STATES, "Partitions", "Settings"];
/** The tab that lists the job of a cause, or the jobs that it holds up. */
const TAB_OF_CAUSE: Record<string, string> = { dead: "dead", long_running: "running", retrying: "waiting" };

function Cause({ queue: { name, may_read }, cause }: { queue: Queue; cause: QueueCause }) {
  return (
    <Notice kind={cause.severity === "warning" ? "warning" : "note"} label={labelOf(cause)}>
      <p>
        {visible(cause.text)}{" "}
        {cause.job && may_read && <a class="whole" href={href("queue", { name, tab: TAB_OF_CAUSE[cause.code] ?? "blocked", job: cause.job })}>Show the job</a>}
        {cause.code === "transaction" && <a href="#transactions">Show transactions</a>}
      </p>
      <Advice text={visible(cause.advice)} />
    </Notice>
  );
}

function Activity({ queue }: { queue: Queue }) {
  const { name, jobs, topics, workers } = queue;
  // The tiles tell of waiting jobs.
  const causes = queue.causes.filter(({ code }) => code !== "waiting");
  return (
    <>
      <div class="causes">{causes.map((cause) => <Cause key={cause.code} queue={queue} cause={cause} />)}</div>
      {causes.length === 0 && <p><Healthy>{jobs.ready + jobs.running > 0 ? "The workers keep up." : "No job is due."}</Healthy></p>}
      <JobGraphs of={"queue:" + name} jobs={jobs} timeMs={queue.time_ms} related={{ queue: name, topics, clients: [name, ...workers.map((worker) => worker.client_id)] }} />
      <section>
        <h2>Workers</h2>
        {workers.length === 0 ? <Empty command={`sluice work ${topics[0] ?? "TOPIC"} --queue ${word(name)} -- PROGRAM`}>No worker is connected.</Empty> : (
          <Table label="Workers" most={10} rows={workers} keyOf={({ id }) => id} columns={[
            { name: "Worker", cell: (worker) => visible(worker.name || worker.id, 100) },
            { name: "Client", cell: (worker) => visible(worker.client_id || "-", 100) },
            { name: "Protocol", cell: (worker) => worker.protocol },
            { name: "User", cell: (worker) => visible(worker.user || "-") },
            { name: "Address", cell: (worker) => visible(worker.address) },
            { name: "Running", figure: true, cell: (worker) => number(worker.running) },
          ]} />
        )}
        {queue.worker_count > workers.length && <p class="quiet">The list leaves out {count(queue.worker_count - workers.length, "worker")}.</p>}
      </section>
    </>
  );
}

function Partitions({ queue: { partitions, partition_count, jobs } }: { queue: Queue }) {
  if (partitions.length === 0) return <Empty>The queue has no topic that you may see.</Empty>;
  const figureOf = (name: (typeof STATES)[number]) => ({ name, figure: true, cell: (row: Queue["partitions"][number]) => number(row[name.toLowerCase() as Lowercase<typeof name>]) });
  return (
    <>
      <Table label="Partitions" rows={partitions} columns={[
        { name: "Partition", cell: ({ topic, partition }) => <><a href={href("topic", { name: topic })}>{topic}</a> {partition}</> },
        { name: "Leader", cell: ({ leader, error }) => (error === undefined ? "node " + number(leader) : <span title={visible(error)}><Badge kind="problem">no answer</Badge></span>) },
        ...STATES.map(figureOf),
        { name: "First unread", figure: true, cell: ({ next }) => number(next) },
      ]} />
      {partition_count > partitions.length && <p class="quiet">The list leaves out {count(partition_count - partitions.length, "partition")}.</p>}
      {jobs.spool_bytes > 0 && <p class="quiet">The copies of waiting, blocked and dead jobs take {size(jobs.spool_bytes)} on the disk.</p>}
    </>
  );
}

function Settings({ queue }: { queue: Queue }) {
  return (
    <>
      <Table label="Settings" rows={Object.entries(queue.settings)} keyOf={([name]) => name} columns={[
        { name: "Setting", cell: ([name]) => <span class="whole">{visible(name)}</span> },
        { name: "Value", cell: ([, setting]) => <>{visible(setting.value)} {setting.is_default && <span class="quiet">default</span>}</> },
        { name: "Meaning", cell: ([, setting]) => <span class="quiet">{setting.help}</span> },
      ]} />
      <Advice text="`sluice queue set` changes them." />
    </>
  );
}

function Actions({ queue: { name, paused } }: { queue: Queue }) {
  // The dialog keeps its verb when the queue has changed.
  const [verb, setVerb] = useState<string>();
  const offered = paused ? "Resume" : "Pause";
  return (
    <>
      <button onClick={() => setVerb(offered)}>{offered}…</button>
      {verb && <ChangeDialog title={`${verb} the queue ${name}`} call="queue/pause" body={{ name, end: verb === "Resume" }} action={verb} onClose={() => setVerb(undefined)} />}
      <Menu label="Actions" items={[
        { label: "Redrive the dead jobs", dialog: (close) => <Redrive name={name} state="dead" onClose={close} /> },
        { label: "Run the retries now", dialog: (close) => <Redrive name={name} state="retrying" onClose={close} /> },
        { label: "Run the waiting jobs now", dialog: (close) => <Redrive name={name} state="waiting" onClose={close} /> },
        { label: "Purge the dead jobs", danger: true, dialog: (close) => <Purge name={name} state="dead" onClose={close} /> },
        { label: "Purge the jobs that are yet to run", danger: true, dialog: (close) => <Purge name={name} onClose={close} /> },
      ]} />
    </>
  );
}

export function QueuePage() {
  const name = parameter("name") ?? "";
  const job = parameter("job");
  const tab = TABS.find((one) => one.toLowerCase() === parameter("tab")) ?? "Activity";
  const state = STATES.find((one) => one === tab)?.toLowerCase();
  const { data: queue, error } = usePoll<Queue>("queue", { name });
  const command = job ? `peek ${word(name)} --job ${word(job)}` : state ? `peek ${word(name)} --${state}` : "describe " + word(name);
  return (
    <Page title={"Queue " + name} command={"sluice queue " + command} error={error} actions={queue && <Actions queue={queue} />}>
      {queue && (
        <>
          <JobTiles jobs={queue.jobs} name={name} workers={count(queue.worker_count, "worker") + (queue.paused ? ", paused" : "")} />
          <Tabs label="Views of the queue" current={tab} tabs={TABS.map((one) => [one, href("queue", { name, tab: one === "Activity" ? null : one.toLowerCase() })])} />
          {job && queue.may_read && <JobDetails key={job} queue={queue} id={job} />}
          {tab === "Activity" && <Activity queue={queue} />}
          {state && (queue.may_read ? <Jobs key={state} queue={queue} state={state} /> : <Notice kind="note" label="Hidden">The queue has no topic whose jobs you may read.</Notice>)}
          {tab === "Partitions" && <Partitions queue={queue} />}
          {tab === "Settings" && <Settings queue={queue} />}
        </>
      )}
    </Page>
  );
}
