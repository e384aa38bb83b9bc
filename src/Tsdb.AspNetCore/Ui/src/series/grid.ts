import { day, hour, minute, second } from "../text/duration";
import { clamp } from "../text/numbers";
import type { Period } from "../text/time";

export interface Interval {
  start: number;
  end: number;
}

/** The evaluation timestamps of a range query; both ends are inclusive. */
export interface Grid extends Interval {
  step: number;
}

const steps = [
  ...[1, 2, 5, 10, 20, 50, 100, 200, 500],
  ...[second, minute].flatMap((unit) => [1, 2, 5, 10, 15, 30].map((count) => count * unit)),
  ...[1, 2, 3, 6, 12].map((count) => count * hour),
  ...[1, 2, 7, 30, 90, 365].map((count) => count * day),
];

/** Returns a round step that yields about one point per 2 pixels. */
export const stepFor = (range: number, widthPx: number) => steps.find((step) => step >= range / clamp(widthPx / 2, 120, 1000)) ?? 365 * day;

/** Aligns both ends to the step, so that lines do not jitter on refresh. The end is rounded up to include the newest sample. */
export function gridFor({ range, end }: Period, step: number): Grid {
  const last = Math.ceil((end ?? Date.now()) / step) * step;
  return { start: Math.floor(((end ?? last) - range) / step) * step, end: last, step };
}

export const stepCount = (grid: Grid) => Math.round((grid.end - grid.start) / grid.step) + 1;
export const timeAt = (grid: Grid, index: number) => grid.start + index * grid.step;
export const indexAt = (grid: Grid, time: number) => clamp(Math.round((time - grid.start) / grid.step), 0, stepCount(grid) - 1);

/** Scales an interval around `anchor`, then shifts it by `move`. Both are fractions of its length. */
export function transformed({ start, end }: Interval, stretch: number, anchor = 0.5, move = 0): Interval {
  const length = clamp((end - start) * stretch, 10, 500 * 365 * day);
  const from = start + (end - start) * anchor + length * (move - anchor);
  return { start: from, end: from + length };
}
