import { newestTime } from "../../../api/schema";
import { identifier, literal } from "../../../influxql/text";
import { fieldQuery, tagValueQuery } from "../../../sql/browsing";
import { view } from "../../../state/url";
import { newQueryView } from "../../../state/view";
import { currentField, submitAt } from "./drafts";

export interface Source {
  database: string;
  measurement: string;
}

const newestRows = "ORDER BY time DESC LIMIT 100";
let lastOpening = 0;

/** Graphs a numeric field, or lists the newest values of another. */
export function openField(source: Source, field: string, type: string) {
  const isNumeric = type !== "string" && type !== "boolean";
  const [column, rest] = isNumeric ? [`mean(${identifier(field)})`, "GROUP BY time($__interval)"] : [identifier(field), newestRows];
  const query = view.value.sql
    ? fieldQuery(source.measurement, field, isNumeric)
    : `SELECT ${column} FROM ${identifier(source.measurement)} WHERE $timeFilter ${rest}`;
  return open(source, query, "chart", newestTime(source.database, source.measurement, field));
}

/** Lists the newest rows that have a tag value. */
export function openTagValue(source: Source, tag: string, value: string) {
  const query = view.value.sql
    ? tagValueQuery(source.measurement, tag, value)
    : `SELECT * FROM ${identifier(source.measurement)} WHERE ${identifier(tag)} = ${literal(value)} AND $timeFilter ${newestRows}`;
  return open(source, query, "table", newestTime(source.database, source.measurement, undefined, [tag, value]));
}

/** Runs a query in the most recently used field. If the time range starts after the newest row, it is moved there. */
async function open({ database }: Source, query: string, display: "chart" | "table", newest: Promise<number | undefined>) {
  const opening = ++lastOpening;
  const { sql } = view.value;
  const time = await newest.catch(() => undefined); // running the query reports the error
  const { range, end } = view.value;
  const isOutside = time !== undefined && time < (end ?? Date.now()) - range;
  if (opening === lastOpening) submitAt(currentField.value, query, { ...newQueryView, sql, db: database, display, end: isOutside ? time + 1 : end });
}
