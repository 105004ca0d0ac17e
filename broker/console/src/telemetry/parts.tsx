// The parts that the pages of logs and traces share: notes, attributes and links.
import { count, number, sentence, visible, visibleLines } from "../format";
import { Notice } from "../parts/page";
import { href, hrefWith, parameter } from "../route";
import { splitRecordId } from "./names";
import type { Attribute } from "./otlp";
import { timeInLink } from "./period";

const HUES = 8;
const MOST_ATTRIBUTES = 128;
const MOST_GAPS = 20;
const MOST_ATTRIBUTE_CHARACTERS = 65_536;

export function Check({ label, value, onChange }: { label: string; value: string; onChange: (value: string) => void }) {
  return <label><input type="checkbox" checked={value === "true"} onChange={(event) => onChange(event.currentTarget.checked ? "true" : "")} /> {label}</label>;
}

/** The ways beyond a limit: a longer list, and the next one. */
export function Older({ things, shown, most, cutMs, before }: { things: string; shown: number; most: number; cutMs?: number; before?: string }) {
  if (cutMs === undefined) return null;
  // A whole page may have arrived in one millisecond.
  const until = timeInLink(!before && parameter("until") === timeInLink(cutMs) ? cutMs - 1 : cutMs);
  return (
    <p class="actions">
      {shown < most && Number(parameter("count")) !== most && <a class="button" href={hrefWith({ count: most })}>Show up to {number(most)}</a>}
      <a class="button" href={hrefWith({ until, before, follow: null })}>Older {things}</a>
    </p>
  );
}

export function Gaps({ gaps = [] }: { gaps?: string[] }) {
  if (gaps.length === 0) return null;
  return (
    <Notice kind="note" label="Not shown">
      {gaps.slice(0, MOST_GAPS).map((gap) => <p>{sentence(gap)}</p>)}
      {gaps.length > MOST_GAPS && <p class="quiet">{count(gaps.length - MOST_GAPS, "more note")}</p>}
    </Notice>
  );
}

export type Hues = (service: string) => string;

/** Gives each service the class of a colour. The first colours differ most. */
export function huesOf(services: Iterable<string>): Hues {
  const hues = new Map([...new Set(services)].sort().map((service, nth) => [service, nth % HUES]));
  return (service) => "hue-" + (hues.get(service) ?? 0);
}

export const Service = ({ name, hues }: { name: string; hues: Hues }) => <span class={"service " + hues(name)}>{visible(name)}</span>;

export const longText = (text: string, most: number): string => visibleLines(text.slice(0, most)) + (text.length > most ? `… (${number(text.length)} characters)` : "");

export function Attributes({ all }: { all: Attribute[] }) {
  if (all.length === 0) return null;
  return (
    <>
      <dl class="attributes">
        {all.slice(0, MOST_ATTRIBUTES).map(([key, text]) => <div><dt>{visible(key, 200)}</dt><dd>{longText(text, MOST_ATTRIBUTE_CHARACTERS)}</dd></div>)}
      </dl>
      {all.length > MOST_ATTRIBUTES && <p class="quiet">{count(all.length - MOST_ATTRIBUTES, "more attribute")}</p>}
    </>
  );
}

export function recordHref(id: string): string {
  const { topic, partition, offset } = splitRecordId(id)!;
  return href("records", { topic, record: `${partition}:${offset}:none`, view: "back" });
}
