// The links to all sections, by area. They stand beside the page, and behind one button on a narrow screen.
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { href, route } from "../route";
import { Icon, type IconName } from "./icon";

export interface Entry {
  /** The heading that it stands under. */
  area: string;
  name: string;
  icon: IconName;
  /** This key of the keyboard opens it. */
  key?: string;
  pages: Record<string, unknown>;
}

export const addressOf = (entry: Entry): string => href(Object.keys(entry.pages)[0]);

/** The children stand below the links. */
export function Navigation({ entries, current, children }: { entries: Entry[]; current?: Entry; children: ComponentChildren }) {
  const [isOpen, setOpen] = useState(false);
  const opener = useRef<HTMLButtonElement>(null);
  useEffect(() => setOpen(false), [route.value]);
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key !== "Escape") return;
    setOpen(false);
    opener.current?.focus();
  };
  return (
    <>
      <button ref={opener} class="opens-drawer" aria-label="Menu" aria-expanded={isOpen} aria-controls="drawer" onKeyDown={onKeyDown} onClick={() => setOpen(!isOpen)}><Icon name="menu" /></button>
      <div id="drawer" class={isOpen ? "open" : undefined} onKeyDown={onKeyDown}>
        <nav aria-label="Sections">
          {[...new Set(entries.map((entry) => entry.area))].map((area) => (
            <div class="area">
              {area && <span>{area}</span>}
              {entries.filter((entry) => entry.area === area).map((entry) => (
                <a href={addressOf(entry)} aria-current={entry === current ? "page" : undefined} onClick={() => setOpen(false)}><Icon name={entry.icon} />{entry.name}</a>
              ))}
            </div>
          ))}
        </nav>
        {children}
      </div>
    </>
  );
}

/** The views of one page. Each has an address of its own. */
export function Tabs({ label, current, tabs }: { label: string; current: string; tabs: [name: string, address: string][] }) {
  return <nav class="tabs" aria-label={label}>{tabs.map(([name, address]) => <a href={address} aria-current={name === current ? "page" : undefined}>{name}</a>)}</nav>;
}
