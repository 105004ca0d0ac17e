// Finds the newest lines of some services, and keeps them the newest while the page follows.
//
// A live view for each service would take all of the browser's six connections. So following asks for the list of topics,
// and searches those that have grown, back to their last known record.
import { ApiError, wrongInput } from "../api";
import { count } from "../format";
import { MINUTE_MS, type Period, parsePeriod } from "../times";
import type { Me, StoredRecord, Topic, TopicSums, Topics } from "../types";
import { type Inquiry } from "./inquiry";
import { LEVELS, type Line, type LineFilter, SEVERITIES, byArrival, linesOf, newestFirst, parsePlace, placeText } from "./log_line";
import { LOG_TOPICS, SPAN_DIGITS, TRACE_DIGITS, recordId, serviceLabel, wholeId, withoutHash } from "./names";
import { leftOut, orLastHour, parseCount, reachText } from "./period";
import { BackReader, Effort, SPENT, allOf, retentionGap, valueHas } from "./reading";
import { findTraceIfAllowed, parseTraceId } from "./trace_search";

export const MOST_LINES = 2_000;
const USUAL_LINES = 200;
const MOST_KEPT_BYTES = 32 * 2 ** 20;
const MOST_SERVICES = 500;
const FOLLOW_EVERY_MS = 1_000;

export const LOG_FILTERS = ["service", "level", "grep", "ignore_case", "since", "until", "version", "instance", "trace", "span", "count", "before"] as const;
export type LogFilter = Partial<Record<(typeof LOG_FILTERS)[number], string>>;

export const servicesIn = (text = ""): string[] => [...new Set(text.split(/[\s,]+/).filter(Boolean).map(serviceLabel))].slice(0, MOST_SERVICES);

export interface FoundLines {
  lines: Line[];
  /** All that have logs. */
  services: string[];
  isSearching: boolean;
  reach: string;
  /** A limit has cut the result at this time of arrival. */
  cutMs?: number;
  /** The place of the oldest line. */
  before?: string;
  gaps: string[];
}

/** What the search has seen of a topic. */
interface Source {
  sums: TopicSums;
  mayRead: boolean;
  /** For each partition. */
  lastOffsets: number[];
}

interface Reading {
  source: Source;
  reader: BackReader;
  /** The last offsets of earlier rounds. */
  known: number[];
}

function lineFilterOf({ service, level, grep, ignore_case, version, instance, trace, span }: LogFilter): LineFilter {
  const severity = SEVERITIES.get(level?.toLowerCase() ?? "");
  if (level && !severity) throw wrongInput(`the levels are ${LEVELS.join(", ")}, not '${level}'`);
  if (span && !wholeId(span, SPAN_DIGITS)) throw wrongInput(`'${span}' is no id of a span, which has up to 16 hexadecimal digits`);
  return { services: servicesIn(service), severity, grep, version, instance, ignoreCase: ignore_case === "true", trace: trace && parseTraceId(trace), span: span && wholeId(span, SPAN_DIGITS) };
}

/**
 * The part of a text that a matching record must have as bytes. A record has no text for the numbers, booleans and brackets of
 * its attributes, or for the `=` behind their keys.
 */
