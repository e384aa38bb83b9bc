import type { Column, TableReport } from "../../api/tables";
import { fieldQuery } from "../../influxql/browsing";
import { identifier } from "../../influxql/text";
import { viewOf } from "../../series/extent";
import type { View } from "../../state/view";

/** The view of all imported values of a field, with a line per series. Without a field, it lists the newest rows. */
export function graphOf({ measurement, columns, minTimeMs = 0, maxTimeMs = 0 }: TableReport, field?: Column): Partial<View> {
  const tags = columns.filter(({ role }) => role === "tag").map(({ name }) => name);
  const query = field
    ? fieldQuery(measurement, field.name, true, tags)
    : `SELECT * FROM ${identifier(measurement)} WHERE $timeFilter ORDER BY time DESC LIMIT 100`;
  return { queries: [query], display: field ? "chart" : "table", ...viewOf(minTimeMs, maxTimeMs) };
}
