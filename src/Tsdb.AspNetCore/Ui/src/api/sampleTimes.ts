import { signal as createSignal } from "@preact/signals";
import type { Grid } from "../series/grid";
import { onGrid } from "../series/lines";
import { keyOf, type QueryResponse, type SampleFinder, type Series } from "../series/response";
import { day, formatDuration, second } from "../text/duration";
import { withLookback } from "./histories";
import { queryRange } from "./queries";

/**
 * Lets the series of a selector's graph tell the time of each drawn sample. The times cost as much as the graph, so they are loaded when the first is asked
 * for. The graph is complete without them, so a failure is not reported.
 */
export function withSampleTimes(response: QueryResponse, selector: string, grid: Grid, signal: AbortSignal): QueryResponse {
  const loaded = createSignal<Map<string, Float64Array>[]>([]);
  const ofSteps = ["min", "ts_of_min", "max", "ts_of_max"].map((name) => `${name}_over_time(${selector}[${formatDuration(grid.step)}])`);
  const queries = [`timestamp(${selector})`, ...(response.series.some(({ peaks }) => peaks) ? ofSteps : [])];
  let isRequested = false;
  const load = async () => {
    isRequested = true;
    const lookback = withLookback(Math.max(day, grid.end - grid.start)); // a slow series is held for long
    const responses = await Promise.all(queries.map((query) => queryRange(query, grid, lookback, signal)));
    loaded.value = responses.map(({ series }) => new Map(series.map((one) => [keyOf(one), onGrid(one, grid)])));
  };
  const finderOf =
    (one: Series): SampleFinder =>
    (index, withPeaks) => {
      if (!isRequested) load().catch(() => {});
      const [stamps, lows, lowStamps, highs, highStamps] = loaded.value.map((found) => found.get(keyOf(one)));
      const own = onGrid(one, grid)[index];
      const value = (withPeaks ? one.peaks?.[index] : undefined) ?? own;

      // An extreme may be drawn up to two steps from its own.
      const stampOfPeak = (at: number) => (lows?.[at] === value ? lowStamps?.[at] : highs?.[at] === value ? highStamps?.[at] : undefined);
      const stamp = value === own ? stamps?.[index] : [0, -1, 1, -2, 2].map((offset) => stampOfPeak(index + offset)).find(Number.isFinite);
      return stamp === undefined || Number.isNaN(stamp) ? undefined : { time: Math.round(stamp * second), value, index };
    };
  return { ...response, series: response.series.map((one) => ({ ...one, sampleAt: finderOf(one) })) };
}
