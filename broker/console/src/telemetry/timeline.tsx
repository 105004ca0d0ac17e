// The axis of time of a waterfall, the bars on it, and the map of a long trace.
import { useMemo } from "preact/hooks";
import { visible } from "../format";
import type { Hues } from "./parts";
import { spanTime } from "./period";
import { msOf, tookMs } from "./span";
import { type Mark, type Row, grouped } from "./trace_tree";

const MAP_WIDTH = 1_000;
const MAP_HEIGHT = 48;

/** The short words of each mark, and its explanation. */
export const MARKS: Record<Mark, [string, string]> = {
  linked: ["linked", "It begins another trace, which links to this one."],
  parent_missing: ["no parent", "Its parent is missing."],
  parent_loop: ["loop", "Its parents form a loop."],
  before_parent: ["clock", "It starts before its parent, so a clock may be wrong."],
};

export interface Extent {
  startNs: bigint;
  ms: number;
}

/** A consumer's poll may have begun long before the trace that it links to. So only the trace's own spans give the start. */
export function extentOf(rows: Row[], trace: string): Extent {
  let startNs = rows[0]?.span.startNs ?? 0n;
  for (const { span, depth } of rows) if ((span.trace === trace || depth === 0) && span.startNs < startNs) startNs = span.startNs;
  return { startNs, ms: rows.reduce((most, { span }) => Math.max(most, msOf(span.startNs - startNs) + tookMs(span)), 0) };
}

export const shareAt = (ns: bigint, { startNs, ms }: Extent): number => Math.min(Math.max(msOf(ns - startNs) / (ms || 1), 0), 1);
export const percent = (share: number): string => `${(share * 100).toFixed(3)}%`;

/** The share between two ticks. They stand at round times. */
export function tickShare({ ms }: Extent): number {
  const unit = [86_400_000, 3_600_000, 60_000].find((length) => ms >= 10 * length) ?? 1;
  const power = 10 ** Math.floor(Math.log10(ms / unit / 5)) * unit;
  return [1, 2, 5, 10].map((factor) => (factor * power) / ms).find((share) => share >= 0.18) ?? 1;
}

export function Axis({ extent }: { extent: Extent }) {
  const ticks = [0, 1, 2, 3, 4, 5].map((nth) => nth * tickShare(extent)).filter((share) => share < 0.88);
  return <div class="track">{ticks.map((share) => <span style={{ left: percent(share) }}>{spanTime(Math.round(share * extent.ms * 1e6) / 1e6)}</span>)}</div>;
}

/** The text stands on the side with more room, or on the bar. */
export function Bar({ row: { span, record, producers, waitedMs }, extent }: { row: Row; extent: Extent }) {
  const from = shareAt(span.startNs, extent);
  const to = Math.max(shareAt(span.endNs, extent), from);
  const waitedFrom = waitedMs ? shareAt(producers[0].span.endNs, extent) : from;
  const remarks = [producers.length === 0 && record, waitedMs !== undefined && `waited ${spanTime(waitedMs)} in the topic`, span.failure].filter(Boolean).join(" · ");
  const side = Math.max(from, 1 - to) < 0.25 ? "on" : from > 1 - to ? "before" : "after";
  const [left, right] = { on: [from, to], before: [0, from], after: [to, 1] }[side];
  return (
    <div class="track">
      {waitedFrom < from && <span class="wait" style={{ left: percent(waitedFrom), width: percent(from - waitedFrom) }} />}
      <span class="bar" style={{ left: percent(from), width: percent(to - from) }} />
      <span class={"remark " + side} style={{ left: percent(left), right: percent(1 - right) }}>
        <b>{spanTime(tookMs(span))}</b>{remarks && <span>{visible(remarks, 300)}</span>}
      </span>
    </div>
  );
}

interface MapProps {
  /** A row that is no span is undefined. */
  rows: (Row | undefined)[];
  extent: Extent;
  hues: Hues;
  /** The shares of all rows that lie above the screen, and on it. */
  above: number;
  inSight: number;
  onPoint: (share: number) => void;
}

/** All rows in a small picture, with one path for each colour. */
export function TraceMap({ rows, extent, hues, above, inSight, onPoint }: MapProps) {
  const paths = useMemo(() => {
    const strokes = rows.flatMap((row, nth) => {
      if (!row) return [];
      const [from, to] = [row.span.startNs, row.span.endNs].map((ns) => Math.round(shareAt(ns, extent) * MAP_WIDTH));
      return { colour: row.span.failed ? "problem" : hues(row.span.service), path: `M${from} ${Math.round((nth / rows.length) * MAP_HEIGHT)}h${Math.max(to - from, 2)}` };
    });
    // Errors are drawn last.
    return [...grouped(strokes, ({ colour }) => colour)].sort(([one], [other]) => one.localeCompare(other)).map(([colour, own]) => <path class={colour} d={[...new Set(own.map(({ path }) => path))].join("")} />);
  }, [rows, extent]);
  const point = (event: PointerEvent): void => {
    const { top, height } = (event.currentTarget as Element).getBoundingClientRect();
    if (event.buttons === 1) onPoint((event.clientY - top) / height);
  };
  return (
    <svg class="map" aria-hidden="true" viewBox={`0 0 ${MAP_WIDTH} ${MAP_HEIGHT}`} preserveAspectRatio="none" onPointerDown={point} onPointerMove={point}>
      <rect width={MAP_WIDTH} y={above * MAP_HEIGHT - 2} height={Math.min(inSight, 1 - above) * MAP_HEIGHT + 4} />
      {paths}
    </svg>
  );
}
