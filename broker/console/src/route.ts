// The part of the address behind # holds the whole view, so every view is a link.
import { signal } from "@preact/signals";

export type Parameters = Record<string, string | number | boolean | null | undefined>;

export interface Route {
  page: string;
  parameters: URLSearchParams;
}

/** Links that earlier releases have made keep working. */
const RENAMED = new Map([["from", "since"], ["to", "until"]]);

function current(): Route {
  const [, page, query] = /^#?([^?]*)\??(.*)$/s.exec(location.hash) ?? [];
  return { page, parameters: new URLSearchParams([...new URLSearchParams(query)].map(([name, value]) => [RENAMED.get(name) ?? name, value])) };
}

export const route = signal(current());
addEventListener("hashchange", () => (route.value = current()));

/** `name?a=1`, without the parameters that are null or undefined. */
export function withQuery(name: string, parameters: Parameters = {}): string {
  const given = Object.entries(parameters).filter(([, value]) => value != null);
  return name + (given.length ? "?" + new URLSearchParams(given.map(([key, value]) => [key, String(value)])) : "");
}

export const href = (page: string, parameters?: Parameters): string => "#" + withQuery(page, parameters);
export const parameter = (name: string): string | undefined => route.value.parameters.get(name) ?? undefined;

/** The address of this view with some other parameters. */
export const hrefWith = (changed: Parameters): string =>
  href(route.value.page, { ...Object.fromEntries(route.value.parameters), ...changed });

/** Changes the view without a new entry in the browser's history. */
export function replaceRoute(address: string): void {
  history.replaceState(null, "", address);
  route.value = current();
}
