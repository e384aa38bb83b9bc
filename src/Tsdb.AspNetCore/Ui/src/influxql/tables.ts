import { type Labels, nameLabel, toLabels } from "../promql/labels";
import type { Cell, Series, Table } from "../series/response";

interface ResponseSeries {
  name?: string;
  tags?: Record<string, string>;
  columns: string[];
  values?: Cell[][];
  partial?: boolean;
}

interface Chunk {
  results: { statement_id: number; series?: ResponseSeries[]; messages?: { text: string }[]; error?: string }[];
}

const wideInteger = /[,[]-?\d{16,}[,\]]/;

/** Integers beyond 2^53 become bigints where the browser provides the source text. */
const exactly = (_: string, value: unknown, context?: { source?: string }) =>
  typeof value === "number" && !Number.isSafeInteger(value) && /^-?\d+$/.test(context?.source ?? "") ? BigInt(context?.source ?? "") : value;

export const parseExactly = (line: string) => JSON.parse(line, wideInteger.test(line) ? exactly : undefined);

/** Joins the chunks of a response to tables. */
export class TableCollector {
  readonly tables: Table[] = [];
  readonly warnings: string[] = [];
  cellCount = 0;
  lacksRows = false;
  private continued: Table | undefined;

  /** Throws the error of a failed statement. */
  add(line: string) {
    const { results }: Chunk = parseExactly(line);
    for (const { statement_id: statement, series = [], messages = [], error } of results) {
      if (error) throw new Error(error);
      this.warnings.push(...messages.map((message) => message.text));
      for (const { name = "", tags = {}, columns, values = [], partial } of series) {
        const table = this.continued ?? { statement, name, tags: toLabels(tags), columns, rows: [] };
        if (!this.continued) this.tables.push(table);
        table.rows = table.rows.concat(values);
        this.cellCount += values.length * columns.length;
        this.continued = partial ? table : undefined;
      }
    }
  }
}

export const isNumber = (cell: Cell) => typeof cell === "number" || typeof cell === "bigint";
export const hasTime = ({ columns, types, rows }: Table) => !types && columns[0] === "time" && rows.length > 0 && isNumber(rows[0][0]);

/** True for a result of SQL that has no column for a time axis. */
export const isTimeless = ({ types }: Table) => types?.every((type) => type !== "timestamp" && type !== "date");

/** Returns one series for each column of a `SELECT`, named `measurement.column`. Values other than numbers are NaN, and kept as text. */
export function seriesOf(table: Table): Series[] {
  if (!hasTime(table)) return [];
  return table.columns.slice(1).map((column, i) => {
    const rows = table.rows.filter((row) => row[i + 1] !== null);
    const labels: Labels = new Map([[nameLabel, `${table.name}.${column}`], ...[...table.tags].filter(([, value]) => value)]);
    return {
      labels,
      source: { measurement: table.name, column, tags: table.tags },
      times: Float64Array.from(rows, (row) => Number(row[0])),
      values: Float64Array.from(rows, (row) => (isNumber(row[i + 1]) ? Number(row[i + 1]) : NaN)),
      histograms: [],
      texts: rows.some((row) => typeof row[i + 1] !== "number") ? rows.map((row) => String(row[i + 1])) : undefined,
    };
  });
}
