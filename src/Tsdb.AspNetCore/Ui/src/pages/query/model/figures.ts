import { querySelectorFigures, type StatementSender, withRowFigures } from "../../../api/figures";
import { orPlain } from "../../../api/histories";
import { plainSelectorOf } from "../../../promql/selectors";
import type { Grid } from "../../../series/grid";
import { maxLines } from "../../../series/lines";
import { keyOf, type QueryResponse } from "../../../series/response";
import { type Figure, summarize } from "../../../series/thinning";

const ofLegend: Figure[] = ["min", "max", "mean", "last"];
const consequence = "The legend describes the drawn points, not the samples";

/** Gives the graph of a selector the figures of its samples. Any other expression has no samples but its values at the steps. */
export async function withSelectorFigures(response: QueryResponse, query: string, grid: Grid, signal: AbortSignal): Promise<QueryResponse> {
  const selector = plainSelectorOf(query);
  if (!selector?.name || !response.series.some(({ values }) => values.length)) return response;

  const figured = querySelectorFigures(selector.text, selector.name, ofLegend, grid, 20 * maxLines, signal).then((found) => {
    const summaries = new Map(found.series.map((one) => [keyOf(one), one.summary]));
    const series = response.series.map((one) => {
      const drawn = summarize(one.values);
      const { min = NaN, max = NaN, mean = NaN, last = drawn.last } = summaries.get(keyOf(one)) ?? {};
      return one.histograms.length ? one : { ...one, summary: { ...drawn, min, max, mean, last } };
    });
    return { ...response, series };
  });
  return orPlain(figured, response, consequence, signal);
}

/** Runs a statement for a graph and its legend. */
export async function queryWithFigures(query: string, sql: boolean, grid: Grid, send: StatementSender, signal: AbortSignal) {
  const response = await send(query, grid);
  return orPlain(withRowFigures(response, query, sql, ofLegend, grid, send), response, consequence, signal);
}
