import { day as dayLength, formatDuration, minute, parseDuration, second } from "./duration";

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

/** Formats a time in RFC 3339 with all digits of its fraction, which tell the rows of one millisecond apart. */
export function formatExactTime(text: string, utc: boolean): string {
  const [time, finer] = [Date.parse(text), /\.\d{3}(\d+)/.exec(text)?.[1]];
  return finer ? `${wallClock(time, utc)}${finer} ${zoneName(time, utc)}` : formatTime(time, utc);
}

export const isoTime = (time: number) => new Date(time).toISOString().replace(".000", "");

const calendar = /^(\d{4})(?:-(\d\d)(?:-(\d\d)(?:[T ](\d\d?):(\d\d)(:\d\d(?:\.\d+)?)?)?)?)?\s*(Z|UTC)?(?:([+-])(\d\d?):?(\d\d)?)?$/i;

/** Parses any prefix of ISO 8601, Unix seconds or milliseconds, and relative times. `utc` applies if the text has no zone. */
export function parseTime(text: string, utc: boolean, isEnd = false, now = Date.now()): number | undefined {
  const fields = calendar.exec(text);
  let time = NaN;
  if (fields) time = calendarTime(fields, utc);
  else if (/^\d{13}$/.test(text)) time = Number(text);
  else if (/^-?\d+(\.\d+)?$/.test(text)) time = Math.round(Number(text) * second);
  else time = relativeTime(text, utc, isEnd, now);
  return time >= earliest && time <= latest ? time : undefined;
}

/** Parses `2 hours ago`, `today`, `yesterday` and Grafana's `now-1h` and `now-1d/d`. Rounding moves a start back and an end forward. */
function relativeTime(text: string, utc: boolean, isEnd: boolean, now: number): number {
  const normalized = text
    .replace(/^today$/i, "now/d")
    .replace(/^yesterday$/i, "now-1d/d")
    .replace(/^(.+) ago$/i, "now-$1");
  const fields = /^[nN](?:ow|OW)\s*(?:([+-])([^/]+))?(?:\/([yMwdhms]))?$/.exec(normalized);
  if (!fields) return NaN;
  const [, sign, amount, unit] = fields;
  const direction = sign === "-" ? -1 : 1;
  if (!unit) return sign ? now + direction * (parseDuration(amount) ?? NaN) : now;

  // Days, months and years vary in length, so rounded times are computed on the wall clock.
  const wall = new Date(now + offsetAt(now, utc) * minute);
  const [, count, calendarUnit] = /^\s*(\d+)([yM])\s*$/.exec(amount ?? "") ?? [];
  if (calendarUnit) addMonths(wall, direction * Number(count) * (calendarUnit === "y" ? 12 : 1));
  else if (sign) wall.setTime(wall.getTime() + direction * (parseDuration(amount) ?? NaN));
  const rounded = new Date(roundedTo(unit, wall, Number(isEnd)));
  return Number.isNaN(rounded.getTime()) ? NaN : Date.parse(rounded.toISOString().slice(0, utc ? undefined : -1));
}

function addMonths(date: Date, count: number) {
  const dayOfMonth = date.getUTCDate();
  date.setUTCMonth(date.getUTCMonth() + count);
  if (date.getUTCDate() !== dayOfMonth) date.setUTCDate(0); // the month is shorter
}

/** Returns the start of the unit that contains `date`, or of the one `later` units after it. Weeks start on Monday. */
function roundedTo(unit: string, date: Date, later: number): number {
  const [year, month] = [date.getUTCFullYear(), date.getUTCMonth()];
  if (unit === "y") return Date.UTC(year + later, 0);
  if (unit === "M") return Date.UTC(year, month + later);
  if (unit === "w") return Date.UTC(year, month, date.getUTCDate() - ((date.getUTCDay() + 6) % 7) + 7 * later);
  const size = parseDuration(`1${unit}`) ?? NaN;
  return (Math.floor(date.getTime() / size) + later) * size;
}

