// The dialog of every change: it shows the broker's plan first, and then asks for exactly that plan.
import type { ComponentChildren } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { ApiError, post } from "../api";
import { localText, visible } from "../format";
import { ownChanges } from "../poll";
import { parseTime, tryParsing } from "../times";
import type { Plan } from "../types";
import { Choice, Dialog, Field } from "./dialog";
import { Command, Failure, Notice } from "./page";

export interface Closes {
  onClose: () => void;
}

interface ChangeProps extends Closes {
  title: string;
  call: string;
  /** Undefined while the form is incomplete. */
  body?: object;
  action: string;
  /** A change that destroys something needs this name, typed. */
  name?: string;
  withComment?: boolean;
  /** The view to go to afterwards. */
  then?: string;
  children?: ComponentChildren;
}

export function ChangeDialog({ title, call, body, action, name, withComment, then, onClose, children }: ChangeProps) {
  const asked = JSON.stringify(body);
  const [shown, setShown] = useState<{ asked?: string; plan?: Plan; error?: ApiError; isDone?: boolean }>({});
  const [typed, setTyped] = useState("");
  const [comment, setComment] = useState("");
  const [isSending, setSending] = useState(false);
  const [tries, setTries] = useState(0);
  useEffect(() => {
    let isOld = false;
    const ask = () => post(call, { ...body, plan: true }).then((plan) => ({ plan }), (error: ApiError) => ({ error }));
    const timer = body && setTimeout(() => ask().then((outcome) => isOld || setShown({ asked, ...outcome })), shown.asked ? 250 : 0);
    return () => {
      isOld = true;
      clearTimeout(timer);
    };
  }, [asked, tries]);

  const isDenied = shown.error?.status === 403;
  const isConfirmed = name === undefined || typed === name || typed === visible(name);
  const isReady = shown.plan && shown.asked === asked && isConfirmed && !isSending;
  const send = async (event: Event) => {
    event.preventDefault();
    if (!isReady) return;
    setSending(true);
    try {
      setShown({ plan: await post(call, { ...body, ...(comment && { comment }), expect: shown.plan?.expect }), isDone: true });
      if (then === undefined) ownChanges.value++;
      else location.hash = then;
    } catch (error) {
      setShown({ asked, plan: (error as ApiError).plan, error: error as ApiError });
    }
    setSending(false);
  };
  const effects = body && shown.plan && <ul class="effects" tabIndex={0} aria-label="Effects">{shown.plan.effects.map((text) => <li>{visible(text)}</li>)}</ul>;
  if (shown.isDone) return <Dialog title={title} onClose={onClose}><div role="status"><Notice kind="good" label="Done">{effects}</Notice></div></Dialog>;
  return (
    <Dialog title={title} onClose={onClose}>
      <form onSubmit={send}>
        {children}
        {body && <Failure error={shown.error} always />}
        {body && shown.error && !shown.plan && <p><button type="button" onClick={() => setTries(tries + 1)}>Plan again</button></p>}
        {effects && <Notice kind="note" label="Plan">{effects}<Command text={shown.plan!.command} /></Notice>}
        {withComment && !isDenied && <Field label="Comment" hint="why, for the history" value={comment} onChange={setComment} />}
        {name !== undefined && !isDenied && <Field label={`Type the name to confirm: ${visible(name)}`} value={typed} onChange={setTyped} />}
        <p><button class={name === undefined ? "primary" : "danger"} disabled={!isReady}>{action}</button></p>
      </form>
    </Dialog>
  );
}

/** The fields for a place in a log, and the arguments that they give. */
export function useTarget(label: string, withStart: boolean, firstOffset?: number): [ComponentChildren, object | undefined] {
  const [kind, setKind] = useState(firstOffset === undefined ? "time" : "offset");
  const [time, setTime] = useState(localText(Date.now() - 3_600_000).slice(0, 19));
  // A duration counts from the moment at which it was typed, so that the plan stays the same.
  const { value: timeMs, error } = useMemo(() => tryParsing(() => parseTime("Time", time.trim())), [time]);
  const [offset, setOffset] = useState(String(firstOffset ?? ""));
  const kinds = [["time", "a time"], ...(withStart ? [["start", "the start"]] : []), ["end", "the end"], ["offset", "an offset"]];
  const fields = (
    <>
      <Choice label={label} value={kind} options={kinds} onChange={setKind} />
      {kind === "time" && <Field label="Time" hint="2h, or a time" value={time} onChange={setTime} />}
      {kind === "time" && <Failure error={error} />}
      {kind === "offset" && <Field label="Offset" kind="number" value={offset} onChange={setOffset} />}
    </>
  );
  if (kind === "time") return [fields, timeMs === undefined ? undefined : { time: timeMs }];
  return [fields, kind !== "offset" ? { to: kind } : offset ? { offset } : undefined];
}

/** A button that opens a dialog. */
export function Opens({ label, about, children }: { label: string; about?: string; children: (close: () => void) => ComponentChildren }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button class={about ? "link" : undefined} aria-label={about && `${label} ${visible(about, 100)}`} onClick={() => setOpen(true)}>{label}…</button>
      {isOpen && children(() => setOpen(false))}
    </>
  );
}
