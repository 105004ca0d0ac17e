// Stands for a page of ../deferred.ts, and loads that file when it is first shown.
import { signal } from "@preact/signals";
import type { FunctionComponent } from "preact";
import { useEffect } from "preact/hooks";
import { isOutdated } from "../api";
import { Notice } from "./page";

type Pages = typeof import("../deferred");

const pages = signal<Pages | "failed" | undefined>(undefined);

async function load(): Promise<void> {
  // The file of a newer broker does not fit the rest of this page.
  if (isOutdated.value) return location.reload();
  pages.value = await import("../deferred").catch(() => "failed" as const);
}

export const deferred = (name: keyof Pages): FunctionComponent => () => {
  useEffect(() => void (pages.value || load()), []);
  if (!pages.value) return <p class="quiet">Loading…</p>;
  if (pages.value === "failed") return <Notice kind="problem">The broker has not sent this page. <button onClick={() => location.reload()}>Reload</button></Notice>;
  const Shown = pages.value[name];
  return <Shown />;
};