function calendarTime(fields: string[], utc: boolean): number {
  const [, year, month = "01", day = "01", hours = "0", minutes = "00", seconds = "", zone, sign, zoneHours, zoneMinutes = "00"] = fields;
  const date = `${year}-${month}-${day}`;
  if (new Date(date).getUTCDate() !== Number(day)) return NaN; // browsers would roll February 31 over into March
  const offset = sign ? `${sign}${zoneHours.padStart(2, "0")}:${zoneMinutes}` : zone || utc ? "Z" : "";
  return Date.parse(`${date}T${hours.padStart(2, "0")}:${minutes}${seconds}${offset}`);
}

/** Parses a year, a month or a day, such as `2026`, `2026-11` or `2026-11-23`. The period ends where the next one starts, which it excludes. */
export function parseCalendarPeriod(text: string, utc: boolean): { range: number; end: number } | undefined {
  const [date, month, day] = /^\d{4}(-\d\d)?(-\d\d)?$/.exec(text.trim()) ?? [];
  const start = date === undefined ? undefined : parseTime(date, utc);
  if (date === undefined || start === undefined) return undefined;
  const unit = day ? "d" : month ? "M" : "y";
  const end = parseTime(wallClock(roundedTo(unit, new Date(date), 1), true), utc);
  return end === undefined ? undefined : { range: end - start, end };
}

/** Parses `1h`, `last 2 hours`, `now-1h`, `yesterday`, `2026-11-24`, `now-2d/d to now-1d/d`, `2026-11-24 10:30 to 10:55` or `1958 to 2020`. */
export function parsePeriod(text: string, utc: boolean, now = Date.now()): Period | undefined {
  const [from, given, more] = text.trim().split(/\s+to\s+/i);
  const isSeconds = given === undefined && /^(?!19|20)\d+$/.test(from); // 3600 is an hour, and 2026 a year
  const whole = (given ?? from) === from && more === undefined && !isSeconds && parseCalendarPeriod(from, utc);
  if (whole) return whole;
  if (given === undefined) {
    const range = parseDuration(from.replace(/^(last|past)\s*(?=\d)/i, "").replace(/^(last|past)\s+/i, "1 "));
    if (range) return { range, end: undefined };
    if (Number.isNaN(relativeTime(from, utc, false, now))) return undefined;
  }
  const to = given ?? (/^yesterday$/i.test(from) ? from : "now");
  const onDayOf = (time: number, side: string, daysLater = 0) =>
    /^\d\d?:/.test(side) ? `${isoTime(Date.parse(wallClock(time, utc).slice(0, 10)) + daysLater * dayLength).slice(0, 10)} ${side}` : side;
  const start = parseTime(onDayOf(now, from), utc, false, now);
  if (start === undefined || more !== undefined) return undefined;
  const end = [0, 1].map((daysLater) => parseTime(onDayOf(start, to, daysLater), utc, true, now)).find((time) => time !== undefined && time >= start);
  if (end === undefined || end <= start) return undefined;
  if (end !== now) return { range: end - start, end };

  // The range follows the clock only if its start does too.
  const followsClock = parseTime(from, utc, false, now + 1) === start + 1;
  const lastSecond = Math.ceil(now / second) * second;
  return followsClock ? { range: end - start, end: undefined } : { range: lastSecond - start, end: lastSecond };
}

/** Returns the shortest text that round-trips through `parsePeriod`. */
export function formatPeriod({ range, end }: Period, utc: boolean): string {
  if (end === undefined) return `last ${formatDuration(range)}`;

  // When the clocks go back, an hour occurs twice.
  const times = [end - range, end];
  const needsOffsets = times.some((time) => parseTime(wallClock(time, utc), utc) !== time);
  const [from, to] = times.map((time) =>
    needsOffsets ? formatTime(time, utc).replace(":00 ", " ") : wallClock(time, utc).replace(/(( 00:00)?:00)?\.000$/, ""),
  );
  return `${from} to ${to.startsWith(`${from.slice(0, 10)} `) ? to.slice(11) : to}`;
}
