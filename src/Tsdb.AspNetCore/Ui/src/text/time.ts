import { formatDuration, minute, parseDuration, second } from "./duration";

/** A duration and its end time; without an end it ends now. */
export interface Period {
  range: number;
  end: number | undefined;
}

export const earliest = Date.parse("1000-01-01");
export const latest = Date.parse("9000-01-01");

const offsetAt = (time: number, utc: boolean) => (utc ? 0 : -Math.round(new Date(time).getTimezoneOffset()));

/** Formats the wall-clock time, always as `2026-11-24 10:40:05.000`. */
export const wallClock = (time: number, utc: boolean) => new Date(time + offsetAt(time, utc) * minute).toISOString().replace("T", " ").slice(0, -1);

export function zoneName(time: number, utc: boolean): string {
  const offset = offsetAt(time, utc);
  const minutes = Math.abs(offset) % 60;
  return offset === 0 ? "UTC" : `UTC${offset < 0 ? "-" : "+"}${Math.floor(Math.abs(offset) / 60)}${minutes ? `:${String(minutes).padStart(2, "0")}` : ""}`;
}

export const formatTime = (time: number, utc: boolean) => `${wallClock(time, utc).replace(".000", "")} ${zoneName(time, utc)}`;

export const isoTime = (time: number) => new Date(time).toISOString().replace(".000", "");

const calendar = /^(\d{4})(?:-(\d\d)(?:-(\d\d)(?:[T ](\d\d?):(\d\d)(:\d\d(?:\.\d+)?)?)?)?)?\s*(Z|UTC)?(?:([+-])(\d\d?):?(\d\d)?)?$/i;

/** Parses any prefix of ISO 8601, Unix seconds or milliseconds, `now` and `now-1h`. `utc` applies if the text has no zone. */
export function parseTime(text: string, utc: boolean): number | undefined {
  const fields = calendar.exec(text);
  let time = NaN;
  if (fields) time = calendarTime(fields, utc);
  else if (/^\d{13}$/.test(text)) time = Number(text);
  else if (/^-?\d+(\.\d+)?$/.test(text)) time = Math.round(Number(text) * second);
  else if (text === "now") time = Date.now();
  else if (text.startsWith("now-")) time = Date.now() - (parseDuration(text.slice(4)) ?? NaN);
  return time >= earliest && time <= latest ? time : undefined;
}

function calendarTime(fields: string[], utc: boolean): number {
  const [, year, month = "01", day = "01", hours = "0", minutes = "00", seconds = "", zone, sign, zoneHours, zoneMinutes = "00"] = fields;
  const date = `${year}-${month}-${day}`;
  if (new Date(date).getUTCDate() !== Number(day)) return NaN; // browsers would roll February 31 over into March
  const offset = sign ? `${sign}${zoneHours.padStart(2, "0")}:${zoneMinutes}` : zone || utc ? "Z" : "";
  return Date.parse(`${date}T${hours.padStart(2, "0")}:${minutes}${seconds}${offset}`);
}

/** Parses `1h`, `last 2d`, `2026-11-24 10:30 to 10:55` or `1958 to 2020`. */
export function parsePeriod(text: string, utc: boolean): Period | undefined {
  const [from, to, more] = text.trim().split(/\s+to\s+/i);
  if (to === undefined) {
    const range = parseDuration(from.replace(/^last\s*/i, ""));
    return range ? { range, end: undefined } : undefined;
  }
  const onDayOf = (time: number, side: string) => parseTime(/^\d\d?:/.test(side) ? `${wallClock(time, utc).slice(0, 10)} ${side}` : side, utc);
  const start = onDayOf(Date.now(), from);
  if (start === undefined || more !== undefined) return undefined;
  const end = onDayOf(start, to);
  return end !== undefined && end > start ? { range: end - start, end } : undefined;
}

/** Returns the shortest text that round-trips through `parsePeriod`. */
export function formatPeriod({ range, end }: Period, utc: boolean): string {
  if (end === undefined) return `last ${formatDuration(range)}`;
  const [from, to] = [end - range, end].map((time) => wallClock(time, utc).replace(/(( 00:00)?:00)?\.000$/, ""));
  return `${from} to ${to.startsWith(`${from.slice(0, 10)} `) ? to.slice(11) : to}`;
}
