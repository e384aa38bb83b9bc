import { latestOf, newestRowStatements, selectsRows } from "../influxql/ages";
import { expandMacros } from "../influxql/statements";
import { seriesOf, TableCollector } from "../influxql/tables";
import { labelsText } from "../promql/labels";
import type { Grid } from "../series/grid";
import type { QueryResponse, Table } from "../series/response";
import { formatCount } from "../text/numbers";
import { ApiError, type Parameters, send, serverUnreachable } from "./client";
import { createTimeSlicer } from "./pacing";

/** The database of the series that were written without one. */
export const builtInDatabase = "tsdb";
const maxCells = 1_000_000;

export const readTables = async (statements: string, db: string | undefined, signal?: AbortSignal) =>
  (await collect({ q: statements, db, read_only: "true" }, signal)).tables;

export const listDatabases = async (signal?: AbortSignal) =>
  (await readTables("SHOW DATABASES", undefined, signal)).flatMap((table) => table.rows.map(([name]) => String(name)));

export const defaultDatabase = (names: string[]) => names.find((name) => name !== builtInDatabase) ?? builtInDatabase;

/** True if the server rejected statements because they would change something. */
export const needsConfirmation = (error: Error) => error instanceof ApiError && error.message.includes("(parameter read_only)");

/** The server runs statements that change something only if `isConfirmed`: a link, a reload or a refresh must never delete data. */
export async function queryInflux(query: string, database: string, grid: Grid, isConfirmed: boolean, signal?: AbortSignal): Promise<QueryResponse> {
  const db = database || defaultDatabase(await listDatabases(signal));
  const { tables, warnings } = await collect({ q: expandMacros(query, grid), db, read_only: String(!isConfirmed) }, signal);
  return { tables, series: tables.flatMap(seriesOf), isTruncated: false, samplesRead: 0, warnings, infos: [] };
}

/** Adds to each series of a response the time of its newest stored row. */
export async function withRowAges(response: QueryResponse, query: string, database: string, grid: Grid, signal: AbortSignal): Promise<QueryResponse> {
  if (selectsRows(query)) return { ...response, series: response.series.map((one) => ({ ...one, latest: latestOf(one.times, grid.end) })) };
  const statements = newestRowStatements(query);
  if (!statements.length || !response.tables?.length) return response;

  const { tables = [] } = await queryInflux(statements.join(";"), database, grid, false, signal);
  const keyOf = ({ name, tags }: Table, column: number) => `${column} ${name}${labelsText(tags)}`;
  const ages = new Map(tables.map((table) => [keyOf(table, table.statement), latestOf(seriesOf(table)[0].times, grid.end)]));
  return {
    ...response,
    series: response.tables.flatMap((table) => seriesOf(table).map((one, column) => ({ ...one, latest: ages.get(keyOf(table, column)) }))),
  };
}

async function collect(parameters: Parameters, signal?: AbortSignal): Promise<TableCollector> {
  const response = await send("POST", "query", { ...parameters, epoch: "ms", chunked: "true" }, signal);
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  const collector = new TableCollector();
  const maybeYield = createTimeSlicer();
  let unfinished = "";
  while (reader) {
    const { done, value } = await reader.read().catch(() => {
      throw serverUnreachable();
    });
    if (done) break;
    const lines = value.split("\n");
    lines[0] = unfinished + lines[0];
    unfinished = lines.pop() ?? "";
    for (const line of lines) {
      if (collector.cellCount > maxCells) {
        collector.warnings.push(`Only the first ${formatCount(collector.cellCount)} values were loaded. Add $timeFilter, GROUP BY time or LIMIT.`);
        await reader.cancel();
        return collector;
      }
      collector.add(line);
    }
    await maybeYield();
  }
  return collector;
}
