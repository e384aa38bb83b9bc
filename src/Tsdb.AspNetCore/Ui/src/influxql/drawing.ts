import { maxDistanceOf } from "../series/cadence";
import { type Grid, indexAt, stepCount, timeAt } from "../series/grid";
import { maxLines } from "../series/lines";
import type { Sample, Series, TargetResponse } from "../series/response";
import { peaksOf, summarize } from "../series/thinning";
import { hasTime } from "./tables";

/** The median distance between rows; undefined for a single row. */
function spacingOf(times: Float64Array): number | undefined {
  const distances = times
    .slice(1)
    .map((time, i) => Math.abs(time - times[i]))
    .filter(Boolean);
  return distances.sort().at((distances.length - 1) >> 1);
}

/** The times of the rows of each series. A table of SQL mixes its series, in any order. */
function timelinesOf({ tables = [], series }: TargetResponse): Float64Array[] {
  if (tables.some(({ types }) => types)) return series.map(({ times }) => times).filter((times) => times.length);
  return tables.filter(hasTime).map(({ rows }) => Float64Array.from(rows, (row) => Number(row[0])));
}

/**
 * Returns the grid on which to draw results. A statement chooses its own times, so the grid follows the rows: their spacing, which keeps lines connected, and
 * their extent unless `keepsRange`. PromQL results need the requested grid.
 */
export function gridOf(responses: TargetResponse[], requested: Grid, keepsRange: boolean, stepFor: (range: number) => number): Grid {
  const timelines = responses.flatMap(timelinesOf);
  if (!timelines.length || responses.some((response) => !response.tables)) return requested;

  const times = Float64Array.from(timelines.flatMap((timeline) => [timeline[0], timeline[timeline.length - 1]])).sort();
  const first = times[0];
  const { start, end } = keepsRange ? requested : { start: first, end: times[times.length - 1] };
  const spacing = timelines.reduce((least, timeline) => Math.min(least, spacingOf(timeline) ?? Infinity), Infinity);
  const finest = end > start ? stepFor(end - start) : requested.step;
  const step = spacing === Infinity ? finest : Math.max(finest, spacing);
  const reached = (all: number[]) => all.filter((time) => time > start - 1.5 * step && time <= end); // a group may begin before the range
  const anchors = reached((step === spacing && sharedTimes(timelines, step)) || [first]);
  const steps = stepsThrough(anchors.length ? anchors : [start], { start, end, step });
  return { start: Math.min(start, steps[0]), end: end > start ? end : start + step, step, times: steps };
}

/** The times of the rows, if all series have theirs at the same times, about a step apart. Local days and months differ in length. */
function sharedTimes(timelines: Float64Array[], step: number): number[] | undefined {
  const distinct = new Set<number>();
  for (const timeline of timelines) for (const time of timeline) distinct.add(time);
  const times = [...distinct].sort((a, b) => a - b);
  return times.some((time, i) => time - times[i - 1] < step / 2) ? undefined : times;
}

/** Adds steps before, between and after some times, so that missing rows leave a gap. */
function stepsThrough(anchors: number[], { start, end, step }: Grid): number[] {
  const steps: number[] = [];
  for (let count = Math.floor((anchors[0] - start) / step); count > 0; count--) steps.push(anchors[0] - count * step);
  for (const [i, anchor] of anchors.entries()) {
    steps.push(anchor);
    const limit = i + 1 < anchors.length ? anchors[i + 1] - step / 2 : end;
    for (let time = anchor + step; time < limit; time += step) steps.push(time);
  }
  return steps;
}

/** Returns a response with one value per step for each numeric column. @param connects False for bars, which would pass off a filled step as a row. */
export function resampled(response: TargetResponse, grid: Grid, connects = true): TargetResponse {
  if (!response.tables) return response;
  const steps = Float64Array.from({ length: stepCount(grid) }, (_, index) => timeAt(grid, index));
  const numeric = response.series.filter(({ values }) => values.some(Number.isFinite));
  const series = numeric.slice(0, maxLines).map((one) => onSteps(ascending(one), grid, steps, connects));
  return { ...response, series, isTruncated: numeric.length > maxLines };
}

