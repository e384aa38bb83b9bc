import type { Column, TableReport } from "../../api/tables";
import { fieldQuery, firstPageOf, readingsQuery, rowsQuery } from "../../influxql/browsing";
import { isDrawnAsRows, viewOf } from "../../series/extent";
import type { View } from "../../state/view";

/** The view of all imported values of a field, with a line per series. Without a field, it lists the newest rows. */
export function graphOf({ measurement, columns, rows, minTimeMs = 0, maxTimeMs = 0 }: TableReport, field?: Column): Partial<View> {
  const tags = columns.filter(({ role }) => role === "tag").map(({ name }) => name);
  const graph = (name: string) =>
    isDrawnAsRows({ rows, minTimeMs, maxTimeMs }, tags) ? readingsQuery(measurement, name, tags) : fieldQuery(measurement, name, true, tags);
  const query = field ? graph(field.name) : rowsQuery(firstPageOf(measurement));
  return { queries: [query], display: field ? "chart" : "table", ...viewOf(minTimeMs, maxTimeMs) };
}
