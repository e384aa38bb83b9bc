import { withFigureColumns, withFiguresOfRows } from "../influxql/means";
import { nameLabel } from "../promql/labels";
import type { Grid, Interval } from "../series/grid";
import { keyOf, type QueryResponse } from "../series/response";
import { type Figure, summarize } from "../series/thinning";
import { formatDuration } from "../text/duration";
import { queryInstant } from "./queries";

// The server computes the figures of a legend or a panel from the samples, because drawn points are only a selection or means of them.

export type StatementSender = (query: string, grid: Grid) => Promise<QueryResponse>;

/** A window of PromQL excludes its start and includes its end, and a time range does the opposite. */
export const windowOf = (selector: string, { start, end }: Interval) => ({ samples: `${selector}[${formatDuration(end - start)}]`, time: end - 1 });

/** Returns the series of one metric, with the figures of their samples as the summary. */
export async function querySelectorFigures(selector: string, metric: string, figures: Figure[], range: Interval, limit: number, signal: AbortSignal) {
  const { samples, time } = windowOf(selector, range);
  const responses = await Promise.all(figures.map((figure) => queryInstant(`${figure.replace("mean", "avg")}_over_time(${samples})`, time, { limit }, signal)));
  const found = responses.map(({ series }) => new Map(series.map((one) => [keyOf(one), one.values[0]])));
  const series = responses[0].series.map((one) => ({
    ...one,
    labels: new Map([[nameLabel, metric], ...one.labels]), // most functions drop the name
    summary: { ...summarize(one.values), ...Object.fromEntries(figures.map((figure, i) => [figure, found[i].get(keyOf(one)) ?? NaN])) },
  }));
  return { ...responses[0], series };
}

/** Gives the columns of a statement's response that are the mean of each step the figures of the rows behind the means. */
export async function withRowFigures(response: QueryResponse, query: string, sql: boolean, figures: Figure[], { start, end }: Interval, send: StatementSender) {
  const extended = withFigureColumns(query, sql, figures);
  if (!extended || !response.series.length) return response;
  return withFiguresOfRows(response, await send(extended, { start, end, step: end - start }), figures);
}
