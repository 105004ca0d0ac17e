// Modal dialogs, and the fields of their forms.
import type { ComponentChildren } from "preact";
import { useId, useLayoutEffect, useRef } from "preact/hooks";
import { visible } from "../format";

export function Dialog({ title, onClose, children }: { title: string; onClose: () => void; children: ComponentChildren }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const id = useId();
  useLayoutEffect(() => {
    const opener = document.activeElement as HTMLElement | null;
    dialog.current?.showModal();
    dialog.current?.querySelector<HTMLElement>("input, select, textarea")?.focus();
    return () => void setTimeout(() => document.activeElement === document.body && opener?.focus());
  }, []);
  return (
    <dialog ref={dialog} onClose={onClose} aria-labelledby={id}>
      <div class="heading">
        <h2 id={id}>{visible(title, 200)}</h2>
        <button type="button" onClick={onClose}>Close</button>
      </div>
      {children}
    </dialog>
  );
}

interface FieldProps {
  label: string;
  value: string;
  onChange: (value: string) => void;
  kind?: "text" | "lines" | "number" | "password";
  hint?: string;
}

export function Field({ label, value, onChange, kind = "text", hint }: FieldProps) {
  const onInput = (event: { currentTarget: { value: string } }) => onChange(event.currentTarget.value);
  const shared = { value, onInput, placeholder: hint, spellcheck: false, autocapitalize: "off" as const };
  return (
    <label class={"field " + kind}>
      <span>{label}</span>
      {kind === "lines" ? <textarea rows={4} {...shared} />
        : kind === "number" ? <input type="number" min={0} {...shared} />
        : kind === "password" ? <input type="password" {...shared} />
        : <input type="text" autocomplete="off" {...shared} />}
    </label>
  );
}

/** Each option is a value and its label. */
export function Choice({ label, value, options, onChange }: Omit<FieldProps, "kind" | "hint"> & { options: string[][] }) {
  return (
    <label class="field">
      <span>{label}</span>
      <select value={value} onChange={(event) => onChange(event.currentTarget.value)}>
        {options.map(([option, name]) => <option value={option}>{visible(name ?? option, 80)}</option>)}
      </select>
    </label>
  );
}
