// The page asks, and the broker never pushes. A hidden page asks nothing.
import { effect, signal } from "@preact/signals";
import { useEffect, useState } from "preact/hooks";
import { ApiError, get, needs } from "./api";
import { type Parameters, withQuery } from "./route";

const POLL_EVERY_MS = 2_000;

const isHidden = signal(document.hidden);
document.addEventListener("visibilitychange", () => (isHidden.value = document.hidden));

/** Counts the changes that this page has made. Each one makes all polls ask at once. */
export const ownChanges = signal(0);

/** Returns after the time, and once the page is visible and logged in. */
export async function pause(ms: number): Promise<void> {
  if (ms > 0) await new Promise((resolve) => setTimeout(resolve, ms));
  let stop = () => {};
  await new Promise<void>((resolve) => (stop = effect(() => void (isHidden.value || needs.value || resolve()))));
  stop();
}

export interface Polled<T> {
  data?: T;
  error?: ApiError;
}

export interface PollOptions {
  everyMs?: number;
  /** The poll asks at once when this changes. */
  again?: string;
  /** Nothing is asked while this is false. */
  when?: boolean;
}

/** Keeps the last answer while the broker is silent, and while the answer to new parameters is on its way. */
export function usePoll<T>(name: string, parameters?: Parameters, options?: PollOptions): Polled<T> {
  return useAsking(withQuery(name, parameters), () => get<T>(name, parameters), options);
}

/** The same for an answer that takes several calls. `question` changes whenever `ask` does. */
export function useAsking<T>(question: string, ask: () => Promise<T>, { everyMs = POLL_EVERY_MS, again, when = true }: PollOptions = {}): Polled<T> {
  const [polled, setPolled] = useState<Polled<T>>({});
  useEffect(() => {
    let isOver = !when;
    const poll = async () => {
      for (await pause(0); !isOver; ) {
        const began = Date.now();
        let waitMs = everyMs;
        try {
          const data = await ask();
          if (!isOver) setPolled({ data });
        } catch (thrown) {
          const error = thrown as ApiError;
          if (!isOver) setPolled((last) => ({ data: error.mayPass ? last.data : undefined, error }));
          if (error.mayPass) waitMs = error.status === 401 ? 0 : POLL_EVERY_MS;
        }
        await pause(Math.max(began + waitMs - Date.now(), waitMs / 4));
      }
    };
    void poll();
    return () => (isOver = true);
  }, [question, again, when, ownChanges.value]);
  return polled;
}
