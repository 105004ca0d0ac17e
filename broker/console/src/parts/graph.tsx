// Figures over time. Only this file uses uPlot. Changes are marks, and every graph can be read as a table.
import { useEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import { localText, moment } from "../format";
import { usePoll } from "../poll";
import { hrefWith, parameter } from "../route";
import type { Change, History } from "../types";
import { Table } from "./table";

const HEIGHT = 150;
const MOST_OWN_POINTS = 1_800;

type Point = [ms: number, value: number | null];

export interface Figure {
  series: string;
  title: string;
  format: (value: number) => string;
  /** The value of the page's last answer. */
  present: number | null;
}

interface PlotProps {
  figure: Figure;
  points: Point[];
  marks: number[];
}

function options(element: HTMLElement, shown: { current: PlotProps }): uPlot.Options {
  const colour = (name: string) => () => getComputedStyle(element).getPropertyValue(name);
  const axis = { stroke: colour("--quiet"), grid: { stroke: colour("--line"), width: 1 }, ticks: { show: false } };
  const drawMarks = ({ ctx, bbox, valToPos }: uPlot) => {
    ctx.fillStyle = colour("--warning")();
    for (const x of shown.current.marks.map((ms) => valToPos(ms, "x", true)).filter((x) => x >= bbox.left))
      for (let y = 0; y < bbox.height; y += 8) ctx.fillRect(Math.min(x, bbox.left + bbox.width), bbox.top + y, devicePixelRatio, 4);
  };
  return {
    width: element.clientWidth,
    height: HEIGHT,
    ms: 1,
    legend: { show: false },
    cursor: { show: false },
    scales: {
      x: { range: ({ data: [times] }) => [Math.min(times[0], times[times.length - 1] - 30_000), times[times.length - 1]] },
      y: { range: (_, __, most) => [0, Math.max(most * 1.1, 4)] },
    },
    axes: [
      { ...axis, size: 28, space: 90, values: (_, times, __, ___, step) => times.map((ms) => localText(ms).slice(11, step < 60_000 ? 19 : 16)) },
      { ...axis, size: 72, values: (_, values) => values.map(shown.current.figure.format) },
    ],
    series: [{}, { stroke: colour("--accent"), fill: colour("--area"), width: 2, points: { show: (plot) => plot.data[0].length < 3 } }],
    hooks: { draw: [drawMarks] },
  };
}

function Plot(props: PlotProps) {
  const { figure, points } = props;
  const element = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | null>(null);
  const shown = useRef(props);
  const [showsTable, setShowsTable] = useState(false);
  shown.current = props;
  useEffect(() => {
    const box = element.current!;
    const made = (plot.current = new uPlot(options(box, shown), [[], []], box));
    const sizes = new ResizeObserver(() => made.setSize({ width: box.clientWidth, height: HEIGHT }));
    sizes.observe(box);
    const scheme = matchMedia("(prefers-color-scheme: dark)");
    scheme.onchange = () => made.redraw();
    return () => {
      scheme.onchange = null;
      sizes.disconnect();
      made.destroy();
    };
  }, []);
  useEffect(() => plot.current?.setData([points.map(([ms]) => ms), points.map(([, value]) => value)]));
  return (
    <figure>
      <figcaption>{figure.title}</figcaption>
      <div ref={element} class="plot" role="img" aria-label={`${figure.title}: ${figure.present === null ? "unknown" : figure.format(figure.present)} at present`} />
      <details onToggle={(event) => setShowsTable(event.currentTarget.open)}>
        <summary>As a table</summary>
        {showsTable && (
          <Table label={figure.title} most={20} rows={[...points].reverse()} columns={[
            { name: "Time", cell: ([ms]) => moment(ms) },
            { name: figure.title, figure: true, cell: ([, value]) => (value === null ? "not recorded" : figure.format(value)) },
          ]} />
        )}
      </details>
    </figure>
  );
}

/** `of` is as in the call `history`. The page adds its own values, from its answer of `timeMs`. */
export function Graphs({ of, figures, timeMs, changes = [] }: { of: string; figures: Figure[]; timeMs: number; changes?: Change[] }) {
  const span = parameter("span") ?? "1h";
  const history = usePoll<History>("history", { of, span }, { everyMs: 60_000 }).data;
  const own = useRef<[ms: number, values: (number | null)[] | null][]>([]).current;
  const lastMs = own.at(-1)?.[0] ?? timeMs - 1;
  if (timeMs > lastMs) {
    // After a pause, the broker's history is more complete than the page's own.
    if (timeMs - lastMs > 60_000) own.length = 0;
    else if (timeMs - lastMs > 10_000) own.push([lastMs + 1, null]);
    own.push([timeMs, figures.map((figure) => figure.present)]);
    own.splice(0, own.length - MOST_OWN_POINTS);
  }
  const pointsOf = (figure: Figure, nth: number): Point[] => {
    const earlier = (history?.series[figure.series] ?? []).map((value, step): Point => [history!.from_ms + step * history!.step_ms, value]);
    const points = [...earlier.filter(([ms]) => ms < own[0][0]), ...own.map(([ms, values]): Point => [ms, values && values[nth]])];
    return points.slice(points.findIndex(([, value]) => value !== null));
  };
  const spanLink = (value: string, name: string) => (span === value ? <strong>{name}</strong> : <a href={hrefWith({ span: value })}>{name}</a>);
  return (
    <section>
      <div class="heading">
        <h2>Over time</h2>
        <div class="actions">{changes.length > 0 && <span class="quiet">Dashed lines are changes.</span>} {spanLink("1h", "Last hour")} {spanLink("1d", "Last day")}</div>
      </div>
      <div class="graphs">
        {figures.map((figure, nth) => <Plot figure={figure} points={pointsOf(figure, nth)} marks={changes.map((change) => change.time_ms)} />)}
      </div>
    </section>
  );
}
