// The broker's part of a trace: asks the topics, groups and queues where its records are.
import { ApiError } from "../api";
import { count } from "../format";
import { type Parameters, withQuery } from "../route";
import type { Group, Job, Me, Queue, Topic } from "../types";
import type { Inquiry } from "./inquiry";
import { type Place, splitRecordId } from "./names";
import { leftOut } from "./period";
import { type Fate, type TracedRecord, fateInGroup, fateInQueue } from "./record_fates";
import { lookAtRecord, searchRecord } from "./record_search";
import type { Row } from "./trace_tree";

const MOST_RECORDS = 20;
const MOST_GROUPS = 100;
const MOST_QUEUES = 20;

export interface RecordStory {
  /** It is empty if the producer's record was not found. */
  record: string;
  producer?: Row;
  fates: Fate[];
}

export interface Stories {
  records: RecordStory[];
  gaps: string[];
}

function failureIn(kind: Fate["kind"], name: string, { status, message }: ApiError): Fate {
  if (status === 403) return { kind, name, state: "hidden", text: `: it is left out, because you may not see it${kind === "topic" ? "; that needs --consume" : ""}` };
  return { kind, name, state: status === 404 ? "not_found" : "unknown", text: ": " + message };
}

export class RecordInquiry {
  /** The records of producers that name no offset. They are searched only once. */
  private readonly searched = new Map<string, string | ApiError>();
  /** The records of one round share these. */
  private readonly answers = new Map<string, unknown>();
  private gaps: string[] = [];

  /** The record that the user has `asked` for comes first. */
  constructor(private readonly inquiry: Inquiry, private readonly trace: string, private readonly asked?: string) {}

  /** It also gives the rows of producers the records that a search has found. */
  async round(rows: Row[]): Promise<Stories> {
    this.answers.clear();
    this.gaps = [];
    const records = await this.choose(rows);
    for (const told of records) if (told.record) await this.askTopic(told, splitRecordId(told.record)!, rows);
    if (records.length > 0 && !(await this.inquiry.get<Me>("me")).sees_cluster) this.gaps.push("groups and queues that you may not see are left out; a user with --monitor sees all");
    return { records, gaps: [...new Set(this.gaps)] };
  }

  private async once<T>(name: string, parameters: Parameters): Promise<T | ApiError> {
    const call = withQuery(name, parameters);
    if (!this.answers.has(call)) this.answers.set(call, await this.inquiry.attempt(call));
    return this.answers.get(call) as T | ApiError;
  }

  private async choose(rows: Row[]): Promise<RecordStory[]> {
    const all = new Map<string, RecordStory>();
    const add = (name: string, told: RecordStory): void => void (all.get(name)?.producer || all.set(name, told));
    if (this.asked) add(this.asked, { record: this.asked, fates: [] });
    for (const row of rows.filter(({ span }) => span.kind === "producer" && span.topic)) {
      if (!row.record && all.size < MOST_RECORDS && !this.searched.has(row.key)) this.searched.set(row.key, await searchRecord(this.inquiry, row.span).catch((error: ApiError) => error));
      const found = this.searched.get(row.key);
      if (typeof found === "string") row.record = found;
      add(row.record || row.key, { record: row.record, producer: row, fates: found instanceof ApiError ? [failureIn("topic", row.span.topic, found)] : [] });
    }
    for (const { record, span } of rows) if (record && span.trace === this.trace) add(record, { record, fates: [] });
    if (all.size > MOST_RECORDS) this.gaps.push(`the readers of ${count(all.size - MOST_RECORDS, "record")} are left out, beyond the limit of ${MOST_RECORDS}; 'Show its trace' on a record shows those of any one`);
    return [...all.values()].slice(0, MOST_RECORDS);
  }

  private async askTopic(told: RecordStory, place: Place, rows: Row[]): Promise<void> {
    const { producer, fates } = told;
    const say = (state: string, text: string, next?: string): void => void fates.push({ kind: "topic", name: place.topic, state, text: ": " + text, next });
    const topic = await this.once<Topic>("topic", { name: place.topic });
    if (topic instanceof ApiError) return void fates.push(failureIn("topic", place.topic, topic));
    const stored = await lookAtRecord(this.inquiry, topic, place);
    if (stored instanceof ApiError) return void fates.push(failureIn("topic", place.topic, stored));
    const { state, context, timeMs } = stored;
    const isAnother = producer && context && context.trace !== producer.span.trace;
    if (state === "missing" || isAnother) return say("not_found", "it lacks this record; the topic was made anew, or the span is about another cluster");
    if (state === "aborted") return say("aborted", "the record's transaction was aborted, so readers of committed records never get it");
    if (state === "open") say("uncommitted", "an open transaction holds this record back", "sluice transaction list");
    if (state === "deleted") say("deleted", "this record is deleted");
    const follows = (row: Row): boolean => (producer ? row.producers.includes(producer) : !row.record && context?.span === row.span.parent);
    const consumers = rows.filter((row) => row.span.kind === "consumer" && (follows(row) || row.record === told.record)).map((row) => row.span);
    await this.askGroups(told, topic, { ...place, timeMs, consumers, isDeleted: state === "deleted" });
    await this.askQueues(told, topic);
  }

  private async askGroups({ fates }: RecordStory, { name, groups }: Topic, record: TracedRecord): Promise<void> {
    this.gaps.push(...leftOut(groups.length - MOST_GROUPS, "group", ` of ${name}, beyond the ${MOST_GROUPS} with the largest lag`));
    for (const { group: id } of [...groups].sort((one, other) => (other.lag ?? 1) - (one.lag ?? 1)).slice(0, MOST_GROUPS)) {
      const group = await this.once<Group>("group", { id });
      const fate = group instanceof ApiError ? group.status !== 404 && failureIn("group", id, group) : fateInGroup(record, group);
      if (fate) fates.push(fate);
    }
  }

  private async askQueues({ record, fates }: RecordStory, topic: Topic): Promise<void> {
    this.gaps.push(...leftOut(topic.queues.length - MOST_QUEUES, "queue", ` of ${topic.name}, beyond the limit of ${MOST_QUEUES}`));
    for (const { name } of topic.queues.slice(0, MOST_QUEUES)) {
      const queue = await this.once<Queue>("queue", { name });
      if (queue instanceof ApiError) {
        fates.push(failureIn("queue", name, queue));
      } else if (!queue.may_read || !topic.may_read) {
        fates.push({ kind: "queue", name, state: "hidden", text: ": its job is left out, because you may not read it" });
      } else {
        const job = await this.inquiry.attempt<Job>("job", { queue: name, id: record });
        fates.push(job instanceof ApiError ? failureIn("queue", name, job) : fateInQueue(queue, job));
      }
    }
  }
}
