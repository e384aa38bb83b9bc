import { day, hour, minute, second } from "../text/duration";
import { pluralize } from "../text/numbers";
import { formatTime, wallClock } from "../text/time";
import { isDate } from "./dates";

/** Some rows of a table. Without rows, there are no times. */
export interface Extent {
  rows: number;
  minTimeMs?: number;
  maxTimeMs?: number;
  /** Undefined if only the first and the last row are known. */
  areDates?: boolean;
}

/** Half of what a response may have. */
const maxDrawnValues = 500_000;

/** The graph of a longer range has steps of whole days. */
const maxRangeOfMeans = 275 * day;

export function describeExtent({ rows, minTimeMs, maxTimeMs, areDates }: Extent, utc: boolean): string {
  if (minTimeMs === undefined || maxTimeMs === undefined) return pluralize(rows, "row");
  const asDates = areDates ?? [minTimeMs, maxTimeMs].every(isDate);
  const [first, last] = [minTimeMs, maxTimeMs].map((time) => (asDates ? wallClock(time, true).slice(0, 10) : formatTime(time, utc)));
  return `${pluralize(rows, "row")} ${first === last ? `${asDates ? "on" : "at"} ${first}` : `from ${first} to ${last}`}`;
}

/** True to graph the rows themselves: the mean of a step has the time at which the step begins, which can be another day or year. */
export function isDrawnAsRows({ rows, minTimeMs, maxTimeMs, areDates }: Extent, tags: string[]): boolean {
  if (minTimeMs === undefined || maxTimeMs === undefined || rows * (tags.length + 2) > maxDrawnValues) return false;
  return maxTimeMs - minTimeMs > maxRangeOfMeans || (areDates ?? [minTimeMs, maxTimeMs].every(isDate));
}

/** The time range that shows all rows between two times. */
export function viewOf(minTimeMs: number, maxTimeMs: number) {
  const unit = [hour, minute].find((size) => maxTimeMs - minTimeMs >= 24 * size) ?? second;
  const start = Math.floor(minTimeMs / unit) * unit;
  const end = (Math.floor(maxTimeMs / unit) + 1) * unit;
  return { range: end - start, end, step: undefined };
}
