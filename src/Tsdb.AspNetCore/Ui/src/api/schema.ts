import { identifier, measurementsOf, regexOf } from "../influxql/text";
import { defaultDatabase, listDatabases, readTables } from "./influx";

const maxSearchedDatabases = 50;

const rowsOf = async (statement: string, database: string, signal?: AbortSignal) =>
  (await readTables(statement, database, signal)).flatMap((table) => table.rows.map((row) => row.map(String)));

/** Without measurements, a statement covers the whole database. */
const from = (measurements: string[]) => (measurements.length ? ` FROM ${measurements.map(identifier).join(", ")}` : "");
const containing = (text: string) => `/(?i)${regexOf(text)}/`;

/** The series in which rules keep their state. Without a database label, they appear in every database. */
export const ruleState = ["ALERTS", "ALERTS_FOR_STATE", "tsdb_alert_open", "tsdb_rule_group_evaluated"];

/** Returns the user's measurements whose name contains `search`. */
export async function listMeasurements(database: string, search: string, limit: number, signal?: AbortSignal) {
  const rows = await rowsOf(`SHOW MEASUREMENTS WITH MEASUREMENT =~ ${containing(search)} LIMIT ${limit + ruleState.length}`, database, signal);
  return rows.flatMap(([name]) => (ruleState.includes(name) ? [] : [name])).slice(0, limit);
}

/** A field with several types has the first, as in InfluxQL: it is numeric if it has numbers beside an "unavailable". */
export async function listFields(database: string, measurements: string[], signal?: AbortSignal) {
  const rows = await rowsOf(`SHOW FIELD KEYS${from(measurements)}`, database, signal);
  return [...Map.groupBy(rows, ([name]) => name).values()].map(([[name, type]]) => ({ name, type }));
}

export const listTagKeys = async (database: string, measurements: string[], signal?: AbortSignal) => [
  ...new Set((await rowsOf(`SHOW TAG KEYS${from(measurements)}`, database, signal)).map(([name]) => name)),
];

/** The tags by which rows can be selected in both languages. In SQL, a field of the same name hides a tag, and so does the time. */
export async function listFilterTags(database: string, measurement: string, signal?: AbortSignal) {
  const [tags, fields] = await Promise.all([listTagKeys(database, [measurement], signal), listFields(database, [measurement], signal)]);
  return tags.filter((tag) => tag !== "time" && !fields.some(({ name }) => name === tag));
}

/** Returns the values of a tag that contain `search`. */
export async function listTagValues(database: string, measurements: string[], key: string, search: string, limit: number, signal?: AbortSignal) {
  const condition = search && ` WHERE ${identifier(key)}::tag =~ ${containing(search)}`;
  const rows = await rowsOf(`SHOW TAG VALUES${from(measurements)} WITH KEY = ${identifier(key)}${condition} LIMIT ${limit}`, database, signal);
  return [...new Set(rows.map(([, value]) => value))].slice(0, limit);
}

/** The time of the newest or oldest row, or of those that have a field. */
export async function timeAtEnd(order: "ASC" | "DESC", database: string, measurement: string, field?: string) {
  const [row] = await rowsOf(`SELECT ${field ? identifier(field) : "*"}${from([measurement])} ORDER BY time ${order} LIMIT 1`, database);
  return row ? Number(row[0]) : undefined;
}

/** Returns the database that has the most of the measurements in `statements`. */
export async function findDatabase(statements: string[], signal?: AbortSignal): Promise<string> {
  const names = await listDatabases(signal);
  const wanted = [...new Set(statements.flatMap(measurementsOf))];
  const candidates = [...new Set([defaultDatabase(names), ...names])].slice(0, maxSearchedDatabases);
  if (candidates.length < 2 || !wanted.length) return candidates[0];
  const search = (name: string) => `SHOW MEASUREMENTS ON ${identifier(name)} WITH MEASUREMENT =~ /^(${wanted.map(regexOf).join("|")})$/`;
  const tables = await readTables(candidates.map(search).join(";"), candidates[0], signal);
  return candidates[tables.toSorted((a, b) => b.rows.length - a.rows.length).at(0)?.statement ?? 0];
}
