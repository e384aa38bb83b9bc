import { latestOf, newestRowStatements, selectsRows } from "../influxql/ages";
import { expandMacros, usesTimeFilter } from "../influxql/statements";
import { seriesOf, TableCollector } from "../influxql/tables";
import { labelsText } from "../promql/labels";
import type { Grid } from "../series/grid";
import type { QueryResponse, Table } from "../series/response";
import { ApiError, type Parameters, send } from "./client";
import { collectLines } from "./collectLines";

/** The database of the series that were written without one. */
export const builtInDatabase = "tsdb";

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
  const { tables, warnings, lacksRows } = await collect({ q: expandMacros(query, grid), db, read_only: String(!isConfirmed) }, signal);
  return { tables, series: tables.flatMap(seriesOf), usesRange: usesTimeFilter(query), isTruncated: false, lacksRows, samplesRead: 0, warnings, infos: [] };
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

/** Returns all rows, with their times as exact text. */
export const exportInflux = async (query: string, db: string, grid: Grid, signal: AbortSignal) =>
  (await collect({ q: expandMacros(query, grid), db, read_only: "true" }, signal, true)).tables;

async function collect(parameters: Parameters, signal?: AbortSignal, isExport = false): Promise<TableCollector> {
  const response = await send("POST", "query", { ...parameters, epoch: isExport ? undefined : "ms", chunked: "true" }, signal);
  const collector = new TableCollector();
  await collectLines(response, collector, "Add $timeFilter, GROUP BY time or LIMIT.", isExport);
  return collector;
}
