import { isNumber } from "../influxql/tables";
import { field } from "../series/export";
import type { Cell, Table, TargetResponse } from "../series/response";

const rowsPerChunk = 1000;

/** What the rows of a table have in common: their query if there are several, and the name and tags of an InfluxQL series. */
function originOf(table: Table, query: string, responses: TargetResponse[], hasNames: boolean): [string, Cell][] {
  const distinct = (name: string): string => (table.columns.includes(name) ? distinct(`${name}_`) : name);
  const origin: [string, Cell][] = [...(responses.length > 1 ? [["query", query] as [string, Cell]] : []), ...table.tags];
  return [...(hasNames ? [["name", table.name] as [string, Cell]] : []), ...origin].map(([name, cell]) => [distinct(name), cell]);
}

function partsOf(responses: TargetResponse[]) {
  const hasNames = new Set(responses.flatMap(({ tables = [] }) => tables.map(({ name }) => name))).size > 1;
  return responses.flatMap(({ query, tables = [] }) => tables.map((table) => ({ table, origin: originOf(table, query, responses, hasNames) })));
}

/** Yields the rows in chunks. */
function* chunksOf(responses: TargetResponse[]): Generator<Map<string, Cell>[]> {
  for (const { table, origin } of partsOf(responses)) {
    const { columns, rows } = table;
    const named = (cells: Cell[]) => new Map([...origin, ...columns.map((name, i): [string, Cell] => [name, cells[i]])]);
    for (let start = 0; start < rows.length; start += rowsPerChunk) yield rows.slice(start, start + rowsPerChunk).map(named);
  }
}

function* csvOf(responses: TargetResponse[], textOf: (text: string) => string): Generator<string> {
  const names = [...new Set(partsOf(responses).flatMap(({ table, origin }) => [...origin.map(([name]) => name), ...table.columns]))];
  const line = (cells: Cell[]) => `${cells.map((cell) => (typeof cell === "string" ? textOf(cell) : (cell ?? ""))).join(",")}\r\n`;
  yield line(names);
  for (const rows of chunksOf(responses)) yield rows.map((row) => line(names.map((name) => row.get(name) ?? null))).join("");
}

export const toCsv = (responses: TargetResponse[]) => csvOf(responses, field);

/** Spreadsheets turn text such as 007, 1-2 or MAR1 into numbers and dates, quoted or not, unless it is the result of a formula. */
export function* toSpreadsheet(responses: TargetResponse[]): Generator<string> {
  const isAtRisk = (text: string) => /^(?=.*\d)[\w\s.,:/%$+-]{1,40}$|^(true|false)$/i.test(text) && !/^\d{4}-\d\d-\d\dT/.test(text);
  const staysTheSame = (text: string) => text.length <= 11 && String(Number(text)) === text; // as the numbers of a field that also has strings
  yield "\uFEFF"; // or Excel reads a legacy encoding
  yield* csvOf(responses, (text) => (isAtRisk(text) && !staysTheSame(text) ? `"=""${text}"""` : field(text)));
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
