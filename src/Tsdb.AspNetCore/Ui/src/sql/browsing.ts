import { pageClauses, type RowPage } from "../influxql/browsing";
import { identifier, literal } from "./text";

export function fieldQuery(table: string, field: string, isNumeric: boolean, tags: string[]): string {
  const column = identifier(field);
  const keys = tags.map((tag) => `, ${identifier(tag)}`).join("");
  const source = `FROM ${identifier(table)} WHERE $__timeFilter(time)`;
  return isNumeric
    ? `SELECT $__dateBin(time) AS time${keys}, avg(${column}) AS ${column} ${source} GROUP BY 1${keys} ORDER BY 1`
    : `SELECT time, ${column} ${source} AND ${column} IS NOT NULL ${pageClauses(0)}`;
}

/** The cast leaves out the strings of a field that also has numbers. */
export function readingsQuery(table: string, field: string, tags: string[]): string {
  const columns = ["time", ...tags.map(identifier), `${identifier(field)}::double AS ${identifier(field)}`];
  return `SELECT ${columns.join(", ")} FROM ${identifier(table)} WHERE $__timeFilter(time) ORDER BY 1`;
}

export function rowsQuery({ table, columns, filter, upTo, offset }: RowPage): string {
  const names = columns.map(identifier);
  const hasField = names.slice(-1).map((field) => `${field} IS NOT NULL`);
  const conditions = [...filter.map(([tag, value]) => `${identifier(tag)} = ${literal(value)}`), "$__timeFilter(time)", ...hasField];
  return `SELECT ${names.length ? ["time", ...names].join(", ") : "*"} FROM ${identifier(table)} WHERE ${conditions.join(" AND ")} ${pageClauses(offset, upTo)}`;
}
