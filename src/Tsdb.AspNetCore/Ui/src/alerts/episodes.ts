import type { Labels } from "../promql/labels";
import { type Grid, indexAt, stepCount, timeAt } from "../series/grid";
import type { Series } from "../series/response";
import type { Condition } from "./condition";

/** A time during which an alert fires. */
export interface Episode {
  labels: Labels;
  start: number;
  /** Undefined if it lasts to the end of the range. */
  end?: number;
}

/** Replays a rule over the values of its measure; for silence, these are 0 while the series is silent. */
export function episodesOf({ labels, times, values }: Series, grid: Grid, { kind, threshold, duration }: Condition, latches: boolean): Episode[] {
  const steps = new Float64Array(stepCount(grid)).fill(NaN);
  for (const [i, time] of times.entries()) steps[indexAt(grid, time)] = values[i];
  const isBad = { above: (value: number) => value > threshold, below: (value: number) => value < threshold, silent: (value: number) => value === 0 }[kind];
  const wait = kind === "silent" ? 0 : duration;

  const episodes: Episode[] = [];
  let firing: Episode | undefined;
  let activeAt: number | undefined;
  for (const [index, value] of steps.entries()) {
    const time = timeAt(grid, index);
    if (isBad(value) || (firing && latches && Number.isNaN(value))) {
      activeAt ??= time;
      if (firing || time - activeAt < wait) continue;
      firing = { labels, start: time };
      episodes.push(firing);
    } else {
      if (firing) firing.end = time;
      firing = undefined;
      activeAt = undefined;
    }
  }
  return episodes;
}
