import { type Grid, type Interval, timeAt } from "./grid";
import { onGrid } from "./lines";
import type { Series } from "./response";

/** When a stored series has reported. */
export interface History {
  selector: string;
  key: string;
  /** Ascending; at most one for each step. */
  times: number[];
  /** See `maxDistanceOf`. */
  maxDistance: number;
  /** The times that a staleness marker follows. */
  ends: Set<number>;
}

export const longestDistance = (histories: History[]) => Math.max(0, ...histories.map(({ maxDistance }) => maxDistance));

/**
 * Returns the lookback for an expression over these series: long enough for the slowest, unless that would keep a faster one in a sum after it fell silent.
 * The end of the interval must not be in the future.
 */
export function sharedLookback(histories: History[], { start, end }: Interval): number {
  const wanted = longestDistance(histories);
  const fallsSilent = ({ times, maxDistance, ends }: History) =>
    times.some((time, i) => {
      const next = times[i + 1] ?? Infinity;
      return !ends.has(time) && Math.min(next, end) - time > maxDistance && Math.min(next, time + wanted) > start;
    });
  return Math.min(wanted, ...histories.filter((history) => history.maxDistance && fallsSilent(history)).map(({ maxDistance }) => maxDistance));
}

/**
 * Returns a series with the steps between its regular samples filled. Outages stay as they are.
 * @param held The same series as `plain`, evaluated with a long lookback.
 */
export function connected(plain: Series | undefined, held: Series, { times, maxDistance }: History, grid: Grid, now: number): Series {
  const [own, heldValues] = [plain && onGrid(plain, grid), onGrid(held, grid)];
  const ownTimes = new Set(plain?.times);
  const kept: [time: number, value: number][] = [];
  let next = 0;
  for (const [index, value] of heldValues.entries()) {
    const time = timeAt(grid, index);
    while (times[next] <= time) next++;
    const isRegular = (times[next] ?? now) - times[next - 1] <= maxDistance;
    if (own && ownTimes.has(time)) kept.push([time, own[index]]);
    else if (isRegular && !Number.isNaN(value)) kept.push([time, value]);
  }
  return { ...held, times: Float64Array.from(kept, ([time]) => time), values: Float64Array.from(kept, ([, value]) => value) };
}
