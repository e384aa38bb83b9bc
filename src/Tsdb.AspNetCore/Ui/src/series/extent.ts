import { day, hour, minute, second } from "../text/duration";
import { pluralize } from "../text/numbers";
import { formatTime, wallClock } from "../text/time";

/** Some rows of a table. Without rows, there are no times. */
export interface Extent {
  rows: number;
  minTimeMs?: number;
  maxTimeMs?: number;
}

/** A date alone is stored as midnight UTC, which is the day before in other zones. */
const areDates = (minTimeMs: number, maxTimeMs: number) => minTimeMs % day === 0 && maxTimeMs % day === 0;

export function describeExtent({ rows, minTimeMs, maxTimeMs }: Extent, utc: boolean): string {
  if (minTimeMs === undefined || maxTimeMs === undefined) return pluralize(rows, "row");
  const format = (time: number) => (areDates(minTimeMs, maxTimeMs) ? wallClock(time, true).slice(0, 10) : formatTime(time, utc));
  return `${pluralize(rows, "row")} from ${format(minTimeMs)} to ${format(maxTimeMs)}`;
}

/** The time range that shows all rows between two times. */
export function viewOf(minTimeMs: number, maxTimeMs: number) {
  const unit = [hour, minute].find((size) => maxTimeMs - minTimeMs >= 24 * size) ?? second;
  const start = Math.floor(minTimeMs / unit) * unit;
  const end = (Math.floor(maxTimeMs / unit) + 1) * unit;
  return { range: end - start, end, step: undefined, ...(areDates(minTimeMs, maxTimeMs) && { utc: true }) };
}