/** Returns a response with the newest value of each column, whatever its type and its time. */
export function newest(response: TargetResponse): TargetResponse {
  if (!response.tables) return response;
  const series = response.series.filter(({ times }) => times.length).map(ascending);
  const last = (one: Series) => ({ ...one, times: one.times.slice(-1), values: one.values.slice(-1), texts: one.texts?.slice(-1) });
  return { ...response, series: series.map((one) => ({ ...last(one), summary: one.summary ?? summarize(one.values) })) };
}

export function ascending(series: Series): Series {
  const { times, values, texts } = series;
  return times[0] > times[times.length - 1] ? { ...series, times: times.toReversed(), values: values.toReversed(), texts: texts?.toReversed() } : series;
}

/** Where several rows are nearest to a step, its value is their mean, and their extremes are kept beside it. */
function onSteps(series: Series, grid: Grid, steps: Float64Array, connects: boolean): Series {
  const { times, values } = series;
  const [sums, counts, lows, highs, firsts, lasts] = [0, 0, NaN, NaN, NaN, NaN].map((initial) => new Float64Array(steps.length).fill(initial));
  for (let i = 0; i < times.length; i++) {
    const index = indexAt(grid, times[i]);
    if (Math.abs(steps[index] - times[i]) > grid.step || Number.isNaN(values[i])) continue; // outside the grid, or not a number
    sums[index] += values[i];
    if (!counts[index]) firsts[index] = times[i];
    lasts[index] = times[i];
    counts[index]++;
    if (!(lows[index] <= values[i])) lows[index] = values[i];
    if (!(highs[index] >= values[i])) highs[index] = values[i];
  }
  const ofRows = sums.map((sum, index) => sum / counts[index]);
  const means = connects ? bridged(ofRows, firsts, lasts) : ofRows;
  const peaks = peaksOf(means, lows, highs);
  const sampleAt = (index: number, withPeaks: boolean) =>
    Number.isNaN(means[index]) ? undefined : nearestRow(series, grid, index, withPeaks && peaks?.[index] !== means[index] ? peaks?.[index] : undefined);
  return { ...series, times: steps, values: means, texts: undefined, peaks, sampleAt, summary: series.summary ?? summarize(values) };
}

/** @param peak The extreme that the step shows, which may be that of a neighboring step. */
function nearestRow({ times, values }: Series, grid: Grid, index: number, peak: number | undefined): Sample {
  const at = timeAt(grid, index);
  let nearest = -1;
  for (let i = 0; i < times.length; i++) {
    const qualifies = peak === undefined ? !Number.isNaN(values[i]) : values[i] === peak;
    if (qualifies && !(Math.abs(times[nearest] - at) <= Math.abs(times[i] - at))) nearest = i;
  }
  return { time: times[nearest], value: values[nearest], index: peak === undefined ? indexAt(grid, times[nearest]) : index };
}

/**
 * Connects the values of a series that has fewer rows than the grid has steps. An outage remains a gap.
 * @param firsts The time of the first row of each step. Distances in steps would mistake a late row for a missing one.
 */
function bridged(values: Float64Array, firsts: Float64Array, lasts: Float64Array): Float64Array {
  const present = [...values.keys()].filter((index) => !Number.isNaN(values[index]));
  const maxDistance = maxDistanceOf(present.map((index) => lasts[index]));
  for (const [i, to] of present.slice(1).entries()) {
    const from = present[i];
    if (firsts[to] - lasts[from] > maxDistance) continue;
    for (let index = from + 1; index < to; index++) values[index] = values[from] + ((values[to] - values[from]) * (index - from)) / (to - from);
  }
  return values;
}
