import { identifier, literal } from "./text";

const newestRows = "ORDER BY time DESC LIMIT 100";

/** Graphs a numeric field with a line per series, or lists the newest values of another. */
export function fieldQuery(measurement: string, field: string, isNumeric: boolean, tags: string[]): string {
  const column = identifier(field);
  const source = `FROM ${identifier(measurement)} WHERE $timeFilter`;
  return isNumeric
    ? `SELECT mean(${column}) AS ${column} ${source} GROUP BY ${["time($__interval)", ...tags.map(identifier)].join(", ")}`
    : `SELECT ${column} ${source} ${newestRows}`;
}

export const tagValueQuery = (measurement: string, tag: string, value: string) =>
  `SELECT * FROM ${identifier(measurement)} WHERE ${identifier(tag)} = ${literal(value)} AND $timeFilter ${newestRows}`;

export const isNumericType = (type: string) => type !== "string" && type !== "boolean";
