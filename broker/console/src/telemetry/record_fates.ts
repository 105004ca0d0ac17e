// Says what a consumer group or a queue has done with a record, and so why a span is missing. Pure.
// client/cli/traces/record_fates.cc has the same words.
import { count, duration, number, word } from "../format";
import type { Group, Job, Position, Queue } from "../types";
import type { Place } from "./names";
import type { Span } from "./span";

/** Kafka's clients commit every 5 seconds. */
const NOTABLE_REST_MS = 10_000;

export interface Fate {
  kind: "group" | "queue" | "topic";
  name: string;
  state: string;
  /** It continues the sentence that kind and name begin. */
  text: string;
  /** A command. */
  next?: string;
}

export interface TracedRecord extends Place {
  isDeleted: boolean;
  /** -1: unknown. */
  timeMs: number;
  consumers: Span[];
}

export function severityOf({ state }: Fate): "problem" | "warning" | "note" {
  if (["dead", "failing", "aborted"].includes(state)) return "problem";
  return ["passed", "finished", "running", "hidden"].includes(state) ? "note" : "warning";
}

const commandFor = (verb: string, name: string, flags = ""): string => (name.startsWith("-") ? `sluice ${verb}${flags} -- ${word(name)}` : `sluice ${verb} ${word(name)}${flags}`);

function obstacleOf(group: Group, at?: Position): string {
  const member = group.members.find(({ id }) => id === at?.member);
  if (group.members.length === 0) return "the group has no members";
  if (!member) return "no member has this partition";
  if (member.connection === "ended" || member.connection === "closed") return "the connection of its member has ended";
  if (group.cause?.code === "transaction" && (at?.lag === 0 || (group.cause.topic === at?.topic && group.cause.partition === at.partition))) return "the group waits for an open transaction";
  return group.restarts > 1 ? `its members have restarted ${group.restarts} times within 15 min` : "";
}

function delayText(record: TracedRecord, group: Group, at?: Position): string {
  const position = at?.position ?? -1;
  const ahead = record.offset - Math.max(position, at?.start ?? 0);
  const distance = position < 0 ? "it has committed nothing in this partition" : ahead <= 0 ? "it is the next one to be finished" : `${number(ahead)} ${ahead === 1 ? "is" : "are"} ahead`;
  // A group that had nothing to read has not moved either.
  const sinceMs = Math.max(at?.unmoved_since_ms ?? -1, position === record.offset || position < 0 ? record.timeMs : -1);
  const rest = sinceMs >= 0 && group.time_ms - sinceMs >= NOTABLE_REST_MS && "its position has not moved for " + duration(group.time_ms - sinceMs);
  return `${distance}, and ${[rest, obstacleOf(group, at)].filter(Boolean).join("; ") || "a member is reading"}`;
}

/** Returns nothing if the group does not read the topic, or if its spans tell all. */
export function fateInGroup(record: TracedRecord, group: Group): Fate | undefined {
  const name = group.group;
  const positions = group.partitions.filter(({ topic }) => topic === record.topic);
  const at = positions.find(({ partition }) => partition === record.partition);
  const own = record.consumers.filter((span) => (span.group || span.service) === name);
  const hasPassed = (at?.position ?? -1) > record.offset;
  if (positions.length === 0 || own.some((span) => hasPassed || !span.failed)) return undefined;
  const fate = (state: string, text: string): Fate => ({ kind: "group", name, state, text, next: hasPassed ? undefined : commandFor("group describe", name) });
  if (hasPassed) return fate("passed", " has passed this record without a span");
  if (record.isDeleted) return fate("deleted", " has missed this record: it was deleted before it was read");
  const why = delayText(record, group, at);
  return own.length > 0 ? fate("failing", " has failed at this record: " + why) : fate("not_reached", " has not reached this record: " + why);
}

function stateText({ state, attempts, time_ms }: Job, nowMs: number): string {
  const after = attempts === 0 ? "" : " after " + count(attempts, "attempt");
  if (state === "running") return `attempt ${attempts} is running${time_ms === null ? "" : " for " + duration(nowMs - time_ms)}`;
  if (state === "waiting") return `waiting${after}, due in ${duration((time_ms ?? 0) - nowMs)}`;
  if (state === "blocked") return "blocked by an earlier job with its key";
  if (state === "unknown") return "the search among its waiting and dead jobs has ended at its limit";
  return state === "unread" ? "ready" : state + after;
}

function causeIn(queue: Queue, { state }: Job): string {
  if (["dead", "running", "finished"].includes(state)) return "";
  if (queue.paused) return "the queue is paused";
  if (queue.worker_count === 0) return "the queue has no workers";
  const text = state === "waiting" ? "" : queue.causes[0]?.text ?? "";
  return text.charAt(0).toLowerCase() + text.slice(1).replace(/\.$/, "");
}

export function fateInQueue(queue: Queue, job: Job): Fate {
  const { name } = queue;
  const state = job.state === "unread" ? "ready" : job.state;
  const cause = causeIn(queue, job);
  const flag = (job.id.startsWith("-") ? " --job=" : " --job ") + word(job.id);
  const describe = commandFor("queue describe", name);
  const commands: Record<string, string> = { dead: commandFor("queue redrive", name, flag), unknown: commandFor("queue peek", name, flag), ready: describe, blocked: describe };
  return { kind: "queue", name, state, text: `: ${stateText(job, queue.time_ms)}${job.reason && `: '${job.reason}'`}${cause && "; " + cause}`, next: commands[state] };
}
