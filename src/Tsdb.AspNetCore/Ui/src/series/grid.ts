import { day, hour, minute, second } from "../text/duration";
import { clamp } from "../text/numbers";
import type { Period } from "../text/time";

export interface Interval {
  start: number;
  end: number;
}

/** A time range, which excludes its end, and the step at which it is drawn. */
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

export const gridFor = ({ range, end = Date.now() }: Period, step: number): Grid => ({ start: end - range, end, step });

export const stepCount = ({ start, end, step }: Grid) => Math.round((end - start) / step) + 1;
export const timeAt = ({ start, step }: Grid, index: number) => start + index * step;

/** The index of the step that is nearest to a time. */
export const indexAt = (grid: Grid, time: number) => clamp(Math.round((time - grid.start) / grid.step), 0, stepCount(grid) - 1);

/** The number of ascending times up to one, inclusive. */
export function countUpTo(times: Float64Array, time: number): number {
  let [low, high] = [0, times.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (times[middle] <= time) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Scales an interval around `anchor`, then shifts it by `move`. Both are fractions of its length. */
export function transformed({ start, end }: Interval, stretch: number, anchor = 0.5, move = 0): Interval {
  const length = clamp((end - start) * stretch, 10, 500 * 365 * day);
  const from = start + (end - start) * anchor + length * (move - anchor);
  return { start: from, end: from + length };
}
