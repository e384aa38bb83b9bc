import { selectorsOf } from "../promql/selectors";
import type { Grid } from "../series/grid";
import { maxLines, onGrid } from "../series/lines";
import { keyOf, type QueryResponse, type Series } from "../series/response";
import { peaksOf, summarize } from "../series/thinning";
import { formatDuration } from "../text/duration";
import { orPlain, queryConnected } from "./histories";
import { queryInstant, queryRange } from "./queries";

const limit = { limit: maxLines };

/**
 * Evaluates PromQL for a graph. A selector yields only the last sample of each step, so the extremes and the mean of the others are requested too. Any other
 * expression has no samples but its values at the steps.
 */
export async function queryGraph(query: string, grid: Grid, signal: AbortSignal): Promise<QueryResponse> {
  const response = await queryConnected(query, grid, signal);
  const selector = selectorsOf(query).find(({ name, text }) => name && text === query.trim());

  // The limit cuts only the response: these requests would read all series.
  if (!selector || response.isTruncated || !response.series.some(({ values }) => values.length) || grid.end === grid.start) return response;
  return orPlain(
    withSkippedSamples(response, selector.text, grid, signal),
    response,
    "Only the last sample of each step is shown, without the extremes",
    signal,
  );
}

async function withSkippedSamples(response: QueryResponse, selector: string, grid: Grid, signal: AbortSignal): Promise<QueryResponse> {
  const [step, range] = [grid.step, grid.end - grid.start].map(formatDuration);
  const crowded = await queryInstant(`max_over_time(max(count_over_time(${selector}[${step}]))[${range}:${step}]) > 1`, grid.end, limit, signal);
  if (!crowded.series.length) return response;

  // The samples of the first step precede the range.
  const later = { ...grid, times: grid.times?.filter((time, i, all) => time >= grid.start + grid.step || i === all.length - 1) };
  const [lows, highs, means] = (
    await Promise.all([
      queryRange(`min_over_time(${selector}[${step}])`, later, limit, signal),
      queryRange(`max_over_time(${selector}[${step}])`, later, limit, signal),
      queryInstant(`avg_over_time(${selector}[${range}])`, grid.end, limit, signal),
    ])
  ).map(({ series }) => new Map(series.map((one) => [keyOf(one), one])));
  const series = response.series.map((one): Series => {
    const [low, high, mean] = [lows, highs, means].map((found) => found.get(keyOf(one)));
    if (!low || !high || !mean || one.histograms.length) return one;
    const values = onGrid(one, grid);
    const peaks = peaksOf(values, onGrid(low, grid), onGrid(high, grid));
    const [drawn, ofSteps] = [summarize(peaks ?? values), summarize(values)];
    const [min, max] = [Math.min(drawn.min, summarize(low.values).min), Math.max(drawn.max, summarize(high.values).max)];
    return { ...one, peaks, summary: { ...ofSteps, min, max, mean: mean.values[0] } };
  });
  return { ...response, series };
}
