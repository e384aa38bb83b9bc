import type { Column, TableReport } from "../../api/tables";
import { identifier } from "../../influxql/text";
import type { View } from "../../state/view";
import { hour, minute, second } from "../../text/duration";

/** The view of all imported values of a field, with a line per series. Without a field, it lists the newest rows. */
export function graphOf({ measurement, columns, minTimeMs = 0, maxTimeMs = 0 }: TableReport, field?: Column): Partial<View> {
  const unit = [hour, minute].find((size) => maxTimeMs - minTimeMs >= 24 * size) ?? second;
  const start = Math.floor(minTimeMs / unit) * unit;
  const end = (Math.floor(maxTimeMs / unit) + 1) * unit;
  const source = `FROM ${identifier(measurement)} WHERE $timeFilter`;
  const groups = ["time($__interval)", ...columns.filter(({ role }) => role === "tag").map(({ name }) => identifier(name))];
  const query = field
    ? `SELECT mean(${identifier(field.name)}) AS ${identifier(field.name)} ${source} GROUP BY ${groups.join(", ")}`
    : `SELECT * ${source} ORDER BY time DESC LIMIT 100`;
  return { queries: [query], display: field ? "chart" : "table", range: end - start, end, step: undefined };
}
