// The filters of a search, which the address holds. Every page asks for a period with the same two fields.
import { useEffect, useState } from "preact/hooks";
import { word } from "../format";
import { type Parameters, hrefWith, parameter } from "../route";
import { Field } from "./dialog";

type Filter<Name extends string> = Partial<Record<Name, string>>;

interface FilterForm<Name extends string> {
  /** What the address asks for. */
  asked: Filter<Name>;
  /** It changes with `asked`, and whenever the form is sent again. */
  question: string;
  bind: (name: Name) => { value: string; onChange: (value: string) => void };
  /** The same for a field that takes effect at once. */
  bindAtOnce: FilterForm<Name>["bind"];
  onSubmit: (event: Event) => void;
}

export function useFilterForm<Name extends string>(names: readonly Name[]): FilterForm<Name> {
  const filterOf = (valueOf: (name: Name) => string | undefined) => Object.fromEntries(names.map((name) => [name, (name === "grep" ? valueOf(name) : valueOf(name)?.trim()) || undefined])) as Filter<Name>;
  const asked = filterOf(parameter);
  const address = JSON.stringify(asked);
  const [fields, setFields] = useState(asked);
  const [repeats, setRepeats] = useState(0);
  useEffect(() => setFields(asked), [address]);
  const ask = (typed: Filter<Name>): void => {
    const wanted = filterOf((name) => typed[name]);
    if (JSON.stringify(wanted) === address) setRepeats(repeats + 1);
    else location.hash = hrefWith({ ...wanted, offset: null });
  };
  return {
    asked,
    question: address + repeats,
    bind: (name) => ({ value: fields[name] ?? "", onChange: (value) => setFields((last) => ({ ...last, [name]: value })) }),
    bindAtOnce: (name) => ({ value: fields[name] ?? "", onChange: (value) => ask({ ...fields, [name]: value }) }),
    onSubmit: (event) => (event.preventDefault(), ask(fields)),
  };
}

/** The flags of a command, each after a space. */
export const flagsOf = (flags: Parameters): string =>
  Object.entries(flags).map(([name, value]) => (!value ? "" : value === true ? ` --${name}` : ` --${name}${String(value).startsWith("-") ? "=" : " "}${word(String(value))}`)).join("");

/** `usualSince` is the duration that an empty field stands for. */
export function PeriodFields({ bind, usualSince }: { bind: FilterForm<"since" | "until">["bind"]; usualSince?: string }) {
  return (
    <>
      <Field label="Since" hint={`${usualSince ?? "2h"}, or a time`} {...bind("since")} />
      <Field label="Until" hint="now" {...bind("until")} />
    </>
  );
}
