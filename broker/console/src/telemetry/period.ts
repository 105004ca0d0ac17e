// Durations and times as the command line takes and prints them, and the notes about the time that a search covers.
import { count, duration, moment } from "../format";
import { wrongInput } from "./inquiry";

export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
const UNITS_MS: Record<string, number> = { ms: 1, s: 1_000, m: MINUTE_MS, h: HOUR_MS, d: 24 * HOUR_MS };

/** Times of arrival in whole ms since 1970. Both belong to the period. */
export interface Period {
  sinceMs?: number;
  untilMs?: number;
}

export function parseDuration(text: string): number | undefined {
  let ms = 0;
  const rest = text.replace(/(\d{1,9})(ms|s|m|h|d)/gy, (_, amount: string, unit: string) => ((ms += Number(amount) * UNITS_MS[unit]), ""));
  return text && !rest ? ms : undefined;
}

function parseTime(label: string, text?: string): number | undefined {
  if (!text) return undefined;
  // A small number counts seconds since 1970, and a large one milliseconds.
  if (/^\d{1,14}$/.test(text)) return Number(text) * (text.length < 12 ? 1_000 : 1);
  const agoMs = text === "now" ? 0 : parseDuration(text.replace(/^-/, ""));
  const [, day, time = "00:00"] = /^@?(\d{4}-\d\d-\d\d)(?:[T ](.+))?$/.exec(text) ?? [];
  const ms = agoMs !== undefined ? Date.now() - agoMs : day ? Date.parse(`${day}T${time}`) : NaN;
  if (isNaN(ms)) throw wrongInput(`${label} takes a duration such as 5m, 2h or 1d, or a time such as 2026-11-24T12:00, not '${text}'`);
  return Math.max(ms, 0);
}

export function parsePeriod(since?: string, until?: string): Period {
  const period = { sinceMs: parseTime("Since", since), untilMs: parseTime("Until", until) };
  if ((period.sinceMs ?? 0) > (period.untilMs ?? Infinity)) throw wrongInput("Until lies before Since. Write for example Since 2h and Until 1h");
  return period;
}

/** A record may have a time that no date has. */
export const timeInLink = (ms: number): string => new Date(ms).toJSON() ?? "now";

export const orLastHour = ({ sinceMs, untilMs }: Period): Period => ({ sinceMs: sinceMs ?? Math.max((untilMs ?? Date.now()) - HOUR_MS, 0), untilMs });

export function parseCount(text: string | undefined, usual: number, most: number): number {
  const wanted = Number(text ?? usual);
  if (!Number.isInteger(wanted) || wanted < 1 || wanted > most) throw wrongInput(`the count in the address is 1 to ${most}. Until shows older ones`);
  return wanted;
}

export const reachText = ({ sinceMs, untilMs }: Period): string =>
  `Looked ${untilMs === undefined ? "" : `from ${moment(untilMs)} `}back to ${sinceMs === undefined ? "the oldest record" : moment(sinceMs)}.`;

export const leftOut = (amount: number, thing: string, why: string): string[] => (amount > 0 ? [`left out ${count(amount, thing)}${why}`] : []);

export function spanTime(ms: number): string {
  if (ms < 0) return "-" + spanTime(-ms);
  const short = (value: number): number => Number(value.toPrecision(3));
  return ms > 0 && ms < 0.9995 ? `${short(ms * 1000)} µs` : ms < 999.5 ? `${short(ms)} ms` : ms < 2 * MINUTE_MS ? `${short(ms / 1000)} s` : duration(ms);
}
