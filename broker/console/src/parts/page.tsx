// The parts that every page has: title, command, notices and errors.
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import type { ApiError } from "../api";
import { sentence, visible, visibleLines } from "../format";

/** A page on plain http from another machine has no `navigator.clipboard`. */
async function copyText(text: string): Promise<void> {
  if (navigator.clipboard) return navigator.clipboard.writeText(text);
  const put = (event: ClipboardEvent) => {
    event.clipboardData?.setData("text/plain", text);
    event.preventDefault();
  };
  document.addEventListener("copy", put, { once: true });
  if (!document.execCommand("copy")) throw new Error("not copied");
}

export function Copy({ text }: { text: string }) {
  const [label, setLabel] = useState("Copy");
  const copy = async () => {
    setLabel(await copyText(text).then(() => "Copied", () => "Not copied"));
    setTimeout(() => setLabel("Copy"), 2_000);
  };
  return <button type="button" class="link" onClick={copy}>{label}</button>;
}

/** It copies what it shows. A hidden control character could make a terminal run something else. */
export function Command({ text }: { text: string }) {
  const shown = visibleLines(text);
  return <span class="command"><code>{shown}</code> <Copy text={shown} /></span>;
}

/** The parts between backticks are commands. */
export const Advice = ({ text }: { text: string }) => <p class="quiet">{text.split("`").map((part, nth) => (nth % 2 ? <code>{part}</code> : part))}</p>;

interface NoticeProps {
  kind: "problem" | "warning" | "good" | "note";
  label?: string;
  children: ComponentChildren;
}

/** The label says in words what the colour says. */
export function Notice({ kind, label, children }: NoticeProps) {
  return <div class={"notice " + kind}><strong class="label">{label ?? kind}</strong><div>{children}</div></div>;
}

/** The frame shows a silent broker and an ended login itself. */
export function Failure({ error, always }: { error?: ApiError; always?: boolean }) {
  if (!error || (!always && (error.status === 0 || error.status === 401))) return null;
  return (
    <div role="alert">
      <Notice kind={error.mayPass ? "warning" : "problem"} label={error.status === 403 ? "Denied" : error.status === 404 ? "Not found" : "Error"}>
        <p>{sentence(error.command ? error.message.replace("`" + error.command + "`", "the command below") : error.message)}</p>
        {error.command && <Command text={error.command} />}
      </Notice>
    </div>
  );
}

export const Badge = ({ kind, children }: { kind: NoticeProps["kind"]; children: ComponentChildren }) => <span class={"badge " + kind}>{children}</span>;

/** A healthy state has a dot and plain text. Only the others get a badge. */
export const Healthy = ({ children }: { children: ComponentChildren }) => <span class="healthy">{children}</span>;

/** A bar for a share from 0 to 1. A figure beside it says the same. */
export const Meter = ({ share }: { share: number }) => <span class="meter" aria-hidden="true"><span style={{ width: `${Math.min(share, 1) * 100}%` }} /></span>;

export function Empty({ command, children }: { command?: string; children: ComponentChildren }) {
  return <div class="empty"><p>{children}</p>{command && <Command text={command} />}</div>;
}

interface PageProps {
  title: string;
  /** It does the same in a terminal. */
  command: string;
  error?: ApiError;
  actions?: ComponentChildren;
  children?: ComponentChildren;
}

export function Page({ title, command, error, actions, children }: PageProps) {
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => {
    document.title = visible(title, 80) + " - Sluice";
    // The next Tab goes into the new page, and a screen reader says its name.
    if (!document.querySelector("dialog[open], .login")) heading.current?.focus();
  }, [title]);
  return (
    <>
      <div class="heading title">
        <h1 ref={heading} tabIndex={-1}>{visible(title, 300)}</h1>
        <div class="actions">{actions}</div>
      </div>
      <Failure error={error} />
      {children || (!error && <p class="quiet">Loading…</p>)}
      <p class="terminal"><span class="quiet">In a terminal:</span> <Command text={command} /></p>
    </>
  );
}

interface TileProps {
  label: string;
  link?: string;
  /** It stands behind the figure, in smaller letters. */
  unit?: string;
  note?: string;
  children: ComponentChildren;
}

/** One figure. A page has its tiles first, in a `<div class="tiles">`. */
export function Tile({ label, link, unit, note, children }: TileProps) {
  const content = <><span class="quiet">{label}</span> <strong>{children} {unit && <small>{unit}</small>}</strong> {note && <span class="quiet">{note}</span>}</>;
  return link ? <a class="tile" href={link}>{content}</a> : <div class="tile">{content}</div>;
}
