import { orPlain } from "../../../api/histories";
import { queryInstant } from "../../../api/queries";
import { withFigureColumns, withFiguresOfRows } from "../../../influxql/means";
import { selectorsOf } from "../../../promql/selectors";
import type { Grid, Interval } from "../../../series/grid";
import { maxLines } from "../../../series/lines";
import { keyOf, type QueryResponse } from "../../../series/response";
import { summarize } from "../../../series/thinning";
import { formatDuration } from "../../../text/duration";

const consequence = "The legend describes the drawn points, not the samples";

/** The selector that a query consists of, if it does. */
export const plainSelectorOf = (query: string) => selectorsOf(query).find(({ text }) => text === query.trim());

/** A window of PromQL excludes its start and includes its end, and a time range does the opposite. */
export const windowOf = (selector: string, { start, end }: Interval) => ({ samples: `${selector}[${formatDuration(end - start)}]`, time: end - 1 });

/** Gives the graph of a selector the figures of its samples. Any other expression has no samples but its values at the steps. */
export async function withSelectorFigures(response: QueryResponse, query: string, grid: Grid, signal: AbortSignal): Promise<QueryResponse> {
  const selector = plainSelectorOf(query);
  if (!selector?.name || !response.series.some(({ values }) => values.length)) return response;

  const { samples, time } = windowOf(selector.text, grid);
  const load = async (name: string) => {
    const { series } = await queryInstant(`${name}_over_time(${samples})`, time, { limit: 20 * maxLines }, signal);
    return new Map(series.map((one) => [keyOf(one), one.values[0]]));
  };
  const figured = Promise.all(["min", "max", "avg", "last"].map(load)).then((found) => ({
    ...response,
    series: response.series.map((one) => {
      const drawn = summarize(one.values);
      const [min = NaN, max = NaN, mean = NaN, last = drawn.last] = found.map((values) => values.get(keyOf(one)));
      return one.histograms.length ? one : { ...one, summary: { ...drawn, min, max, mean, last } };
    }),
  }));
  return orPlain(figured, response, consequence, signal);
}

/** Runs a statement for a graph. If it takes the mean of each step, the figures are those of the rows behind the means. */
export async function queryWithFigures(
  query: string,
  sql: boolean,
  grid: Grid,
  send: (query: string, grid: Grid) => Promise<QueryResponse>,
  signal: AbortSignal,
) {
  const response = await send(query, grid);
  const extended = withFigureColumns(query, sql);
  if (!extended || !response.series.length) return response;
  const figured = send(extended, { start: grid.start, end: grid.end, step: grid.end - grid.start }).then((found) => withFiguresOfRows(response, found));
  return orPlain(figured, response, consequence, signal);
}
