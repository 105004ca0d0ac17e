// Durations and times as the user types them. All pages take the forms of the command line.
import { ApiError, wrongInput } from "./api";

export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
const UNITS_MS: Record<string, number> = { ms: 1, s: 1_000, m: MINUTE_MS, h: HOUR_MS, d: 24 * HOUR_MS };

/** Times in whole ms since 1970. Both belong to the period. */
export interface Period {
  sinceMs?: number;
  untilMs?: number;
}

export function parseDuration(text: string): number | undefined {
  let ms = 0;
  const rest = text.replace(/(\d{1,9})(ms|s|m|h|d)/gy, (_, amount: string, unit: string) => ((ms += Number(amount) * UNITS_MS[unit]), ""));
  return text && !rest ? ms : undefined;
}

/** Date.parse() would turn the 30th of February into a day in March. */
const isDay = (day: string): boolean => Boolean(new Date(day).toJSON()?.startsWith(day));

export function parseTime(label: string, text?: string): number | undefined {
  if (!text) return undefined;
  // A small number counts seconds since 1970, and a large one milliseconds.
  if (/^\d{1,14}$/.test(text)) return Number(text) * (text.length < 12 ? 1_000 : 1);
  const agoMs = text === "now" ? 0 : parseDuration(text.replace(/^-/, ""));
  const [, day, time = "00:00"] = /^@?(\d{4}-\d\d-\d\d)(?:[T ](.+))?$/.exec(text) ?? [];
  const ms = agoMs !== undefined ? Date.now() - agoMs : day && isDay(day) ? Date.parse(`${day}T${time}`) : NaN;
  if (isNaN(ms)) throw wrongInput(`${label} takes a duration such as 5m, 2h or 1d, or a time such as 2026-11-24T12:00, not '${text}'`);
  return Math.max(ms, 0);
}

export function parsePeriod(since?: string, until?: string): Period {
  const period = { sinceMs: parseTime("Since", since), untilMs: parseTime("Until", until) };
  if ((period.sinceMs ?? 0) > (period.untilMs ?? Infinity)) throw wrongInput("Until lies before Since. Write for example Since 2h and Until 1h");
  return period;
}

/** Returns the value of `parse`, or the error that it throws for wrong input. */
export function tryParsing<T>(parse: () => T): { value?: T; error?: ApiError } {
  try {
    return { value: parse() };
  } catch (error) {
    if (error instanceof ApiError) return { error };
    throw error;
  }
}
