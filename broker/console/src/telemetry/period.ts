// Durations as the command line prints them, and the notes about the time that a search covers.
import { wrongInput } from "../api";
import { count, duration, moment } from "../format";
import { HOUR_MS, MINUTE_MS, type Period } from "../times";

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
