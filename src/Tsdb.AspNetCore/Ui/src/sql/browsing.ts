import { identifier, literal } from "./text";

const newestRows = "ORDER BY time DESC LIMIT 100";

export function fieldQuery(table: string, field: string, isNumeric: boolean, tags: string[]): string {
  const column = identifier(field);
  const keys = tags.map((tag) => `, ${identifier(tag)}`).join("");
  const source = `FROM ${identifier(table)} WHERE $__timeFilter(time)`;
  return isNumeric
    ? `SELECT $__dateBin(time) AS time${keys}, avg(${column}) AS ${column} ${source} GROUP BY 1${keys} ORDER BY 1`
    : `SELECT time, ${column} ${source} AND ${column} IS NOT NULL ${newestRows}`;
}

export const tagValueQuery = (table: string, tag: string, value: string) =>
  `SELECT * FROM ${identifier(table)} WHERE ${identifier(tag)} = ${literal(value)} AND $__timeFilter(time) ${newestRows}`;
