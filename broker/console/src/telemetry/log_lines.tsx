// The list of log lines. A line opens to its whole text and its attributes.
import { useMemo, useState } from "preact/hooks";
import { count, moment, visible } from "../format";
import { Copy } from "../parts/page";
import { href, hrefWith } from "../route";
import { type Line, attributesOf } from "./log_line";
import { Attributes, type Hues, Service, longText } from "./parts";
import { timeInLink } from "./period";
import { msOf } from "./span";

const MOST_ROW_CHARACTERS = 300;
const MOST_ROW_ATTRIBUTES = 8;
const MOST_OPEN_CHARACTERS = 262_144;
const KINDS: Record<string, string> = { warn: "warning", error: "problem", fatal: "problem" };

/** Marks the first occurrence, in any letter case. */
function Marked({ text, grep }: { text: string; grep?: string }) {
  const at = grep ? text.toLowerCase().indexOf(grep.toLowerCase()) : -1;
  return !grep || at < 0 ? <>{text}</> : <>{text.slice(0, at)}<mark>{text.slice(at, at + grep.length)}</mark>{text.slice(at + grep.length)}</>;
}

function Gist({ line, grep }: { line: Line; grep?: string }) {
  const [first, ...rest] = line.text.trimEnd().split("\n");
  const attributes = attributesOf(line).slice(0, MOST_ROW_ATTRIBUTES).map(([key, text]) => `${key.slice(0, 60)}=${text.slice(0, 60)}${text.length > 60 ? "…" : ""}`).join(" ");
  return (
    <code>
      <Marked text={visible(first.replaceAll("\t", " "), MOST_ROW_CHARACTERS)} grep={grep} />
      {rest.length > 0 && <> <span class="badge note whole">+{count(rest.length, "line")}</span></>}
      {attributes && <span class="quiet"> <Marked text={visible(attributes)} grep={grep} /></span>}
    </code>
  );
}

function LineDetails({ line }: { line: Line }) {
  const { service, version, instance, host, trace, span } = line;
  const text = longText(line.text, MOST_OPEN_CHARACTERS);
  return (
    <div class="line-details">
      <pre tabIndex={0}>{text}</pre>
      <Attributes all={attributesOf(line)} />
      <p class="actions quiet">
        <span>Arrived {moment(line.arrivalMs, true)}{host && " from " + visible(host)}</span>
        {version && <a class="link" href={hrefWith({ service, version })}>version {visible(version, 60)}</a>}
        {instance && <a class="link" href={hrefWith({ service, instance })}>instance {visible(instance, 60)}</a>}
        {trace && <a class="link" href={href("logs", { trace })}>Lines of its trace</a>}
        {trace && span && <a class="link" href={href("trace", { id: trace, span })}>Its span</a>}
        <a class="link" href={href("logs", { service, instance: instance || null, until: timeInLink(line.arrivalMs + 1_000) })}>Lines around it</a>
        <Copy text={text} />
      </p>
    </div>
  );
}

function LogLine({ line, hues, grep }: { line: Line; hues: Hues; grep?: string }) {
  const [isOpen, setOpen] = useState(false);
  return useMemo(() => (
    <li class={KINDS[line.level]}>
      <div class="line" onClick={(event) => (event.target as Element).closest("a, button") || String(getSelection()) || setOpen(!isOpen)}>
        <button aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>{moment(msOf(line.timeNs), true)}</button>
        <span class="level">{line.level}</span>
        <Service name={line.service} hues={hues} />
        <Gist line={line} grep={grep} />
        {line.trace && <a href={href("trace", { id: line.trace })}>trace {line.trace.slice(-6)}</a>}
      </div>
      {isOpen && <LineDetails line={line} />}
    </li>
  ), [line, isOpen, hues(line.service)]);
}

export function LogLines({ lines, hues, grep }: { lines: Line[]; hues: Hues; grep?: string }) {
  const width = Math.min(Math.max(...lines.map(({ service }) => service.length)), 22);
  return (
    <ol class="lines-of-logs" aria-label="Lines, the newest first" style={{ "--service-width": `${width + 3}ch` }}>
      {lines.map((line) => <LogLine key={line.key} line={line} hues={hues} grep={grep} />)}
    </ol>
  );
}
