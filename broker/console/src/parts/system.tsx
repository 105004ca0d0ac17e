// Lists hide the topics, keys and changes that Sluice makes for its own features. A filter by name finds them, too.
import { count } from "../format";
import { hrefWith, parameter } from "../route";

export const hidesSystem = (): boolean => parameter("system") !== "true" && !parameter("find");

export function SystemToggle({ total, thing, purpose }: { total: number; thing: string; purpose: string }) {
  if (total === 0 || parameter("find")) return null;
  return (
    <p class="actions">
      <a class="button" href={hrefWith({ system: hidesSystem() || null, offset: null })}>{hidesSystem() ? "Show" : "Hide"} {count(total, "system " + thing)}</a>
      <span class="quiet">{purpose}</span>
    </p>
  );
}
