import { type Grid, indexAt, stepCount, timeAt } from "../series/grid";
import { maxLines } from "../series/lines";
import type { Series, Table, TargetResponse } from "../series/response";
import { usesTimeFilter } from "./statements";
import { hasTime } from "./tables";

/** The median distance between rows; undefined for a single row. */
function spacingOf({ rows }: Table): number | undefined {
  const distances = Float64Array.from(rows.slice(1), (row, i) => Math.abs(Number(row[0]) - Number(rows[i][0]))).filter(Boolean);
  return distances.sort().at((distances.length - 1) >> 1);
}

/**
 * Returns the grid on which to draw results. InfluxQL chooses its own times, so the grid follows the rows: their spacing, which keeps lines connected, and
 * their extent unless `$timeFilter` is used. PromQL results need the requested grid.
 */
export function gridOf(responses: TargetResponse[], requested: Grid, stepFor: (range: number) => number): Grid {
  const tables = responses.flatMap((response) => response.tables ?? []).filter(hasTime);
  if (!tables.length || responses.some((response) => !response.tables)) return requested;

  const times = Float64Array.from(tables.flatMap(({ rows }) => [rows[0], rows[rows.length - 1]].map((row) => Number(row[0])))).sort();
  const first = times[0];
  const { start, end } = responses.some(({ query }) => usesTimeFilter(query)) ? requested : { start: first, end: times[times.length - 1] };
  const spacing = tables.reduce((least, table) => Math.min(least, spacingOf(table) ?? Infinity), Infinity);
  const finest = end > start ? stepFor(end - start) : requested.step;
  const step = spacing === Infinity ? finest : Math.max(finest, spacing);
  const aligned = first + Math.floor((start - first) / step) * step;
  return { start: aligned, end: aligned + Math.max(1, Math.ceil((end - aligned) / step)) * step, step };
}

/** Returns a response with one value per step for each numeric column: the mean, if several rows are nearest to a step. */
export function resampled(response: TargetResponse, grid: Grid): TargetResponse {
  if (!response.tables) return response;
  const steps = Float64Array.from({ length: stepCount(grid) }, (_, index) => timeAt(grid, index));
  let isAveraged = false;
  const onSteps = ({ labels, times, values }: Series): Series => {
    const [sums, counts] = [new Float64Array(steps.length), new Float64Array(steps.length)];
    for (let i = 0; i < times.length; i++) {
      const index = indexAt(grid, times[i]);
      if (Math.abs(steps[index] - times[i]) > grid.step) continue; // outside the grid
      sums[index] += values[i];
      if (++counts[index] > 1) isAveraged = true;
    }
    return { labels, times: steps, values: sums.map((sum, index) => sum / counts[index]), histograms: [] };
  };
  const series = response.series
    .filter(({ values }) => values.some(Number.isFinite))
    .slice(0, maxLines)
    .map(onSteps);
  return { ...response, series, isAveraged };
}
