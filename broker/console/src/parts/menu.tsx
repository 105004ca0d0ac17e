// A button with a list of actions or choices. Arrows, Home, End and letters move in the list, and Escape closes it.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { visible } from "../format";
import { Icon } from "./icon";

const MARGIN_PX = 8;

export interface MenuItem {
  label: string;
  onChoose?: () => void;
  /** The dialog keeps the data of the moment at which it was chosen. */
  dialog?: (close: () => void) => ComponentChildren;
  /** The item is one of several choices. */
  checked?: boolean;
  /** The item destroys something. */
  danger?: boolean;
}

interface MenuProps {
  /** The text on the button. The menu of a row has none, and shows three dots. */
  label?: string;
  /** For a screen reader, if the label does not say enough: 'Actions for orders-1'. */
  name?: string;
  items: (MenuItem | false | undefined)[];
}

function keepInWindow(list: HTMLElement): void {
  const { right, top, bottom, height } = list.getBoundingClientRect();
  const beyond = right + MARGIN_PX - document.documentElement.clientWidth;
  if (beyond > 0) list.style.left = `${-beyond}px`;
  list.classList.toggle("above", bottom > innerHeight && top > height + list.parentElement!.offsetHeight + MARGIN_PX);
}

function itemAfterKey(all: HTMLElement[], key: string): HTMLElement | undefined {
  const at = all.indexOf(document.activeElement as HTMLElement);
  if (key.length === 1) return [...all.slice(at + 1), ...all].find((item) => item.innerText.toLowerCase().startsWith(key.toLowerCase()));
  return { ArrowDown: all[(at + 1) % all.length], ArrowUp: all.at(at - 1), Home: all[0], End: all.at(-1) }[key];
}

export function Menu({ label, name, items }: MenuProps) {
  const [isOpen, setOpen] = useState(false);
  const [chosen, setChosen] = useState<MenuItem>();
  const opener = useRef<HTMLButtonElement>(null);
  const list = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const box = list.current;
    if (!box) return;
    keepInWindow(box);
    (box.querySelector<HTMLElement>("[aria-checked=true]") ?? box.querySelector("button"))?.focus();
    const closeFromOutside = (event: Event) => box.parentElement?.contains(event.target as Node) || setOpen(false);
    addEventListener("pointerdown", closeFromOutside);
    return () => removeEventListener("pointerdown", closeFromOutside);
  }, [isOpen]);
  const close = () => {
    opener.current?.focus();
    setOpen(false);
  };
  const choose = (item: MenuItem) => {
    close();
    setChosen(item);
    item.onChoose?.();
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const next = list.current && itemAfterKey([...list.current.querySelectorAll("button")], event.key);
    if (isOpen && event.key === "Tab") return close();
    if (isOpen && event.key === "Escape") close();
    else if (next) next.focus();
    else if (event.key === "ArrowDown" || event.key === "ArrowUp") setOpen(true);
    else return;
    event.preventDefault();
  };
  const shown = items.filter((item) => !!item);
  const spoken = name && visible(name, 300);
  return (
    <>
      {shown.length > 0 && (
        <div class="menu" onKeyDown={onKeyDown}>
          <button ref={opener} type="button" class={label ? undefined : "link"} aria-label={spoken} aria-haspopup="menu" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
            {label}<Icon name={label ? "down" : "more"} />
          </button>
          {isOpen && (
            <div ref={list} role="menu" aria-label={spoken ?? label}>
              {shown.map((item) => (
                <button key={item.label} type="button" role={item.checked === undefined ? "menuitem" : "menuitemradio"} aria-checked={item.checked} tabIndex={-1}
                  class={item.danger ? "destroys" : undefined} onClick={() => choose(item)}>
                  {item.label}{item.dialog && "…"}{item.checked && <Icon name="check" />}
                </button>
              ))}
            </div>
          )}
        </div>
      )}
      {chosen?.dialog?.(() => setChosen(undefined))}
    </>
  );
}
