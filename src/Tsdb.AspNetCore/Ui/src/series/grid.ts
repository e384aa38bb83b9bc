import { day, hour, minute, second } from "../text/duration";
import { clamp } from "../text/numbers";
import type { Period } from "../text/time";

export interface Interval {
  start: number;
  end: number;
}

/** A time range, and the steps at which it is drawn. A statement reads the rows from `start` until before `end`, whatever the steps are. */
export interface Grid extends Interval {
  step: number;
  /** The times of the steps, ascending and not empty. By default they are `step` apart, from `start` to `end` inclusive. */
  times?: number[];
}

/** Far more than the server evaluates. */
const maxListedSteps = 100_000;

const steps = [
  ...[1, 2, 5, 10, 20, 50, 100, 200, 500],
  ...[second, minute].flatMap((unit) => [1, 2, 5, 10, 15, 30].map((count) => count * unit)),
  ...[1, 2, 3, 6, 12].map((count) => count * hour),
  ...[1, 2, 7, 30, 90, 365].map((count) => count * day),
];

/** Returns a round step that yields about one point per 2 pixels. */
export const stepFor = (range: number, widthPx: number) => steps.find((step) => step >= range / clamp(widthPx / 2, 120, 1000)) ?? 365 * day;

/** The last time at which PromQL is evaluated: a rate would dip in the future. A range that has not begun is left as it is, since it can only hold forecasts. */
export const lastTimeOf = ({ start, end }: Interval, now = Date.now()) => (start < now ? Math.min(end, now) : end);

/**
 * Returns exactly the period, with steps at the multiples of `step`, so that lines do not jitter on refresh and the server can reuse its results.
 * @param reachesEnd True to add a shorter last step, which shows the newest sample. Its window overlaps that of the step before.
 */
export function gridFor({ range, end: fixedEnd }: Period, step: number, reachesEnd = true, now = Date.now()): Grid {
  const end = fixedEnd ?? now;
  const grid = { start: end - range, end, step };
  if (range / step > maxListedSteps) return grid;

  const last = lastTimeOf(grid, now);
  const times: number[] = [];
  for (let time = Math.ceil(grid.start / step) * step; time <= last; time += step) times.push(time);
  if (!times.length || (reachesEnd && times.at(-1) !== last)) times.push(last);
  return { ...grid, times };
}

export const stepCount = ({ start, end, step, times }: Grid) => times?.length ?? Math.round((end - start) / step) + 1;
export const timeAt = ({ start, step, times }: Grid, index: number) => times?.[index] ?? start + index * step;

/** The index of the step that is nearest to a time. */
export function indexAt(grid: Grid, time: number): number {
  const { start, step, times } = grid;
  let index = clamp(Math.round((time - (times?.[0] ?? start)) / step), 0, stepCount(grid) - 1);
  if (!times) return index;
  while (time < (times[index - 1] + times[index]) / 2) index--;
  while (time >= (times[index] + times[index + 1]) / 2) index++;
  return index;
}

/** Scales an interval around `anchor`, then shifts it by `move`. Both are fractions of its length. */
export function transformed({ start, end }: Interval, stretch: number, anchor = 0.5, move = 0): Interval {
  const length = clamp((end - start) * stretch, 10, 500 * 365 * day);
  const from = start + (end - start) * anchor + length * (move - anchor);
  return { start: from, end: from + length };
}
