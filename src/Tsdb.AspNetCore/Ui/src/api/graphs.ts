import { plainSelectorOf } from "../promql/selectors";
import type { Grid } from "../series/grid";
import { maxLines, onGrid } from "../series/lines";
import { keyOf, type QueryResponse, type Series } from "../series/response";
import { peaksOf } from "../series/thinning";
import { formatDuration } from "../text/duration";
import { orPlain, queryConnected } from "./histories";
import { queryInstant, queryRange } from "./queries";
import { withSampleTimes } from "./sampleTimes";

const limit = { limit: maxLines };

/**
 * Evaluates PromQL for a graph. A selector yields only the last sample of each step, so the extremes of the others are requested too. Any other
 * expression has no samples but its values at the steps.
 */
export async function queryGraph(query: string, grid: Grid, signal: AbortSignal): Promise<QueryResponse> {
  const response = await queryConnected(query, grid, signal);
  const selector = plainSelectorOf(query);
  if (!selector?.name || !response.series.some(({ values }) => values.length)) return response;

  // The limit cuts only the response: these requests would read all series.
  const consequence = "Only the last sample of each step is shown, without the extremes";
  const thinned = response.isTruncated ? response : await orPlain(withSkippedSamples(response, selector.text, grid, signal), response, consequence, signal);
  return withSampleTimes(thinned, selector.text, grid, signal);
}

async function withSkippedSamples(response: QueryResponse, selector: string, grid: Grid, signal: AbortSignal): Promise<QueryResponse> {
  const [step, range] = [grid.step, grid.end - grid.start].map(formatDuration);
  const crowded = await queryInstant(`max_over_time(max(count_over_time(${selector}[${step}]))[${range}:${step}]) > 1`, grid.end, limit, signal);
  if (!crowded.series.length) return response;

  // The window of the first step begins before the range.
  const later = { ...grid, times: grid.times?.filter((time, i, all) => time >= grid.start + grid.step || i === all.length - 1) };
  const extremes = await Promise.all(["min", "max"].map((name) => queryRange(`${name}_over_time(${selector}[${step}])`, later, limit, signal)));
  const [lows, highs] = extremes.map(({ series }) => new Map(series.map((one) => [keyOf(one), one])));
  const series = response.series.map((one): Series => {
    const [low, high] = [lows, highs].map((found) => found.get(keyOf(one)));
    return !low || !high || one.histograms.length ? one : { ...one, peaks: peaksOf(onGrid(one, grid), onGrid(low, grid), onGrid(high, grid)) };
  });
  return { ...response, series };
}
