import { parseExactly } from "../influxql/tables";
import { toLabels } from "../promql/labels";
import type { Cell, Table } from "../series/response";
import { ApiError, type Parameters, send } from "./client";

interface StatementResult {
  statement_id: number;
  series?: { name?: string; tags?: Record<string, string>; columns: string[]; values?: Cell[][] }[];
  error?: string;
}

/** The database of the series that were written without one. */
export const builtInDatabase = "tsdb";

async function run(parameters: Parameters, signal?: AbortSignal): Promise<Table[]> {
  const { results }: { results: StatementResult[] } = parseExactly(await (await send("POST", "query", parameters, signal)).text());
  return results.flatMap(({ statement_id: statement, series = [], error }) => {
    if (error) throw new Error(error);
    return series.map(({ name = "", tags = {}, columns, values = [] }) => ({ statement, name, tags: toLabels(tags), columns, rows: values }));
  });
}

/** Times are in milliseconds. */
export const readTables = (statements: string, db: string | undefined, signal?: AbortSignal) =>
  run({ q: statements, db, read_only: "true", epoch: "ms" }, signal);

/** Only for what the user has confirmed: a link, a reload or a refresh must never delete data. */
export const runConfirmed = (statements: string, db: string, signal?: AbortSignal) => run({ q: statements, db }, signal);

export const listDatabases = async (signal?: AbortSignal) =>
  (await readTables("SHOW DATABASES", undefined, signal)).flatMap((table) => table.rows.map(([name]) => String(name)));

export const defaultDatabase = (names: string[]) => names.find((name) => name !== builtInDatabase) ?? builtInDatabase;

/** True if the server rejected statements because they would change something. */
export const needsConfirmation = (error: Error) => error instanceof ApiError && error.message.includes("a statement would change something");
