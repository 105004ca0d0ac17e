// The figures of requests, by subject and version.
import { count, decimal, number, visible } from "../format";
import { usePoll } from "../poll";
import { href } from "../route";
import type { ClusterList, Subject } from "../types";
import { Badge, Notice } from "./page";
import { Table } from "./table";

const FAILURES: Record<string, string> = { error: "from the server", timed_out: "timed out", responder_gone: "lost their server", no_responders: "found no server", busy: "refused as busy", too_large: "too large" };
const SHARED = new Map([["(unserved)", "subjects that nobody serves"], ["(other)", "subjects beyond the limit"]]);

/** A rare request must not look like none. */
export const rate = (value: number): string => (value > 0 && value < 0.1 ? "< 0.1" : decimal(value));
export const errorShare = ({ errors = 0, requests }: { errors?: number; requests?: number }): string => rate((100 * errors) / (requests || 1)) + " %";
const latency = (us: number | null): string => (us === null ? "-" : rate(us / 1000) + " ms");

export function MissingNodes({ nodes }: { nodes: number[] }) {
  return nodes.length === 0 ? null : <Notice kind="warning" label="Incomplete">The figures lack node {nodes.join(" and ")}. Such a node does not answer, or runs an older release.</Notice>;
}

function Errors({ subject }: { subject: Subject }) {
  if (subject.errors === 0) return <span class="quiet">none</span>;
  const kinds = Object.entries(subject.failures).map(([outcome, errors]) => `${number(errors)} ${FAILURES[outcome] ?? outcome}`);
  return <><Badge kind="warning">{errorShare(subject)}</Badge> <span class="quiet">{kinds.join(", ")}</span></>;
}

/** Without a service, it shows the subjects of all. */
export function Requests({ service, find }: { service?: string; find?: string }) {
  const subjects = usePoll<ClusterList<Subject>>("subjects", { service, find, limit: 500 }).data;
  if (!subjects?.total) return null;
  const nameOf = ({ subject }: Subject) =>
    SHARED.has(subject) ? <em class="quiet">{SHARED.get(subject)}</em> : service ? visible(subject) : <a href={href("service", { name: subject.split(".")[0] })}>{visible(subject)}</a>;
  return (
    <>
      <h2>Requests in the last minute</h2>
      <MissingNodes nodes={subjects.missing} />
      <Table label="Requests" most={25} rows={subjects.items} keyOf={(one) => `${one.subject} ${one.version}`} columns={[
        { name: "Subject", cell: nameOf },
        { name: "Version", cell: (one) => visible(one.version || "-") },
        { name: "Errors", cell: (one) => <Errors subject={one} /> },
        { name: "Servers", figure: true, cell: (one) => number(one.servers) },
        { name: "Requests/s", figure: true, cell: (one) => rate(one.requests_per_second) },
        { name: "Median", figure: true, cell: (one) => latency(one.p50_us) },
        { name: "p99", figure: true, cell: (one) => latency(one.p99_us) },
      ]} />
      {subjects.total > subjects.items.length && <p class="quiet"><code>sluice service requests</code> lists all {count(subjects.total, "row")}.</p>}
    </>
  );
}