function storedPartOf(grep = ""): string | undefined {
  const words = grep.split(/\\u?\w{0,4}|[=",:[\]{}\ufffd]/).filter((part) => !/^[-+.\de]*$/i.test(part) && !"true|false|null|nan|-infinity".includes(part.toLowerCase()));
  return words.sort((one, other) => other.length - one.length)[0]?.match(/^.{1,200}/su)?.[0];
}

export class LogSearch {
  private readonly filter: LineFilter;
  private readonly wanted: number;
  private period: Period;
  private chosen: string[];
  private services: string[] = [];
  private readonly sources = new Map<string, Source>();
  /** By their arrival. */
  private lines: Line[] = [];
  private isFull = false;
  private spentAtMs?: number;
  private unreadable = 0;
  private readonly gaps = new Set<string>();

  constructor(private readonly inquiry: Inquiry, private readonly given: LogFilter, private readonly show: (found: FoundLines) => void) {
    this.filter = lineFilterOf(given);
    this.wanted = parseCount(given.count, USUAL_LINES, MOST_LINES);
    this.period = parsePeriod(given.since, given.until);
    this.chosen = servicesIn(given.service);
    const before = parsePlace(given.before);
    if (before.arrivalMs === this.period.untilMs) this.filter.before = before;
  }

  async run(follows: () => boolean): Promise<void> {
    if (this.filter.trace) await this.narrowToTrace(this.filter.trace, follows());
    if (!this.given.service && !(await this.inquiry.get<Me>("me")).sees_cluster) this.gaps.add("services whose logs you may not see are left out");
    const topics: Topic[] = [];
    await this.read(await this.news(topics), true);
    if (!this.given.service && this.sources.size < this.services.length) this.gaps.add(`only the services with spans are searched: ${this.chosen.sort().join(", ")}; with Since all are`);
    for (const topic of topics) for (const gap of await retentionGap(this.inquiry, topic, this.cutMs ?? this.period.sinceMs)) this.gaps.add(gap);
    // The list lacks a topic that the user may not see. A search says which right is missing.
    for (const service of this.missing) await this.demand(LOG_TOPICS + service);
    for (this.tell(); this.period.untilMs === undefined; ) {
      await this.inquiry.pause(FOLLOW_EVERY_MS);
      // The advice on how to begin gives way to the first lines.
      const readings = follows() || (topics.length === 0 && this.lines.length === 0) ? await this.news([]) : [];
      await this.read(readings, false);
      if (readings.length > 0) this.tell();
    }
  }

  private get missing(): string[] {
    return servicesIn(this.given.service).filter((service) => !this.services.includes(service) && !this.services.includes(withoutHash(service)));
  }

  private get cutMs(): number | undefined {
    return this.isFull ? this.lines[0].arrivalMs : this.spentAtMs;
  }

  private async demand(topic: string): Promise<void> {
    const answer = await this.inquiry.answer("records", { topic, to: 0 });
    if (answer instanceof ApiError && answer.status !== 404) throw answer;
  }

  /** Names, times and following go before what the spans say, because a service may write lines and no spans. */
  private async narrowToTrace(trace: string, follows: boolean): Promise<void> {
    const { spans, services, firstMs, lastMs } = await findTraceIfAllowed(this.inquiry, trace, !this.filter.span);
    this.filter.linked = [...new Set(spans.map((span) => span.trace))].filter((other) => other !== trace);
    if (this.given.since) return;
    if (services.size === 0) {
      this.gaps.add("the trace has no spans that you can read, so one hour is searched; Since changes that");
      this.period = orLastHour(this.period);
      return;
    }
    this.period.sinceMs = Math.min(Math.max(firstMs - MINUTE_MS, 0), this.period.untilMs ?? Infinity);
    if (this.chosen.length > 0 || follows) return;
    this.chosen = [...services];
    if (lastMs + 5 * MINUTE_MS < Date.now()) this.period.untilMs ??= lastMs + 5 * MINUTE_MS;
  }

  /** Begins to read the topics that are new or have grown. `joined` gets the new ones. */
  private async news(joined: Topic[]): Promise<Reading[]> {
    const list = await this.inquiry.get<Topics>("topics", { find: LOG_TOPICS, sort: "age", limit: MOST_SERVICES });
    if (list.total > MOST_SERVICES) this.gaps.add(`only the ${MOST_SERVICES} services with the newest lines were read`);
    const all = list.items.filter(({ name }) => name.startsWith(LOG_TOPICS));
    this.services = all.map(({ name }) => name.slice(LOG_TOPICS.length)).sort();
    const readings: Reading[] = [];
    const labels = this.chosen.flatMap((label) => [label, withoutHash(label)]);
    for (const sums of all.filter(({ name }) => labels.length === 0 || labels.includes(name.slice(LOG_TOPICS.length)))) {
      const known = this.sources.get(sums.id);
      if (known && known.sums.newest_ms === sums.newest_ms && known.sums.records === sums.records) continue;
      const source = known ?? (await this.join(sums, joined));
      const sinceMs = Math.max(known?.sums.newest_ms ?? 0, this.period.sinceMs ?? 0);
      source.sums = sums;
      if (source.mayRead) readings.push(...this.readersOf(sums.name, sinceMs).map((reader) => ({ source, reader, known: [...source.lastOffsets] })));
    }
    return readings;
  }

  private async join(sums: TopicSums, joined: Topic[]): Promise<Source> {
    const topic = await this.inquiry.answer<Topic>("topic", { name: sums.name });
    const mayRead = !(topic instanceof ApiError) && topic.may_read;
    if (mayRead) joined.push(topic);
    else if (this.filter.services.includes(sums.name.slice(LOG_TOPICS.length))) await this.demand(sums.name);
    else this.gaps.add(`the topic ${sums.name} is left out: ${topic instanceof ApiError ? topic.message : "you may not read it"}`);
    const source = { sums, mayRead, lastOffsets: [] };
    this.sources.set(sums.id, source);
    return source;
  }

  /** The broker chooses the records that may have a match, and the browser the lines in them. */
  private readersOf(topic: string, sinceMs: number): BackReader[] {
    const { severity, grep, ignoreCase, version, instance, trace, linked = [] } = this.filter;
    const where = allOf(severity !== undefined && `header.level >= ${severity}`, version && valueHas(version), instance && valueHas(instance.replace(/:\d+$/, "")));
    const [asked, period] = [{ topic, where, whole: true }, { ...this.period, sinceMs }];
    // A text may be the id of a trace, which a record has as bytes.
    const id = trace || (wholeId(grep ?? "", TRACE_DIGITS) === grep && grep);
    return [
      ...(id ? [id, ...linked] : []).map((one) => new BackReader(this.inquiry, asked, period, one)),
      ...(trace ? [] : [new BackReader(this.inquiry, { ...asked, text: storedPartOf(grep), ignore_case: ignoreCase }, period)]),
    ];
  }

  /** The topic that has got least far back is next, so that the lines of all services end at the same time. */
  private async read(readings: Reading[], showsProgress: boolean): Promise<void> {
    for (const [effort, taken] = [new Effort(), new Set<string>()]; ; ) {
      const [next] = readings.filter(({ reader }) => !reader.isDone).sort((one, other) => other.reader.reachedMs - one.reader.reachedMs || 0);
      if (!next || (this.isFull && next.reader.reachedMs <= this.lines[0].arrivalMs)) return;
      if (effort.isSpent) {
        this.spentAtMs = Math.min(next.reader.reachedMs, Date.now());
        return void this.gaps.add(SPENT + "; choose fewer services or a shorter time");
      }
      if (showsProgress) this.tell(next.reader.reachedMs);
      const records = await next.reader.step(effort).catch((error: ApiError) => {
        if (error.status !== 404 && error.status !== 409) throw error;
        next.reader.isDone = true; // somebody has deleted the topic
        return [];
      });
      for (const record of records) {
        if (record.offset > (next.known[record.partition] ?? -1) && !taken.has(recordId(record))) this.take(next.source, record);
        taken.add(recordId(record));
      }
      this.trim();
    }
  }

  private take({ lastOffsets }: Source, record: StoredRecord): void {
    lastOffsets[record.partition] = Math.max(lastOffsets[record.partition] ?? -1, record.offset);
    if (this.isFull && record.timestamp_ms < this.lines[0].arrivalMs) return;
    const lines = linesOf(record, this.filter, this.wanted + 1);
    if (!lines) this.unreadable++;
    else if (this.lines.push(...lines) > 2 * MOST_LINES) this.trim();
  }

  private trim(): void {
    let first = this.lines.sort(byArrival).length;
    for (let bytes = 0; first > 0 && this.lines.length - first < this.wanted && bytes < MOST_KEPT_BYTES; ) bytes += this.lines[--first].encoded.bytes.length;
    this.isFull ||= first > 0;
    this.lines = this.lines.slice(first);
  }

  /** With `searchingAtMs`, more is to come. */
  private tell(searchingAtMs?: number): void {
    const { lines, services, cutMs } = this;
    const limit = lines.length < this.wanted ? "32 MiB" : count(this.wanted, "line");
    const isSearching = searchingAtMs !== undefined;
    const amount = isSearching ? "Searching…" : this.isFull ? `The limit of ${limit} has cut the result.` : count(lines.length, "line") + ".";
    const reach = searchingAtMs === Infinity ? "" : reachText({ ...this.period, sinceMs: searchingAtMs ?? cutMs ?? this.period.sinceMs });
    this.show({
      services, cutMs, isSearching,
      before: this.isFull ? placeText(lines[0]) : undefined,
      lines: newestFirst(lines),
      reach: `${amount} ${reach}`,
      gaps: [...this.gaps, ...this.missing.map((service) => `the service ${service} has no logs`), ...leftOut(this.unreadable, "record", " in an unknown form")],
    });
  }
}
