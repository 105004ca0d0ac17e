// One graph. Only this file uses uPlot. The pointer reads single values, and every graph can be read as a table.
import { useEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import { localText, moment, size } from "../format";
import { Table } from "./table";

const HEIGHT = 150;
const STEPS_OF_BYTES = Array.from({ length: 50 }, (_, power) => 2 ** power);

export type Point = [ms: number, value: number | null];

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
  fromMs: number;
  marks: number[];
}

function options(element: HTMLElement, shown: { current: PlotProps }, onPoint: (nth: number | null) => void): uPlot.Options {
  const colour = (name: string) => () => getComputedStyle(element).getPropertyValue(name);
  const axis = { font: "11px system-ui, sans-serif", stroke: colour("--quiet"), grid: { stroke: colour("--line"), width: 1 }, ticks: { show: false } };
  const drawMarks = ({ ctx, bbox, valToPos }: uPlot) => {
    const px = devicePixelRatio;
    ctx.save();
    ctx.fillStyle = colour("--warning")();
    for (const ms of shown.current.marks) {
      const x = Math.round(Math.min(valToPos(ms, "x", true), bbox.left + bbox.width));
      ctx.globalAlpha = 1;
      ctx.fill(new Path2D(`M${x + px / 2} ${bbox.top}l${-4 * px} ${-6 * px}h${8 * px}z`));
      ctx.globalAlpha = 0.35;
      ctx.fillRect(x, bbox.top, px, bbox.height);
    }
    ctx.restore();
  };
  return {
    width: element.clientWidth,
    height: HEIGHT,
    ms: 1,
    legend: { show: false },
    cursor: { y: false, drag: { x: false, y: false } },
    scales: {
      x: { range: ({ data: [times] }) => [shown.current.fromMs, times[times.length - 1]] },
      y: { range: (_, __, most) => [0, Math.max(most * 1.1, 4)] },
    },
    axes: [
      { ...axis, grid: { show: false }, size: 24, space: 90, values: (_, times, __, ___, step) => times.map((ms) => localText(ms).slice(11, step < 60_000 ? 19 : 16)) },
      {
        ...axis,
        ...(shown.current.figure.format === size && { incrs: STEPS_OF_BYTES }),
        space: 24,
        size: (_, labels) => 14 + 7 * Math.max(6, ...(labels ?? []).map((label) => label.length)),
        values: (_, values) => values.map(shown.current.figure.format),
      },
    ],
    series: [{}, { stroke: colour("--accent"), fill: colour("--area"), width: 1.5, points: { show: (plot) => plot.data[0].length < 3 } }],
    hooks: { draw: [drawMarks], setCursor: [({ cursor }) => onPoint(cursor.idx ?? null)] },
  };
}

export function Plot(props: PlotProps) {
  const { figure, points } = props;
  const element = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | null>(null);
  const shown = useRef(props);
  const [showsTable, setShowsTable] = useState(false);
  const [pointed, setPointed] = useState<number | null>(null);
  shown.current = props;
  useEffect(() => {
    const box = element.current!;
    const made = (plot.current = new uPlot(options(box, shown, setPointed), [[], []], box));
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
  useEffect(() => plot.current?.setData([points.map(([ms]) => ms), points.map(([, value]) => value)]), [points]);
  const [pointedMs, value] = points[pointed ?? -1] ?? [null, figure.present];
  return (
    <figure>
      <figcaption>
        {figure.title}
        <span class="figure"><span class="quiet">{pointedMs !== null && moment(pointedMs)}</span> <strong>{value === null ? "-" : figure.format(value)}</strong></span>
      </figcaption>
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
