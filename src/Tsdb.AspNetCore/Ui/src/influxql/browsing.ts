import { identifier, literal } from "./text";

export const pageSize = 100;

/** Rows match if they have all of these tag values. */
export type TagFilter = [tag: string, value: string][];

/** A page of a table's rows in the time range, newest first. */
export interface RowPage {
  table: string;
  /** The tags and then one field, to list only the rows that have that field. Empty for all columns. */
  columns: string[];
  filter: TagFilter;
  /** The time of its first row, unless it is the first page. */
  upTo?: string;
  /** The rows of that time that earlier pages have. */
  offset: number;
}

export const firstPageOf = (table: string): RowPage => ({ table, columns: [], filter: [], offset: 0 });

export const pageClauses = (offset: number, upTo?: string) =>
  `${upTo ? `AND time <= '${upTo}' ` : ""}ORDER BY time DESC LIMIT ${pageSize}${offset ? ` OFFSET ${offset}` : ""}`;

/** Returns the query of all pages. */
export const withoutPaging = (query: string) => query.replace(/(?:AND time <= '[^']*' )?(ORDER BY time DESC) LIMIT \d+( OFFSET \d+)?$/, "$1");

export const isPaged = (query: string) => query.replace(/ OFFSET \d+$/, "").endsWith(pageClauses(0));

/** Graphs a numeric field with a line per series, or lists the newest values of another. */
export function fieldQuery(measurement: string, field: string, isNumeric: boolean, tags: string[]): string {
  const column = identifier(field);
  const source = `FROM ${identifier(measurement)} WHERE $timeFilter`;
  return isNumeric
    ? `SELECT mean(${column}) AS ${column} ${source} GROUP BY ${["time($__interval)", ...tags.map(identifier)].join(", ")}`
    : `SELECT ${column} ${source} ${pageClauses(0)}`;
}

/** Graphs each row of a numeric field, with a line per series. */
export const readingsQuery = (measurement: string, field: string, tags: string[]) =>
  `SELECT ${identifier(field)} FROM ${identifier(measurement)} WHERE $timeFilter${tags.length ? ` GROUP BY ${tags.map(identifier).join(", ")}` : ""}`;

export function rowsQuery({ table, columns, filter, upTo, offset }: RowPage): string {
  const conditions = [...filter.map(([tag, value]) => `${identifier(tag)} = ${literal(value)}`), "$timeFilter"];
  return `SELECT ${columns.map(identifier).join(", ") || "*"} FROM ${identifier(table)} WHERE ${conditions.join(" AND ")} ${pageClauses(offset, upTo)}`;
}

export const isNumericType = (type: string) => type !== "string" && type !== "boolean";
