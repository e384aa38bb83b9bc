import type { Column, TableReport } from "../../api/tables";
import { fieldQuery, firstPageOf, rowsQuery } from "../../influxql/browsing";
import { viewOf } from "../../series/extent";
import type { View } from "../../state/view";

/** The view of all imported values of a field, with a line per series. Without a field, it lists the newest rows. */
export function graphOf({ measurement, columns, minTimeMs = 0, maxTimeMs = 0 }: TableReport, field?: Column): Partial<View> {
  const tags = columns.filter(({ role }) => role === "tag").map(({ name }) => name);
  const query = field ? fieldQuery(measurement, field.name, true, tags) : rowsQuery(firstPageOf(measurement));
  return { queries: [query], display: field ? "chart" : "table", ...viewOf(minTimeMs, maxTimeMs) };
}
