import { queryChart } from "../../../api/charts";
import { createTimeSlicer } from "../../../api/pacing";
import { withoutPaging } from "../../../influxql/browsing";
import * as samples from "../../../series/export";
import { exactSamples, type QueryResponse, type Series, type Table, type TargetResponse } from "../../../series/response";
import * as rows from "../../../sql/export";
import { rowPageOf } from "../../../sql/recognition";
import { isoTime } from "../../../text/time";
import { saveFile } from "../../../widgets/saveFile";
import { chartOf, type Result } from "./evaluate";

export type Format = "csv" | "spreadsheet" | "json";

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
  const { sql, display, requested, isConfirmed, now } = shown;
  if (isConfirmed || display === "explain") return response;
  const chart = chartOf(rowPageOf(response.query, sql) ? withoutPaging(response.query) : response.query, shown);
  return queryChart({ ...chart, form: response.isStatement || display === "chart" ? "export" : chart.form, limit: 0 }, requested, signal, now);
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
