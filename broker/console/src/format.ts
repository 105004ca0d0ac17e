// Numbers, times and users' text, as the pages show them.

const HIDDEN = /[\u0000-\u001f\u007f-\u009f\u00ad\u061c\u200b\u200e\u200f\u2028-\u202e\u2060-\u2069\ufeff]/g;

function standIn(character: string): string {
  const code = character.charCodeAt(0);
  return code < 0x20 ? String.fromCharCode(0x2400 + code) : "\\u" + code.toString(16).padStart(4, "0");
}

/** Makes control characters visible, and those that reverse text. */
export function visible(text: string, most = 2_000): string {
  const shown = text.slice(0, most).replace(HIDDEN, standIn);
  return text.length > most ? `${shown}… (${number(text.length)} characters)` : shown;
}

/** The same for text of several lines. */
export const visibleLines = (text: string): string =>
  text.replace(HIDDEN, (character) => (character === "\n" || character === "\t" ? character : standIn(character)));

const WHOLE = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });

export const number = (value: number | null | undefined): string => (value == null ? "?" : WHOLE.format(value));
export const decimal = (value: number | null): string => (value !== null && Math.abs(value) < 10 ? String(Math.round(value * 10) / 10) : number(value));
export const count = (value: number, thing: string): string => `${number(value)} ${thing}${value === 1 ? "" : "s"}`;

export function size(bytes: number | null | undefined): string {
  if (bytes == null) return "?";
  const unit = Math.max(0, Math.min(4, Math.floor(Math.log2(Math.abs(bytes)) / 10)));
  const value = bytes / 1024 ** unit;
  return `${value.toFixed(unit === 0 || Math.abs(value) >= 100 ? 0 : 1)} ${["B", "KiB", "MiB", "GiB", "TiB"][unit]}`;
}

export function duration(ms: number): string {
  const units: [number, string][] = [[86_400_000, "days"], [3_600_000, "hours"], [60_000, "min"]];
  const [length, name] = units.find(([length]) => ms >= 2 * length) ?? [1000, "s"];
  return `${number(Math.floor(Math.max(ms, 0) / length))} ${name}`;
}

export const ago = (ms: number | null, now = Date.now()): string => (ms === null ? "-" : duration(now - ms) + " ago");

/** `2026-12-22T13:00:59.120` in the browser's time zone. A record may have a time that no date has. */
export function localText(ms: number): string {
  const date = new Date(ms - new Date(ms).getTimezoneOffset() * 60_000);
  return isNaN(date.getTime()) ? `${ms} ms` : date.toISOString().slice(0, -1);
}

/** The time alone if it is of today. */
export function moment(ms: number, withMs = false): string {
  if (ms < 0) return "no time";
  const [day, time] = localText(ms).split("T");
  if (!time) return day;
  return (localText(Date.now()).startsWith(day) ? "" : day + " ") + (withMs ? time : time.slice(0, 8));
}

export function zone(): string {
  const minutes = -new Date().getTimezoneOffset();
  const part = (value: number) => String(Math.floor(value)).padStart(2, "0");
  return `${minutes < 0 ? "-" : "+"}${part(Math.abs(minutes) / 60)}:${part(Math.abs(minutes) % 60)}`;
}

export const sentence = (text: string): string => visible(text.charAt(0).toUpperCase() + text.slice(1).replace(/\.?$/, "."));

/** One word of a POSIX shell. */
export const word = (text: string): string => (/^[\w.@:/,%+][\w.@:/,%+-]*$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);
