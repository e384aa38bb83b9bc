import { windowOf } from "../../../api/figures";
import { exportInflux } from "../../../api/influx";
import { createTimeSlicer } from "../../../api/pacing";
import { lookbackOf, queryInstant, queryRange } from "../../../api/queries";
import { expandQuery } from "../../../api/sampling";
import { plainSelectorOf } from "../../../promql/selectors";
import * as samples from "../../../series/export";
import { exactSamples, type QueryResponse, type Series, type Table, type TargetResponse } from "../../../series/response";
import * as rows from "../../../sql/export";
import { rowPageOf } from "../../../sql/recognition";
import { isoTime } from "../../../text/time";
import { saveFile } from "../../../widgets/saveFile";
import type { Result } from "./evaluate";

export type Format = "csv" | "spreadsheet" | "json";

const unlimited = { limit: 0 };

/** Saves all of a result, or throws. What is shown may be cut, thinned or rounded, so the queries run again over the same range. */
export async function exportResult(shown: Result, format: Format, signal: AbortSignal) {
  const responses = await Promise.all(shown.responses.map(async (response) => ({ ...response, ...(await complete(response, shown, signal)) })));
  const chunks: Blob[] = [];
  const maybeYield = createTimeSlicer();
  for (const chunk of textOf(responses, format)) {
    chunks.push(new Blob([chunk]));
    await maybeYield();
  }
  if (!signal.aborted) saveFile(`query-result.${format === "json" ? "json" : "csv"}`, new Blob(chunks));
}

async function complete(response: TargetResponse, shown: Result, signal: AbortSignal): Promise<Partial<QueryResponse>> {
  const { db, sql, variables, display, requested: grid, instant, range, isConfirmed } = shown;
  const { tables } = response;
  const query = rowPageOf(response.query, sql) ? response.query.replace(/ LIMIT \d+( OFFSET \d+)?$/, "") : response.query; // all pages of a table
  if (isConfirmed || display === "explain") return response;
  if (sql) return (await import("../../../api/sql")).querySql({ query, database: db, grid, variables, isExport: true }, signal);
  if (tables) return { tables: await exportInflux(query, db, grid, signal) };

  const selector = display === "chart" && plainSelectorOf(query);
  if (selector) {
    const { samples, time } = windowOf(selector.text, grid);
    return queryInstant(samples, time, unlimited, signal);
  }
  if (!response.isTruncated) return response;
  const text = await expandQuery(query, grid, signal, range);
  const all = await (instant === undefined
    ? queryRange(text, grid, unlimited, signal)
    : queryInstant(text, instant, { ...unlimited, lookback_delta: lookbackOf(grid.step) }, signal));
  if (all.isTruncated || all.series.length < response.series.length) throw new Error("Not all series could be loaded. Select fewer of them.");
  return all;
}

function textOf(responses: TargetResponse[], format: Format): Iterable<string> {
  if (!responses.some(({ tables }) => tables)) return format === "json" ? samples.toJson(responses) : samples.toCsv(responses);
  const write = { csv: rows.toCsv, spreadsheet: rows.toSpreadsheet, json: rows.toJson }[format];
  return write(responses.map((response) => ({ ...response, tables: response.tables ?? response.series.map(tableOf) })));
}

/** Lets PromQL share a file with the rows of InfluxQL. */
const tableOf = (series: Series): Table => ({
  statement: 0,
  name: "",
  tags: series.labels,
  columns: ["time", "value"],
  rows: Array.from(exactSamples(series), ([time, value]) => [isoTime(time), Number.isFinite(Number(value)) ? Number(value) : value]),
});
