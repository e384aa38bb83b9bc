import { countRows, drawsRows } from "../../../api/rows";
import { timeAtEnd } from "../../../api/schema";
import * as influxql from "../../../influxql/browsing";
import { viewOf } from "../../../series/extent";
import * as sql from "../../../sql/browsing";
import { view } from "../../../state/url";
import { newQueryView, type View } from "../../../state/view";
import { currentField, submitAt } from "./drafts";

export interface Source {
  database: string;
  measurement: string;
}

let lastOpening = 0;

const language = () => (view.value.sql ? sql : influxql);

export async function graphQuery(source: Source, field: string, tags: string[], isSql: boolean): Promise<string> {
  const { readingsQuery, fieldQuery } = isSql ? sql : influxql;
  const asRows = await drawsRows(source, tags).catch(() => false); // running the query reports the error
  return asRows ? readingsQuery(source.measurement, field, tags) : fieldQuery(source.measurement, field, true, tags);
}

/** Graphs a numeric field, or lists the values of another with their tags. */
export function openField(source: Source, field: string, type: string, tags: string[]) {
  const { measurement } = source;
  if (influxql.isNumericType(type)) return open(source, graphQuery(source, field, tags, view.value.sql), viewOfRows(source, "chart", field));
  const columns = [...tags.filter((tag) => tag !== field && tag !== "time"), field];
  return open(source, language().rowsQuery({ ...influxql.firstPageOf(measurement), columns }), viewOfRows(source, "table", field));
}

/** Lists the rows of a table, or those that have a tag value. */
export function openRows(source: Source, tag?: [key: string, value: string]) {
  const query = language().rowsQuery({ ...influxql.firstPageOf(source.measurement), filter: tag ? [tag] : [] });
  return open(source, query, viewOfRows(source, "table"));
}

/** Sets the time range to that of all rows, or of those that have a field. */
async function viewOfRows({ database, measurement }: Source, display: View["display"], field?: string): Promise<Partial<View>> {
  // InfluxQL does not see a row that has only a string in a numeric field.
  const [first, last] =
    view.value.sql && !field
      ? await countRows({ database, measurement }).then(({ minTimeMs, maxTimeMs }) => [minTimeMs, maxTimeMs])
      : await Promise.all([timeAtEnd("ASC", database, measurement, field), timeAtEnd("DESC", database, measurement, field)]);
  return { display, ...(first !== undefined && last !== undefined && viewOf(first, last)) };
}

/** Runs a query in the most recently used field. */
async function open({ database }: Source, query: string | Promise<string>, change: Promise<Partial<View>>) {
  const opening = ++lastOpening;
  const { sql } = view.value;
  const found = await change.catch(() => ({})); // running the query reports the error
  const text = await query;
  if (opening === lastOpening) submitAt(currentField.value, text, { ...newQueryView, sql, db: database, ...found });
}
