// The steps of a search or of the live view, one after another. The page keeps 1,000 records.
import { useEffect, useRef, useState } from "preact/hooks";
import { ApiError, get } from "./api";
import { pause } from "./poll";
import { type Parameters, withQuery } from "./route";
import type { SearchStep, StoredRecord } from "./types";

export const MOST_RECORDS = 1_000;
const MATCHES_A_RUN = 50;
const BYTES_A_RUN = 2 ** 30;
const LIVE_PAUSE_MS = 400;

export interface Search {
  state: "running" | "stopped" | "over";
  /** The newest first. */
  records: StoredRecord[];
  cursor: string;
  matches: number;
  skipped: number;
  withoutJson: number;
  searchedRecords: number;
  searchedBytes: number;
  searchedFromMs: number | null;
  hasAnswer: boolean;
  error?: ApiError;
}

const BEGINNING: Search = { state: "running", records: [], cursor: "", matches: 0, skipped: 0, withoutJson: 0, searchedRecords: 0, searchedBytes: 0, searchedFromMs: null, hasAnswer: false };

export const placeOf = (record: StoredRecord): string => `${record.partition}:${record.offset}`;

/** A record may come twice. The live view keeps the order of arrival, because a producer's clock may be behind. */
function withStep(search: Search, step: SearchStep, isLive: boolean): Search {
  const known = new Set(search.records.map(placeOf));
  const fresh = step.items.filter((record) => !known.has(placeOf(record)));
  const records = isLive
    ? [...fresh, ...search.records].slice(0, MOST_RECORDS)
    : [...search.records, ...fresh].sort((one, other) => other.timestamp_ms - one.timestamp_ms || other.offset - one.offset);
  // The first run keeps the newest records. Later ones make room for older ones.
  const dropped = Math.min(Math.max(records.length - MOST_RECORDS, 0), search.records.length);
  return {
    state: step.cursor === null ? "over" : "running",
    records: records.slice(dropped, dropped + MOST_RECORDS),
    cursor: step.cursor ?? "",
    matches: search.matches + fresh.length,
    skipped: search.skipped + step.skipped,
    withoutJson: search.withoutJson + step.without_json,
    searchedRecords: search.searchedRecords + step.searched_records,
    searchedBytes: search.searchedBytes + step.searched_bytes,
    searchedFromMs: step.searched_from_ms,
    hasAnswer: true,
  };
}

/** A search stops by itself after some matches, and after each GiB. `restarts` begins it anew. Without parameters, nothing is asked. */
export function useSearch(parameters: Parameters | undefined, isLive: boolean, restarts: number): [Search, { stop(): void; goOn(): void }] {
  const [search, setSearch] = useState(BEGINNING);
  const runs = useRef(0);
  const run = async (from: Search) => {
    const own = ++runs.current;
    let now: Search = { ...from, state: "running", error: undefined };
    for (setSearch(now); now.state === "running"; await pause(now.error ? 1_000 : isLive ? LIVE_PAUSE_MS : 0)) {
      if (own !== runs.current) return;
      try {
        now = withStep(now, await get<SearchStep>("records", { ...parameters, ...(isLive ? { live: now.cursor } : { cursor: now.cursor || null }) }), isLive);
      } catch (thrown) {
        const error = thrown as ApiError;
        // The topic was deleted and created again.
        now = error.status === 409 ? BEGINNING : { ...now, error, state: error.mayPass ? "running" : "over" };
      }
      const hasEnough = now.matches - from.matches >= MATCHES_A_RUN || now.searchedBytes - from.searchedBytes >= BYTES_A_RUN;
      if (!isLive && hasEnough && now.state === "running") now = { ...now, state: "stopped" };
      if (own === runs.current) setSearch(now);
    }
  };
  useEffect(() => {
    if (parameters) void run(BEGINNING);
    else setSearch({ ...BEGINNING, state: "over" });
    return () => void runs.current++;
  }, [withQuery("", parameters), isLive, restarts]);
  const stop = () => {
    runs.current++;
    setSearch({ ...search, state: "stopped" });
  };
  return [search, { stop, goOn: () => void run(search) }];
}
