// The rows of a waterfall: spans, and the readers that owe a span.
import { number, visible } from "../format";
import { Icon } from "../parts/icon";
import { Badge } from "../parts/page";
import { fateHref, stateWords } from "./fates";
import { type Hues, Service } from "./parts";
import { type Fate, severityOf } from "./record_fates";
import type { RecordStory } from "./record_stories";
import { Bar, type Extent, MARKS, percent, shareAt } from "./timeline";
import type { Row } from "./trace_tree";

const MOST_INDENTS = 10;

/** With a fate, the row is that of its producer. */
export interface Entry {
  row: Row;
  fate?: Fate;
}

/** Leaves out what is folded. The fates of a record follow the last span below its producer. */
export function entriesOf(rows: Row[], folded: Set<string>, records: RecordStory[]): Entry[] {
  const fates = new Map(records.map(({ producer, fates }) => [producer, fates.filter((fate) => fate.kind !== "topic" && severityOf(fate) !== "note")]));
  const entries: Entry[] = [];
  const open: Row[] = [];
  for (let at = 0; at < rows.length; ) {
    const row = rows[at];
    entries.push({ row });
    if (fates.has(row) && !folded.has(row.key)) open.push(row);
    at += 1 + (folded.has(row.key) ? row.below : 0);
    while (open.length > 0 && open.at(-1)!.depth >= (rows[at]?.depth ?? 0)) {
      const producer = open.pop()!;
      entries.push(...fates.get(producer)!.map((fate) => ({ row: producer, fate })));
    }
  }
  return entries;
}

/** Very deep spans show their depth as a number. */
const Indent = ({ depth }: { depth: number }) => <span class="indent" style={{ "--depth": Math.min(depth, MOST_INDENTS) }}>{depth > MOST_INDENTS && number(depth)}</span>;

interface RowProps {
  row: Row;
  depth: number;
  extent: Extent;
}

export function FateRow({ row, fate, depth, extent }: RowProps & { fate: Fate }) {
  const left = percent(Math.min(shareAt(row.span.endNs, extent), 0.98));
  return (
    <div role="treeitem" aria-level={depth + 1} class={"span-row owed " + severityOf(fate)} title={visible(`${fate.kind} ${fate.name}${fate.text}`)} onClick={() => (location.hash = fateHref(fate, row.record))}>
      <div class="span-name">
        <Indent depth={depth} /><span class="fold" />
        <span class="service">{fate.kind}</span>
        <span class="name">{visible(fate.name, 100)}</span>
        <Badge kind={severityOf(fate)}>{stateWords(fate)}</Badge>
      </div>
      <div class="track"><span class="bar" style={{ left, right: 0 }} /></div>
    </div>
  );
}

interface SpanRowProps extends RowProps {
  hues: Hues;
  isChosen: boolean;
  isMatch: boolean;
  isFolded: boolean;
  onChoose: () => void;
  onFold: () => void;
}

export function SpanRow({ row, depth, extent, hues, isChosen, isMatch, isFolded, onChoose, onFold }: SpanRowProps) {
  const { span, below, marks, attempt } = row;
  const name = visible(span.name, 200);
  return (
    <div role="treeitem" id={row.key} aria-level={depth + 1} aria-selected={isChosen} aria-expanded={below > 0 ? !isFolded : undefined}
      class={`span-row ${hues(span.service)}${span.failed ? " failed" : ""}`} onClick={(event) => (below > 0 && (event.target as Element).closest(".fold") ? onFold() : onChoose())}>
      <div class="span-name" title={`${span.service}: ${name}`}>
        <Indent depth={depth} /><span class="fold">{below > 0 && <Icon name="down" />}</span>
        <Service name={span.service} hues={hues} />
        <span class="name">{isMatch ? <mark>{name}</mark> : name}</span>
        {isFolded && <Badge kind="note">+{number(below)}</Badge>}
        {attempt && <Badge kind={span.failed ? "problem" : "note"}>attempt {number(attempt)}</Badge>}
        {span.failed && <span class={attempt ? "spoken" : "badge problem"}>error</span>}
        {marks.map((mark) => <span class={"badge " + (mark === "linked" ? "note" : "warning")} title={MARKS[mark][1]}>{MARKS[mark][0]}</span>)}
      </div>
      <Bar row={row} extent={extent} />
    </div>
  );
}
