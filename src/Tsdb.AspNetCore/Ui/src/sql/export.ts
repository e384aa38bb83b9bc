import { isNumber } from "../influxql/tables";
import { field } from "../series/export";
import type { Cell, TargetResponse } from "../series/response";

const rowsPerChunk = 1000;

/** Yields the rows in chunks. With several queries, each row starts with its own. */
function* chunksOf(responses: TargetResponse[]): Generator<Map<string, Cell>[]> {
  for (const { query, tables = [] } of responses) {
    const origin: [string, Cell][] = responses.length > 1 ? [["query", query]] : [];
    for (const { columns, rows } of tables) {
      const named = (cells: Cell[]) => new Map([...origin, ...columns.map((name, i): [string, Cell] => [name, cells[i]])]);
      for (let start = 0; start < rows.length; start += rowsPerChunk) yield rows.slice(start, start + rowsPerChunk).map(named);
    }
  }
}

export function* toCsv(responses: TargetResponse[]): Generator<string> {
  const columns = responses.flatMap(({ tables = [] }) => tables.flatMap((table) => table.columns));
  const names = [...new Set(responses.length > 1 ? ["query", ...columns] : columns)];
  const line = (cells: Cell[]) => `${cells.map((cell) => (isNumber(cell) ? cell : field(String(cell ?? "")))).join(",")}\r\n`;
  yield line(names);
  for (const rows of chunksOf(responses)) yield rows.map((row) => line(names.map((name) => row.get(name) ?? null))).join("");
}

function jsonOf(cell: Cell): string {
  if (!isNumber(cell)) return JSON.stringify(cell);
  return Number.isFinite(Number(cell)) ? String(cell) : `"${cell}"`;
}

/** Yields an array with an object for each row. */
export function* toJson(responses: TargetResponse[]): Generator<string> {
  let separator = "\n";
  yield "[";
  for (const rows of chunksOf(responses)) {
    yield separator + rows.map((row) => `{${[...row].map(([name, cell]) => `${jsonOf(name)}:${jsonOf(cell)}`).join(",")}}`).join(",\n");
    separator = ",\n";
  }
  yield "\n]\n";
}
