// Arranges the spans of a trace, and of the traces that link to it, as the rows of a waterfall. Pure.
//
// Invariants: each span has one row, also if it was stored twice or if its parents form a loop. No time is shifted.
// The command line has the same rules, and tests/client/cli/traces.json checks both.
import { compare } from "./names";
import { type Span, msOf } from "./span";

/** JavaScript's spans begin at whole milliseconds. */
const ROUNDING_NS = 1_000_000n;

export type Mark = "linked" | "parent_missing" | "parent_loop" | "before_parent";

export interface Row {
  /** The ids of its trace and its span. */
  key: string;
  span: Span;
  parent?: Row;
  depth: number;
  /** So many of the next rows lie below this one. */
  below: number;
  marks: Mark[];
  /** The record that the span has published or processed. */
  record: string;
  /** Only consumers have the rest. Their parent, links and record name the producers. */
  producers: Row[];
  waitedMs?: number;
  attempt?: number;
}

const byStart = (one: Span, other: Span): number => compare(one.startNs, other.startNs) || compare(one.id, other.id);

export function grouped<Key, Item>(items: Iterable<Item>, keyOf: (item: Item) => Key): Map<Key, Item[]> {
  const groups = new Map<Key, Item[]>();
  for (const item of items) {
    const key = keyOf(item);
    groups.get(key)?.push(item) ?? groups.set(key, [item]);
  }
  return groups;
}

/** The earliest span of each loop loses its parent. */
function cutLoops(rows: Iterable<Row>): void {
  const reachedFrom = new Map<Row, Row>();
  for (const first of rows) {
    let at: Row | undefined = first;
    for (; at && !reachedFrom.has(at); at = at.parent) reachedFrom.set(at, first);
    if (!at || reachedFrom.get(at) !== first) continue;
    let earliest = at;
    for (let next = at.parent!; next !== at; next = next.parent!) if (byStart(next.span, earliest.span) < 0) earliest = next;
    earliest.parent = undefined;
  }
}

function mark(trace: string, rows: Map<string, Row>): void {
  for (const { span, parent, marks } of rows.values()) {
    if (parent && span.startNs + ROUNDING_NS <= parent.span.startNs) marks.push("before_parent");
    if (!parent && span.trace !== trace) marks.push("linked");
    if (!parent && span.parent) {
      if (rows.has(span.trace + span.parent)) marks.push("parent_loop");
      else if (!span.trace.startsWith(span.parent)) marks.push("parent_missing"); // a gateway begins a trace with such a parent
    }
  }
}

/** Another trace goes below the first span of this trace that it names. */
function attachLinkedTraces(trace: string, rows: Map<string, Row>): void {
  const named = new Map<string, Row | undefined>();
  for (const { span } of rows.values())
    for (const link of span.links) if (span.trace !== trace && link.trace === trace) named.set(span.trace, named.get(span.trace) ?? rows.get(trace + link.span));
  for (const row of rows.values()) row.parent ??= named.get(row.span.trace);
}

/** A trace can be 10,000 spans deep, so nothing recurses. */
function inOrder(rows: Iterable<Row>): Row[] {
  const children = grouped([...rows].reverse(), (row) => row.parent);
  const ordered: Row[] = [];
  for (const stack = children.get(undefined) ?? []; stack.length > 0; ) {
    const row = stack.pop()!;
    row.depth = row.parent ? row.parent.depth + 1 : 0;
    ordered.push(row);
    for (const child of children.get(row) ?? []) stack.push(child);
  }
  for (const row of [...ordered].reverse()) if (row.parent) row.parent.below += row.below + 1;
  return ordered;
}

function findProducers(rows: Row[]): void {
  const producers = new Map<string, Row>(); // by their ids, and by their record
  for (const row of rows.filter(({ span }) => span.kind === "producer").reverse()) producers.set(row.key, row).set(row.record || row.key, row);
  for (const row of rows.filter(({ span }) => span.kind === "consumer")) {
    const { span, record } = row;
    // A program without spans may have passed the parent's context on to another topic.
    const parent = producers.get(span.trace + span.parent);
    const named = [producers.get(record), record && parent?.record ? undefined : parent, ...span.links.map((link) => producers.get(link.trace + link.span))];
    row.producers = [...new Set(named)].filter((one) => one !== undefined);
    if (row.producers.length > 0) row.waitedMs = Math.max(msOf(span.startNs - row.producers[0].span.endNs), 0);
  }
}

/** Spans are attempts if they have the same record, service, group and name. */
function numberAttempts(rows: Row[]): void {
  const consumers = rows.filter((row) => row.span.kind === "consumer" && (row.record || row.producers.length > 0));
  const repeats = grouped(consumers, ({ span, record, producers }) => JSON.stringify([record || producers[0].key, span.service, span.group, span.name]));
  for (const attempts of repeats.values())
    if (attempts.length > 1) attempts.sort((one, other) => compare(one.span.startNs, other.span.startNs)).forEach((row, nth) => (row.attempt = nth + 1));
}

/** Children follow their parent, the earliest first. */
export function traceRows(trace: string, spans: Span[]): Row[] {
  const rows = new Map<string, Row>();
  for (const span of [...spans].sort(byStart)) {
    const key = span.trace + span.id;
    const record = span.kind === "producer" || span.kind === "consumer" ? span.record : "";
    if (!rows.has(key)) rows.set(key, { key, span, record, depth: 0, below: 0, marks: [], producers: [] });
  }
  for (const row of rows.values()) row.parent = rows.get(row.span.trace + row.span.parent);
  cutLoops(rows.values());
  mark(trace, rows);
  attachLinkedTraces(trace, rows);
  const ordered = inOrder(rows.values());
  findProducers(ordered);
  numberAttempts(ordered);
  return ordered;
}
