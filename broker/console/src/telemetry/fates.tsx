// Shows the broker's part of a trace: what the groups and queues have done with its records, and the next command.
import { useState } from "preact/hooks";
import { number, visible } from "../format";
import { Command } from "../parts/page";
import { href } from "../route";
import { recordHref } from "./parts";
import { type Fate, severityOf } from "./record_fates";
import type { RecordStory } from "./record_stories";

const FIRST_FATES = 5;
const RANKS = { problem: 0, warning: 1, note: 2 };

export const stateWords = ({ state }: Fate): string => state.replace("_", " ");

export const fateHref = ({ kind, name }: Fate, record: string): string => (kind === "group" ? href("group", { id: name }) : href(kind, { name, job: kind === "queue" ? record : null }));

/** The worst come first, behind those of the record that the user has `asked` for. */
export function RecordFates({ records, asked }: { records: RecordStory[]; asked?: string }) {
  const [showsAll, setShowsAll] = useState(false);
  const all = records.flatMap(({ record, fates }) => fates.map((fate) => ({ record, fate, rank: RANKS[severityOf(fate)] - (record === asked ? 3 : 0) })));
  if (all.length === 0) return null;
  return (
    <section class="fates">
      <h2>Where its records are</h2>
      <ul>
        {all.sort((one, other) => one.rank - other.rank).slice(0, showsAll ? undefined : FIRST_FATES).map(({ record, fate }) => (
          <li key={`${record} ${fate.kind} ${fate.name}`} class={severityOf(fate)}>
            <strong class="label">{stateWords(fate)}</strong>
            <div>
              <p>{fate.kind} <a href={fateHref(fate, record)}>{visible(fate.name, 255)}</a>{visible(fate.text)}</p>
              {fate.next && <div><span class="quiet">next:</span> <Command text={fate.next} /></div>}
            </div>
            {record && <a href={recordHref(record)}>{visible(record)}</a>}
          </li>
        ))}
      </ul>
      {!showsAll && all.length > FIRST_FATES && <button class="link" onClick={() => setShowsAll(true)}>Show {number(all.length - FIRST_FATES)} more</button>}
    </section>
  );
}
