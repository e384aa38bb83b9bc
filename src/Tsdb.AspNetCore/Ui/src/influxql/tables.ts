import type { Cell, Table } from "../series/response";

const wideInteger = /[,[]-?\d{16,}[,\]]/;

/** Integers beyond 2^53 become bigints where the browser provides the source text. */
const exactly = (_: string, value: unknown, context?: { source?: string }) =>
  typeof value === "number" && !Number.isSafeInteger(value) && /^-?\d+$/.test(context?.source ?? "") ? BigInt(context?.source ?? "") : value;

export const parseExactly = (json: string) => JSON.parse(json, wideInteger.test(json) ? exactly : undefined);

export const isNumber = (cell: Cell) => typeof cell === "number" || typeof cell === "bigint";

/** True for the result of a `SELECT` in InfluxQL, whose first column is the time. */
export const hasTime = ({ columns, types }: Table) => !types && columns[0] === "time";

export const isTimeAt = (table: Table, column: number) => table.types?.[column] === "timestamp" || (column === 0 && hasTime(table));
