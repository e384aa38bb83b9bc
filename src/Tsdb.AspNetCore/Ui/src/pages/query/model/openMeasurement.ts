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

/** Graphs a numeric field over the range that has its values, or lists the newest values of another. */
export function openField(source: Source, field: string, type: string, tags: string[]) {
  const { database, measurement } = source;
  const query = language().fieldQuery(measurement, field, influxql.isNumericType(type), tags);
  const times = Promise.all([timeAtEnd("ASC", database, measurement, field), timeAtEnd("DESC", database, measurement, field)]);
  return open(
    source,
    query,
    times.then(([first, last]) => ({ display: "chart", ...(first !== undefined && last !== undefined && viewOf(first, last)) })),
  );
}

/** Lists the newest rows that have a tag value. If the time range starts after them, it is moved there. */
export function openTagValue(source: Source, tag: string, value: string) {
  const moveTo = (newest: number | undefined): Partial<View> => {
    const { range, end } = view.value;
    return { display: "table", end: newest !== undefined && newest < (end ?? Date.now()) - range ? newest + 1 : end };
  };
  const newest = timeAtEnd("DESC", source.database, source.measurement, undefined, [tag, value]);
  return open(source, language().tagValueQuery(source.measurement, tag, value), newest.then(moveTo));
}

/** Runs a query in the most recently used field. */
async function open({ database }: Source, query: string, change: Promise<Partial<View>>) {
  const opening = ++lastOpening;
  const { sql } = view.value;
  const found = await change.catch(() => ({})); // running the query reports the error
  if (opening === lastOpening) submitAt(currentField.value, query, { ...newQueryView, sql, db: database, ...found });
}
