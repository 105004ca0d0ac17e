// Figures over time, from the broker's history and the page's own answers. Related changes are marks.
import { useRef } from "preact/hooks";
import { count, moment, visible } from "../format";
import { usePoll } from "../poll";
import { type Related, isRelated } from "../related";
import { hrefWith, parameter } from "../route";
import type { History } from "../types";
import { useChanges } from "./change_list";
import { Menu } from "./menu";
import { type Figure, Plot, type Point } from "./plot";

const MOST_OWN_POINTS = 1_800;
const MOST_NAMED_MARKS = 3;
const SHORTEST_AXIS_MS = 30_000;
const SPANS = [
  { name: "5m", label: "Last 5 minutes", ms: 300_000 },
  { name: "1h", label: "Last hour", ms: 3_600_000 },
  { name: "1d", label: "Last day", ms: 86_400_000 },
];

const recorded = (history: History | undefined, { series }: Figure): Point[] =>
  history?.series[series]?.map((value, step) => [history.from_ms + step * history.step_ms, value]) ?? [];

/** The broker takes fine values only while records flow. Those of whole minutes fill the gaps. */
function joined(fine: Point[], coarse: Point[]): Point[] {
  const known = fine.filter(([, value]) => value !== null);
  return [...known, ...coarse.filter(([ms]) => known.every(([other]) => Math.abs(other - ms) > 10_000))].sort(([one], [other]) => one - other);
}

function useOwnValues(figures: Figure[], timeMs: number) {
  const own = useRef<[ms: number, values: (number | null)[] | null][]>([]).current;
  const lastMs = own.at(-1)?.[0] ?? timeMs - 1;
  if (timeMs > lastMs) {
    // After a pause, the broker's history is more complete than the page's own.
    if (timeMs - lastMs > 60_000) own.length = 0;
    else if (timeMs - lastMs > 10_000) own.push([lastMs + 1, null]);
    own.push([timeMs, figures.map((figure) => figure.present)]);
    own.splice(0, own.length - MOST_OWN_POINTS);
  }
  return own;
}

/** `of` is as in the call `history`. The page adds its own values, from its answer of `timeMs`. */
export function Graphs({ of, figures, timeMs, related = {} }: { of: string; figures: Figure[]; timeMs: number; related?: Related }) {
  const span = SPANS.find(({ name }) => name === parameter("span")) ?? SPANS[0];
  const isFine = span === SPANS[0];
  const own = useOwnValues(figures, timeMs);
  const coarse = usePoll<History>("history", { of, span: isFine ? "1h" : span.name }, { everyMs: 60_000 }).data;
  const fine = usePoll<History>("history", { of, span: "5m" }, { everyMs: 60_000, when: isFine }).data;
  const lines = figures.map((figure, nth) => {
    const earlier = joined(isFine ? recorded(fine, figure) : [], recorded(coarse, figure)).filter(([ms]) => ms < own[0][0]);
    const points = [...earlier, ...own.map(([ms, values]): Point => [ms, values && values[nth]])].filter(([ms]) => ms >= timeMs - span.ms);
    return points.slice(points.findIndex(([, value]) => value !== null));
  });
  const fromMs = Math.min(timeMs - SHORTEST_AXIS_MS, ...lines.map(([[ms]]) => ms));
  const changes = useChanges({ limit: 200 }).data?.items.filter((change) => change.time_ms >= fromMs && isRelated(change, related)) ?? [];
  return (
    <section>
      <div class="heading">
        <h2>Over time</h2>
        <Menu label={span.label} items={SPANS.map((one) => ({ label: one.label, checked: one === span, onChoose: () => (location.hash = hrefWith({ span: one.name })) }))} />
      </div>
      <div class="graphs">
        {figures.map((figure, nth) => <Plot figure={figure} points={lines[nth]} fromMs={fromMs} marks={changes.map((change) => change.time_ms)} />)}
      </div>
      {changes.length > 0 && (
        <ul class="marks" aria-label="Marked changes">
          {changes.slice(0, MOST_NAMED_MARKS).map((change) => <li>{moment(change.time_ms)} {visible(change.summary, 200)}</li>)}
          {changes.length > MOST_NAMED_MARKS && <li>{count(changes.length - MOST_NAMED_MARKS, "earlier change")}</li>}
        </ul>
      )}
    </section>
  );
}
