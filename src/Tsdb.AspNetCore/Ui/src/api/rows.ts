import { identifier } from "../influxql/text";
import type { Extent } from "../series/extent";
import { identifier as sqlName } from "../sql/text";
import { isoTime } from "../text/time";
import { send } from "./client";
import { readTables } from "./influx";

/** A measurement, or its rows from a start until before an end. */
export interface Rows {
  database: string;
  measurement: string;
  times?: [startMs: number, endMs: number];
}

const conditionOf = ({ times }: Rows) => (times ? ` WHERE time >= '${isoTime(times[0])}' AND time < '${isoTime(times[1])}'` : "");

/** Counts the rows in all retention policies, as a deletion reaches them. */
export async function countRows(rows: Rows, signal?: AbortSignal): Promise<Extent> {
  const { database, measurement } = rows;
  const policies = (await readTables(`SHOW RETENTION POLICIES ON ${identifier(database)}`, database, signal)).flatMap((table) => table.rows);
  const parts = await Promise.all(policies.map(([policy]) => countIn(`${sqlName(String(policy))}.${sqlName(measurement)}`)));
  const held = parts.filter(({ n }) => n > 0);
  if (!held.length) return { rows: 0 };
  const times = held.flatMap(({ first, last }) => [first, last].map((time) => Date.parse(`${time}Z`)));
  return { rows: held.reduce((sum, { n }) => sum + n, 0), minTimeMs: Math.min(...times), maxTimeMs: Math.max(...times) };

  async function countIn(table: string): Promise<{ n: number; first?: string; last?: string }> {
    const q = `SELECT count(*) AS n, min(time) AS first, max(time) AS last FROM ${table}${conditionOf(rows)}`;
    const body = new Blob([JSON.stringify({ q, db: database, format: "json" })], { type: "application/json" });
    return (await (await send("POST", "api/v3/query_sql", body, signal)).json())[0];
  }
}

/** Without times, the measurement is dropped with its columns and its mapping. */
export async function deleteRows(rows: Rows) {
  const name = identifier(rows.measurement);
  const q = rows.times ? `DELETE FROM ${name}${conditionOf(rows)}` : `DROP MEASUREMENT ${name}`;
  const { results } = await (await send("POST", "query", { q, db: rows.database })).json();
  if (results[0]?.error) throw new Error(results[0].error);
}
