import { labelsText } from "../promql/labels";
import type { Cell, Table, TargetResponse } from "../series/response";
import { hasTime } from "./tables";

export interface RowColumn {
  key: string;
  name: string;
  /** The query of a field. The time, the measurement and the tags belong to all queries. */
  position?: number;
  /** Defined for SQL, and for the time. */
  type?: string;
}

const timeKey = "time";

/** True if a result is more than one value per series, as those of SHOW and of raw rows are. */
export const hasRows = (responses: TargetResponse[]) =>
  responses.some(({ tables = [] }) => tables.some((table) => table.rows.length > (hasTime(table) ? 1 : 0)));

/** The rows of several SQL queries follow each other, in the same columns where their names and types agree. */
function columnAt(table: Table, index: number, position: number): RowColumn {
  const [name, type] = [table.columns[index], table.types?.[index]];
  return index === 0 && hasTime(table) ? { key: timeKey, name: "Time", type: "timestamp" } : { key: `${type ?? position} ${name}`, name, position, type };
}

/** Returns the rows of several results as one table. Rows of different queries are joined if they have the same time and tags. */
export function mergedRows(responses: TargetResponse[]): { columns: RowColumn[]; rows: Map<string, Cell>[] } {
  const columns = new Map<string, RowColumn>();
  const rows = new Map<string, Map<string, Cell>>();
  const declared = (column: RowColumn) => columns.set(column.key, columns.get(column.key) ?? column) && column.key;
  for (const { position, tables = [] } of responses) {
    const occurrences = new Map<string, number>();
    const namesDiffer = tables.some(({ name }) => name !== tables[0].name);
    for (const table of tables) {
      const keys = table.columns.map((_, i) => declared(columnAt(table, i, position)));
      const shared = sharedCells(table, namesDiffer).map(([name, value]): [string, Cell] => [declared({ key: `tag ${name}`, name }), value]);
      const series = labelsText(table.tags) + (namesDiffer ? table.name : "");
      for (const cells of table.rows) {
        const identity = series + (hasTime(table) ? String(cells[0]).replace(/^[^.]{19}(\.\d+)?.*/, `${Date.parse(String(cells[0]))}$1`) : `query ${position}`);
        occurrences.set(identity, (occurrences.get(identity) ?? 0) + 1);
        const id = `${identity} ${occurrences.get(identity)}`;
        const row = rows.get(id) ?? new Map(shared);
        for (const [i, key] of keys.entries()) row.set(key, cells[i]);
        rows.set(id, row);
      }
    }
  }
  const rank = ({ key, position }: RowColumn) => (key === timeKey ? -2 : (position ?? -1));
  return { columns: [...columns.values()].sort((a, b) => rank(a) - rank(b)), rows: [...rows.values()] };
}

const sharedCells = ({ name, tags }: Table, withName: boolean): [string, string][] => (withName ? [["measurement", name], ...tags] : [...tags]);
