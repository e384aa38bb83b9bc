import type { Grid } from "../series/grid";
import type { QueryResponse } from "../series/response";
import { prepare } from "../sql/prepare";
import { RowCollector } from "../sql/RowCollector";
import type { Selections } from "../sql/selections";
import { send, serverUnreachable } from "./client";
import { collectLines } from "./collectLines";
import { defaultDatabase, listDatabases } from "./influx";

interface SqlRequest {
  query: string;
  database: string;
  grid: Grid;
  variables: Selections;
  /** True to return the plan in place of the rows. */
  explains?: boolean;
  withAges?: boolean;
  /** True to return all rows, and no series. */
  isExport?: boolean;
}

/** Import this module lazily: it brings most of the code for SQL. */
export async function querySql({ query, database, grid, variables, explains, withAges, isExport }: SqlRequest, signal: AbortSignal): Promise<QueryResponse> {
  const statement = prepare(query, grid, variables);
  if (explains && statement.tokens.length && statement.wordAt(0) !== "explain") statement.replace(0, 0, `EXPLAIN ${statement.textOf(0)}`);
  const db = database || defaultDatabase(await listDatabases(signal));
  const body = new Blob([JSON.stringify({ q: statement.text, params: statement.parameters, db, format: "typed" })], { type: "application/json" });
  const rows = new RowCollector();
  try {
    await collectLines(await send("POST", "api/v3/query_sql", body, signal), rows, "Add $__timeFilter(time), GROUP BY or LIMIT.", isExport);
    if (!rows.lacksRows && !rows.isComplete) throw serverUnreachable();
  } catch (error) {
    throw Object.assign(error as Error, { message: statement.located((error as Error).message) });
  }
  const { usesRange } = statement;
  return {
    tables: rows.tables(),
    series: isExport ? [] : rows.series(grid.end, withAges),
    usesRange,
    isTruncated: false,
    lacksRows: rows.lacksRows,
    samplesRead: 0,
    warnings: rows.warnings,
    infos: [],
  };
}
