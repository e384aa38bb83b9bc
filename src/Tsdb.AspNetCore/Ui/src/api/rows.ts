import type { TagFilter } from "../influxql/browsing";
import { identifier, literal } from "../influxql/text";
import { isDate } from "../series/dates";
import { type Extent, isDrawnAsRows } from "../series/extent";
import * as sql from "../sql/text";
import { isoTime } from "../text/time";
import { send } from "./client";
import { readTables, runConfirmed } from "./influx";
import { timeAtEnd } from "./schema";

/** The rows of a table, or those with some tag values, or from a start until before an end. */
export interface Rows {
  database: string;
  measurement: string;
  filter?: TagFilter;
  times?: [startMs: number, endMs: number];
}

export interface Count extends Extent {
  /** The conditions on the time, exact to the nanosecond, that enclose the counted rows. Empty without rows. */
  bounds: string[];
}

const where = (conditions: string[]) => (conditions.length ? ` WHERE ${conditions.join(" AND ")}` : "");

const boundsOf = ({ times }: Rows) => (times ? [`time >= '${isoTime(times[0])}'`, `time < '${isoTime(times[1])}'`] : []);

/** Counts the rows in all retention policies, as a deletion reaches them. */
export async function countRows(rows: Rows, signal?: AbortSignal, bounds = boundsOf(rows)): Promise<Count> {
  const { database, measurement, filter = [] } = rows;
  const policies = (await readTables(`SHOW RETENTION POLICIES ON ${identifier(database)}`, database, signal)).flatMap((table) => table.rows);
  const tables = policies.map(([policy]) => `${sql.identifier(String(policy))}.${sql.identifier(measurement)}`);
  const conditions = [...bounds, ...filter.map(([tag, value]) => `${sql.identifier(tag)} = ${sql.literal(value)}`)];
  const parts = await Promise.all(tables.map(countIn));
  const held = parts.filter(({ n }) => n > 0);
  if (!held.length) return { rows: 0, bounds: [] };
  const times = held.flatMap(({ first, last }) => [first, last]).sort();
  const [first, last] = [times[0], times.at(-1)].map((time) => `${time}Z`);
  return {
    rows: held.reduce((sum, { n }) => sum + n, 0),
    minTimeMs: Date.parse(first),
    maxTimeMs: Date.parse(last),
    areDates: [first, last].map(Date.parse).every(isDate) && !(await Promise.all(tables.filter((_, i) => parts[i].n).map(hasTimeOfDay))).includes(true),
    bounds: [`time >= '${first}'`, `time <= '${last}'`],
  };

  async function countIn(table: string): Promise<{ n: number; first?: string; last?: string }> {
    return (await select(`SELECT count(*) AS n, min(time) AS first, max(time) AS last FROM ${table}${where(conditions)}`))[0];
  }

  async function hasTimeOfDay(table: string) {
    return (await select(`SELECT time FROM ${table}${where([...conditions, "date_trunc('second', time) != date_trunc('day', time)"])} LIMIT 1`)).length > 0;
  }

  async function select(q: string) {
    const body = new Blob([JSON.stringify({ q, db: database, format: "json" })], { type: "application/json" });
    return (await send("POST", "api/v3/query_sql", body, signal)).json();
  }
}

/** Whether the graph of a field has the rows of its table in place of their means. They are counted only if their times call for it. */
export async function drawsRows({ database, measurement }: Rows, tags: string[]): Promise<boolean> {
  const [minTimeMs, maxTimeMs] = await Promise.all([timeAtEnd("ASC", database, measurement), timeAtEnd("DESC", database, measurement)]);
  return isDrawnAsRows({ rows: 0, minTimeMs, maxTimeMs }, tags) && isDrawnAsRows(await countRows({ database, measurement }), tags);
}

/**
 * Deletes from the first to the last of the counted rows, so that newer ones stay. A whole table is then dropped, with its columns and mapping, if it is empty.
 * Returns false, and deletes nothing, if the number of rows in that place has changed.
 */
export async function deleteCounted(rows: Rows, counted: Count): Promise<boolean> {
  const { database, measurement, filter = [], times } = rows;
  const run = (statement: string) => runConfirmed(statement, database);
  if (JSON.stringify(await countRows(rows, undefined, counted.bounds)) !== JSON.stringify(counted)) return false;

  const conditions = [...counted.bounds, ...filter.map(([tag, value]) => `${identifier(tag)}::tag = ${literal(value)}`)];
  if (counted.rows) await run(`DELETE FROM ${identifier(measurement)}${where(conditions)}`);
  if (!times && !filter.length && !(await countRows(rows)).rows) await run(`DROP MEASUREMENT ${identifier(measurement)}`);
  return true;
}
