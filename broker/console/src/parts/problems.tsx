// The problems of the cluster. Those with the same code share a box, and the gravest box comes first.
import { useState } from "preact/hooks";
import { count, number, visible } from "../format";
import { usePoll } from "../poll";
import { href } from "../route";
import type { GroupSums, List, Problem } from "../types";
import { Advice, Meter, Notice } from "./page";

const ROWS_AT_FIRST = 3;
/** A box with several problems has this title behind their number. */
const TITLES: Record<string, string> = {
  bucket_broken: "buckets do not work",
  bucket_nearly_full: "buckets are nearly full",
  group_beyond_end: "groups have a position beyond the end",
  group_crash_loop: "groups are in a crash loop",
  group_member_gone: "groups wait for a member that is gone",
  group_missed_records: "groups have missed records",
  group_topic_missing: "groups wait for a topic that does not exist",
  group_stuck: "groups are stuck",
  group_without_members: "groups have lag and no members",
  lag_grows: "groups fall further behind",
  node_replaced: "nodes are down, and were replaced",
  nodes_down: "nodes are down",
  queue_blocked: "queues have a failing job that blocks its key",
  queue_dead: "queues have new dead jobs",
  queue_failing: "queues have only failed attempts",
  queue_limit: "queues have stopped reading",
  queue_long_running: "queues have a job that runs for over an hour",
  queue_lost: "queues have lost jobs",
  queue_no_workers: "queues have jobs and no workers",
  queue_paused: "queues are paused while jobs wait",
  queue_retention: "queues delay retention",
  queue_stuck: "queues are stuck",
  queue_topic_recreated: "queues do not read a topic that was created again",
  service_crash_loop: "services are in a crash loop",
  service_without_instances: "services have no instance that is up",
  policy_without_instances: "services have no instance that fits their policy",
  split_without_instances: "services have no instance with a weight",
  instances_outside_mesh: "services have instances outside the mesh",
  mesh_off: "services have turned their mesh off",
  rollout_abandoned: "rollouts have stopped",
  settings_refused: "services refuse a setting",
};

const kindOf = ({ grade }: Problem) => (grade === "error" ? "problem" : grade === "warning" ? "warning" : "note");

function linkOf({ page, subject }: Problem): [address: string, label: string] {
  if (page === "group") return [href(page, { id: subject }), "Why?"];
  if (page === "queue") return [href(page, { name: subject }), "Show the queue"];
  if (page === "topics") return [href(page, { sort: "size", system: true }), "Topics by size"];
  return [href(page, { who: (page === "access" && subject) || null }), "Show " + page];
}

/** The texts of problems begin in lower case, and have no full stop. */
const sentence = (text: string): string => visible(text.charAt(0).toUpperCase() + text.slice(1)) + ".";

const titleOf = ({ length, 0: { code } }: Problem[]): string =>
  TITLES[code] ? `${number(length)} ${TITLES[code]}` : `${code.charAt(0).toUpperCase()}${code.slice(1).replaceAll("_", " ")} (${number(length)})`;

function Told({ problem }: { problem: Problem }) {
  const [address, label] = linkOf(problem);
  return <p>{sentence(problem.text)} <a class="whole" href={address}>{label}</a></p>;
}

function Box({ problems }: { problems: Problem[] }) {
  const [first] = problems;
  const [showsAll, setShowsAll] = useState(false);
  const comparesGroups = problems.length > 1 && first.page === "group";
  const groups = usePoll<List<GroupSums>>("groups", { sort: "lag", limit: 200 }, { when: comparesGroups }).data?.items;
  const lagOf = ({ subject }: Problem) => groups?.find(({ group }) => group === subject)?.known_lag ?? 0;
  const largest = Math.max(...problems.map(lagOf));
  const shown = showsAll ? problems : problems.slice(0, ROWS_AT_FIRST);
  return (
    <Notice kind={kindOf(first)}>
      {problems.length > 1 && <p><strong>{titleOf(problems)}</strong></p>}
      {shown.map((problem) => !comparesGroups ? <Told problem={problem} /> : (
        <div key={problem.subject} class="ranked" title={sentence(problem.text)}>
          <a href={linkOf(problem)[0]}>{visible(problem.subject || '""', 100)}</a>
          {lagOf(problem) > 0 && <><Meter share={lagOf(problem) / largest} /><span class="figure">{count(lagOf(problem), "record")}</span></>}
        </div>
      ))}
      {problems.length > ROWS_AT_FIRST && (
        <p><button class="link" aria-expanded={showsAll} onClick={() => setShowsAll(!showsAll)}>{showsAll ? "Show fewer" : `Show ${number(problems.length - ROWS_AT_FIRST)} more`}</button></p>
      )}
      {[...new Set(shown.map((problem) => problem.advice))].map((advice) => <Advice text={sentence(advice)} />)}
    </Notice>
  );
}

/** The broker has sorted them by severity, and groups by their lag. */
export function Problems({ problems }: { problems: Problem[] }) {
  const codes = [...new Set(problems.map((problem) => problem.code))];
  return (
    <section class="problems" aria-label="Problems">
      <div class="heading"><h2>Needs attention</h2></div>
      {codes.map((code) => <Box key={code} problems={problems.filter((problem) => problem.code === code)} />)}
    </section>
  );
}
