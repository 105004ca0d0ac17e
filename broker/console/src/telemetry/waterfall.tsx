// The spans of a trace on an axis of time. Only the rows in sight exist, so 10,000 spans scroll like 50.
// The address has the chosen span and the one that is zoomed to.
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { number } from "../format";
import { hrefWith, parameter, replaceRoute } from "../route";
import { huesOf } from "./parts";
import { SpanDetails } from "./span_details";
import { Axis, TraceMap, extentOf, percent, tickShare } from "./timeline";
import type { TraceStory } from "./trace_story";
import type { Row } from "./trace_tree";
import { FateRow, SpanRow, entriesOf } from "./waterfall_rows";

const ROW_PX = 30;
const SPARE_ROWS = 15;
const LEAST_ROWS_OF_A_MAP = 30;

export function Waterfall({ story: { trace, rows: all, stories } }: { story: TraceStory }) {
  const [folded, setFolded] = useState(new Set<string>());
  const [text, setText] = useState("");
  const [top, setTop] = useState(0);
  const tree = useRef<HTMLDivElement>(null);

  const idOf = ({ span, key }: Row): string => (span.trace === trace ? span.id : key);
  const [chosen, zoomed] = [parameter("span"), parameter("zoom")].map((id) => (id ? all.find((row) => idOf(row) === id) : undefined));
  const rows = useMemo(() => (zoomed ? all.slice(all.indexOf(zoomed)).slice(0, zoomed.below + 1) : all), [all, zoomed]);
  const whole = useMemo(() => extentOf(all, trace), [all]);
  const extent = useMemo(() => extentOf(rows, trace), [rows]);
  const hues = useMemo(() => huesOf(all.map(({ span }) => span.service)), [all]);
  const entries = useMemo(() => entriesOf(rows, folded, stories?.records ?? []), [rows, folded, stories]);
  const mapped = useMemo(() => entries.map(({ row, fate }) => (fate ? undefined : row)), [entries]);
  const matches = useMemo(() => new Set(text ? rows.filter(({ span, record }) => `${span.service} ${span.name} ${span.id} ${record}`.toLowerCase().includes(text.toLowerCase())) : []), [rows, text]);
  const place = chosen ? mapped.indexOf(chosen) : -1;

  const inSight = (tree.current?.clientHeight ?? innerHeight) / ROW_PX - 1;
  const scrollTo = (row: number): void => {
    tree.current!.scrollTop = row * ROW_PX;
    setTop(Math.floor(tree.current!.scrollTop / ROW_PX));
  };
  useLayoutEffect(() => {
    const [above, height] = [tree.current!.scrollTop / ROW_PX, tree.current!.clientHeight / ROW_PX - 1];
    scrollTo(place >= 0 && (place < above || place + 1 > above + height) ? place - Math.floor(height / 2) : above);
  }, [chosen?.key, zoomed?.key, place < 0]);

  const choose = (row?: Row): void => {
    if (!row) return;
    const rest = new Set(folded);
    for (let above = row.parent; above; above = above.parent) rest.delete(above.key);
    if (rest.size < folded.size) setFolded(rest);
    replaceRoute(hrefWith({ span: idOf(row) }));
  };
  const close = (): void => (replaceRoute(hrefWith({ span: null })), tree.current!.focus());
  const chooseNext = (fits: (row: Row) => boolean): void => choose(rows.slice(chosen ? rows.indexOf(chosen) + 1 : 0).find(fits) ?? rows.find(fits));
  const toggle = ({ key }: Row): void => setFolded(new Set(folded.has(key) ? [...folded].filter((one) => one !== key) : [...folded, key]));
  const foldable = useMemo(() => rows.filter((row) => row.below > 0 && row !== rows[0]).map(({ key }) => key), [rows]);
  const onKeyDown = (event: KeyboardEvent): void => {
    const moves: Record<string, () => void> = {
      ArrowDown: () => choose(mapped.slice(place + 1).find(Boolean)),
      ArrowUp: () => choose(mapped.slice(0, Math.max(place, 1)).reverse().find(Boolean)),
      ArrowLeft: () => (chosen?.below && !folded.has(chosen.key) ? toggle(chosen) : chosen !== zoomed && choose(chosen?.parent)),
      ArrowRight: () => (chosen && folded.has(chosen.key) ? toggle(chosen) : moves.ArrowDown()),
      Home: () => choose(mapped[0]),
      End: () => choose(mapped.filter(Boolean).at(-1)),
      Escape: close,
    };
    if (!Object.hasOwn(moves, event.key) || event.altKey || event.metaKey) return;
    event.preventDefault();
    moves[event.key]();
  };

  const first = Math.max(Math.min(top, entries.length) - SPARE_ROWS, 0);
  const end = first + Math.ceil(Math.max(innerHeight, screen.height) / ROW_PX) + 2 * SPARE_ROWS;
  const baseDepth = zoomed?.depth ?? 0;
  return (
    <section class="spans">
      <div class="heading">
        <h2>Spans</h2>
        <form class="actions toolbar" onSubmit={(event) => (event.preventDefault(), chooseNext((row) => matches.has(row)))}>
          {text && <span role="status" class="quiet">{number(matches.size)} found. Enter goes to the next.</span>}
          <input type="search" aria-label="Find a span" placeholder="Find a span" value={text} onInput={(event) => setText(event.currentTarget.value)} />
          {rows.some(({ span }) => span.failed) && <button type="button" onClick={() => chooseNext(({ span }) => span.failed)}>Next error</button>}
          {foldable.length > 0 && <button type="button" onClick={() => setFolded(new Set(folded.size > 0 ? [] : foldable))}>{folded.size > 0 ? "Unfold all" : "Fold all"}</button>}
          {zoomed && <a class="button" href={hrefWith({ zoom: null })}>Whole trace</a>}
        </form>
      </div>
      <div class="beside">
        <div class="waterfall" style={{ "--row": `${ROW_PX}px`, "--tick": percent(tickShare(extent)) }}>
          {entries.length >= LEAST_ROWS_OF_A_MAP && <TraceMap rows={mapped} extent={extent} hues={hues} above={Math.min(top / entries.length, 1)} inSight={inSight / entries.length} onPoint={(share) => scrollTo(share * entries.length - inSight / 2)} />}
          <div ref={tree} role="tree" aria-label="Spans" tabIndex={0} aria-activedescendant={place >= first && place < end ? chosen?.key : undefined}
            onKeyDown={onKeyDown} onScroll={(event) => setTop(Math.floor(event.currentTarget.scrollTop / ROW_PX))}>
            <div class="span-row axis" aria-hidden="true"><div class="span-name">Service and name</div><Axis extent={extent} /></div>
            <div style={{ height: `${entries.length * ROW_PX}px`, paddingTop: `${first * ROW_PX}px` }}>
              {entries.slice(first, end).map(({ row, fate }) => fate
                ? <FateRow key={row.key + fate.kind + fate.name} row={row} fate={fate} depth={row.depth + 1 - baseDepth} extent={extent} />
                : <SpanRow key={row.key} row={row} depth={row.depth - baseDepth} extent={extent} hues={hues} isChosen={row === chosen} isMatch={matches.has(row)}
                    isFolded={folded.has(row.key)} onChoose={() => (row === chosen ? close() : choose(row))} onFold={() => toggle(row)} />)}
            </div>
          </div>
        </div>
        {chosen && <SpanDetails key={chosen.key} row={chosen} trace={trace} startNs={whole.startNs} hues={hues} zoom={chosen.below > 0 && chosen !== rows[0] ? hrefWith({ zoom: idOf(chosen) }) : undefined} onClose={close} />}
      </div>
    </section>
  );
}
